// Brings slots to one primary, from whichever primaries have them.

import { SlotSet } from '@slotmesh/crc16-slots';
import { type KnownNode, ownEntryOf } from '../plan/cluster-view.ts';
import { briefly } from '../plan/wording.ts';
import { addressText, type ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import { LossWatch } from './loss-watch.ts';
import { moveAll } from './moves.ts';
import { finishReversals } from './open-slots.ts';
import { openSlotsOf, withOpenSlots } from './repair.ts';
import { retry } from './retry.ts';
import type { Run } from './run.ts';
import { shardOf } from './shards.ts';
import type { SlotMove } from './slot-move.ts';
import { redirectOpenSlots, requireOwner } from './slot-mover.ts';
import type { ClusterTask } from './task.ts';

/** The first round may finish an interrupted migration that takes some of the slots elsewhere. */
const ROUNDS_MAX = 2;

/**
 * Ends when the target says that it has all the slots, or when the run is stopped. `to` and `from` are ids or addresses.
 * @throws MigrationError
 */
export function* gatherSlots(
  run: Run,
  slots: SlotSet,
  to: string,
  from?: string,
): ClusterTask<void> {
  yield* withOpenSlots(run.cluster, gather(run, slots, to, from));
}

function* gather(run: Run, slots: SlotSet, to: string, from?: string): ClusterTask<void> {
  const { cluster } = run;
  yield* cluster.look();
  run.start();
  const named = primaryNamed(cluster, to);
  const target = yield* retry(run, () => replacementOf(cluster, named));
  if (target !== named) {
    run.note(`${cluster.nameOf(target)} has replaced ${to}, and gets the slots.`);
    yield* retry(run, () => redirectOpenSlots(cluster, named, target));
  }
  function* plan(): ClusterTask<SlotMove[]> {
    yield* cluster.look();
    return run.isStopped() ? [] : missingMoves(cluster, slots, target);
  }
  yield* finishReversals(run);
  let moves = yield* retry(run, plan);
  if (from !== undefined) requireSource(cluster, moves, from);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    if (run.isStopped()) return;
    yield* moveAll(run, moves, new LossWatch(run, true));
    moves = yield* retry(run, plan);
    if (moves.length === 0) return;
  }
  const message = `slots ${briefly(moves[0].slots)} do not stay on ${to}. Another migration may be running`;
  throw new MigrationError('PLAN_OUTDATED', message);
}

/** A step of a plan holds only while its source has the slots. An open slot is left out, because it may be going back. */
function requireSource(cluster: ClusterAccess, moves: readonly SlotMove[], from: string): void {
  const open = openSlotsOf(cluster.views.values());
  for (const { slots } of moves) {
    const closed = slots.difference(open);
    if (closed.count > 0)
      requireOwner(cluster, cluster.successorOf(nodeNamed(cluster, from)?.id ?? from), closed);
  }
}

function nodeNamed(cluster: ClusterAccess, name: string): KnownNode | undefined {
  const named = [...cluster.allViews.values()]
    .flatMap(({ nodes }) => nodes)
    .filter(({ id, host, hostname = host, port }) => {
      const addresses = [host, hostname].map((one) => addressText({ host: one, port }));
      return [id, cluster.nameOf(id), ...addresses].includes(name);
    });
  // A table may still list a former node with the same address.
  return named.find(({ id }) => cluster.allViews.has(id)) ?? named.at(0);
}

function primaryNamed(cluster: ClusterAccess, to: string): string {
  const node = nodeNamed(cluster, to);
  if (node !== undefined) {
    const { id, role } = node;
    if (cluster.allViews.has(id) ? cluster.views.has(id) : role === 'primary') return id;
  }
  // A replica is not followed: a primary that gives away its last slot becomes a replica in another shard.
  const view = node && cluster.allViews.get(node.id);
  const primary = (view ? ownEntryOf(view) : node)?.primary;
  const role = primary ? `, which is a replica of ${cluster.nameOf(primary)}` : '';
  const message = `to must name a primary of the cluster (${cluster.primaryNames}), not ${to}${role}`;
  throw new MigrationError('PLAN_OUTDATED', message);
}

/** The primary of the shard of a node that does not answer, or else that node. */
function* replacementOf(cluster: ClusterAccess, id: string): ClusterTask<string> {
  if (cluster.views.has(id)) return id;
  const [observer] = cluster.allViews.keys();
  const shard = yield* shardOf(cluster, observer, id);
  return [...shard.keys()].find((one) => cluster.slotsOf(one).count > 0) ?? id;
}

function missingMoves(cluster: ClusterAccess, wanted: SlotSet, to: string): SlotMove[] {
  const target = cluster.successorOf(to);
  let missing = wanted.difference(cluster.slotsOf(target));
  // The target lacks keys of the slots that it has begun to give away.
  const leaving = wanted
    .difference(missing)
    .intersection(SlotSet.from(cluster.views.get(target)?.migrating.keys() ?? []));
  const moves: SlotMove[] = leaving.count > 0 ? [{ from: target, to: target, slots: leaving }] : [];
  for (const from of cluster.views.keys()) {
    const slots = missing.intersection(cluster.slotsOf(from));
    if (slots.count > 0) moves.push({ from, to, slots });
    missing = missing.difference(slots);
  }
  if (missing.count === 0) return moves;
  const message = `no primary that answers has slots ${briefly(missing)}. Start their primary, or repair the cluster`;
  throw new MigrationError('NODE_UNREACHABLE', message);
}
