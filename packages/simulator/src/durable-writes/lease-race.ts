// What a run adds if its shards have `slotmesh-read-lease yes`. A lease is short, so ordinary traffic rarely meets its end.

import { apart, holdRoutes } from '../faults/cuts.ts';
import { type Fault, namesOf, timeouts } from '../faults/fault.ts';
import { pauseAll } from '../faults/processes.ts';
import { isLive } from '../operators/operator.ts';
import { Timers } from '../story.ts';
import { shardFault } from './faults.ts';
import { wallIn } from './refusals.ts';

export const READ_LEASE: Readonly<Record<string, string>> = { 'slotmesh-read-lease': 'yes' };
/** The lease allows clock rates that differ by 4 %. */
export const LEASE_SPREAD_MAX = 0.019;
/** Clients race from a lease before the fault until a lease after it. */
const RACE_MS = 250;
const RACE_STEP_MS = 8;

export const LEASE_RACE: Fault = shardFault(
  'lease-race',
  'a primary is replaced while clients keep reading from it, and others write to its successor at once',
  ({ world, dice, timers, primary, replicas }) => {
    const slots = world.history.busySlots.filter(
      (slot) => primary.topology.ownerOf(slot) === primary.topology.self,
    );
    const [slot] = dice.sample(slots, 1);
    const [replica] = dice.sample(replicas, 1);
    if (slot === undefined || replica === undefined) return null;
    const race = (): void => {
      const steps = new Timers(world);
      steps.repeat(
        () => RACE_STEP_MS,
        () => world.history.guarantees.race?.(slot, primary),
      );
      timers.after(RACE_MS, timers.atStop(steps.stop));
    };
    const how = dice.pick(['firewall', 'restart', 'one member', 'pause'] as const);
    const pauseMs = how === 'pause' ? timeouts(world, dice, 0.15, 2) : 0;
    race();
    // The other members go on renewing the lease, and this one is promoted.
    if (how === 'one member') {
      timers.atStop(holdRoutes(world.network, apart([primary], [replica]), 'replication'));
    }
    timers.after(dice.between(60, 120), () => {
      if (how === 'pause') {
        // Grants that are in flight reach the primary when it wakes, and the news of its successor does not.
        timers.atStop(wallIn(world, primary, 'bus'));
        timers.after(pauseMs, timers.atStop(pauseAll([primary])));
        timers.after(pauseMs - RACE_MS / 2, race);
        return;
      }
      timers.atStop(wallIn(world, primary));
      if (how === 'restart' && isLive(replica)) {
        replica.stop('killed', dice);
        replica.start();
      }
      if (how !== 'firewall' && isLive(replica))
        replica.execute({ kind: 'failover', mode: 'takeover' });
    });
    return { what: `${namesOf([primary, replica])}, ${how}`, forMs: pauseMs + 2 * RACE_MS };
  },
);
