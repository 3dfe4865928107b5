// For the programs of slotmesh, which run on Node.js. This entry may change in any release.

export { RestGateway } from '../gateway.ts';
export { connectByStream, connectDirectly } from '../node/backends.ts';
export { RestServer } from '../node/rest-server.ts';
