// The clock of the watchers, and the way from their replies to the view.
//
// A tick comes four times a second, and every fourth begins a round. All nodes are asked in the same tick, so their replication offsets
// can be compared. Their figures are published one tick later. A change of the topology does not wait for a tick.

import { SlotFinder } from '@slotmesh/router';
import type { ObserverHost } from '../api.ts';
import type { Access } from '../nodes/access.ts';
import { type AddressBook, Membership } from '../nodes/membership.ts';
import type { ViewStore } from '../view/store.ts';
import { EMPTY_VIEW } from '../view/update.ts';
import { changesBetween, SlotMoves, type Snapshot, snapshotOf } from './changes.ts';
import { HealthJudge } from './health.ts';
import { HEAT_INTERVAL_MS, HeatMap, heatAdviceOf } from './heat-map.ts';
import { isLive, loadsOf, migrationsOf, nodeViewOf, shardsOf } from './members.ts';
import { TableReader } from './node-tables.ts';
import type { Timeline } from './timeline.ts';
import { type Survey, Watchers } from './watchers.ts';

const TICK_MS = 250;
const TICKS_PER_ROUND = 4;
const ROUNDS_PER_COLUMN = HEAT_INTERVAL_MS / (TICK_MS * TICKS_PER_ROUND);
/** A change reaches many nodes in one tick. A survey waits this long for their replies, plus a millisecond for each node. */
const GATHER_MS = 20;

export class ClusterWatch {
  readonly #time: ObserverHost['time'];
  readonly #store: ViewStore;
  readonly #timeline: Timeline;
  readonly #watchers: Watchers;
  readonly #heat = new HeatMap();
  readonly #judge = new HealthJudge();
  readonly #finder = new SlotFinder();
  #slotMoves = new SlotMoves();
  /** The last survey that was published. Null until all nodes have answered or failed once. */
  #current: (Survey & Snapshot) | null = null;
  #tickTimer: { cancel(): void } | null = null;
  #surveyTimer: { cancel(): void } | null = null;
  #roundsUntilColumn = 0;
  #nextSlowId = 1;

  constructor(access: Access, book: AddressBook, store: ViewStore, timeline: Timeline) {
    this.#time = access.host.time;
    this.#store = store;
    this.#timeline = timeline;
    this.#watchers = new Watchers(new Membership(book), {
      access,
      heat: this.#heat,
      tables: new TableReader(),
      onChange: () => this.#surveySoon(),
    });
  }

  start(): void {
    if (this.#tickTimer !== null) return;
    this.#tick(0);
    this.#surveySoon();
  }

  /** The history stays. What happens until the next start is not derived afterwards, because its time would be wrong. */
  pause(): void {
    this.#tickTimer?.cancel();
    this.#surveyTimer?.cancel();
    this.#tickTimer = this.#surveyTimer = this.#current = null;
    this.#roundsUntilColumn = 0;
    this.#slotMoves = new SlotMoves();
    this.#watchers.pause();
    this.#heat.forgetWork();
    const { health, nodes, shards, migrations } = EMPTY_VIEW;
    this.#store.replace({ health, nodes, shards, migrations });
  }

  #tick(number: number): void {
    this.#tickTimer = this.#time.after(TICK_MS, () => this.#tick((number + 1) % TICKS_PER_ROUND));
    if (number === 1) this.#publishRound();
    this.#watchers.tick(number === 0);
  }

  #surveySoon(): void {
    const delayMs = GATHER_MS + (this.#current?.members.length ?? 0);
    this.#surveyTimer ??= this.#time.after(delayMs, () => {
      this.#surveyTimer = null;
      const survey = this.#watchers.survey();
      if (this.#current !== null || survey.isComplete) this.#publishSurvey(survey);
    });
  }

  #publishSurvey(survey: Survey): void {
    const before = this.#current;
    const current = { ...survey, ...snapshotOf(survey.members) };
    this.#current = current;
    const atMs = this.#time.wallMs();
    const reported = current.members
      .filter(isLive)
      .flatMap(({ id, watcher }) => watcher.feed.drain(id));
    const derived = before?.members.length ? changesBetween(before, current) : [];
    this.#timeline.learn(current.members);
    this.#timeline.add([...reported, ...derived.map((change) => ({ ...change, atMs }))]);
    this.#store.replace({ shards: shardsOf(current.members) });
    this.#publishState(current);
  }

  /** Publishes the parts of the present that also depend on INFO. */
  #publishState({ members, problem }: Survey): void {
    this.#store.replace({
      health:
        problem === null
          ? this.#judge.judge(members, this.#time.monotonicMs())
          : { status: 'unreachable', problem, findings: [] },
      nodes: members.map((member) => nodeViewOf(member, members)),
      migrations: migrationsOf(members),
    });
  }

  #publishRound(): void {
    this.#store.touch();
    if (this.#current === null) return;
    this.#publishState(this.#current);
    const { members, problem } = this.#current;
    if (problem !== null) return;
    const atMs = this.#time.wallMs();
    const { round, totals } = loadsOf(members, atMs);
    this.#store.append('loads', [round]);
    this.#store.append('totals', [totals]);
    this.#timeline.add(this.#slotMoves.take(members).map((move) => ({ ...move, atMs })));
    const slow = members
      .filter(isLive)
      .flatMap(({ id, watcher }) => watcher.slowLog.drain(id, this.#finder))
      .sort((a, b) => a.atMs - b.atMs)
      .map((command) => ({ id: this.#nextSlowId++, ...command }));
    this.#store.append('slowCommands', slow);
    if (--this.#roundsUntilColumn <= 0) this.#publishSlots(this.#current, atMs);
  }

  #publishSlots({ members }: Survey, atMs: number): void {
    const owners = members.filter(isLive).filter(({ slots }) => slots.count > 0);
    const swept = owners.filter(({ watcher }) => watcher.sweep.finished > 0);
    // The first column waits for all primaries. Later, a new primary's slots have the figures of their last owner.
    const isFirst = this.#roundsUntilColumn < 0;
    if (swept.length === 0 || (isFirst && swept.length < owners.length)) return;
    this.#roundsUntilColumn = ROUNDS_PER_COLUMN;
    const sources = swept.map(({ name, slots, watcher: { sweep, commandsPerSecond } }) => {
      return { name, slots, figures: sweep.figures, commandsPerSecond };
    });
    this.#store.append('heat', [this.#heat.column(atMs, sources, this.#time.monotonicMs())]);
    this.#store.replace({ heatAdvice: heatAdviceOf(sources) });
  }
}
