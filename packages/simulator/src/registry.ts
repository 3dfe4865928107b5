// The tables of faults, operators' actions, clients and invariants. A run may take other ones, or another kind of world. The safety rules
// that are no invariants are checked by the phases of a run (`liveness/`), or not at all yet: `test/invariants/safety-rules.ts` lists them.

import { DISK_FAULTS } from './faults/disks.ts';
import type { Fault } from './faults/fault.ts';
import { NETWORK_FAULTS } from './faults/network.ts';
import { PEER_FAULTS } from './faults/peers.ts';
import { CLOCK_FAULTS, PROCESS_FAULTS } from './faults/processes.ts';
import { REPLICATION_FAULTS } from './faults/replication.ts';
import { SECRET_FAULTS } from './faults/secrets.ts';
import type { RecordedWorld } from './history/history.ts';
import { CLIENT_RULES } from './invariants/clients.ts';
import { DATA_RULES } from './invariants/data.ts';
import { ELECTION_RULES } from './invariants/elections.ts';
import { EPOCH_RULES } from './invariants/epochs.ts';
import { FAILURE_RULES } from './invariants/failures.ts';
import { FILE_RULES } from './invariants/files.ts';
import type { Invariant } from './invariants/invariant.ts';
import { MEMBERSHIP_RULES } from './invariants/membership.ts';
import { publishArrivesOnce } from './invariants/publishes.ts';
import { SHORT_MESSAGE_RULES } from './invariants/short-messages.ts';
import { slotsChangeHandsByRule } from './invariants/slot-moves.ts';
import { TABLE_RULES } from './invariants/tables.ts';
import { COMMANDS } from './operators/commands.ts';
import { define } from './operators/definitions.ts';
import type { OperatorAction } from './operators/operator.ts';
import { PROCEDURES } from './operators/procedures.ts';
import { reshard } from './operators/resharding.ts';
import type { SimulationOptions } from './options.ts';
import { WORKLOADS, type Workload } from './workloads.ts';
import { ClusterWorld, type WorldParts } from './world/cluster-world.ts';

/** The tables that a run draws from. */
export interface Registry {
  readonly faults: readonly Fault[];
  readonly operators: readonly OperatorAction[];
  readonly workloads: readonly Workload[];
  readonly invariants: readonly Invariant[];
  readonly createWorld: (parts: WorldParts) => RecordedWorld;
}

const FAULTS = [
  ...[...NETWORK_FAULTS, ...REPLICATION_FAULTS, ...PEER_FAULTS],
  ...[...CLOCK_FAULTS, ...PROCESS_FAULTS, ...DISK_FAULTS, ...SECRET_FAULTS],
];

/** The faults, actions, clients and invariants of this package. */
export const REGISTRY: Registry = {
  // Those that break an assumption come last.
  faults: [...FAULTS.filter(({ breaks }) => !breaks), ...FAULTS.filter(({ breaks }) => breaks)],
  operators: [...COMMANDS, ...PROCEDURES, reshard, define],
  workloads: WORKLOADS,
  invariants: [
    ...[...EPOCH_RULES, slotsChangeHandsByRule, ...TABLE_RULES, ...FAILURE_RULES],
    ...[...MEMBERSHIP_RULES, publishArrivesOnce, ...FILE_RULES, ...ELECTION_RULES],
    ...[...CLIENT_RULES, ...DATA_RULES, ...SHORT_MESSAGE_RULES],
  ],
  createWorld: (parts) => new ClusterWorld(parts),
};

/** Changes the options that a seed has drawn. The `given` ones are set by hand. */
export type JudgeSettings = (
  drawn: SimulationOptions,
  given: Partial<SimulationOptions>,
  registry: Registry,
  mayReplicate: boolean,
) => SimulationOptions;
