// A thread of `MutantPool`: makes one mutant after the other the active one, and runs a seed or a script with it.
// JavaScript, because a thread of Node.js 20 cannot load our TypeScript.

import { parentPort, workerData } from 'node:worker_threads';

const { describeDifferences, InvariantError, runScript, runSeed } = await import(
  workerData.simulator
);

/** Null if the run passes. */
function simulate({ options, seed }) {
  const { failure } = runSeed(seed, {}, { base: options });
  if (failure === null) return null;
  const { invariant, message, stack } = failure;
  return { check: invariant === 'error' ? assertionIn(stack ?? '') : invariant, message };
}

/** Null if everything happens as the script says. */
function play(script) {
  try {
    const { differences } = runScript(script);
    if (differences.length === 0) return null;
    return { check: 'transcript', message: describeDifferences(differences) };
  } catch (error) {
    const { code, cause, message } = error;
    if (code === 'NOT_SO') return { check: 'condition', message };
    if (cause instanceof InvariantError) return { check: cause.invariant, message };
    return { check: assertionIn(cause?.stack ?? ''), message };
  }
}

/** The message of a package's own check in the text of an error; null for any other exception. A server logs those that it catches. */
function assertionIn(text) {
  const [, message] = /(?:Assertion|Topology|NodesConf|HalfChanged)Error: (.*)/.exec(text) ?? [];
  return message === undefined ? null : `assert: ${message}`;
}

parentPort?.on('message', ({ mutant, script, ...task }) => {
  globalThis.slotmeshMutant = mutant ?? '';
  parentPort?.postMessage(script === undefined ? simulate(task) : play(script));
});
