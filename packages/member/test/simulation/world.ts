// Whole members on the virtual time, processes and network that the server's simulator runs on.

import { SlotSet } from '@slotmesh/crc16-slots';
import { HELD, VirtualNetwork, VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { type Dice, stream } from '../../../simulator/src/random.ts';
import type { Merge } from '../../src/data/offers.ts';
import type { MemberError } from '../../src/errors.ts';
import { decodeState, encodeState } from '../../src/formats.ts';
import type { MemberHost } from '../../src/host.ts';
import { MemberCore } from '../../src/member-core.ts';
import type { Handler } from '../../src/messaging/responder.ts';
import { FOUNDING_WAIT_MS } from '../../src/roster/founding.ts';
import type { Message } from '../../src/roster/messages.ts';
import { sessionOf } from '../../src/roster/roster.ts';
import { NO_VOTE } from '../../src/roster/voter.ts';
import type { MemberEvent } from '../../src/view.ts';
import { MapStore } from '../map-store.ts';
import { Judge } from './judge.ts';
import { Traffic } from './traffic.ts';

export const TIMEOUT_MS = 1000;
export const PORT = 7946;
/** The seeds of a Kubernetes Service: one address that leads to any running machine, and one name for the addresses of all. */
export const BALANCER = 'balancer';
export const HEADLESS = 'headless';
const BALANCER_HOST = '10.9.9.9';

/** The number of a machine, or a name of {@link World.names}. */
export type Seed = number | string;
export type Settings = Partial<
  Pick<
    Machine,
    | 'standbyFor'
    | 'store'
    | 'timeoutMs'
    | 'name'
    | 'expect'
    | 'host'
    | 'judge'
    | 'merge'
    | 'handler'
    | 'onReady'
  >
>;

export class World {
  readonly time = new VirtualTime();
  /** Those of all clusters, also the retired ones. */
  readonly all: Machine[] = [];
  /** Of the first cluster. A second one has a judge of its own. */
  readonly judge: Judge = new Judge(this);
  readonly traffic: Traffic = new Traffic(this);
  readonly names = new Map<string, () => string[]>([
    [BALANCER, () => [BALANCER_HOST]],
    [HEADLESS, () => this.running.map(({ host }) => host)],
  ]);
  /** Chooses the target of a connection to the balancer. */
  balance = (caller: Machine) => (this.dice.chance(0.3) ? caller : this.dice.pick(this.running));
  readonly dice: Dice;
  readonly network: VirtualNetwork;
  /** Each has routes as `from>to`. */
  readonly cuts = new Set<Set<string>>();
  readonly slandered = new Set<Machine>();
  delayMs = 1;

  constructor(seed: number) {
    this.dice = stream(seed, 'members');
    this.network = new VirtualNetwork(this.time, {
      fateOf: (to) => {
        for (const cut of this.cuts)
          if (cut.has(`${to.peer.process.machine}>${to.process.machine}`)) return HELD;
        return Math.round(this.dice.exponential(this.delayMs));
      },
    });
  }

  get machines() {
    return this.judge.machines;
  }

  get running() {
    return this.judge.running;
  }

  add(seeds: readonly Seed[], settings: Settings = {}) {
    const machine = Object.assign(new Machine(this, this.all.length, seeds), settings);
    this.all.push(machine);
    this.names.set(String(machine.index), () => [machine.host]);
    machine.start();
    return machine;
  }

  /** Returns a function that heals the cut. */
  cut(routes: readonly (readonly [Machine, Machine])[]) {
    const cut = new Set(routes.map(([from, to]) => `${from.index}>${to.index}`));
    this.cuts.add(cut);
    return () => {
      this.cuts.delete(cut);
      this.network.release();
    };
  }

  distort(message: Message): Message {
    if (message.kind !== 'status' || this.slandered.size === 0) return message;
    const entries = [...this.slandered].flatMap(({ core }) => core.agreement.entry ?? []);
    return {
      ...message,
      silent: [...message.silent, ...entries.filter(({ slots }) => slots.count > 0).map(sessionOf)],
    };
  }

  /** Runs until the members agree and no slot moves. */
  settle(limitMs = 60 * TIMEOUT_MS) {
    const endMs = this.time.nowMs + limitMs;
    do this.time.advance(50);
    while (this.judge.unrest() !== null && this.time.nowMs < endMs);
    const unrest = this.judge.unrest();
    if (unrest !== null) throw new Error(`not settled: ${unrest}`);
  }
}

/** Its folder and its store outlast a process, until it is retired. */
export class Machine {
  readonly index: number;
  readonly id: string;
  host: string;
  core!: MemberCore;
  process!: VirtualProcess;
  store: MapStore | undefined = new MapStore();
  judge: Judge;
  name = '';
  expect = 1;
  merge: Merge | undefined;
  handler: Handler | undefined = (request, done) => this.#world.traffic.handle(this, request, done);
  onReady = () => {};
  standbyFor = '';
  timeoutMs = TIMEOUT_MS;
  saveMs = 2;
  isDiskFull = false;
  isRunning = false;
  isLeaving = false;
  isReady = false;
  /** It never starts again. */
  isRetired = false;
  /** Of the current process. */
  events: MemberEvent[] = [];
  error: MemberError | null = null;
  readonly seeds: readonly Seed[];
  readonly #world: World;
  #file: Uint8Array;

  constructor(world: World, index: number, seeds: readonly Seed[]) {
    this.#world = world;
    this.judge = world.judge;
    this.seeds = seeds;
    this.index = index;
    this.host = `10.0.0.${index + 1}`;
    this.id = Array.from({ length: 40 }, () => world.dice.below(16).toString(16)).join('');
    this.#file = encodeState({
      ...{ id: this.id, run: 0, name: '', roster: null },
      ...{ strays: SlotSet.EMPTY, ...NO_VOTE },
    });
  }

  start() {
    if (this.isRunning || this.isRetired) return;
    const { time, dice, network, traffic } = this.#world;
    const { id, host, timeoutMs, standbyFor, store, judge, name, expect, merge, handler } = this;
    if (store) store.onDrop = (slot) => judge.checkDrop(this, slot);
    const former = decodeState(this.#file);
    const saved = { ...former, run: former.run + 1 };
    this.#file = encodeState(saved);
    this.process = new VirtualProcess(
      time,
      1.7e12 + dice.below(1e7),
      0.96 + dice.fraction() * 0.09,
    );
    this.process.machine = String(this.index);
    Object.assign(this, { isRunning: true, isLeaving: false, isReady: false, events: [] });
    this.core = new MemberCore({
      ...{ saved, store, merge, handler, host: this.#surroundings(this.process) },
      rules: { name, expect, waitMs: FOUNDING_WAIT_MS },
      self: {
        id,
        host,
        port: PORT,
        run: saved.run,
        timeoutMs,
        meta: '',
        standbyFor,
        hasStore: !!store,
      },
      seeds: this.seeds.map((seed) => ({ host: String(seed), port: PORT })),
      emit: (event) => {
        if (event.kind === 'message') traffic.checkMessage(this, event);
        this.events.push(event);
        if (event.kind === 'slots') judge.checkEpoch(this, event.value);
      },
      ready: () => {
        this.isReady = true;
        time.after(0, () => this.onReady());
      },
      closed: (error) => {
        this.error = error;
        this.kill();
      },
    });
    const { agreement } = this.core;
    const receive = agreement.receive.bind(agreement);
    agreement.receive = (nowMs, from, message) =>
      receive(nowMs, from, this.#world.distort(message));
    network.listen(this.process, host, [
      { kind: 'bus', port: PORT, accept: this.core.mesh.bus.accept },
    ]);
  }

  kill(hasPower = true) {
    if (!this.isRunning) return;
    this.isRunning = false;
    this.process.end();
    if (this.isRetired) this.judge.noteLostStore(this);
    this.#world.network.processEnded(this.process, this.host, hasPower);
  }

  /** Its process ends, and its folder and its store are gone. */
  retire(end: 'kill' | 'leave') {
    this.isRetired = true;
    if (!this.isRunning) this.judge.noteLostStore(this);
    if (end === 'kill') this.kill();
    else this.leave();
  }

  leave() {
    this.isLeaving = true;
    this.process.run(() => this.core.leave());
  }

  #surroundings(process: VirtualProcess): MemberHost {
    const { dice, network, names } = this.#world;
    const { judge } = this;
    return {
      random: dice,
      isBuffer: Buffer.isBuffer,
      bufferOf: (bytes) => Buffer.from(bytes),
      network: {
        connect: ({ host, port }, handler) => {
          const target = {
            host: host === BALANCER_HOST ? this.#world.balance(this).host : host,
            port,
          };
          return network.connect(process, this.host, target, handler);
        },
      },
      time: {
        wallMs: () => process.wallMs(),
        monotonicMs: () => process.monotonicMs(),
        after: (delayMs, task) => process.after(delayMs, task),
        soon: (task) => process.soon(() => judge.watch(this, task)),
      },
      save: (bytes, done) =>
        process.after(dice.exponential(this.saveMs), () => {
          // A save that fails at its last step has replaced the file.
          if (!this.isDiskFull || dice.chance(0.1)) this.#file = bytes;
          done(this.isDiskFull ? new Error('ENOSPC') : null);
        }),
      resolve: (name, done) => process.soon(() => done(names.get(name)?.() ?? [])),
    };
  }
}
