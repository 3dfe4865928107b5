// What a plan for balance consists of, and its description in text.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Balance } from './balance.ts';
import type { SlotMetric } from './slot-load.ts';
import { briefly, count } from './wording.ts';

/** Slots that move from one primary to another. */
export interface RebalanceStep {
  readonly from: string;
  readonly to: string;
  readonly slots: SlotSet;
  /** Why, as a sentence for operators. */
  readonly reason: string;
}

/**
 * Steps that balance a cluster. They can be carried out one after the other, and the plan can be abandoned after any of
 * them: no step makes the balance worse.
 */
export interface RebalancePlan {
  readonly steps: readonly RebalanceStep[];
  /** The metrics that were balanced. Empty if slots were counted. */
  readonly metrics: readonly SlotMetric[];
  readonly before: Balance;
  /** The balance after the last step. */
  readonly after: Balance;
  /** Number of slots that move. */
  readonly movedSlots: number;
  /** The load that moves, in percent of the load of all slots. */
  readonly movedLoad: number;
  /** Describes the plan in lines of text, for a dry run. */
  explain(): string[];
}

/** One line for the whole plan, one for each step, and one for each node. */
export function explainPlan(plan: Omit<RebalancePlan, 'explain'>): string[] {
  const { steps, metrics, before, after, movedSlots, movedLoad } = plan;
  const subject = metrics.length === 0 ? 'slots' : metrics.join(' and ');
  const worst = `the worst node is ${percent(before.deviation)} from its target`;
  if (steps.length === 0) return [`Nothing to move: by ${subject}, ${worst}.`];
  return [
    `Balancing by ${subject}: ${worst}, and ${percent(after.deviation)} afterwards.`,
    `${count(movedSlots, 'slot')} with ${percent(movedLoad)} of the load will move in ${count(steps.length, 'step')}.`,
    ...steps.map(explainStep),
    ...before.nodes.map(({ id, slots, load, target }, i) => {
      const then = after.nodes[i];
      return `${id}: ${slots} -> ${then.slots} slots, ${percent(load)} -> ${percent(then.load)} of the load, target ${percent(target)}.`;
    }),
  ];
}

function explainStep({ from, to, slots, reason }: RebalanceStep, index: number): string {
  return `${index + 1}. Move ${count(slots.count, 'slot')} from ${from} to ${to}: ${briefly(slots)}. Reason: ${reason}.`;
}

function percent(value: number): string {
  return `${value.toFixed(1)} %`;
}
