// One property of the options of public packages: undefined means the default, and a wrong value throws an error that names the option.

import * as bus from '@slotmesh/cluster-bus';
import { ClusterCore, type ClusterOptions, clusterDefaults } from '@slotmesh/cluster-core';
import { SlotSet } from '@slotmesh/crc16-slots';
import { Failover, type FailoverOptions, failoverDefaults } from '@slotmesh/failover';
import { Gossip, type GossipOptions, gossipDefaults } from '@slotmesh/gossip';
import { seededRandom } from '@slotmesh/machine';
import * as migration from '@slotmesh/migration';
import * as conf from '@slotmesh/nodes-conf';
import * as rdb from '@slotmesh/rdb';
import * as resp from '@slotmesh/resp';
import fc from 'fast-check';
import { expect, it } from 'vitest';

const ID = 'a'.repeat(40);
const LINE = `${ID} 127.0.0.1:1@2 myself,master - 0 0 1 connected 0-16383\n`;
const FILE = conf.parseNodesConf(`${LINE}vars currentEpoch 1 lastVoteEpoch 0\n`);
const table = () => conf.toTopology(FILE, { nowMs: 1 });
const parts = () => ({ topology: table(), random: seededRandom(1), nowMs: 1 });
const ignore = () => undefined;

const WRONG: Record<string, unknown[]> = {
  number: [-1, Number.NaN, 'soon', {}, ignore],
  boolean: ['false', 'no', {}, ignore],
  string: [7, true, {}],
  function: [7, 'text', {}],
  object: [7, 'text', true],
};

/** `sample` has a right value for every option. `use` returns something that shows the options in effect. */
function check<T>(
  type: string,
  sample: Required<T>,
  use: (options: T) => unknown,
  required: readonly string[] = [],
): void {
  const entries = Object.entries(sample);
  const optional = Object.keys(sample).filter((name) => !required.includes(name));
  const run = async (options: object) => use(options as T);
  it(type, () =>
    fc.assert(
      fc.asyncProperty(fc.subarray(optional), async (unset) => {
        const given = Object.fromEntries(entries.filter(([name]) => !unset.includes(name)));
        const undefineds = Object.fromEntries(unset.map((name) => [name, undefined]));
        expect(await run({ ...given, ...undefineds })).toEqual(await run(given));
        for (const [name, right] of entries) {
          for (const wrong of WRONG[typeof right]) {
            await expect(run({ ...given, [name]: wrong }), `${name}: ${wrong}`).rejects.toThrow(
              name,
            );
          }
        }
      }),
      { numRuns: 4, examples: [[optional]] },
    ),
  );
}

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
  'ClusterOptions',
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
  ...{ onProgress: ignore, onNote: ignore },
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

it('takes values with one meaning, and the options of other packages', () => {
  const options = { nodeTimeoutMs: '5000', blacklistTtlS: Infinity, lease: 0, other: 1 } as never;
  expect(new Gossip({ ...parts(), options }).options).toMatchObject({
    nodeTimeoutMs: 5000,
    blacklistTtlS: Infinity,
    lease: false,
  });
});
