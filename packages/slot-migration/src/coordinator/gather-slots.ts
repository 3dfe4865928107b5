// Brings slots to one primary, from whichever primaries have them.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { ownEntryOf } from '../plan/cluster-view.ts';
import { briefly } from '../plan/wording.ts';
import { addressText, type ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import { LossWatch } from './loss-watch.ts';
import { moveAll } from './moves.ts';
import { withOpenSlots } from './repair.ts';
import { retry } from './retry.ts';
import type { Run } from './run.ts';
import { shardOf } from './shards.ts';
import { redirectOpenSlots, type SlotMove } from './slot-mover.ts';
import type { ClusterTask } from './task.ts';

/** The first round may finish an interrupted migration that takes some of the slots elsewhere. */
const ROUNDS_MAX = 2;

/**
 * Ends when the target says that it has all the slots, or when the run is stopped. `to` is an id or an address.
 * @throws MigrationError
 */
export function* gatherSlots(run: Run, slots: SlotSet, to: string): ClusterTask<void> {
  yield* withOpenSlots(run.cluster, gather(run, slots, to));
}

function* gather(run: Run, slots: SlotSet, to: string): ClusterTask<void> {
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
  let moves = yield* retry(run, plan);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    if (run.isStopped()) return;
    yield* moveAll(run, moves, new LossWatch(run, true));
    moves = yield* retry(run, plan);
    if (moves.length === 0) return;
  }
  const message = `slots ${briefly(moves[0].slots)} do not stay on ${to}. Another migration may be running`;
  throw new MigrationError('PLAN_OUTDATED', message);
}

function primaryNamed(cluster: ClusterAccess, to: string): string {
  const named = [...cluster.allViews.values()]
    .flatMap(({ nodes }) => nodes)
    .filter(({ id, host, hostname = host, port }) => {
      const addresses = [host, hostname].map((name) => addressText({ host: name, port }));
      return [id, cluster.nameOf(id), ...addresses].includes(to);
    });
  // A table may still list a former node with the same address.
  const node = named.find(({ id }) => cluster.allViews.has(id)) ?? named.at(0);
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
  let missing = wanted.difference(cluster.slotsOf(cluster.successorOf(to)));
  const moves: SlotMove[] = [];
  for (const from of cluster.views.keys()) {
    const slots = missing.intersection(cluster.slotsOf(from));
    if (slots.count > 0) moves.push({ from, to, slots });
    missing = missing.difference(slots);
  }
  if (missing.count === 0) return moves;
  const message = `no primary that answers has slots ${briefly(missing)}. Start their primary, or repair the cluster`;
  throw new MigrationError('NODE_UNREACHABLE', message);
}
