// What a run adds if its shards have `slotmesh-read-lease yes`. A lease is short, so ordinary traffic rarely meets its end.

import { apart, holdRoutes } from '../faults/cuts.ts';
import { type Fault, namesOf } from '../faults/fault.ts';
import { pauseAll } from '../faults/processes.ts';
import { isLive } from '../operators/operator.ts';
import type { Dice } from '../random.ts';
import type { Timers } from '../story.ts';
import { owns } from '../tables.ts';
import type { SimNode, World } from '../world/contract.ts';
import { shardFault } from './faults.ts';
import { wallIn } from './refusals.ts';

export const READ_LEASE: Readonly<Record<string, string>> = { 'slotmesh-read-lease': 'yes' };
/** The lease allows clock rates that differ by 4 %. */
export const LEASE_SPREAD_MAX = 0.019;
/** Clients race from a lease before the fault until a lease after it. */
const RACE_MS = 250;
const RACE_STEP_MS = 8;
/** Long enough for a successor to drop a silent primary. */
const PAUSE_MS = 1400;

interface Race {
  readonly world: World;
  readonly dice: Dice;
  readonly timers: Timers;
  readonly primary: SimNode;
  readonly replica: SimNode;
  /** Clients race again after this time. */
  readonly raceAfter: (delayMs: number) => void;
}

/** Clients keep reading from the primary, and write to its successor at once. `prepare` returns the fault, which strikes during a lease. */
function leaseRace(name: string, title: string, prepare: (race: Race) => () => void): Fault {
  return shardFault(name, title, ({ world, dice, timers, primary, replicas }) => {
    const { busySlots, guarantees } = world.history;
    const [slot] = dice.sample(
      busySlots.filter((one) => owns(primary, one)),
      1,
    );
    const [replica] = dice.sample(replicas, 1);
    if (slot === undefined || replica === undefined) return null;
    const raceAfter = (delayMs: number): void => {
      for (let ms = 0; ms < RACE_MS; ms += RACE_STEP_MS) {
        timers.after(delayMs + ms, () => guarantees.race?.(slot, primary));
      }
    };
    raceAfter(0);
    timers.after(
      dice.between(60, 120),
      prepare({ world, dice, timers, primary, replica, raceAfter }),
    );
    return { what: namesOf([primary, replica]), forMs: PAUSE_MS + 2 * RACE_MS };
  });
}

function promote(replica: SimNode): void {
  if (isLive(replica)) replica.execute({ kind: 'failover', mode: 'takeover' });
}

export const LEASE_RACES: readonly Fault[] = [
  leaseRace(
    'lease-firewall',
    'a firewall encloses a primary with a lease, so a member takes over at once',
    ({ world, timers, primary }) =>
      () =>
        void timers.atStop(wallIn(world, primary)),
  ),

  leaseRace(
    'lease-restart',
    'the same, and the member restarts before an operator promotes it',
    ({ world, dice, timers, primary, replica }) =>
      () => {
        timers.atStop(wallIn(world, primary));
        if (!isLive(replica)) return;
        replica.stop('killed', dice);
        replica.start();
        timers.after(dice.between(1, 20), () => promote(replica));
      },
  ),

  leaseRace(
    'lease-one-member',
    'only the other members renew the lease of a primary, and then the one that has granted nothing is promoted',
    ({ world, timers, primary, replica }) => {
      timers.atStop(holdRoutes(world.network, apart([primary], [replica]), 'replication'));
      return () => {
        timers.atStop(wallIn(world, primary));
        promote(replica);
      };
    },
  ),

  leaseRace(
    'lease-pause',
    'a primary is paused and replaced while grants are in flight; they reach it before the news of its successor',
    ({ world, timers, primary, replica, raceAfter }) =>
      () => {
        timers.atStop(wallIn(world, primary, 'bus'));
        timers.after(PAUSE_MS, timers.atStop(pauseAll([primary])));
        timers.after(RACE_STEP_MS, () => promote(replica));
        raceAfter(PAUSE_MS - 4 * RACE_STEP_MS);
      },
  ),
];
