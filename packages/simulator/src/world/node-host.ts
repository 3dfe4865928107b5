// What the server of a simulated node gets from its machine: a process with a clock, and files.

import {
  MemoryFiles,
  newDisk,
  UNIX_START_MS,
  VirtualProcess,
  type VirtualTime,
} from '@slotmesh/memory-host';
import type { ByteSource, FileFailure, HostTime, Timer } from '@slotmesh/server';
import type { NodeDisk } from '../disk/node-disk.ts';
import { NODES_FILE, type SimNode } from './contract.ts';

/** Unix time is right when it starts, except for the offset of the machine's clock. From then on it goes at the clock's own rate. */
export class NodeProcess extends VirtualProcess {
  readonly node: SimNode;
  readonly #startMs: number;
  /** The virtual time that its clocks have reached by work. */
  #workedUntilMs = 0;

  constructor(time: VirtualTime, node: SimNode) {
    super(time, UNIX_START_MS, node.clock.rate);
    this.node = node;
    this.#startMs = time.nowMs;
  }

  /** Moves its clocks ahead of virtual time. Returns by how much they are ahead. */
  work(forMs: number): number {
    this.#workedUntilMs = this.time.nowMs + this.#aheadMs + forMs;
    return this.#aheadMs;
  }

  get #aheadMs(): number {
    return Math.max(0, this.#workedUntilMs - this.time.nowMs);
  }

  override monotonicMs(): number {
    return super.monotonicMs() + this.#aheadMs * this.clockRate;
  }

  override wallMs(): number {
    const { rate, wallOffsetMs } = this.node.clock;
    const sinceStartMs = (this.time.nowMs + this.#aheadMs - this.#startMs) * rate;
    return Math.floor(UNIX_START_MS + this.#startMs + wallOffsetMs + sinceStartMs);
  }

  override after(delayMs: number, task: () => void): Timer {
    return super.after(delayMs + (this.node.clock.lateMs?.() ?? 0), task);
  }
}

/** For work in slices that takes time: each look at the clock ends a slice, and the next slice follows a millisecond later. */
export class SliceTime implements HostTime {
  readonly #program: NodeProcess;
  #looks = 0;

  constructor(program: NodeProcess) {
    this.#program = program;
  }

  wallMs(): number {
    return this.#program.wallMs();
  }

  monotonicMs(): number {
    return ++this.#looks;
  }

  cpuMs(): number {
    return this.monotonicMs();
  }

  soon(task: () => void): void {
    this.#program.after(1, task);
  }

  after(delayMs: number, task: () => void): Timer {
    return this.#program.after(delayMs, task);
  }
}

export interface NodeFilesParts {
  readonly disk: NodeDisk;
  readonly dataDisk: NodeDisk;
  /** The process that uses the files. */
  readonly time: HostTime;
  /** Called as soon as this is certainly the content of nodes.conf. */
  readonly saved: (bytes: Uint8Array) => void;
}

/** nodes.conf has a disk of its own, which faults strike. All other files are on a second one. */
export class NodeFiles extends MemoryFiles {
  readonly #parts: NodeFilesParts;

  constructor(parts: NodeFilesParts) {
    super(newDisk(), parts.time);
    this.#parts = parts;
  }

  #diskOf(path: string): NodeDisk {
    return path === NODES_FILE ? this.#parts.disk : this.#parts.dataDisk;
  }

  /** A disk has one folder. */
  override resolve(_directory: string, path: string): string {
    return path.slice(path.lastIndexOf('/') + 1);
  }

  override read(path: string): Uint8Array | null {
    return this.#diskOf(path).read(path);
  }

  override replace(
    path: string,
    content: Uint8Array | ByteSource,
    done: (failure: FileFailure | null) => void,
  ): void {
    const { time, saved } = this.#parts;
    if (content instanceof Uint8Array) {
      this.#diskOf(path).replace(path, content, (failure) => {
        if (failure === null && path === NODES_FILE) saved(content);
        time.soon(() => done(failure));
      });
      return;
    }
    // The pieces are collected in memory first.
    const whole = new MemoryFiles(newDisk(), time);
    whole.replace(path, content, (failure) => {
      if (failure !== null) done(failure);
      else this.replace(path, whole.read(path) as Uint8Array, done);
    });
  }

  override replaceNow(path: string, content: Uint8Array): void {
    this.#diskOf(path).files.put(path, content);
  }
}
