/**
 * What an operator does to a whole cluster: creating, checking, resharding and backing it up. A server runs this code only with `--join`.
 *
 * `ClusterAdmin` has the commands of `slotmesh-cluster`. `plan` reads the nodes and returns the steps that are missing, and the
 * plan's `start` does them. After each step it reads the nodes again, so it needs no memory of an earlier run. `backup` also
 * yields downloads, and uses the files of a `BackupFolder`. `checkHealth` turns the result of `survey` into findings.
 *
 * @packageDocumentation
 */

export { type DurableState, durableStateOf } from './admin/durable-state.ts';
export { AdminError, type AdminErrorCode } from './admin/errors.ts';
export type { NodeName } from './admin/node-names.ts';
export type { AdminPlan } from './admin/steps.ts';
export type { NodeReport, SurveyedNode } from './admin/survey.ts';
export type { AdminRequest, AdminTask, Download } from './admin/task.ts';
export type { BackupFile, BackupFolder } from './backup/manifest.ts';
export { type AdminCommand, type AdminOptions, ClusterAdmin } from './cluster-admin.ts';
export { checkHealth, type HealthOptions } from './health/check-health.ts';
export type { Finding, FindingCode } from './health/finding.ts';
