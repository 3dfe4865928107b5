export { refuseClient } from './clients/refuse-client.ts';
export type {
  Connection,
  ConnectionHandler,
  HostNetwork,
  HostTime,
  Log,
  ProxyHost,
  Timer,
} from './host.ts';
export { addMetrics, countersOf } from './metrics/add-metrics.ts';
export type { ProxyCore, ProxyCoreOptions, ProxyReport } from './proxy-core.ts';
export { DEFAULT_PROXY_SETTINGS, type ProxyCoreSettings } from './settings/settings.ts';
export type { Peers } from './workers/peers.ts';
export { createProxyCore } from './workers/worker.ts';
