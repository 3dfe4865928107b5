// Hot path (per write). A network in memory, as TCP makes it: order is kept within a connection, and not between two. The conditions on the
// way decide what arrives when, so a simulation can hold, delay and lose whatever it likes.

import type { ConnectionHandler, ConnectionTarget, Service, TlsPeer } from '@slotmesh/server';
import { type SocketItem, type SocketNetwork, VirtualSocket } from './socket.ts';
import type { VirtualProcess } from './virtual-process.ts';
import type { Event, VirtualTime } from './virtual-time.ts';

/** Fates of an item in place of a delay. `HELD`: it waits for {@link VirtualNetwork.release}. */
export const HELD = -1;
/** The connection is broken in the middle: nothing arrives, and the writer does not know. */
export const LOST = -2;
/** The item is missing, and what follows it arrives: TCP does not do this. */
export const DROPPED = -3;

/** Decides what becomes of everything that is sent: when it arrives, or whether it is lost. */
export interface NetworkConditions {
  /**
   * What becomes of an item on its way to one end of a connection: a delay in milliseconds, {@link HELD}, {@link LOST} or
   * {@link DROPPED}. Items of one direction never overtake each other.
   */
  fateOf(to: VirtualSocket, item: SocketItem): number;
  /** After how many bytes a write is cut into two pieces, which arrive one after the other; 0 = it stays whole. */
  cutAfter?(to: VirtualSocket, bytes: number): number;
  /** Whether a firewall refuses a new connection to this end, although its process listens. */
  rejects?(to: VirtualSocket): boolean;
}

/** How long a side that has finished sending waits for the other one to do the same. */
const LINGER_MS = 1000;
const FIRST_CLIENT_PORT = 40_000;

/** A service that processes of other machines can reach. */
interface OpenService {
  readonly service: Service;
  readonly process: VirtualProcess;
}

/** There is no cryptography in memory: a connection opens if both ends have certificates, the same secret, or neither. */
function admits(
  { tls = false, secrets, allowsPlain }: Service,
  peer: TlsPeer | undefined,
): boolean {
  if (peer === undefined) return !tls && (secrets === undefined || allowsPlain === true);
  return peer.secret === undefined ? tls : (secrets?.includes(peer.secret) ?? false);
}

/** Something on its way to one end of a connection. */
class Arrival implements Event {
  readonly #network: VirtualNetwork;
  readonly #to: VirtualSocket;
  readonly #item: SocketItem;

  constructor(network: VirtualNetwork, to: VirtualSocket, item: SocketItem) {
    this.#network = network;
    this.#to = to;
    this.#item = item;
  }

  run(): void {
    this.#network.deliver(this.#to, this.#item);
  }
}

/** A network in memory that keeps order within a connection, as TCP does. */
export class VirtualNetwork implements SocketNetwork {
  readonly #time: VirtualTime;
  readonly #conditions: NetworkConditions;
  /** By `host:port`. */
  readonly #services = new Map<string, OpenService>();
  /** Open ends of connections. */
  readonly #sockets = new Set<VirtualSocket>();
  /** Machines without power: they do not even refuse a connection. */
  readonly #downHosts = new Set<string>();
  #lastClientPort = FIRST_CLIENT_PORT;

  constructor(time: VirtualTime, conditions: NetworkConditions) {
    this.#time = time;
    this.#conditions = conditions;
  }

  // ---- what processes do -------------------------------------------------------------------------------------------

  /** See `HostNetwork.listen`. `host` is the address of the machine on which the process runs. */
  listen(owner: VirtualProcess, host: string, services: readonly Service[]): Service | null {
    const wanted = new Map(services.map((service) => [`${host}:${service.port}`, service]));
    for (const [address, service] of wanted) {
      const open = this.#services.get(address);
      if (open !== undefined && open.process !== owner && !open.process.isOver) return service;
    }
    this.#close(owner);
    for (const [address, service] of wanted)
      this.#services.set(address, { service, process: owner });
    if (this.#downHosts.delete(host)) this.#answerLost((socket) => socket.remoteAddress === host);
    return null;
  }

  #close(owner: VirtualProcess): void {
    for (const [address, open] of this.#services) {
      if (open.process === owner) this.#services.delete(address);
    }
  }

  connect(
    owner: VirtualProcess,
    host: string,
    target: ConnectionTarget,
    handler: ConnectionHandler,
  ): VirtualSocket {
    const isLoopback = target.host.startsWith('127.');
    const servedAt = `${isLoopback ? host : target.host}:${target.port}`;
    const open = this.#services.get(servedAt);
    const kind = open?.service.kind ?? 'clients';
    const local = { host: isLoopback ? target.host : host, port: ++this.#lastClientPort };
    const socket = new VirtualSocket(this, owner, kind, local, target);
    socket.isOpener = true;
    socket.handler = handler;
    socket.peer = new VirtualSocket(this, open?.process ?? owner, kind, target, local);
    socket.peer.peer = socket;
    socket.peer.servedAt = servedAt;
    if (target.secret !== undefined) socket.peer.tls = { uris: [], secret: target.secret };
    else if (target.tls) socket.peer.tls = { uris: [] };
    this.#sockets.add(socket);
    // Nobody answers for a machine that is down. The process gives up by itself.
    if (this.#downHosts.has(target.host)) return socket;
    const isRefused = open === undefined || this.#conditions.rejects?.(socket.peer) === true;
    if (isRefused) this.send(socket, { kind: 'closed', isRefused });
    else this.send(socket.peer, { kind: 'opened' });
    return socket;
  }

  /** The process has ended. Its machine closes the connections, unless it has lost its power: then nobody is told. */
  processEnded(owner: VirtualProcess, host: string, hasPower: boolean): void {
    this.#close(owner);
    if (!hasPower) this.#downHosts.add(host);
    for (const socket of [...this.#sockets]) {
      if (socket.process !== owner) continue;
      socket.shut();
      if (hasPower) this.send(socket.peer, { kind: 'closed' });
    }
  }

  // ---- on the way --------------------------------------------------------------------------------------------------

  /** Open ends of connections. */
  get sockets(): ReadonlySet<VirtualSocket> {
    return this.#sockets;
  }

  /** Sends bytes to one end of a connection. They must not change any more. */
  sendBytes(to: VirtualSocket, bytes: Uint8Array): void {
    const cut = this.#conditions.cutAfter?.(to, bytes.length) ?? 0;
    if (cut > 0) this.send(to, { kind: 'data', bytes: bytes.subarray(0, cut) });
    this.send(to, { kind: 'data', bytes: cut > 0 ? bytes.subarray(cut) : bytes });
  }

  /** Sends an item to one end of a connection. */
  send(to: VirtualSocket, item: SocketItem): void {
    if (to.breakage === 'silent') {
      to.peer.hasLost = true;
      return;
    }
    if (to.breakage === 'refused' && item.kind !== 'closed') {
      this.send(to.peer, { kind: 'closed' });
      return;
    }
    const fate = to.held === null ? this.#conditions.fateOf(to, item) : HELD;
    if (fate === LOST) {
      to.peer.hasLost = true;
    } else if (fate === HELD) {
      to.held ??= [];
      to.held.push(item);
    } else if (fate !== DROPPED) {
      to.busyUntilMs = Math.max(this.#time.nowMs + fate, to.busyUntilMs);
      this.#time.at(to.busyUntilMs, new Arrival(this, to, item));
    }
  }

  /** Sends an item to one end so that it arrives after that time, whatever was sent before: TCP does not do this. */
  sendPastOthers(to: VirtualSocket, item: SocketItem, delayMs: number): void {
    this.#time.at(this.#time.nowMs + delayMs, new Arrival(this, to, item));
  }

  /** The conditions have changed: sends what was held and is held no more. */
  release(): void {
    for (const socket of [...this.#sockets]) {
      this.releaseEnd(socket);
      this.releaseEnd(socket.peer);
    }
  }

  /** The same for what is on its way to one end of a connection. */
  releaseEnd(end: VirtualSocket): void {
    const { held } = end;
    if (held === null) return;
    end.held = null;
    for (const item of held) this.send(end, item);
  }

  /** Breaks a connection in the middle. Only those of its ends that are `told` notice it before they write. */
  break(socket: VirtualSocket, told: readonly VirtualSocket[]): void {
    for (const end of [socket, socket.peer]) {
      end.breakage = 'silent';
      end.held = null;
    }
    for (const end of told) if (end.isOpen) end.arrive({ kind: 'closed' });
  }

  /** From now on whoever writes, or has written, on this broken connection is told. */
  refuse(socket: VirtualSocket): void {
    for (const end of [socket, socket.peer]) {
      if (end.breakage !== null) end.breakage = 'refused';
    }
    this.#answerLost((writer) => writer === socket || writer === socket.peer);
  }

  /** The same for all connections. */
  mend(): void {
    for (const socket of this.#sockets) {
      for (const end of [socket, socket.peer]) {
        if (end.breakage !== null) end.breakage = 'refused';
      }
    }
    this.#answerLost(() => true);
  }

  #answerLost(isMeant: (writer: VirtualSocket) => boolean): void {
    for (const socket of [...this.#sockets]) {
      if (!socket.hasLost || !isMeant(socket)) continue;
      socket.hasLost = false;
      this.send(socket, { kind: 'closed' });
    }
  }

  deliver(to: VirtualSocket, item: SocketItem): void {
    if (to.handler === null) {
      // The process has not accepted the connection yet, perhaps because it stands still.
      if (item.kind === 'opened') this.#accept(to);
      else to.process.run(() => to.handler !== null && this.deliver(to, item));
    } else if (to.isOpen) {
      to.arrive(item);
    } else if (item.kind === 'data' && to.peer.isOpen) {
      // The machine knows nothing of the connection.
      if (this.#downHosts.has(to.localAddress)) to.peer.hasLost = true;
      else this.send(to.peer, { kind: 'closed' });
    }
  }

  #accept(socket: VirtualSocket): void {
    const { localAddress, servedAt, peer, process: owner } = socket;
    const open = this.#services.get(servedAt);
    if (open === undefined || open.process !== owner) {
      if (!this.#downHosts.has(localAddress)) this.send(peer, { kind: 'closed', isRefused: true });
      return;
    }
    owner.run(() => {
      if (!peer.isOpen) return;
      // The process may have changed the service while it stood still.
      const { service } = this.#services.get(servedAt) ?? open;
      if (!admits(service, socket.tls)) {
        this.send(peer, { kind: 'closed' });
        service.onRefused?.(socket.tls === undefined ? 'NOT_TLS' : 'NO_SECRET', peer.localAddress);
        return;
      }
      this.#sockets.add(socket);
      // A connection is open before a process accepts it.
      this.send(peer, { kind: 'opened' });
      socket.handler = service.accept(socket);
    });
  }

  // ---- for sockets -------------------------------------------------------------------------------------------------

  forget(socket: VirtualSocket): void {
    this.#sockets.delete(socket);
  }

  /** Closes a socket that has finished sending if the other side does not do the same. */
  closeAfterLinger(socket: VirtualSocket): void {
    this.#time.after(LINGER_MS, () => {
      if (socket.isOpen) socket.arrive({ kind: 'closed' });
    });
  }
}
