// Y4: what the nodes keep does not grow with the days.

import { getOrAdd } from '../collections.ts';
import { machineOf } from '../durable-writes/shards.ts';
import type { Verdict } from '../invariants/invariant.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { NodeProcess } from '../world/node-host.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { BACKLOG_BYTES, REWRITE_BYTES_MIN } from './settings.ts';

interface Measure {
  readonly name: string;
  /** Growth that has a bound. */
  readonly slack?: number;
  of(node: SimulatedNode, world: ClusterWorld): number;
}

/** Epochs, terms and addresses get more digits. */
const DIGITS_BYTES = 100;
/** A size has grown if it stays higher for this many of the last days. */
const LAST_DAYS = 5;

const MEASURES: readonly Measure[] = [
  { name: 'files', of: ({ disks }) => disks.flatMap(({ files }) => [...files.image()]).length },
  {
    name: 'bytes of data files',
    slack: REWRITE_BYTES_MIN,
    of: ({ appendDisk, dataDisk }) => appendDisk.usedBytes + dataDisk.files.usedBytes,
  },
  { name: 'bytes of nodes.conf', slack: DIGITS_BYTES, of: ({ disk }) => disk.files.usedBytes },
  { name: 'records of shards', of: (node) => machineOf(node).registers.size },
  { name: 'keys', of: ({ server }) => server.keyspace.databases[0].size },
  { name: 'bytes of used_memory', slack: BACKLOG_BYTES, of: usedMemory },
  {
    name: 'connections',
    of: (node, { network }) =>
      [...network.sockets.sockets].filter(({ process: owner, isOpen }) => {
        return isOpen && owner instanceof NodeProcess && owner.node === node && !owner.isOver;
      }).length,
  },
];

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
