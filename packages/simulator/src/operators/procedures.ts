// What redis-cli --cluster and container platforms do, step by step.

import { slotShares } from '@slotmesh/memory-host';
import { isPrimary, ownSlots, votersOf } from '../tables.ts';
import type { SimNode } from '../world/contract.ts';
import {
  anyOf,
  freeSlots,
  isLive,
  meetable,
  meetCommand,
  NODES_MAX,
  type OperatorAction,
  onNode,
  order,
  resetNode,
  severFromAll,
  startNode,
} from './operator.ts';

const NEW_PRIMARIES = 3;
/** Slots that one run of `fix` covers. */
const FIXED_SLOTS_MAX = 40;

export const PROCEDURES: readonly OperatorAction[] = [
  {
    name: 'add-replica',
    title:
      'starts a node, lets it meet a member and follow a primary, as add-node --cluster-replica',
    weight: 2,
    *run(context) {
      const { world, dice } = context;
      const members = meetable(context);
      if (world.nodes.length >= NODES_MAX || members.length === 0) return;
      const node = startNode(world);
      yield `${node.index} is started`;
      if (!isLive(node)) return;
      yield order(node, meetCommand(dice.pick(members)));
      // The tool asks the node until it knows a primary.
      for (let i = 0; i < 20; i++) {
        if (!isLive(node)) return;
        const { topology } = node;
        const primaries = votersOf(topology);
        if (primaries.length > 0) {
          yield order(node, { kind: 'replicate', id: topology.idOf(dice.pick(primaries)) });
          return;
        }
        yield `${node.index} waits until it knows a primary`;
      }
    },
  },

  onNode(
    { name: 'move', title: 'restarts a node with its files at another address', weight: 2 },
    function* (node, { world, dice }) {
      node.stop('killed', dice);
      yield `${node.index} is stopped to be moved`;
      if (node.isUp) return;
      const place = world.newPlace();
      yield `${node.index} starts at ${place.host}: ${node.start(place)}`;
    },
  ),

  // The tool does not ask whether there is another cluster. The repair at the end of the run merges the two.
  {
    name: 'create',
    title: 'makes a second cluster of new nodes, as redis-cli --cluster create does',
    weight: 1,
    *run(context) {
      const { world } = context;
      // All nodes of such a run have `slotmesh-single-shard yes`, so the second cluster is a single shard too.
      const count = world.options.singleShard ? 1 : NEW_PRIMARIES;
      if (world.nodes.length + count > NODES_MAX) return;
      const nodes: SimNode[] = [];
      while (nodes.length < count) {
        nodes.push(startNode(world));
        yield `${nodes[nodes.length - 1].index} is started`;
      }
      const shares = slotShares(count);
      for (const [i, node] of nodes.entries()) {
        if (!isLive(node)) return;
        yield order(node, { kind: 'addSlots', slots: [...shares[i]] });
      }
      for (const [i, node] of nodes.entries()) {
        if (!isLive(node)) return;
        yield order(node, { kind: 'setConfigEpoch', epoch: i + 1 });
      }
      for (const node of nodes.slice(1)) {
        if (!isLive(node) || !meetable(context).includes(nodes[0])) return;
        yield order(node, meetCommand(nodes[0]));
      }
    },
  },

  {
    name: 'add-node',
    title: 'starts a node and lets it meet a member, as redis-cli --cluster add-node does',
    weight: 2,
    *run(context) {
      const { world, dice } = context;
      if (world.nodes.length >= NODES_MAX) return;
      const node = startNode(world);
      yield `${node.index} is started`;
      if (!isLive(node)) return;
      yield order(node, meetCommand(dice.pick(meetable(context).filter((one) => one !== node))));
      // An impatient operator repeats it from the other side.
      const other = anyOf(context.nodes(), dice);
      if (other === null || !meetable(context).includes(node)) return;
      if (dice.chance(0.3)) yield order(other, meetCommand(node));
    },
  },

  {
    name: 'del-node',
    title: 'lets all nodes forget a node without slots, then resets it, as redis-cli does',
    weight: 2,
    *run({ world, dice, nodes }) {
      const empty = nodes().filter((one) => ownSlots(one).count === 0);
      const node = anyOf(empty, dice);
      if (node === null) return;
      const { id } = node;
      severFromAll(world, node);
      for (const other of world.nodes) {
        // The tool stops at the first node that does not answer.
        if (!isLive(other)) return;
        if (other !== node) yield order(other, { kind: 'forget', id });
      }
      if (isLive(node)) yield resetNode(world, node, false);
    },
  },

  // The tool looks at the slots through one node, and its view may be outdated when it acts.
  onNode(
    {
      name: 'fix',
      title: 'gives slots without an owner to primaries, as redis-cli --cluster fix does',
      weight: 3,
    },
    function* (source, { dice, nodes }) {
      const uncovered = freeSlots(source).slice(0, FIXED_SLOTS_MAX);
      const primaries = nodes().filter(isPrimary);
      yield `${source.index}: ${uncovered.length} slots are not covered`;
      for (const slot of uncovered) {
        const owner = anyOf(primaries, dice);
        if (owner === null || !isLive(owner)) return;
        const slots = [slot];
        // DELSLOTS clears another owner in the table, and is refused if there is none.
        owner.execute({ kind: 'delSlots', slots });
        const added = order(owner, { kind: 'addSlots', slots });
        owner.execute({ kind: 'bumpEpoch' });
        yield added;
      }
    },
  ),

  // In between, and for ever if the tool is interrupted, the nodes have different timeouts.
  {
    name: 'set-timeout',
    title: 'gives all nodes another node timeout, one by one, as redis-cli does',
    weight: 1,
    *run({ world, dice }) {
      const factor = dice.pick([0.5, 0.8, 1, 1.5, 3]);
      const nodeTimeoutMs = Math.round(world.options.cluster.nodeTimeoutMs * factor);
      for (const node of [...world.nodes]) {
        if (!isLive(node)) continue;
        node.configure({ nodeTimeoutMs });
        yield `${node.index}: node timeout ${nodeTimeoutMs} ms`;
      }
    },
  },
];
