// For the other packages of slotmesh. The root exports some of these names with adapters for earlier releases. This entry may change in any release.

export { type CloseReason, Connection } from '../connection.ts';
export { listenTcp, listenUnix } from '../listener.ts';
export { NodeTime } from '../node-time.ts';
export { removeLeftovers } from '../temporary-files.ts';
