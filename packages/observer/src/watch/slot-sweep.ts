// Reads the statistics of one primary's slots into the heat map.
//
// They are the only costly thing that the observer asks for, and their cost depends on the data. So a sweep reads a few slots at a time, which
// keeps the node's clients from waiting, and pays for the time of each reply from a budget.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { type Info, listOf, textOf } from '@slotmesh/resp/internal';
import type { ClusterReply, ClusterTask } from '@slotmesh/slot-migration';
import type { ObserverHost } from '../api.ts';
import type { Command } from '../nodes/access.ts';
import { failureOf, numberOf } from '../nodes/replies.ts';
import { HEAT_INTERVAL_MS, type HeatMap, type SlotFigures } from './heat-map.ts';
import { productOf } from './server-name.ts';

const SLOTS_AT_ONCE = 512;
/** The share of its time that a node may spend on sweeps. */
const TIME_SHARE = 0.0075;
/** These do not wait for the budget, because a rate needs two. */
const FREE_SWEEPS = 2;
/** Limits savings and debts. A reply that was late for another reason must not stop the sweeps for minutes. */
const CREDIT_MS_MAX = 150;
/** The keys of a node are idle while these fields of INFO stay the same. */
const ACTIVITY_FIELDS = ['keyspace_hits', 'keyspace_misses', 'rdb_changes_since_last_save', 'db0'];
const IDLE_INTERVAL_MS = 30_000;

type Ask = (commands: readonly Command[]) => ClusterTask<readonly ClusterReply[]>;

const KEYS_ONLY: SlotFigures = { hasCommand: true, hasBytes: false, work: null };

export class SlotSweep {
  figures: SlotFigures = KEYS_ONLY;
  /** The number of finished sweeps. */
  finished = 0;
  readonly #time: ObserverHost['time'];
  readonly #heat: HeatMap;
  /** The slots that the running sweep has not read. */
  #unread: number[] = [];
  #beganAtMs = Number.NEGATIVE_INFINITY;
  /** The node's activity at the beginning of the last two sweeps. One sweep after the last change brings the rates to 0. */
  #activities: string[] = [];
  #creditMs = CREDIT_MS_MAX;
  #creditedAtMs = 0;

  constructor(time: ObserverHost['time'], heat: HeatMap) {
    this.#time = time;
    this.#heat = heat;
  }

  reset(): void {
    this.figures = KEYS_ONLY;
    this.finished = 0;
    this.#unread = [];
    this.#activities = [];
    this.#beganAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Reads the next slots, if that is due. `latencyMs` is the time of a reply that costs nothing. */
  *step(ask: Ask, owned: SlotSet, info: Info, latencyMs: number): ClusterTask<void> {
    // A replica that is promoted begins with the free sweeps.
    if (owned.count === 0) return this.reset();
    const startMs = this.#time.monotonicMs();
    this.#credit(TIME_SHARE * (startMs - this.#creditedAtMs));
    this.#creditedAtMs = startMs;
    if (this.finished >= FREE_SWEEPS && this.#creditMs < 0) return;
    if (this.#unread.length === 0) this.#beginIfDue(owned, info, startMs);
    if (this.#unread.length === 0) return;
    const slots = this.#unread.splice(0, SLOTS_AT_ONCE).filter((slot) => owned.has(slot));
    if (slots.length > 0) {
      const replies = yield* ask(this.#commandsFor(slots, info));
      this.#credit(Math.min(0, latencyMs - (this.#time.monotonicMs() - startMs)));
      if (this.figures.hasCommand) this.#takeStatistics(replies[0], info);
      else for (const [i, slot] of slots.entries()) this.#heat.setKeys(slot, numberOf(replies[i]));
    }
    if (this.#unread.length === 0 && this.#beganAtMs > Number.NEGATIVE_INFINITY) this.finished++;
  }

  #beginIfDue(owned: SlotSet, info: Info, nowMs: number): void {
    const activity = String([owned.count, ...ACTIVITY_FIELDS.map((name) => info.get(name))]);
    const isIdle = this.#activities.every((earlier) => earlier === activity);
    if (nowMs - this.#beganAtMs < (isIdle ? IDLE_INTERVAL_MS : HEAT_INTERVAL_MS)) return;
    this.#activities = [...this.#activities, activity].slice(-2);
    this.#unread = [...owned];
    this.#beganAtMs = nowMs;
  }

  #commandsFor(slots: readonly number[], info: Info): Command[] {
    if (!this.figures.hasCommand) {
      return slots.map((slot) => ['CLUSTER', 'COUNTKEYSINSLOT', String(slot)]);
    }
    const range = ['CLUSTER', 'SLOT-STATS', 'SLOTSRANGE', String(slots[0]), String(slots.at(-1))];
    const metrics = ['METRICS', 'key-count', 'command-count', 'memory-bytes'];
    return [productOf(info) === 'slotmesh' ? [...range, ...metrics] : range];
  }

  #takeStatistics(reply: ClusterReply, info: Info): void {
    if (/^(ERR|NOPERM) /.test(failureOf(reply) ?? '')) {
      this.reset();
      this.figures = { ...KEYS_ONLY, hasCommand: false };
    }
    const atMs = this.#time.monotonicMs();
    const run = info.get('run_id') ?? '';
    const rows = listOf(reply).map(listOf);
    if (rows.length === 0) return;
    // All rows have the same names in the same order. To decode them once saves most of the time.
    const names = listOf(rows[0][1]).map((name, i) => (i % 2 === 0 ? textOf(name) : ''));
    const hasCommands = names.includes('command-count');
    const [keys, bytes, work] = [
      'key-count',
      'memory-bytes',
      hasCommands ? 'command-count' : 'cpu-usec',
    ].map((name) => names.indexOf(name));
    this.figures = {
      hasCommand: true,
      hasBytes: bytes >= 0,
      work: hasCommands ? 'commands' : work >= 0 ? 'time' : null,
    };
    for (const [number, list] of rows) {
      const slot = numberOf(number);
      const valueAfter = (name: number) => (name < 0 ? 0 : numberOf(listOf(list)[name + 1]));
      this.#heat.setKeys(slot, valueAfter(keys));
      this.#heat.setBytes(slot, valueAfter(bytes));
      if (work >= 0) this.#heat.setWork(slot, { run, counter: valueAfter(work), atMs });
    }
  }

  #credit(ms: number): void {
    this.#creditMs = Math.max(-CREDIT_MS_MAX, Math.min(CREDIT_MS_MAX, this.#creditMs + ms));
  }
}
