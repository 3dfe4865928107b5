// The one shape of all operations: read the nodes, list the steps that are missing, do the first of them, and read again.
//
// A step is listed until its effect shows on the nodes. So nothing has to be saved: a run that was interrupted, a command
// whose reply was lost and a failover in between all lead to a shorter list.

import { MigrationError, type MigrationResult, type NodeAddress } from '@slotmesh/slot-migration';
import {
  addressText,
  type Command,
  errorOf,
  pollDelayMs,
  type Run,
} from '@slotmesh/slot-migration/internal';
import { AdminError } from './errors.ts';
import { Patience } from './patience.ts';
import type { LiveNode } from './survey.ts';
import type { AdminTask } from './task.ts';

/** What an operation will do. */
export interface AdminPlan {
  /** For operators. */
  readonly lines: readonly string[];
  /** For programs. They can be written as JSON. */
  readonly steps: readonly object[];
  /** Carries it out. Null if there is nothing to do. */
  readonly start: (() => AdminTask<MigrationResult>) | null;
  /** It deletes something, although its command usually does not. @internal */
  readonly needsQuestion?: boolean;
}

export interface Call {
  readonly address: NodeAddress;
  /** The id of the node that has to be at that address. */
  readonly node: string;
  readonly command: Command;
  /** An error reply is ignored. */
  readonly mayFail?: boolean;
}

/** `text` is a sentence for operators, and identifies the step. */
export type Step = { readonly text: string } & (
  | {
      readonly kind: 'send';
      readonly calls: readonly Call[];
      /** The calls are repeated if they have had no effect after this time. */
      readonly repeatMs?: number;
      /** The likely cause if they have none. */
      readonly detail?: string;
      /** It need not wait for the replies of other such steps. All nodes then get the news of many steps at once, and save it once. */
      readonly isIndependent?: boolean;
    }
  | {
      readonly kind: 'wait';
      /** What is missing. */
      readonly detail: string;
      /** Whether the nodes are making progress, so that the wait has no time limit. */
      readonly isProgressing?: boolean;
    }
  | { readonly kind: 'work'; readonly run: () => AdminTask<void> }
);

/** The steps of a stage start when all earlier stages are empty. */
export type Stages = readonly (readonly Step[])[];

export interface Operation {
  /** The steps that were missing when the operation was planned. */
  readonly stages: Stages;
  /** Reads the nodes again. */
  readonly replan: () => AdminTask<Stages>;
  /** Lines above the steps: what was found. */
  readonly preamble?: readonly string[];
  /** Lines below the steps, such as warnings. */
  readonly remarks?: readonly string[];
  /** Why there is nothing to do, if no step is missing. */
  readonly whenDone: string;
  /** See {@link AdminPlan.needsQuestion}. */
  readonly needsQuestion?: boolean;
}

const REPEAT_MS = 1000;
const BATCHES_MAX = 4;

export function send(text: string, node: LiveNode, ...commands: Command[]): Step {
  return { kind: 'send', text, calls: commands.map((command) => callTo(node, command)) };
}

export function independent(step: Step): Step {
  return step.kind === 'send' ? { ...step, isIndependent: true } : step;
}

export function callTo({ id, report }: LiveNode, command: Command): Call {
  return { address: report.address, node: id, command };
}

export function planOf(run: Run, operation: Operation, onStep: (text: string) => void): AdminPlan {
  const steps = operation.stages.flat().map(({ kind, text }) => ({ kind, text }));
  if (steps.length === 0) {
    return { lines: [`Nothing to do: ${operation.whenDone}.`], steps, start: null };
  }
  return {
    lines: [
      ...(operation.preamble ?? []),
      ...steps.map(({ text }, i) => `${i + 1}. ${text}.`),
      ...(operation.remarks ?? []),
    ],
    steps,
    start: () => converge(run, operation.replan, onStep),
    ...(operation.needsQuestion && { needsQuestion: true }),
  };
}

/** Does missing steps until there is none. @throws MigrationError, AdminError */
function* converge(
  run: Run,
  replan: Operation['replan'],
  onStep: (text: string) => void,
): AdminTask<MigrationResult> {
  const { cluster, limits } = run;
  // The operator may have taken a while to confirm the plan.
  yield* cluster.wait(0);
  run.start();
  /** When each step has run last, by its text. */
  const ranAtMs = new Map<string, number>();
  const patience = new Patience(run);
  while (!run.isStopped()) {
    let sinceMs = cluster.nowMs;
    let problem: Error;
    let isProgressing = false;
    try {
      const stage = (yield* replan()).find((steps) => steps.length > 0);
      if (stage === undefined) return run.result(true);
      for (const batch of batchesOf(stage)) {
        if (run.isStopped()) break;
        for (const { text } of batch.filter((step) => !ranAtMs.has(step.text))) {
          patience.renew();
          ranAtMs.set(text, Number.NEGATIVE_INFINITY);
          onStep(text);
        }
        yield* carryOut(run, batch, ranAtMs);
        if (batch[0].kind === 'work') sinceMs = cluster.nowMs;
      }
      problem = timeoutOf(stage[0]);
      isProgressing = stage.some((step) => step.kind === 'wait' && step.isProgressing);
    } catch (error) {
      if (!(error instanceof MigrationError && error.isPassing)) throw error;
      problem = error;
      run.meter.failed(error.message);
    }
    if (patience.isOver) throw problem;
    yield* cluster.wait(pollDelayMs(isProgressing ? limits.patienceMs : patience.waitedMs));
    if (!isProgressing) yield* patience.spend(cluster.nowMs - sinceMs);
  }
  return run.result(false);
}

/** The steps that run together, so that the number of rounds does not grow with the cluster. */
function batchesOf(stage: readonly Step[]): Step[][] {
  const isIndependent = stage.every((step) => step.kind === 'send' && step.isIndependent);
  const size = isIndependent ? Math.ceil(stage.length / BATCHES_MAX) : 1;
  const length = Math.ceil(stage.length / size);
  return Array.from({ length }, (_, i) => stage.slice(i * size, (i + 1) * size));
}

/** `ranAtMs` must have an entry for each step. */
export function* carryOut(
  { cluster }: Run,
  steps: readonly Step[],
  ranAtMs: Map<string, number>,
): AdminTask<void> {
  for (const step of steps) if (step.kind === 'work') yield* step.run();
  const due = steps
    .filter((step) => step.kind === 'send')
    .filter(
      ({ text, repeatMs = REPEAT_MS }) => cluster.nowMs - (ranAtMs.get(text) as number) >= repeatMs,
    );
  if (due.length === 0) return;
  for (const { text } of due) ranAtMs.set(text, cluster.nowMs);
  const calls = due.flatMap((step) => step.calls);
  for (const [i, reply] of (yield* cluster.send(calls)).entries()) {
    const { address, command, mayFail } = calls[i];
    const error = errorOf(reply, addressText(address), command);
    if (error !== null && !mayFail) throw error;
  }
}

function timeoutOf(step: Step): AdminError {
  const detail = ('detail' in step && step.detail) || 'it has had no effect';
  const message = `the step '${step.text}' has timed out: ${detail}. The next run continues with it`;
  return new AdminError('TIMED_OUT', message);
}
