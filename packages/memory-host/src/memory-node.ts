// One machine of a cluster in memory, and the server that runs on it at times.

import type { Extension } from '@slotmesh/extension';
import type { Random } from '@slotmesh/machine';
import {
  type Config,
  findDirective,
  type Log,
  Server,
  Config as ServerConfig,
  type StartError,
} from '@slotmesh/server';
import { type MemoryDisk, newDisk } from './memory-disk.ts';
import type { MemoryFiles } from './memory-files.ts';
import { MemoryHost } from './memory-host.ts';
import type { VirtualNetwork } from './virtual-network.ts';
import { VirtualProcess } from './virtual-process.ts';
import type { VirtualTime } from './virtual-time.ts';

/** What a machine of a cluster in memory consists of. */
export interface MemoryNodeParts {
  readonly time: VirtualTime;
  readonly network: VirtualNetwork;
  readonly random: Random;
  /** The machine's name for network conditions. */
  readonly machine: string;
  /** Its address. Machines with the same address need different ports. */
  readonly address: string;
  /** Unix time at the beginning of virtual time, by this machine's wall clock. */
  readonly unixStartMs: number;
  readonly directives: Readonly<Record<string, string>>;
  readonly extensions?: readonly Extension[];
  readonly log: (line: string) => void;
}

/** One machine of a cluster in memory, and the server that runs on it at times. */
export class MemoryNode {
  readonly machine: string;
  readonly address: string;
  /** The port for clients with which servers start. */
  readonly port: number;
  /** Those of the next start. @internal */
  extensions: readonly Extension[];
  readonly #edited: Record<string, string> = {};
  readonly #parts: MemoryNodeParts;
  /** What is on the machine's disk. It outlives the servers. */
  readonly disk: MemoryDisk = newDisk();
  #unixStartMs: number;
  #process: VirtualProcess | null = null;
  #files: MemoryFiles | null = null;
  #server: Server | null = null;

  constructor(parts: MemoryNodeParts) {
    this.#parts = parts;
    this.extensions = parts.extensions ?? [];
    this.machine = parts.machine;
    this.address = parts.address;
    this.port = Number(parts.directives.port);
    this.#unixStartMs = parts.unixStartMs;
  }

  get isRunning(): boolean {
    return this.#process !== null;
  }

  /** The server that runs now. Throws if none does. */
  get server(): Server {
    if (this.#server === null) throw new Error(`no server runs on ${this.address}`);
    return this.#server;
  }

  /** Whether a server runs that does not stand still. */
  get isAnswering(): boolean {
    return this.#process !== null && !this.#process.isPaused;
  }

  /** Changes directives for the next start, as an edit of its configuration file would. */
  configure(directives: Readonly<Record<string, string>>): void {
    Object.assign(this.#edited, directives);
  }

  /** Takes back what {@link configure} has given a directive. @internal */
  unconfigure(name: string): void {
    delete this.#edited[name];
  }

  /** Starts a server with what is on the machine's disk. */
  start(done: (error: StartError | null) => void = () => undefined): void {
    if (this.isRunning) throw new Error(`a server runs on ${this.address} already`);
    const { time, network, random, address, log } = this.#parts;
    const started = new VirtualProcess(time, this.#unixStartMs);
    started.machine = this.machine;
    const host = new MemoryHost({ process: started, network, address, disk: this.disk, random });
    const server = new Server({
      host,
      config: this.#config(),
      log: logOf(log),
      onShutdown: () => this.kill(),
    });
    this.#process = started;
    this.#files = host.files;
    this.#server = server;
    started.soon(() => {
      server.start((error) => {
        if (error !== null) this.kill();
        done(error);
      });
    });
  }

  #config(): Config {
    const config = new ServerConfig();
    for (const [name, value] of Object.entries({ ...this.#parts.directives, ...this.#edited })) {
      const directive = findDirective(name);
      if (directive === undefined) throw new Error(`there is no directive ${name}`);
      config.load(directive, [value]);
    }
    for (const extension of this.extensions) config.addExtension(extension);
    return config;
  }

  /** Ends the server as `kill -9` does. What is on the disk stays. */
  kill(): void {
    const ended = this.#process;
    if (ended === null) return;
    ended.end();
    this.#parts.network.processEnded(ended, this.address, true);
    this.#files?.processEnded();
    this.#process = null;
    this.#server = null;
  }

  /** Unix time by the wall clock of the machine, in milliseconds. */
  get wallMs(): number {
    return this.#unixStartMs + this.#parts.time.nowMs;
  }

  /** Moves the wall clock of the machine. Keys expire by it; the cluster's rules do not follow it. */
  moveClock(byMs: number): void {
    this.#unixStartMs += byMs;
    if (this.#process !== null) this.#process.unixStartMs = this.#unixStartMs;
  }

  /** Moves all clocks of the machine forward, as if it had been asleep for so long. */
  leap(byMs: number): void {
    this.#unixStartMs += byMs;
    this.#process?.leap(byMs);
  }

  /** Has the server stand still, as SIGSTOP does. */
  pause(): void {
    this.#process?.pause();
  }

  resume(): void {
    this.#process?.resume();
  }
}

function logOf(write: (line: string) => void): Log {
  return { debug: () => undefined, verbose: () => undefined, notice: write, warning: write };
}
