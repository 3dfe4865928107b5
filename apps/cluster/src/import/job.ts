// What the two kinds of import share: their surroundings, and the first and the last step at the shards.

import { randomUUID } from 'node:crypto';
import type { SlotSet } from '@slotmesh/crc16-slots';
import { keyCountOf } from '@slotmesh/slot-migration';
import {
  formatImportRecord,
  type ImportRecord,
  type Libraries,
} from '@slotmesh/slot-migration/internal';
import type { ToolOutput } from '../output.ts';
import { all, refuse, retry } from './errors.ts';
import { readLibraries } from './libraries.ts';
import { nameOf } from './servers.ts';
import { importCommand, type Shard, type Target } from './target.ts';

/** How long a step waits for the replicas of the cluster, while clients of the source write and while they cannot. */
export const REPLICAS_MS_MAX = 20_000;
export const FENCED_REPLICAS_MS_MAX = 500;

export interface Job {
  readonly target: Target;
  readonly output: ToolOutput;
  /** Notes a failure that is being retried. */
  disrupted(reason: string): void;
}

export interface ImportPlan {
  readonly lines: readonly string[];
  /** Null if there is nothing to do. It ends with the signal's reason if that stops it. */
  readonly start: ((signal: AbortSignal) => Promise<ImportResult>) | null;
}

export interface ImportResult {
  readonly text: string;
  readonly keysCompared?: number;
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
export async function requireEmpty(
  { channel }: Target,
  shards: readonly Shard[],
  wanted: Libraries,
): Promise<string[]> {
  for (const shard of shards.filter(({ isImporting }) => !isImporting)) {
    const keys = keyCountOf(shard.info);
    if (keys > 0) refuse(`an import needs an empty cluster, and ${nameOf(shard)} has ${keys} keys`);
  }
  const former = shards.find(({ isImporting }) => isImporting);
  if (former !== undefined) {
    const source = former.record?.source ?? 'another source';
    return [`This deletes the keys of an unfinished import from ${source}.`];
  }
  const [other] = [...(await readLibraries(channel, shards)).keys()].filter((n) => !wanted.has(n));
  if (other !== undefined) refuse(`the source lacks the cluster's function library ${other}`);
  return [];
}

/** Gives each shard the record of a new import. */
export async function begin(
  { target, disrupted }: Job,
  signal: AbortSignal,
  source: string,
  layout: readonly { readonly slots: SlotSet }[],
): Promise<ImportRecord> {
  const parts = layout.map(({ slots }) => ({ slots, position: null }));
  const common = { version: 1, id: randomUUID(), source, state: 'copying', parts } as const;
  return retry(signal, disrupted, async () => {
    const shards = await target.shards();
    const send = (shard: Shard) => {
      const text = formatImportRecord({ ...common, slots: shard.slots });
      return target.replicate([shard], importCommand('BEGIN', text), REPLICAS_MS_MAX);
    };
    await all(shards.map(send));
    return { ...common, slots: shards[0].slots };
  });
}

/**
 * Lets the shards serve clients. The first that does has saved the decision, so this is never stopped, and a new run completes it.
 * `offsets` are those that were verified.
 */
export async function finish(
  { target, output, disrupted }: Job,
  id: string,
  offsets: readonly number[],
  known: readonly Shard[] | null,
): Promise<void> {
  const command = importCommand('FINISH', id, offsets.join());
  let shards = known;
  const failed = (reason: string): void => {
    shards = null;
    disrupted(reason);
  };
  const lagging = await retry(null, failed, async () =>
    target.replicate(shards ?? (await target.shardsOf(id)), command, FENCED_REPLICAS_MS_MAX),
  );
  for (const shard of lagging) output.note(`A replica of ${nameOf(shard)} is still catching up.`);
}
