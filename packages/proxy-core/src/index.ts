/**
 * | name | what it does |
 * |---|---|
 * | `createProxyCore`, `ProxyCore` | a whole proxy, or one of its workers |
 * | `ProxyHost` | time, connections to nodes, and random bytes. The `Host` of `@slotmesh/server` fits |
 * | `ProxyCoreSettings`, `DEFAULT_PROXY_SETTINGS` | how clients are served. The host checks the values |
 * | `Peers`, `refuseClient`, `addMetrics`, `countersOf` | for a host with several workers, which carries their messages, counts their clients and adds their metrics |
 *
 * ## How it works
 *
 * Clients share one connection per node, protocol, login and database. Only subscribers, WATCH, commands that block and very large ones have one of their own. A
 * transaction is collected in the proxy and sent at EXEC, so it needs none, and it can be repeated when its slot has moved.
 *
 * What grows with a client's input is kept as bytes off the heap, or counts against one `MemoryBudget` (`memoryBudgetBytes`).
 *
 * With `crossSlot`, `cross-slot/` splits transactions and pops by slot, and by default keeps databases apart by a prefix of their keys.
 *
 * With `passLogin`, `users/` keeps a copy of each user's rules, and checks the commands that no node sees as the client has sent them.
 *
 * All subscriptions to channels and patterns are on one node, the owner of the highest slot that can be reached. PUBLISH goes
 * there too, so that node counts the receivers.
 *
 * @packageDocumentation
 */

export { refuseClient } from './clients/refuse-client.ts';
export { addMetrics, countersOf } from './metrics/add-metrics.ts';
export type {
  Connection,
  ConnectionHandler,
  HostNetwork,
  HostTime,
  Log,
  ProxyHost,
  Timer,
} from './runtime/host.ts';
export type { Peers } from './runtime/peers.ts';
export { DEFAULT_PROXY_SETTINGS, type ProxyCoreSettings } from './settings/settings.ts';
export type { ProxyCore, ProxyCoreOptions, ProxyReport } from './workers/proxy-core.ts';
export { createProxyCore } from './workers/worker.ts';
