// Carries out what `planFix` proposes: for a broken cluster, and for slots that an interrupted migration has left open.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { ClusterView } from '../plan/cluster-view.ts';
import { type FixOptions, type FixProblem, planFix, slotsToCount } from '../plan/fix.ts';
import type { FixStep } from '../plan/fix-steps.ts';
import { briefly } from '../plan/wording.ts';
import { slotsInFlight } from './atomic-dialects.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import { mayHaveForeignKeys } from './foreign-keys.ts';
import { copyLibraries } from './libraries.ts';
import { LossWatch, sumKeys } from './loss-watch.ts';
import { readInfos } from './node-infos.ts';
import { closeOpenSlots } from './open-slots.ts';
import { errorOf } from './reply-errors.ts';
import { type MigrationParts, retry } from './retry.ts';
import type { ClusterTask } from './task.ts';

/** The slots that are on their way from one primary to another, according to either of them. */
export function openSlotsOf(views: Iterable<ClusterView>): SlotSet {
  return SlotSet.from(
    [...views].flatMap(({ migrating, importing }) => [...migrating.keys(), ...importing.keys()]),
  );
}

/** Runs `work`. If its error names no open slots, it gets those that the nodes have. */
export function* withOpenSlots<T>(cluster: ClusterAccess, work: ClusterTask<T>): ClusterTask<T> {
  const open = () => openSlotsOf(cluster.views.values());
  try {
    return yield* work;
  } catch (error) {
    if (!(error instanceof MigrationError) || error.openSlots.count > 0 || open().count === 0)
      throw error;
    try {
      yield* cluster.look();
    } catch {
      // No node answers, so the last look counts.
    }
    throw new MigrationError(error.code, error.message, open());
  }
}

/** Call this before a repair, which may move the keys of an open slot in either direction. */
export function* watchOpenSlots(cluster: ClusterAccess, watch: LossWatch): ClusterTask<void> {
  const open = openSlotsOf(cluster.views.values());
  const nodes = [...cluster.views.values()]
    .filter((view) => openSlotsOf([view]).count > 0 || cluster.slotsOf(view.self).intersects(open))
    .map(({ self }) => self);
  const infos = yield* readInfos(cluster, nodes);
  watch.expect(nodes, infos, yield* sumKeys(cluster, nodes, open));
  for (const [i, node] of nodes.entries()) watch.addTarget(node, infos[i]);
  for (const node of nodes)
    if (cluster.views.get(node)?.migrating.size === 0) watch.addReceiver(node);
}

/**
 * The views of all primaries, with their keys in all questionable slots, and in those of `slots` that they do not have. A primary
 * that has keys only in its own slots may lack the counts of the latter.
 * Needs a recent look at the cluster.
 */
function* viewsWithKeys(cluster: ClusterAccess, slots: SlotSet): ClusterTask<ClusterView[]> {
  const views: ClusterView[] = [];
  const questionable = slotsToCount([...cluster.views.values()]);
  for (const [id, view] of cluster.views) {
    const own = cluster.slotsOf(id);
    const others = slots.difference(own).difference(questionable);
    const isClean = others.count > own.count && !(yield* mayHaveForeignKeys(cluster, id));
    const counted = isClean ? questionable : others.union(questionable);
    views.push({ ...view, keys: yield* cluster.countKeys(id, counted) });
  }
  return views;
}

/** The same for all slots. The target of an atomic migration counts the keys that are arriving, but they are not strays. */
export function* viewsWithAllKeys(cluster: ClusterAccess): ClusterTask<ClusterView[]> {
  const inFlight = yield* slotsInFlight(cluster, { needsAll: true });
  return yield* viewsWithKeys(cluster, SlotSet.ALL.difference(inFlight));
}

/** As {@link viewsWithAllKeys}, with a 0 for each slot of another node that needed no count. */
export function* viewsWithEveryCount(cluster: ClusterAccess): ClusterTask<ClusterView[]> {
  const slots = SlotSet.ALL.difference(yield* slotsInFlight(cluster, { needsAll: true }));
  return (yield* viewsWithKeys(cluster, slots)).map((view) => {
    const zeros = [...slots.difference(cluster.slotsOf(view.self))].map(
      (slot) => [slot, 0] as const,
    );
    return { ...view, keys: new Map([...zeros, ...(view.keys ?? [])]) };
  });
}

/**
 * Repairs some slots, and no others. Needs a recent look at the cluster.
 * @throws MigrationError `NODE_UNREACHABLE` if a node is missing, after everything else has been repaired
 */
export function* repairSlots(parts: MigrationParts, slots: SlotSet): ClusterTask<void> {
  if (slots.count === 0) return;
  const plan = planFix(yield* viewsWithKeys(parts.cluster, slots));
  for (const step of plan.steps) {
    if (step.slots.intersects(slots)) yield* carryOut(parts, step);
  }
  const problem = plan.problems.find((one) => one.slots.intersects(slots));
  if (problem !== undefined) throw new MigrationError('NODE_UNREACHABLE', explain(problem));
}

/**
 * Repairs the whole cluster. Needs a recent look at it. If the run is stopped, it ends after the current step.
 * @throws MigrationError `NOT_REPAIRABLE` after everything else has been repaired
 */
export function* repairCluster(parts: MigrationParts, options: FixOptions): ClusterTask<void> {
  const { cluster } = parts;
  const primaries = [...cluster.views.keys()];
  const empty = primaries.filter((id) => cluster.slotsOf(id).count === 0);
  const source = primaries.find((id) => !empty.includes(id));
  const watch = new LossWatch(parts);
  yield* retry(parts, () => watchOpenSlots(cluster, watch));
  yield* withOpenSlots(
    cluster,
    watch.during(closeOpenSlots(parts, [], () => repairAll(parts, options))),
  );
  if (source === undefined || empty.length === 0) return;
  // Not before: a node may refuse writes while the cluster is down.
  yield* retry(parts, function* () {
    yield* cluster.look();
    for (const id of empty.filter((one) => cluster.slotsOf(one).count > 0)) {
      yield* copyLibraries(parts, cluster.successorOf(source), id);
    }
  });
}

function* repairAll(parts: MigrationParts, options: FixOptions): ClusterTask<void> {
  const { meter, isStopped } = parts;
  const views = yield* viewsWithAllKeys(parts.cluster);
  const { steps, problems } = planFix(views, options);
  for (const { slots, owner } of steps) {
    meter.expect(new Map([...slots].map((slot) => [slot, keysToMove(views, slot, owner)])));
  }
  for (const step of steps) {
    if (isStopped()) return;
    yield* carryOut(parts, step);
    meter.slotsMoved(step.slots);
  }
  if (problems.length > 0) throw new MigrationError('NOT_REPAIRABLE', explain(problems[0]));
}

function explain({ slots, message }: FixProblem): string {
  return (
    `slots ${briefly(slots)} cannot be repaired, because ${message}. Start that node again, or repair the ` +
    'cluster with abandonUnreachable, which gives up its keys'
  );
}

function keysToMove(views: readonly ClusterView[], slot: number, owner: string): number {
  return views.reduce(
    (sum, { self, keys }) => sum + (self === owner ? 0 : (keys?.get(slot) ?? 0)),
    0,
  );
}

function* carryOut({ cluster, keys }: MigrationParts, step: FixStep): ClusterTask<void> {
  for (const action of step.actions) {
    if (action.kind === 'moveKeys') {
      yield* keys.move(action, () => false);
      continue;
    }
    const { node, args, optional } = action;
    const [reply] = yield* cluster.exchange([{ node, commands: [args] }]);
    const error = errorOf(reply, cluster.nameOf(node), args);
    // Only the role of the node may be wrong, see `optional`.
    if (error !== null && !(optional && error.code === 'TOPOLOGY_CHANGED')) throw error;
  }
}
