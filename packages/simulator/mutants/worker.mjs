// A thread of `MutantPool`: makes one mutant after the other the active one, and runs seeds or a script with it.
// JavaScript, because a thread of Node.js 20 cannot load our TypeScript.

import { parentPort, workerData } from 'node:worker_threads';

const { describeDifferences, InvariantError, runScript, runSeed } = await import(
  workerData.simulator
);

/** Runs seeds up to the first that fails. */
function search({ options, firstSeed, seedsMax }) {
  let seeds = 0;
  let failure = null;
  while (failure === null && seeds < seedsMax) {
    ({ failure } = runSeed(firstSeed + seeds, {}, { base: options }));
    seeds++;
  }
  if (failure === null) return { seeds, finding: null };
  const { invariant, message, stack } = failure;
  const check = invariant === 'error' ? assertionIn(stack ?? '') : invariant;
  return { seeds, finding: { check, message } };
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
  const [, message] = /(?:Assertion|Topology|NodesConf)Error: (.*)/.exec(text) ?? [];
  return message === undefined ? null : `assert: ${message}`;
}

parentPort?.on('message', ({ mutant, script, ...task }) => {
  globalThis.slotmeshMutant = mutant ?? '';
  parentPort?.postMessage(script === undefined ? search(task) : play(script));
});
