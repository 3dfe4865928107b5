// The latest figures of every slot, and the heat columns that are made of them.

import { SLOT_COUNT, type SlotSet } from '@slotmesh/crc16-slots';
import { HEAT_CELL_SLOTS, type HeatColumn, type HotSlot } from '../view/view.ts';

export const HEAT_INTERVAL_MS = 5000;
const HOTTEST_MAX = 5;

/** A slot's counter of commands or of their time. */
interface WorkReading {
  /** The process that counts. Counters of two processes cannot be compared. */
  readonly run: string;
  readonly counter: number;
  readonly atMs: number;
}

/** What a node reports about its slots beside their keys. */
export interface SlotFigures {
  /** False if it has no CLUSTER SLOT-STATS. */
  readonly hasCommand: boolean;
  readonly hasBytes: boolean;
  /** What it counts per slot: commands, their time, or nothing. */
  readonly work: 'commands' | 'time' | null;
}

/** A primary that answers and has slots. */
export interface HeatSource {
  readonly name: string;
  readonly slots: SlotSet;
  readonly figures: SlotFigures;
  readonly commandsPerSecond: number;
}

export class HeatMap {
  readonly #keys = new Float64Array(SLOT_COUNT);
  readonly #bytes = new Float64Array(SLOT_COUNT);
  readonly #workPerSecond = new Float64Array(SLOT_COUNT);
  readonly #readings = new Array<WorkReading | undefined>(SLOT_COUNT);

  setKeys(slot: number, keys: number): void {
    this.#keys[slot] = keys;
  }

  setBytes(slot: number, bytes: number): void {
    this.#bytes[slot] = bytes;
  }

  setWork(slot: number, reading: WorkReading): void {
    if (slot >= SLOT_COUNT) return;
    const last = this.#readings[slot];
    this.#readings[slot] = reading;
    const isComparable = last?.run === reading.run && last.atMs < reading.atMs;
    this.#workPerSecond[slot] = isComparable
      ? (1000 * Math.max(0, reading.counter - last.counter)) / (reading.atMs - last.atMs)
      : 0;
  }

  /** After a pause, a rate would be the average over the pause. */
  forgetWork(): void {
    this.#readings.fill(undefined);
  }

  /** The slots of a primary that does not answer keep their keys and bytes, and have no operations. */
  column(atMs: number, sources: readonly HeatSource[], monotonicMs: number): HeatColumn {
    const figures = sources.map((source) => source.figures);
    const keys = this.#keys;
    const bytes = figures.some(({ hasBytes }) => hasBytes) ? this.#bytes : null;
    const operations = figures.some(({ work }) => work !== null) ? this.#operations(sources) : null;
    return {
      atMs,
      keys: cellsOf(keys),
      bytes: bytes && cellsOf(bytes),
      operations: operations && cellsOf(operations),
      ...(operations && { operationsAgeMs: this.#ageOf(operations, monotonicMs) }),
      hottest: [
        ...hottestOf('keys', keys),
        ...hottestOf('bytes', bytes),
        ...hottestOf('operations', operations),
      ],
    };
  }

  #ageOf(operations: Float64Array, nowMs: number): number {
    const oldestMs = operations.reduce(
      (atMs, rate, slot) => (rate > 0 ? Math.min(atMs, this.#readings[slot]?.atMs ?? atMs) : atMs),
      nowMs,
    );
    return Math.round(nowMs - oldestMs);
  }

  #operations(sources: readonly HeatSource[]): Float64Array {
    const operations = new Float64Array(SLOT_COUNT);
    for (const { slots, figures, commandsPerSecond } of sources) {
      if (figures.work === null) continue;
      let total = 0;
      for (const slot of slots) total += this.#workPerSecond[slot];
      const scale = figures.work === 'commands' || total === 0 ? 1 : commandsPerSecond / total;
      for (const slot of slots) operations[slot] = scale * this.#workPerSecond[slot];
    }
    return operations;
  }
}

/** Why columns lack a metric. Null if they lack none. */
export function heatAdviceOf(sources: readonly HeatSource[]): string | null {
  const named = (isLacking: (figures: SlotFigures) => boolean): string | null => {
    const lacking = sources.filter(({ figures }) => isLacking(figures));
    if (lacking.length === 0) return null;
    const more = lacking.length > 1 ? ` and ${lacking.length - 1} more` : '';
    return lacking.length === sources.length ? 'the primaries' : `${lacking[0].name}${more}`;
  };
  const off = named(({ hasCommand, work }) => hasCommand && work === null);
  if (off !== null) {
    return `Slot statistics are off on ${off}. Turn them on with CONFIG SET cluster-slot-stats-enabled yes on every node.`;
  }
  const old = named(({ hasCommand }) => !hasCommand);
  if (old !== null) {
    return `Only keys are counted on ${old}. The other figures need CLUSTER SLOT-STATS: slotmesh, Valkey 8 or Redis 8.2.`;
  }
  const noBytes = named(({ hasBytes }) => !hasBytes);
  return (
    noBytes &&
    `The bytes of slots are not reported by ${noBytes}. Valkey does not count them, and Redis only if it starts with cluster-slot-stats-enabled yes.`
  );
}

function cellsOf(values: Float64Array): number[] {
  const cells = new Array<number>(SLOT_COUNT / HEAT_CELL_SLOTS).fill(0);
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    cells[Math.floor(slot / HEAT_CELL_SLOTS)] += values[slot];
  }
  return cells.map(rounded);
}

function hottestOf(metric: HotSlot['metric'], values: Float64Array | null): HotSlot[] {
  let leaders: HotSlot[] = [];
  values?.forEach((value, slot) => {
    if (value <= (leaders[HOTTEST_MAX - 1]?.value ?? 0)) return;
    leaders = [...leaders, { metric, slot, value }]
      .sort((a, b) => b.value - a.value)
      .slice(0, HOTTEST_MAX);
  });
  return leaders.map((leader) => ({ ...leader, value: rounded(leader.value) }));
}

/** One decimal keeps updates short. */
function rounded(value: number): number {
  return Math.round(10 * value) / 10;
}
