/**
 * To save a table, write the text to a temporary file, sync it, rename it, and sync the folder.
 *
 * `parseClusterNodes(reply)` reads the reply to CLUSTER NODES, of any server, into the same nodes.
 *
 * `toTopology` starts times at `nowMs`, reads a replica's config epoch as 0, and takes the largest epoch in the file for the
 * current one if that is smaller, as Redis does. `fromTopology` leaves out nodes in handshake.
 *
 * @packageDocumentation
 */

export { parseClusterNodes } from './cluster-nodes.ts';
export { NodesConfError, type NodesConfErrorCode } from './errors.ts';
export { type FormatOptions, formatNodesConf } from './format.ts';
export {
  type NodesConfJson,
  type NodesConfNodeJson,
  nodesConfFromJson,
  nodesConfToJson,
} from './json.ts';
export type { NodesConfDialect } from './labels.ts';
export {
  NODES_CONF_BYTES_MAX,
  type NodesConf,
  type NodesConfNode,
  type OpenSlot,
} from './nodes-conf.ts';
export { parseNodesConf } from './parse.ts';
export {
  type FromTopologyOptions,
  fromTopology,
  type ToTopologyOptions,
  toTopology,
} from './topology.ts';
