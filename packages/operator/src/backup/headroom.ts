// The backup of a full store has to fit into a store of the same size. But `maxmemory` also counts the restore's own commands and the
// replication backlog that they fill, and the last write of the source has gone beyond the limit. So a store that runs full gets a
// higher limit until the restore ends. Its preset leaves that room for the buffers of clients, which stay away meanwhile.

import type { Info } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import type { Run } from '@slotmesh/slot-migration/internal';
import { isLive, type LiveNode, ownersOf, presetOf, survey } from '../admin/survey.ts';
import type { ShardBackup } from './manifest.ts';

/** The backlog takes a sixteenth. The rest is for tables and collections, which may grow in other steps than at the source. */
const SHARE = 1 / 4;
const COMMAND_BYTES = 8 * 1024 * 1024;

/** A node's `maxmemory`, and the value that a restore may raise it to. */
export interface MemoryLimit {
  readonly node: string;
  readonly usual: number;
  readonly raised: number;
}

/** By how much a node is above its `maxmemory`. */
export function excessBytesOf(info: Info): number {
  const number = (field: string): number => Number(info.get(field) ?? 0);
  if (number('maxmemory') === 0) return 0;
  return Math.max(
    0,
    number('used_memory') - number('mem_not_counted_for_evict') - number('maxmemory'),
  );
}

function maxMemoryOf({ report }: LiveNode): number {
  return Number(report.info.get('maxmemory') ?? 0);
}

export class Headroom {
  /** They are stored with the position, so that the next run lowers what a killed one has raised. */
  limits: readonly MemoryLimit[] = [];
  readonly #run: Run;
  readonly #excessBytes: number;

  constructor(run: Run, shards: readonly ShardBackup[]) {
    this.#run = run;
    this.#excessBytes = Math.max(...shards.map(({ excessBytes = 0 }) => excessBytes));
  }

  learn(nodes: readonly LiveNode[], stored: readonly MemoryLimit[] = []): void {
    const known = [...this.limits, ...stored];
    const stores = nodes.filter((node) => presetOf(node) === 'store' && maxMemoryOf(node) > 0);
    const absent = known.filter(({ node }) => !nodes.some(({ id }) => id === node));
    const present = stores.map((store) => {
      const usual = maxMemoryOf(store);
      const extra = usual * SHARE + COMMAND_BYTES + Math.min(this.#excessBytes, usual / 2);
      const inForce = known.find(({ node, raised }) => node === store.id && raised === usual);
      return inForce ?? { node: store.id, usual, raised: usual + Math.ceil(extra) };
    });
    this.limits = [...new Map([...absent, ...present].map((one) => [one.node, one])).values()];
  }

  /** Returns false if no primary can get more room. */
  *raise(): ClusterTask<boolean> {
    const changed = yield* this.#change(ownersOf(yield* this.#nodes()), 'usual', 'raised');
    for (const { name } of changed)
      this.#run.note(`${name} is full. Its maxmemory is raised until the restore ends.`);
    return changed.length > 0;
  }

  *lower(): ClusterTask<void> {
    for (const { name } of yield* this.#change(yield* this.#nodes(), 'raised', 'usual'))
      this.#run.note(`${name} has its usual maxmemory again, and refuses writes while it is full.`);
  }

  *#nodes(): ClusterTask<LiveNode[]> {
    return this.limits.length === 0 ? [] : (yield* survey(this.#run.cluster)).filter(isLive);
  }

  /** A value that an operator has set meanwhile stays. */
  *#change(
    nodes: readonly LiveNode[],
    from: 'usual' | 'raised',
    to: 'usual' | 'raised',
  ): ClusterTask<LiveNode[]> {
    const changed: LiveNode[] = [];
    for (const limit of this.limits) {
      const node = nodes.find(({ id }) => id === limit.node);
      if (node === undefined || maxMemoryOf(node) !== limit[from]) continue;
      yield* this.#run.cluster.command(node.id, [['CONFIG', 'SET', 'maxmemory', `${limit[to]}`]]);
      changed.push(node);
    }
    return changed;
  }
}
