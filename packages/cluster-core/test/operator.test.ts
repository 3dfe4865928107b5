// Operator commands. The replies are compared with those of a real redis-server.

import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { until } from '../../../scripts/testing/eventually.ts';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { describeWithRedis, runRedisCli, startRedis } from '../../../scripts/testing/real-redis.ts';
import type { OperatorCommand } from '../src/index.ts';
import { id, TestNode } from './support.ts';

/** A command as an operator types it, and as the machine gets it; null = only for the real server. */
type Step = readonly [typed: string, command: OperatorCommand | null];

function addSlots(...slots: number[]): Step {
  return [`ADDSLOTS ${slots.join(' ')}`, { kind: 'addSlots', slots }];
}

function delSlots(...slots: number[]): Step {
  return [`DELSLOTS ${slots.join(' ')}`, { kind: 'delSlots', slots }];
}

function meet(host: string, port: number, busPort = port + 10000): Step {
  return [`MEET ${host} ${port} ${busPort}`, { kind: 'meet', host, port, busPort }];
}

const forget = (id: string): Step => [`FORGET ${id}`, { kind: 'forget', id }];
const reset = (hard: boolean): Step => [`RESET ${hard ? 'HARD' : 'SOFT'}`, { kind: 'reset', hard }];
const bump: Step = ['BUMPEPOCH', { kind: 'bumpEpoch' }];
const setEpoch = (epoch: number): Step => [
  `SET-CONFIG-EPOCH ${epoch}`,
  { kind: 'setConfigEpoch', epoch },
];
const flush: Step = ['FLUSHSLOTS', { kind: 'flushSlots' }];
const saveConfig: Step = ['SAVECONFIG', { kind: 'saveConfig' }];

const STRANGER = 'f'.repeat(40);

const SESSIONS: Readonly<Record<string, readonly Step[]>> = {
  slots: [
    addSlots(1, 2, 2),
    addSlots(1, 2, 3),
    addSlots(4, 3, 3),
    addSlots(5, 5, 1),
    addSlots(1, 1),
    delSlots(4),
    delSlots(3, 3),
    delSlots(3, 9),
    delSlots(1, 2),
    addSlots(1),
    flush,
    flush,
    delSlots(1),
  ],
  epochs: [
    setEpoch(0),
    bump,
    bump,
    setEpoch(5),
    reset(true),
    setEpoch(-1),
    setEpoch(7),
    setEpoch(8),
    bump,
    saveConfig,
  ],
  meeting: [
    meet('localhost', 7000),
    meet('127.0.0.1', 0),
    meet('127.0.0.1', 60000),
    meet('127.0.0.1', 7000, 0),
    meet('127.0.0.256', 7000),
    meet('127.0.0.01', 7000),
    meet('1.2.3', 7000),
    meet('::1::', 7000),
    meet('fe80::g', 7000),
    meet('0:0:0:0:0:0:0:1', 9),
    meet('::1', 9),
    meet('127.0.0.1', 9),
    meet('127.0.0.1', 9),
    setEpoch(3),
    forget(STRANGER),
    forget('nobody'),
    reset(false),
    setEpoch(3),
  ],
};

describeWithRedis('operators get the replies of a real server', () => {
  it.each(Object.keys(SESSIONS))('about %s', async (name) => {
    const server = forTest(await startRedis({ cluster: true }));
    const real: string[] = [];
    const ours: string[] = [];
    const node = new TestNode();
    for (const [typed, command] of SESSIONS[name]) {
      const args = ['-p', String(server.port), 'CLUSTER', ...typed.split(' ')];
      real.push(`${typed}: ${(await runRedisCli(args)).stdout.trim()}`);
      if (command !== null) ours.push(`${typed}: ${node.execute(command).text}`);
    }
    expect(ours).toEqual(real);
  });

  it('about a node that has keys, and about itself', async () => {
    const server = forTest(
      await startRedis({ cluster: true, args: ['--cluster-require-full-coverage', 'no'] }),
    );
    const cli = async (...args: string[]): Promise<string> => {
      const { stdout } = await runRedisCli(['-p', String(server.port), ...args]);
      return stdout.trim();
    };
    await cli('CLUSTER', 'ADDSLOTS', '15495');
    await until('the server serves', async () => (await cli('SET', 'a', 'b')) === 'OK');
    const node = new TestNode();
    node.execute({ kind: 'addSlots', slots: [15495] });
    node.keys.set(15495, 1);
    expect(node.execute({ kind: 'flushSlots' }).text).toBe(await cli('CLUSTER', 'FLUSHSLOTS'));
    expect(node.execute({ kind: 'reset', hard: false }).text).toBe(await cli('CLUSTER', 'RESET'));
    expect(node.execute({ kind: 'reset', hard: true }).text).toBe(
      await cli('CLUSTER', 'RESET', 'HARD'),
    );
    const self = await cli('CLUSTER', 'FORGET', await cli('CLUSTER', 'MYID'));
    expect(node.execute({ kind: 'forget', id: id('m') }).text).toBe(self);
  });
});

/** A node with slots 1 to 3, another primary a with slots 4 to 6, and b, a replica of a. */
function shards(): TestNode {
  const node = new TestNode();
  const { topology } = node;
  const a = node.add('a');
  const b = node.add('b');
  topology.assignSlots(SlotSet.parse('1-3'), topology.self);
  topology.assignSlots(SlotSet.parse('4-6'), a);
  topology.setReplicaOf(b, a);
  return node;
}

function textsOf(node: TestNode, commands: readonly OperatorCommand[]): string[] {
  return commands.map((command) => node.execute(command).text);
}

describe('a command', () => {
  it('that takes or gives several slots changes nothing if one of them is refused', () => {
    const node = new TestNode();
    const { topology } = node;
    node.execute({ kind: 'addSlots', slots: [7] });
    node.execute({ kind: 'addSlots', slots: [1, 2, 7] });
    expect(topology.slotsOf(topology.self).toString()).toBe('7');
    node.execute({ kind: 'delSlots', slots: [7, 8] });
    expect(topology.slotsOf(topology.self).toString()).toBe('7');
  });

  it('saves what it changed, and notifies the shard subscribers of lost slots', () => {
    const node = new TestNode();
    node.execute({ kind: 'addSlots', slots: [7, 8] });
    expect(node.take()).toContainEqual({ kind: 'persist', durable: false });
    node.execute({ kind: 'bumpEpoch' });
    expect(node.take()).toContainEqual({ kind: 'persist', durable: true });
    node.execute({ kind: 'delSlots', slots: [7] });
    expect(node.take()).toContainEqual({ kind: 'slotsLost', slots: [7], deleteKeys: false });
  });

  it('is refused while nodes.conf cannot be saved', () => {
    const node = new TestNode();
    node.input({ kind: 'saveFailed', reason: 'disk full' });
    expect(node.execute({ kind: 'bumpEpoch' })).toEqual({
      ok: false,
      text: 'ERR The cluster configuration cannot be changed, because it cannot be saved: disk full',
    });
    expect(node.topology.currentEpoch).toBe(0);
    node.input({ kind: 'saved' });
    expect(node.execute({ kind: 'bumpEpoch' }).ok).toBe(true);
  });
});

describe('CLUSTER FORGET', () => {
  it('of a banned node renews its ban', () => {
    const node = shards();
    const forget: OperatorCommand = { kind: 'forget', id: id('b') };
    expect(node.execute(forget).ok).toBe(true);
    node.nowMs += 50_000;
    expect(node.execute(forget).ok).toBe(true);
    node.nowMs += 50_000;
    expect(node.execute(forget).ok).toBe(true);
    node.nowMs += 61_000;
    expect(node.execute(forget).text).toBe(`ERR Unknown node ${id('b')}`);
  });
});

describe('CLUSTER REPLICATE', () => {
  it('is refused as by redis-server', () => {
    const ids = [STRANGER, id('m'), id('b'), id('a')];
    const commands = ids.map((one): OperatorCommand => ({ kind: 'replicate', id: one }));
    expect(textsOf(shards(), commands)).toEqual([
      `ERR Unknown node ${STRANGER}`,
      "ERR Can't replicate myself",
      'ERR I can only replicate a master, not a replica.',
      'ERR To set a master the node must be empty and without assigned slots.',
    ]);
  });

  it('makes the node a replica in the shard of its primary', () => {
    const node = shards();
    const { topology } = node;
    topology.setShardId(topology.find(id('a')), id('5'));
    node.execute({ kind: 'delSlots', slots: [1, 2, 3] });
    expect(node.execute({ kind: 'replicate', id: id('a') }).text).toBe('OK');
    expect(node.take().map((effect) => effect.kind)).toContain('follow');
    expect(topology.shardIdOf(topology.self)).toBe(id('5'));
  });
});

describe('a replica', () => {
  function replica(): TestNode {
    const node = shards();
    node.execute({ kind: 'delSlots', slots: [1, 2, 3] });
    node.execute({ kind: 'replicate', id: id('a') });
    return node;
  }

  it('does not forget its primary, and takes no slots', () => {
    const commands: OperatorCommand[] = [
      { kind: 'forget', id: id('a') },
      { kind: 'addSlots', slots: [0] },
    ];
    expect(textsOf(replica(), commands)).toEqual([
      "ERR Can't forget my master!",
      'ERR A replica cannot own slots',
    ]);
  });

  it('refuses CLUSTER FAILOVER if its primary is down, as a primary refuses it always', () => {
    const failover: OperatorCommand = { kind: 'failover', mode: 'graceful' };
    expect(shards().execute(failover).text).toBe(
      'ERR You should send CLUSTER FAILOVER to a replica',
    );
    expect(replica().execute(failover).text).toBe(
      'ERR Master is down or failed, please use CLUSTER FAILOVER FORCE',
    );
  });
});

describe('CLUSTER RESET', () => {
  it('leaves the node alone, without slots, and with its id and epoch', () => {
    const node = shards();
    const { topology } = node;
    node.execute({ kind: 'bumpEpoch' });
    node.take();
    expect(node.execute({ kind: 'reset', hard: false }).ok).toBe(true);
    expect(node.take()).toContainEqual({ kind: 'slotsLost', slots: [1, 2, 3], deleteKeys: false });
    expect(topology.idOf(topology.self)).toBe(id('m'));
    expect([topology.size, topology.assignedSlotCount, topology.currentEpoch]).toEqual([1, 0, 1]);
  });

  it('gives the node a new id and no epochs if it is hard', () => {
    const node = shards();
    const { topology } = node;
    node.execute({ kind: 'bumpEpoch' });
    node.execute({ kind: 'reset', hard: true });
    expect(topology.idOf(topology.self)).toMatch(/^[0-9a-f]{40}$/);
    expect(topology.idOf(topology.self)).not.toBe(id('m'));
    expect([topology.currentEpoch, topology.configEpochOf(topology.self)]).toEqual([0, 0]);
  });
});
