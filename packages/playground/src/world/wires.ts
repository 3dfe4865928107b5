// What the network does between the machines of a playground: latency and cuts.

import {
  HELD,
  LOST,
  type NetworkConditions,
  type SocketItem,
  type VirtualProcess,
  type VirtualSocket,
} from '@slotmesh/memory-host';

/** `replication` cuts the connections between the client ports of two nodes, and leaves the bus alone. */
export type Cut = 'all' | 'replication';

/** Called for bytes that leave towards the socket `to`. */
export type Tap = (to: VirtualSocket, bytes: Uint8Array, delayMs: number) => void;

/** Connection attempts that wait for a paused process. Like a kernel, the network drops the rest. */
const BACKLOG_MAX = 511;

export class Wires implements NetworkConditions {
  readonly #delayMs: number;
  readonly #tap: Tap;
  /** By `from>to`. */
  readonly #cuts = new Map<string, Cut>();
  /** Added to everything that a machine sends or receives. */
  readonly extraDelaysMs: Map<string, number> = new Map();
  readonly #backlogs = new WeakMap<VirtualProcess, number>();

  constructor(delayMs: number, tap: Tap) {
    this.#delayMs = delayMs;
    this.#tap = tap;
  }

  fateOf(to: VirtualSocket, item: SocketItem): number {
    const [source, target] = [to.peer.process.machine, to.process.machine];
    const cut = this.cutOf(source, target);
    if (cut === 'all' || (cut === 'replication' && to.kind !== 'bus')) return HELD;
    if (to.handler === null && this.#isBacklogFull(to.process, item)) return LOST;
    const extraMs = (this.extraDelaysMs.get(source) ?? 0) + (this.extraDelaysMs.get(target) ?? 0);
    if (item.kind === 'data') this.#tap(to, item.bytes, this.#delayMs + extraMs);
    return this.#delayMs + extraMs;
  }

  #isBacklogFull(target: VirtualProcess, item: SocketItem): boolean {
    const waiting = target.isPaused ? (this.#backlogs.get(target) ?? 0) : 0;
    this.#backlogs.set(target, item.kind === 'opened' ? waiting + 1 : waiting);
    return waiting >= BACKLOG_MAX;
  }

  cutOf(from: string, to: string): Cut | undefined {
    return this.#cuts.size === 0 ? undefined : this.#cuts.get(`${from}>${to}`);
  }

  /** `null` heals. The caller releases what the network has held. */
  setCut(from: string, to: string, cut: Cut | null): void {
    if (cut === null) this.#cuts.delete(`${from}>${to}`);
    else this.#cuts.set(`${from}>${to}`, cut);
  }

  healAll(): void {
    this.#cuts.clear();
  }
}
