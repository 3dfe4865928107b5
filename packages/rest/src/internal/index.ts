// For the programs of slotmesh, which run on Node.js. This entry may change in any release.

export {
  abortReason,
  EMPTY_COMMAND,
  NESTED_ARGUMENT,
  NULL_ARGUMENT,
  refusalOf,
  typeOptionAt,
  upstashError,
} from '../command-rules.ts';
export { RestGateway } from '../gateway.ts';
export { connectByStream, connectDirectly } from '../node/backends.ts';
export { RestServer } from '../node/rest-server.ts';
