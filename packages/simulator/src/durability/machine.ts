// A machine of a run with append-only files: its disks, and the server that runs there most of the time.

import type { VirtualNetwork, VirtualTime } from '@slotmesh/memory-host';
import { MemoryProcess, VirtualProcess } from '@slotmesh/memory-host';
import { Config, findDirective, type Host, type Instruments, Server } from '@slotmesh/server';
import { NodeDisk, RandomDiskFaults } from '../disk/node-disk.ts';
import { SectorDisk } from '../disk/sector-disk.ts';
import type { DiskOperation, DiskOutcome } from '../disk/virtual-disk.ts';
import type { SimulationOptions } from '../options.ts';
import type { Dice } from '../random.ts';
import { placeOf } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import { NodeFiles, SliceTime } from '../world/node-host.ts';
import { CAUGHT } from '../world/simulated-node.ts';

const SYN_RETRY_MS = 200;

/** `stopped`: in good order. `refused`: the start has failed. */
export type Ending = 'killed' | 'powerLost' | 'stopped' | 'refused';

/** Watches the machines. */
export interface MachineWatcher {
  /** For the next server of a machine. */
  instruments(machine: Machine): Pick<Instruments, 'commands' | 'data'>;
  /** The server has loaded its data and has not served them yet. */
  loaded(machine: Machine): void;
  refused(machine: Machine, reason: string): void;
  /** A server that has loaded its data is about to end. */
  ending(machine: Machine): void;
}

/** What a machine needs of the world around it. */
export interface MachineWorld {
  readonly options: SimulationOptions;
  readonly directives: Readonly<Record<string, string>>;
  readonly time: VirtualTime;
  readonly network: VirtualNetwork;
  readonly watcher: MachineWatcher;
  readonly nowMs: number;
  dice(name: string): Dice;
  after(delayMs: number, run: () => void): void;
  note(machine: Machine, what: string, detail: string): void;
  fail(error: unknown): void;
}

/** The faults of the disk with the append-only file. Any operation may take a moment, and a crash can wait for one. */
export class AppendFaults extends RandomDiskFaults {
  /** Called before each system call. */
  beforeOperation: (() => void) | null = null;
  /** Syncs that begin before this time end only then. */
  hangsUntilMs = 0;
  failureCount = 0;
  readonly #world: MachineWorld;
  readonly #dice: Dice;

  constructor(world: MachineWorld, dice: Dice) {
    super(dice, world.options.disk);
    this.#world = world;
    this.#dice = dice;
  }

  override outcome(operation: DiskOperation): DiskOutcome {
    const outcome = super.outcome(operation);
    if (outcome !== 'ok' && outcome !== 'short') this.failureCount++;
    return outcome === 'ok' && operation === 'write' && this.#dice.chance(0.1) ? 'short' : outcome;
  }

  override delayMs(operation: DiskOperation): number {
    this.beforeOperation?.();
    const hangMs = operation === 'sync' ? Math.max(0, this.hangsUntilMs - this.#world.nowMs) : 0;
    return super.delayMs(operation) + hangMs + this.#dice.below(2);
  }
}

export class Machine {
  readonly index: number;
  readonly place: Place;
  /** Of nodes.conf and the RDB file. No fault strikes it but a loss of power. */
  readonly tableDisk: NodeDisk;
  readonly dataDisk: NodeDisk;
  readonly disk: SectorDisk;
  readonly faults: AppendFaults;
  /** `running` from the moment at which the data are loaded. */
  state: 'down' | 'starting' | 'running' = 'down';
  /** How the last server has ended. */
  ending: Ending | null = null;
  life = 0;
  startedMs = 0;
  /** Counts since the machine was created. */
  powerLossCount = 0;
  /** A story has the machine to itself, and no fault may strike it. */
  isReserved = false;
  readonly #world: MachineWorld;
  #program: VirtualProcess | null = null;
  #server: Server | null = null;

  constructor(world: MachineWorld, index: number) {
    const dice = world.dice(`disk/${index}`);
    const after = (delayMs: number, run: () => void): void => world.after(delayMs, run);
    const newDisk = (): NodeDisk => new NodeDisk({ dice, latency: { minMs: 0, meanMs: 1 }, after });
    this.#world = world;
    this.index = index;
    this.place = placeOf(index);
    this.tableDisk = newDisk();
    this.dataDisk = newDisk();
    this.faults = new AppendFaults(world, dice);
    this.disk = new SectorDisk(dice, this.faults);
  }

  /** The server that runs, or ran last. */
  get server(): Server {
    return this.#server as Server;
  }

  get isPrimary(): boolean {
    const topology = this.server.cluster?.topology;
    return topology === undefined || topology.isPrimary(topology.self);
  }

  /** Whether its own table says so. */
  owns(slot: number): boolean {
    const topology = this.server.cluster?.topology;
    return topology === undefined || topology.ownerOf(slot) === topology.self;
  }

  /** Grows whenever the disk refuses something. */
  get failureCount(): number {
    return this.faults.failureCount + this.disk.fullCount;
  }

  start(): void {
    if (this.state !== 'down') return;
    const world = this.#world;
    const program = new VirtualProcess(world.time);
    const server = this.#newServer(program);
    this.#program = program;
    this.#server = server;
    this.state = 'starting';
    this.startedMs = world.nowMs;
    this.life++;
    world.note(this, 'start', '');
    world.after(SYN_RETRY_MS, () => this.#refuseEarlyConnections());
    server.start((error) => {
      if (error === null || program.isOver) return;
      world.watcher.refused(this, error.message);
      this.stop('refused');
    });
  }

  /** The network drops attempts to reach a machine without power for good, whereas TCP repeats them. */
  #refuseEarlyConnections(): void {
    const { network } = this.#world;
    for (const end of [...network.sockets]) {
      const isLost =
        end.peer.handler === null && (end.peer.process.isOver || end.peer.process === end.process);
      if (isLost && end.remoteAddress === this.place.host) network.break(end, [end]);
    }
  }

  #newServer(program: VirtualProcess): Server {
    const world = this.#world;
    const { network, watcher } = world;
    const random = world.dice(`node/${this.index}/${this.life}`);
    const host: Host = {
      time: program,
      network: {
        connect: (target, handler) => network.connect(program, this.place.host, target, handler),
        listen: (services) => network.listen(program, this.place.host, services),
      },
      files: new NodeFiles({
        disk: this.tableDisk,
        dataDisk: this.dataDisk,
        appendDisk: this.disk,
        time: program,
        saved: () => undefined,
      }),
      process: new MemoryProcess(),
      randomBytes: (count) => Uint8Array.from({ length: count }, () => random.below(256)),
    };
    const config = new Config();
    for (const [name, value] of Object.entries(world.directives)) {
      const directive = findDirective(name);
      if (directive === undefined) throw new RangeError(`there is no directive ${name}`);
      config.load(directive, [value]);
    }
    const log = (line: string): void => {
      world.note(this, 'log', line);
      if (CAUGHT.test(line)) world.fail(new Error(`node ${this.index}: ${line}`));
    };
    const loaded = (): void => {
      this.state = 'running';
      watcher.loaded(this);
    };
    return new Server({
      host,
      config,
      log: { debug: () => undefined, verbose: () => undefined, notice: log, warning: log },
      instruments: { ...watcher.instruments(this), snapshotTime: new SliceTime(program), loaded },
    });
  }

  /** A machine that is down can still lose its power, and with it what the last process has not synced. */
  stop(ending: Ending): void {
    const world = this.#world;
    const program = this.#program as VirtualProcess;
    if (this.state === 'running') world.watcher.ending(this);
    world.note(this, ending, '');
    program.end();
    world.network.processEnded(program, this.place.host, ending !== 'powerLost');
    this.state = 'down';
    this.ending = ending;
    this.faults.beforeOperation = null;
    for (const disk of [this.tableDisk, this.dataDisk]) disk.processEnded();
    if (ending !== 'powerLost') return;
    const dice = world.dice(`power/${this.index}/${this.powerLossCount++}`);
    for (const disk of [this.tableDisk, this.dataDisk]) disk.powerLost(dice);
    this.disk.powerLost();
  }

  /** As SIGTERM. The server stays up if it cannot sync its file. */
  shutDown(): void {
    const { life, server } = this;
    if (server.state !== 'running') return;
    this.#program?.run(() =>
      server.stop({ save: 'nosave', now: false, force: false }, (hasEnded) => {
        if (hasEnded && this.life === life) this.stop('stopped');
      }),
    );
  }

  /** Calls `act` between two system calls of the disk, after `count` more have been made. The end of the process cancels that. */
  afterOperations(count: number, act: () => void): void {
    let left = count;
    this.faults.beforeOperation = () => {
      if (left-- > 0) return;
      this.faults.beforeOperation = null;
      this.#world.after(0, () => this.state !== 'down' && act());
    };
  }

  heal(): void {
    this.faults.heal();
    this.faults.hangsUntilMs = Math.min(this.faults.hangsUntilMs, this.#world.nowMs);
    this.disk.capacityBytes = Number.POSITIVE_INFINITY;
  }
}
