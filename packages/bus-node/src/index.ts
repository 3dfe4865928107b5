/**
 * `joinBus` starts a `BusNode`: the rules of `@slotmesh/gossip` and `@slotmesh/failover` on the sockets, clock and disk of Node.js.
 * `BusNodeOptions` has its options, and `BusNodeEvents` its events.
 *
 * @packageDocumentation
 */

export { type BusNode, joinBus } from './bus-node.ts';
export { BusNodeError } from './errors.ts';
export type { BusNodeOptions } from './options.ts';
export type { BusNodeEvents, NodeInfo } from './view.ts';
