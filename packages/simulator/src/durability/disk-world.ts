// The world of a run with append-only files: one server, or a small cluster. Its network is sound, so that a lost write has few excuses.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import {
  emptyDataFile,
  formedFiles,
  newNodeId,
  VirtualNetwork,
  VirtualProcess,
  VirtualTime,
} from '@slotmesh/memory-host';
import type { Reply } from '@slotmesh/resp';
import { Line } from '../applications/line.ts';
import type { LogEvent } from '../event-log.ts';
import { rowOf } from '../forming.ts';
import { RunHash } from '../hash.ts';
import { InvariantError } from '../invariants/invariant.ts';
import type { SimulationOptions } from '../options.ts';
import { type Dice, stream } from '../random.ts';
import { NODES_FILE } from '../world/contract.ts';
import { DATA_FILE } from '../world/node-host.ts';
import { Auditor } from './auditor.ts';
import { Book } from './books.ts';
import { Machine } from './machine.ts';
import type { DiskRule } from './rules.ts';

const CLIENTS_HOST = '10.202.0.1';
/** Longer than a sync hangs. A machine without power never answers. */
const REPLY_MS_MAX = 6000;
const LOOK_EVERY_MS = 20;

/** Yields how long to sleep, or something that calls back. */
export type Story<T = void> = Generator<number | ((resume: () => void) => void), T>;

export class DiskWorld {
  readonly options: SimulationOptions;
  /** Of all servers. */
  readonly directives: Readonly<Record<string, string>>;
  readonly time: VirtualTime = new VirtualTime();
  readonly network: VirtualNetwork;
  /** Machine `i` belongs to shard `i % voters`. */
  readonly machines: readonly Machine[];
  readonly books: readonly Book[];
  readonly watcher: Auditor;
  readonly hash: RunHash = new RunHash();
  /** No fault strikes any more. */
  isHealed = false;
  /** A machine of the shard to which a slot is moving key by key. */
  reshardsTo: Machine | null = null;
  readonly #clients = new VirtualProcess(this.time);
  readonly #log: (event: LogEvent) => void;
  #failure: { readonly error: unknown } | null = null;

  constructor(
    options: SimulationOptions,
    directives: Readonly<Record<string, string>>,
    log: (event: LogEvent) => void = () => undefined,
  ) {
    this.options = options;
    this.directives = directives;
    this.#log = log;
    this.network = new VirtualNetwork(this.time, { fateOf: () => options.delay.minMs });
    this.machines = Array.from({ length: options.nodes }, (_, i) => new Machine(this, i));
    this.books = this.isCluster ? this.#formCluster() : [0, 1].map((i) => new Book(i, i, 'none'));
    this.watcher = new Auditor(this);
  }

  /** Writes the files of a cluster. Each shard gets a book that stays, and the first one gets two that move. */
  #formCluster(): Book[] {
    const { nodes, voters } = this.options;
    const dice = this.dice('identity');
    const rows = this.machines.map(({ place }) => rowOf(place, newNodeId(dice), newNodeId(dice)));
    const tables = formedFiles(rows, { voters, replicas: nodes - voters });
    for (const [i, { tableDisk, dataDisk }] of this.machines.entries()) {
      tableDisk.files.put(NODES_FILE, tables[i]);
      // A primary without any data would step down.
      dataDisk.files.put(DATA_FILE, emptyDataFile(newNodeId(dice)));
    }
    const firstSlots = Array.from({ length: voters }, (_, i) =>
      Math.ceil((i * SLOT_COUNT) / voters),
    );
    const moving = [new Book(1, 0, 'atomic'), new Book(2, 0, 'keyByKey')];
    return [...firstSlots.map((slot) => new Book(slot, 0, 'none')), ...moving];
  }

  get isCluster(): boolean {
    return this.options.nodes > 1;
  }

  get nowMs(): number {
    return this.time.nowMs;
  }

  get events(): number {
    return this.time.events;
  }

  dice(name: string): Dice {
    return stream(this.options.seed, name);
  }

  shardOf({ index }: Machine): Machine[] {
    const { voters } = this.options;
    return this.machines.filter((other) => other.index % voters === index % voters);
  }

  running(): Machine[] {
    return this.machines.filter(({ state }) => state === 'running');
  }

  // ---- events ------------------------------------------------------------------------------------------------------

  after(delayMs: number, run: () => void): void {
    this.time.after(Math.round(delayMs), run);
  }

  /** Executes the next event. Throws what has ended the run. */
  step(): void {
    this.time.step();
    if (this.#failure !== null) throw this.#failure.error;
  }

  /** Ends the run after the present event. A server would catch an exception. */
  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  breach(rule: DiskRule, machine: Machine | null, message: string): void {
    this.fail(new InvariantError(rule, machine?.index ?? -1, message));
  }

  note(machine: Machine | null, what: string, detail: string, isNews = true): void {
    const node = machine?.index ?? -1;
    this.hash.event(this.nowMs, node, 3);
    this.hash.text(what + detail);
    this.#log({ atMs: this.nowMs, node, what, detail: () => detail, isNews });
  }

  // ---- stories -----------------------------------------------------------------------------------------------------

  play(story: Story): void {
    const { done, value } = story.next();
    const resume = (): void => this.play(story);
    if (done) return;
    if (typeof value === 'number') this.after(value, resume);
    else value(() => this.after(0, resume));
  }

  /** Returns whether it has come true in time. */
  *until(isTrue: () => boolean, limitMs: number): Story<boolean> {
    const endMs = this.nowMs + limitMs;
    while (!isTrue() && this.nowMs < endMs) yield LOOK_EVERY_MS;
    return isTrue();
  }

  connect({ place }: Machine): Line {
    return new Line((handler) => this.network.connect(this.#clients, CLIENTS_HOST, place, handler));
  }

  /** Closes the connection if a reply is missing for too long. `answered` gets null then. */
  send(line: Line, ...[commands, answered]: Required<Parameters<Line['send']>>): void {
    let isAnswered = false;
    this.after(REPLY_MS_MAX, () => isAnswered || line.leave());
    line.send(commands, (replies) => {
      isAnswered = true;
      answered(replies);
    });
  }

  /** A command of an operator. Returns undefined if there is no reply. */
  *call(machine: Machine, ...words: string[]): Story<Reply | undefined> {
    const line = this.connect(machine);
    let reply: Reply | undefined;
    yield (resume) =>
      this.send(line, [words], (replies) => {
        reply = replies?.[0];
        resume();
      });
    line.leave();
    this.note(machine, 'operator', `${words.join(' ')} -> ${String(reply).slice(0, 80)}`);
    return reply;
  }
}
