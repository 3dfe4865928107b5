// A member's links: the gossip and the bus of a server, in which every node is a primary without slots. Gossip makes the handshakes,
// proves and repairs the links, follows addresses, and carries published messages. Its table is not saved, but follows the roster.

import type { BusMessage } from '@slotmesh/cluster-bus';
import {
  BUS_CODEC,
  ClusterBus,
  type GossipEffect,
  type GossipInput,
  gossipDefaults,
} from '@slotmesh/gossip';
import { Gossip } from '@slotmesh/gossip/internal';
import type { Millis } from '@slotmesh/machine';
import {
  type LinkId,
  NO_LINK,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
  StatusBit,
  Topology,
} from '@slotmesh/topology';
import { decodePacket, encodePacket, type Packet } from './formats.ts';
import type { MemberConnection, MemberHost } from './host.ts';
import type { Address, Peer, Profile } from './roster/roster.ts';
import { Seeds } from './seeds.ts';

const MODULE_ID = new TextEncoder().encode('smmember');
/** A link with this much unsent output is closed and opened again. */
const SEND_BUFFER_BYTES_MAX = 64 * 1024 * 1024;
/** Inbound links of unknown senders. */
const STRANGERS_MAX = 1024;
/** Keeps gossip from bringing a forgotten node back. A ban of less than a second is not passed on, so a member that returns hardly waits. */
const BAN_S = 0.9;
const MEET_REPEAT_MS = 500;
/** Up to this many nodes, each one connects to all others at once, and pings them all. */
const SMALL_CLUSTER_MAX = 16;
/** In a larger cluster, links that are not needed yet wait while this many await their first answer. */
const DIALLED_MAX = 3;

export interface MeshParts {
  readonly host: MemberHost;
  readonly self: Profile;
  readonly seeds: readonly Address[];
  readonly nowMs: () => Millis;
  readonly received: (from: string, packet: Packet) => void;
  readonly delivered: (from: string, channel: Uint8Array, message: Uint8Array) => void;
  readonly overflowed: () => void;
}

export class Mesh {
  readonly bus: ClusterBus<MemberConnection>;
  readonly seeds: Seeds;
  readonly #parts: MeshParts;
  readonly #topology: Topology;
  readonly #gossip: Gossip;
  /** Where outbound links lead, until their first answer. */
  readonly #dialled = new Map<LinkId, Address>();
  readonly #undialled = new Map<LinkId, NodeAddress>();
  /** By row of the topology: when a packet or a published message last needed the links. */
  readonly #usedMs = new Map<NodeIndex, Millis>();
  #meetDueMs: Millis = 0;
  /** A status is encoded once for all voters. */
  #encoded: { readonly packet: Packet; readonly payload: Uint8Array } | null = null;

  constructor(parts: MeshParts) {
    const { host, self, nowMs } = parts;
    this.#parts = parts;
    this.seeds = new Seeds(parts.seeds);
    const topology = new Topology({ id: self.id, address: onBus(self), createdMs: nowMs() });
    const announce = { ...gossipDefaults.announce, host: self.host };
    const options = { nodeTimeoutMs: self.timeoutMs, lease: false, blacklistTtlS: BAN_S, announce };
    this.#topology = topology;
    this.#gossip = new Gossip({ topology, options, random: host.random, nowMs: nowMs() });
    this.bus = new ClusterBus({
      host,
      nowMs,
      codec: BUS_CODEC,
      output: (connection) => ({
        get waitingBytes() {
          return connection.unsentBytes;
        },
        push: (bytes) => connection.write(bytes),
        flush: () => {},
        end: () => connection.end(),
      }),
      log: { verbose: () => {}, warning: parts.overflowed },
      input: (input) => this.#input(input),
      dropped: () => {},
      sendBufferMax: () => SEND_BUFFER_BYTES_MAX,
      connectTimeoutMs: () => self.timeoutMs,
      isMember: (link) => this.#gossip.links.nodeOf(link) !== NO_NODE,
      strangersMax: () => STRANGERS_MAX,
    });
  }

  /** `peers` are those of the roster. `isConnected`: its voters answer, so it is current. */
  tick(peers: readonly Peer[], isConnected: boolean): void {
    const nowMs = this.#parts.nowMs();
    const effects: GossipEffect[] = [];
    this.#followRoster(nowMs, peers, effects);
    if (nowMs >= this.#meetDueMs) this.#meet(nowMs, peers, isConnected);
    if (this.#topology.size > SMALL_CLUSTER_MAX) this.#spareIdleLinks(nowMs);
    this.#gossip.step(nowMs, { kind: 'tick' }, effects);
    this.#gossip.settle(nowMs, effects);
    // They are for the elections of servers.
    this.#gossip.takeNews();
    this.#carryOut(effects);
    this.#dialSome(nowMs);
  }

  reachable(): string[] {
    const nodes = [...this.#topology.nodes()].filter((node) => this.#gossip.reachesOwnKind(node));
    return nodes.map((node) => this.#topology.idOf(node));
  }

  /** Whether a peer has owed an answer, and sent nothing else, for a quarter of the node timeout. */
  isSuspect(id: string): boolean {
    const topology = this.#topology;
    const node = topology.find(id);
    if (node === NO_NODE || topology.pingSentMs(node) === 0) return false;
    const isUntried =
      this.#undialled.has(topology.outboundLink(node)) && topology.pongReceivedMs(node) === 0;
    if (isUntried) return false;
    const sinceMs = Math.max(topology.pingSentMs(node), topology.dataReceivedMs(node));
    return this.#parts.nowMs() - sinceMs > this.#parts.self.timeoutMs / 4;
  }

  /** The packet is lost if no link is open. */
  send(to: string, packet: Packet): void {
    const node = this.#topology.find(to);
    this.#usedMs.set(node, this.#parts.nowMs());
    if (node === NO_NODE || !this.#gossip.reachesOwnKind(node)) return;
    const effects: GossipEffect[] = [];
    if (this.#encoded?.packet !== packet) this.#encoded = { packet, payload: encodePacket(packet) };
    const content = { moduleId: MODULE_ID, type: 0, payload: this.#encoded.payload };
    this.#gossip.sendModule(this.#parts.nowMs(), node, content, effects);
    this.#carryOut(effects);
  }

  publish(to: readonly string[], channel: Uint8Array, message: Uint8Array): void {
    const nodes = new Set(to.map((id) => this.#topology.find(id)));
    for (const node of nodes) this.#usedMs.set(node, this.#parts.nowMs());
    const effects: GossipEffect[] = [];
    this.#gossip.step(
      this.#parts.nowMs(),
      { kind: 'publish', sharded: false, channel, message },
      effects,
    );
    const { links } = this.#gossip;
    this.#carryOut(
      effects.filter((one) => one.kind === 'send' && nodes.has(links.nodeOf(one.link))),
    );
  }

  #followRoster(nowMs: Millis, peers: readonly Peer[], effects: GossipEffect[]): void {
    const topology = this.#topology;
    for (const peer of peers) {
      if (topology.find(peer.id) !== NO_NODE) continue;
      const node = topology.addNode({ id: peer.id, address: onBus(peer), createdMs: nowMs });
      // The peer may not know this process.
      topology.setStatus(node, StatusBit.meet, true);
    }
    for (const node of [...topology.nodes()]) {
      if (!topology.isPfail(node) || peers.some(({ id }) => id === topology.idOf(node))) continue;
      this.#gossip.forget(nowMs, node, effects);
    }
  }

  /** The voters detect failures. So links that are not in use count as answered, and only get gossip's one random PING a second. */
  #spareIdleLinks(nowMs: Millis): void {
    const topology = this.#topology;
    for (const node of topology.nodes()) {
      if (topology.inboundLink(node) === NO_LINK || topology.pingSentMs(node) !== 0) continue;
      if (this.#isIdle(nowMs, node)) topology.setPongReceived(node, nowMs);
    }
  }

  /** If many members opened all links at once, those to the voters would time out behind the others. */
  #dialSome(nowMs: Millis): void {
    for (const [link, address] of this.#undialled) {
      const node = this.#gossip.links.nodeOf(link);
      const canWait =
        this.#isIdle(nowMs, node) && !this.#topology.hasStatus(node, StatusBit.handshake);
      if (!canWait || this.#dialled.size < DIALLED_MAX) this.#dial(link, address);
    }
  }

  #dial(link: LinkId, address: NodeAddress): void {
    this.#undialled.delete(link);
    this.#dialled.set(link, address);
    this.bus.connect(link, address);
  }

  #isIdle(nowMs: Millis, node: NodeIndex): boolean {
    return nowMs - (this.#usedMs.get(node) ?? 0) > this.#parts.self.timeoutMs;
  }

  /** A MEET reaches a peer that has forgotten this process, and corrects the address of one that has moved. */
  #meet(nowMs: Millis, peers: readonly Peer[], isConnected: boolean): void {
    const { host, self } = this.#parts;
    const meet = (address: Address, id: string | null): void => {
      if (address.host === self.host && address.port === self.port)
        this.seeds.noteAnswer(address, self.id);
      else if (id === null || !this.#isLinked(id))
        this.#gossip.meet(this.#parts.nowMs(), onBus(address));
    };
    this.#meetDueMs =
      nowMs + (peers.length === 0 ? MEET_REPEAT_MS : Math.max(MEET_REPEAT_MS, self.timeoutMs / 2));
    if (!isConnected) this.seeds.resolve(host, meet);
    const lost = peers.filter(({ id }) => id !== self.id && !this.#isLinked(id));
    if (lost.length > 0) meet(lost[host.random.below(lost.length)], null);
  }

  /** Whether a peer knows this process. Another MEET would only add to its load. */
  #isLinked(id: string): boolean {
    const node = this.#topology.find(id);
    return (
      node !== NO_NODE &&
      this.#topology.inboundLink(node) !== NO_LINK &&
      !this.#topology.isPfail(node)
    );
  }

  #input(input: GossipInput): void {
    const effects: GossipEffect[] = [];
    if (input.kind === 'linkDown') this.#dialled.delete(input.link);
    this.#gossip.step(this.#parts.nowMs(), input, effects);
    if (input.kind === 'message') this.#inspect(input.link, input.message);
    this.#carryOut(effects, input.kind === 'message' ? input.message.header?.sender : undefined);
  }

  #inspect(link: LinkId, message: BusMessage): void {
    const sender = message.header?.sender ?? '';
    const dialled = this.#dialled.get(link);
    if (dialled !== undefined && message.kind === 'pong') {
      this.#dialled.delete(link);
      this.seeds.noteAnswer(dialled, sender);
    }
    if (message.kind !== 'module' || MODULE_ID.some((byte, i) => byte !== message.moduleId[i]))
      return;
    const node = this.#topology.find(sender);
    this.#usedMs.set(node, this.#parts.nowMs());
    const isProven = node !== NO_NODE && this.#topology.inboundLink(node) === link;
    const packet = isProven ? decodePacket(message.payload) : null;
    if (packet !== null) this.#parts.received(sender, packet);
  }

  #carryOut(effects: readonly GossipEffect[], sender = ''): void {
    for (const effect of effects) {
      if (effect.kind === 'send') this.bus.send(effect.link, effect.message);
      else if (effect.kind === 'deliver')
        this.#parts.delivered(sender, effect.channel, effect.message);
      else if (effect.kind === 'connect') {
        if (this.#topology.size > SMALL_CLUSTER_MAX)
          this.#undialled.set(effect.link, effect.address);
        else this.#dial(effect.link, effect.address);
      } else if (effect.kind === 'disconnect') {
        this.#dialled.delete(effect.link);
        this.#undialled.delete(effect.link);
        this.bus.disconnect(effect.link);
      }
    }
  }
}

function onBus({ host, port }: Address): NodeAddress {
  return { host, port, altPort: 0, busPort: port };
}
