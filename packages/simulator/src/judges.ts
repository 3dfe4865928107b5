// The registry of judges. All of them share one world, and the phases up to the end of the faults.

import { ClientRun } from './client-run.ts';
import { forClients } from './client-settings.ts';
import { CUSTODY_RULES } from './custody/custody.ts';
import { DiskRun } from './disk-runs/disk-run.ts';
import { diskFault, forDisk, withDiskRows } from './disk-runs/disk-settings.ts';
import { DISK_RULES } from './disk-runs/rules.ts';
import { DurableRun } from './durable-writes/durable-run.ts';
import { DURABLE_RULES } from './durable-writes/invariants.ts';
import { durableFault, forDurable, withDurableRows } from './durable-writes/settings.ts';
import { CLONE_RULES } from './faults/clones.ts';
import type { Fault } from './faults/fault.ts';
import { VOLUME_RULES } from './faults/volumes.ts';
import type { RecordedWorld } from './history/history.ts';
import { ImportRun } from './import-runs/import-run.ts';
import { IMPORT_RULES } from './import-runs/rules.ts';
import { forImport, withImportRows } from './import-runs/settings.ts';
import { JoinRun } from './join-runs/join-run.ts';
import { JOIN_RULES } from './join-runs/rules.ts';
import { forJoin, joinFault, withJoinRows } from './join-runs/settings.ts';
import { CLIENT_VIEW_RULES } from './judge/rules.ts';
import type { ActorSetting, Judge, SimulationOptions } from './options.ts';
import type { Phases } from './phases.ts';
import { RecommendedRun } from './recommended-runs/recommended-run.ts';
import { RECOMMENDED_RULES } from './recommended-runs/rules.ts';
import { forRecommended, withRecommendedRows } from './recommended-runs/settings.ts';
import type { JudgeSettings, Registry } from './registry.ts';
import type { Story } from './story.ts';
import { ClusterWorld } from './world/cluster-world.ts';
import type { World } from './world/contract.ts';
import { forYear, withYearRows } from './year-runs/settings.ts';
import { YEAR_RULES, YearRun } from './year-runs/year-run.ts';

/** A kind of run: what its seed decides, which clients it has, and what must hold in the end. */
export interface JudgeEntry {
  /** The rules that it checks beside the invariants, by their ids. */
  readonly rules: Readonly<Record<string, string>>;
  /** Adds its own rows to the tables, and removes those that do not apply. */
  tables?(registry: Registry, options?: SimulationOptions): Registry;
  readonly settings: JudgeSettings;
  /** How strong a fault is that is chosen by hand. Default: `drawActor`. */
  drawFault?(seed: number, fault: Fault): ActorSetting;
  /** Called before the first event of the world. */
  start(world: RecordedWorld): JudgedRun;
}

/** The clients and checks of a judge in one run. */
export interface JudgedRun {
  /** Counts for the totals of a search. */
  readonly outcomes?: ReadonlyMap<string, number>;
  /** Starts the nodes. Default: they become a cluster before the first fault. */
  form?(): Story;
  /** Played between the forming of the cluster and the first fault. */
  prepare?(): Story;
  /** The faulty phase begins. */
  start?(): void;
  /**
   * Played when the time of the faults is up, to complete those that must not be interrupted, or to make some last. `endStrikes` undoes
   * all strikes and stops the operators; that happens afterwards in any case.
   */
  finish?(endStrikes: () => void): Story;
  /** The faulty phase ends. */
  stop?(): void;
  /** The last phases, after the faults have ended. */
  audit(phases: Phases): Story;
}

export const JUDGES: Readonly<
  Record<Judge | 'join' | 'import' | 'year' | 'recommended', JudgeEntry>
> = {
  nodes: {
    rules: CUSTODY_RULES,
    settings: (drawn, given) => ({ ...drawn, ...given }),
    start: () => ({ audit: (phases) => phases.all() }),
  },
  clients: {
    rules: CLIENT_VIEW_RULES,
    settings: forClients,
    start: (world) => new ClientRun(withServers(world)),
  },
  disk: {
    rules: { ...DISK_RULES, ...VOLUME_RULES, ...CLONE_RULES },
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
  join: {
    rules: JOIN_RULES,
    tables: withJoinRows,
    settings: forJoin,
    drawFault: joinFault,
    start: (world) => new JoinRun(withServers(world)),
  },
  import: {
    rules: IMPORT_RULES,
    tables: withImportRows,
    settings: forImport,
    start: (world) => new ImportRun(withServers(world)),
  },
  recommended: {
    rules: RECOMMENDED_RULES,
    tables: withRecommendedRows,
    settings: forRecommended,
    drawFault: joinFault,
    start: (world) => new RecommendedRun(withServers(world)),
  },
  year: {
    rules: YEAR_RULES,
    tables: withYearRows,
    settings: forYear,
    drawFault: joinFault,
    start: (world) => new YearRun(withServers(world)),
  },
};

/** `join`, `import`, `year` and `recommended` are options of their own, because released programs rely on the values of `judge`. */
export function judgeOf(options: Partial<SimulationOptions>): JudgeEntry {
  if (options.year) return JUDGES.year;
  if (options.recommended) return JUDGES.recommended;
  if (options.import) return JUDGES.import;
  return JUDGES[options.join ? 'join' : (options.judge ?? 'nodes')];
}

function withServers(world: World): ClusterWorld {
  if (world instanceof ClusterWorld) return world;
  throw new TypeError('clients need a ClusterWorld');
}
