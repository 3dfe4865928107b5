import type { FamilyHandlers } from '../../engine/command-handler.ts';
import { clusterAutomationCommand } from './automation.ts';
import {
  askingCommand,
  clusterAddslotsCommand,
  clusterAddslotsrangeCommand,
  clusterBumpepochCommand,
  clusterDelslotsCommand,
  clusterDelslotsrangeCommand,
  clusterFailoverCommand,
  clusterFlushslotsCommand,
  clusterForgetCommand,
  clusterHelpCommand,
  clusterMeetCommand,
  clusterReplicateCommand,
  clusterResetCommand,
  clusterSaveconfigCommand,
  clusterSetConfigEpochCommand,
  readonlyCommand,
  readwriteCommand,
} from './cluster.ts';
import {
  clusterCountkeysinslotCommand,
  clusterFlushslotCommand,
  clusterGetkeysinslotCommand,
} from './cluster-keys.ts';
import { clusterscanCommand } from './cluster-scan.ts';
import {
  clusterCountFailureReportsCommand,
  clusterInfoCommand,
  clusterKeyslotCommand,
  clusterLinksCommand,
  clusterMyidCommand,
  clusterMyshardidCommand,
  clusterNodesCommand,
  clusterReplicasCommand,
  clusterShardsCommand,
  clusterSlavesCommand,
  clusterSlotsCommand,
} from './cluster-views.ts';
import { clusterDurableCommand } from './durable.ts';
import { clusterEventsCommand } from './events.ts';
import { clusterHistoryCommand } from './history.ts';
import { clusterImportCommand } from './import/import.ts';
import { clusterSetslotCommand } from './set-slot.ts';
import { clusterSettingsCommand } from './settings.ts';
import { clusterSingleShardCommand } from './single-shard.ts';
import {
  clusterCancelslotmigrationsCommand,
  clusterGetslotmigrationsCommand,
  clusterMigrateslotsCommand,
  clusterPauseslotmigrationsCommand,
  clusterResumeslotmigrationsCommand,
} from './slot-migrations.ts';
import { clusterSlotStatsCommand } from './slot-stats.ts';
import { clusterSyncslotsCommand } from './sync-slots.ts';

export const CLUSTER: FamilyHandlers<'cluster'> = {
  asking: askingCommand,
  clusterscan: clusterscanCommand,
  readonly: readonlyCommand,
  readwrite: readwriteCommand,
  'cluster|addslots': clusterAddslotsCommand,
  'cluster|addslotsrange': clusterAddslotsrangeCommand,
  'cluster|automation': clusterAutomationCommand,
  'cluster|import': clusterImportCommand,
  'cluster|bumpepoch': clusterBumpepochCommand,
  'cluster|cancelslotmigrations': clusterCancelslotmigrationsCommand,
  'cluster|count-failure-reports': clusterCountFailureReportsCommand,
  'cluster|countkeysinslot': clusterCountkeysinslotCommand,
  'cluster|delslots': clusterDelslotsCommand,
  'cluster|delslotsrange': clusterDelslotsrangeCommand,
  'cluster|durable': clusterDurableCommand,
  'cluster|events': clusterEventsCommand,
  'cluster|failover': clusterFailoverCommand,
  'cluster|flushslot': clusterFlushslotCommand,
  'cluster|flushslots': clusterFlushslotsCommand,
  'cluster|forget': clusterForgetCommand,
  'cluster|getkeysinslot': clusterGetkeysinslotCommand,
  'cluster|getslotmigrations': clusterGetslotmigrationsCommand,
  'cluster|help': clusterHelpCommand,
  'cluster|history': clusterHistoryCommand,
  'cluster|info': clusterInfoCommand,
  'cluster|keyslot': clusterKeyslotCommand,
  'cluster|links': clusterLinksCommand,
  'cluster|meet': clusterMeetCommand,
  'cluster|migrateslots': clusterMigrateslotsCommand,
  'cluster|myid': clusterMyidCommand,
  'cluster|myshardid': clusterMyshardidCommand,
  'cluster|nodes': clusterNodesCommand,
  'cluster|pauseslotmigrations': clusterPauseslotmigrationsCommand,
  'cluster|replicas': clusterReplicasCommand,
  'cluster|replicate': clusterReplicateCommand,
  'cluster|reset': clusterResetCommand,
  'cluster|resumeslotmigrations': clusterResumeslotmigrationsCommand,
  'cluster|saveconfig': clusterSaveconfigCommand,
  'cluster|set-config-epoch': clusterSetConfigEpochCommand,
  'cluster|setslot': clusterSetslotCommand,
  'cluster|settings': clusterSettingsCommand,
  'cluster|shards': clusterShardsCommand,
  'cluster|single-shard': clusterSingleShardCommand,
  'cluster|slaves': clusterSlavesCommand,
  'cluster|slot-stats': clusterSlotStatsCommand,
  'cluster|slots': clusterSlotsCommand,
  'cluster|syncslots': clusterSyncslotsCommand,
};
