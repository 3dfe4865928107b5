// Names what will not fit or travel, before anything is copied. What would fail is refused, and the rest becomes a remark of the plan.

import { SLOT_COUNT, type SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import type { Libraries } from '@slotmesh/slot-migration/internal';
import { refuse } from './errors.ts';
import { nameOf } from './servers.ts';
import type { Shard, Target } from './target.ts';
import type { Task } from './tasks.ts';

/** What the cluster has to hold. */
export interface Load {
  readonly databaseMax: number;
  readonly parts: readonly { readonly slots: SlotSet; readonly bytes: number }[];
  readonly libraries: Libraries;
}

/** The estimate of the memory is rough, so only this multiple of a limit is refused. */
const HOPELESS_SHARE = 2;
const NAMES_SHOWN = 12;

export function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

export function listed(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN;
  return names.slice(0, NAMES_SHOWN).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** The replicas need it too, because one of them may have to continue. @throws ImportError */
export function requireImporters(shards: readonly Shard[]): void {
  for (const shard of shards) {
    const replicas = shard.replicas.flatMap(({ name, report }) =>
      report ? { name, ...report } : [],
    );
    for (const { name, info } of [{ name: nameOf(shard), info: shard.info }, ...replicas]) {
      if (!info.has('import_active')) refuse(`${name} is no slotmesh that can import. Upgrade it`);
    }
  }
}

/** Returns remarks. @throws ImportError */
export function* checkRoom(
  { channel }: Target,
  shards: readonly Shard[],
  { databaseMax, parts }: Load,
): Task<string[]> {
  const remarks: string[] = [];
  for (const shard of shards) {
    const bytes = parts.reduce(
      (sum, { slots, bytes: own }) =>
        sum + (own * slots.intersection(shard.slots).count) / slots.count,
      0,
    );
    const replicas = shard.replicas.flatMap(({ id, report }) =>
      report ? { node: id, ...report } : [],
    );
    for (const server of [shard, ...replicas]) {
      const [selected] = yield* channel.exchange(server, [['SELECT', String(databaseMax)]]);
      if (selected instanceof ReplyError) {
        refuse(
          `the source has keys in database ${databaseMax}, which ${nameOf(server)} does not have. Use a single shard, or raise cluster-databases`,
        );
      }
      const limit =
        Number(server.info.get('maxmemory')) || Number(server.info.get('total_system_memory'));
      if (!(limit > 0 && bytes > limit)) continue;
      const problem = `${nameOf(server)} would get about ${megabytes(bytes)}, and has room for ${megabytes(limit)}`;
      if (bytes > HOPELESS_SHARE * limit) refuse(problem);
      remarks.push(`Warning: ${problem}. The import stops when the memory is full.`);
    }
  }
  return remarks;
}

/** Commands of the source that have crossed slots. Only a single shard takes them from clients. */
export function* crossSlotRemarks({ channel }: Target, shards: readonly Shard[]): Task<string[]> {
  if (shards[0].info.get('single_shard') === '1') return [];
  const calls = new Map<string, number>();
  for (const shard of shards) {
    for (const [field, value] of yield* channel.info(shard, 'crossslotstats')) {
      const name = field.replace(/^crossslotstat_/, '');
      calls.set(name, (calls.get(name) ?? 0) + Number(/calls=(\d+)/.exec(value)?.[1] ?? 0));
    }
  }
  if (calls.size === 0) return [];
  const names = [...calls].map(([name, count]) => `${name} (${count})`);
  const advice =
    shards[0].slots.count === SLOT_COUNT ? ' CLUSTER SINGLE-SHARD ON allows them.' : '';
  return [
    `Warning: these commands have crossed slots, and will get CROSSSLOT: ${listed(names)}.${advice}`,
  ];
}
