// The proxy of a run, and the connections that it and the applications have opened.

import {
  MemoryProxy,
  type MemoryProxyParts,
  VirtualProcess,
  type VirtualSocket,
} from '@slotmesh/memory-host';
import type { Connection, ConnectionHandler } from '@slotmesh/server';
import { drawLimits } from '../configuration/draws.ts';
import type { Dice } from '../random.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import { passwordOf } from '../world/directives.ts';
import { NodeProcess } from '../world/node-host.ts';
import { Line, type LineEvents } from './line.ts';

export const PROXY: Place = { host: '10.201.0.1', port: 7777 };
/** Runs with tenants and recommended runs have both. */
export const PROXIES: readonly Place[] = [PROXY, { host: '10.201.0.2', port: 7777 }];
const CLIENTS_HOST = '10.202.0.1';

const DISCONNECTION = /^Disconnecting (\S+) in place of the error (.*)/;
/** By the address of a client: the error in whose place the proxy has disconnected it. */
const WITHHELD_ERRORS = new WeakMap<ClusterWorld, Map<string, string>>();

type ProxySettings = Partial<MemoryProxyParts['settings']>;

export function isProxyHost(host: string): boolean {
  return PROXIES.some((proxy) => proxy.host === host);
}

/** Reads stay at the primaries, because the judges expect current values from the proxy. */
export function drawProxySettings(dice: Dice): ProxySettings {
  return {
    crossSlot: dice.chance(0.8),
    prefixDatabases: dice.chance(0.8),
    passLogin: dice.chance(0.8),
    splitWrites: dice.chance(0.7),
    connections: dice.between(1, 3),
    slowLogMs: dice.pick([0, 100]),
    slowLogEntries: dice.pick([1, 128]),
  };
}

export function withheldErrors(world: ClusterWorld): Map<string, string> {
  const errors = WITHHELD_ERRORS.get(world) ?? new Map<string, string>();
  WITHHELD_ERRORS.set(world, errors);
  return errors;
}

export function startProxy(
  world: ClusterWorld,
  settings: ProxySettings,
  { host, port }: Place = PROXY,
): void {
  const proxy = new MemoryProxy({
    time: world.time,
    network: world.network.sockets,
    random: world.dice(host === PROXIES[1].host ? 'second proxy' : 'proxy'),
    machine: 'proxy',
    address: host,
    port,
    memoryBudgetBytes: drawLimits(world.options).memoryBudgetBytes,
    settings: {
      cluster: world.nodes.map(({ place }) => place),
      nodeTimeoutSeconds: Math.ceil(world.options.cluster.nodeTimeoutMs / 1000),
      ...settings,
    },
    log: (line) => {
      world.note('proxy', line);
      const [, address, error] = DISCONNECTION.exec(line) ?? [];
      if (address !== undefined) withheldErrors(world).set(address, error);
    },
  });
  proxy.start();
}

export type Connect = (to: Place, events?: LineEvents) => Line;

/** Starts the machine of the applications. */
export function clientMachine(world: ClusterWorld): Connect {
  const open = clientSockets(world);
  const password = passwordOf(world.options);
  return (to, events) => {
    const line = new Line((handler) => open(to, handler), events);
    if (password === undefined) return line;
    line.send([['AUTH', password]], (replies) => {
      if (replies?.[0] !== 'OK') line.leave();
    });
    return line;
  };
}

/** The same, for applications that read the bytes themselves. */
export function clientSockets({
  time,
  network,
}: ClusterWorld): (to: Place, handler: ConnectionHandler) => Connection {
  const machine = new VirtualProcess(time);
  return (to, handler) => network.sockets.connect(machine, CLIENTS_HOST, to, handler);
}

/** The connections that an application or the proxy has opened. */
export function clientConnections({ network }: ClusterWorld): VirtualSocket[] {
  return [...network.sockets.sockets].filter(
    (end) => end.isOpener && !(end.process instanceof NodeProcess),
  );
}

/** As TCP does after a while: ends the connections to a machine that had no power, also those that never opened. */
export function keepAlive(world: ClusterWorld): void {
  for (const end of clientConnections(world)) {
    // The proxy of a recommended setup always runs, so it is about to accept the connection.
    if (world.options.recommended && isProxyHost(end.remoteAddress)) continue;
    const isNeverOpened = end.peer.handler === null;
    if (end.peer.process.isOver || isNeverOpened) world.network.sockets.break(end, [end]);
  }
}
