// The cases of options.test.ts for the parts of a server, the simulator and members. None opens a socket or a file.

import * as aof from '@slotmesh/aof';
import type { BusNodeOptions } from '@slotmesh/bus-node';
import * as commandTable from '@slotmesh/command-table';
import { Session, type SessionOptions } from '@slotmesh/commands';
import { Durability, type DurabilityOptions } from '@slotmesh/durability';
import { type CompileOptions, Lua } from '@slotmesh/lua';
import { seededRandom } from '@slotmesh/machine';
import type { MemberOptions } from '@slotmesh/member';
import * as memory from '@slotmesh/memory-host';
import { parseNodesConf, toTopology } from '@slotmesh/nodes-conf';
import * as proxy from '@slotmesh/proxy-core';
import * as rdb from '@slotmesh/rdb';
import { encodeCommand, ReplyWriter } from '@slotmesh/resp';
import * as server from '@slotmesh/server';
import * as simulator from '@slotmesh/simulator';
import { type MigrateSlotsOptions, migrateSlots } from '@slotmesh/slot-migration';
import * as topology from '@slotmesh/topology';
import { expect, it } from 'vitest';
import { readOptions as readBusNode } from '../../../packages/bus-node/src/options.ts';
import * as builders from '../../../packages/command-table/src/arguments.ts';
import { readOptions as readMember } from '../../../packages/member/src/node/options.ts';
import { check, checked, ignore } from './check.ts';

const ID = 'a'.repeat(40);
const unused = {} as never;

checked.add('ArgumentOptions');
it('ArgumentOptions only describes the table: no public function takes it', () => {
  for (const build of Object.values(builders))
    expect(Object.values(commandTable)).not.toContain(build);
});

// The compiler refuses this line if the type ever gets an option.
checked.add('FaultOptions' satisfies keyof simulator.FaultOptions extends never ? string : never);

check<CompileOptions>(
  'CompileOptions',
  { isPausable: true, isLibrary: true, sharesCode: true, onGarbage: ignore },
  (options) => typeof new Lua().compile('return 1', 'a', options),
);

const value = { type: 'string', bytes: new Uint8Array(99), start: 0, end: 99 } as const;
const payload = rdb.dumpPayload(value);
check<rdb.DumpOptions>('DumpOptions', { version: 9, compression: false }, (options) =>
  rdb.dumpPayload(value, options),
);
check<rdb.ParseDumpOptions>(
  'ParseDumpOptions',
  { versionMax: 99, limits: {}, isChecksumOptional: true },
  (options) => rdb.parseDumpPayload(payload, 0, payload.length, options),
);

const logged = Buffer.concat([Buffer.from('#TS:1\r\n'), encodeCommand(['SET', 'a', 'b'])]);
const restore = { until: { timeMs: 5000 }, stem: 'a', nowMs: 9000, seed: 1 };
const plan = (options: aof.RestoreOptions) =>
  aof.planRestore(
    { base: null, incrementals: [{ name: 'a.1.incr.aof', sequence: 1 }], history: [] },
    { sizeOf: () => logged.length, read: (_, start, end) => [logged.subarray(start, end)] },
    options,
  );
check('RestoreOptions', restore, plan, Object.keys(restore));
it('restores until a time if the offset is undefined, and needs one of them', () => {
  const until = (until: object) => plan({ ...restore, until: until as never });
  expect(until({ timeMs: new Date(5000), offset: undefined }).kind).toBe('plan');
  expect(() => until({})).toThrow('until');
  expect(() => until({ timeMs: 'noon' })).toThrow('until.timeMs');
});

const durable = { memberTimeoutMs: 1, downAfterMs: 3, replicasMin: 0 };
const durability = (options: DurabilityOptions) =>
  new Durability({ facts: unused, options, saved: [], nowMs: 1 });
check('DurabilityOptions', durable, durability, Object.keys(durable));
check<DurabilityOptions>(
  'DurabilityOptions, replaced',
  durable,
  (options) => Object.assign(durability(durable), { options }),
  Object.keys(durable),
);

const table = toTopology(
  parseNodesConf(
    `${ID} 127.0.0.1:1@2,a myself,master - 0 0 1 connected 0-9\nvars currentEpoch 1 lastVoteEpoch 0\n`,
  ),
  { nowMs: 1 },
);
for (const view of [topology.clusterNodesText, topology.slotsView, topology.shardsView]) {
  check<topology.ViewOptions>(
    'ViewOptions',
    {
      ...{ endpointType: 'hostname', selfOffset: 5, doubted: new Map() },
      ...{ tlsClient: true, ipv6Client: true, nodeClient: true, tlsCluster: true },
    },
    (options) => view(table, options),
  );
}
it('refuses a wrong type of endpoint for one node', () => {
  const options = { endpointType: 'name' } as never;
  expect(() => topology.preferredEndpoint(table, table.self, options)).toThrow('endpointType');
});

const session = {
  ...{ id: 1, address: 'a', localAddress: 'b', nowMs: 1, reply: new ReplyWriter() },
  ...{ isLocal: true, isUnixSocket: false, isTls: false, authenticated: false, transport: unused },
};
check<SessionOptions>(
  'SessionOptions',
  { ...session, isPrimaryLink: true },
  (options) => new Session(options).isPrimaryLink,
  Object.keys(session),
);

const { time, network } = new memory.MemoryServers(1);
const host = new memory.MemoryHost({
  process: new memory.VirtualProcess(time),
  network,
  address: '127.0.0.1',
  disk: memory.newDisk(),
  random: seededRandom(1),
});
const log = { debug: ignore, verbose: ignore, notice: ignore, warning: ignore, raw: ignore };
check<server.ServerOptions>(
  'ServerOptions of server',
  {
    ...{ host, config: new server.Config(), log, configFile: 'a.conf', instruments: {} },
    ...{ onShutdown: ignore, onRestart: ignore, electionPolicy: unused },
  },
  (options) => new server.Server(options).port,
  ['host', 'config', 'log'],
);
check<server.ReplaceOptions>(
  'ReplaceOptions of server',
  { previousPath: 'b', isUrgent: true },
  (options) => host.files.replace('a', payload, ignore, options),
);
const peers = new Proxy({}, { get: () => ignore }) as never;
check<proxy.ProxyCoreOptions>(
  'ProxyCoreOptions',
  { host, settings: proxy.DEFAULT_PROXY_SETTINGS, log, nodeId: ID, memoryBudgetBytes: 1e9, peers },
  (options) => Reflect.get(proxy.createProxyCore(options), 'nodeId') === ID,
  ['host', 'settings', 'log'],
);

const drawn = simulator.optionsOf(1, { nodes: 2 });
check<Partial<simulator.SimulationOptions>>(
  'SimulationOptions',
  {
    ...drawn,
    ...{ judge: 'nodes', join: false, standalone: false, machines: 2, secret: false, ordeal: 'a' },
    ...{ durable: false, singleShard: false, configured: false, extensions: false, directives: {} },
    ...{ appendfsync: 'no', busyThresholdMs: 100, databases: 1, applications: {} },
  },
  (options) => simulator.optionsOf(2, options),
);
it('checks the options of a simulation that were changed after the draw', () => {
  expect(() => new simulator.Simulation({ ...drawn, faultyMs: Number.NaN })).toThrow('faultyMs');
});

const listening = {
  port: 1,
  host: '127.0.0.2',
  announceHost: '127.0.0.3',
  dir: 'a',
  nodeTimeoutMs: 500,
};
const busNode = { ...listening, seed: '127.0.0.1:2', joinTimeoutMs: 100 };
check<BusNodeOptions>(
  'BusNodeOptions',
  { ...busNode, standbyFor: ID, abandonKeys: true },
  readBusNode,
  ['seed', 'port', 'standbyFor', 'abandonKeys'],
);
check<MemberOptions>(
  'MemberOptions',
  {
    ...{ ...listening, seeds: [], name: 'a', expect: 2, secret: 'abcdefgh'.repeat(4), meta: 'a' },
    ...{ standbyFor: '127.0.0.1:2', merge: ignore as never, onRequest: () => 'a' },
    store: { keys: ignore, get: ignore, set: ignore, drop: ignore } as never,
  },
  readMember,
  ['port', 'store'],
);

check<MigrateSlotsOptions>(
  'MigrateSlotsOptions',
  {
    ...{ slots: '0-9', to: ID, signal: { aborted: false }, credentials: { password: 'p' } },
    ...{ keyByKey: true, keysPerMigrate: 1, keysPerSecond: 1, slotsAtOnce: 1, replaceKeys: true },
    ...{ patienceMs: 1, replyTimeoutMs: 1, migrateTimeoutMs: 1 },
    ...{ from: ID, reason: 'balance', ignoreMemory: true, onProgress: ignore, onNote: ignore },
  },
  // Right options get as far as the client.
  (options) =>
    migrateSlots(unused, options).catch((error) => {
      if (!String(error).includes('ioredis')) throw error;
    }),
  ['slots', 'to'],
);
