export type {
  ClusterOptions,
  Lifetime,
  ProxyOptions,
  ReplyValue,
  ServerBase,
  ServerOptions,
  SlotRange,
  TestCluster,
  TestNode,
  TestProxy,
  TestServer,
  TestTls,
} from './api.ts';
export type { CommandArgument } from './argument.ts';
export type { StreamConnector } from './connector.ts';
export type { Duration } from './duration.ts';
export { CommandError, TestingError, type TestingErrorCode } from './errors.ts';
export type { InitialData, InitialValue } from './initial-data.ts';
export { startCluster } from './start-cluster.ts';
export { startServer } from './start-server.ts';
