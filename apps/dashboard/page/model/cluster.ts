// Look-ups in the nodes and shards of a view.

import type { NodeView, Present, ShardView, SlotRange } from '@slotmesh/observer';

export const SLOT_COUNT = 16_384;
/** `--shard-0` and the following in styles/0-tokens.css. */
const COLOUR_COUNT = 8;

export type Tone = 'ok' | 'warning' | 'failure' | 'accent' | 'muted';

export class Cluster {
  /** The shards that have slots. Their primaries are the voters. */
  readonly serving: readonly ShardView[];
  readonly #nodes: ReadonlyMap<string, NodeView>;
  readonly #shards = new Map<string, ShardView>();
  /** By node id. The members of a shard share a number. */
  readonly #colours = new Map<string, number>();

  /** A shard inherits its colour from its members in `previous`, so a failover or a rebalance changes no colour. */
  constructor({ nodes, shards }: Pick<Present, 'nodes' | 'shards'>, previous: Cluster | null) {
    this.serving = shards.filter((shard) => shard.slotCount > 0);
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
    for (const shard of shards) for (const id of membersOf(shard)) this.#shards.set(id, shard);

    const taken = new Set<number>();
    const paint = (shard: ShardView, colour: number): void => {
      taken.add(colour);
      for (const id of membersOf(shard)) this.#colours.set(id, colour);
    };
    for (const shard of shards) {
      const inherited = previous === null ? undefined : previous.#colours.get(shard.primary);
      if (inherited !== undefined && !taken.has(inherited)) paint(shard, inherited);
    }
    let free = 0;
    for (const shard of shards.filter(({ primary }) => !this.#colours.has(primary))) {
      while (taken.has(free)) free++;
      paint(shard, free);
    }
  }

  node(id: string): NodeView | undefined {
    return this.#nodes.get(id);
  }

  /** The node's address, or the start of its id if it has left the cluster. */
  nameOf(id: string): string {
    return this.#nodes.get(id)?.address ?? id.slice(0, 8);
  }

  shardOf(id: string): ShardView | undefined {
    return this.#shards.get(id);
  }

  ownerOf(slot: number): ShardView | undefined {
    return this.serving.find(({ slots }) => slots.some(([a, b]) => a <= slot && slot <= b));
  }

  /** A style that sets `--shard` to the colour of the node's shard. */
  styleOf(id: string): { '--shard': string } {
    return { '--shard': `var(--shard-${(this.#colours.get(id) ?? 0) % COLOUR_COUNT})` };
  }

  /** Whether the node does not answer, or other nodes doubt it. */
  isDown(id: string): boolean {
    const node = this.#nodes.get(id);
    return node !== undefined && (node.silence !== null || node.failure !== null);
  }

  /** The votes that win an election. */
  get quorum(): number {
    return (this.serving.length >> 1) + 1;
  }
}

/** The primary first. */
export function membersOf(shard: ShardView): string[] {
  return [shard.primary, ...shard.replicas];
}

export function countSlots(ranges: readonly SlotRange[]): number {
  return ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

/** The worst that can be said of a node, or null if it is in order. */
export function troubleOf(node: NodeView): { tone: Tone; text: string } | null {
  if (node.failure === 'fail') return { tone: 'failure', text: 'Failed' };
  if (node.silence !== null) return { tone: 'failure', text: 'No answer' };
  if (node.failure === 'pfail') return { tone: 'warning', text: 'Suspected' };
  if (node.durable?.isDown) return { tone: 'failure', text: 'Down' };
  if (node.replication === 'down') return { tone: 'warning', text: 'Link down' };
  if (node.replication === 'syncing') return { tone: 'warning', text: 'Syncing' };
  if (node.durable?.role === 'outsider') return { tone: 'warning', text: 'No member' };
  if (node.durable?.stall) return { tone: 'warning', text: 'Stalled' };
  return null;
}
