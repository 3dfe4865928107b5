// Hot path (per message). The links of the cluster bus: numbers them, decodes what arrives, and encodes what is sent.
// A link uses short frames while the headers of both ends ask for them. The rules always see whole messages.

import {
  type BusDecodeError,
  type BusMessage,
  busMessageBytes,
  MessageFlag,
} from '@slotmesh/cluster-bus';
import { mayBeShort } from '@slotmesh/cluster-bus/internal';
import type { LinkFacts, LinkId, NodeAddress } from '@slotmesh/topology';
import { plainHost } from '../addresses/ip.ts';
import type { GossipInput } from '../state/contract.ts';
import type { BusConnection, BusHandler, BusHost, BusOutput } from './bus-host.ts';
import { type BusCodec, BusLink, type LinkListener } from './bus-link.ts';
import { ByteCounts } from './byte-counts.ts';
import { type PingOutcome, PublishLane } from './publish-lane.ts';

/** Numbers of message types on the wire, for DEBUG DROP-CLUSTER-PACKET-FILTER. */
const WIRE_TYPES = new Map<BusMessage['kind'], number>([
  ['ping', 0],
  ['pong', 1],
  ['meet', 2],
  ['fail', 3],
  ['publish', 4],
  ['failoverAuthRequest', 5],
  ['failoverAuthAck', 6],
  ['update', 7],
  ['manualFailoverStart', 8],
  ['module', 9],
  ['publishShard', 10],
]);
const DROP_NONE = -1;
const DROP_ALL = -2;
/** Publishers have to wait while published messages of this weight wait for a link ... */
const BACKLOG_WEIGHT: number = 4 * 1024 * 1024;
/** ... unless its receiver has taken none for this long. One node that has stopped must not stop all publishers. */
const STUCK_MS = 1000;
/** Such a link is closed at this weight, if cluster-link-sendbuf-limit sets no limit. */
const STUCK_WEIGHT_MAX: number = 64 * 1024 * 1024;
/** Unread answers of a link that is no member's. A short PING asks for an answer that is hundreds of times as long. */
const STRANGER_BYTES_MAX: number = 1024 * 1024;

export interface BusParts<C> {
  readonly host: BusHost<C>;
  /** Makes the writer of a new link. */
  readonly output: (connection: C, joinsMessages: boolean) => BusOutput;
  readonly log: { verbose(message: string): void; warning(message: string): void };
  readonly codec: BusCodec;
  /** The cluster's clock. */
  readonly nowMs: () => number;
  /** What happens on links. */
  readonly input: (input: GossipInput) => void;
  /** The filter of DEBUG has dropped a message. */
  readonly dropped: (message: BusMessage) => void;
  /** cluster-link-sendbuf-limit, bytes; 0 = none. */
  readonly sendBufferMax: () => number;
  /** How long opening a link may take. */
  readonly connectTimeoutMs: () => number;
  /** Whether a link belongs to a member of the cluster. */
  readonly isMember: (link: LinkId) => boolean;
  /** How many inbound links of unknown senders may be open. */
  readonly strangersMax: () => number;
  /** Has a PING sent on an outbound link, later. With it, published messages get a window: see publish-lane.ts. @internal */
  readonly ping?: (link: LinkId) => PingOutcome;
}

/** Carries out `connect`, `send` and `disconnect` on a host's connections, and turns what arrives into inputs. */
export class ClusterBus<C extends BusConnection> implements LinkListener {
  readonly #parts: BusParts<C>;
  readonly #links = new Map<LinkId, BusLink>();
  /** Inbound links whose senders are not known yet, oldest first. */
  readonly #strangers = new Set<BusLink>();
  /** The links for which too many published messages have waited since the last look. */
  readonly #backlogged = new Set<BusLink>();
  #lastInbound = -1;
  #encodedMessage: BusMessage | null = null;
  #encodedBytes: Uint8Array = new Uint8Array(0);
  /** How often a link was closed because too much output waited. */
  bufferLimitExceeded = 0;
  byteCounts: ByteCounts = new ByteCounts();
  dropFilter: number = DROP_NONE;
  closesOnDrop = false;

  constructor(parts: BusParts<C>) {
    this.#parts = parts;
  }

  /** Open connections, in both directions. */
  get size(): number {
    return this.#links.size;
  }

  /** Output of all links that the system has not taken yet. */
  get waitingBytes(): number {
    let bytes = 0;
    for (const link of this.#links.values()) bytes += link.waitingBytes;
    return bytes;
  }

  /** Whether messages are published faster than a node takes them. @internal */
  get isCongested(): boolean {
    for (const link of this.#backlogged) {
      if (this.#isBacklogged(link) && !this.#isStuck(link)) return true;
      this.#backlogged.delete(link);
    }
    return false;
  }

  #isBacklogged({ lane, isDestroyed }: BusLink): boolean {
    if (lane === null || lane.waitingBytes === 0 || isDestroyed) return false;
    const limit = this.#parts.sendBufferMax();
    return lane.waitingWeight > BACKLOG_WEIGHT || (limit !== 0 && lane.waitingBytes > limit / 4);
  }

  #isStuck({ lane }: BusLink): boolean {
    return lane !== null && this.#parts.nowMs() - lane.movedMs > STUCK_MS;
  }

  resetCounts(): void {
    this.bufferLimitExceeded = 0;
    this.byteCounts = new ByteCounts();
  }

  /** Takes a connection that another node opened. */
  readonly accept = (connection: C): BusHandler => {
    this.#lastInbound += 2;
    const link = this.#newLink(this.#lastInbound as LinkId);
    link.attach(connection, this.#parts.output(connection, this.#parts.codec.joinsMessages));
    if (connection.remoteAddress === '') {
      // The other node has reset the connection already.
      connection.destroy();
      return link;
    }
    this.#makeRoom();
    this.#links.set(link.id, link);
    this.#strangers.add(link);
    this.opened(link);
    return link;
  };

  readonly handshakesMax = (): number => this.#parts.strangersMax();

  #newLink(id: LinkId): BusLink {
    const { codec, nowMs } = this.#parts;
    return new BusLink(this, id, nowMs(), codec.decoder());
  }

  connect(id: LinkId, address: NodeAddress): void {
    const { host, output, codec, connectTimeoutMs } = this.#parts;
    const link = this.#newLink(id);
    this.#links.set(id, link);
    const target = { host: address.host, port: address.busPort };
    const connection = host.network.connect(target, link);
    link.attach(connection, output(connection, codec.joinsMessages));
    link.timer = host.time.after(connectTimeoutMs(), () => this.#drop(link));
  }

  /** Sends on a link; dropped if the link is gone. */
  send(id: LinkId, message: BusMessage): void {
    const link = this.#links.get(id);
    if (link === undefined || link.isDestroyed) return;
    const bytes = this.#encode(link, message);
    if ('channel' in message) this.#sendPublished(link, bytes);
    else link.send(bytes);
    const { length } = bytes;
    this.byteCounts.all.sent += length;
    const traffic = this.byteCounts.of(message);
    if (traffic !== null) traffic.sent += length;
    const limit = this.#parts.sendBufferMax();
    const { waitingBytes } = link;
    if (limit !== 0 && waitingBytes >= limit) {
      this.#free(link, `${waitingBytes} bytes wait, more than cluster-link-sendbuf-limit`);
    } else if (waitingBytes > STRANGER_BYTES_MAX && !this.#parts.isMember(id)) {
      link.destroy();
    } else if (
      limit === 0 &&
      (link.lane?.waitingWeight ?? 0) > STUCK_WEIGHT_MAX &&
      this.#isStuck(link)
    ) {
      this.#free(link, `${waitingBytes} bytes of published messages wait, and the node takes none`);
    }
  }

  #free(link: BusLink, reason: string): void {
    this.bufferLimitExceeded++;
    this.#parts.log.warning(`Freeing outbound cluster link: ${reason}`);
    link.destroy(); // the rules hear of it when the connection is closed
  }

  #sendPublished(link: BusLink, frame: Uint8Array): void {
    const { ping, nowMs } = this.#parts;
    if (ping === undefined) {
      link.send(frame);
      return;
    }
    link.lane ??= new PublishLane({ push: (bytes) => link.send(bytes) }, () => ping(link.id));
    link.lane.add(frame, nowMs);
    if (this.#isBacklogged(link)) this.#backlogged.add(link);
  }

  /** A full frame is encoded once for all links that get the same message object in a row. */
  #encode(link: BusLink, message: BusMessage): Uint8Array {
    const { codec } = this.#parts;
    if (link.readsShortFrames && mayBeShort(message)) {
      link.shortEncoder ??= codec.shortEncoder?.();
      if (link.shortEncoder !== undefined) return link.shortEncoder.encode(message);
    }
    if (message !== this.#encodedMessage) {
      this.#encodedBytes = codec.encode(message);
      this.#encodedMessage = message;
    }
    return this.#encodedBytes;
  }

  /** Closes a link because the rules say so: they hear nothing of it any more. What was sent before still leaves. */
  disconnect(id: LinkId): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    this.#forget(link);
    link.end();
  }

  /** The connection of a link; undefined if the link is closed. */
  connectionOf(id: LinkId): C | undefined {
    return this.#links.get(id)?.connection as C | undefined;
  }

  /** What CLUSTER LINKS shows of a link; undefined if it is not open. */
  factsOf(id: LinkId): LinkFacts | undefined {
    const link = this.#links.get(id);
    if (link === undefined || !link.isOpen) return undefined;
    const { waitingBytes, createdMs } = link;
    return {
      createdMs,
      isSending: waitingBytes > 0,
      sendBufferAllocated: waitingBytes,
      sendBufferUsed: waitingBytes,
    };
  }

  /** Closes every link. The rules hear nothing of it. */
  close(): void {
    for (const link of [...this.#links.values()]) {
      this.#forget(link);
      link.destroy();
    }
  }

  /**
   * Closes the oldest link of an unknown sender if there are too many of them. Members make themselves known by their first
   * message, so this hits connections that only take up descriptors.
   */
  #makeRoom(): void {
    if (this.#strangers.size < this.#parts.strangersMax()) return;
    const [oldest] = this.#strangers;
    this.#drop(oldest);
  }

  // ---- what links report -------------------------------------------------------------------------------------------

  opened(link: BusLink): void {
    link.timer?.cancel();
    if (this.#links.get(link.id) !== link) return;
    link.isOpen = true;
    const { remoteAddress, localAddress } = link.connection;
    this.#parts.input({
      kind: 'linkUp',
      link: link.id,
      remoteHost: plainHost(remoteAddress),
      localHost: plainHost(localAddress),
    });
  }

  received(link: BusLink, chunk: Uint8Array): void {
    if (this.#links.get(link.id) !== link) return;
    this.byteCounts.all.received += chunk.length;
    link.decoder.push(chunk);
    // The rules may close the link because of any message.
    while (this.#links.get(link.id) === link && this.#readOne(link)) {}
    if (this.#links.get(link.id) === link) link.lane?.advance(this.#parts.nowMs);
    if (this.#strangers.size > 0 && this.#strangers.has(link) && this.#parts.isMember(link.id)) {
      this.#strangers.delete(link);
    }
  }

  closed(link: BusLink): void {
    if (this.#links.get(link.id) !== link) return;
    this.#forget(link);
    const { isRefused } = link;
    this.#parts.input({ kind: 'linkDown', link: link.id, ...(isRefused && { isRefused }) });
  }

  /** Hands one message on. False if there is none, or the link is closed. */
  #readOne(link: BusLink): boolean {
    let message: BusMessage | undefined;
    try {
      message = link.decoder.next();
    } catch (thrown) {
      // By name: the caller's codec may come from another copy of the package.
      const error = thrown as BusDecodeError;
      if (error?.name !== 'BusDecodeError') throw error;
      this.#parts.log.verbose(`Bad cluster bus packet: ${error.message}`);
      if (!error.closesLink) return true;
      this.#drop(link);
      return false;
    }
    if (message === undefined) return false;
    const traffic = this.byteCounts.of(message);
    if (traffic !== null) traffic.received += link.decoder.frameBytes ?? busMessageBytes(message);
    const { header } = message;
    if (header !== null)
      link.readsShortFrames = (header.messageFlags & MessageFlag.shortFrames) !== 0;
    if (this.dropFilter === DROP_NONE || !this.#isDropped(message)) {
      this.#parts.input({ kind: 'message', link: link.id, message });
      return true;
    }
    this.#parts.dropped(message);
    if (this.closesOnDrop) this.#drop(link);
    return !this.closesOnDrop;
  }

  #isDropped(message: BusMessage): boolean {
    if (this.dropFilter === DROP_ALL) return true;
    const type = message.kind === 'unknown' ? message.type : WIRE_TYPES.get(message.kind);
    return type === this.dropFilter;
  }

  /** Closes a link now, as if its peer had done so. */
  #drop(link: BusLink): void {
    if (this.#links.get(link.id) !== link) return;
    this.#forget(link);
    link.destroy();
    this.#parts.input({ kind: 'linkDown', link: link.id });
  }

  #forget(link: BusLink): void {
    link.timer?.cancel();
    this.#links.delete(link.id);
    this.#strangers.delete(link);
    this.#backlogged.delete(link);
  }
}
