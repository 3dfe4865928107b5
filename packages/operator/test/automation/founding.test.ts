import { describe, expect, it } from 'vitest';
import { Site } from '../admin/site.ts';
import {
  awaitReady,
  DURABLE,
  field,
  flags,
  joined,
  machines,
  range,
  shape,
  tableOf,
  until,
  wipe,
} from './joined.ts';

const idsOf = (site: Site, nodes: number[]) =>
  new Set(nodes.map((node) => field(site, node, 'cluster_id')));

describe('blank nodes', () => {
  it('found one cluster, also of nodes that the list leaves out, and keep the rest as spare nodes', () => {
    const site = machines(7, flags(3, 1, DURABLE));
    site.start(6, 5, 4, 3, 2, 1, 0);
    awaitReady(site, ...range(7));
    expect(idsOf(site, range(7)).size).toBe(1);
    expect(shape(site)).toEqual(['2x55', '2x55', '2x55', '1x0']);
    expect(site.call(0, 'INFO', 'slotmesh')).toContain('durable_mode:on');
    site.expectHealthy();
  });

  it('found a cluster of one node', () => {
    const site = joined(1, 0, { 'slotmesh-join': '10.0.0.1' });
    site.fill(3)();
  });

  it('use their own password, and not the addresses for clients', () => {
    const site = joined(
      1,
      2,
      {
        requirepass: 'secret',
        'cluster-announce-client-ipv4': '10.9.9.9',
        'cluster-announce-client-port': '1',
      },
      1,
    );
    site.start(3);
    awaitReady(site, 3);
    expect(field(site, 3, 'join_state')).toBe('spare');
  });

  it.each([
    ['a listed node is silent', [0, 1, 3], {}, /^an answer of 10.0.0.3:6379: nothing listens/],
    [
      'one has another password',
      [0, 1, 2, 3],
      { requirepass: 'other' },
      /^an answer of 10.0.0.3:6379: NOAUTH/,
    ],
    [
      'one has other flags',
      [0, 1, 2],
      { 'slotmesh-replicas': '1' },
      /^equal flags: 10.0.0.3:6379 has --shards 1 --replicas 1$/,
    ],
    [
      'one has another list',
      [0, 1, 2, 3],
      { 'slotmesh-join': '10.0.0.9' },
      /^a node of its own at 10.0.0.3/,
    ],
  ])('found nothing while %s', (_, nodes, third, waitsFor) => {
    const site = machines(4, flags(1, 2));
    site.servers.nodes[2].configure(third);
    site.start(...nodes);
    site.servers.advance(30_000);
    expect(field(site, 0, 'join_waits_for')).toMatch(waitsFor);
    expect(idsOf(site, nodes)).toEqual(new Set([undefined]));
    expect(site.call(0, 'INFO', 'slotmesh')).toContain('join_state:blank\r\njoin_ready:0');
  });

  it('answer keys of several slots with CLUSTERDOWN until a single shard is founded', () => {
    const site = machines(3, flags(1, 2, DURABLE));
    site.start(0);
    site.servers.advance(1000);
    expect(site.call(0, 'MGET', 'a', 'b')).toMatch(/^-CLUSTERDOWN /);
  });

  it("refuse a proxy's subscription until the cluster is founded", () => {
    const site = machines(3, flags(1, 2, DURABLE));
    site.start(0);
    site.servers.advance(1000);
    const client = site.servers.connect(0);
    const replies: unknown[] = [];
    client.send(['HELLO', '2', 'MESSAGES', 'new'], () => undefined);
    client.send(['SUBSCRIBE', 'news'], (reply) => void replies.push(reply));
    site.servers.advance(100);
    expect(String(replies[0])).toContain('TRYAGAIN');
  });

  it('take no write before the founding has ended, and start over if the founder loses its folder', () => {
    const site = machines(3, flags(1, 2, DURABLE));
    site.start(0, 1, 2);
    site.servers.time.advanceUntil(() => tableOf(site, 0).clusterState === 'ok', 10_000);
    const first = field(site, 0, 'cluster_id');
    const founder = range(3).find((node) =>
      /that it leads/.test(`${field(site, node, 'join_waits_for')}`),
    )!;
    site.servers.nodes[founder].pause();
    expect(site.call((founder + 1) % 3, 'FLUSHALL')).toMatch(
      /^-(CLUSTERDOWN The cluster is being founded|READONLY)/,
    );
    wipe(site, founder);
    site.start(founder);
    awaitReady(site, 0, 1, 2);
    expect(idsOf(site, range(3))).not.toContain(first);
    expect(shape(site)).toEqual(['3x164']);
  });

  it('found nothing while a member that the list leaves out is alive', () => {
    const site = joined(1, 2, {}, 1);
    site.start(3);
    awaitReady(site, 3);
    const id = field(site, 3, 'cluster_id');
    wipe(site, 0, 1, 2);
    site.start(0, 1);
    site.servers.advance(3000);
    site.start(2);
    site.servers.advance(10_000);
    expect(idsOf(site, range(4))).toEqual(new Set([id]));
    expect(field(site, 0, 'join_ready')).toBe(0);
    expect(field(site, 3, 'join_waits_for')).toBe("a primary of slot 0, or for 'recover'");
  });

  it('join a member whose IP address was typed, whatever its list is', () => {
    const site = joined(2, 1, {}, 1);
    site.servers.nodes[4].configure({ 'slotmesh-join': '10.0.0.4' });
    site.start(4);
    awaitReady(site, 4);
    expect(idsOf(site, range(5)).size).toBe(1);
  });
});

describe('a cluster with an id', () => {
  const OFF = { 'slotmesh-join': '', 'slotmesh-shards': '0', 'slotmesh-replicas': '0' };

  it.each([true, false])(
    'does not merge with another, whoever sends the MEET (with an id: %s)',
    (hasId) => {
      const site = joined(1, 2, {}, 3);
      const others = [3, 4, 5];
      for (const node of others)
        site.servers.nodes[node].configure(hasId ? { 'slotmesh-join': '10.0.0.4' } : OFF);
      site.start(...others);
      if (hasId) awaitReady(site, ...others);
      else
        site.operate(
          { name: 'create', replicas: 2 },
          { seeds: others.map((node) => site.address(node)) },
        );
      for (const [a, b] of [
        [0, 3],
        [1, 4],
        [5, 2],
        [3, 1],
      ]) {
        expect(site.call(a, 'CLUSTER', 'MEET', site.address(b).host, '6379')).toBe('OK');
      }
      site.servers.advance(10_000);
      expect(range(6).map((node) => tableOf(site, node).size)).toEqual([3, 3, 3, 3, 3, 3]);
    },
  );

  it('does nothing while a node without --join is in it', () => {
    const site = joined(1, 2, {}, 2);
    site.servers.nodes[3].configure(OFF);
    site.start(3);
    site.operate({ name: 'add-node', address: site.address(3), replicaOf: 'any' });
    site.servers.advance(30_000);
    expect(shape(site)).toEqual(['4x164']);
    expect(site.findings().map(({ message }) => message)).toEqual([
      'The automation at 10.0.0.1:6379 waits for an answer of 10.0.0.4:6379: ERR This node does not run with --join.',
    ]);
  });

  it('finds its id and shape again after a restart of all nodes with other flags', () => {
    const site = joined(1, 2, DURABLE);
    const [id, expectKeys] = [field(site, 0, 'cluster_id'), site.fill(10)];
    site.stop(2, 1, 0);
    for (const node of site.servers.nodes) node.configure(flags(3, 0));
    site.start(0, 1, 2);
    awaitReady(site, 0, 1, 2);
    expect([field(site, 1, 'cluster_id'), field(site, 1, 'wanted_shards')]).toEqual([id, 1]);
    // The nodes have no `save` rules, so only the node with the last copy has saved.
    expectKeys();
  });
});

describe('a cluster that was created by hand', () => {
  it('adopts --join by a rolling restart, and its flags do not shrink it', () => {
    const site = Site.formed(3, 1, { appendonly: 'yes' });
    const expectKeys = site.fill(20);
    for (const node of range(6)) {
      expect(idsOf(site, range(6))).toEqual(new Set([undefined]));
      site.stop(node);
      site.servers.nodes[node].configure(flags(2, 1, DURABLE));
      site.start(node);
      awaitReady(site, node);
    }
    until(site, () => /\/1\/1\/0\/3\/1\/\/$/.test(`${field(site, 5, 'cluster_record')}`));
    expect(idsOf(site, range(6)).size).toBe(1);
    expect(site.call(0, 'INFO', 'slotmesh')).toContain('durable_mode:on');
    expectKeys();
  });

  it('may consist of nodes with --join and without --shards', () => {
    const site = Site.empty(4, flags(0, 0));
    site.servers.advance(5000);
    expect(field(site, 0, 'join_waits_for')).toMatch(/without --shards it founds none/);
    site.operate(
      { name: 'create', replicas: 1 },
      { seeds: range(4).map((node) => site.address(node)) },
    );
    until(site, () => field(site, 3, 'wanted_replicas') === 1);
    expect(shape(site)).toEqual(['2x82', '2x82']);
  });
});

it.each([
  [{ 'slotmesh-join': '' }, '--shards, --replicas and --durable need --join'],
  [{ 'cluster-enabled': 'no' }, 'slotmesh-join needs cluster-enabled yes'],
  [{ ...DURABLE, 'slotmesh-replicas': '1' }, 'durable writes need 3 nodes, and this shape has 2'],
  [
    { ...DURABLE, 'maxmemory-policy': 'allkeys-lru' },
    'durable writes need maxmemory-policy noeviction',
  ],
  [{ 'min-replicas-to-write': '3' }, 'min-replicas-to-write is above --replicas 2'],
])('does not start with %o', (directives, message) => {
  const site = machines(1, flags(1, 2, directives));
  let error: Error | null = null;
  site.servers.nodes[0].start((one) => {
    error = one;
  });
  site.servers.advance(100);
  expect(String(error)).toContain(message);
});
