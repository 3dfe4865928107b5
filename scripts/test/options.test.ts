// One property of the options of public packages: undefined means the default, and a wrong value throws an error that names the option.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import * as acl from '@slotmesh/acl';
import * as aof from '@slotmesh/aof';
import * as bus from '@slotmesh/cluster-bus';
import { ClusterCore, type ClusterOptions, clusterDefaults } from '@slotmesh/cluster-core';
import { COMMANDS, CommandTable } from '@slotmesh/command-table';
import * as commands from '@slotmesh/commands';
import { SlotSet } from '@slotmesh/crc16-slots';
import { Failover, type FailoverOptions, failoverDefaults } from '@slotmesh/failover';
import { Gossip, type GossipOptions, gossipDefaults } from '@slotmesh/gossip';
import * as io from '@slotmesh/io';
import * as keyspace from '@slotmesh/keyspace';
import * as lua from '@slotmesh/lua';
import { seededRandom } from '@slotmesh/machine';
import * as memory from '@slotmesh/memory-host';
import * as migration from '@slotmesh/migration';
import * as conf from '@slotmesh/nodes-conf';
import * as observer from '@slotmesh/observer';
import * as rdb from '@slotmesh/rdb';
import * as replication from '@slotmesh/replication';
import * as resp from '@slotmesh/resp';
import { RestGateway, type RestOptions } from '@slotmesh/rest';
import * as router from '@slotmesh/router';
import { type OpenOptions, open } from 'slotmesh';
import * as testing from 'slotmesh/testing';
import { expect, it } from 'vitest';
import { check, checked, ignore } from './options/check.ts';
import './options/in-memory.ts';
import './options/with-io.ts';

const ID = 'a'.repeat(40);
const LINE = `${ID} 127.0.0.1:1@2 myself,master - 0 0 1 connected 0-16383\n`;
const FILE = conf.parseNodesConf(`${LINE}vars currentEpoch 1 lastVoteEpoch 0\n`);
const table = () => conf.toTopology(FILE, { nowMs: 1 });
const parts = () => ({ topology: table(), random: seededRandom(1), nowMs: 1 });

function checkMachine<T>(
  type: string,
  sample: Required<T>,
  make: (options: Partial<T>) => { options: T },
): void {
  check<T>(type, sample, (options) => make(options).options);
  check<T>(`${type}, replaced`, sample, (options) => Object.assign(make({}), { options }).options);
}

const gossip = {
  ...gossipDefaults,
  pingIntervalMs: 1,
  gossipPercent: 1,
  clusterId: '',
  shortMessages: true,
  noReconnection: true,
  noRandomPing: true,
};
const failover = {
  ...failoverDefaults,
  electionPolicy: { rank: () => ({ own: 0, shard: 0 }), delayMs: () => 0 },
};
const forClients = {
  clientIpv4: '',
  clientIpv6: '',
  clientPort: 1,
  clientTlsPort: 2,
  availabilityZone: '',
};
checkMachine<GossipOptions>(
  'GossipOptions',
  gossip,
  (options) => new Gossip({ ...parts(), options }),
);
checkMachine<FailoverOptions>(
  'FailoverOptions',
  failover,
  (options) => new Failover({ ...parts(), options }),
);
checkMachine<ClusterOptions>(
  'ClusterOptions of cluster-core',
  { ...clusterDefaults, ...gossip, ...failover },
  (options) => new ClusterCore({ ...parts(), options }),
);
check<GossipOptions['announce']>('Announcement', { ...gossip.announce, forClients }, (announce) => {
  const { topology } = new Gossip({ ...parts(), options: { announce } });
  return conf.formatNodesConf(conf.fromTopology(topology));
});

const GET = resp.encodeCommand(['GET', 'a']);
check<resp.CommandLimits>(
  'CommandLimits',
  { ...resp.DEFAULT_COMMAND_LIMITS, commandBytesMax: 99, unauthenticated: true },
  (limits) => resp.readCommands(GET, { limits }).next(),
);
check<resp.ReplyLimits>('ReplyLimits', resp.DEFAULT_REPLY_LIMITS, (limits) =>
  resp.readReplies(Buffer.from('*1\r\n+a\r\n'), { limits }).next(),
);
check<resp.ReplyDecoderOptions>(
  'ReplyDecoderOptions',
  { strings: true, decodeText: resp.latin1, limits: resp.DEFAULT_REPLY_LIMITS },
  (options) => resp.readReplies(GET, options).next(),
);
check<bus.BusLimits>('BusLimits', bus.DEFAULT_BUS_LIMITS, (limits) => new bus.BusDecoder(limits));
check(
  'readBusMessages',
  { limits: bus.DEFAULT_BUS_LIMITS, onDropped: ignore },
  (options: { limits?: bus.BusLimits; onDropped?: () => void }) =>
    bus.readBusMessages([], options).next(),
);
check<rdb.RdbLimits>(
  'RdbLimits',
  rdb.DEFAULT_RDB_LIMITS,
  (limits) => new rdb.RdbReader({ limits }),
);

check<conf.FormatOptions>('FormatOptions', { dialect: 'redis7.2' }, (options) =>
  conf.formatNodesConf(FILE, options),
);
check<conf.ToTopologyOptions>(
  'ToTopologyOptions',
  { nowMs: 1, tlsCluster: true },
  (options) => conf.fromTopology(conf.toTopology(FILE, options)),
  ['nowMs'],
);
check<conf.FromTopologyOptions>(
  'FromTopologyOptions',
  { tlsCluster: true, hasVoteMemory: false },
  (options) => conf.fromTopology(table(), options),
);

const coordinator = {
  ...{ seeds: [{ host: '127.0.0.1', port: 1 }], credentials: { password: 'p' } },
  ...{ keyByKey: true, keysPerMigrate: 1, keysPerSecond: 1, slotsAtOnce: 1, replaceKeys: true },
  ...{ timeLimitMs: 1, patienceMs: 1, replyTimeoutMs: 1, migrateTimeoutMs: 1 },
  ...{ ignoreMemory: true, onProgress: ignore, onNote: ignore },
};
check<migration.CoordinatorOptions>(
  'CoordinatorOptions',
  coordinator,
  (options) => new migration.MigrationCoordinator(options).readViews().next(),
  ['seeds'],
);
check<migration.AdminOptions>(
  'AdminOptions',
  { ...coordinator, onStep: ignore },
  (options) => new migration.ClusterAdmin(options).nodes().next(),
  ['seeds'],
);
check<migration.HealthOptions>(
  'HealthOptions',
  { replicas: 1, hosts: true, machines: true },
  (options) => migration.checkHealth([], options),
);
check<migration.FixOptions>(
  'FixOptions',
  { abandonUnreachable: true },
  (options) => migration.planFix([migration.clusterViewOf(LINE)], options).steps,
);
check<migration.RebalanceTriggerOptions>(
  'RebalanceTriggerOptions',
  { startPercent: 9, stopPercent: 1, intervalMs: 1 },
  (options) => new migration.RebalanceTrigger(options),
);
check<migration.RebalanceOptions>(
  'RebalanceOptions',
  {
    strategy: 'even',
    importance: {},
    minimum: {},
    thresholdPercent: 1,
    useEmptyPrimaries: false,
    slotsMax: 1,
    bytesMax: 1,
  },
  (options) => {
    const primaries = [
      { id: 'a', slots: SlotSet.of(0, 1) },
      { id: 'b', slots: SlotSet.EMPTY },
    ];
    return migration.planRebalance({ primaries, loads: { bytes: () => 1 } }, options).steps;
  },
);
const port = { holdWrites: ignore } as never;
const needed = {
  name: ID,
  sourceId: ID,
  slots: SlotSet.ALL,
  takeoverMsMax: 1,
  source: port,
  cluster: port,
};
check<migration.SlotExportOptions>(
  'SlotExportOptions',
  { ...needed, credentials: [], commit: port, resumedAtMs: 1 },
  (options) => new migration.SlotExport(options).state,
  Object.keys(needed),
);

const random = seededRandom(1);
const commandTable = new CommandTable(COMMANDS);
check<acl.UsersOptions>(
  'UsersOptions',
  { databaseCount: 1, allChannelsByDefault: () => true, keepsUnknownCommands: true },
  (options) => new acl.Users(commandTable, options).build('u', []).permissions[0].commands,
);
check<aof.AofWriterOptions>(
  'AofWriterOptions',
  { seed: -1, position: 1 },
  (options) => new aof.AofWriter(options).position,
  ['seed'],
);
check<rdb.RdbWriterOptions>(
  'RdbWriterOptions',
  { version: 11, compression: false, checksum: false },
  (options) => new rdb.RdbWriter(options).version,
);
check<rdb.RdbReaderOptions>(
  'RdbReaderOptions',
  { limits: {}, collections: port, isSliced: true, slicesModules: true },
  (options) => new rdb.RdbReader(options),
);
check<lua.LuaOptions>(
  'LuaOptions',
  { steps: 99, memoryMaxBytes: Infinity, onSteps: ignore, heapBytes: () => 0, onMemory: ignore },
  (options) => void new lua.Lua(options),
);
check<io.TlsAcceptorOptions>(
  'TlsAcceptorOptions',
  { handshakeMsMax: 1, handshakesMax: () => 1, handshakesPerTurn: () => 1, onFailure: ignore },
  (options) => new io.TlsAcceptor(options),
);
const ciphers = { protocols: 'TLSv1.3', ciphers: '', ciphersuites: '', peerNames: [] };
check<io.TlsClientOptions>(
  'TlsClientOptions',
  { ...ciphers, verify: 'none', servername: 'a', otherNames: [] },
  (options) => void io.TlsClient.withCertificates({}, options),
  ['verify'],
);
check<io.TlsServerOptions>(
  'TlsServerOptions',
  { ...ciphers, clientCertificates: 'none', prefersOwnCiphers: true, sessionTimeoutS: 0 },
  (options) => {
    try {
      io.TlsServer.withCertificates({}, options);
    } catch (error) {
      if (!String(error).includes('needs a certificate')) throw error;
    }
  },
  ['clientCertificates'],
);
check<replication.ReplicationOptions>(
  'ReplicationOptions',
  {
    ...replication.DEFAULT_REPLICATION_OPTIONS,
    ...{ user: 'u', password: 'p', announceHost: 'h', announceNodeId: ID },
    ...{ stampId: String, logBuffers: port, extensions: [], replicaModules: [] },
  },
  (options) =>
    new replication.Replication({ options, random, nowMs: 1, saved: null, startsAsReplica: false })
      .options,
);

const space = { databases: 1, bySlot: false, hashKey: { low: 1, high: 2 } };
const { databases, collections } = new keyspace.MemoryKeyspace(space);
const load = { bySlot: false, nowMs: 1, keepsExpired: false };
check<keyspace.KeyspaceOptions>(
  'KeyspaceOptions',
  { ...space, segmentsMax: Infinity, regionBytesMax: 0 },
  (options) => new keyspace.MemoryKeyspace(options).databases.length,
  Object.keys(space),
);
check<commands.DatasetLoaderOptions>(
  'DatasetLoaderOptions',
  {
    ...load,
    ...{ takeFunctions: () => null, takeScripts: ignore, takeSlotImports: ignore },
    ...{ takeImportRecord: ignore, code: port, limits: {} },
  },
  (options) => new commands.DatasetLoader(databases, collections, options),
  Object.keys(load),
);
check<commands.DatasetWriterOptions>(
  'DatasetWriterOptions',
  {
    ...{
      aux: [],
      functions: [],
      scripts: [],
      slotImports: [],
      importRecord: '',
      memory: { holders: new Set() } as never,
    },
    ...{ slots: new Set(), checksum: false, format: 'redis', version: 11, compression: false },
  },
  (options) => new commands.DatasetWriter([], collections, options),
);

const routing = { table: new router.SlotTable(), retries: new router.RetryPolicy(random) };
const refreshing = { table: routing.table, seeds: [], random };
check<router.RetryOptions>(
  'RetryOptions',
  { patienceMs: Infinity, attemptsMax: 9, delayMinMs: 1, delayMaxMs: 1 },
  (options) => new router.RetryPolicy(random, options),
);
check<router.RouterOptions>(
  'RouterOptions',
  { ...routing, reads: 'nearest', zone: 'a', aloneBytesMin: Infinity },
  (options) => new router.RequestRouter(options, port),
  Object.keys(routing),
);
check<router.RefresherOptions>(
  'RefresherOptions',
  {
    ...refreshing,
    ...{ intervalMinMs: 1, intervalMaxMs: 1, intervalIdleMs: 1 },
    ...{ nodesAsked: 1, timeoutMs: 1, tls: true },
  },
  (options) => new router.SlotRefresher(options),
  Object.keys(refreshing),
);

const servers = {
  ...{ directives: {}, extensions: [], ports: [7000] },
  ...{ seed: -1, unixStartMs: 1e12, delayMs: 0, log: ignore },
};
const cluster = new memory.MemoryCluster({ primaries: 1 });
check<memory.MemoryServersOptions>(
  'MemoryServersOptions',
  servers,
  (options) => new memory.MemoryServers(1, options).nodes[0].port,
);
check<memory.MemoryClusterOptions>(
  'MemoryClusterOptions',
  { ...servers, primaries: 1, replicas: 0 },
  (options) => new memory.MemoryCluster(options).nodes[0].port,
  ['primaries'],
);
check<memory.MemoryProxyOptions>(
  'MemoryProxyOptions',
  { port: 1, settings: {}, memoryBudgetBytes: Infinity, log: ignore },
  (options) => Reflect.get(cluster.startProxy(options).core, 'settings'),
);
it('gives the settings of a proxy in memory their defaults', () => {
  const settings = { cluster: undefined, password: undefined } as never;
  expect(Reflect.get(cluster.startProxy({ settings }).core, 'settings')).toEqual(
    Reflect.get(cluster.startProxy().core, 'settings'),
  );
});
check<observer.ObserverOptions>(
  'ObserverOptions',
  {
    host: { time: new memory.VirtualProcess(cluster.time), network: port },
    ...{ seeds: [], credentials: { password: 'p' }, allowsActions: true },
  },
  (options) => void observer.createObserver(options),
  ['host', 'seeds'],
);
check<RestOptions>(
  'RestOptions',
  {
    token: 'a',
    readOnlyToken: 'b',
    origins: [],
    onRepeat: ignore,
    userTokens: { seal: () => '', open: () => null },
  },
  (options) => void new RestGateway(options),
  ['token'],
);
check<OpenOptions>(
  'OpenOptions',
  { port: 0, config: {}, extensions: [], log: ignore, shared: false, readOnly: false },
  async (options) => (await open(options)).close(),
);

check<Omit<testing.ClusterOptions, 'now' | 'proxy'>>(
  'ClusterOptions of slotmesh',
  {
    ...{ config: {}, data: {}, extensions: [], log: ignore, tls: false, rest: false },
    ...{ primaries: 1, replicas: 0, durable: false, singleShard: false },
  },
  async (options) => (await testing.startCluster(options)).stop(),
  ['primaries', 'replicas'],
);

it('has a case for each options type that a public entry names', () => {
  const root = new URL('../../', import.meta.url);
  const read = (path: string) => readFileSync(new URL(path, root), 'utf8');
  const types = ['packages', 'apps']
    .flatMap((kind) => readdirSync(new URL(kind, root)).map((name) => `${kind}/${name}`))
    .filter((folder) => existsSync(new URL(`${folder}/package.json`, root)))
    .flatMap((folder) =>
      Object.keys(JSON.parse(read(`${folder}/package.json`)).exports)
        .filter((entry) => !['./internal', './package.json'].includes(entry))
        .flatMap(
          (entry) =>
            read(`${folder}/src/${entry}/index.ts`).match(/^export (type )?\{[^}]*\} from '\./gm) ??
            [],
        )
        .flatMap((list) => list.match(/\b[A-Z]\w*Options\b(?! as)/g) ?? [])
        .map((name) => ({ name, owner: folder.split('/')[1] })),
    );
  const labels = types.map(({ name, owner }) =>
    types.some((other) => other.name === name && other.owner !== owner)
      ? `${name} of ${owner}`
      : name,
  );
  expect(labels).toContain('TestClusterOptions');
  expect(labels.filter((label) => !checked.has(label))).toEqual([]);
});

it('takes values with one meaning, and the options of other packages', () => {
  const options = { nodeTimeoutMs: '5000', blacklistTtlS: Infinity, lease: 0, other: 1 } as never;
  expect(new Gossip({ ...parts(), options }).options).toMatchObject({
    nodeTimeoutMs: 5000,
    blacklistTtlS: Infinity,
    lease: false,
  });
});
