// Carries out a list of moves: finishes what an earlier run has left, and chooses for each move how its slots travel.

import { SlotSet } from '@slotmesh/crc16-slots';
import { briefly } from '../plan/wording.ts';
import { commonDialect, slotsInFlight } from './atomic-dialects.ts';
import { moveAtomically, transportObstacle } from './atomic-mover.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import { requireExtensions } from './extensions.ts';
import { leftoversOf, mayHaveForeignKeys } from './foreign-keys.ts';
import { copyLibraries } from './libraries.ts';
import { LossWatch } from './loss-watch.ts';
import { readInfos } from './node-infos.ts';
import { closeOpenSlots } from './open-slots.ts';
import { openSlotsOf, repairSlots, watchOpenSlots, withOpenSlots } from './repair.ts';
import { databasesOf, fieldsOf, type Info, isFailure, textOf } from './replies.ts';
import { type MigrationParts, pollDelayMs, retry } from './retry.ts';
import { requireRoom } from './room.ts';
import { readsKeysOf, serverKindOf } from './server-kind.ts';
import { type SlotMove, splitSlots } from './slot-move.ts';
import { moveSlots } from './slot-mover.ts';
import type { ClusterTask } from './task.ts';

/** So that a slot with many keys does not keep others open for long. */
const GROUP_KEYS = 1000;
/** A failure or a stop discards the keys that an atomic migration has copied, and both nodes hold them until its end. */
const ATOMIC_GROUP_KEYS = 500_000;

/** A move with the number of keys in each of its slots. */
interface CountedMove {
  readonly from: string;
  readonly to: string;
  readonly keys: ReadonlyMap<number, number>;
}

/** See `MigrationCoordinator.move`. Needs a recent look at the cluster. */
export function* moveAll(
  parts: MigrationParts,
  steps: readonly SlotMove[],
  watch: LossWatch = new LossWatch(parts),
): ClusterTask<void> {
  yield* withOpenSlots(parts.cluster, watch.during(moveWatched(parts, steps, watch)));
}

function* moveWatched(
  parts: MigrationParts,
  steps: readonly SlotMove[],
  watch: LossWatch,
): ClusterTask<void> {
  const { cluster, meter } = parts;
  const awaited = yield* awaitAtomicMigrations(parts);
  const open = openSlotsOf(cluster.views.values());
  if (open.count > 0) {
    yield* retry(parts, () => watchOpenSlots(cluster, watch));
    yield* closeOpenSlots(parts, steps, (except) => repairSlots(parts, open.difference(except)));
    yield* cluster.look();
  }
  const interrupted = open.union(awaited);
  yield* retry(parts, () => returnLeftovers(parts, steps));
  for (const warning of yield* retry(parts, () => requireRoom(parts, steps))) parts.note(warning);
  const moves = yield* retry(parts, () => countMoves(parts, steps, interrupted));
  for (const { to, slots } of steps) {
    const finished = slots.intersection(interrupted).intersection(cluster.slotsOf(to));
    if (finished.count === 0) continue;
    meter.expect(new Map([...finished].map((slot) => [slot, 0])));
    meter.slotsMoved(finished);
  }
  for (const move of moves) {
    if (!parts.isStopped() && move.keys.size > 0) yield* moveOne(parts, move, watch);
  }
}

/** Waits for the atomic migrations that are running, and returns their slots. */
export function* awaitAtomicMigrations(parts: MigrationParts): ClusterTask<SlotSet> {
  const { cluster } = parts;
  const startMs = cluster.nowMs;
  const slots = yield* slotsInFlight(cluster);
  if (slots.count === 0) return slots;
  parts.note(`Waiting for the atomic migration of slots ${briefly(slots)} that is running.`);
  do {
    yield* cluster.wait(pollDelayMs(cluster.nowMs - startMs));
  } while (!parts.isStopped() && (yield* slotsInFlight(cluster)).count > 0);
  yield* cluster.look();
  return slots;
}

/** Leaves out slots that an interrupted migration has moved elsewhere. */
function* countMoves(
  { cluster, meter }: MigrationParts,
  steps: readonly SlotMove[],
  interrupted: SlotSet,
): ClusterTask<CountedMove[]> {
  const moves: CountedMove[] = [];
  for (const { from, to, slots } of steps) {
    const source = cluster.successorOf(from);
    const movable = cluster.slotsOf(source).difference(cluster.slotsOf(to));
    const left = slots.difference(interrupted.difference(movable));
    const keys = yield* cluster.countKeys(source, left);
    meter.expect(keys);
    moves.push({ from, to, keys });
  }
  return moves;
}

function* moveOne(
  given: MigrationParts,
  { from, to, keys }: CountedMove,
  watch: LossWatch,
): ClusterTask<void> {
  const { cluster, limits } = given;
  let receiver = to;
  let isDurable = false;
  const [source, target] = yield* retry(given, function* () {
    const nodes = [from, to].map((id) => cluster.successorOf(id));
    yield* copyLibraries(given, nodes[0], nodes[1]);
    const infos = yield* readInfos(cluster, nodes);
    yield* requireDatabases(cluster, nodes, infos[0]);
    const filled = SlotSet.of(...[...keys.keys()].filter((slot) => keys.get(slot) !== 0));
    const databases = [...databasesOf(infos[0]).keys()];
    if (filled.count > 0) yield* requireExtensions(cluster, nodes, filled, databases);
    watch.expect(nodes, infos, keys);
    watch.addTarget(nodes[1], infos[1]);
    receiver = nodes[1];
    isDurable = yield* hasDurableWrites(
      cluster,
      nodes.filter((_, i) => infos[i].has('slotmesh_version')),
    );
    return infos;
  });
  const parts = isDurable ? { ...given, isAtomicOnly: true } : given;
  const left = new Map(keys);
  const dialect = commonDialect(serverKindOf(source), serverKindOf(target));
  const isAtomic = dialect !== null && !limits.isKeyByKey;
  const obstacle = isAtomic
    ? yield* transportObstacle(cluster, dialect, { from, to }, [source, target])
    : null;
  if (obstacle !== null) fallBack(parts, obstacle);
  else if (isAtomic) {
    for (const group of splitSlots(keys, keys.size, ATOMIC_GROUP_KEYS)) {
      if (parts.isStopped()) return;
      // A shard with durable writes keeps no keys of other slots.
      const slots = isDurable
        ? group
        : yield* retry(parts, () => withoutLeftovers(parts, to, group));
      const refusal = yield* moveAtomically(parts, dialect, { from, to, slots });
      if (refusal !== null) {
        fallBack(parts, refusal);
        break;
      }
      for (const slot of slots) left.delete(slot);
    }
  }
  if (isDurable && !cluster.slotsOf(receiver).includes(SlotSet.from(left.keys()))) {
    const advice =
      dialect === null
        ? 'Choose a target that runs slotmesh'
        : 'Leave out keyByKey (--key-by-key) and the limits that imply it';
    throw new MigrationError(
      'COMMAND_REFUSED',
      `slots with durable writes never move key by key. ${advice}`,
    );
  }
  if (left.size > 0) yield* requireKeyByKey(cluster, { from, to, keys: left }, source, target);
  for (const slots of splitSlots(left, limits.slotsAtOnce, GROUP_KEYS)) {
    if (parts.isStopped()) return;
    watch.addReceiver(receiver);
    yield* moveSlots(parts, { from, to, slots }, parts.isStopped);
  }
}

function* hasDurableWrites(cluster: ClusterAccess, nodes: readonly string[]): ClusterTask<boolean> {
  const infos = yield* readInfos(cluster, nodes, ['INFO', 'slotmesh']);
  return infos.some((info) => /^(on|starting)$/.test(info.get('durable_mode') ?? ''));
}

function fallBack({ isAtomicOnly, note }: MigrationParts, refusal: string): void {
  if (isAtomicOnly) throw new MigrationError('COMMAND_REFUSED', refusal);
  note(`Moving key by key, because the atomic migration is refused: ${refusal}.`);
}

/** An atomic import would delete the target's leftover keys of a slot, and Valkey 9.1 would crash. Key by key, they join the others. */
function* withoutLeftovers(
  parts: MigrationParts,
  to: string,
  slots: SlotSet,
): ClusterTask<SlotSet> {
  const { cluster } = parts;
  const target = cluster.successorOf(to);
  const filled = yield* leftoversOf(cluster, target, slots);
  if (filled.count > 0)
    fallBack(parts, `${cluster.nameOf(target)} has leftover keys of slots ${briefly(filled)}`);
  return slots.difference(filled);
}

/** A source hands its leftover keys to their owners if the caller asks for their slots, or if it would drop them with its last slot. */
function* returnLeftovers(parts: MigrationParts, steps: readonly SlotMove[]): ClusterTask<void> {
  const { cluster } = parts;
  const given = new Map<string, SlotSet>();
  for (const { from, slots } of steps) {
    const source = cluster.successorOf(from);
    given.set(source, slots.union(given.get(source) ?? SlotSet.EMPTY));
  }
  for (const [source, slots] of given) {
    const own = cluster.slotsOf(source);
    const isEmptied = own.count > 0 && slots.includes(own);
    if (!isEmptied && own.includes(slots)) continue;
    if (yield* hasDurableWrites(cluster, [source])) continue;
    if (isEmptied && !(yield* mayHaveForeignKeys(cluster, source))) continue;
    const closed = (isEmptied ? SlotSet.ALL : slots).difference(
      openSlotsOf(cluster.views.values()),
    );
    const filled = yield* leftoversOf(cluster, source, closed);
    if (filled.count === 0) continue;
    parts.note(
      `${cluster.nameOf(source)} has leftover keys of slots ${briefly(filled)}. They move to their owners.`,
    );
    yield* repairSlots(parts, filled);
    yield* cluster.look();
  }
}

/** Clients of a database that the source uses may write to the slots at any time, so it counts even if the slots have no keys in it. */
function* requireDatabases(
  cluster: ClusterAccess,
  [source, target]: readonly string[],
  sourceInfo: Info,
): ClusterTask<void> {
  const database = Math.max(0, ...databasesOf(sourceInfo).keys());
  if (database === 0 || (yield* cluster.hasDatabase(target, database))) return;
  const message = `${cluster.nameOf(source)} has keys in database ${database}, which ${cluster.nameOf(target)} does not have. Give all nodes the same cluster-databases`;
  throw new MigrationError('INCOMPATIBLE_DATA', message);
}

/**
 * Refuses a move that could not be finished, before a slot is open. Clients would write to the target meanwhile, and the
 * slot could neither go forward nor back.
 */
function* requireKeyByKey(
  cluster: ClusterAccess,
  { from, to, keys }: CountedMove,
  sourceInfo: Info,
  targetInfo: Info,
): ClusterTask<void> {
  const [source, target] = [from, to].map((id) => cluster.successorOf(id));
  const [sender, receiver] = [sourceInfo, targetInfo].map(serverKindOf);
  const isEmpty = [...keys.values()].every((count) => count === 0);
  if (isEmpty || targetInfo.size === 0 || readsKeysOf(receiver, sender)) return;
  const commands = [['CONFIG', 'GET', 'rdb-version-check']];
  const [check] = yield* cluster.exchange([{ node: target, commands }]);
  if (!isFailure(check) && textOf(fieldsOf(check).get('rdb-version-check')) === 'relaxed') return;
  const message = `${cluster.nameOf(target)} (${receiver.name}) cannot read the keys of ${cluster.nameOf(source)} (${sender.name}). Move the slots to a node of slotmesh first, and from there to the target`;
  throw new MigrationError('INCOMPATIBLE_DATA', message);
}
