// What the two kinds of import share.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { keyCountOf } from '@slotmesh/slot-migration';
import {
  formatImportRecord,
  type ImportRecord,
  type Libraries,
} from '@slotmesh/slot-migration/internal';
import { all, refuse, retry } from './errors.ts';
import { readLibraries } from './libraries.ts';
import type { ImportHost, ImportOutput } from './ports.ts';
import { nameOf } from './servers.ts';
import { importCommand, type Shard, Target } from './target.ts';
import type { StopSignal, Task } from './tasks.ts';

/** How long a step waits for the replicas of the cluster, while clients of the source write and while they cannot. */
export const REPLICAS_MS_MAX = 20_000;
export const FENCED_REPLICAS_MS_MAX = 500;

export interface Job {
  readonly target: Target;
  readonly output: ImportOutput;
  uniqueId(): string;
  /** Notes a failure that is being retried. */
  disrupted(reason: string): void;
}

/** The same failure is not noted again within this time. */
const REPEAT_MS = 5000;

export function newJob({ time, cluster, output, uniqueId }: ImportHost): Job {
  const notedAtMs = new Map<string, number>();
  const disrupted = (reason: string): void => {
    const nowMs = time.monotonicMs();
    for (const [text, atMs] of notedAtMs) if (nowMs - atMs > REPEAT_MS) notedAtMs.delete(text);
    if (notedAtMs.has(reason)) return;
    notedAtMs.set(reason, nowMs);
    output.note(`Trying again: ${reason}`);
  };
  return { target: new Target(cluster), output, uniqueId, disrupted };
}

/** What an import will do. */
export interface ImportPlan {
  readonly lines: readonly string[];
  /** Null if there is nothing to do. It ends with the signal's reason if that stops it. */
  readonly start: ((signal: StopSignal) => Task<ImportResult>) | null;
}

/** What an import has done. */
export interface ImportResult {
  readonly text: string;
  readonly keysCompared?: number;
  readonly keysCopiedAgain?: number;
  /** Large values whose last content has not been compared. */
  readonly valuesNotCompared?: number;
  /** Those of append-only files. They run after the comparison. */
  readonly commandsRun?: number;
  /** From the fence until the cluster serves clients. */
  readonly writesStoppedMs?: number;
}

/** The record of the import that is under way. Null unless all shards have it. */
export function runningImport(shards: readonly Shard[]): ImportRecord | null {
  const { record } = shards[0];
  const isWhole = shards.every((shard) => shard.isImporting && shard.record?.id === record?.id);
  return isWhole && shards.every(({ slots, record: own }) => own?.slots.equals(slots))
    ? record
    : null;
}

/** Returns a remark if a new import would delete an unfinished one. @throws ImportError */
export function* requireEmpty(
  { channel }: Target,
  shards: readonly Shard[],
  wanted: Libraries,
): Task<string[]> {
  for (const shard of shards.filter(({ isImporting }) => !isImporting)) {
    const keys = keyCountOf(shard.info);
    if (keys > 0) refuse(`an import needs an empty cluster, and ${nameOf(shard)} has ${keys} keys`);
  }
  const former = shards.find(({ isImporting }) => isImporting);
  if (former !== undefined) {
    const source = former.record?.source ?? 'another source';
    return [`This deletes the keys of an unfinished import from ${source}.`];
  }
  const [other] = [...(yield* readLibraries(channel, shards)).keys()].filter((n) => !wanted.has(n));
  if (other !== undefined) refuse(`the source lacks the cluster's function library ${other}`);
  return [];
}

/** Gives each shard the record of a new import. */
export function* begin(
  { target, disrupted, uniqueId }: Job,
  signal: StopSignal,
  source: string,
  layout: readonly { readonly slots: SlotSet }[],
): Task<ImportRecord> {
  const parts = layout.map(({ slots }) => ({ slots, position: null }));
  const common = { version: 1, id: uniqueId(), source, state: 'copying', parts } as const;
  return yield* retry(signal, disrupted, function* () {
    const shards = yield* target.shards();
    const send = (shard: Shard) => {
      const text = formatImportRecord({ ...common, slots: shard.slots });
      return target.replicate([shard], importCommand('BEGIN', text), REPLICAS_MS_MAX);
    };
    yield* all(shards.map(send));
    return { ...common, slots: shards[0].slots };
  });
}

/**
 * Lets the shards serve clients. The first that does has saved the decision, so this is never stopped, and a new run completes it.
 * `offsets` are those that were verified. The number of the last repair may follow them.
 */
export function* finish(
  { target, output, disrupted }: Job,
  id: string,
  offsets: readonly number[],
  known: readonly Shard[] | null,
): Task<void> {
  const command = importCommand('FINISH', id, offsets.join());
  let shards = known;
  const failed = (reason: string): void => {
    shards = null;
    disrupted(reason);
  };
  const lagging = yield* retry(null, failed, function* () {
    return yield* target.replicate(
      shards ?? (yield* target.shardsOf(id)),
      command,
      FENCED_REPLICAS_MS_MAX,
    );
  });
  for (const shard of lagging) output.note(`A replica of ${nameOf(shard)} is still catching up.`);
}
