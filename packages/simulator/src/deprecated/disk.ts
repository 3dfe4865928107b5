// The disk of a node outside of a world, with contents that are turned into bytes on demand.

import { NodeDisk as CurrentDisk } from '../disk/node-disk.ts';
import type { Dice } from '../random.ts';

/** @deprecated Pass bytes to `NodeDisk.replace`. */
export interface FileContent {
  bytes(): Uint8Array;
}

/** @deprecated Use the failure that `NodeDisk.replace` reports. */
export interface DiskError {
  readonly code: string;
  readonly step: string;
}

/** @deprecated Use the type `NodeDisk`. */
export interface Disk {
  replace(path: string, content: FileContent, done: (error: DiskError | null) => void): void;
  read(path: string): Uint8Array | null;
  processEnded(): void;
  powerLost(dice: Dice): void;
  remove(path: string): void;
  heal(): void;
}

/** @deprecated Use `SimulationOptions.disk`: each node of a world makes its own disk. */
export interface DiskParts {
  readonly dice: Dice;
  readonly latencyMs: { readonly min: number; readonly mean: number };
  readonly after: (delayMs: number, run: () => void) => void;
}

/** @deprecated Use `SimNode.disk`: each node of a world makes its own disk. */
export type DiskFactory = (parts: DiskParts) => CurrentDisk;

class StandaloneDisk extends CurrentDisk {
  constructor({ dice, latencyMs, after }: DiskParts) {
    super({ dice, after, latency: { minMs: latencyMs.min, meanMs: latencyMs.mean } });
  }

  override replace(
    path: string,
    content: FileContent | Uint8Array,
    done: Parameters<CurrentDisk['replace']>[2],
  ): void {
    super.replace(path, content instanceof Uint8Array ? content : content.bytes(), done);
  }

  remove(path: string): void {
    this.files.put(path, null);
  }
}

/** The disk of a node. It outlives the node's processes. */
export type NodeDisk = CurrentDisk;
/** @deprecated Use `SimNode.disk`: each node of a world makes its own disk. */
export const NodeDisk: new (parts: DiskParts) => CurrentDisk & Disk = StandaloneDisk;

/** @deprecated Use `SimNode.disk`: each node of a world makes its own disk. */
export function nodeDisk(parts: DiskParts): CurrentDisk & Disk {
  return new StandaloneDisk(parts);
}
