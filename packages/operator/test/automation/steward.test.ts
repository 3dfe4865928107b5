import { describe, expect, it } from 'vitest';
import { LIBRARY, type Site } from '../admin/site.ts';
import {
  awaitReady,
  DURABLE,
  field,
  flags,
  joined,
  machines,
  primaries,
  range,
  running,
  shape,
  tableOf,
  until,
  wipe,
} from './joined.ts';

const FILES = { appendonly: 'yes' };
const sizes = (site: Site) => new Set(running(site).map((node) => tableOf(site, node).size));
const stewardWait = (site: Site) =>
  field(site, running(site).find((node) => field(site, node, 'join_steward'))!, 'join_waits_for');

describe('healing', () => {
  it.each([
    [3, 1, DURABLE],
    [1, 2, DURABLE],
    [3, 1, {}],
  ])(
    'replaces each node of %i shards with %i replicas in turn, waiting only for the probe: %o',
    (shards, replicas, more) => {
      const site = joined(shards, replicas, more);
      const expectKeys = site.fill(20);
      const count = shards * (replicas + 1);
      for (const node of range(count)) {
        wipe(site, node);
        site.start(node);
        awaitReady(site, node);
        expect(sizes(site)).toEqual(new Set([count]));
      }
      awaitReady(site, ...range(count));
      expectKeys();
    },
  );

  it('lets a spare node wait for an absent one, and takes that back as a spare node', () => {
    const site = joined(1, 2, { ...DURABLE, ...FILES }, 1);
    const expectKeys = site.fill(5);
    site.start(3);
    awaitReady(site, 3);
    site.kill(2);
    site.servers.advance(15_000);
    expect(field(site, 3, 'join_state')).toBe('spare');
    expect(stewardWait(site)).toBe('10.0.0.3:6379 to return, or for a blank node');
    until(site, () => tableOf(site, 0).size === 3);
    expect(site.shards()).toEqual(['0+1+3:16384']);
    site.start(2);
    until(site, () => range(4).some((node) => field(site, node, 'join_state') === 'spare'));
    expect(shape(site)).toEqual(['3x164', '1x0']);
    // The keepers have stayed.
    expect(field(site, 2, 'join_state')).toBe('spare');
    expectKeys();
  });

  it('neither forgets nor replaces a shard that is down, which returns with its data', () => {
    const site = joined(3, 1, FILES, 2);
    const expectKeys = site.fill(20);
    const shard = site.shards()[2].split(':')[0].split('+').map(Number);
    site.kill(...shard);
    site.start(6, 7);
    site.servers.advance(40_000);
    expect(stewardWait(site)).toMatch(/^the shard of slots 10923-16383, or for 'recover'/);
    expect([tableOf(site, 0).size, field(site, 6, 'join_ready')]).toEqual([8, 0]);
    site.start(...shard);
    awaitReady(site, ...range(8));
    expectKeys();
  });

  it.each([DURABLE, {}])(
    'takes a forgotten primary back, whose successor it has never seen: %o',
    (more) => {
      const site = joined(3, 1, { ...more, ...FILES }, 1);
      const expectKeys = site.fill(20);
      site.kill(1);
      site.start(6);
      awaitReady(site, 6);
      site.operate({ name: 'failover', node: site.name(6), becomes: 'primary', mode: 'safe' });
      site.start(1);
      until(site, () => tableOf(site, 0).size === 7);
      site.servers.advance(1000);
      until(site, () => stewardWait(site) === '');
      expect(shape(site)).toEqual(['2x55', '2x55', '2x55', '1x0']);
      expectKeys();
    },
  );

  it('takes back a replica whose empty primary is dead and forgotten', () => {
    const site = joined(1, 2, {}, 2);
    site.start(3, 4);
    awaitReady(site, 3, 4);
    expect(site.call(4, 'CLUSTER', 'REPLICATE', site.id(3))).toBe('OK');
    site.kill(3, 4);
    until(site, () => tableOf(site, 0).size === 3);
    site.start(4);
    until(site, () => field(site, 4, 'join_state') === 'spare' && String([...sizes(site)]) === '4');
  });

  it("continues after 'recover' has brought a shard back", () => {
    const site = joined(1, 2, DURABLE);
    const expectKeys = site.fill(5);
    wipe(site, 0, 1);
    site.start(0, 1);
    site.servers.advance(5000);
    site.seed = 2;
    site.operate({ name: 'recover' });
    awaitReady(site, 0, 1, 2);
    expect(sizes(site)).toEqual(new Set([3]));
    expectKeys();
  });

  it('replaces a keeper whose failure the primary has missed', () => {
    const site = joined(3, 1, { ...DURABLE, appendonly: 'yes', appendfsync: 'always' });
    site.stop(3, 0);
    wipe(site, 3);
    site.start(3);
    site.servers.advance(8000);
    site.start(0);
    awaitReady(site, ...range(6));
    expect(sizes(site)).toEqual(new Set([6]));
  });

  it('does nothing while it is paused', () => {
    const site = joined(1, 2, DURABLE);
    site.operate({ name: 'automation', mode: 'pause' });
    wipe(site, 2);
    site.start(2);
    site.servers.advance(10_000);
    expect([field(site, 2, 'join_state'), field(site, 2, 'join_waits_for')]).toEqual([
      'blank',
      "'automation resume'",
    ]);
    expect(site.findings().map(({ code }) => code)).toContain('AUTOMATION_WAITS');
    expect(() => site.operate({ name: 'scale', shards: 3, replicas: 0 })).not.toThrow();
    site.operate({ name: 'scale', shards: 1, replicas: 2 });
    site.operate({ name: 'automation', mode: 'resume' });
    awaitReady(site, 2);
    site.expectHealthy(2);
  });

  it('leaves a node out that an operator has removed, also after its restart', () => {
    const site = joined(1, 2);
    site.operate({ name: 'remove-node', node: site.name(2) });
    site.stop(2);
    site.start(2);
    site.servers.advance(10_000);
    expect([field(site, 2, 'join_state'), stewardWait(site)]).toEqual(['retired', '1 more node']);
    site.operate({ name: 'add-node', address: site.address(2), replicaOf: 'any' });
    until(site, () => field(site, 2, 'join_state') === 'member');
  });

  it('hands nothing over to a replica that is stopping too, and saves the last copy', () => {
    const site = joined(1, 1, { 'slotmesh-join': '10.0.0.1' });
    const expectKeys = site.fill(5);
    const [primary, replica] = site.servers.nodes;
    replica.disk.intercept = ({ path }, proceed) => void (path.includes('.rdb') || proceed());
    site.servers.connect(1).send(['SHUTDOWN', 'SAVE'], () => undefined);
    site.servers.advance(10);
    site.stop(0);
    expect([primary.isRunning, replica.isRunning, primaries(site)]).toEqual([false, true, []]);
    site.kill(1);
    site.start(0);
    awaitReady(site, 0);
    expectKeys();
  });

  it('hands over before a primary stops', () => {
    const site = joined(1, 2);
    const expectKeys = site.fill(5);
    site.stop(0);
    expect(primaries(site)).toHaveLength(1);
    awaitReady(site, 1, 2);
    expectKeys();
  });
});

describe('an order of a steward', () => {
  function order(site: Site, node: number, sender: string[], ...words: string[]) {
    const client = site.servers.connect(node);
    let answer = '';
    client.send(['CLUSTER', 'AUTOMATION', 'STEWARD', ...sender], () => undefined);
    client.send(['CLUSTER', ...words], (reply) => {
      answer = (reply as Error).message;
    });
    site.servers.advance(10);
    return answer;
  }

  it('is refused if it is outdated, or could lose data', () => {
    const site = joined(1, 2);
    const sender = [`${field(site, 0, 'cluster_id')}`, site.id(0)];
    expect(order(site, 1, ['other', site.id(0)], 'RESET')).toMatch(/not in that cluster$/);
    expect(order(site, 1, [sender[0], site.id(2)], 'RESET')).toMatch(
      /another node is the steward$/,
    );
    expect(order(site, 1, sender, 'FAILOVER', 'FORCE')).toMatch(/never forces a failover$/);
    expect(order(site, 1, sender, 'FORGET', site.id(0))).toMatch(/that node has slots$/);
    expect(order(site, 0, sender, 'RESET')).toMatch(/this node has slots$/);
    expect(order(site, 0, sender, 'DELSLOTS', '1')).toMatch(/never gives this order$/);
    site.operate({ name: 'automation', mode: 'pause' });
    expect(order(site, 1, sender, 'RESET')).toMatch(/is paused$/);
    site.operate({ name: 'automation', mode: 'resume' });
    site.kill(0);
    expect(order(site, 1, sender, 'REPLICATE', 'NO', 'ONE')).toMatch(/may have the last copy$/);
  });

  it.each([
    ['HELLO', '{'],
    ['HELLO', 'null'],
    ['HELLO', '{"list":[],"kind":"blank","callers":[null]}'],
    ['SET', 'x'],
    ['OFFER'],
    ['NONE'],
  ])('%s %s is a syntax error', (...words) => {
    const site = machines(1, flags(1, 2));
    site.start(0);
    site.servers.advance(100);
    expect(site.call(0, 'CLUSTER', 'AUTOMATION', ...words)).toBe('-ERR syntax error');
  });
});

describe('scale', () => {
  it.each([DURABLE, {}])(
    'goes from three shards to four, back, and up with the retired nodes: %o',
    (more) => {
      const site = joined(3, 1, more, 2);
      const expectKeys = site.fill(40);
      site.start(6, 7);
      awaitReady(site, 6, 7);
      site.operate({ name: 'scale', shards: 4 });
      expect(shape(site)).toEqual(['2x41', '2x41', '2x41', '2x41']);
      site.operate({ name: 'scale', shards: 3 });
      expect(site.lines).toContain(
        'These nodes may stop when this command has ended: 10.0.0.7:6379, 10.0.0.8:6379.',
      );
      expect([6, 7].map((node) => field(site, node, 'join_state'))).toEqual(['retired', 'retired']);
      site.kill(6, 7);
      expect(shape(site)).toEqual(['2x55', '2x55', '2x55']);
      expectKeys();
      site.operate({ name: 'scale', shards: 4 });
      expect(site.lines.at(-1)).toMatch(/^Start 2 more nodes with --join/);
      site.start(6, 7);
      until(site, () => primaries(site).length === 4);
      site.operate({ name: 'scale', shards: 4 });
      expectKeys();
    },
  );

  it('retires the last nodes whatever their roles, and changes the number of replicas', () => {
    const site = joined(3, 1, DURABLE);
    const expectKeys = site.fill(40);
    for (const node of [3, 4, 5])
      site.operate({ name: 'failover', node: site.name(node), becomes: 'primary', mode: 'safe' });
    site.operate({ name: 'scale', shards: 1, replicas: 2 });
    site.kill(3, 4, 5);
    expect(shape(site)).toEqual(['3x164']);
    site.operate({ name: 'scale', shards: 3, replicas: 0 });
    expect(shape(site)).toEqual(['1x55', '1x55', '1x55']);
    expectKeys();
  });

  it('takes functions and other databases to a new shard, and redirects blocked clients', () => {
    const site = joined(1, 0, { 'slotmesh-join': '10.0.0.1', 'cluster-databases': '2' }, 1);
    const keys = ['a', 'b'];
    site.call(0, 'FUNCTION', 'LOAD', LIBRARY);
    const ends: string[] = [];
    for (const key of keys) {
      site.call(
        0,
        'EVAL',
        "redis.call('SELECT', 1) return redis.call('SET', KEYS[1], 1)",
        '1',
        key,
      );
      site.servers
        .connect(0)
        .send(['BLPOP', key, '0'], (reply) => ends.push((reply as Error).message));
    }
    site.start(1);
    awaitReady(site, 1);
    site.operate({ name: 'scale', shards: 2 });
    expect(ends).toEqual([expect.stringMatching(/^MOVED \d+ 10.0.0.2/)]);
    expect(keys.map((key) => site.ask('FCALL', 'one', '1', key))).toEqual([1, 1]);
    expect(site.call(1, 'INFO', 'keyspace')).toContain('db1:keys=1');
    site.operate({ name: 'scale', shards: 1 });
    expect(site.call(0, 'INFO', 'keyspace')).toContain('db1:keys=2');
    expect(field(site, 1, 'join_state')).toBe('retired');
  });

  it('makes a shard of a former primary, against which the others have voted', () => {
    const site = joined(2, 1);
    const expectKeys = site.fill(10);
    site.operate({ name: 'failover', node: site.name(2), becomes: 'primary', mode: 'safe' });
    site.operate({ name: 'scale', shards: 4, replicas: 0 });
    expect(shape(site)).toEqual(['1x41', '1x41', '1x41', '1x41']);
    expectKeys();
  });

  it('keeps a node of the list, so that blank nodes still find the cluster', () => {
    const site = joined(1, 2, { 'slotmesh-join': '10.0.0.3' });
    site.operate({ name: 'scale', replicas: 1 });
    expect(field(site, 1, 'join_state')).toBe('retired');
    for (const node of [0, 2])
      site.call(node, 'CONFIG', 'SET', 'cluster-announce-hostname', `pod-${node}`);
    expect(() => site.operate({ name: 'scale', replicas: 0 })).toThrow(
      'all nodes in the list of --join would leave',
    );
  });

  it('moves no slots to a node that lacks the memory', () => {
    const site = joined(3, 0);
    for (const node of range(3)) site.call(node, 'CONFIG', 'SET', 'maxmemory', '1000');
    expect(() => site.operate({ name: 'scale', shards: 2 }, { patienceMs: 3000 })).toThrow(
      /waits for memory for more slots/,
    );
    expect(shape(site)).toHaveLength(3);
  });

  it('shrinks a cache that is at its limit', () => {
    const site = joined(3, 0, { 'maxmemory-policy': 'allkeys-lru' });
    for (let i = 0; i < 300; i++) site.ask('SET', `key ${i}`, 'x'.repeat(20_000));
    for (const node of range(3)) {
      const used = /used_memory:(\d+)/.exec(String(site.call(node, 'INFO')))?.[1];
      site.call(node, 'CONFIG', 'SET', 'maxmemory', `${used}`);
    }
    site.operate({ name: 'scale', shards: 2 });
    expect(shape(site)).toHaveLength(2);
  });

  it('refuses what cannot work, and what the steward would undo', () => {
    const site = joined(2, 1, DURABLE);
    expect(() => site.operate({ name: 'scale', shards: 1 })).toThrow('durable writes need 3 nodes');
    expect(() => site.operate({ name: 'remove-node', node: site.name(1) })).toThrow("Use 'scale'");
    site.kill(2);
    expect(() => site.operate({ name: 'scale', shards: 1, replicas: 2 })).toThrow(
      '10.0.0.3:6379 would stay, but does not answer',
    );
  });
});

describe('places', () => {
  const name = (site: Site, directive: string, names: string) => {
    for (const [node, one] of [...names].entries())
      site.call(node, 'CONFIG', 'SET', directive, one);
  };
  const placesOf = (site: Site, names: string) =>
    site.shards().map((text) =>
      text
        .split(':')[0]
        .split('+')
        .map((node) => names[Number(node)])
        .join(''),
    );

  it.each([
    ['cluster-announce-machine', 'aabbbc', 0],
    ['cluster-announce-machine', 'abcabc', 0],
    ['availability-zone', 'abcacac', 1],
  ])('are spread by %s from %s, and then stay', (directive, names, spares) => {
    const site = joined(3, 1, DURABLE, spares);
    site.start(...range(spares, 6));
    const expectKeys = site.fill(20);
    expect(site.shards().slice(0, 3)).toEqual(['0+3:5461', '1+4:5462', '2+5:5461']);
    name(site, directive, names);
    site.servers.advance(25_000);
    const places = placesOf(site, names).slice(0, 3);
    expect(places.map(([primary]) => primary).sort()).toEqual(['a', 'b', 'c']);
    expect(places.map((shard) => new Set(shard).size)).toEqual([2, 2, 2]);
    expect(stewardWait(site)).toBe('');
    expectKeys();
  });
});
