/**
 * | name | what it does |
 * |---|---|
 * | `MemoryCluster` | a cluster that has agreed when the constructor returns. Nodes can be killed, paused, started again with what is on their disks, and cut off from each other |
 * | `MemoryServers` | servers without a cluster; their ports can be those of real connections, which a host passes on. `slotmesh/testing` is such a host |
 * | `MemoryNode`, `MemoryClient` | one machine with the server that runs on it at times; a client |
 * | `MemoryProxy` | one machine with a proxy of `@slotmesh/proxy-core`, which can be stopped, killed and started again. `cluster.startProxy()` makes one |
 * | `MemoryHost` | the surroundings of one server, made of the parts below |
 * | `VirtualTime`, `VirtualProcess` | events in their order; an event loop with clocks and timers that can stand still and end |
 * | `VirtualNetwork` | connections as TCP makes them, with backpressure, half-close and resets. `NetworkConditions` decide what is delayed, held or lost |
 * | `MemoryFiles` | the files of a machine, and locks that end with their process. `MemoryDisk.intercept` makes operations slow, hang or fail |
 * | `Pace`, `WebTime` | let virtual time keep pace with a real clock, so that real clients can connect |
 *
 * @packageDocumentation
 */

export { findProblem, type Problem } from './cluster-health.ts';
export {
  emptyDataFile,
  formedFiles,
  newNodeId,
  primaryNumber,
  type Roles,
  slotShares,
} from './formed-cluster.ts';
export { type LineKind, type LineValues, lineParser } from './line-parser.ts';
export { MemoryClient } from './memory-client.ts';
export {
  MemoryCluster,
  type MemoryClusterOptions,
  type MemoryProxyOptions,
} from './memory-cluster.ts';
export { type DiskOperation, type MemoryDisk, newDisk } from './memory-disk.ts';
export {
  MemoryFiles,
  MemoryReader,
  MemoryTemporary,
} from './memory-files.ts';
export { MemoryHost, type MemoryHostParts, MemoryProcess } from './memory-host.ts';
export { MemoryNode, type MemoryNodeParts } from './memory-node.ts';
export { MemoryProxy, type MemoryProxyParts } from './memory-proxy.ts';
export {
  MemoryClusterError,
  MemoryServers,
  type MemoryServersOptions,
} from './memory-servers.ts';
export { Pace, WebTime } from './real-time/pace.ts';
export { Schedule } from './schedule.ts';
export type { SocketItem, VirtualSocket } from './socket.ts';
export { DROPPED, HELD, LOST, type NetworkConditions, VirtualNetwork } from './virtual-network.ts';
export { UNIX_START_MS, VirtualProcess } from './virtual-process.ts';
export { type Event, VirtualTime } from './virtual-time.ts';
