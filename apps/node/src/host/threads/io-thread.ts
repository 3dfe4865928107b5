// The program of an I/O thread. It takes accepted sockets from the main thread, does their TLS, and reads and writes for them. It knows
// nothing of commands.

import type { Socket } from 'node:net';
import { parentPort, workerData } from 'node:worker_threads';
import { receiveSockets } from '@slotmesh/io';
import type { Connection } from '@slotmesh/io/internal';
import { type PortSecurity, SocketAcceptor } from '../socket-acceptor.ts';
import { Channel, type ChannelReceiver } from './channel.ts';
import {
  awaitFence,
  FENCE_ID,
  type FromThread,
  reachFence,
  type SocketNote,
  type ThreadStart,
  type ToThread,
} from './protocol.ts';
import { SocketRelay } from './socket-relay.ts';

class IoThread implements ChannelReceiver<ToThread> {
  readonly #start: ThreadStart;
  readonly #channel: Channel<FromThread, ToThread>;
  readonly #acceptor: SocketAcceptor;
  readonly #ports = new Map<number, PortSecurity>();
  readonly #relays = new Map<number, SocketRelay>();
  #lastId = FENCE_ID;
  #handshakesMax = 1;
  #handshakesPerTurn = 1;
  #isStopping = false;

  constructor(start: ThreadStart) {
    this.#start = start;
    this.#channel = new Channel(start.channel, this, setImmediate);
    this.#acceptor = new SocketAcceptor({
      handshakesMax: () => this.#handshakesMax,
      handshakesPerTurn: () => this.#handshakesPerTurn,
      onFailure: (code, remoteAddress) =>
        this.#channel.sendMessage({ kind: 'refused', code, remoteAddress }),
    });
  }

  take(socket: Socket, [port, handshakesMax, handshakesPerTurn]: SocketNote): void {
    // The port's security was sent before the socket, on the other way.
    this.#channel.read();
    const security = this.#ports.get(port);
    if (security === undefined || this.#isStopping) {
      socket.destroy();
      return;
    }
    this.#handshakesMax = handshakesMax;
    this.#handshakesPerTurn = handshakesPerTurn;
    this.#acceptor.accept(socket, security, (connection) => this.#relay(connection));
  }

  #relay(connection: Connection): SocketRelay {
    do this.#lastId = (this.#lastId + 1) | 0;
    while (this.#lastId === FENCE_ID || this.#relays.has(this.#lastId));
    const id = this.#lastId;
    const relay = new SocketRelay(connection, this.#channel, id, () => {
      this.#relays.delete(id);
      this.#exitIfDone();
    });
    this.#relays.set(id, relay);
    const { remoteAddress, remotePort, localAddress, localPort, tls } = connection;
    // A message leaves out the fingerprint, which is not enumerable.
    const peer = tls?.fingerprint === undefined ? tls : { ...tls, fingerprint: tls.fingerprint };
    const facts = { remoteAddress, remotePort, localAddress, localPort, tls: peer };
    this.#channel.sendMessage({ kind: 'accepted', id, facts });
    return relay;
  }

  onBytes(id: number, bytes: Uint8Array): void {
    if (id !== FENCE_ID) {
      this.#relays.get(id)?.write(bytes);
      return;
    }
    const { fences, index } = this.#start;
    const [owner, fence] = new Int32Array(bytes.buffer, 0, 2);
    if (owner === index) reachFence(fences, index, fence);
    else awaitFence(fences, owner, fence, Number.POSITIVE_INFINITY);
  }

  onMessage(message: ToThread): void {
    const relay = 'id' in message ? this.#relays.get(message.id) : undefined;
    switch (message.kind) {
      case 'secure':
        this.#ports.set(message.port, message.security);
        return;
      case 'confirm':
        relay?.confirmed(message.bytes);
        return;
      case 'keepAlive':
        relay?.connection.setKeepAlive(message.idleMs);
        return;
      case 'end':
      case 'destroy':
        relay?.connection[message.kind]();
        return;
      case 'stop':
        this.#isStopping = true;
        this.#acceptor.close();
        for (const { connection } of this.#relays.values()) connection.end();
        this.#exitIfDone();
        return;
      default:
        message satisfies never;
    }
  }

  /** In a thread, `process.exit` ends only the thread. */
  #exitIfDone(): void {
    if (this.#isStopping && this.#relays.size === 0) process.exit();
  }
}

const start = workerData as ThreadStart;
const thread = new IoThread(start);
await receiveSockets(start.path, (socket, note) => thread.take(socket, JSON.parse(note)));
parentPort?.postMessage('ready');
