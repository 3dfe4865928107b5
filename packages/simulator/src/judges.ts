// The registry of judges. All of them share one world, and the phases up to the end of the faults.

import { ClientRun } from './client-run.ts';
import { clientOptions } from './client-settings.ts';
import { DiskRun } from './disk-runs/disk-run.ts';
import { diskFault, forDisk, withDiskRows } from './disk-runs/disk-settings.ts';
import { DISK_RULES } from './disk-runs/rules.ts';
import { DurableRun } from './durable-writes/durable-run.ts';
import { DURABLE_RULES } from './durable-writes/rules.ts';
import { durableFault, forDurable, withDurableRows } from './durable-writes/settings.ts';
import { CLIENT_VIEW_RULES } from './judge/rules.ts';
import type { JudgeEntry } from './judge-entry.ts';
import { repair } from './operators/repair.ts';
import type { Judge } from './options.ts';
import { ClusterWorld } from './world/cluster-world.ts';
import type { World } from './world/contract.ts';

const nodes: JudgeEntry = {
  rules: {},
  settings: (drawn, given) => ({ ...drawn, ...given }),
  start: () => ({}),
  *audit(_run, phases) {
    yield* phases.converge();
    yield* phases.rest();
    yield* phases.drill();
    yield* phases.endure();
    yield* phases.restart();
  },
};

const clients: JudgeEntry<ClientRun> = {
  rules: CLIENT_VIEW_RULES,
  settings: clientOptions,
  start: (world) => new ClientRun(withServers(world)),
  *audit(run, phases) {
    yield* phases.converge();
    phases.enter('auditing');
    yield* run.audit();
  },
};

const disk: JudgeEntry<DiskRun> = {
  rules: DISK_RULES,
  tables: withDiskRows,
  settings: forDisk,
  drawFault: diskFault,
  start: (world) => new DiskRun(withServers(world)),
  audit: (run, phases) => run.audit(phases),
};

const durable: JudgeEntry<DurableRun> = {
  rules: DURABLE_RULES,
  tables: withDurableRows,
  settings: forDurable,
  drawFault: durableFault,
  start: (world) => new DurableRun(withServers(world)),
  *audit(run, phases) {
    // The shards must serve before the last order has run out, unless nodes have to meet again.
    yield* phases.settle(phases.world.history.severed.size > 0);
    repair(phases.world);
    phases.convergedMs = yield* run.recover();
    phases.enter('auditing');
    yield* run.audit();
  },
};

export const JUDGES: Readonly<Record<Judge, JudgeEntry>> = { nodes, clients, disk, durable };

function withServers(world: World): ClusterWorld {
  if (world instanceof ClusterWorld) return world;
  throw new TypeError('clients need a ClusterWorld');
}
