// How nodes become a cluster: as redis-cli creates one (slots, epochs, then every node meets the first), or from files in which
// they are one already.

import {
  formedFiles,
  newNodeId,
  primaryNumber,
  type Roles,
  slotShares,
  UNIX_START_MS,
} from '@slotmesh/memory-host';
import { parseNodesConf, toTopology } from '@slotmesh/nodes-conf';
import type { NewNode, Topology } from '@slotmesh/topology';
import { meetCommand } from './operators/operator.ts';
import type { Dice } from './random.ts';
import { knows } from './tables.ts';
import {
  BUS_PORT_OFFSET,
  NODES_FILE,
  type Place,
  type SimNode,
  type World,
} from './world/contract.ts';

/** Starts nodes with random ids. */
export function startFromFiles(nodes: readonly SimNode[], roles: Roles, dice: Dice): void {
  const rows = nodes.map(({ place }) => rowOf(place, newNodeId(dice), newNodeId(dice)));
  startFromRows(nodes, rows, roles);
}

/** Starts nodes with the given ids. */
export function startFromRows(nodes: readonly SimNode[], rows: NewNode[], roles: Roles): void {
  for (const [i, file] of formedFiles(rows, roles).entries()) startFromFile(nodes[i], file);
}

/** Starts a node when its nodes.conf is on its disk. */
export function startFromFile(node: SimNode, bytes: Uint8Array): void {
  node.disk.replace(NODES_FILE, bytes, (failure) => {
    if (failure === null) node.start();
  });
}

/** A node as other nodes know it. */
export function rowOf({ host, port }: Place, id: string, shardId: string): NewNode {
  const address = { host, port, altPort: 0, busPort: port + BUS_PORT_OFFSET };
  return { id, shardId, address, createdMs: UNIX_START_MS };
}

/** The table of a cluster with one node. */
export function loneTable(place: Place): Topology {
  const id = '1'.repeat(40);
  const [file] = formedFiles([rowOf(place, id, id)], { voters: 1, replicas: 0 });
  return toTopology(parseNodesConf(file), { nowMs: UNIX_START_MS });
}

/** redis-cli waits before the nodes meet: config epochs can only be set while a node is alone. */
const BEFORE_MEETING_MS = 1000;

/** Creates and starts the nodes of a run. They become a cluster some time later. */
export function formCluster(world: World): void {
  const { nodes: size, start } = world.options;
  const nodes = Array.from({ length: size }, () => world.createNode());
  if (start === 'meet') meetAll(world, nodes);
  else startFromFiles(nodes, rolesOf(world), world.dice('identity'));
}

function rolesOf({ options }: World): Roles {
  return { voters: options.voters, replicas: options.replication.replicas };
}

/** Orders the replicas of the run to follow their primaries, once all nodes know each other. True when all are in step. */
export function makeReplicas(world: World): boolean {
  const { nodes } = world;
  let isDone = true;
  nodes.forEach((node, i) => {
    const number = primaryNumber(i, rolesOf(world));
    if (number === -1) return;
    if (node.topology.isReplica(node.topology.self)) {
      isDone &&= node.replication.isLinkUp;
      return;
    }
    // A cache loads no data, so a primary that starts from its nodes.conf offers its place to a replica.
    if (world.options.cache && node.topology.isVoter(node.topology.self)) {
      isDone &&= nodes[number].replication.isLinkUp;
      return;
    }
    isDone = false;
    node.execute({ kind: 'replicate', id: nodes[number].id });
  });
  return isDone;
}

/** Makes a cluster of nodes that are alone. */
export function meetAll(world: World, nodes: readonly SimNode[]): void {
  for (const node of nodes) node.start();
  const shares = slotShares(world.options.voters);
  nodes.forEach((node, i) => {
    if (i < shares.length) node.execute({ kind: 'addSlots', slots: [...shares[i]] });
    node.execute({ kind: 'setConfigEpoch', epoch: i + 1 });
  });
  world.after(BEFORE_MEETING_MS, () => {
    for (const node of nodes.slice(1)) node.execute(meetCommand(nodes[0]));
    cutHandshake(world, nodes);
  });
}

/** A handshake takes four messages. The node that was met connects back within this time. */
const HANDSHAKE_MESSAGES = 4;
const CONNECT_BACK_MS = 100;
const LOOK_EVERY_MS = 1;

/**
 * In half of the runs one handshake is cut at a random moment: one of the two nodes cannot send to the other for a while.
 * Afterwards the tool repeats MEET where neither of the two knows the other. Where only one does, the nodes must recover.
 */
function cutHandshake(world: World, nodes: readonly SimNode[]): void {
  const dice = world.dice('cut handshake');
  if (nodes.length < 2 || !dice.chance(0.5)) return;
  const { network, options } = world;
  const { nodeTimeoutMs } = options.cluster;
  const [first, ...others] = nodes;
  const [from, to] = dice.shuffle([first, dice.pick(others)]);
  const meetAgain = (): void => {
    // A node of another cluster may have its address by now.
    if (!first.isUp) return;
    for (const node of others) {
      if (!knows(node, first) && !knows(first, node)) node.execute(meetCommand(first));
    }
  };
  const cut = (): void => {
    network.hold(from, to);
    world.after(dice.logarithmic(0.1, 2) * nodeTimeoutMs, () => {
      network.release(from, to);
      // All handshakes have succeeded or timed out by then.
      world.after(Math.max(nodeTimeoutMs, 1000) + 500, meetAgain);
    });
  };
  const messageMs = options.delay.minMs + options.delay.meanMs + 1;
  const momentMs = dice.fraction() * (CONNECT_BACK_MS + HANDSHAKE_MESSAGES * messageMs);
  const look = (): void => {
    const hasBegun = network
      .connections()
      .some((one) => [one.from, one.to].includes(from) && [one.from, one.to].includes(to));
    world.after(hasBegun ? momentMs : LOOK_EVERY_MS, hasBegun ? cut : look);
  };
  look();
}
