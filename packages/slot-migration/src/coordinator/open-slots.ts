// Decides the direction of the slots that an earlier migration has left open. A slot goes forward, unless the caller wants it at its
// source, or the target cannot take its keys.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import type { KeyRoute } from './key-mover.ts';
import { isRefusalOfKeys } from './reply-errors.ts';
import { type MigrationParts, retry } from './retry.ts';
import { interruptedReversals, reverse } from './reversal.ts';
import { findShortages } from './room.ts';
import type { SlotMove } from './slot-move.ts';
import type { ClusterTask } from './task.ts';

/** Needs a recent look at the cluster. A reversal that is refused is left to the repair that follows. */
export function* finishReversals(parts: MigrationParts): ClusterTask<void> {
  for (const route of yield* retry(parts, () => interruptedReversals(parts.cluster))) {
    yield* tryReverse(parts, route);
  }
}

/**
 * Runs `repair`, which has to close all open slots but the given ones. `steps` are the moves that the caller wants afterwards. They can
 * make room, so a slot that fits neither of its nodes stays open if they do not concern it.
 */
export function* closeOpenSlots(
  parts: MigrationParts,
  steps: readonly SlotMove[],
  repair: (except: SlotSet) => ClusterTask<void>,
): ClusterTask<void> {
  const { cluster, keys, limits, note } = parts;
  const reversed = new Set<number>();
  function* sendBack(route: KeyRoute, why: string): ClusterTask<string | null> {
    if (reversed.has(route.slot)) return 'it is on its way back already';
    const refusal = yield* tryReverse(parts, route);
    if (refusal !== null) return refusal;
    reversed.add(route.slot);
    note(`Slot ${route.slot} goes back to ${cluster.nameOf(route.from)}${why}.`);
    return null;
  }

  yield* finishReversals(parts);
  for (const route of routesOf(cluster)) {
    const { slot, from, to } = route;
    const goal = steps.find(({ slots }) => slots.has(slot))?.to;
    if (goal === from) {
      if ((yield* sendBack(route, '')) !== null) continue;
      const keysOf = () => cluster.countKeys(cluster.successorOf(to), SlotSet.of(slot));
      parts.meter.expect(yield* retry(parts, keysOf));
    } else if (!limits.ignoreMemory) {
      const move = { from, to, slots: SlotSet.of(slot) };
      const [shortage] = yield* retry(parts, () => findShortages(cluster, [move]));
      if (shortage?.isFullCache === false) yield* sendBack(route, `, because ${shortage.message}`);
    }
  }

  for (let stuck = SlotSet.EMPTY; ; ) {
    try {
      return yield* retry(parts, () => repair(stuck));
    } catch (error) {
      if (!isRefusalOfKeys(error)) throw error;
      yield* cluster.look();
      const route = routesOf(cluster).find(
        ({ slot }) => slot === keys.lastSlot && !stuck.has(slot),
      );
      if (route === undefined) throw error;
      const refusal = yield* sendBack(
        route,
        `, because ${cluster.nameOf(route.to)} refuses its keys`,
      );
      if (refusal === null) continue;
      const message = `${error.message}. Slot ${route.slot} cannot go back, because ${refusal}`;
      if (steps.length === 0 || steps.some(({ slots }) => slots.has(route.slot)))
        throw new MigrationError(
          error.code,
          `${message}. Other slots can still move, to make room`,
        );
      note(`Warning: ${message}. It stays open.`);
      stuck = stuck.union(SlotSet.of(route.slot));
    }
  }
}

/** The slots that are migrating according to both nodes. */
function routesOf(cluster: ClusterAccess): KeyRoute[] {
  return [...cluster.views].flatMap(([from, { migrating }]) =>
    [...migrating]
      .filter(
        ([slot, to]) =>
          cluster.slotsOf(from).has(slot) && cluster.views.get(to)?.importing.has(slot),
      )
      .map(([slot, to]) => ({ slot, from, to })),
  );
}

/** Returns why the slot cannot go back, or null if it does. */
function* tryReverse(parts: MigrationParts, route: KeyRoute): ClusterTask<string | null> {
  try {
    yield* reverse(parts, route);
    return null;
  } catch (error) {
    if (!(error instanceof MigrationError) || error.isPassing) throw error;
    yield* parts.cluster.look();
    return error.message;
  }
}
