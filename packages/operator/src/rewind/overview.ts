// The list of a rewind: the times that the histories of all nodes reach together, and the events in them.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { CLOCK_JUMP_MS_MIN } from '@slotmesh/slot-migration/internal';
import type { Task } from '../import/tasks.ts';
import { type Claim, share } from './claims.ts';
import { scanHistory } from './history.ts';
import type { NodeFiles } from './node-files.ts';
import type { Point } from './point.ts';
import { timeText } from './time-text.ts';
import type { Jump, Position } from './timeline.ts';

type Span = Claim & { readonly fromMs: number; toMs: number };

/** A list of thousands would hide the times. */
const EVENTS_MAX = 100;
const SAME_EVENT_MS = 5000;

/** Something that an operator may want to undo. Its point has the data just before it. */
export interface HistoryEvent extends Point {
  /** `FLUSHALL`, `FLUSHDB 3`, `rewind`, or `the clock jumps to TIME`. */
  readonly what: string;
  readonly slots: SlotSet;
}

export interface Overview {
  /** Both ends of each range belong to it. */
  readonly times: readonly (readonly [fromMs: number, toMs: number])[];
  readonly events: readonly HistoryEvent[];
  readonly omitted: number;
}

const isLarge = ({ fromMs, toMs }: Jump): boolean => Math.abs(toMs - fromMs) >= CLOCK_JUMP_MS_MIN;

/** `nodes` has the primaries first. */
export function* overviewOf(nodes: readonly NodeFiles[], clocksDiffer: boolean): Task<Overview> {
  const spans: Span[] = [];
  const jumps: Jump[] = [];
  const events = new Map<string, HistoryEvent>();
  for (const files of nodes) {
    if (files.slots === null && !mayHaveMore(files, timesOf(spans))) continue;
    const found = yield* readNode(files, spans);
    jumps.push(...found.jumps);
    // Each node of a shard has the same events. A node has one twice if its time has recurred.
    const counts = new Map<string, number>();
    for (const event of found.events) {
      const key = `${event.atMs} ${event.what} ${event.slots}`;
      counts.set(key, (counts.get(key) ?? 0) + 1);
      if (!events.has(`${key} ${counts.get(key)}`)) events.set(`${key} ${counts.get(key)}`, event);
    }
  }
  const hasJumped = clocksDiffer || jumps.some(isLarge);
  const needsPositions = (atMs: number): boolean =>
    hasJumped || jumps.some(({ fromMs, toMs }) => toMs <= atMs && atMs <= fromMs);
  const all = joined([...events.values()]);
  return {
    times: timesOf(spans),
    events: all
      .slice(-EVENTS_MAX)
      .map(({ positions, ...event }) =>
        needsPositions(event.atMs) ? { ...event, positions } : event,
      ),
    omitted: Math.max(0, all.length - EVENTS_MAX),
  };
}

/** A replica's files are a copy of the primary's, unless they begin before the primaries' last gap. */
function mayHaveMore(files: NodeFiles, times: Overview['times']): boolean {
  const oldest = files.entryOf(files.generations.at(0)?.base?.name ?? '');
  return times.length !== 1 || (oldest !== null && oldest.modifiedMs < times[0][0] - 1000);
}

/** Adds the times of a node to `spans`. */
function* readNode(
  files: NodeFiles,
  spans: Span[],
): Task<{ events: HistoryEvent[]; jumps: Jump[] }> {
  const found: { atMs: number; what: string; position: Position }[] = [];
  let last: Span | undefined;
  const timeline = yield* scanHistory(files, {
    timesMs: null,
    visit(position) {
      const { fromMs, toMs, noteMs, slots, isGuess, event } = position.state;
      if (event !== null) found.push({ atMs: noteMs, what: event, position });
      if (fromMs >= toMs) return false;
      const isAlike =
        last?.isGuess === isGuess && (last.slots === slots || last.slots.equals(slots));
      if (last !== undefined && isAlike && fromMs >= last.fromMs && fromMs <= last.toMs)
        last.toMs = Math.max(last.toMs, toMs);
      else {
        last = { fromMs, toMs, slots, isGuess };
        spans.push(last);
      }
      return false;
    },
  });
  for (const { fromMs, toMs, position } of timeline.jumps.filter(isLarge))
    found.push({ atMs: fromMs, what: `the clock jumps to ${timeText(toMs)}`, position });
  const events = found
    .filter(({ position }) => position.state.slots.count > 0)
    .map(({ atMs, what, position }) => ({
      atMs,
      what,
      slots: position.state.slots,
      positions: timeline.namesOf(position).slice(0, 1),
    }));
  return { events, jumps: timeline.jumps };
}

/** One command for the whole cluster reaches each shard at another time. Only the first of them is before it everywhere. */
function joined(events: HistoryEvent[]): HistoryEvent[] {
  const list: HistoryEvent[] = [];
  for (const event of events.sort((a, b) => a.atMs - b.atMs)) {
    const i = list.findLastIndex(({ what }) => what === event.what);
    const first = list[i];
    if (
      i >= 0 &&
      event.atMs - first.atMs <= SAME_EVENT_MS &&
      !first.slots.intersects(event.slots)
    ) {
      const positions = [...(first.positions ?? []), ...(event.positions ?? [])];
      list[i] = { ...first, slots: first.slots.union(event.slots), positions };
    } else list.push(event);
  }
  return list;
}

function timesOf(spans: readonly Span[]): [fromMs: number, toMs: number][] {
  const edges = [...new Set(spans.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].sort(
    (a, b) => a - b,
  );
  const times: [number, number][] = [];
  for (const [i, atMs] of edges.slice(0, -1).entries()) {
    if (
      share(spans.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs))?.missing.count !== 0
    )
      continue;
    const last = times.at(-1);
    if (last?.[1] === atMs - 1) last[1] = edges[i + 1] - 1;
    else times.push([atMs, edges[i + 1] - 1]);
  }
  return times;
}

export function timesText(times: Overview['times']): string {
  if (times.length === 0)
    return 'No time can be reached: that needs appendonly yes, and slotmesh-aof-history-seconds or the preset store';
  return `These times can be reached: ${times.map(([from, to]) => `${timeText(from)} to ${timeText(to)}`).join(', ')}`;
}
