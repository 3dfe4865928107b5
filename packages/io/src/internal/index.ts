// For the other packages of slotmesh: the root exports these names with adapters for earlier releases. This entry may change in any release.

export { type CloseReason, Connection } from '../connection.ts';
export { listenTcp, listenUnix } from '../listener.ts';
export { removeLeftovers } from '../temporary-files.ts';
