// Reverses the migration of an open slot, so that its keys go back to the source.
//
// The source cannot simply take them: it refuses keys while the slot is migrating, and afterwards it would tell clients that the keys on
// the target do not exist. So the two nodes swap their parts, and the result is an ordinary migration in the other direction:
//
// 1. The target parks the slot.
// 2. The source gives up the slot and parks it. It keeps its keys, because a node deletes them only when it loses a slot by gossip.
// 3. The target takes the slot, and migrates it.
// 4. The source imports the slot from the target.
//
// A node *parks* a slot by importing it from a third primary. If it imported from the other node, it would take the slot by itself when
// that node does not claim it. If it closed the slot, it would drop the keys at a restart or a failover. The slot is closed instead if
// there is no third primary, or if the target needs several commands for step 3: the end of an import would attract clients too early.
//
// Between the steps, clients can be redirected in a circle, but get no wrong answer. The tables of the nodes show which step is next.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { type ClusterView, entryIn } from '../plan/cluster-view.ts';
import type { ClusterAccess, Command } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import type { KeyRoute } from './key-mover.ts';
import { readInfos } from './node-infos.ts';
import { errorOf } from './reply-errors.ts';
import { type MigrationParts, pollDelayMs, retry } from './retry.ts';
import { findShortages } from './room.ts';
import { readsKeysOf, type ServerKind, serverKindOf } from './server-kind.ts';
import type { ClusterReply, ClusterTask } from './task.ts';

/** Runs the commands in ARGV, each of which is one string. */
const SCRIPT = `for _, line in ipairs(ARGV) do
  local words = {}
  for word in line:gmatch('%S+') do words[#words + 1] = word end
  redis.call(unpack(words))
end`;

const BUMP: Command = ['CLUSTER', 'BUMPEPOCH'];

/** After this time, the wait for a config epoch counts as a failed attempt. */
const EPOCH_MS_MAX = 1000;

/** How a node runs several commands without a client in between. */
type Batching = 'transaction' | 'script' | 'none';

/**
 * Leaves the slot migrating from `to` to `from`, or closed at `from`.
 * @throws MigrationError. If the slot cannot go back, it stays as it was
 */
export function* reverse(parts: MigrationParts, route: KeyRoute): ClusterTask<void> {
  const { cluster } = parts;
  const { slot } = route;
  yield* cluster.look();
  yield* retry(parts, function* () {
    const [from, to] = [route.from, route.to].map((id) => cluster.successorOf(id));
    yield* swapParts(parts, { slot, from, to });
  });
  yield* cluster.look();
  yield* retry(parts, function* () {
    const [from, to] = [route.from, route.to].map((id) => cluster.successorOf(id));
    if (!cluster.slotsOf(to).has(slot)) return;
    // The source's next config epoch has to beat the target's, or a late claim of the target would delete the keys.
    yield* awaitEpoch(cluster, from, to);
    const closing = cluster.views.get(from)?.migrating.has(slot) ? [setSlot(slot, 'STABLE')] : [];
    yield* cluster.command(from, [...closing, setSlot(slot, 'IMPORTING', to)]);
  });
  yield* cluster.look();
}

/** The reversals that were interrupted between two steps. Needs a recent look at the cluster. */
export function* interruptedReversals(cluster: ClusterAccess): ClusterTask<KeyRoute[]> {
  const views = [...cluster.views.values()];
  const owned = views.reduce((all, { self }) => all.union(cluster.slotsOf(self)), SlotSet.EMPTY);
  const listed = (view: ClusterView, id: string) => entryIn(view, id)?.slots ?? SlotSet.EMPTY;
  const routes = new Map<number, KeyRoute>();
  for (const source of views) {
    const from = source.self;
    for (const [slot, to] of source.migrating) {
      const isIgnored =
        cluster.views.get(to)?.importing.has(slot) === false && !cluster.slotsOf(to).has(slot);
      if (isIgnored && cluster.slotsOf(from).has(slot) && (yield* hasKeys(cluster, to, slot)))
        routes.set(slot, { slot, from, to });
    }
    if (owned.count === SLOT_COUNT) continue;
    // After step 2, each node names the other as the owner. Either one can do step 3, because the direction is decided afterwards.
    for (const target of views) {
      const to = target.self;
      for (const slot of listed(source, to).intersection(listed(target, from)).difference(owned)) {
        if ((yield* hasKeys(cluster, from, slot)) && (yield* hasKeys(cluster, to, slot)))
          routes.set(slot, { slot, from, to });
      }
    }
  }
  return [...routes.values()];
}

function* swapParts(parts: MigrationParts, route: KeyRoute): ClusterTask<void> {
  const { cluster } = parts;
  const { slot, from, to } = route;
  const kinds = (yield* readInfos(cluster, [from, to])).map(serverKindOf);
  const [atSource, atTarget] = [from, to].map((id, i) => batchingOf(cluster, id, kinds[i]));
  const importing = setSlot(slot, 'IMPORTING', from);
  const third = [...cluster.views.keys()].find(
    (id) => id !== from && id !== to && cluster.slotsOf(id).count > 0,
  );
  const closing = setSlot(slot, 'STABLE');
  const canPark = third !== undefined && atTarget !== 'none';
  const parking = canPark ? [setSlot(slot, 'IMPORTING', third)] : [];
  if (cluster.slotsOf(from).has(slot)) {
    if (cluster.views.get(from)?.migrating.has(slot) !== true) return;
    // This also shows that the user may do step 3.
    yield* runBatch(cluster, to, atTarget, [importing, ...(atTarget === 'none' ? [BUMP] : [])]);
    const isDivided = yield* hasKeys(cluster, to, slot);
    if (isDivided) yield* prepare(parts, route, kinds);
    else {
      yield* cluster.command(to, [closing]);
      if (!(yield* hasKeys(cluster, to, slot))) {
        yield* cluster.command(from, [closing]);
        return;
      }
    }
    yield* cluster.command(to, canPark ? parking : [closing]);
    try {
      yield* runBatch(cluster, from, atSource, [
        ['CLUSTER', 'DELSLOTS', String(slot)],
        // slotmesh saves the keys as lost writes if the slot gets an owner before it is imported.
        ...parking,
        // Without an owner, the source sends no client to a target that needs several commands for step 3.
        ...(atTarget === 'none' ? [] : [setSlot(slot, 'NODE', to)]),
        closing,
        ...parking,
      ]);
    } catch (error) {
      if (error instanceof MigrationError && !error.isPassing)
        yield* cluster.command(to, [importing]);
      throw error;
    }
  }
  if (!cluster.slotsOf(from).has(slot)) yield* awaitEpoch(cluster, to, from);
  // Outside a transaction, SETSLOT waits until the replicas have it.
  if (canPark) yield* cluster.command(from, parking);
  // The end of an import raises the config epoch too, but tells all nodes at once.
  const newEpoch = atTarget === 'none' ? BUMP : importing;
  const taking = cluster.slotsOf(to).has(slot) ? [] : [newEpoch, setSlot(slot, 'NODE', to)];
  yield* runBatch(cluster, to, atTarget, [...taking, setSlot(slot, 'MIGRATING', from)]);
  if (atTarget === 'none') yield* cluster.command(from, [setSlot(slot, 'NODE', to)]);
  // A release up to 0.6.0 does not tell its replicas the commands of a transaction.
  else yield* cluster.command(to, [setSlot(slot, 'MIGRATING', from)]);
}

/** Checks that the source can take the target's keys. */
function* prepare(
  { cluster, keys, limits }: MigrationParts,
  route: KeyRoute,
  [source, target]: readonly ServerKind[],
): ClusterTask<void> {
  const { slot, from, to } = route;
  // Other nodes would answer a claim with a smaller config epoch by an UPDATE, and the target would delete its keys.
  yield* awaitEpoch(cluster, to, from);
  if (!readsKeysOf(source, target)) {
    const message = `${cluster.nameOf(from)} (${source.name}) cannot read the keys of ${cluster.nameOf(to)} (${target.name})`;
    throw new MigrationError('INCOMPATIBLE_DATA', message);
  }
  const back = { from: to, to: from, slots: SlotSet.of(slot) };
  const [shortage] = limits.ignoreMemory ? [] : yield* findShortages(cluster, [back]);
  if (shortage?.isFullCache === false)
    throw new MigrationError('TARGET_OUT_OF_MEMORY', shortage.message);
  yield* keys.deleteHiddenCopies(route);
}

/** Waits until `observer` knows the config epoch of node `id`. */
function* awaitEpoch(cluster: ClusterAccess, observer: string, id: string): ClusterTask<void> {
  const startMs = cluster.nowMs;
  while (cluster.nowMs - startMs < EPOCH_MS_MAX) {
    const [known, actual] = [observer, id].map((node) => {
      const view = cluster.views.get(node);
      return view && entryIn(view, id)?.configEpoch;
    });
    if (known !== undefined && actual !== undefined && known >= actual) return;
    yield* cluster.wait(pollDelayMs(cluster.nowMs - startMs));
    yield* cluster.look();
  }
  const message = `${cluster.nameOf(observer)} does not know the config epoch of ${cluster.nameOf(id)} yet`;
  throw new MigrationError('TOPOLOGY_CHANGED', message);
}

function* hasKeys(cluster: ClusterAccess, node: string, slot: number): ClusterTask<boolean> {
  return (yield* cluster.countKeys(node, SlotSet.of(slot))).get(slot) !== 0;
}

/** Redis 7.0 refuses transactions while it is full. Valkey crashes if SETSLOT has to wait for replicas in a transaction or a script. */
function batchingOf(
  cluster: ClusterAccess,
  id: string,
  { product, version }: ServerKind,
): Batching {
  if (product === 'slotmesh') return 'transaction';
  // Without INFO, the version is 0 and the product is unknown.
  if (product === 'Redis' && version > 0) return 'script';
  const hasReplicas = cluster.views.get(id)?.nodes.some(({ primary }) => primary === id);
  return hasReplicas ? 'none' : 'script';
}

/** If the first command is refused, no other one runs. */
function* runBatch(
  cluster: ClusterAccess,
  node: string,
  batching: Batching,
  commands: readonly Command[],
): ClusterTask<void> {
  if (batching === 'none') {
    yield* cluster.command(node, commands.slice(0, 1));
    yield* cluster.command(node, commands.slice(1));
  } else if (batching === 'script') {
    yield* cluster.command(node, [['EVAL', SCRIPT, '0', ...commands.map((one) => one.join(' '))]]);
  } else {
    const replies = yield* cluster.command(node, [['MULTI'], ...commands, ['EXEC']]);
    for (const [i, reply] of ((replies.at(-1) ?? []) as ClusterReply[]).entries()) {
      const error = errorOf(reply, cluster.nameOf(node), commands[i]);
      if (error !== null) throw error;
    }
  }
}

function setSlot(slot: number, ...state: readonly string[]): Command {
  return ['CLUSTER', 'SETSLOT', String(slot), ...state];
}
