// What the server of a simulated node gets from its machine: a process with a clock, and files.

import {
  MemoryFiles,
  newDisk,
  UNIX_START_MS,
  VirtualProcess,
  type VirtualTime,
} from '@slotmesh/memory-host';
import type {
  ByteSource,
  FileFailure,
  FileReader,
  HostTime,
  TemporaryFile,
  Timer,
} from '@slotmesh/server';
import { DiskFolders, type MainThread } from '../disk/disk-folders.ts';
import type { NodeDisk } from '../disk/node-disk.ts';
import type { VirtualDisk } from '../disk/virtual-disk.ts';
import { NODES_FILE, type SimNode } from './contract.ts';
import { SECRET_FILE } from './directives.ts';
import type { SlowWork } from './slow-work.ts';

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
    const { clock } = this.node;
    const lateMs = clock.lateMs?.() ?? 0;
    if (lateMs > 0) clock.lateUntilMs = Math.max(clock.lateUntilMs ?? 0, this.time.nowMs + lateMs);
    return super.after(delayMs + lateMs, task);
  }
}

/** For work in slices that takes time: each look at the clock ends a slice, and the next slice follows a millisecond later. */
export function sliceTime(program: HostTime): HostTime {
  let looks = 0;
  return {
    wallMs: () => program.wallMs(),
    monotonicMs: () => ++looks,
    cpuMs: () => ++looks,
    soon: (task) => void program.after(1, task),
    after: (delayMs, task) => program.after(delayMs, task),
  };
}

export const DATA_FILE = 'dump.rdb';

export interface NodeFilesParts {
  readonly disk: NodeDisk;
  readonly dataDisk: NodeDisk;
  readonly appendDisk: VirtualDisk;
  /** The content of the secret file, which no fault strikes. */
  readonly secrets?: () => string;
  /** The process that uses the files. */
  readonly time: HostTime;
  readonly slowWork?: SlowWork | null;
  readonly thread?: MainThread | null;
  /** Called as soon as this is certainly the content of nodes.conf. */
  readonly saved: (bytes: Uint8Array) => void;
}

/** A real folder has the RDB file beside the others, so a rename has to work across the disks. */
class NodeFolders extends DiskFolders {
  readonly #dataDisk: NodeDisk;

  constructor({ appendDisk, dataDisk, time, thread }: NodeFilesParts) {
    super(appendDisk, time, thread);
    this.#dataDisk = dataDisk;
  }

  override move(from: string, to: string, done: (failure: FileFailure | null) => void): void {
    const content = from === DATA_FILE ? this.#dataDisk.read(from) : null;
    if (content === null) {
      super.move(from, to, done);
      return;
    }
    this.replace(to, content, (failure) => {
      if (failure === null) this.#dataDisk.files.put(from, null);
      done(failure);
    });
  }
}

/** nodes.conf has a disk of its own, which faults strike. The RDB file is on a second one, and all other files are on a third. */
export class NodeFiles extends MemoryFiles {
  override readonly folders: DiskFolders;
  readonly #parts: NodeFilesParts;

  constructor(parts: NodeFilesParts) {
    super(newDisk(), parts.time);
    this.#parts = parts;
    this.folders = new NodeFolders(parts);
  }

  /** Null for the third disk. */
  #diskOf(path: string): NodeDisk | null {
    if (path === NODES_FILE) return this.#parts.disk;
    return path === DATA_FILE ? this.#parts.dataDisk : null;
  }

  /** The server's directory is the root, and paths have no leading slash. */
  override resolve(directory: string, path: string): string {
    const parts = (path.startsWith('/') ? path : `${directory}/${path}`).split('/');
    return parts.filter((part) => part !== '' && part !== '.').join('/');
  }

  override read(path: string): Uint8Array | null {
    if (path === SECRET_FILE) return new TextEncoder().encode(this.#parts.secrets?.());
    return (this.#diskOf(path) ?? this.#parts.appendDisk).read(path);
  }

  override open(path: string): FileReader | null {
    const file = super.open(path);
    return (file && this.#parts.slowWork?.reading(file, path)) ?? file;
  }

  override temporary(): TemporaryFile {
    const file = super.temporary();
    const { slowWork } = this.#parts;
    const read = file.read.bind(file);
    if (slowWork) file.read = () => slowWork.loading(read());
    return file;
  }

  override removeLeftovers(path = ''): readonly string[] {
    return this.#diskOf(path) === null ? this.folders.removeLeftovers(path) : [];
  }

  override replace(
    path: string,
    content: Uint8Array | ByteSource,
    done: (failure: FileFailure | null) => void,
  ): void {
    const { time, saved } = this.#parts;
    const disk = this.#diskOf(path);
    if (disk === null) {
      this.folders.replace(path, content, done);
      return;
    }
    if (content instanceof Uint8Array) {
      disk.replace(path, content, (failure) => {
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
    (this.#diskOf(path)?.files ?? this.#parts.appendDisk).put(path, content);
  }
}
