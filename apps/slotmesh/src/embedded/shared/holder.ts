// The process that runs the server of a shared folder, and serves the attached ones.
//
// It hands over in this order: it takes no more commands, answers those that have run, stops the server, frees the lock, and says `left`.
// So every request that it has not answered has not run, and the next holder can run it.

import type { Socket } from 'node:net';
import type { HeldLock } from '@slotmesh/io/internal';
import { keepAlive } from '../../in-process/keep-alive.ts';
import type { LocalStore } from '../local-store.ts';
import { relay } from '../relay-ports.ts';
import { MeetingPoint, tryToHold } from './meeting-point.ts';
import { FIRST_BYTES, type Settings } from './messages.ts';
import { Peer } from './peer.ts';
import { addEndTask, removeEndTask } from './process-end.ts';

/** Between two looks for a process that cannot reach the socket, and for a server that SHUTDOWN has ended. */
const POLL_MS = 200;

export class Holder {
  /** Called when the server has ended without {@link stop}. */
  onServerEnded: () => void = () => void this.stop();
  readonly #lock: HeldLock;
  readonly #point: MeetingPoint;
  readonly #timer: NodeJS.Timeout;
  readonly #sockets = new Set<Socket>();
  readonly #peers = new Map<Socket, Peer>();
  readonly #ports = new Set<number>();
  #store: LocalStore | null = null;
  /** Connections that wait for the data to be loaded. */
  readonly #early: (() => void)[] = [];
  #stopped: Promise<boolean> | null = null;

  private constructor(folder: string, lock: HeldLock) {
    this.#lock = lock;
    this.#point = new MeetingPoint(folder, lock.word);
    this.#timer = setInterval(() => {
      this.#point.answerRequest(this.#accept);
      if (this.#store?.isOver && this.#stopped === null) this.onServerEnded();
    }, POLL_MS).unref();
    addEndTask('exit', this.#onExit);
  }

  /** Null if the folder has another holder. It listens before `start` loads the data, so that the others wait for it. */
  static async start(
    folder: string,
    start: () => Promise<LocalStore>,
    ports: readonly number[],
  ): Promise<Holder | null> {
    const lock = tryToHold(folder);
    if (lock === null) return null;
    const holder = new Holder(folder, lock);
    try {
      await holder.#point.listen(holder.#accept);
      const store = await start();
      for (const port of ports) {
        holder.#ports.add(port);
        // The data must be served, even if another program has taken the port in between.
        await store.listen(port, false).catch(() => undefined);
      }
      holder.#store = store;
      store.onConfigSet = () => holder.#announce();
      for (const serve of holder.#early.splice(0)) serve();
      return holder;
    } catch (error) {
      await holder.stop();
      throw error;
    }
  }

  /** For a server that was opened without `shared`. */
  static async around(folder: string, store: LocalStore): Promise<Holder> {
    const holder = await Holder.start(folder, async () => store, []);
    if (holder === null) throw new Error('another process is trying to open it');
    return holder;
  }

  get store(): LocalStore {
    return this.#store as LocalStore;
  }

  get settings(): Settings {
    const { directives, closeMsMax } = this.store;
    return { directives, ports: [...this.#ports], closeMsMax };
  }

  /** Opens a chosen port, which later holders open too. */
  readonly listen = async (port: number): Promise<void> => {
    await this.store.listen(port, false);
    this.#ports.add(port);
    this.#announce();
  };

  #announce(peers: Iterable<Peer> = this.#peers.values()): void {
    const { settings } = this;
    for (const peer of peers) peer.send({ type: 'settings', settings });
  }

  readonly #accept = (socket: Socket): void => {
    this.#sockets.add(socket);
    socket.unref().on('error', () => undefined);
    socket.on('close', () => {
      this.#sockets.delete(socket);
      this.#peers.delete(socket);
    });
    socket.once('readable', () => {
      const first = String(socket.read(1));
      if (this.#store === null) this.#early.push(() => this.#serve(socket, first));
      else this.#serve(socket, first);
    });
  };

  #serve(socket: Socket, first: string): void {
    if (socket.destroyed) return;
    const kind = first.toUpperCase();
    if (first === FIRST_BYTES.calls) {
      // During a handover it waits for the end of the socket, and then looks for the next holder.
      if (this.#stopped !== null) return;
      const peer = new Peer(socket, this.store, this.listen);
      this.#peers.set(socket, peer);
      this.#announce([peer]);
    } else if (kind === FIRST_BYTES.trusted || kind === FIRST_BYTES.port) {
      if (this.#stopped !== null) return;
      this.store.guestStream(kind === FIRST_BYTES.port ? 'port' : 'trusted', first !== kind).then(
        (stream) => relay(socket, stream),
        () => socket.destroy(),
      );
    } else socket.destroy();
  }

  /** `process.exit` leaves no time for a handover, but the others can send again what has not arrived. */
  readonly #onExit = (): void => {
    for (const peer of this.#peers.values())
      peer.send({ type: 'left', uncertainUpTo: peer.lastId });
    this.#point.removeSockets();
  };

  /** Hands over. Resolves to false if the data could not be saved. */
  stop(): Promise<boolean> {
    this.#stopped ??= this.#stop().finally(keepAlive());
    return this.#stopped;
  }

  async #stop(): Promise<boolean> {
    const store = this.#store;
    let isDrained = false;
    try {
      if (store === null) return true;
      [isDrained] = await Promise.all([
        store.drain(),
        ...[...this.#peers.values()].map((peer) => peer.drain()),
      ]);
      // A call may have woken a blocked stream meanwhile.
      isDrained &&= await store.drain();
      this.#announce();
      return await store.stop();
    } finally {
      clearInterval(this.#timer);
      removeEndTask('exit', this.#onExit);
      this.#point.close();
      try {
        this.#lock.release();
      } finally {
        await this.#dismiss(store?.closeMsMax ?? 0, isDrained);
      }
    }
  }

  /** Waits until the kernel has the last replies. */
  async #dismiss(waitMsMax: number, isDrained: boolean): Promise<void> {
    // Streams pass their last bytes on in this turn, unless their sockets are full.
    await new Promise((resolve) => setImmediate(resolve));
    const sockets = [...this.#sockets];
    const areStreamsAnswered =
      isDrained && sockets.every((one) => this.#peers.has(one) || one.writableLength === 0);
    for (const peer of this.#peers.values())
      peer.send({ type: 'left', uncertainUpTo: 0, areStreamsAnswered });
    const closings = sockets.map((socket) => new Promise((resolve) => socket.on('close', resolve)));
    for (const socket of sockets) {
      const isFullStream = socket.writableNeedDrain && !this.#peers.has(socket);
      if (!isFullStream) socket.destroySoon();
    }
    const timer = setTimeout(() => {
      for (const socket of sockets) socket.destroy();
    }, waitMsMax);
    await Promise.all(closings);
    clearTimeout(timer);
  }
}
