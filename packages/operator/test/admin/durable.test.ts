import { SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import type { AdminCommand } from '../../src/index.ts';
import { Site } from './site.ts';

const ON: AdminCommand = { name: 'durable', mode: 'on' };
const OFF: AdminCommand = { name: 'durable', mode: 'off' };

const modeOf = (site: Site, node: number) =>
  (site.call(node, 'CLUSTER', 'DURABLE', 'STATUS') as string[])[1];
const kinds = (site: Site) => site.findings().map(({ severity, code }) => `${severity} ${code}`);

function durableSite(replicas = 1): Site {
  const site = Site.formed(3, replicas, { 'cluster-require-full-coverage': 'no' });
  site.operate(ON);
  return site;
}

it('turns all shards on and off, and continues after an interruption', () => {
  const site = Site.formed(3, 1);
  const expectKeys = site.fill(20);
  expect(site.operateWithKills(ON)).toHaveLength(3);
  expect([0, 1, 2].map((node) => modeOf(site, node))).toEqual(['on', 'on', 'on']);
  expect(site.operate(ON)).toBeNull();
  site.servers.advance(100);
  expect(site.findings()).toEqual([]);
  site.call(1, 'CLUSTER', 'DURABLE', 'OFF');
  site.servers.advance(500);
  expect(kinds(site)).toEqual(['warning DURABLE_MODES_DIFFER']);
  site.operateWithKills(OFF);
  expect(site.servers.nodes.map((_, node) => modeOf(site, node))).toEqual(Array(6).fill('off'));
  expectKeys();
});

it('switches no shard if one of them cannot keep the promise', () => {
  const site = Site.formed(3, 1);
  site.call(5, 'CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru');
  expect(() => site.operate(ON)).toThrow('10.0.0.6:6379 has maxmemory-policy allkeys-lru');
  site.servers.nodes[5].kill();
  expect(() => site.operate(ON)).toThrow('10.0.0.6:6379 does not answer');
  expect(modeOf(site, 0)).toBe('off');
  expect(() => Site.formed(1, 1).operate(ON)).toThrow('durable writes need 3 nodes');
});

it('switches a shard that evicts, if its nodes allow that', () => {
  const directives = { 'maxmemory-policy': 'allkeys-lru', 'slotmesh-durable-eviction': 'yes' };
  const site = Site.formed(1, 2, directives);
  site.operate(ON);
  expect(modeOf(site, 0)).toBe('on');
});

it('switches no shard if a node runs a release without the mode', () => {
  const site = Site.formed(3, 1);
  site.answer = ({ address, command }) =>
    address.host === site.address(5).host && command[1] === 'DURABLE'
      ? new ReplyError("ERR unknown subcommand 'DURABLE'. Try CLUSTER HELP.")
      : undefined;
  expect(() => site.operate(ON)).toThrow('10.0.0.6:6379 runs an older slotmesh');
  expect(modeOf(site, 0)).toBe('off');
});

it('does not advise --force for a replica that cannot take over', () => {
  const site = Site.durable(3, 1);
  site.kill(4);
  site.fill(5);
  site.kill(1);
  site.start(4);
  site.servers.advance(2000);
  expect(
    site
      .findings()
      .map(({ advice }) => advice)
      .join(),
  ).not.toContain('--force');
  for (const mode of ['safe', 'force'] as const) {
    const promote: AdminCommand = {
      name: 'failover',
      node: site.name(4),
      becomes: 'primary',
      mode,
    };
    expect(() => site.operate(promote)).toThrow("so it cannot take over. Run 'recover'");
  }
});

it('moves slots, removes a shard, and fills an empty one', () => {
  const site = Site.formed(4, 1);
  site.operate(ON);
  const expectKeys = site.fill(40);
  const [from, to] = [site.name(0), site.name(1)];
  expect(site.operate({ name: 'move', from, to, slots: SlotSet.of(1) })?.outcome).toBe('done');
  expect(site.operate({ name: 'remove-node', node: site.name(3) })?.outcome).toBe('done');
  site.operate({ name: 'add-node', address: site.address(3), replicaOf: null });
  expect(modeOf(site, 3)).toBe('off');
  expect(site.operate({ name: 'rebalance', strategy: 'even', weights: [] })?.outcome).toBe('done');
  expect([0, 1, 2, 3].map((node) => modeOf(site, node))).toEqual(Array(4).fill('on'));
  expect(site.shards().map((shard) => shard.split(':')[1])).toEqual(Array(4).fill('4096'));
  expectKeys();
});

it('refuses to move slots to a shard without the mode', () => {
  const site = durableSite();
  site.call(1, 'CLUSTER', 'DURABLE', 'OFF');
  site.servers.advance(500);
  const commands: AdminCommand[] = [
    { name: 'move', from: site.name(0), to: site.name(1), slots: SlotSet.of(1) },
    { name: 'rebalance', strategy: 'weighted', weights: [[site.name(0), 2]] },
    { name: 'remove-node', node: site.name(2) },
  ];
  for (const command of commands) {
    expect(() => site.operate(command)).toThrow(/10.0.0.2:6379, which does not\. Run 'durable/);
  }
});

it('promotes, removes and adds replicas', () => {
  const site = durableSite(2);
  const expectKeys = site.fill(20);
  site.operate({ name: 'failover', node: site.name(4), becomes: 'primary', mode: 'safe' });
  site.operate({ name: 'remove-node', node: site.name(1) });
  expect(site.shards()[1]).toBe('4+7:5461');
  site.operate({ name: 'add-node', address: site.address(1), replicaOf: site.name(4) });
  site.servers.advance(3000);
  expect(site.findings(2)).toEqual([]);
  expectKeys();
});

it('names the replica that a primary waits for', () => {
  const site = durableSite();
  site.call(1, 'CONFIG', 'SET', 'min-replicas-to-write', '1');
  site.servers.nodes[4].kill();
  site.servers.advance(6000);
  expect(site.findings()[0]).toMatchObject({
    code: 'DURABLE_STALL',
    severity: 'failure',
    message: expect.stringMatching(/^10.0.0.2:6379 refuses .* waiting for 10.0.0.5:6379\.$/),
  });
});

it.each([1, 4])('has a shard without a member continue at node %i', (chosen) => {
  const site = durableSite();
  const accept: AdminCommand = { name: 'accept-loss', node: site.name(chosen) };
  expect(site.operate(accept)).toBeNull();
  for (const node of [1, 4]) site.servers.nodes[node].kill();
  for (const node of [1, 4]) site.servers.nodes[node].start();
  site.servers.advance(20_000);
  const down = site.findings().find(({ code }) => code === 'DURABLE_STALL');
  expect(down).toMatchObject({
    severity: 'failure',
    advice: expect.stringContaining("run 'recover'"),
  });
  expect(site.operate(accept)?.outcome).toBe('done');
  expect(site.shards()[1]).toMatch(new RegExp(`^${chosen}\\+`));
  site.fill(20)();
});

it('has a new node take the slots of a shard that is gone', () => {
  const site = durableSite(2);
  site.operate({ name: 'remove-node', node: site.name(8) });
  const dead = site.id(1);
  for (const node of [1, 4, 7]) site.servers.nodes[node].kill();
  site.call(8, 'CLUSTER', 'MEET', site.address(0).host, `${site.address(0).port}`);
  site.servers.advance(10_000);
  expect(site.call(8, 'CLUSTER', 'REPLICATE', dead)).toBe('OK');
  site.servers.advance(1000);
  expect(site.operate({ name: 'accept-loss', node: site.name(8) })?.outcome).toBe('done');
  site.fill(20)();
});

it('gives up the slots of a shard that the cluster has forgotten', () => {
  const site = durableSite();
  const dead = [1, 4].map((node) => site.id(node));
  for (const node of [1, 4]) site.servers.nodes[node].kill();
  for (const node of [0, 2, 3, 5]) for (const id of dead) site.call(node, 'CLUSTER', 'FORGET', id);
  site.operate({ name: 'accept-loss', node: site.name(0) });
  expect(site.lines[0]).toContain('Give up the keys of slots 5461-10921');
  site.operate(OFF);
  for (const node of [0, 2]) expect(modeOf(site, node)).toBe('off');
  expect(site.call(2, 'CLUSTER', 'ADDSLOTSRANGE', '5461', '10921')).toBe('OK');
  expect(site.operate(ON)?.outcome).toBe('done');
  site.fill(20)();
});
