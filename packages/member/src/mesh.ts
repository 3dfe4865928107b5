// A member's links: the gossip and the bus of a server, in which every node is a primary without slots. Gossip makes the handshakes,
// proves and repairs the links, and follows addresses. Its table is not saved, but follows the roster.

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
import type { LinkState } from './messaging/post.ts';
import { type Address, formatAddress, type Peer, type Profile } from './roster/roster.ts';
import { Seeds, type Stage } from './seeds.ts';

const MODULE_ID = new TextEncoder().encode('smmember');
/** Every header has it in place of a replication offset, so it is known before the first packet. Release f5cd44a6 sends 0. */
const PROTOCOL_REVISION = 1;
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
  /** A message of a member without streams. */
  readonly delivered: (from: string, channel: Uint8Array, message: Uint8Array) => void;
  readonly overflowed: () => void;
  /** A link has room again. */
  readonly drained: () => void;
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
  /** By row of the topology: when a packet last needed the links. */
  readonly #usedMs = new Map<NodeIndex, Millis>();
  /** By row of the topology: when a packet last arrived. */
  readonly #heardMs = new Map<NodeIndex, Millis>();
  #peers: readonly Peer[] = [];
  #meetDueMs: Millis = 0;
  /** A status is encoded once for all voters. */
  #encoded: { readonly packet: Packet; readonly payload: Uint8Array } | null = null;

  constructor(parts: MeshParts) {
    const { host, self, nowMs } = parts;
    this.#parts = parts;
    this.seeds = new Seeds({
      ...{ names: parts.seeds, self },
      resolve: (name, done) => host.resolve(name, done),
      isLinked: (id) => this.#isInTouch(id),
      call: (address, count) => {
        // Gossip makes one handshake for each address. Members do not use its client port, which tells the calls apart.
        for (let i = 0; i < count; i++)
          this.#gossip.meet(nowMs(), { ...onBus(address), port: i || address.port });
      },
    });
    const topology = new Topology({ id: self.id, address: onBus(self), createdMs: nowMs() });
    const announce = { ...gossipDefaults.announce, host: self.host };
    const options = {
      nodeTimeoutMs: self.timeoutMs,
      lease: false,
      blacklistTtlS: BAN_S,
      announce,
      shortMessages: true,
    };
    this.#topology = topology;
    const facts = { keyCountInSlot: () => 0, replicationOffset: () => PROTOCOL_REVISION };
    this.#gossip = new Gossip({ topology, options, facts, random: host.random, nowMs: nowMs() });
    this.bus = new ClusterBus({
      host,
      nowMs,
      codec: BUS_CODEC,
      output: (connection) => ({
        get waitingBytes() {
          return connection.unsentBytes;
        },
        push: (bytes) => connection.write(bytes),
        flush: parts.drained,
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

  /** `peers` are those of the roster. */
  tick(peers: readonly Peer[], stage: Stage): void {
    const nowMs = this.#parts.nowMs();
    const effects: GossipEffect[] = [];
    this.#peers = peers;
    this.#followRoster(nowMs, peers, effects);
    this.seeds.tick(nowMs, stage);
    if (nowMs >= this.#meetDueMs) this.#meetLostPeer(nowMs, peers);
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

  addressOf(id: string): string {
    const node = this.#topology.find(id);
    if (node === NO_NODE) return id;
    const { host, busPort: port } = this.#topology.addressOf(node);
    return formatAddress({ host, port });
  }

  /** A link that has waited for its first use is opened soon after this question. */
  stateOf(id: string): LinkState {
    if (id === this.#parts.self.id) return 'open';
    const node = this.#topology.find(id);
    if (node === NO_NODE) return 'closed';
    this.#usedMs.set(node, this.#parts.nowMs());
    if (!this.#gossip.reachesOwnKind(node)) return 'closed';
    return this.#topology.offsetOf(node) === 0 ? 'plain' : 'open';
  }

  unsentBytes(id: string): number {
    const node = this.#topology.find(id);
    if (node === NO_NODE) return 0;
    return this.bus.connectionOf(this.#topology.outboundLink(node))?.unsentBytes ?? 0;
  }

  /** The packet is lost if no link is open. */
  send(to: string, packet: Packet): void {
    if (this.stateOf(to) === 'closed') return;
    const node = this.#topology.find(to);
    const effects: GossipEffect[] = [];
    if (this.#encoded?.packet !== packet) this.#encoded = { packet, payload: encodePacket(packet) };
    const content = { moduleId: MODULE_ID, type: 0, payload: this.#encoded.payload };
    this.#gossip.sendModule(this.#parts.nowMs(), node, content, effects);
    this.#carryOut(effects);
  }

  /** For a member without streams. */
  publishPlain(to: string, channel: Uint8Array, message: Uint8Array): void {
    const node = this.#topology.find(to);
    const effects: GossipEffect[] = [];
    this.#gossip.step(
      this.#parts.nowMs(),
      { kind: 'publish', sharded: false, channel, message },
      effects,
    );
    const { links } = this.#gossip;
    this.#carryOut(effects.filter((one) => one.kind === 'send' && links.nodeOf(one.link) === node));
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
  #meetLostPeer(nowMs: Millis, peers: readonly Peer[]): void {
    const { host, self } = this.#parts;
    this.#meetDueMs = nowMs + Math.max(MEET_REPEAT_MS, self.timeoutMs / 2);
    const lost = peers.filter(({ id }) => id !== self.id && !this.#isLinked(id));
    if (lost.length === 0) return;
    const peer = lost[host.random.below(lost.length)];
    if (formatAddress(peer) !== formatAddress(self)) this.#gossip.meet(nowMs, onBus(peer));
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

  /**
   * The link of a process that has lost its power stays open, and its next run answers PINGs without knowing this one. A peer learns
   * of this one from the roster. Any other process that knows it keeps sending packets.
   */
  #isInTouch(id: string): boolean {
    if (!this.#isLinked(id) || this.isSuspect(id)) return false;
    if (this.#peers.some((peer) => peer.id === id)) return true;
    const node = this.#topology.find(id);
    const linkedMs = this.#gossip.links.createdMs(this.#topology.inboundLink(node));
    const silentMs = this.#parts.nowMs() - Math.max(linkedMs, this.#heardMs.get(node) ?? 0);
    return silentMs <= this.#parts.self.timeoutMs;
  }

  #input(input: GossipInput): void {
    const effects: GossipEffect[] = [];
    if (input.kind === 'linkDown') this.#dialled.delete(input.link);
    this.#gossip.step(this.#parts.nowMs(), input, effects);
    if (input.kind === 'message') this.#inspect(input.link, input.message);
    this.#carryOut(effects, input.kind === 'message' ? this.#senderOf(input) : undefined);
  }

  /** A message with the light header names none. */
  #senderOf({ link, message }: GossipInput & { readonly kind: 'message' }): string | undefined {
    const node = this.#gossip.links.nodeOf(link);
    return message.header?.sender ?? (node === NO_NODE ? undefined : this.#topology.idOf(node));
  }

  #inspect(link: LinkId, message: BusMessage): void {
    const sender = message.header?.sender ?? '';
    const dialled = this.#dialled.get(link);
    if (dialled !== undefined && message.kind === 'pong') {
      this.#dialled.delete(link);
      const { host, busPort: port } = message.header;
      this.seeds.noteAnswer(dialled, { id: sender, host, port });
    }
    if (message.kind !== 'module' || MODULE_ID.some((byte, i) => byte !== message.moduleId[i]))
      return;
    const node = this.#topology.find(sender);
    this.#usedMs.set(node, this.#parts.nowMs());
    const isProven = node !== NO_NODE && this.#topology.inboundLink(node) === link;
    const packet = isProven ? decodePacket(message.payload) : null;
    if (packet === null) return;
    this.#heardMs.set(node, this.#parts.nowMs());
    this.#parts.received(sender, packet);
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
