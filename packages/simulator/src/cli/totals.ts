// Sums over the seeds of a search.

import { countUp } from '../collections.ts';
import type { RunResult } from '../simulation.ts';

export class Totals {
  seeds = 0;
  simulatedMs = 0;
  /** Virtual ms of the shortest run. */
  shortestMs: number = Number.POSITIVE_INFINITY;
  events = 0;
  messages = 0;
  acknowledgedWrites = 0;
  /** Acknowledged writes that were lost, by cause. */
  readonly lostWrites: Map<string, number> = new Map();
  readonly strikes: Map<string, number> = new Map();
  readonly commands: Map<string, number> = new Map();
  readonly operations: Map<string, number> = new Map();
  readonly failures: RunResult[] = [];

  /** A seed may have several runs. */
  add(result: RunResult, isNewSeed = true): void {
    if (isNewSeed) this.seeds++;
    this.shortestMs = Math.min(this.shortestMs, result.simulatedMs);
    for (const sum of ['simulatedMs', 'events', 'messages', 'acknowledgedWrites'] as const) {
      this[sum] += result[sum];
    }
    for (const counts of ['lostWrites', 'strikes', 'commands', 'operations'] as const) {
      for (const [name, count] of result[counts] ?? []) countUp(this[counts], name, count);
    }
    if (result.failure !== null) this.failures.push(result);
  }

  lines(): string[] {
    const hours = (this.simulatedMs / 3_600_000).toFixed(1);
    const [events, messages, writes] = [this.events, this.messages, this.acknowledgedWrites].map(
      (count) => count.toLocaleString('en-US'),
    );
    return [
      `${this.seeds} seeds, ${hours} simulated hours, ${events} events, ${messages} messages, ${writes} writes acknowledged`,
      `writes lost, by cause: ${countsText(this.lostWrites)}`,
      ...(this.operations.size === 0 ? [] : [`operations: ${countsText(this.operations)}`]),
      `faults: ${countsText(this.strikes)}`,
      `operators: ${countsText(this.commands)}`,
    ];
  }
}

/** Sorted by name, so that two searches can be compared. */
export function countsText(counts: ReadonlyMap<string, number>): string {
  const sorted = [...counts].sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([name, count]) => `${name} ${count}`).join(', ') || 'none';
}
