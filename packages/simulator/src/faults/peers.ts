// Wrong nodes at an address, and wrong messages in the name of a node.

import { BusDecodeError, BusDecoder, decodeBusMessage } from '@slotmesh/cluster-bus';
import { StatusBit } from '@slotmesh/topology';
import { startFromFiles } from '../forming.ts';
import { anyOf } from '../operators/operator.ts';
import type { Dice } from '../random.ts';
import { Timers } from '../story.ts';
import { openLinks } from '../tables.ts';
import type { Connection, Side, SimNode, World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { type Fault, fault, namesOf, startAll, timeouts } from './fault.ts';
import { forgedBytes, spoiled, type Victims } from './forgery.ts';

/** An address without a node. */
const FOREIGN_HOST = '10.66.0.1';

export const PEER_FAULTS: readonly Fault[] = [
  // One node, some nodes, or all of them, as when a whole platform restarts (redis#6128, redis#12605).
  fault({
    name: 'relocate',
    title: 'nodes are restarted with another IP address or port',
    everyMs: { min: 5000, max: 60_000 },
    draw: (dice) => ({
      // Probability that it is all nodes.
      all: dice.chance(0.2) ? dice.fraction() * 0.3 : 0,
      nodesMax: dice.between(1, 4),
      timeoutsMax: dice.logarithmic(0.01, 4),
    }),
    strike(world, { all, nodesMax, timeoutsMax }, dice) {
      const count = dice.chance(all) ? world.nodes.length : dice.between(1, nodesMax);
      const nodes = dice.sample(world.upNodes(), count);
      if (nodes.length === 0) return null;
      for (const node of nodes) node.stop('killed', dice);
      const isOtherPort = dice.chance(0.3);
      const undo = (): void => {
        for (const node of nodes) {
          if (node.isUp) continue;
          const { host, port } = node.place;
          node.start(isOtherPort ? { host, port: port + 1 } : world.newPlace());
        }
      };
      const what = `${namesOf(nodes)} get ${isOtherPort ? 'ports' : 'addresses'}`;
      return { what, forMs: timeouts(world, dice, 0.001, timeoutsMax), undo };
    },
  }),

  fault({
    name: 'swap-addresses',
    title: 'two nodes are restarted, each at the address of the other',
    everyMs: { min: 5000, max: 60_000 },
    draw: (dice) => ({ timeoutsMax: dice.logarithmic(0.01, 4) }),
    strike(world, { timeoutsMax }, dice) {
      const [one, other] = dice.sample(world.upNodes(), 2);
      if (other === undefined) return null;
      for (const node of [one, other]) node.stop('killed', dice);
      const undo = (): void => {
        if (one.isUp || other.isUp) return;
        const { place } = one;
        one.start(other.place);
        other.start(place);
      };
      const what = `${one.index} and ${other.index}`;
      return { what, forMs: timeouts(world, dice, 0.001, timeoutsMax), undo };
    },
  }),

  // As pods get their addresses from a pool. Unlike in a swap, one node can run at the address of another one that is still down, for
  // long enough that its replica is elected.
  fault({
    name: 'reused-addresses',
    title: 'nodes stop, and come back one by one, each at the address of the next',
    everyMs: { min: 5000, max: 60_000 },
    draw: (dice) => ({ nodesMax: dice.between(2, 4), timeoutsMax: dice.logarithmic(0.5, 4) }),
    strike(world, { nodesMax, timeoutsMax }, dice) {
      const nodes = dice.sample(world.upNodes(), dice.between(2, nodesMax));
      if (nodes.length < 2) return null;
      for (const node of nodes) node.stop(dice.pick(['killed', 'powerLost']), dice);
      passAddressesOn(nodes);
      const forMs = timeouts(world, dice, 0.1, timeoutsMax);
      const timers = new Timers(world);
      for (const node of nodes.slice(1)) {
        timers.after(dice.logarithmic(0.001, 1) * forMs, () => node.start());
      }
      const undo = (): void => {
        timers.stop();
        startAll(nodes);
      };
      return { what: namesOf(nodes), forMs, undo };
    },
  }),

  // Nodes connect to a member of another cluster, whose own members connect to it as well (redis#7330, redis#5234).
  fault({
    name: 'strangers',
    title: "a node's address is given to a node of another cluster, while the node is down",
    everyMs: { min: 3000, max: 60_000 },
    // `nodes`: of the other cluster.
    draw: (dice) => ({ nodes: dice.between(2, 4), timeoutsMax: dice.logarithmic(0.1, 5) }),
    begin(world, { nodes: voters }, dice) {
      const nodes = Array.from({ length: voters }, () => world.createStranger());
      startFromFiles(nodes, { voters, replicas: 0 }, dice);
      return null;
    },
    strike(world, { timeoutsMax }, dice) {
      const stranger = dice.pick(world.strangers);
      const node = anyOf(world.upNodes(), dice);
      if (node === null || !stranger.isUp) return null;
      const { place } = node;
      // The MEET would introduce the stranger, and merge the clusters as ordered.
      if (isBeingMet(world, place.host)) return null;
      node.stop(dice.pick(['killed', 'powerLost']), dice);
      stranger.stop('killed', dice);
      stranger.start(place);
      const undo = (): void => {
        stranger.stop('killed', dice);
        stranger.start(world.newPlace());
        if (!node.isUp) node.start(dice.chance(0.5) ? place : world.newPlace());
      };
      const what = `stranger ${stranger.index} is at the address of ${node.index}`;
      return { what, forMs: timeouts(world, dice, 0.01, timeoutsMax), undo };
    },
  }),

  // Strangers that know everything about the cluster connect to the bus, from a host of their own or from that of a member. They
  // cannot read the messages of members, nor answer at a member's address. So this fault breaks no assumption.
  fault({
    name: 'intruders',
    title: "strangers open connections and speak in members' names",
    everyMs: { min: 100, max: 10_000 },
    // `sameHost`: probability that the stranger is on the host of the member in whose name it sends.
    draw: (dice) => ({ messagesMax: dice.between(1, 10), sameHost: dice.fraction() }),
    strike(world, { messagesMax, sameHost }, dice) {
      const receiver = anyOf(world.upNodes(), dice);
      if (receiver === null || world.nodes.length < 2) return null;
      const peer = dice.pick(world.nodes.filter((node) => node !== receiver));
      const messages = [...forgedBytes({ world, dice, receiver, peer }, messagesMax)]
        .map((bytes) => decodeBusMessage(bytes))
        // Any node that sends a MEET can join, as in Redis.
        .filter(({ kind }) => kind !== 'meet');
      const host = dice.chance(sameHost) ? peer.place.host : FOREIGN_HOST;
      world.network.intrude(receiver, host, messages);
      const kinds = messages.map(({ kind }) => kind).join(' ');
      return { what: `${receiver.index} hears ${kinds} from ${host}` };
    },
  }),

  // Well-formed messages with impossible epochs, slots of other nodes, cycles of replicas, and false news. Tables may then contain
  // anything, but they must stay consistent, epochs must not decrease, and no node may crash.
  fault({
    name: 'forged-messages',
    title: 'well-formed messages of the bus that no node has sent',
    everyMs: { min: 200, max: 10_000 },
    breaks: 'bus',
    draw: (dice) => ({ messagesMax: dice.between(1, 20) }),
    strike(world, { messagesMax }, dice) {
      const target = pickTarget(world, dice);
      if (target === null) return null;
      const messages = [...forgedBytes(target, messagesMax)].map((one) => decodeBusMessage(one));
      for (const message of messages) world.network.forge(target.connection, target.end, message);
      const kinds = messages.map(({ kind }) => kind).join(' ');
      return { what: `${target.receiver.index} hears ${kinds}` };
    },
  }),

  // The decoder must drop the message, close the link, or return a message that is as good as any forged one.
  fault({
    name: 'forged-frames',
    title: 'bytes of the bus that are no message, or another one than they were',
    everyMs: { min: 200, max: 10_000 },
    breaks: 'bus',
    // `changesMax`: of one frame.
    draw: (dice) => ({ framesMax: dice.between(1, 10), changesMax: dice.between(1, 8) }),
    strike(world, { framesMax, changesMax }, dice) {
      const target = pickTarget(world, dice);
      if (target === null) return null;
      const decoder = new BusDecoder();
      const outcomes: string[] = [];
      for (const frame of forgedBytes(target, framesMax)) {
        decoder.push(spoiled(frame, changesMax, dice));
        if (!deliver(target, decoder, outcomes)) break;
      }
      return { what: `${target.receiver.index}: ${outcomes.join(' ')}` };
    },
  }),
];

/** Gives each of these stopped nodes the address of the next one, whichever fault starts it. */
export function passAddressesOn(nodes: readonly SimNode[]): void {
  const places = nodes.map(({ place }) => place);
  for (const [i, node] of nodes.entries()) {
    (node as SimulatedNode).place = places[(i + 1) % places.length];
  }
}

/** A node is executing an operator's MEET with that host, and does not know yet which node will answer. */
function isBeingMet({ nodes }: World, host: string): boolean {
  return nodes.some(({ isUp, topology }) => {
    return [...(isUp ? topology.nodes() : [])].some((node) => {
      const isUnknown = topology.hasStatus(node, StatusBit.handshake);
      const isMet = isUnknown && topology.hasStatus(node, StatusBit.meet);
      return isMet && topology.addressOf(node).host === host;
    });
  });
}

/** One side of an open connection, to which forged messages are sent. */
interface Target extends Victims {
  readonly connection: Connection;
  readonly end: Side;
}

function pickTarget(world: World, dice: Dice): Target | null {
  const open = openLinks(world);
  if (open.length === 0) return null;
  const connection = dice.pick(open);
  const { from, to } = connection;
  const those = { world, dice, connection };
  return dice.chance(0.5)
    ? { ...those, end: 'to', receiver: to, peer: from }
    : { ...those, end: 'from', receiver: from, peer: to };
}

/** Handles decoded messages and errors as a link does. False if the link was closed. */
function deliver(
  { world: { network }, connection, end }: Target,
  decoder: BusDecoder,
  outcomes: string[],
): boolean {
  for (;;) {
    try {
      const message = decoder.next();
      if (message === undefined) return true;
      outcomes.push(message.kind);
      network.forge(connection, end, message);
    } catch (error) {
      if (!(error instanceof BusDecodeError)) throw error;
      outcomes.push(error.code);
      if (!error.closesLink) continue;
      network.reset(connection, 'both');
      return false;
    }
  }
}
