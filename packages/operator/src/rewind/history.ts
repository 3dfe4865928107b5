// Reads the history of one node: its states in their order, and the files that have the data of one of them.

import { AofReader, type FileReport } from '@slotmesh/aof';
import { NOTE_MARKS, timeOfMark } from '@slotmesh/slot-migration/internal';
import type { Task } from '../import/tasks.ts';
import { isAmidImport } from './base-head.ts';
import { ForkWatch } from './given-up.ts';
import type { NodeFiles } from './node-files.ts';
import type { LoggedData } from './ports.ts';
import { type State, StateFinder } from './states.ts';
import { type Position, Timeline } from './timeline.ts';

export interface Scan {
  /** Only generations that can have one of these times are read, and those with a jump or a rewind. Null reads all. */
  readonly timesMs: readonly number[] | null;
  /** Returns whether the data of that state may be needed, so that its download stays. */
  visit(position: Position): boolean;
}

/** Visits the states of a node. A base that is an RDB file is not read. */
export function* scanHistory(files: NodeFiles, { timesMs, visit }: Scan): Task<Timeline> {
  const timeline = new Timeline();
  const needed = new Set<number>();
  const isWanted: boolean[] = [];
  for (const generation of files.generations.keys()) {
    const range = timesMs && (yield* steadyRangeOf(files, generation));
    isWanted.push(!range || timesMs.some((ms) => range.fromMs <= ms && ms <= range.toMs));
  }
  const take = (state: State): void => {
    if (visit(timeline.take(state))) needed.add(state.place.generation);
  };
  for (let generation = 0; generation < isWanted.length; ) {
    const finder = new StateFinder(take, new ForkWatch(files.present));
    const walk: Walk = { finder, last: null };
    const first = generation;
    // From a base on, and through later generations up to a gap or damage.
    for (let outcome = 'read'; outcome === 'read' && isWanted[generation]; generation++) {
      outcome = yield* readGeneration(files, generation, walk);
      if (outcome === 'gap' && generation > first) break;
      const { base, incrementals } = files.generations[generation];
      if (!needed.has(generation))
        for (const file of [base, ...incrementals]) if (file) files.forget(file);
      const isAtEnd = outcome === 'read' && generation === isWanted.length - 1;
      if (
        isAtEnd &&
        files.slots !== null &&
        files.listing.isComplete &&
        walk.last?.problem === null
      )
        finder.end(files.listing.nowMs, files.slots);
    }
    if (generation === first) generation++;
  }
  return timeline;
}

/** The times that a generation can have, if its base and the next one prove that it has neither a jump of the clock nor a rewind. */
function* steadyRangeOf(
  files: NodeFiles,
  generation: number,
): Task<{ fromMs: number; toMs: number } | null> {
  if (generation === files.generations.length - 1) return null;
  const [head, next] = [yield* files.headOf(generation), yield* files.headOf(generation + 1)];
  if (head === null || next === null) return null;
  const [[from, , since], [to, , nextSince]] = [head, next].map(({ note }) => note.split(' '));
  const isSteady = timeOfMark(since, NOTE_MARKS.steadySince) !== null && since === nextSince;
  if (!isSteady || head.importRecord !== next.importRecord || isAmidImport(next)) return null;
  return { fromMs: Number(from), toMs: Math.max(Number(to), next.timeMs) };
}

interface Walk {
  readonly finder: StateFinder;
  /** The last file that was read. Null before the first. */
  last: FileReport | null;
}

const continues = (previous: FileReport | null, report: FileReport): boolean =>
  previous === null || previous.isBase || report.previousBytes === previous.goodBytes;

/** `gap`: the generation does not continue the walk. */
function* readGeneration(
  files: NodeFiles,
  generation: number,
  walk: Walk,
): Task<'read' | 'gap' | 'damage'> {
  const { base, incrementals } = files.generations[generation];
  const { finder } = walk;
  const list = [...incrementals];
  if (walk.last === null) {
    if (base === null || files.sizeOf(base.name) === null) return 'damage';
    const head = yield* files.headOf(generation);
    if (head === null) list.unshift(base);
    else finder.takeBase(head);
  }
  for (const file of list) {
    const report = yield* files.fetchChecked(file, generation);
    if (!continues(walk.last, report)) return file === list[0] ? 'gap' : 'damage';
    walk.last = report;
    finder.beginFile(generation, file, report.isBase);
    const reader = new AofReader();
    for (const chunk of files.read(file.name, 0, report.goodBytes)) {
      reader.push(chunk);
      for (let entry = reader.next(); entry !== null; entry = reader.next()) {
        if (entry === 'command') finder.command(reader);
        else finder.comment(reader);
      }
    }
    if (report.problem !== null && report.problem.kind !== 'tail') return 'damage';
  }
  return list.length > 0 ? 'read' : 'gap';
}

/** The data of a shard at one point, in the files of a node. */
export interface Found extends Pick<State, 'slots' | 'isGuess'> {
  readonly files: NodeFiles;
  /** The files that it needs. */
  readonly names: readonly string[];
  readonly data: Omit<LoggedData, 'databases'>;
  /** The name of its position. Null if the time alone finds it. */
  readonly position: string | null;
}

/** The newest sound base that leads to a state has the fewest commands behind it. Null if there is none. */
export function* dataOf(
  files: NodeFiles,
  state: State,
  position: string | null,
): Task<Found | null> {
  const { place, slots, isGuess } = state;
  const chain: FileReport[] = [];
  for (let generation = place.generation; generation >= 0; generation--) {
    const { base, incrementals } = files.generations[generation];
    const count =
      generation === place.generation ? incrementals.indexOf(place.file) + 1 : undefined;
    for (const file of incrementals.slice(0, count).reverse()) {
      const report = yield* files.fetchChecked(file, generation);
      const isSound = report.problem === null || report.problem.kind === 'tail';
      if (chain.length > 0 && !(isSound && continues(report, chain[0]))) return null;
      chain.unshift(report);
    }
    if (base === null || files.sizeOf(base.name) === null) continue;
    const isRdb = (yield* files.headOf(generation)) !== null;
    const report = yield* files.fetchChecked(base, generation);
    if (report.problem !== null) continue;
    const read = ({ name, goodBytes }: FileReport): Iterable<Uint8Array> =>
      files.read(name, 0, name === place.file.name ? place.byte : goodBytes);
    const data = {
      snapshot: isRdb ? files.read(base.name, 0, report.sizeBytes) : null,
      commands: (isRdb ? chain : [report, ...chain]).map(read),
    };
    return {
      files,
      slots,
      isGuess,
      position,
      data,
      names: [report, ...chain].map(({ name }) => name),
    };
  }
  return null;
}
