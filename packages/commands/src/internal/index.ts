// For the other packages of slotmesh: the root exports these names with adapters for earlier releases. This entry may change in any release.

export { DEFAULT_COLLECTION_LIMITS } from '@slotmesh/collections';
export { spareAddressSpace } from '../bytes/address-space.ts';
export { CommandProcessor } from '../command-processor.ts';
export { DatasetCheck } from '../dataset/check.ts';
export { DatasetCommands } from '../dataset/dataset-commands.ts';
export { DatasetLoader } from '../dataset/loader.ts';
export { DatasetWriter } from '../dataset/writer.ts';
export type { ServedCommands } from '../engine/processor.ts';
export { announcedNames, commandsWith } from '../extended-commands.ts';
export { ExtensionError } from '../extensions/check-extension.ts';
export { decideKeys, type KeyFacts, type KeyFate } from '../migration/key-fate.ts';
export type { HistoryPort } from '../ports/append-only-port.ts';
export type { AutomationPort } from '../ports/automation-port.ts';
export type { ClusterPort, CutOffPort, SentinelPort } from '../ports/cluster-port.ts';
export type { ClusterSettingsPort, SettingRow } from '../ports/cluster-settings-port.ts';
export type { LostWritesFile, LostWritesPort } from '../ports/lost-writes-port.ts';
export type { PersistenceFacts, PersistencePort } from '../ports/persistence-port.ts';
export type { AuthPort, ClockPort, Ports, ServerFacts, ServerPort } from '../ports/ports.ts';
export type { ReplicationPort } from '../ports/replication-port.ts';
export { type SingleShardPort, STAYS_ONE_SHARD } from '../ports/single-shard-port.ts';
export type { SlowScriptPort } from '../ports/slow-script-port.ts';
export { KEY_LOCKING } from '../scripting/script-flags.ts';
export { SETTING_DEFAULTS } from '../services/settings.ts';
