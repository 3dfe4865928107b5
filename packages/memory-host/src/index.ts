export type { Problem } from './cluster-health.ts';
export {
  emptyDataFile,
  formedFiles,
  newNodeId,
  primaryNumber,
  type Roles,
  slotShares,
} from './formed-cluster.ts';
export { MemoryClient } from './memory-client.ts';
export {
  MemoryCluster,
  type MemoryClusterOptions,
  type MemoryProxyOptions,
} from './memory-cluster.ts';
export {
  type MemoryDisk,
  MemoryFiles,
  MemoryReader,
  MemoryTemporary,
  newDisk,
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
