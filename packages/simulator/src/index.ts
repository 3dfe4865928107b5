/**
 * ## A run
 *
 * The nodes become a cluster, as redis-cli makes one or from files. Faults, operators and clients are let loose on it, and
 * every step of every node is checked. Then everything heals, an operator puts together again what operators took apart, and
 * the cluster must agree within the bounds, and stay so.
 *
 * Every strike of a fault and every action of an operator has its own random stream and its own name (`partition#3`): leaving
 * one out leaves the others as they were.
 *
 * Each node is a whole `Server` of `@slotmesh/server`, the one that ships, with a network, disks and a clock of the simulator.
 * Clients and operators send it commands as bytes. Replication streams, snapshots and data files are bytes as well. Messages of
 * the cluster bus pass as objects in most runs, because that is faster; in the others they are encoded and decoded.
 *
 * Each write creates a key with a unique number, or adds an element with that number to the list, hash, set, sorted set or
 * stream of its slot. Clients also pop elements, wait for them, and copy, rename and delete whole collections. Collections
 * become trees of blocks at 9 elements, and some are so large that snapshots read them in slices while clients go on.
 *
 * An acknowledged write that is gone in the end needs an exemption. In half of the runs with replicas some primaries are killed
 * once more at the end, and must be replaced within the bounds. Then comes an ordeal, in half of the runs: a primary is cut off
 * and gets a new config epoch, a connection is late, a dead node is forgotten, or several primaries come back without their
 * data. No operator repairs anything after that, and every shard must be served again, with its data. In the end all keys are
 * deleted in the memory of each node, and nothing may stay in use (D9).
 *
 * ## For programs
 *
 * | name | what it does |
 * |---|---|
 * | `optionsOf`, `optionsWith`, `Simulation` | the options of a seed, some set by hand; a run |
 * | `runSeed`, `attempt`, `shrink` | a seed of a search as plain data; making a failing one smaller |
 * | `RunRecorder` | a run as data for a player |
 * | `runScript` | protocol behaviour as text |
 * | `REGISTRY` | the tables of faults, actions, clients and invariants; a run takes other ones as well |
 *
 * @packageDocumentation
 */

export {
  type Disk,
  type DiskError,
  type DiskFactory,
  type DiskParts,
  type FileContent,
  NodeDisk,
  nodeDisk,
} from './deprecated/disk.ts';
export { TraceError, type TraceErrorCode } from './deprecated/errors.ts';
export { isTold, logLine } from './deprecated/event-log.ts';
export { NodeNames } from './deprecated/names.ts';
export { NodeClock, UNIX_START_MS } from './deprecated/node-clock.ts';
export { RecentRecords } from './deprecated/recent-records.ts';
export { type Divergence, type ReplayResult, replay } from './deprecated/replay.ts';
export {
  PublicSimulation as Simulation,
  type RunSeedParts,
  runSeed,
  type SeedFailure,
  type SeedOutcome,
  type SimulationParts,
} from './deprecated/runs.ts';
export {
  FAULTS,
  type FaultOptions,
  type FaultSetting,
  type Ghost,
  INVARIANTS,
  OPERATORS,
  WORKLOADS,
  type WorkloadSetting,
  type WorldEvents,
} from './deprecated/tables.ts';
export { type TraceEnd, TraceReader } from './deprecated/trace-reader.ts';
export type { TraceRecord, TraceSink } from './deprecated/trace-sink.ts';
export { TraceWriter, type TraceWriterParts } from './deprecated/trace-writer.ts';
export { PublicWorld as ClusterWorld } from './deprecated/world.ts';
export { type LogEvent, logEvents } from './event-log.ts';
export type { Fault, Strike } from './faults/fault.ts';
export type { RecordedWorld } from './history/history.ts';
export {
  type Checks,
  type Invariant,
  InvariantError,
  SCAN_EVERY_MS,
  type Verdict,
} from './invariants/invariant.ts';
export { disagreement } from './liveness/quiescence.ts';
export type { OperatorAction, OperatorContext } from './operators/operator.ts';
export type {
  ActorSetting,
  Assumption,
  OperatorSetting,
  ReplicationSetting,
  SimulationOptions,
} from './options.ts';
export type { Phase } from './phases.ts';
export { Dice, stream } from './random.ts';
export type { NodeView } from './recording.ts';
export { type ClusterView, RunRecorder, type RunRecording } from './recording.ts';
export { REGISTRY, type Registry } from './registry.ts';
export { ScriptError, type ScriptErrorCode } from './script/grammar.ts';
export {
  type Difference,
  describeDifferences,
  runScript,
  type ScriptResult,
} from './script/runner.ts';
export { FAULTY_MS, optionsOf, optionsWith, type Settings, SettingsError } from './settings.ts';
export { type Attempt, attempt, type ShrinkParts, type Shrunk, shrink } from './shrink.ts';
export type { Failure, RunResult } from './simulation.ts';
export type { Workload } from './workloads.ts';
export type { WorldParts } from './world/cluster-world.ts';
export type {
  Connection,
  End,
  Network,
  Observer,
  Place,
  SimNode,
  World,
} from './world/contract.ts';
