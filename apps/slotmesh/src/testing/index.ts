export type { CommandArgument } from '../in-process/argument.ts';
export { CommandError } from '../in-process/command-error.ts';
export type { StreamConnector } from '../in-process/connector.ts';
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
  TestRest,
  TestServer,
  TestTls,
} from './api.ts';
export type { Duration, Instant } from './duration.ts';
export { TestingError, type TestingErrorCode } from './errors.ts';
export type { InitialData, InitialValue } from './initial-data.ts';
export { startCluster } from './start-cluster.ts';
export { startServer } from './start-server.ts';
export { type ExtensionTest, testExtension } from './test-extension.ts';
