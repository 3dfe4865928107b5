import type { FamilyHandlers } from '../../engine/command-handler.ts';
import {
  commandlogGetCommand,
  commandlogLenCommand,
  commandlogResetCommand,
  slowlogGetCommand,
  slowlogLenCommand,
  slowlogResetCommand,
} from './commandlog.ts';
import {
  latencyDoctorCommand,
  latencyGraphCommand,
  latencyHistogramCommand,
  latencyHistoryCommand,
  latencyLatestCommand,
  latencyResetCommand,
} from './latency.ts';
import {
  memoryDoctorCommand,
  memoryMallocStatsCommand,
  memoryPurgeCommand,
  memoryStatsCommand,
  memoryUsageCommand,
} from './memory.ts';
import { monitorCommand } from './monitor.ts';

export const MONITORING: FamilyHandlers<'monitoring'> = {
  'commandlog|get': commandlogGetCommand,
  'commandlog|len': commandlogLenCommand,
  'commandlog|reset': commandlogResetCommand,
  'slowlog|get': slowlogGetCommand,
  'slowlog|len': slowlogLenCommand,
  'slowlog|reset': slowlogResetCommand,
  'latency|doctor': latencyDoctorCommand,
  'latency|graph': latencyGraphCommand,
  'latency|histogram': latencyHistogramCommand,
  'latency|history': latencyHistoryCommand,
  'latency|latest': latencyLatestCommand,
  'latency|reset': latencyResetCommand,
  'memory|doctor': memoryDoctorCommand,
  'memory|malloc-stats': memoryMallocStatsCommand,
  'memory|purge': memoryPurgeCommand,
  'memory|stats': memoryStatsCommand,
  'memory|usage': memoryUsageCommand,
  monitor: monitorCommand,
};
