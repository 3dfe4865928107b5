// Sends the keys of an RDB file to a running cluster. It is the one writer of `restore` and of a rewind of some keys: the caller decides
// which keys are wanted, and this file decides how they travel.

import type { ClusterTask } from '@slotmesh/slot-migration';
import { type ClusterAccess, count, formatOf } from '@slotmesh/slot-migration/internal';
import { kindOf } from '../admin/agreement.ts';
import { type LiveNode, ownersOf } from '../admin/survey.ts';
import {
  type CommandBatch,
  type KeyCommand,
  type KeyCommandOptions,
  KeyCommands,
} from './key-commands.ts';
import { ReadAhead } from './read-ahead.ts';
import { writerOf } from './slot-writer.ts';

/** A report may cost a round trip. An interruption costs at most the keys of this time. */
const REPORT_EVERY_MS = 200;
/** Between two notes of progress. */
export const NOTE_EVERY_MS = 5000;

/** One pass over one file. */
export interface KeyTransfer extends Omit<KeyCommandOptions, 'version' | 'joinsStrings'> {
  /** The RDB file. Each chunk is valid until the next one. */
  readonly chunks: Iterable<Uint8Array>;
  isStopped(): boolean;
  /** The nodes have acknowledged this many wanted keys from the start of the file. Another pass may `skip` them. */
  acknowledged(keysDone: number): ClusterTask<void>;
  /** Runs right before each batch. It throws if the run must write no more. */
  beforeBatch?(): ClusterTask<void>;
  /** Runs once after each batch, and so before `acknowledged` and the next batch. It throws if the run must write no more. */
  afterBatch?(): ClusterTask<void>;
  /** Runs when all pieces of a staged value are acknowledged, before it is renamed. It throws if the value may have lost a piece. */
  beforePublish?(): ClusterTask<void>;
  /** Gets the progress of a value that takes so long that the count of keys stands still. */
  note?(text: string): void;
}

/** `nodes`: all that answer, replicas too. Returns false if it was stopped. @throws MigrationError */
export function* sendKeys(
  cluster: ClusterAccess,
  nodes: readonly LiveNode[],
  transfer: KeyTransfer,
): ClusterTask<boolean> {
  const write = writerOf(cluster, ownersOf(nodes));
  // Version 11 adds when a consumer of a stream was last active.
  const isOld = (node: LiveNode) => kindOf(node).product === 'Redis' && formatOf(kindOf(node)) < 11;
  const version = nodes.some(isOld) ? 10 : 11;
  const source = new KeyCommands({ ...transfer, version, joinsStrings: true });
  let keysSent = transfer.skip;
  let keysReported = keysSent;
  // The first batch is reported at once, so that even a short attempt makes progress.
  let reportAtMs = Number.NEGATIVE_INFINITY;
  let noteAtMs = cluster.nowMs + NOTE_EVERY_MS;
  let parts = 0;
  function* report(): ClusterTask<void> {
    // A large key takes many batches.
    if (keysSent === keysReported) return;
    keysReported = keysSent;
    yield* transfer.acknowledged(keysSent);
    reportAtMs = cluster.nowMs + REPORT_EVERY_MS;
  }
  const batches = new ReadAhead(batchesOf(source, transfer.chunks));
  for (const { commands, keysDone, publishes } of batches) {
    if (transfer.isStopped()) {
      yield* report();
      return false;
    }
    if (publishes && transfer.beforePublish) yield* transfer.beforePublish();
    if (transfer.beforeBatch) yield* transfer.beforeBatch();
    yield* batches.during(write(commands));
    if (transfer.afterBatch) yield* transfer.afterBatch();
    parts = keysDone === keysSent ? parts + commands.length : 0;
    if (parts === 0 || cluster.nowMs >= noteAtMs) {
      if (parts > 0) transfer.note?.(`A large value: ${count(parts, 'part')} written so far.`);
      noteAtMs = cluster.nowMs + NOTE_EVERY_MS;
    }
    keysSent = keysDone;
    if (cluster.nowMs >= reportAtMs) yield* report();
  }
  yield* report();
  return true;
}

/** The commands of such a pass that add to an append-only file. Most of its UNLINKs find no key, so they are left out. */
export function* loggedCommands(
  chunks: Iterable<Uint8Array>,
  options: Pick<KeyTransfer, 'slots' | 'online' | 'wants'>,
): Generator<KeyCommand[]> {
  if (options.slots.count === 0) return;
  const source = new KeyCommands({ ...options, skip: 0, version: 11, joinsStrings: true });
  for (const { commands } of batchesOf(source, chunks))
    yield commands.filter(({ command }) => command[0] !== 'UNLINK');
}

function* batchesOf(source: KeyCommands, chunks: Iterable<Uint8Array>): Generator<CommandBatch> {
  for (const chunk of chunks) yield* source.batches(chunk);
}
