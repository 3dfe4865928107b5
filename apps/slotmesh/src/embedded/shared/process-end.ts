// One listener for each event, however many folders are open: Node.js prints a warning from the eleventh on.

type ProcessEnd = 'beforeExit' | 'exit';

const tasks = { beforeExit: new Set<() => void>(), exit: new Set<() => void>() };
const listeners = { beforeExit: () => runAll('beforeExit'), exit: () => runAll('exit') };

function runAll(event: ProcessEnd): void {
  for (const task of [...tasks[event]]) task();
}

export function addEndTask(event: ProcessEnd, task: () => void): void {
  if (tasks[event].size === 0) process.on(event, listeners[event]);
  tasks[event].add(task);
}

export function removeEndTask(event: ProcessEnd, task: () => void): void {
  tasks[event].delete(task);
  if (tasks[event].size === 0) process.off(event, listeners[event]);
}
