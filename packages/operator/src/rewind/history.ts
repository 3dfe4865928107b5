// Reads the history of one node: the place that has the data of a time, or all times that it has.

import { type AofFile, AofReader, type FileReport } from '@slotmesh/aof';
import { reportOn } from '@slotmesh/aof/internal';
import type { Task } from '../import/tasks.ts';
import { HEAD_BYTES, readBaseHead } from './base-head.ts';
import { ForkWatch } from './given-up.ts';
import type { NodeFiles } from './node-files.ts';
import type { LoggedData } from './ports.ts';
import { type State, StateFinder, type StateVisitor } from './states.ts';

interface Walk {
  /** The files with commands that were read, in their order. */
  readonly reports: readonly FileReport[];
  /** The base if it is an RDB file. It has not been read. */
  readonly rdb: AofFile | null;
  /** The last generation that was read to its end, or else the first one. */
  readonly last: number;
}

interface WalkOptions {
  readonly visitor: StateVisitor;
  /** Gets the time that the walk has reached, at the start and after each chunk. */
  readonly isOver: (reachedMs: number) => boolean;
  readonly keepsFiles: boolean;
}

/** From the base of a generation on, and through later generations up to a gap or damage. */
function* walk(
  files: NodeFiles,
  first: number,
  { visitor, isOver, keepsFiles }: WalkOptions,
): Task<Walk> {
  const { generations, listing, slots } = files;
  const { base } = generations[first];
  const reports: FileReport[] = [];
  const finder = new StateFinder(visitor, new ForkWatch(files.present));
  if (base === null || files.sizeOf(base.name) === null) return { reports, rdb: null, last: first };
  yield* files.fetch(base, HEAD_BYTES);
  const head = readBaseHead(
    files.read(base.name, 0, Math.min(HEAD_BYTES, files.sizeOf(base.name) ?? 0)),
  );
  if (head !== null) finder.takeBase(head);
  const ended = (last: number): Walk => ({
    reports,
    rdb: head && base,
    last: Math.max(first, last),
  });
  for (let generation = first; generation < generations.length; generation++) {
    const { incrementals } = generations[generation];
    for (const file of generation === first && head === null
      ? [base, ...incrementals]
      : incrementals) {
      if (isOver(finder.timeMs)) return ended(generation - 1);
      yield* files.fetch(file);
      const isLast = file === incrementals.at(-1);
      const report = reportOn({ ...file, isBase: file === base, isHistory: false, isLast }, files);
      const previous = reports.at(-1);
      const isContinued =
        previous === undefined || previous.isBase || report.previousBytes === previous.goodBytes;
      if (!isContinued) return ended(generation - 1);
      finder.beginFile(reports.push(report) - 1, report.isBase);
      const isRead = readCommands(files, report, finder, isOver);
      if (!keepsFiles) files.forget(file);
      if (!isRead || (report.problem !== null && report.problem.kind !== 'tail'))
        return ended(generation);
    }
  }
  if (slots !== null && listing.isComplete && reports.at(-1)?.problem === null)
    finder.end(listing.nowMs, slots);
  return ended(generations.length - 1);
}

/** False if it has ended early. */
function readCommands(
  files: NodeFiles,
  { name, goodBytes }: FileReport,
  finder: StateFinder,
  isOver: WalkOptions['isOver'],
): boolean {
  const reader = new AofReader();
  for (const chunk of files.read(name, 0, goodBytes)) {
    reader.push(chunk);
    for (let entry = reader.next(); entry !== null; entry = reader.next()) {
      if (entry === 'command') finder.command(reader);
      else finder.comment(reader);
    }
    if (isOver(finder.timeMs)) return false;
  }
  return true;
}

/** The data of a shard at one time, in the files of a node. */
export interface Found extends Pick<State, 'slots' | 'isGuess'> {
  readonly files: NodeFiles;
  /** The files that it needs. */
  readonly names: readonly string[];
  readonly data: Omit<LoggedData, 'databases'>;
}

/** The newest base that leads to that time has the fewest commands behind it. Null if the node lacks that time. */
export function* findTime(files: NodeFiles, timeMs: number): Task<Found | null> {
  for (let first = files.generations.length - 1; first >= 0; first--) {
    const found: State[] = [];
    const state = (one: State): void => {
      if (found.length === 0 && one.fromMs <= timeMs && timeMs < one.toMs) found.push(one);
    };
    const isOver = (reachedMs: number): boolean =>
      found.length > 0 || (reachedMs > timeMs && Number.isFinite(reachedMs));
    const { reports, rdb } = yield* walk(files, first, {
      visitor: { state },
      isOver,
      keepsFiles: true,
    });
    if (found.length === 0) continue;
    const [{ place, slots, isGuess }] = found;
    if (rdb !== null) yield* files.fetch(rdb);
    const base = rdb && reportOn({ ...rdb, isBase: true, isHistory: false, isLast: false }, files);
    if (base?.problem) continue;
    const used = reports.slice(0, place.file + 1);
    const commands = used.map(({ name, goodBytes }, i) =>
      files.read(name, 0, i === place.file ? place.position : goodBytes),
    );
    const snapshot = base && files.read(base.name, 0, base.sizeBytes);
    const names = [...(base ? [base] : []), ...used].map(({ name }) => name);
    return { files, slots, isGuess, names, data: { snapshot, commands } };
  }
  return null;
}

/** Visits all states and events. A base that is an RDB file is not read. */
export function* visitHistory(files: NodeFiles, visitor: StateVisitor): Task<void> {
  const options = { visitor, isOver: () => false, keepsFiles: false };
  for (let first = 0; first < files.generations.length; first++) {
    first = (yield* walk(files, first, options)).last;
  }
}
