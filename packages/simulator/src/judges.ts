// The registry of judges. All of them share one world, and the phases up to the end of the faults.

import { ClientRun } from './client-run.ts';
import { forClients } from './client-settings.ts';
import { DiskRun } from './disk-runs/disk-run.ts';
import { diskFault, forDisk, withDiskRows } from './disk-runs/disk-settings.ts';
import { DISK_RULES } from './disk-runs/rules.ts';
import { DurableRun } from './durable-writes/durable-run.ts';
import { DURABLE_RULES } from './durable-writes/rules.ts';
import { durableFault, forDurable, withDurableRows } from './durable-writes/settings.ts';
import { CLIENT_VIEW_RULES } from './judge/rules.ts';
import type { JudgeEntry } from './judge-entry.ts';
import type { Judge } from './options.ts';
import { ClusterWorld } from './world/cluster-world.ts';
import type { World } from './world/contract.ts';

export const JUDGES: Readonly<Record<Judge, JudgeEntry>> = {
  nodes: {
    rules: {},
    settings: (drawn, given) => ({ ...drawn, ...given }),
    start: () => ({ audit: (phases) => phases.all() }),
  },
  clients: {
    rules: CLIENT_VIEW_RULES,
    settings: forClients,
    start: (world) => new ClientRun(withServers(world)),
  },
  disk: {
    rules: DISK_RULES,
    tables: withDiskRows,
    settings: forDisk,
    drawFault: diskFault,
    start: (world) => new DiskRun(withServers(world)),
  },
  durable: {
    rules: DURABLE_RULES,
    tables: withDurableRows,
    settings: forDurable,
    drawFault: durableFault,
    start: (world) => new DurableRun(withServers(world)),
  },
};

function withServers(world: World): ClusterWorld {
  if (world instanceof ClusterWorld) return world;
  throw new TypeError('clients need a ClusterWorld');
}
