// Hot path: per message. The network between the nodes of a world, with the faults that it has. Connections, their order and their ends
// are those of `VirtualNetwork`; this file decides how long things take, and what does not arrive.

import type { BusMessage } from '@slotmesh/cluster-bus';
import {
  DROPPED,
  HELD,
  type NetworkConditions,
  type SocketItem,
  VirtualNetwork,
  VirtualProcess,
  type VirtualSocket,
  type VirtualTime,
} from '@slotmesh/memory-host';
import type { BusCodec, Connection as ServerConnection } from '@slotmesh/server';
import { countUp } from '../collections.ts';
import type { Dice } from '../random.ts';
import type { EncodedMessage } from '../world/bus-codec.ts';
import {
  BUS_PORT_OFFSET,
  type Connection,
  type MessageFilter,
  type Network,
  type Side,
  type SimNode,
  type Told,
  type Traffic,
} from '../world/contract.ts';
import { NodeProcess } from '../world/node-host.ts';

/** The node on which one end of a connection is; undefined for a process that is no node. */
function nodeOf({ process: program }: VirtualSocket): SimNode | undefined {
  return program instanceof NodeProcess ? program.node : undefined;
}

/** A connection between two nodes, named by the end that opened it. A thousand nodes have a million of them. */
class NodeConnection implements Connection {
  readonly opener: VirtualSocket;
  readonly from: SimNode;
  readonly to: SimNode;
  readonly channel: Connection['channel'];

  constructor(opener: VirtualSocket, from: SimNode, to: SimNode) {
    this.opener = opener;
    this.from = from;
    this.to = to;
    this.channel = opener.kind === 'bus' ? 'bus' : 'data';
  }

  get isOpen(): boolean {
    const { opener } = this;
    return isUp(opener) && isUp(opener.peer) && opener.peer.handler !== null;
  }

  get isBroken(): boolean {
    return this.opener.breakage !== null;
  }
}

function isUp(end: VirtualSocket): boolean {
  return end.isOpen && !end.hasEnded && !end.process.isOver;
}

function endAt(connection: Connection, side: Side): VirtualSocket {
  const { opener } = connection as NodeConnection;
  return side === 'from' ? opener : opener.peer;
}

/** Directed pairs of nodes between which something is held, and how often. A world has fewer than 2^20 nodes. */
type Holds = Map<number, number>;

function routeOf(from: SimNode, to: SimNode): number {
  return from.index * 0x10_0000 + to.index;
}

/** What a firewall decides by. */
type Attempt = Pick<Connection, 'from' | 'to' | 'channel'>;

/** A fault of one direction between two nodes. */
export type Cut = { readonly held: Traffic } | { readonly rejected: Connection['channel'] };

const CUT_CHANCE = 0.1;

/** How long a node takes to read, ms. */
interface Slowness {
  messageMs: number;
  kibMs: number;
}

export interface SimulatedNetworkParts {
  readonly time: VirtualTime;
  readonly dice: Dice;
  readonly codec: BusCodec;
  readonly delay: Network['delay'];
}

/** Sees the bytes that processes write, and all that reaches a machine. */
export interface NetworkTap {
  sent(to: VirtualSocket, bytes: Uint8Array): void;
  delivered(to: VirtualSocket, item: SocketItem): void;
}

class NetworkWithNames extends VirtualNetwork {
  readonly #network: SimulatedNetwork;

  constructor(time: VirtualTime, network: SimulatedNetwork) {
    super(time, network);
    this.#network = network;
  }

  override connect(
    ...[owner, from, to, handler]: Parameters<VirtualNetwork['connect']>
  ): VirtualSocket {
    const host = owner instanceof NodeProcess ? undefined : this.#network.hostOf?.(to.host);
    return super.connect(owner, from, host === undefined ? to : { ...to, host }, handler);
  }

  override sendBytes(to: VirtualSocket, bytes: Uint8Array): void {
    this.#network.tap?.sent(to, bytes);
    super.sendBytes(to, bytes);
  }

  override deliver(to: VirtualSocket, item: SocketItem): void {
    this.#network.tap?.delivered(to, item);
    super.deliver(to, item);
  }
}

export class SimulatedNetwork implements Network, NetworkConditions {
  readonly sockets: VirtualNetwork;
  delay: Network['delay'];
  beyondTcp: Network['beyondTcp'] = null;
  filter: MessageFilter | null = null;
  delivered = 0;
  /** DNS for processes that are no nodes. @internal */
  hostOf: ((name: string) => string | undefined) | null = null;
  /** @internal */
  tap: NetworkTap | null = null;
  readonly #parts: SimulatedNetworkParts;
  readonly #held: Readonly<Record<Traffic, Holds>> = { all: new Map(), replication: new Map() };
  readonly #firewalls = new Set<(connection: Attempt) => boolean>();
  readonly #stalled = new Set<VirtualSocket>();
  readonly #slow = new Map<SimNode, Slowness>();
  /** The last process of each node. */
  readonly #programs = new Map<SimNode, VirtualProcess>();
  readonly #connections = new WeakMap<VirtualSocket, NodeConnection>();
  /** Messages that the filter has seen: those that are held are sent a second time. */
  readonly #judged = new WeakSet<SocketItem>();

  constructor(parts: SimulatedNetworkParts) {
    this.#parts = parts;
    this.delay = parts.delay;
    this.sockets = new NetworkWithNames(parts.time, this);
  }

  // ---- on the way --------------------------------------------------------------------------------------------------

  fateOf(to: VirtualSocket, item: SocketItem): number {
    const isMessage = item.kind === 'data' && to.kind === 'bus';
    if (isMessage && this.filter !== null && !this.#judged.has(item)) {
      this.#judged.add(item);
      const verdict = this.#judge(this.filter, to, (item.bytes as EncodedMessage).message);
      if (verdict === 'drop') return DROPPED;
      if (verdict === 'hold') this.#stalled.add(to);
    }
    if (this.#isHeldAt(to)) return HELD;
    if (isMessage && this.beyondTcp !== null) return this.#mistreat(to, item, this.beyondTcp);
    return this.#delayMs();
  }

  /** TCP may cut a write anywhere. Messages of the bus stay whole, because they may be objects. */
  cutAfter({ kind }: VirtualSocket, bytes: number): number {
    const { dice } = this.#parts;
    return kind !== 'bus' && bytes > 1 && dice.chance(CUT_CHANCE) ? dice.between(1, bytes - 1) : 0;
  }

  rejects(to: VirtualSocket): boolean {
    const connection = this.#firewalls.size === 0 ? null : this.#connectionOf(to);
    return connection !== null && [...this.#firewalls].some((isMeant) => isMeant(connection));
  }

  #delayMs(): number {
    const { minMs, meanMs } = this.delay;
    return Math.round(minMs + this.#parts.dice.exponential(meanMs));
  }

  #judge(filter: MessageFilter, to: VirtualSocket, message: BusMessage): ReturnType<MessageFilter> {
    const connection = this.#connectionOf(to);
    return connection === null ? 'pass' : filter(connection, to.isOpener ? 'from' : 'to', message);
  }

  #isHeldAt(to: VirtualSocket): boolean {
    if (this.#stalled.size > 0 && this.#stalled.has(to)) return true;
    const { all, replication } = this.#held;
    if (all.size === 0 && replication.size === 0) return false;
    const sender = nodeOf(to.peer);
    const receiver = nodeOf(to);
    if (sender === undefined || receiver === undefined) return false;
    const route = routeOf(sender, receiver);
    return all.has(route) || (to.kind !== 'bus' && replication.has(route));
  }

  #mistreat(
    to: VirtualSocket,
    item: SocketItem,
    { loss, duplicate, reorder }: NonNullable<Network['beyondTcp']>,
  ): number {
    const { dice } = this.#parts;
    if (dice.chance(loss)) return DROPPED;
    if (dice.chance(duplicate)) this.sockets.sendPastOthers(to, item, this.#delayMs());
    if (!dice.chance(reorder)) return this.#delayMs();
    this.sockets.sendPastOthers(to, item, this.#delayMs());
    return DROPPED;
  }

  // ---- connections -------------------------------------------------------------------------------------------------

  #connectionOf(end: VirtualSocket): NodeConnection | null {
    const opener = end.isOpener ? end : end.peer;
    const known = this.#connections.get(opener);
    if (known !== undefined) return known;
    const from = nodeOf(opener);
    const to = nodeOf(opener.peer);
    if (from === undefined || to === undefined) return null;
    const connection = new NodeConnection(opener, from, to);
    this.#connections.set(opener, connection);
    return connection;
  }

  /** The node at the other side of a connection that a node has. */
  peerOf(connection: ServerConnection | undefined): SimNode | undefined {
    return connection === undefined ? undefined : nodeOf((connection as VirtualSocket).peer);
  }

  connections(): readonly Connection[] {
    const all = new Set<Connection>();
    for (const end of this.sockets.sockets) {
      const connection = this.#connectionOf(end);
      if (connection !== null) all.add(connection);
    }
    return [...all];
  }

  // ---- what faults do ----------------------------------------------------------------------------------------------

  hold(from: SimNode, to: SimNode, traffic: Traffic = 'all'): void {
    countUp(this.#held[traffic], routeOf(from, to));
  }

  release(from: SimNode, to: SimNode, traffic: Traffic = 'all'): void {
    const holds = this.#held[traffic];
    const route = routeOf(from, to);
    const left = (holds.get(route) ?? 0) - 1;
    if (left > 0) holds.set(route, left);
    if (left > 0 || !holds.delete(route)) return;
    for (const end of this.#ends()) {
      if (end.held === null || nodeOf(end) !== to || nodeOf(end.peer) !== from) continue;
      this.sockets.releaseEnd(end);
    }
  }

  /** Both ends of all connections, also those that no process has accepted yet. */
  #ends(): Set<VirtualSocket> {
    const ends = new Set<VirtualSocket>();
    for (const end of this.sockets.sockets) ends.add(end).add(end.peer);
    return ends;
  }

  isHeld(from: SimNode, to: SimNode): boolean {
    return this.#held.all.has(routeOf(from, to));
  }

  /** What faults do to the traffic from one node to another at present. */
  cutsOf(from: SimNode, to: SimNode): Cut[] {
    const route = routeOf(from, to);
    const held = (['all', 'replication'] as const).filter((one) => this.#held[one].has(route));
    const rejected = (['bus', 'data'] as const).filter((channel) => {
      return [...this.#firewalls].some((isMeant) => isMeant({ from, to, channel }));
    });
    return [
      ...held.map((traffic) => ({ held: traffic })),
      ...rejected.map((one) => ({ rejected: one })),
    ];
  }

  reject(from: SimNode, to: SimNode, channel?: Connection['channel']): () => void {
    const isMeant = (one: Attempt): boolean =>
      one.from === from && one.to === to && one.channel === (channel ?? one.channel);
    this.#firewalls.add(isMeant);
    for (const connection of this.connections().filter(isMeant)) this.reset(connection, 'both');
    return () => void this.#firewalls.delete(isMeant);
  }

  stall(connection: Connection, to: Side): void {
    this.#stalled.add(endAt(connection, to));
  }

  resume(connection: Connection, to: Side): void {
    const end = endAt(connection, to);
    if (this.#stalled.delete(end)) this.sockets.releaseEnd(end);
  }

  throttle(to: SimNode, ms: number, traffic: Traffic = 'all'): void {
    const slowness = this.#slow.get(to) ?? { messageMs: 0, kibMs: 0 };
    slowness.kibMs = ms;
    if (traffic === 'all') slowness.messageMs = ms;
    this.#slow.set(to, slowness);
    const program = this.#programs.get(to);
    if (program === undefined) return;
    this.processStarted(program, to);
    if (ms > 0) return;
    for (const end of this.sockets.sockets) if (end.process === program) end.catchUp();
  }

  /** The process of a node has started: it reads as slowly as the one before. */
  processStarted(program: VirtualProcess, node: SimNode): void {
    this.#programs.set(node, program);
    const { messageMs = 0, kibMs = 0 } = this.#slow.get(node) ?? {};
    program.messageReadMs = messageMs;
    program.kibReadMs = kibMs;
  }

  reset(connection: Connection, told: Told): void {
    const { opener } = connection as NodeConnection;
    const sides = [...(told === 'to' ? [] : [opener]), ...(told === 'from' ? [] : [opener.peer])];
    this.sockets.break(opener, told === 'nobody' ? [] : sides);
  }

  mend(connection: Connection): void {
    this.sockets.refuse((connection as NodeConnection).opener);
  }

  heal(): void {
    for (const holds of Object.values(this.#held)) holds.clear();
    this.#firewalls.clear();
    this.#stalled.clear();
    this.beyondTcp = null;
    this.delay = this.#parts.delay;
    for (const node of this.#slow.keys()) this.throttle(node, 0);
    this.sockets.mend();
    this.sockets.release();
  }

  // ---- messages that no node has sent ------------------------------------------------------------------------------

  forge(connection: Connection, to: Side, message: BusMessage): void {
    const bytes = this.#parts.codec.encode(message);
    const item: SocketItem = { kind: 'data', bytes };
    this.#judged.add(item);
    this.sockets.send(endAt(connection, to), item);
  }

  intrude(to: SimNode, host: string, messages: readonly BusMessage[]): void {
    const intruder = new VirtualProcess(this.#parts.time);
    const target = { host: to.place.host, port: to.place.port + BUS_PORT_OFFSET };
    const connection = this.sockets.connect(intruder, host, target, {
      onOpened: () => {
        for (const message of messages) connection.write(this.#parts.codec.encode(message));
        connection.end();
      },
      onData: () => undefined,
      onClosed: () => undefined,
    });
  }
}
