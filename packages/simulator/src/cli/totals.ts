// Sums over the seeds of a search.

import { countUp, getOrAdd } from '../collections.ts';
import type { RunResult } from '../simulation.ts';

const COUNTS = ['lostWrites', 'strikes', 'commands', 'operations', 'armed', 'excused'] as const;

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
  readonly armed: Map<string, number> = new Map();
  readonly excused: Map<string, number> = new Map();
  readonly failures: RunResult[] = [];

  /** A seed may have several runs. */
  add(result: RunResult, isNewSeed = true): void {
    if (isNewSeed) this.seeds++;
    this.shortestMs = Math.min(this.shortestMs, result.simulatedMs);
    for (const sum of ['simulatedMs', 'events', 'messages', 'acknowledgedWrites'] as const) {
      this[sum] += result[sum];
    }
    for (const counts of COUNTS) {
      for (const [name, count] of result[counts] ?? []) countUp(this[counts], name, count);
    }
    if (result.failure !== null) this.failures.push(result);
  }

  lines(): string[] {
    const hours = (this.simulatedMs / 3_600_000).toFixed(1);
    const [events, messages, writes] = [this.events, this.messages, this.acknowledgedWrites].map(
      (count) => count.toLocaleString('en-US'),
    );
    const all = this.operations.get('rollbacks') ?? 0;
    const placed = this.operations.get('rollbacks at a known offset') ?? 0;
    const share = Math.floor((100 * placed) / all);
    return [
      `${this.seeds} seeds, ${hours} simulated hours, ${events} events, ${messages} messages, ${writes} writes acknowledged`,
      `writes lost, by cause: ${countsText(this.lostWrites)}`,
      ...(this.operations.size === 0 ? [] : [`operations: ${countsText(this.operations)}`]),
      ...(all
        ? [
            `rollbacks: all ${all} checked on the whole slot, ${share} % against the state at a known offset or start`,
          ]
        : []),
      `faults: ${countsText(this.strikes)}`,
      `operators: ${countsText(this.commands)}`,
    ];
  }

  /** For each rule: in how many runs it was checked, and how often each exemption has excused it. */
  ruleLines(): string[] {
    const rules = new Map([...this.armed.keys()].map((rule) => [rule, new Map<string, number>()]));
    for (const [names, count] of this.excused) {
      const [rule, exemption] = names.split(' ');
      getOrAdd(rules, rule, () => new Map()).set(exemption, count);
    }
    const sorted = [...rules].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
    return sorted.map(([rule, excused]) => {
      return `${rule.padEnd(4)} armed in ${this.armed.get(rule) ?? 0} runs, excused: ${countsText(excused)}`;
    });
  }
}

/** Sorted by name, so that two searches can be compared. */
export function countsText(counts: ReadonlyMap<string, number>): string {
  const sorted = [...counts].sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([name, count]) => `${name} ${count}`).join(', ') || 'none';
}
