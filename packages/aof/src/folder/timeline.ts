// The files of a folder in the order of time. A generation is a base with the incremental files that continue it. Each rewrite begins
// a new one, and the older ones are history.
//
// A generation follows the previous one without a gap if its first incremental file records the size of the last one before it. It
// does not after a full synchronization, or after the file was off.

import type { AofFile, Manifest } from '../manifest.ts';
import {
  type AofFiles,
  type FileReport,
  isOldStyle,
  type ListedFile,
  missingFile,
  reportOn,
} from './file-report.ts';
import { earliestTimeOf, type Moment, momentsOf } from './moments.ts';

/** A base with the incremental files that continue it. */
export interface Generation {
  /** Only the newest generation may lack it: its data begin empty. */
  readonly base: AofFile | null;
  readonly incrementals: readonly AofFile[];
}

/** A moment, and the file that has it. */
export interface Place extends Moment {
  readonly generation: number;
  readonly file: FileReport;
}

/**
 * Why a walk has no more places. `unknownGap`: the next generation is that of another server, whose files do not record gaps.
 * `generation` is the last one that the walk has entered.
 */
export type WalkEnd = { readonly generation: number } & (
  | { readonly kind: 'end' | 'gap' | 'unknownGap' }
  | { readonly kind: 'damage'; readonly file: FileReport }
);

/** In the history, each base is listed behind its incremental files, and the newest generation first. Redis does the same. */
export function generationsOf({ base, incrementals, history }: Manifest): Generation[] {
  const generations: Generation[] = [{ base, incrementals }];
  const files: AofFile[] = [];
  for (const file of history) {
    if (file.name.endsWith('.incr.aof')) files.push(file);
    else {
      const sorted = files.splice(0).sort((a, b) => a.sequence - b.sequence);
      generations.push({ base: file, incrementals: sorted });
    }
  }
  return generations.reverse();
}

/** Generations are numbered from the oldest one. Files are read when they are needed. */
export class Timeline {
  readonly newest: number;
  readonly #generations: readonly Generation[];
  readonly #files: AofFiles;
  readonly #reports = new Map<AofFile, FileReport>();

  constructor(manifest: Manifest, files: AofFiles) {
    this.#generations = generationsOf(manifest);
    this.#files = files;
    this.newest = this.#generations.length - 1;
  }

  /** No place of a generation is earlier. */
  earliestTimeMs(generation: number): number {
    const { base } = this.#generations[generation];
    return base === null ? 0 : earliestTimeOf(base.name, this.#files);
  }

  base(generation: number): FileReport | null {
    const { base } = this.#generations[generation];
    return base && this.#report(base, generation);
  }

  /** The base, if it cannot be used. A part of a base has the data of no moment, but a part of an old single file has. */
  brokenBase(generation: number): FileReport | null {
    const base = this.base(generation);
    if (base === null || base.problem === null) return null;
    return isOldStyle(base) && base.goodBytes > 0 ? null : base;
  }

  /** The incremental files of a generation. A file that does not fit the one before it has that as its problem. */
  *incrementals(generation: number): Generator<FileReport> {
    let previous: FileReport | null = null;
    for (const file of this.#generations[generation].incrementals) {
      const report = this.#report(file, generation);
      const { previousBytes: expected } = report;
      if (previous?.problem === null && expected !== null && expected !== previous.goodBytes) {
        const message = `it continues a file of ${expected} bytes, but ${previous.name} ends at byte ${previous.goodBytes}`;
        const counts = { goodBytes: 0, commandCount: 0, uncheckedCount: 0 };
        yield { ...report, ...counts, problem: { kind: 'damage', position: 0, message } };
      } else yield report;
      previous = report;
    }
  }

  /** The files that a start from this generation would load, and a file that its base needs and the manifest lacks. */
  *files(generation: number): Generator<FileReport> {
    const base = this.base(generation);
    if (base !== null) yield base;
    const sequence = base?.nextSequence ?? null;
    const listed = this.#generations[generation].incrementals.at(0)?.sequence;
    if (base !== null && sequence !== null && sequence !== listed) {
      const name = `${base.name.replace(/\.\d+\.base\.\w+$/, '')}.${sequence}.incr.aof`;
      const file = { name, sequence, isBase: false, isHistory: base.isHistory, isLast: false };
      yield missingFile(file, `it continues ${base.name}, but the manifest does not list it`);
    }
    yield* this.incrementals(generation);
  }

  #report(file: AofFile, generation: number): FileReport {
    const { base, incrementals } = this.#generations[generation];
    const listed: ListedFile = {
      ...file,
      isBase: file === base,
      isHistory: generation !== this.newest,
      isLast: file === (incrementals.at(-1) ?? base),
    };
    const report = this.#reports.get(file) ?? reportOn(listed, this.#files);
    this.#reports.set(file, report);
    return report;
  }

  /** The places from the base of a generation on, and through later generations up to a gap. That base must not be broken. */
  *walk(first: number): Generator<Place, WalkEnd> {
    let last: FileReport | null = null;
    for (let generation = first; ; generation++) {
      const files = generation === first ? this.files(generation) : this.incrementals(generation);
      for (const file of files) {
        for (const moment of momentsOf(file, this.#files)) yield { ...moment, generation, file };
        const { problem } = file;
        if (problem !== null && problem.kind !== 'tail')
          return { kind: 'damage', generation, file };
        last = file;
      }
      if (generation === this.newest) return { kind: 'end', generation };
      const [next] = this.incrementals(generation + 1);
      if (next === undefined || next.previousBytes !== last?.goodBytes) {
        return { kind: next?.isSealed === false ? 'unknownGap' : 'gap', generation };
      }
    }
  }

  /** Walks that cover all places that can be restored, the oldest first. `visit` gets null at the end of each. */
  visitAll(visit: (place: Place | null) => void): WalkEnd | null {
    let end: WalkEnd | null = null;
    for (let generation = 0; generation <= this.newest; generation++) {
      if (this.brokenBase(generation) !== null) continue;
      const walk = this.walk(generation);
      let step = walk.next();
      for (; !step.done; step = walk.next()) visit(step.value);
      visit(null);
      end = step.value;
      generation = end.generation;
    }
    return end;
  }

  /** The files that have the data of a place, from the newest base that can be used. The last one is the file of that place. */
  filesUpTo(place: Place): FileReport[] {
    let first = place.generation;
    while (this.brokenBase(first) !== null) first--;
    const chain: FileReport[] = [];
    for (let generation = first; generation <= place.generation; generation++) {
      const files = generation === first ? this.files(generation) : this.incrementals(generation);
      for (const file of files) {
        chain.push(file);
        if (generation === place.generation && file.name === place.file.name) return chain;
      }
    }
    return chain;
  }
}
