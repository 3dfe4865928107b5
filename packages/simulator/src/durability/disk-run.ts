// A run that is judged by what its disks keep: docs/disk.md. Clients write while faults strike. Then everything heals, and all
// promised writes must be there.

import { encodeCommand } from '@slotmesh/resp';
import { countUp } from '../collections.ts';
import type { LogEvent } from '../event-log.ts';
import type { ActorSetting, SimulationOptions } from '../options.ts';
import type { Phase } from '../phases.ts';
import { stream } from '../random.ts';
import { type Failure, failureOf, type RunResult } from '../simulation.ts';
import type { Book } from './books.ts';
import { DiskClient } from './clients.ts';
import { drawDirectives } from './disk-settings.ts';
import { DiskWorld, type Story } from './disk-world.ts';
import type { Machine } from './machine.ts';
import { crashSoon, DISK_STRIKES } from './strikes.ts';
import { Term } from './writes.ts';

/** Enough for a hanging sync, a few elections, and a replica that has to notice that its primary's machine was off. */
const HEALING_MS_MAX = 120_000;
/** An operator's service manager starts a server that is down. */
const REVIVE_EVERY_MS = 1000;

export class DiskRun {
  readonly world: DiskWorld;
  phase: Phase = 'forming';
  readonly #strikes = new Map<string, number>();
  readonly #clients: DiskClient[];
  #convergedMs: number | null = null;
  #failure: Failure | null = null;

  /** `faults` takes the place of the faults of the options. */
  constructor(
    options: SimulationOptions,
    log?: (event: LogEvent) => void,
    faults?: (world: DiskWorld) => Story,
  ) {
    const directives = drawDirectives(options, stream(options.seed, 'directives'));
    const world = new DiskWorld(options, directives, log);
    const count = world.isCluster ? 4 : 3;
    this.world = world;
    this.#clients = Array.from(
      { length: count },
      (_, i) => new DiskClient(world, world.dice(`client/${i}`)),
    );
    world.after(0, () => world.play(this.#live(faults?.(world) ?? this.#strikeAtRandom())));
  }

  /** Executes up to `eventsMax` events. False if the run is over. */
  advance(eventsMax: number): boolean {
    const { world } = this;
    try {
      for (let i = 0; i < eventsMax && this.phase !== 'over'; i++) world.step();
    } catch (error) {
      this.#failure = failureOf(error, {
        atMs: world.nowMs,
        event: world.time.events,
        phase: this.phase,
      });
      this.phase = 'over';
    }
    return this.phase !== 'over';
  }

  result(): RunResult {
    const { options, hash, time, watcher } = this.world;
    return {
      options,
      hash: hash.digest(),
      events: time.events,
      simulatedMs: time.nowMs,
      messages: 0,
      strikes: this.#strikes,
      commands: new Map(),
      acknowledgedWrites: watcher.counts.get('acknowledged') ?? 0,
      writeOverlapMs: 0,
      lostWrites: watcher.losses,
      operations: watcher.counts,
      convergedMs: this.#convergedMs,
      failure: this.#failure,
    };
  }

  #enter(phase: Phase): void {
    this.phase = phase;
    this.world.note(null, 'phase', phase);
  }

  *#live(faults: Story): Story {
    const { world } = this;
    const dice = world.dice('run');
    world.note(null, 'directives', Object.entries(world.directives).flat().join(' '));
    if (!world.isCluster && dice.chance(0.15)) this.#putSingleFile();
    for (const machine of world.machines) machine.start();
    // The first start of a single server is struck too.
    if (world.isCluster) yield* this.#agree();

    this.#enter('faulty');
    const thinkMs = dice.logarithmic(20, 150);
    for (const client of this.#clients) world.play(client.work(thinkMs));
    world.play(this.#revive());
    yield* faults;

    this.#enter('healing');
    const healedMs = world.nowMs;
    world.isHealed = true;
    for (const client of this.#clients) client.isStopped = true;
    for (const machine of world.machines) machine.heal();
    yield* this.#writeEverywhere();
    yield* this.#agree();
    this.#convergedMs = world.nowMs - healedMs;
    world.watcher.audit(this.#owners());
    yield 0;
    this.#enter('over');
  }

  /** The file of Redis 6, with one write. The first start moves it into the folder. */
  #putSingleFile(): void {
    const { machines, books, watcher } = this.world;
    const [[machine], [book]] = [machines, books];
    const write = watcher.newWrite(book, 'command');
    write.execution = { machine, term: new Term(), rank: 0, parent: undefined };
    write.confirmedAt.add(machine);
    watcher.of(machine).held = [write];
    machine.disk.put('appendonly.aof', encodeCommand(book.commandsOf(write.id, 'command')[0]));
  }

  *#strikeAtRandom(): Story {
    const { world } = this;
    const [first] = world.machines;
    const dice = world.dice('first start');
    if (first.state === 'starting' && dice.chance(0.3)) crashSoon(world, first, dice);
    for (const fault of world.options.faults) world.play(this.#repeat(fault));
    yield world.options.faultyMs;
  }

  *#repeat({ name, everyMs }: ActorSetting): Story {
    const { world } = this;
    const fault = DISK_STRIKES.find((one) => one.name === name);
    for (let number = 1; fault !== undefined; number++) {
      const dice = world.dice(`${name}#${number}`);
      yield dice.exponential(everyMs);
      if (world.isHealed) return;
      const machine = dice.pick(world.machines);
      if (machine.isReserved || world.options.masked.includes(`${name}#${number}`)) continue;
      world.note(machine, 'fault', `${name}#${number}`);
      countUp(this.#strikes, name);
      world.play(fault.strike(world, machine, dice));
    }
  }

  *#revive(): Story {
    for (;;) {
      yield REVIVE_EVERY_MS;
      for (const machine of this.world.machines) {
        const hasCrashed = machine.ending === 'killed' || machine.ending === 'powerLost';
        const isDue = !hasCrashed || this.world.isHealed || !this.world.isCluster;
        if (isDue && !machine.isReserved) machine.start();
      }
    }
  }

  *#writeEverywhere(): Story {
    const { world } = this;
    const client = new DiskClient(world, world.dice('last client'));
    const endMs = world.nowMs + HEALING_MS_MAX;
    for (const book of world.books) {
      while (!(yield* client.write(book, false))) {
        if (world.nowMs > endMs) world.breach('P11', null, `${book.logKey} takes no writes`);
        yield 200;
      }
    }
  }

  *#agree(): Story {
    const { world } = this;
    yield* world.until(() => this.#disagreement() === null, HEALING_MS_MAX);
    const [rule, reason] = this.#disagreement() ?? [];
    if (rule !== undefined) world.breach(rule, null, `no agreement: ${reason}`);
  }

  #owners(): Map<Book, Machine> {
    const { books, machines } = this.world;
    return new Map(
      books.flatMap((book) => {
        const owners = machines.filter((machine) => machine.owns(book.slot));
        return owners.length === 1 ? [[book, owners[0]] as const] : [];
      }),
    );
  }

  #disagreement(): readonly ['P8' | 'P11', string] | null {
    const { world } = this;
    const down = world.machines.find(
      ({ state, server }) => state !== 'running' || server.state !== 'running',
    );
    if (down !== undefined) return ['P11', `node ${down.index} does not run`];
    if (world.reshardsTo !== null) return ['P11', 'a slot still moves key by key'];
    if (this.#owners().size < world.books.length) return ['P11', 'a slot has no single owner'];
    for (const machine of world.machines) {
      const { cluster, replication, exports } = machine.server;
      if (cluster?.topology.clusterState === 'fail' || exports.slots.count > 0) {
        return ['P11', `node ${machine.index} is not at rest`];
      }
      const primary = world.shardOf(machine).find(({ isPrimary }) => isPrimary);
      if (machine === primary) continue;
      if (primary === undefined || !replication.isLinkUp)
        return ['P11', `node ${machine.index} has no primary`];
      const [own, others] = [machine, primary].map(({ server }) => {
        return `${server.keyspace.databases[0].size} ${world.books.map((book) => book.logAt(server)).join(';')}`;
      });
      if (own !== others) return ['P8', `node ${machine.index} differs from its primary`];
    }
    return null;
  }
}
