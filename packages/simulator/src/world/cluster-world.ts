// A simulated cluster: the nodes, the network between them, virtual time, and the history.

import { VirtualTime } from '@slotmesh/memory-host';
import { recognizeCopies } from '@slotmesh/resp/internal';
import { Custody } from '../custody/custody.ts';
import { RunHash } from '../hash.ts';
import { History, type RecordedWorld } from '../history/history.ts';
import { SimulatedNetwork } from '../network/simulated-network.ts';
import type { SimulationOptions } from '../options.ts';
import { type Dice, stream } from '../random.ts';
import { EntryPool, OBJECT_CODEC, WIRE_CODEC } from './bus-codec.ts';
import type { Observer, Place, SimNode, Tell } from './contract.ts';
import { firstSecrets } from './directives.ts';
import type { NodeSurroundings } from './node-surroundings.ts';
import { SimulatedNode } from './simulated-node.ts';

/** What a world is made of. */
export interface WorldParts {
  readonly options: SimulationOptions;
  /** Default: a `RunHash`. */
  readonly hash?: RunHash;
  /** See `History.observers`; default: true. */
  readonly keepsLeases?: boolean;
}

/** A simulated cluster: nodes, network, virtual time and history. */
export class ClusterWorld implements RecordedWorld {
  static {
    recognizeCopies(ClusterWorld, 'ClusterWorld');
  }

  readonly options: SimulationOptions;
  readonly nodes: SimulatedNode[] = [];
  readonly strangers: SimulatedNode[] = [];
  readonly network: SimulatedNetwork;
  readonly history: History;
  /** @internal */
  readonly custody: Custody = new Custody(this);
  readonly time: VirtualTime = new VirtualTime();
  /** The generations in the secret file of a new node. */
  secrets: readonly number[];
  readonly #hash: RunHash;
  readonly #clockDice: Dice;
  readonly #surroundings: NodeSurroundings;
  readonly #observers: Observer[] = [];
  /** What ends the run: an observer has thrown it, or a server has caught it. */
  #failure: { readonly error: unknown } | null = null;
  #places = 0;

  constructor({ options, hash = new RunHash(), keepsLeases = true }: WorldParts) {
    this.options = options;
    this.secrets = firstSecrets(options, true);
    this.#hash = hash;
    this.#clockDice = this.dice('clock');
    this.history = new History(this);
    const { time } = this;
    const codec = options.codec ? WIRE_CODEC : OBJECT_CODEC;
    const { delay } = options;
    this.network = new SimulatedNetwork({ time, dice: this.dice('network'), codec, delay });
    const failed = (error: unknown): void => this.fail(error);
    if (!options.standalone && !options.import && !options.year && !options.recommended)
      this.observe(...this.history.observers(keepsLeases));
    this.observe(this.custody);
    this.#surroundings = {
      ...{ options, time, codec, failed, network: this.network, hash },
      tell: tellAll(this.#observers, failed),
      entries: new EntryPool(),
      usedSlots: new Set(),
      after: (delayMs, run) => this.after(delayMs, run),
      note: (what, detail, node) => this.note(what, detail, node),
    };
  }

  // ---- time

  get nowMs(): number {
    return this.time.nowMs;
  }

  get events(): number {
    return this.time.events;
  }

  after(delayMs: number, run: () => void): void {
    this.time.after(Math.max(0, Math.round(delayMs)), run);
  }

  step(): void {
    this.time.step();
    this.check();
  }

  /** Ends the run after the present event. */
  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  check(): void {
    if (this.#failure !== null) throw this.#failure.error;
  }

  run(forMs: number): void {
    const endMs = this.nowMs + forMs;
    while (this.time.nextMs <= endMs) this.step();
    this.time.advanceTo(endMs);
  }

  runUntil(holds: () => boolean, limitMs: number): boolean {
    const endMs = this.nowMs + limitMs;
    while (!holds()) {
      if (this.nowMs >= endMs) return false;
      this.run(100);
    }
    return true;
  }

  // ---- nodes

  upNodes(): SimulatedNode[] {
    return this.nodes.filter((node) => node.isUp);
  }

  liveNodes(): SimulatedNode[] {
    return this.nodes.filter((node) => node.isUp && !node.isPaused);
  }

  createNode(): SimulatedNode {
    return this.#addTo(this.nodes, this.secrets);
  }

  createStranger(): SimulatedNode {
    return this.#addTo(this.strangers, firstSecrets(this.options, false));
  }

  #addTo(those: SimulatedNode[], secrets: readonly number[]): SimulatedNode {
    const index = this.nodes.length + this.strangers.length;
    const { clockRate } = this.options;
    const rate = clockRate.min + this.#clockDice.fraction() * (clockRate.max - clockRate.min);
    const node = new SimulatedNode(this.#surroundings, index, { place: this.newPlace(), rate });
    node.setSecrets(secrets);
    those.push(node);
    return node;
  }

  newPlace(): Place {
    return placeOf(this.#places++);
  }

  dice(name: string): Dice {
    return stream(this.options.seed, name);
  }

  // ---- observers and the event log

  observe(...observers: readonly Observer[]): void {
    this.#observers.push(...observers);
  }

  note(what: string, detail: string, node?: SimNode): void {
    this.#hash.event(this.nowMs, node?.index ?? -1, 3);
    this.#hash.text(what);
    this.#hash.text(detail);
    this.#surroundings.tell('noted', what, detail, node ?? null);
  }

  /** Logs a step in the life of an operation of a client. */
  exchanged(node: SimNode | null, what: string, detail: () => string): void {
    this.#hash.event(this.nowMs, node?.index ?? -1, 4);
    this.#hash.text(what);
    this.#surroundings.tell('exchanged', node, what, detail);
  }

  digest(): string {
    return this.#hash.digest();
  }
}

/** No event has more details. Spreading a list of them for each handler would be slow. */
type Handler = (a: unknown, b: unknown, c: unknown, d: unknown) => void;

/** An observer that throws ends the run, and does not disturb a server: `failed` gets the error. */
function tellAll(observers: readonly Observer[], failed: (error: unknown) => void): Tell {
  const handlers = new Map<string, Handler[]>();
  const collect = (event: keyof Observer): Handler[] => {
    const those = observers.flatMap((one) => (one[event] as Handler | undefined)?.bind(one) ?? []);
    handlers.set(event, those);
    return those;
  };
  return (event: keyof Observer, a?: unknown, b?: unknown, c?: unknown, d?: unknown) => {
    const those = handlers.get(event) ?? collect(event);
    try {
      for (const handle of those) handle(a, b, c, d);
    } catch (error) {
      failed(error);
    }
  };
}

/** Hosts in a network of 256 addresses: the first and the last one are reserved. */
const HOSTS = 254;

/** The n-th address of the simulated network, from 0. */
export function placeOf(n: number): Place {
  const network = Math.floor(n / HOSTS);
  return { host: `10.${network >>> 8}.${network & 255}.${(n % HOSTS) + 1}`, port: 7000 };
}
