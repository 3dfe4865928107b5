// Has the model do what a node has done, in the words of the client.

import { CommandFlag } from '@slotmesh/command-table';
import type { Reply } from '@slotmesh/resp';
import type { Line } from '../applications/line.ts';
import { canBlock } from '../workload/operation.ts';
import { scriptWords } from '../workload/scripts.ts';
import type { Attempt, Execution } from './attempt.ts';
import type { PlainServer } from './plain-server.ts';
import type { SlotModel } from './slot-model.ts';

/** A call in a node. */
export interface RunningCall {
  /** The Unix time that it sees. */
  readonly nowMs: number;
  /** How many commands its script has called. */
  steps: number;
  /** The reply of the node if that is an error. */
  error: string | null;
}

export type Result = Omit<Execution, 'node' | 'atMs'>;

/** `index` says which call of the attempt it is. */
export function replay(
  model: PlainServer,
  slot: SlotModel,
  attempt: Attempt,
  index: number,
  { nowMs, steps, error }: RunningCall,
): Result {
  const { operation, sender, lastIds } = attempt;
  const { command, words, keys, script } = operation.calls[index];
  const { changes } = model;
  if (command.fullName === 'watch') {
    if (Number.isFinite(attempt.leftMs)) return whole([], false);
    // Fields that have expired before must not count as a change when the model comes to delete them.
    for (const key of keys) if (model.typeOf(key) === 'hash') model.call(['HLEN', key], nowMs);
    return whole(model.send(watchLine(model, attempt, slot.corrections), [words], nowMs), false);
  }
  // The node discards what such a script has done. If it does not, later replies show that.
  if (error?.startsWith('ERR the script was ended')) return whole([], false);
  if (canBlock(command)) {
    const variants = lastIds.size === 0 ? [words] : [...lastIds].map((id) => words.with(-1, id));
    const replies = variants.map((one) => model.callWithoutBlocking(one, nowMs, sender.protocol));
    // A command that goes on waiting may have created its consumer, and does the same each time.
    return whole(replies, model.changes !== changes && replies[0] !== null);
  }
  const isPartial = script !== null && steps < script.steps.length;
  const done = isPartial
    ? scriptWords({ ...script, steps: script.steps.slice(0, steps), ownError: '' })
    : words;
  const reply = model.call(done, nowMs, sender.protocol);
  // PFCOUNT stores its result, and may be repeated like any other read.
  const isRead = (command.flags & CommandFlag.readonly) !== 0;
  const hasEffect = (!isRead && model.changes !== changes) || hasPublished(attempt, index, steps);
  // A script also ends early by an error of one of its commands. Then it does so in the model.
  return { replies: [reply], hasEffect, isCut: isPartial && Array.isArray(reply) };
}

/** A node with a paused script executes WATCH and nothing else. The model gets the script only at its end, so it watches nothing. */
export function watchBesideScript(model: PlainServer, attempt: Attempt): Result {
  watchLine(model, attempt, -1);
  return whole(['OK'], false);
}

/** The proxy repeats a first WATCH whose reply was lost. The client has no reply yet, so the watch begins with the repeat. */
function watchLine(model: PlainServer, attempt: Attempt, corrections: number): Line {
  const { sender } = attempt;
  if (sender.watch?.first === attempt) {
    sender.watch.line.leave();
    sender.watch = null;
  }
  sender.watch ??= { line: model.connect(), corrections, first: attempt };
  return sender.watch.line;
}

/** A replica changes no data for its clients, and may answer with old ones. */
export function onReplica(attempt: Attempt, index: number, { steps }: RunningCall): Result {
  return { replies: null, hasEffect: hasPublished(attempt, index, steps), isCut: false };
}

function whole(replies: readonly Reply[], hasEffect: boolean): Result {
  return { replies, hasEffect, isCut: false };
}

function hasPublished({ operation }: Attempt, index: number, steps: number): boolean {
  const done = operation.calls[index].script?.steps.slice(0, steps) ?? [];
  return done.some(({ words }) => words[0] === 'PUBLISH');
}
