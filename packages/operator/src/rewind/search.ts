// Finds the position that a point means in the history of one node. It never guesses: if several data fit, it returns them all.
//
// A name means one position, and so does the time that undoes a rewind. Any other time means the state in which the shard's clock
// showed it. That is ambiguous if the clock showed it twice or skipped it, or if there is evidence that the clock was wrong then.

import { CLOCK_JUMP_MS_MIN } from '@slotmesh/slot-migration/internal';
import type { Task } from '../import/tasks.ts';
import { scanHistory } from './history.ts';
import type { NodeFiles } from './node-files.ts';
import type { Point } from './point.ts';
import type { State } from './states.ts';
import { timeText } from './time-text.ts';
import { type Jump, noteMsOf, type Position, type Timeline } from './timeline.ts';

/** A clock that jumps all the time would give a list that nobody reads. */
const OTHER_TIMES_MAX = 8;

/** What the operator has asked for. */
export interface Goal extends Point {
  /** `atMs` comes from a time such as `10m`. */
  readonly isRelative?: boolean | undefined;
}

export interface Query extends Goal {
  /** The unfinished rewind, if there is one. */
  readonly running: { readonly id: string; readonly undoMs: number } | null;
  /** How far the clock of the shard's primary is now ahead of most nodes, and of the clock that a relative time counts from. */
  readonly aheadOfMostMs: number;
  readonly aheadOfStartMs: number;
}

export interface Choice {
  readonly state: State;
  readonly name: string;
  /** Why it may be meant. */
  readonly reason: string;
}

/** `needsName`: the time alone would not find it again. `isShown`: the clock has shown that time. */
export type Answer =
  | { readonly kind: 'none' }
  | { readonly kind: 'named'; readonly state: State; readonly name: string }
  | {
      readonly kind: 'one';
      readonly choice: Choice;
      readonly needsName: boolean;
      readonly isShown: boolean;
    }
  | { readonly kind: 'ambiguous'; readonly choices: readonly Choice[]; readonly isShown: boolean };

const has = ({ fromMs, toMs }: State, atMs: number): boolean => fromMs <= atMs && atMs < toMs;
/** Writes that came long after their note count from their arrival. But a primary whose clock was behind has written them at that note. */
const mayHave = ({ noteMs, toMs, isGuess }: State, atMs: number): boolean =>
  !isGuess && noteMs < atMs && atMs < toMs;
const sizeOf = ({ fromMs, toMs }: Jump): number => toMs - fromMs;
const jumpText = ({ fromMs, toMs }: Jump): string =>
  `jumped from ${timeText(fromMs)} to ${timeText(toMs)}`;

function isSameData(a: State, b: State): boolean {
  return a.place.file === b.place.file && a.place.byte === b.place.byte && a.slots.equals(b.slots);
}

/** Without a jump, states overlap only where the node has got a snapshot. The later one counts, unless the other precedes a flush. */
function onePerStretch(positions: readonly Position[]): Position[] {
  const chosen = new Map<number, Position>();
  for (const position of positions) {
    const known = chosen.get(position.jumpCount);
    const isKept = known?.state.ending === 'flush' || (known && position.state.slots.count === 0);
    if (!isKept) chosen.set(position.jumpCount, position);
  }
  return [...chosen.values()];
}

export function* search(files: NodeFiles, query: Query): Task<Answer> {
  const { atMs, positions = [], running } = query;
  const notesMs = positions.map(noteMsOf);
  const [showing, unsure, noted, undoing]: Position[][] = [[], [], [], []];
  const timeline = yield* scanHistory(files, {
    timesMs: [atMs, ...notesMs],
    visit(position) {
      const { state } = position;
      const { fence, ending } = state;
      const undoMs = running !== null && fence?.id === running.id ? running.undoMs : fence?.undoMs;
      const [isUndo, isShown] = [undoMs === atMs && atMs > 0, has(state, atMs)];
      const isNoted = ending !== 'record' && notesMs.includes(state.noteMs);
      if (isUndo) undoing[0] = position;
      if (isShown) showing.push(position);
      else if (mayHave(state, atMs)) unsure.push(position);
      if (isNoted) noted.push(position);
      return isUndo || isShown || isNoted;
    },
  });
  const named = positions.flatMap((name): Answer[] => {
    const fitting = onePerStretch(noted.filter((one) => timeline.namesOf(one).includes(name)));
    return fitting.length === 1 ? [{ kind: 'named', state: fitting[0].state, name }] : [];
  });
  if (named.length > 0) return named[0];
  if (undoing.length > 0)
    return {
      kind: 'one',
      choice: shownChoice(timeline, undoing[0]),
      needsName: false,
      isShown: true,
    };
  // What the clocks do during a rewind must not change its goal.
  const isEarlier = ({ state }: Position): boolean =>
    running === null || state.fence?.id !== running.id;
  const shown = onePerStretch(showing.some(isEarlier) ? showing.filter(isEarlier) : showing);
  const jumpsAfter = (one: Position): Jump[] =>
    timeline.jumpsAfter(one).filter(({ position }) => isEarlier(position));
  const latest = shown.at(-1);
  if (latest === undefined) return yield* searchSkipped(files, timeline, atMs);
  // The time since then has passed on a steady clock, so an earlier state with the same time is longer ago.
  const isLatest = query.isRelative && !isJump(sumOf(jumpsAfter(latest)));
  const meant = isLatest ? [latest] : shown;
  const doubts = meant.flatMap((one) => doubtsAbout(one, jumpsAfter(one), query));
  const others = yield* choicesAt(files, doubts);
  const isApart = (one: Position): boolean =>
    isEarlier(one) && shown.every(({ jumpCount }) => jumpCount !== one.jumpCount);
  const fitting = [...meant, ...(isLatest ? [] : onePerStretch(unsure.filter(isApart)))];
  fitting.sort((a, b) => a.jumpCount - b.jumpCount);
  const choices = distinct([
    ...fitting.map((one) => shownChoice(timeline, one)),
    ...others.choices,
  ]);
  if (choices.length > 1 || others.isIncomplete)
    return { kind: 'ambiguous', choices, isShown: true };
  return { kind: 'one', choice: choices[0], needsName: meant.length < shown.length, isShown: true };
}

const isJump = (sizeMs: number): boolean => Math.abs(sizeMs) >= CLOCK_JUMP_MS_MIN;
const sumOf = (jumps: readonly Jump[]): number => jumps.reduce((sum, one) => sum + sizeOf(one), 0);

/** Another time that the clock may have shown at the moment that the operator means. */
interface Doubt {
  readonly atMs: number;
  readonly reason: string;
  /** It remains a doubt if the history lacks that time. */
  readonly isFirm: boolean;
}

function doubtsAbout({ state }: Position, later: readonly Jump[], query: Query): Doubt[] {
  const { atMs, isRelative, aheadOfMostMs, aheadOfStartMs } = query;
  const doubts: Doubt[] = [];
  const doubt = (byMs: number, reason: string, isFirm: boolean): void => {
    if (isJump(byMs) && !has(state, atMs + byMs))
      doubts.push({ atMs: atMs + byMs, reason, isFirm });
  };
  if (isRelative) {
    doubt(
      aheadOfStartMs - sumOf(later),
      'that long ago, counted across the jumps of the clock',
      true,
    );
    doubt(-aheadOfMostMs, 'that long ago by the clocks of most nodes', true);
    return doubts;
  }
  // The time of a write is as the clock showed it.
  if (atMs === state.noteMs) return doubts;
  // A pause between two notes can hide a jump ahead that no primary has measured. A later set-back may be its correction.
  for (const jump of later) {
    const backMs = -sizeOf(jump);
    const fits =
      state.ending === 'takeover'
        ? backMs <= state.toMs - state.fromMs
        : !jump.isMeasured && has(state, jump.toMs);
    // An unmeasured set-back may have been larger, so the pause may really have ended before this time.
    const mayBeLarger = !jump.isMeasured && isJump(backMs) && atMs < jump.toMs;
    const byMs = mayBeLarger ? Math.max(backMs, state.toMs - atMs) : backMs;
    if (backMs > 0 && fits && !isSameData(state, jump.position.state))
      doubt(byMs, `if the clock was ahead until it ${jumpText(jump)}`, true);
  }
  if (aheadOfMostMs !== 0)
    doubt(
      aheadOfMostMs - sumOf(later),
      'by the clocks of most nodes, from which the primary differs',
      false,
    );
  return doubts;
}

/** The clock has not shown that time, but may have jumped over it. */
function* searchSkipped(files: NodeFiles, timeline: Timeline, atMs: number): Task<Answer> {
  const jumps = timeline.jumps.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);
  if (jumps.length === 0) return { kind: 'none' };
  const others = yield* choicesAt(
    files,
    jumps.flatMap((jump) => [
      {
        atMs: atMs + sizeOf(jump),
        reason: `if the clock was right before it ${jumpText(jump)}`,
        isFirm: false,
      },
      {
        atMs: atMs - sizeOf(jump),
        reason: `if the clock was right after it ${jumpText(jump)}`,
        isFirm: false,
      },
    ]),
  );
  const atJumps = jumps.map((jump) =>
    choiceOf(timeline, jump.position, `when the clock ${jumpText(jump)}`),
  );
  const choices = distinct([...others.choices, ...atJumps]);
  if (choices.length > 1 || others.choices.length === 0)
    return { kind: 'ambiguous', choices, isShown: false };
  return { kind: 'one', choice: choices[0], needsName: false, isShown: false };
}

function* choicesAt(
  files: NodeFiles,
  all: readonly Doubt[],
): Task<{ choices: Choice[]; isIncomplete: boolean }> {
  if (all.length === 0) return { choices: [], isIncomplete: false };
  const doubts = all.slice(0, OTHER_TIMES_MAX);
  const found = doubts.map((): Position[] => []);
  const timeline = yield* scanHistory(files, {
    timesMs: doubts.map(({ atMs }) => atMs),
    visit(position) {
      for (const [i, { atMs }] of doubts.entries())
        if (has(position.state, atMs)) found[i].push(position);
      return false;
    },
  });
  return {
    choices: doubts.flatMap(({ atMs, reason }, i) =>
      onePerStretch(found[i]).map((one) =>
        choiceOf(timeline, one, `${reason}; it showed ${timeText(atMs)}`),
      ),
    ),
    isIncomplete:
      all.length > doubts.length || doubts.some(({ isFirm }, i) => isFirm && found[i].length === 0),
  };
}

function choiceOf(timeline: Timeline, position: Position, reason: string): Choice {
  return { state: position.state, name: timeline.namesOf(position)[0], reason };
}

function shownChoice(timeline: Timeline, position: Position): Choice {
  const { previous, next } = timeline.setBacksAround(position);
  const side = next
    ? `, before it ${jumpText(next)}`
    : previous
      ? `, after it ${jumpText(previous)}`
      : '';
  const { fromMs, ending, event } = position.state;
  const what = ending === 'flush' ? `just before ${event}` : `unchanged since ${timeText(fromMs)}`;
  return choiceOf(timeline, position, `${what} by the clock${side}`);
}

function distinct(choices: readonly Choice[]): Choice[] {
  return choices.filter(
    (one, i) => choices.findIndex(({ state }) => isSameData(state, one.state)) === i,
  );
}
