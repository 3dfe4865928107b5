// For the other packages of slotmesh. This entry may change in any release.

export { readCommands } from '../commands/learned-commands.ts';
export type { PendingRequest } from '../order/lane.ts';
export { LOST, OUTAGE_MS } from '../order/request-router.ts';
export type { Loss, Suspicion } from '../order/verdict.ts';
export { hazardOf } from '../redirections/hazard.ts';
export { readMemberList } from '../slots/member-list.ts';
