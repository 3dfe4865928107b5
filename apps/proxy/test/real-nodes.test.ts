// What the proxy relies on in Redis and Valkey to run a command once, and to answer for the whole cluster.

import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RawClient, stringsIn } from '../../../scripts/testing/clients/raw-client.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { describeWithNewerServers } from '../../../scripts/testing/newer-servers.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import {
  Fleet,
  follow,
  formClusterByHand,
  introduce,
} from '../../../scripts/testing/servers/fleet.ts';
import {
  redisServer,
  type ServerKind,
  type ServerProcess,
} from '../../../scripts/testing/servers/server-process.ts';
import type { RedisProxy } from '../src/index.ts';
import { startProxy } from './support/proxied-cluster.ts';

/** The second of two primaries has the key `a`. */
const SLOT = 15_495;
const COUNT_AND_FAIL = `EVAL "redis.call('INCR', KEYS[1]) return {err = ARGV[1]}" 1`;

describeWithRedis('a proxy', () => {
  describe.each([redisServer])('for nodes of $name', testNodes);
});
describeWithNewerServers('a proxy for nodes', testNodes);

function testNodes(kind: ServerKind): void {
  const isNewer = kind !== redisServer;
  const fleet = new Fleet();
  const clients: RawClient[] = [];
  let primaries: ServerProcess[];
  let replicas: ServerProcess[];
  let proxy: RedisProxy;
  beforeAll(async () => {
    const options = ['--cluster-node-timeout', '30000', '--repl-diskless-sync-delay', '0'];
    const servers = await fleet.start([kind, kind, kind, kind], options);
    [primaries, replicas] = [servers.slice(0, 2), servers.slice(2)];
    await formClusterByHand(primaries);
    await introduce(servers);
    await Promise.all(replicas.map((replica, i) => follow(replica, primaries[i], servers)));
    for (const server of primaries) {
      await server.call('ACL', 'SETUSER', 'few', 'on', '>word', '~*', '+@all', '-multi', '-xinfo');
    }
    proxy = await startProxy(primaries, { passLogin: true });
  });
  afterAll(async () => {
    for (const client of clients) client.close();
    await proxy?.stop();
    await fleet.dispose();
  });

  async function connect(login = 'default any'): Promise<RawClient> {
    const client = await RawClient.open(proxy.port);
    clients.push(client);
    expect(await client.call(`AUTH ${login}`)).toBe('+OK\r\n');
    return client;
  }

  it('runs a script once that returns a redirection, also for a user without MULTI', async () => {
    const moved = `MOVED ${SLOT} ${primaries[0].address}`;
    const [client, limited] = [await connect(), await connect('few word')];
    expect(await client.call(`${COUNT_AND_FAIL} a "${moved}"`)).toBe(`-${moved}\r\n`);
    expect(await limited.call(`${COUNT_AND_FAIL} a "TRYAGAIN later"`)).toBe('-TRYAGAIN later\r\n');
    expect(await limited.call(`${COUNT_AND_FAIL} a "${moved}"`)).toContain('needs MULTI and EXEC');
    expect(await limited.call('GET a')).toBe('$1\r\n3\r\n');
    expect(await limited.call('EVAL "return 1" 0')).toBe(':1\r\n');
  });

  it('notices a script that looks at the keys of one node', async () => {
    const client = await connect();
    expect(await client.call('EVAL "return redis.call(ARGV[1])" 0 DBSIZE')).toContain(
      'one node only',
    );
  });

  it('waits for the replicas to have the writes of the client', async () => {
    const client = await connect();
    expect(await client.call('WAIT 1 0')).toBe(':1\r\n');
    replicas[1].pause();
    try {
      await client.call('SET a 1');
      // More connections than the one that has waited before.
      const others = await Promise.all([connect(), connect(), connect()]);
      const counts = await Promise.all(others.map((one) => one.call('WAIT 1 200')));
      expect(counts).toEqual([':0\r\n', ':0\r\n', ':0\r\n']);
    } finally {
      replicas[1].resume();
    }
    expect(await client.call('WAIT 1 0')).toBe(':1\r\n');
  });

  if (isNewer)
    it('merges WAITAOF, and refuses commands for one node', async () => {
      const client = await connect();
      expect(await client.call('WAITAOF 0 0 0')).toBe('*2\r\n:0\r\n:0\r\n');
      const command = kind.name.includes('Valkey') ? 'LATENCY LATEST' : 'HOTKEYS GET';
      expect(await client.call(command)).toContain('is meant for a single node');
    });

  if (kind.name.includes('Valkey'))
    it('answers SCRIPT SHOW, FLUSHSLOT and CLUSTERSCAN for the whole cluster', async () => {
      const client = await connect();
      await client.call('EVAL "return 7" 1 a');
      const sha = createHash('sha1').update('return 7').digest('hex');
      expect(await client.call(`SCRIPT SHOW ${sha}`)).toBe('$8\r\nreturn 7\r\n');
      await client.call('MSET {d}s 1 {b}s 1 {c}s 1');
      expect(await client.call('CLUSTER FLUSHSLOT 3300')).toBe('+OK\r\n');
      const found: string[] = [];
      let cursor = '0';
      do {
        const [next, ...keys] = stringsIn(
          await client.call(`CLUSTERSCAN ${cursor} MATCH *s COUNT 1000`),
        );
        found.push(...keys);
        cursor = next;
      } while (cursor !== '0');
      expect(found.sort()).toEqual(['{c}s', '{d}s']);
    });

  it('makes a user on all nodes, and reads its rules to check a split command', async () => {
    const admin = await connect();
    const rules = 'on >word ~a +@all -@dangerous "(+mset ~b ~c) +get)"';
    expect(await admin.call(`ACL SETUSER app ${rules}`)).toBe('+OK\r\n');
    for (const replica of replicas) expect(await replica.call('ACL', 'USERS')).toHaveLength(2);
    const client = await connect('app word');
    expect(await client.call('MSET a 7 b 7')).toContain('-NOPERM');
    expect(await client.call('GET b')).toBe('$-1\r\n');
    expect(await client.call('MSET b 1 c) 2')).toBe('+OK\r\n');
    expect(await client.call('CLIENT LIST')).toContain('-NOPERM');
    await client.call('GET z');
    expect(await admin.call('ACL LOG')).toMatch(/\r\nz\r\n.*node\r\n\$\d+\r\n127/s);
    expect(await admin.call('ACL DELUSER app')).toBe(':1\r\n');
    await client.closed;
  });

  it('gives a setting to the replicas too', async () => {
    await (await connect()).call('CONFIG SET notify-keyspace-events Ex');
    for (const replica of replicas) {
      expect(String(await replica.call('CONFIG', 'GET', 'notify-keyspace-events'))).toContain('xE');
    }
  });

  it('repeats XREAD with the first new entry, or ends it if the user may not ask for IDs', async () => {
    const [target, source] = primaries;
    const [sourceId, targetId] = [
      await source.text('CLUSTER', 'MYID'),
      await target.text('CLUSTER', 'MYID'),
    ];
    const [reader, limited, writer] = [await connect(), await connect('few word'), await connect()];
    await writer.call('DEL a');
    const read = reader.call(
      `XREAD COUNT 1 BLOCK 0 STREAMS a ${kind.name === 'Redis 8' ? '+' : '$'}`,
    );
    const limitedRead = limited.call('XREAD BLOCK 0 STREAMS a $');
    await eventually('both are blocked', async () => {
      expect(await source.text('INFO', 'clients')).toContain('blocked_clients:2');
    });
    await target.call('CLUSTER', 'SETSLOT', SLOT, 'IMPORTING', sourceId);
    await source.call('CLUSTER', 'SETSLOT', SLOT, 'MIGRATING', targetId);
    for (const id of ['1-0', '2-0']) await writer.call(`XADD a ${id} n 1`);
    for (const node of primaries) await node.call('CLUSTER', 'SETSLOT', SLOT, 'NODE', targetId);
    expect(await read).toContain('1-0');
    expect(await limitedRead).toContain('has changed while the command waited');
  });
}
