// B1. A published message reaches each other node at most once. At rest it reaches every node over the open links. Before that nothing more
// is promised, because the bus stores no messages for nodes that it cannot reach. A message that is published to a shard stays in the
// shard.
//
// A node whose id or address has changed may be in a table twice for a while, and receive a message twice. It may also receive messages for
// the node that it was. So "once" and "in the shard" are excused for that node, from its change until the cluster rests.
//
// Only messages of the workload `publishes` are checked, because each of them is unique. The list of safety rules has no rule for published
// messages, so B1 is a name of its own.

import { isOfSameShard, knows, openLinks } from '../tables.ts';
import { numberOf } from '../workloads.ts';
import type { Connection, SimNode } from '../world/contract.ts';
import type { Invariant, Verdict } from './invariant.ts';
import { firstFault } from './invariant.ts';

interface Published {
  readonly by: SimNode;
  readonly sharded: boolean;
  /** The shard of the node at that moment. */
  readonly shard: ReadonlySet<SimNode>;
  readonly reached: Set<SimNode>;
  /** The nodes that it must reach. */
  readonly expected: readonly SimNode[];
}

export const publishArrivesOnce: Invariant = {
  id: 'B1',
  title: 'What is published reaches a node once at most, and at rest every node that it should',
  source: 'cluster specification, "Publish/Subscribe"',
  assumes: ['tcp', 'bus'],
  watch(world) {
    const messages = new Map<number, Published>();
    /** Connections that were open when the rest began. */
    let standing: readonly Connection[] | null = null;
    /** The id and address of each node. */
    const names = new Map<SimNode, string>();
    const renamed = new Set<SimNode>();
    const learnName = (node: SimNode): void => {
      const name = `${node.id} ${node.place.host}:${node.place.port}`;
      if ((names.get(node) ?? name) !== name) renamed.add(node);
      names.set(node, name);
    };
    return {
      started: learnName,
      executed(node, { kind }) {
        if (kind === 'reset') learnName(node);
      },
      published(by, publication) {
        const number = numberOf(publication);
        if (number === null) return;
        const { sharded } = publication;
        const expected = (standing ?? []).filter(({ from, to, isOpen }) => {
          return from === by && isOpen && (!sharded || serveOneSlots(by, to));
        });
        const shard = world.nodes.filter((one) => one.isUp && areOneShard(by, one));
        messages.set(number, {
          ...{ by, sharded, shard: new Set(shard), reached: new Set() },
          expected: expected.map(({ to }) => to),
        });
      },
      delivered(node, publication) {
        const number = numberOf(publication);
        if (number === null) return null;
        const known = messages.get(number);
        if (known === undefined) return 'was handed a message that no client published';
        const { by, sharded, shard, reached } = known;
        if (publication.sharded !== sharded)
          return `got a message of node ${by.index} as another kind`;
        if (node === by) return 'got a message that was published here back';
        const unlessRenamed = (verdict: string): Verdict =>
          renamed.has(node) && standing === null
            ? world.history.tally.excuse('B1', 'renamed-node')
            : verdict;
        if (reached.has(node)) return unlessRenamed(`got a message of node ${by.index} twice`);
        reached.add(node);
        if (!sharded || shard.has(node) || areOneShard(node, by) || areOneShard(by, node))
          return null;
        return unlessRenamed(`got a message that node ${by.index} published to its shard`);
      },
      atRest() {
        standing ??= openLinks(world).filter(({ isBroken }) => !isBroken);
        return firstFault(messages.values(), ({ by, sharded, reached, expected }) => {
          const missing = expected.filter((one) => world.nodes.includes(one) && !reached.has(one));
          if (missing.length === 0) return null;
          const what = `what node ${by.index} published${sharded ? ' to its shard' : ''}`;
          return `${what} did not reach ${missing.map(({ index }) => index).join(' ')}`;
        });
      },
    };
  },
};

/** By the table of the first node. A primary that was replaced may keep the id of the shard without following its successor. */
function areOneShard(one: SimNode, other: SimNode): boolean {
  const hasShardId = one.topology.shardIdOf(one.topology.self) !== '';
  return (hasShardId && isOfSameShard(one, other)) || serveOneSlots(one, other);
}

/** By the table of the first node: a primary and its replicas serve the same slots. */
function serveOneSlots(one: SimNode, other: SimNode): boolean {
  if (!knows(one, other)) return false;
  const { topology } = one;
  const [own, there] = [topology.self, topology.find(other.id)].map((node) => {
    const primary = topology.primaryOf(node);
    return primary < 0 ? node : primary;
  });
  return own === there;
}
