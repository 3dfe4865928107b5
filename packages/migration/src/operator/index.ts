/**
 * Re-exports of `@slotmesh/operator`.
 *
 * @packageDocumentation
 */

export {
  type AdminCommand,
  AdminError,
  type AdminErrorCode,
  type AdminOptions,
  type AdminPlan,
  type AdminRequest,
  type AdminTask,
  type BackupFile,
  type BackupFolder,
  ClusterAdmin,
  checkHealth,
  type Download,
  type DurableState,
  durableStateOf,
  type Finding,
  type FindingCode,
  type HealthOptions,
  type NodeName,
  type NodeReport,
  type SurveyedNode,
} from '@slotmesh/operator';
