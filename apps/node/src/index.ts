export { ConfigFileError, StartError } from '@slotmesh/server';
export { Config } from './config/config.ts';
export { ConfigReadError } from './config/config-file.ts';
export { loadConfigText, NodeStartError } from './deprecated/names.ts';
export {
  AgreementError,
  type FormedNode,
  type FormOptions,
  formCluster,
  type NodeEndpoint,
} from './forming/form-cluster.ts';
export { GuestNode, type GuestOptions } from './guest/guest-node.ts';
export { Node, type NodeOptions, type StopRequest } from './node.ts';
