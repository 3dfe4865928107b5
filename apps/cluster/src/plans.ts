// Turns a command into a plan: what will be done, in words, and the task that does it.

import {
  type ClusterTask,
  type MigrationCoordinator,
  type MigrationResult,
  openSlotsOf,
  planFix,
  planRebalance,
  type SlotMove,
  slotsToCount,
} from '@slotmesh/migration';
import { ClusterNames } from './cluster-names.ts';
import type { ToolCommand } from './options.ts';

export interface ToolPlan {
  /** What will be done, for operators. */
  readonly lines: readonly string[];
  /** The same for programs. */
  readonly steps: readonly object[];
  /** Null if there is nothing to do. */
  readonly start: (() => ClusterTask<MigrationResult>) | null;
}

/** The cluster has to be repaired before slots can move. */
export class BrokenClusterError extends Error {
  override readonly name = 'BrokenClusterError';
  readonly code = 'BROKEN_CLUSTER';
}

/**
 * Reads the cluster and makes a plan for it. Changes nothing.
 * @throws UsageError, PlanError, MigrationError, BrokenClusterError
 */
export function* planCommand(
  coordinator: MigrationCoordinator,
  command: Exclude<ToolCommand, { readonly name: 'check' }>,
): ClusterTask<ToolPlan> {
  const views = yield* coordinator.readViews();
  const names = new ClusterNames(views);
  if (command.name === 'fix') {
    const plan = planFix(views, command);
    const isEmpty = plan.steps.length + plan.problems.length === 0;
    const lines = plan.explain().map((line) => names.readable(line));
    return { lines, steps: plan.steps, start: isEmpty ? null : () => coordinator.fix(command) };
  }
  const open = openSlotsOf(views);
  const broken = slotsToCount(views).difference(open);
  if (broken.count > 0) {
    const message = `slots ${broken} have no owner, or several. Repair the cluster with 'fix' first`;
    throw new BrokenClusterError(message);
  }
  const { steps, lines } = yield* planMoves(coordinator, command, names);
  const interrupted = `First, an interrupted migration of slots ${open} will be finished or undone.`;
  return {
    lines: [...(open.count > 0 ? [interrupted] : []), ...lines.map((line) => names.readable(line))],
    steps,
    start: steps.length + open.count === 0 ? null : () => coordinator.move(steps),
  };
}

function* planMoves(
  coordinator: MigrationCoordinator,
  command: Extract<ToolCommand, { readonly name: 'rebalance' | 'move' }>,
  names: ClusterNames,
): ClusterTask<{ readonly steps: readonly SlotMove[]; readonly lines: readonly string[] }> {
  if (command.name === 'move') {
    const [from, to] = [yield* names.idOf(command.from), yield* names.idOf(command.to)];
    const { slots } = command;
    const line = `Move slots ${slots} from ${from} to ${to}.`;
    return { steps: [{ from, to, slots }], lines: [line] };
  }
  const weights = new Map<string, number>();
  for (const [name, weight] of command.weights) weights.set(yield* names.idOf(name), weight);
  const loads = command.strategy === 'adaptive' ? yield* coordinator.readLoads() : {};
  const primaries = names.primaries.map(({ id, slots }) => {
    return { id, slots, weight: weights.get(id) ?? 1 };
  });
  const plan = planRebalance({ primaries, loads }, command);
  return { steps: plan.steps, lines: plan.explain() };
}
