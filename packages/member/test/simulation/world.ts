// Whole members on the virtual time, processes and network that the server's simulator runs on.

import { HELD, VirtualNetwork, VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { type Dice, stream } from '../../../simulator/src/random.ts';
import type { MemberError } from '../../src/errors.ts';
import { decodeState, encodeState } from '../../src/formats.ts';
import type { MemberHost } from '../../src/host.ts';
import { MemberCore } from '../../src/member-core.ts';
import type { Message } from '../../src/roster/messages.ts';
import { sessionOf } from '../../src/roster/roster.ts';
import { NO_VOTE } from '../../src/roster/voter.ts';
import type { MemberEvent } from '../../src/view.ts';
import { MapStore } from '../map-store.ts';
import { Judge } from './judge.ts';

export const TIMEOUT_MS = 1000;
export const PORT = 7946;

export class World {
  readonly time = new VirtualTime();
  readonly machines: Machine[] = [];
  readonly judge: Judge = new Judge(this);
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

  get running() {
    return this.machines.filter(({ isRunning }) => isRunning);
  }

  /** `seeds` are numbers of machines. */
  add(
    seeds: number[],
    settings: Partial<Pick<Machine, 'standbyFor' | 'store' | 'timeoutMs'>> = {},
  ) {
    const machine = Object.assign(new Machine(this, this.machines.length, seeds), settings);
    this.machines.push(machine);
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

/** Its folder and its store outlast a process. */
export class Machine {
  readonly index: number;
  readonly id: string;
  host: string;
  core!: MemberCore;
  process!: VirtualProcess;
  store: MapStore | undefined = new MapStore();
  standbyFor = '';
  timeoutMs = TIMEOUT_MS;
  saveMs = 2;
  isDiskFull = false;
  isRunning = false;
  isLeaving = false;
  /** Of the current process. */
  events: MemberEvent[] = [];
  error: MemberError | null = null;
  readonly #world: World;
  readonly #seeds: number[];
  #file: Uint8Array;

  constructor(world: World, index: number, seeds: number[]) {
    this.#world = world;
    this.#seeds = seeds;
    this.index = index;
    this.host = `10.0.0.${index + 1}`;
    this.id = Array.from({ length: 40 }, () => world.dice.below(16).toString(16)).join('');
    this.#file = encodeState({ id: this.id, run: 0, roster: null, ...NO_VOTE });
  }

  start() {
    if (this.isRunning) return;
    const { time, dice, network, judge } = this.#world;
    const { id, host, timeoutMs, standbyFor, store } = this;
    const former = decodeState(this.#file);
    const saved = { ...former, run: former.run + 1 };
    this.#file = encodeState(saved);
    this.process = new VirtualProcess(
      time,
      1.7e12 + dice.below(1e7),
      0.96 + dice.fraction() * 0.09,
    );
    this.process.machine = String(this.index);
    Object.assign(this, { isRunning: true, isLeaving: false, events: [] });
    this.core = new MemberCore({
      ...{ saved, store, host: this.#surroundings(this.process) },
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
      seeds: this.#seeds.map((seed) => ({ host: String(seed), port: PORT })),
      emit: (event) => {
        this.events.push(event);
        if (event.kind === 'slots') judge.checkEpoch(this, event.value);
      },
      ready: () => {},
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
    this.#world.network.processEnded(this.process, this.host, hasPower);
  }

  leave() {
    this.isLeaving = true;
    this.process.run(() => this.core.leave());
  }

  #surroundings(process: VirtualProcess): MemberHost {
    const { dice, network, judge, machines } = this.#world;
    return {
      random: dice,
      network: {
        connect: (target, handler) => network.connect(process, this.host, target, handler),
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
      resolve: (name, done) =>
        process.soon(() =>
          done(machines.filter(({ index }) => String(index) === name).map(({ host }) => host)),
        ),
    };
  }
}
