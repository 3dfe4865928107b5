// A disk that is as slow, or as broken, as a test wants it to be.

import { type MemoryDisk, MemoryFiles, newDisk } from '@slotmesh/memory-host';
import type { FileFailure, HostFiles, HostTime } from '../../src/runtime/host.ts';

export const DISK_FULL: FileFailure = { code: 'ENOSPC', step: 'write' };

export class ControlledFiles extends MemoryFiles {
  readonly disk: MemoryDisk;
  /** Why files cannot be replaced; null: they can. */
  failure: FileFailure | null = null;
  /** Replacements wait for {@link release}. */
  isHeld = false;
  /** Replacements that were asked for. */
  writes = 0;
  /** Replacements that are under way. */
  underWay = 0;
  readonly #time: HostTime;
  readonly #held: (() => void)[] = [];

  constructor(time: HostTime, disk: MemoryDisk = newDisk()) {
    super(disk, time);
    this.disk = disk;
    this.#time = time;
  }

  override replace(...[path, content, done, options]: Parameters<HostFiles['replace']>): void {
    this.writes++;
    this.underWay++;
    const finish = (failure: FileFailure | null): void => {
      this.underWay--;
      done(failure);
    };
    const write = (): void => {
      const { failure } = this;
      if (failure === null) super.replace(path, content, finish, options);
      else this.#time.soon(() => finish(failure));
    };
    if (this.isHeld) this.#held.push(write);
    else write();
  }

  /** Goes on with the replacements that wait. */
  release(): void {
    for (const write of this.#held.splice(0)) write();
  }

  text(path: string): string {
    return new TextDecoder().decode(this.disk.files.get(path));
  }
}
