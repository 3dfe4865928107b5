// Y3: what the nodes keep does not grow with the days.

import { formatRegister, type Register } from '@slotmesh/durability';
import { getOrAdd } from '../collections.ts';
import { machineOf } from '../durable-writes/shards.ts';
import type { Verdict } from '../invariants/invariant.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { NODES_FILE } from '../world/contract.ts';
import { NodeProcess } from '../world/node-host.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { REWRITE_BYTES_MIN } from './settings.ts';

interface Measure {
  readonly name: string;
  /** Growth that has a bound. */
  readonly slack?: number;
  of(node: SimulatedNode, world: ClusterWorld): number;
}

/** A node remembers up to 16 former addresses, and its epochs get more digits. */
const TABLE_SLACK_BYTES = 500;
/** Buffers come and go in blocks. */
const MEMORY_SLACK_BYTES = 64 * 1024;
/** A start removes such a file after 30 days, and the last month has no rollouts. */
const CUT_AGE_MS_MAX = 62 * 86_400_000;
/** A size has grown if it stays higher for this many of the last days. */
const LAST_DAYS = 4;

const MEASURES: readonly Measure[] = [
  { name: 'files', of: fileCount },
  {
    name: 'bytes of data files',
    slack: REWRITE_BYTES_MIN,
    of: ({ appendDisk, dataDisk }) => appendDisk.usedBytes + dataDisk.files.usedBytes,
  },
  { name: 'bytes of nodes.conf', slack: TABLE_SLACK_BYTES, of: tableBytes },
  {
    name: 'records of shards',
    of: (node) => machineOf(node).registers.size - tombstonesOf(node).length,
  },
  { name: 'keys', of: ({ server }) => server.keyspace.databases[0].size },
  { name: 'bytes of used_memory', slack: MEMORY_SLACK_BYTES, of: usedMemory },
  {
    name: 'connections',
    of: (node, { network }) =>
      [...network.sockets.sockets].filter(({ process: owner, isOpen }) => {
        return isOpen && owner instanceof NodeProcess && owner.node === node && !owner.isOver;
      }).length,
  },
];

/** Without the recent files in which a start has kept the torn end of an append-only file. */
function fileCount({ disks, server }: SimulatedNode): number {
  const isRecentCut = (path: string): boolean =>
    server.clocks.wallMs() - Number(/\.cut-\d+-(\d+)$/.exec(path)?.[1]) < CUT_AGE_MS_MAX;
  return disks
    .flatMap(({ files }) => [...files.image().keys()])
    .filter((path) => !isRecentCut(path)).length;
}

/** The last records of removed shards. They stay, because they overrule the records of a node that returns with an old folder. */
function tombstonesOf(node: SimulatedNode): Register[] {
  return [...machineOf(node).registers.values()].filter(({ chosen }) => chosen.phase === 'off');
}

function tableBytes(node: SimulatedNode): number {
  const tombstones = tombstonesOf(node).map(formatRegister).join();
  return (node.disk.read(NODES_FILE)?.length ?? 0) - tombstones.length;
}

/** Each removed or interrupted shard may leave one tombstone. */
export function surplusTombstones(world: ClusterWorld, removedCount: number): Verdict {
  const count = Math.max(...world.upNodes().map((node) => tombstonesOf(node).length));
  return count > removedCount ? `${removedCount} removed shards have left ${count} records` : null;
}

function usedMemory({ server }: SimulatedNode): number {
  const [, bytes] = /^\w+_memory_used_bytes (\d+)$/m.exec(server.metrics()) as RegExpExecArray;
  return Number(bytes);
}

export class Growth {
  /** For each day, the size at the node with the most. */
  readonly #sizes = new Map<Measure, number[]>();

  /** To be called once a day, while the cluster is at rest in its first shape. */
  measure(world: ClusterWorld): void {
    const texts = MEASURES.map((measure) => {
      const size = Math.max(...world.upNodes().map((node) => measure.of(node, world)));
      getOrAdd(this.#sizes, measure, () => []).push(size);
      return `${size} ${measure.name}`;
    });
    world.note('sizes', texts.join(', '));
  }

  /** Sizes rise and fall, so it compares the lowest of the last days with the highest of the first third. */
  verdict(): Verdict {
    const grown = [...this.#sizes].flatMap(([{ name, slack = 0 }, sizes]) => {
      const early = Math.max(...sizes.slice(0, Math.ceil(sizes.length / 3)));
      const late = Math.min(...sizes.slice(-LAST_DAYS));
      return late > early + slack ? [`from ${early} to ${late} ${name}`] : [];
    });
    return grown.length === 0 ? null : `a node has grown ${grown.join(', and ')}`;
  }
}
