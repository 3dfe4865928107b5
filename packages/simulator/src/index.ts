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
export type { Failure, Phase, RunResult } from './simulation.ts';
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
