// The rules of the list of safety rules that no Invariant checks: those that a phase of the run checks, and those whose
// subject cannot be simulated yet.

export const ELSEWHERE: ReadonlyMap<string, string> = new Map([
  ['A18', 'run-seed.ts: a seed twice, in other batches, is the same run'],
  ['Q1', 'liveness/quiescence.ts'],
  ['Q2', 'liveness/quiescence.ts'],
  ['Q3', 'liveness/quiescence.ts'],
  ['Q4', 'liveness/quiescence.ts'],
  ['Q6', 'invariants/data.ts, checked before the cluster rests'],
  ['Q7', 'liveness/quiescence.ts'],
  ['L1', 'simulation.ts: from the last fault to agreement'],
  ['L2', 'liveness/drill.ts: a primary is killed at rest'],
  ['L3', 'liveness/drill.ts: several primaries are killed together'],
  ['L7', 'simulation.ts: every migration ends once all is healed'],
  ['L8', 'liveness/ordeals.ts'],
  ['M2', 'C3, C5 and C11 in runs with migrate-slots and reshard'],
  ['M3', 'A14 and C3 in runs with migrate-slots and reshard'],
  ['M4', 'A14 and Q5 in runs with migrate-slots and reshard'],
  ['M5', 'C3, C5 and Q7 in runs with migrate-slots and reshard'],
]);

/** By id: the missing subject and the rule. */
export const NOT_YET: ReadonlyMap<string, string> = new Map([
  ['D2', 'append-only file: appendfsync always keeps every write'],
  ['D3', 'append-only file: everysec loses at most two seconds'],
  ['D4', 'data files: a damaged file is refused'],
  ['D5', 'append-only file: nothing is acknowledged after a failed fsync'],
]);
