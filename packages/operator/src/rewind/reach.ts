// The histories of all nodes together. The cluster reaches a time if they have the data of each slot at that time, from one shard.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { parsePosition } from '@slotmesh/replication/internal';
import { briefly } from '@slotmesh/slot-migration/internal';
import { failureOf, refuse } from '../import/errors.ts';
import type { Job } from '../import/job.ts';
import { serverOf } from '../import/servers.ts';
import type { Shard } from '../import/target.ts';
import type { Task } from '../import/tasks.ts';
import { type Found, findTime, visitHistory } from './history.ts';
import { listFiles, NodeFiles } from './node-files.ts';
import type { Scratch } from './ports.ts';
import type { HistoryEvent, State } from './states.ts';
import { timeText } from './time-text.ts';

type Claim = Pick<State, 'slots' | 'isGuess'>;
type Span = Claim & { readonly fromMs: number; toMs: number };

/** A list of thousands would hide the times. */
const EVENTS_MAX = 100;
const SAME_EVENT_MS = 5000;

/** The slots that each claim gives, and those that none has. Null if two shards claim a slot, as they do while it moves. */
function share<T extends Claim>(claims: readonly T[]): { parts: T[]; missing: SlotSet } | null {
  const parts: T[] = [];
  let missing = SlotSet.ALL;
  for (const claim of [...claims].sort((a, b) => Number(a.isGuess) - Number(b.isGuess))) {
    const slots = claim.slots.intersection(missing);
    const isCopy = parts.some((part) => part.slots.equals(claim.slots));
    if (!claim.isGuess && !isCopy && slots.count < claim.slots.count) return null;
    if (slots.count > 0) parts.push({ ...claim, slots });
    missing = missing.difference(slots);
  }
  return { parts, missing };
}

export class Reach {
  /** The primaries come first. */
  readonly nodes: readonly NodeFiles[];
  /** The present slots of the shard of each node. */
  readonly #shardSlots: ReadonlyMap<NodeFiles, SlotSet>;

  private constructor(shardSlots: ReadonlyMap<NodeFiles, SlotSet>) {
    this.nodes = [...shardSlots.keys()];
    this.#shardSlots = shardSlots;
  }

  /** Lists the files of all nodes that answer. @throws Disruption, ImportError */
  static *open(job: Job, scratch: Scratch, shards: readonly Shard[]): Task<Reach> {
    const found = new Map<NodeFiles, SlotSet>();
    const present = shards.flatMap(({ info }) => parsePosition(info.get('copy_position')) ?? []);
    for (const server of shards) {
      const listing = yield* listFiles(job, server);
      found.set(
        new NodeFiles({ job, scratch, server, listing, slots: server.slots, present }),
        server.slots,
      );
    }
    for (const node of yield* job.target.nodes()) {
      if (node.report === null || shards.some((shard) => shard.node === node.id)) continue;
      const server = serverOf(node);
      const slots = shards.find((shard) => shard.node === node.primary)?.slots ?? SlotSet.EMPTY;
      const add = function* (): Task<void> {
        const listing = yield* listFiles(job, server);
        found.set(new NodeFiles({ job, scratch, server, listing, slots: null, present }), slots);
      };
      yield* failureOf(add());
    }
    return new Reach(found);
  }

  /** The earliest of the primaries' clocks. */
  get nowMs(): number {
    return Math.min(...this.#primaries.map(({ listing }) => listing.nowMs));
  }

  get #primaries(): NodeFiles[] {
    return this.nodes.filter(({ slots }) => slots !== null);
  }

  /** The data of each slot at that time. @throws ImportError, which names the times that can be reached */
  *find(timeMs: number): Task<Found[]> {
    const claims: Found[] = [];
    const ask = function* (files: NodeFiles): Task<void> {
      const found = yield* findTime(files, timeMs);
      if (found === null) files.forgetAll();
      else claims.push(found);
    };
    for (const files of this.#primaries) yield* ask(files);
    const others = this.nodes.filter(({ slots }) => slots === null);
    for (let shared = share(claims); shared !== null; shared = share(claims)) {
      const { parts, missing } = shared;
      if (missing.count === 0) return parts;
      if (others.length === 0) {
        const what =
          missing.count === SLOT_COUNT ? 'the data' : `the data of slots ${briefly(missing)}`;
        return yield* this.#refuse(timeMs, `no node has ${what} of that time`);
      }
      const likely = others.findIndex((one) => this.#shardSlots.get(one)?.intersects(missing));
      yield* ask(others.splice(Math.max(0, likely), 1)[0]);
    }
    return yield* this.#refuse(timeMs, 'slots were moving then');
  }

  *#refuse(timeMs: number, cause: string): Task<never> {
    const { times } = yield* this.list();
    return refuse(
      `${timeText(timeMs)} cannot be reached: ${cause}. Nothing was changed. ${timesText(times)}`,
    );
  }

  *list(): Task<{
    times: [fromMs: number, toMs: number][];
    events: HistoryEvent[];
    omitted: number;
  }> {
    const spans: Span[] = [];
    const events = new Map<string, HistoryEvent>();
    const visit = function* (files: NodeFiles): Task<void> {
      let last: Span | undefined;
      yield* visitHistory(files, {
        state({ fromMs, toMs, slots, isGuess }) {
          const isAlike =
            last?.isGuess === isGuess && (last.slots === slots || last.slots.equals(slots));
          if (last !== undefined && isAlike && fromMs >= last.fromMs && fromMs <= last.toMs)
            last.toMs = Math.max(last.toMs, toMs);
          else {
            last = { fromMs, toMs, slots, isGuess };
            spans.push(last);
          }
        },
        event: (event) => events.set(`${event.atMs} ${event.what} ${event.slots}`, event),
      });
    };
    for (const files of this.#primaries) yield* visit(files);
    for (const files of this.nodes.filter(({ slots }) => slots === null)) {
      // Its files are a copy of the primary's, unless they begin before the primaries' last gap.
      const oldest =
        files.entryOf(files.generations.at(0)?.base?.name ?? '')?.modifiedMs ??
        Number.POSITIVE_INFINITY;
      const times = timesOf(spans);
      if (times.length !== 1 || oldest < times[0][0] - 1000) yield* visit(files);
    }
    const sorted = joined([...events.values()]);
    return {
      times: timesOf(spans),
      events: sorted.slice(-EVENTS_MAX),
      omitted: Math.max(0, sorted.length - EVENTS_MAX),
    };
  }
}

/** One command for the whole cluster reaches each shard at another time. Only the first of them is before it everywhere. */
function joined(events: HistoryEvent[]): HistoryEvent[] {
  const list: HistoryEvent[] = [];
  for (const event of events.sort((a, b) => a.atMs - b.atMs)) {
    const i = list.findLastIndex(({ what }) => what === event.what);
    const isSame =
      i >= 0 &&
      event.atMs - list[i].atMs <= SAME_EVENT_MS &&
      !list[i].slots.intersects(event.slots);
    if (isSame) list[i] = { ...list[i], slots: list[i].slots.union(event.slots) };
    else list.push(event);
  }
  return list;
}

/** Both ends of each range belong to it. */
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

export function timesText(times: readonly (readonly [number, number])[]): string {
  if (times.length === 0)
    return 'No time can be reached: that needs appendonly yes, and slotmesh-aof-history-seconds or the preset store';
  return `These times can be reached: ${times.map(([from, to]) => `${timeText(from)} to ${timeText(to)}`).join(', ')}`;
}
