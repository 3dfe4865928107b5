// Moves a group of slots from one primary to another.
//
// The cluster itself holds the state: which slots are open, and which keys are where. An attempt reads it and does what is
// missing, so the same code starts a migration, repeats a step that has failed, and continues after a failover.
//
// After a failure, a slot with keys on both nodes stays open. The next run decides its direction: see open-slots.ts.

import { SlotSet } from '@slotmesh/crc16-slots';
import { briefly } from '../plan/wording.ts';
import type { ClusterAccess, Command } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import { openSlotsOf, repairSlots } from './repair.ts';
import { errorOf, isRefusalOfKeys } from './reply-errors.ts';
import { type MigrationParts, retry } from './retry.ts';
import type { SlotMove } from './slot-move.ts';
import type { ClusterTask } from './task.ts';

/**
 * Moves the slots. If `isStopped` returns true, stops after the current batch of keys, and leaves no slot open.
 * @throws MigrationError after it has closed all slots that can be closed
 */
export function* moveSlots(
  parts: MigrationParts,
  move: SlotMove,
  isStopped: () => boolean,
): ClusterTask<void> {
  try {
    const isDone = yield* retry(parts, () => attempt(parts, move, isStopped));
    if (!isDone) yield* retry(parts, () => closeAfterStop(parts, move));
  } catch (error) {
    if (!(error instanceof MigrationError)) throw error;
    const open = yield* closeAfterFailure(parts, move);
    const way = `. Slots ${briefly(open)} stay open. To take them back, move them to ${parts.cluster.nameOf(move.from)}`;
    const hasWayBack = open.count > 0 && isRefusalOfKeys(error);
    throw new MigrationError(error.code, error.message + (hasWayBack ? way : ''), open);
  }
}

/** Returns false if it was stopped. */
function* attempt(
  { cluster, keys, meter }: MigrationParts,
  { from, to, slots }: SlotMove,
  isStopped: () => boolean,
): ClusterTask<boolean> {
  if (isStopped()) return false;
  const source = cluster.successorOf(from);
  const target = cluster.successorOf(to);
  const left = slots.difference(cluster.slotsOf(target));
  requireOwner(cluster, source, left);
  // The target comes first: the source redirects clients to it as soon as the slot is migrating.
  yield* cluster.command(target, [
    ...setSlots(staleImports(cluster, target, source).intersection(left), 'NODE', source),
    ...setSlots(left, 'IMPORTING', source),
  ]);
  yield* cluster.command(source, setSlots(left, 'MIGRATING', target));
  // From now on, new keys are created on the target, so an empty slot stays empty.
  const counts = yield* cluster.countKeys(source, left);
  for (const [slot, count] of counts) {
    if (count > 0) yield* keys.move({ slot, from: source, to: target }, isStopped);
  }
  if (isStopped()) return false;
  // The target comes first again: if the source gave the slot away and the target stopped, no node would have it.
  yield* cluster.command(target, setSlots(left, 'NODE', target));
  // Includes slots that the target has received in an earlier attempt, if the source has not heard of it.
  const lost = slots.intersection(cluster.slotsOf(source).union(migratingOf(cluster, source)));
  yield* announce(cluster, lost, source, target);
  meter.slotsMoved(slots);
  return true;
}

/** Redis 7.0 ignores the new owner of a slot that it imports. After a failover of the source, it is down until it is told. */
function staleImports(cluster: ClusterAccess, target: string, source: string): SlotSet {
  const view = cluster.views.get(target);
  const known = view?.nodes.find(({ id }) => id === source)?.slots ?? SlotSet.EMPTY;
  return SlotSet.from(view?.importing.keys() ?? []).difference(known);
}

/** Lets the slots that are migrating to a failed node migrate to its successor. */
export function* redirectOpenSlots(
  cluster: ClusterAccess,
  failed: string,
  successor: string,
): ClusterTask<void> {
  for (const [source, { migrating }] of cluster.views) {
    const open = [...migrating.keys()].filter((slot) => migrating.get(slot) === failed);
    const slots = SlotSet.from(open)
      .intersection(cluster.slotsOf(source))
      .difference(cluster.slotsOf(successor));
    yield* cluster.command(successor, setSlots(slots, 'IMPORTING', source));
    yield* cluster.command(source, setSlots(slots, 'MIGRATING', successor));
  }
}

function migratingOf(cluster: ClusterAccess, id: string): SlotSet {
  return SlotSet.from(cluster.views.get(id)?.migrating.keys() ?? []);
}

/** @throws MigrationError unless `source` had all the slots at the last look */
export function requireOwner(cluster: ClusterAccess, source: string, slots: SlotSet): void {
  const foreign = slots.difference(cluster.slotsOf(source));
  if (foreign.count === 0) return;
  const owner = [...cluster.views.keys()].find((id) => cluster.slotsOf(id).intersects(foreign));
  if (owner === undefined) {
    const message = `no primary has slots ${briefly(foreign)}. Wait until the nodes agree, or repair the cluster`;
    throw new MigrationError('TOPOLOGY_CHANGED', message);
  }
  const [actual, expected] = [owner, source].map((id) => cluster.nameOf(id));
  const message = `slots ${briefly(foreign)} belong to ${actual}, not to ${expected}. Make a new plan`;
  throw new MigrationError('PLAN_OUTDATED', message);
}

/** Tells the source and all other primaries about the new owner. */
function* announce(
  cluster: ClusterAccess,
  slots: SlotSet,
  source: string,
  target: string,
): ClusterTask<void> {
  const commands = setSlots(slots, 'NODE', target);
  const others = new Set([source, ...cluster.views.keys()]);
  others.delete(target);
  const replies = yield* cluster.exchange([...others].map((node) => ({ node, commands })));
  if (source === target) return;
  // Other nodes hear of the new owner from the target as well, but only this command closes the slot on the source. If
  // this was its last slot, the source is a replica now and refuses the command.
  for (const [i, command] of commands.entries()) {
    const error = errorOf(replies[i], cluster.nameOf(source), command);
    if (error !== null && error.code !== 'TOPOLOGY_CHANGED') throw error;
  }
}

/** Leaves no slot of the group open: gives back those without keys on the target, and finishes the others. */
function* closeAfterStop(parts: MigrationParts, move: SlotMove): ClusterTask<void> {
  const { cluster, meter } = parts;
  const open = yield* openSlots(cluster, move);
  yield* giveBack(cluster, move, open);
  yield* repairSlots(parts, open);
  yield* cluster.look();
  meter.slotsMoved(move.slots.intersection(cluster.slotsOf(cluster.successorOf(move.to))));
}

/**
 * Closes the slots of the group that have all their keys on one node, because no more keys can be moved. Returns the slots
 * that stay open.
 */
function* closeAfterFailure(parts: MigrationParts, move: SlotMove): ClusterTask<SlotSet> {
  const { cluster } = parts;
  let open = move.slots;
  try {
    open = yield* openSlots(cluster, move);
    yield* giveBack(cluster, move, open);
    const source = cluster.successorOf(move.from);
    const counts = yield* cluster.countKeys(source, open);
    const migrating = open.intersection(migratingOf(cluster, source));
    const divided = SlotSet.from([...migrating].filter((slot) => counts.get(slot) !== 0));
    yield* repairSlots(parts, open.difference(divided));
    return divided;
  } catch (error) {
    // A node does not answer, so nothing more can be done. The first error says why.
    if (error instanceof MigrationError) return open;
    throw error;
  }
}

function* openSlots(cluster: ClusterAccess, { slots }: SlotMove): ClusterTask<SlotSet> {
  yield* cluster.look();
  return openSlotsOf(cluster.views.values()).intersection(slots);
}

/** Closes slots on the source if the target has no keys of them. The source keeps them. */
function* giveBack(
  cluster: ClusterAccess,
  { from, to }: SlotMove,
  open: SlotSet,
): ClusterTask<void> {
  const source = cluster.successorOf(from);
  const target = cluster.successorOf(to);
  const counts = yield* cluster.countKeys(target, open);
  const isUnmoved = (slot: number) => counts.get(slot) === 0;
  const unmoved = SlotSet.from([...open].filter(isUnmoved));
  yield* cluster.command(source, setSlots(unmoved, 'STABLE'));
  yield* cluster.look();
}

function setSlots(slots: SlotSet, state: string, node?: string): Command[] {
  const rest = node === undefined ? [state] : [state, node];
  return [...slots].map((slot) => ['CLUSTER', 'SETSLOT', String(slot), ...rest]);
}
