// A disk of a node: a file system, and what it does wrong.

import type { SimulationOptions } from '../options.ts';
import type { Dice } from '../random.ts';
import { perform, removeLeftovers, replacing, unlessFailing } from './steps.ts';
import {
  type DiskFailure,
  type DiskFaults,
  type DiskOperation,
  type DiskOutcome,
  VirtualDisk,
} from './virtual-disk.ts';

/** Probabilities for each operation, from 0 to 1. */
export interface DiskFaultOptions {
  /** A sync fails with EIO. */
  readonly syncErrorChance: number;
  /** A sync reports success, and has made nothing durable. */
  readonly syncLostChance: number;
  /** Another operation fails with EIO. */
  readonly ioErrorChance: number;
  /** After an EIO, everything fails until the disk is healed. */
  readonly stickyChance: number;
  readonly shortWriteChance: number;
  /** A signal interrupts the operation, and it starts again. */
  readonly interruptedChance: number;
  /** An operation hangs for up to `stallMsMax`. */
  readonly stallChance: number;
  readonly stallMsMax: number;
}

export const SOUND_DISK: DiskFaultOptions = {
  ...{ syncErrorChance: 0, syncLostChance: 0, ioErrorChance: 0, stickyChance: 0 },
  ...{ shortWriteChance: 0, interruptedChance: 0, stallChance: 0, stallMsMax: 0 },
};

/** Which operations of a disk do not return. */
export type Hang = 'syncs' | 'all';

/** What a disk does wrong, decided for each operation by the disk's own random stream. */
export class RandomDiskFaults implements DiskFaults {
  options: DiskFaultOptions = SOUND_DISK;
  /** Every change fails with EROFS. */
  isReadOnly = false;
  /** Every operation fails with EIO. */
  isBroken = false;
  /** Called before each operation. Returns how much longer it takes, ms. */
  extraDelayMs: ((operation: DiskOperation) => number) | null = null;
  readonly #dice: Dice;
  readonly #latency: SimulationOptions['disk'];
  readonly #hangs = new Set<{ readonly scope: Hang }>();
  /** The operations that hang, oldest first. */
  readonly #hanging: (readonly [DiskOperation, () => void])[] = [];

  /** `latency`: how long a sync takes. Other operations take no time. */
  constructor(dice: Dice, latency: SimulationOptions['disk']) {
    this.#dice = dice;
    this.#latency = latency;
  }

  heal(): void {
    this.isReadOnly = false;
    this.isBroken = false;
    this.options = SOUND_DISK;
  }

  outcome(operation: DiskOperation): DiskOutcome {
    const { options } = this;
    if (this.isReadOnly && operation !== 'close') return 'EROFS';
    if (this.isBroken) return 'EIO';
    if (this.#happens(isSync(operation) ? options.syncErrorChance : options.ioErrorChance)) {
      if (this.#happens(options.stickyChance)) this.isBroken = true;
      return 'EIO';
    }
    if (isSync(operation) && this.#happens(options.syncLostChance)) return 'lost';
    return operation === 'write' && this.#happens(options.shortWriteChance) ? 'short' : 'ok';
  }

  delayMs(operation: DiskOperation): number {
    const { interruptedChance, stallChance, stallMsMax } = this.options;
    const { minMs, meanMs } = this.#latency;
    let delayMs = this.extraDelayMs?.(operation) ?? 0;
    do {
      if (isSync(operation)) delayMs += minMs + this.#dice.exponential(meanMs);
    } while (this.#happens(interruptedChance));
    return delayMs + (this.#happens(stallChance) ? this.#dice.below(stallMsMax + 1) : 0);
  }

  /** Operations do not return until the returned function is called. Healing does not end this. */
  hang(scope: Hang): () => void {
    const hang = { scope };
    this.#hangs.add(hang);
    return () => {
      this.#hangs.delete(hang);
      for (const [operation, resume] of this.#hanging.splice(0)) {
        if (!this.hangs(operation, resume)) resume();
      }
    };
  }

  get hangScopes(): Hang[] {
    return [...this.#hangs].map(({ scope }) => scope);
  }

  hangs(operation: DiskOperation, resume: () => void): boolean {
    if (this.#hangs.size === 0) return false;
    if (!isSync(operation) && !this.hangScopes.includes('all')) return false;
    this.#hanging.push([operation, resume]);
    return true;
  }

  /** Draws no number for what cannot happen. */
  #happens(chance: number): boolean {
    return chance > 0 && this.#dice.chance(chance);
  }
}

function isSync(operation: DiskOperation): boolean {
  return operation === 'sync' || operation === 'syncDirectory';
}

export interface NodeDiskParts {
  readonly dice: Dice;
  readonly latency: SimulationOptions['disk'];
  /** Calls a function after some virtual time. */
  readonly after: (delayMs: number, run: () => void) => void;
}

/** It outlives the processes of its node. */
export class NodeDisk {
  readonly files: VirtualDisk;
  readonly faults: RandomDiskFaults;
  /** A power failure may lose names of files, as on a file system without a journal. */
  losesNames = false;
  powerLossCount = 0;
  readonly #after: NodeDiskParts['after'];
  #replacements = 0;
  /** Continues the replacement that waits for the disk. */
  #resume: (() => void) | null = null;

  constructor({ dice, latency, after }: NodeDiskParts) {
    this.#after = after;
    this.faults = new RandomDiskFaults(dice, latency);
    this.files = new VirtualDisk(dice, this.faults);
  }

  /** Replaces a file; one at a time. `done` is called once, unless the process ends before. */
  replace(path: string, bytes: Uint8Array, done: (failure: DiskFailure | null) => void): void {
    const temporary = `${path}.tmp-${this.#replacements++}`;
    const wait = (operation: DiskOperation | null, next: () => void): void => {
      const delayMs = operation === null ? 0 : this.faults.delayMs(operation);
      const resume = (): void => {
        if (this.#resume !== resume) return;
        this.#resume = null;
        next();
      };
      this.#resume = resume;
      if (operation !== null && this.faults.hangs(operation, resume)) return;
      if (delayMs > 0) this.#after(delayMs, resume);
      else resume();
    };
    perform(replacing(this.files, { path, bytes, temporary, previous: `${path}.bak` }), wait, done);
  }

  /** What a process that starts now reads; null if there is no such file. Deletes what a crash has left beside the file. */
  read(path: string): Uint8Array | null {
    unlessFailing(() => removeLeftovers(this.files, path));
    return this.files.read(path);
  }

  /** What is in progress stays half done. */
  processEnded(): void {
    this.#resume = null;
  }

  powerLost(dice: Dice): void {
    this.processEnded();
    this.powerLossCount++;
    this.files.restore(this.files.crashImage(dice, this.losesNames));
  }

  /** From now on nothing fails, and what hangs goes on at once. What was lost stays lost. */
  heal(): void {
    this.faults.heal();
    this.files.capacityBytes = Number.POSITIVE_INFINITY;
    this.#resume?.();
  }

  /** From now on, only so many bytes more fit on the disk. */
  fill(freeBytes: number): void {
    this.files.capacityBytes = this.files.usedBytes + freeBytes;
  }
}
