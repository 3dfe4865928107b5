// create, add-node, remove-node and failover. Each is killed after every change that it makes.

import { describe, expect, it } from 'vitest';
import type { AdminCommand } from '../../src/index.ts';
import { Killed, LIBRARY, Site } from './site.ts';

function create(site: Site, count: number, replicas: number) {
  const seeds = Array.from({ length: count }, (_, i) => site.address(i));
  return [{ name: 'create', replicas }, { seeds }] as const;
}

describe('create', () => {
  it('forms a healthy cluster, wherever it is killed', () => {
    const site = Site.empty(6);
    expect(site.operateWithKills(...create(site, 6, 1)).length).toBeGreaterThan(20);
    expect(site.shards()).toEqual(['0+3:5461', '1+4:5462', '2+5:5461']);
    expect(site.findings()).toEqual([]);
    expect(site.ask('SET', 'a', '1')).toBe('OK');

    site.operate({ name: 'failover', node: site.name(3), becomes: 'primary', mode: 'safe' });
    expect(site.operate(...create(site, 6, 1))).toBeNull();
    expect(() => site.operate(...create(site, 6, 0))).toThrow('a cluster of 3 primaries already');
    expect(() => site.operate(...create(site, 5, 0))).toThrow('is in another cluster');
  });

  it('forms a large cluster in groups, and sends the orders of its shards in a few rounds', () => {
    const site = Site.empty(28, { 'cluster-node-timeout': '15000' });
    const rounds: string[][] = [];
    site.onRequest = (request) => {
      if (request.kind === 'call')
        rounds.push(request.calls.map(({ command }) => command.join(' ')));
    };
    const [command, options] = create(site, 28, 1);
    site.operate({ ...command, durable: true }, options);
    const counts = (text: string) =>
      rounds.map((all) => all.filter((line) => line.includes(text)).length).filter(Boolean);
    expect(site.lines.filter((line) => line.includes('Introduce'))).toHaveLength(2);
    expect(counts('MEET 10.0.0.1 ')).toEqual([12]);
    expect(counts('REPLICATE')).toEqual([4, 4, 4, 2]);
    expect(counts('DURABLE ON')).toEqual([4, 4, 4, 2]);
    expect(site.findings()).toEqual([]);
  });

  it('lets each node with a loopback address meet the node on another machine', () => {
    const site = Site.empty(16);
    const local = Array.from({ length: 15 }, (_, i) => `127.0.0.${i + 1}`);
    const seeds = [...local, '10.0.0.16'].map((host) => ({ host, port: 6379 }));
    site.route = ({ host, port }) => ({ host: host.replace(/^127/, '10'), port });
    const callers: string[] = [];
    site.onRequest = (request) => {
      for (const { address, command } of request.kind === 'call' ? request.calls : []) {
        if (command[1] === 'MEET' && command[2] === '10.0.0.16') callers.push(address.host);
      }
      if (callers.length > 0) throw new Killed();
    };
    expect(() => site.operate({ name: 'create', replicas: 0 }, { seeds })).toThrow(Killed);
    expect(callers).toEqual(local);
  });

  it('refuses nodes that do not fit before it changes any', () => {
    const site = Site.empty(3);
    site.onChange = (change) => expect.unreachable(change);
    const seeds = [0, 1, 0].map((i) => site.address(i));
    expect(() => site.operate({ name: 'create', replicas: 0 }, { seeds })).toThrow('same node id');
    expect(() => site.operate(...create(site, 3, 3))).toThrow('need at least 4 nodes');
    site.call(2, 'CLUSTER', 'ADDSLOTS', '7');
    expect(() => site.operate(...create(site, 3, 0))).toThrow('10.0.0.3:6379 has slots 7');
    site.servers.nodes[1].kill();
    expect(() => site.operate(...create(site, 2, 0))).toThrow('10.0.0.2:6379 does not answer');
  });

  it('names the bus when the nodes cannot reach each other', () => {
    const site = Site.empty(2);
    const [command, { seeds }] = create(site, 2, 0);
    site.servers.setCut(0, 1, true);
    expect(() => site.operate(command, { seeds, patienceMs: 3000 })).toThrow(/timed out.*bus port/);
    site.servers.mendCuts();
    site.operate(command, { seeds });
    expect(site.shards()).toEqual(['0:8192', '1:8192']);
  });
});

describe('add-node', () => {
  const add = (site: Site, node: number, replicaOf: number | 'any' | null): AdminCommand => ({
    name: 'add-node',
    address: site.address(node),
    replicaOf: typeof replicaOf === 'number' ? site.name(replicaOf) : replicaOf,
  });

  it('adds replicas and a primary with the libraries, wherever it is killed', () => {
    const site = Site.empty(6);
    site.operate(...create(site, 2, 0));
    for (const node of [0, 1]) site.call(node, 'FUNCTION', 'LOAD', LIBRARY);
    site.fill(10);
    site.operateWithKills(add(site, 2, 0));
    site.operateWithKills(add(site, 3, 'any'));
    // Any node of a shard names it.
    site.operateWithKills(add(site, 4, 3));
    site.operateWithKills(add(site, 5, null));
    expect(site.shards()).toEqual(['0+2:8192', '1+3+4:8192', '5:0']);
    expect(site.call(4, 'DBSIZE')).toBe(site.call(1, 'DBSIZE'));
    expect(site.call(5, 'FCALL', 'one', '0')).toBe(1);
    expect(site.findings()).toEqual([]);
    expect(site.operate(add(site, 3, 'any'))).toBeNull();
  });

  it('refuses the arguments in the other order, and a node with slots', () => {
    const site = Site.empty(3);
    site.operate(...create(site, 2, 0));
    const seeds = [site.address(2)];
    expect(() => site.operate(add(site, 0, null), { seeds })).toThrow('the cluster comes first');
    expect(() => site.operate(add(site, 1, 0))).toThrow('a new node must be empty');
    site.operate({ name: 'create', replicas: 0 }, { seeds });
    expect(() => site.operate(add(site, 2, null))).toThrow('a new node must be empty');
  });
});

describe('remove-node', () => {
  const remove = (site: Site, node: number): AdminCommand => ({
    name: 'remove-node',
    node: site.name(node),
  });

  it.each(['yes', 'no'])('empties a primary, wherever it is killed: replica migration %s', (is) => {
    const site = Site.formed(3, 1, { 'cluster-allow-replica-migration': is });
    const expectKeys = site.fill(30);
    const id = site.id(2);
    // After the last FORGET no node knows the id any more, so the address has to do.
    site.operateWithKills(remove(site, 2));
    expect(site.shards().map((shard) => shard.replace(/\+.*:/, ':'))).toEqual(['0:8192', '1:8192']);
    expect(site.shards().join()).toMatch(/\+5/);
    expectKeys();
    // Longer than the nodes refuse a forgotten id.
    site.servers.leap(61_000);
    site.servers.advance(3000);
    expect(site.call(0, 'CLUSTER', 'NODES')).not.toContain(id);
    expect(site.shards(2)).toEqual(['2:0']);
    expect(site.findings()).toEqual([]);
  });

  it('removes a replica, which can join again at once', () => {
    const site = Site.formed(2, 1);
    site.fill(10);
    site.operate({
      name: 'remove-node',
      node: { text: site.id(3).slice(0, 8), hosts: [], port: null },
    });
    expect([site.shards(), site.call(3, 'DBSIZE')]).toEqual([['0+2:8192', '1:8192'], 0]);
    expect(site.operate(remove(site, 3))).toBeNull();
    site.operate({ name: 'add-node', address: site.address(3), replicaOf: 'any' });
    expect(site.shards()).toEqual(['0+2:8192', '1+3:8192']);
  });

  it('takes a host name for a host, although the id of another node begins with it', () => {
    const site = Site.formed(2, 1);
    const text = site.id(2).slice(0, 3);
    const node = { text, hosts: [text, site.address(3).host], port: null };
    site.operate({ name: 'remove-node', node });
    expect(site.shards()).toEqual(['0+2:8192', '1:8192']);
    expect(() => site.operate({ name: 'remove-node', node })).toThrow(`no node is ${text}`);
  });

  it('removes a dead node only if it has no slots', () => {
    const site = Site.formed(2, 1);
    for (const node of [1, 2]) site.servers.nodes[node].kill();
    expect(() => site.operate(remove(site, 1))).toThrow('has slots and does not answer');
    site.operate(remove(site, 2));
    expect(site.lines.at(-1)).toContain('no answer from 10.0.0.2:6379');
    expect(site.shards()).toEqual(['0:8192', '1+3:8192']);
  });

  it('refuses the last primary, the node at ADDRESS, and an unknown name', () => {
    const site = Site.formed(1, 1);
    const seeds = [site.address(1)];
    expect(() => site.operate(remove(site, 0), { seeds })).toThrow('is the last primary');
    expect(() => site.operate(remove(site, 1), { seeds })).toThrow('another node first: 10.0.0.1');
    const node = { text: 'nowhere', hosts: ['nowhere'], port: null };
    expect(() => site.operate({ name: 'remove-node', node })).toThrow('no node is nowhere');
  });
});

describe('failover', () => {
  it('promotes a replica once, wherever it is killed', () => {
    const site = Site.formed(3, 1);
    const expectKeys = site.fill(10);
    const promote = {
      name: 'failover',
      node: site.name(3),
      becomes: 'primary',
      mode: 'safe',
    } as const;
    const demote = { ...promote, node: site.name(1), becomes: 'replica' } as const;
    for (const command of [promote, demote]) {
      site.operateWithKills(command);
      expect(site.operate(command)).toBeNull();
    }
    expect(site.shards()).toEqual(['3+0:5461', '4+1:5461', '2+5:5462']);
    expect(site.findings()).toEqual([]);
    expectKeys();
  });

  it('needs --takeover without the primary and a majority', () => {
    const site = Site.formed(2, 1);
    site.servers.nodes[1].kill();
    const command = { name: 'failover', node: site.name(1), becomes: 'replica' } as const;
    expect(() => site.operate({ ...command, mode: 'safe' })).toThrow('--force promotes');
    site.operate({ ...command, mode: 'takeover' });
    expect(site.shards()).toEqual(['0+2:8192', '3:8192', '1:0']);
    expect(site.ask('SET', 'a', '1')).toBe('OK');
  });
});

it('works by host names alone, where the IP addresses are out of reach', () => {
  const site = Site.empty(3);
  const seeds = ['a', 'b', 'c'].map((host, i) => {
    site.call(i, 'CONFIG', 'SET', 'cluster-announce-hostname', host);
    return { host, port: 6379 };
  });
  site.route = ({ host }) => (/^[abc]$/.test(host) ? site.address('abc'.indexOf(host)) : null);
  const first = { seeds: seeds.slice(0, 1) };
  site.operate({ name: 'create', replicas: 0 }, first);
  site.operate({ name: 'add-node', address: seeds[1], replicaOf: 'any' }, first);
  site.operate({ name: 'add-node', address: seeds[2], replicaOf: null }, first);
  const node = { text: 'B:6379', hosts: ['B'], port: 6379 };
  site.operate({ name: 'failover', node, becomes: 'primary', mode: 'safe' }, first);
  site.operate({ name: 'rebalance', weights: [] }, first);
  site.route = (address) => address;
  expect(site.shards()).toEqual(['1+0:8192', '2:8192']);
});
