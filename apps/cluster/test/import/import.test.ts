// `slotmesh import` from real servers, under writes and under faults.

import { execSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { formCluster } from '../../../../scripts/testing/servers/fleet.ts';
import {
  dumpPath,
  errorOf,
  infoNumber,
  untilLinkUp,
} from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  slotmeshNode as ours,
  PATIENT,
  redisServer,
  type ServerKind,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { startWithTls } from '../../../../scripts/testing/servers/tls.ts';
import {
  CAUGHT_UP,
  cluster,
  follow,
  importing,
  moreRounds,
  newFleet,
  pair,
  write,
} from './lifetimes.ts';
import {
  askCluster,
  FAR_MS,
  fillAllTypes,
  pipeline,
  primariesOf,
  STANDALONE,
  succeed,
  tool,
  type Words,
} from './scene.ts';

const LIBRARY = "#!lua name=lib\nredis.register_function('one', function() return 1 end)";
const FENCE = ['CONFIG', 'GET', 'min-replicas-to-write'];

/** What only a standalone server can do. */
const acrossSlots = (n: number): Words[] => [
  ['MULTI'],
  ['MSET', 'a', n, 'b', n],
  ['RENAME', 'a', `renamed:${n % 20}`],
  ['EXEC'],
  ['RPUSH', 'queue', n],
  ['LMOVE', 'queue', 'taken', 'LEFT', 'RIGHT'],
  ['PFADD', 'visitors', n],
  ['PFCOUNT', 'visitors'],
  ['INCRBYFLOAT', 'float', 0.1],
  ['ZINCRBY', 'scores', 0.1, n % 7],
  ['XADD', 'events', 'MAXLEN', '~', 50, '*', 'n', n],
  ['XREADGROUP', 'GROUP', 'workers', `worker:${n % 3}`, 'STREAMS', 'events', '>'],
  ['COPY', 'b', 'copied', 'DB', 5, 'REPLACE'],
  ['PUBLISH', 'channel', n],
];

async function importsStandalone(kind: ServerKind, setUp: Words[], more: Words[]): Promise<void> {
  const { source, target } = await pair(kind);
  await fillAllTypes([source], 300);
  await pipeline(source, [
    ['FUNCTION', 'LOAD', LIBRARY],
    ['XGROUP', 'CREATE', 'events', 'workers', 0, 'MKSTREAM'],
    ['SETRANGE', 'large', 600_000, 'end'],
    ['RPUSH', 'long', ...Array.from({ length: 5000 }, (_, i) => `${i}`)],
    ...setUp,
    ['SELECT', 9],
    ['SET', 'ninth', 9],
  ]);
  const ledger = write(source, 0, (n) => [...acrossSlots(n), ...more]);
  await moreRounds(ledger);
  await succeed(...importing(target, source, '--cut-over'));
  await ledger.check([target]);
  for (const read of [
    ['PEXPIRETIME', 'key:3'],
    ['HGET', 'key:0', 'item:0:0'],
    ['LRANGE', 'taken', 0, -1],
    ['XPENDING', 'events', 'workers'],
    ['PFCOUNT', 'visitors'],
    ['STRLEN', 'large'],
  ]) {
    expect(await target.call(...read)).toEqual(await source.call(...read));
  }
  expect(await target.call('FCALL', 'one', 0)).toBe(1);
  expect(
    await pipeline(target, [
      ['SELECT', 9],
      ['INCR', 'ninth'],
    ]),
  ).toEqual(['OK', 10]);
  expect(await errorOf(source, 'EVAL', "redis.call('SET', 'a', 1)", 0)).toContain('NOREPLICAS');
  expect(await succeed(...importing(target, source, '--cut-over'))).toContain('Nothing to do');
}

describeWithNewerServers('an import from a newer server', (server) => {
  const fields = [
    ['HSET', 'timed', 'a', 1, 'b', 2],
    ['HPEXPIREAT', 'timed', FAR_MS, 'FIELDS', 1, 'a'],
  ];
  const shortFields = [['HSETEX', 'timed', 'PX', 3, 'FIELDS', 1, 'short', 1]];

  it('takes all data under writes', () => importsStandalone(server, fields, shortFields));
});

describeWithNewerServers('an import', () => {
  it('logs in as a user, over TLS, and names the rights that the user lacks', async () => {
    const fleet = newFleet();
    const certificates = testCertificates();
    onTestFinished(() => certificates.remove());
    const [source] = await startWithTls(fleet, [VALKEY_9], certificates, STANDALONE);
    const [target] = await cluster(fleet, 1, []);
    await source.call('MSET', 'a', 1, 'large', 'x'.repeat(600_000));
    await source.call('ACL', 'SETUSER', 'mover', 'on', '>s3cret', '~*', '+@all', '-psync');
    const flags = certificates.clientFlags.map((word) => word.replace(/^--/, '--from-'));
    const url = `rediss://mover:s3cret@localhost:${source.tlsPort}`;
    const words = importing(target, url, '--cut-over', ...flags);
    expect(await tool(words)).toEqual({
      code: 1,
      output: expect.stringContaining('not allow PSYNC'),
    });
    const rights = '-@all +psync +replconf +info +scan +exists +dump +pexpiretime +select';
    const admin = '+function|list +config|get +config|set';
    await source.call('ACL', 'SETUSER', 'mover', ...`${rights} ${admin}`.split(' '));
    expect(await succeed(...words)).not.toMatch(/s3cret|large values/);
    expect(await target.call('GET', 'a')).toBe('1');
  });
}, [VALKEY_9]);

describeWithRedis('an import', () => {
  it('takes all data of Redis 7.0 under writes', () => importsStandalone(redisServer, [], []));

  it('outlasts a killed tool and a killed durable primary with one snapshot', async () => {
    const fleet = newFleet();
    const [source] = await fleet.start(
      [redisServer],
      [...STANDALONE, '--repl-backlog-size', '64mb'],
    );
    const [replica] = await fleet.start(
      [redisServer],
      [...STANDALONE, '--replicaof', '127.0.0.1', `${source.port}`],
    );
    const nodes = await cluster(fleet, 3, ['--replicas', '2', '--durable', '--single-shard']);
    await untilLinkUp(replica);
    await fillAllTypes([source], 300);
    await source.call('XGROUP', 'CREATE', 'events', 'workers', 0, 'MKSTREAM');
    const ledger = write(source, 0, acrossSlots);
    const first = follow(nodes[0], source);
    await first.printed(CAUGHT_UP);
    expect(await errorOf(nodes[0], 'GET', 'key:5')).toMatch(/^LOADING .* importing/);
    expect(await source.call('WAIT', 2, 1)).toBeLessThan(2);
    await first.end('SIGKILL');
    await moreRounds(ledger);
    const second = follow(nodes[1], source);
    await second.printed(CAUGHT_UP);
    await nodes[0].kill();
    await source.call('SET', 'after', 'failover');
    await eventually('the successor has a later write', async () => {
      const reads = [
        ['CLIENT', 'IMPORT-SOURCE', 'ON'],
        ['EXISTS', 'after'],
      ];
      const replies = await Promise.all(nodes.slice(1).map((node) => pipeline(node, reads)));
      expect(replies).toContainEqual(['OK', 1]);
    });
    expect((await second.end('SIGINT')).code).toBe(3);
    await succeed(...importing(nodes[1], source, '--cut-over'));
    await ledger.check(nodes);
    expect(await infoNumber(source, 'sync_full')).toBe(2);
    expect(await replica.call(...FENCE)).toContain('1000000');
  });

  it('copies keys again that differ', async () => {
    const { source, target } = await pair(redisServer);
    await fillAllTypes([source], 100);
    const first = follow(target, source);
    await first.printed(CAUGHT_UP);
    await first.end('SIGINT');
    const hidden = `redis.set_repl(redis.REPL_NONE)
      redis.call('HSET', 'key:10', 'item:10:0', 'other') redis.call('PERSIST', 'key:3')
      redis.call('DEL', 'key:5') redis.call('SET', 'new', 1)`;
    await source.call('EVAL', hidden, 0);
    const { code, output } = await tool(importing(target, source, '--cut-over'));
    expect(code).toBe(0);
    expect(output).toContain('"key:10" in database 0 has another value');
    expect(output).toContain('"key:3" in database 0 has another expiry time');
    expect(output).toContain('"key:5" in database 0 is only in the cluster');
    expect(output).toContain('"new" in database 0 is missing');
    expect(await infoNumber(source, 'sync_full')).toBe(1);
    expect(await target.call('DEBUG', 'DIGEST')).toBe(await source.call('DEBUG', 'DIGEST'));
  });

  it('copies a key again behind the fence, and prints how to lift that', async () => {
    const { source, target } = await pair(redisServer);
    await source.call('CONFIG', 'SET', 'min-replicas-max-lag', 0, 'min-replicas-to-write', 3);
    const ledger = write(source, 0, () => [['INCR', 'hot']]);
    const spoil =
      "redis.call('INCR', 'hot') redis.set_repl(redis.REPL_NONE) redis.call('INCR', 'hot')";
    let spoilt: Promise<unknown> | undefined;
    // The script reaches the source before the fence, which needs a round trip first.
    const client = await TestClient.open(source.port);
    onTestFinished(() => client.close());
    const { code, output } = await tool(importing(target, source, '--cut-over'), (text) => {
      if (text.startsWith('> Stop the writes')) spoilt = client.call('EVAL', spoil, 0);
    });
    expect(await spoilt).toBeNull();
    expect([code, output]).toEqual([0, expect.stringContaining('"hot" in database 0 has another')]);
    await ledger.check([target]);
    expect(await target.call('GET', 'hot')).toBe(await source.call('GET', 'hot'));
    execSync(/by hand: (.*)/.exec(output.slice(0, output.indexOf('> Copy')))![1]);
    expect(await source.call(...FENCE)).toContain('3');
    expect(await source.call('SET', 'a', 1)).toBe('OK');
  });

  it('lifts the fence while the cluster hangs, and cuts over when it is back', async () => {
    const { source, target } = await pair(ours);
    await source.call('JSON.SET', 'document', '$', '[1.5]');
    let written: Promise<unknown> | undefined;
    let hasPaused = false;
    const { code, output } = await tool(
      importing(target, source, '--cut-over', '--stop-limit', '2'),
      (text) => {
        if (text.startsWith('> Stop the writes') && !hasPaused) {
          hasPaused = true;
          target.pause();
        } else if (text.startsWith('The source takes writes again')) {
          const append = source.call('JSON.ARRAPPEND', 'document', '$', 2);
          written ??= append.finally(() => target.resume());
        }
      },
    );
    expect([code, output]).toEqual([0, expect.stringContaining('exceeded the --stop-limit')]);
    expect(await written).toEqual([2]);
    expect(await target.call('JSON.GET', 'document')).toBe('[1.5,2]');
  });

  it('continues after a restart of the primary, and keeps its copy if the source is empty', async () => {
    const { source, target } = await pair(redisServer, '--appendonly', 'yes');
    await source.call('CONFIG', 'SET', 'repl-backlog-size', '64mb');
    const ledger = write(source, 0);
    const running = follow(target, source);
    await running.printed(CAUGHT_UP);
    await target.kill();
    await moreRounds(ledger);
    await target.start();
    await ledger.stop();
    await source.call('SET', 'last', 1);
    const reads = [
      ['CLIENT', 'IMPORT-SOURCE', 'ON'],
      ['EXISTS', 'last'],
    ];
    const hasLast = async () => expect(await pipeline(target, reads)).toEqual(['OK', 1]);
    await eventually('the target has the last write', hasLast);
    expect(await infoNumber(source, 'sync_full')).toBe(1);
    await source.kill();
    await source.start();
    const { code, stderr } = await running.ended;
    expect([code, stderr]).toEqual([1, expect.stringContaining('replication history')]);
    await hasLast();
  });

  it('moves a cluster into other shards, through a flush and a failover of the source', async () => {
    const fleet = newFleet();
    const sources = await fleet.start(Array(4).fill(redisServer), PATIENT);
    const [first, second, third, replica] = sources;
    await formCluster([first, second, third]);
    await succeed('add-node', first.address, replica.address, '--replica-of', first.address);
    const nodes = await cluster(fleet, 2, []);
    await fillAllTypes([first, second, third], 600);
    const ledger = write(second, 8000);
    const running = follow(nodes[0], first);
    await running.printed(CAUGHT_UP);
    await third.call('FLUSHALL');
    await succeed('failover', replica.address);
    const other = write(replica, 0);
    await moreRounds(other);
    await running.end('SIGINT');
    await succeed(...importing(nodes[0], first, '--cut-over'));
    await Promise.all([ledger, other].map((one) => one.check(nodes)));
    const count = async (servers: ServerProcess[]) => {
      const lists = await Promise.all(servers.map((server) => server.call('KEYS', 'key:*')));
      return lists.flat().length;
    };
    expect(await count(nodes)).toBe(await count(await primariesOf(sources)));
    expect(await count(nodes)).toBeGreaterThan(300);
  });

  it('splits a standalone source over shards, and completes an interrupted cut-over', async () => {
    const fleet = newFleet();
    const [source] = await fleet.start([redisServer], STANDALONE);
    const nodes = await cluster(fleet, 2, []);
    await fillAllTypes([source], 500);
    let running = follow(nodes[0], source);
    await running.printed(CAUGHT_UP);
    await pipeline(source, [
      ['SET', 'a', 1],
      ['RENAME', 'a', 'b'],
    ]);
    expect((await running.ended).stderr).toContain("has run 'rename' on");
    running = follow(nodes[0], source);
    await running.printed(CAUGHT_UP);
    await source.call('MSET', 'a', 2, 'b', 3);
    await eventually('the plan names the command', async () =>
      expect(await succeed(...importing(nodes[0], source, '--dry-run'))).toMatch(
        /crossed.* mset \(1\)/,
      ),
    );
    await running.end('SIGINT');
    const records = await Promise.all(
      nodes.map(async (node) =>
        JSON.parse(/import_record:(.*)/.exec(await node.text('INFO', 'slotmesh'))![1]),
      ),
    );
    const offset = Math.min(...records.map(({ parts }) => parts[0].position.offset));
    await nodes[0].call('CLUSTER', 'IMPORT', 'FINISH', records[0].id, offset);
    expect((await tool(['import', nodes[0].address, '--abort'])).code).toBe(1);
    expect(await succeed(...importing(nodes[0], source))).toContain('Finish the interrupted');
    expect(await askCluster(nodes, ['GET', 'a'])).toBe('2');
    expect(await askCluster(nodes, ['GET', 'b'])).toBe('3');
  });

  it('gives the replicas of each shard the keys of their primary', async () => {
    const fleet = newFleet();
    const [source] = await fleet.start([ours], STANDALONE);
    const nodes = await cluster(fleet, 4, ['--replicas', '1']);
    await fillAllTypes([source], 500);
    const noise = Array.from({ length: 60_000 }, (_, i) => `${(i * 2_654_435_761) % 2 ** 32}`);
    await pipeline(source, [
      ['JSON.SET', 'document', '$', '[1.5]'],
      ['HSETEX', 'timed', 'PXAT', FAR_MS, 'FIELDS', 1, 'a', 1],
      ['SET', 'large', noise.join()],
      ['SADD', 'many', ...noise],
    ]);
    await succeed(...importing(nodes[0], source, '--cut-over'));
    const digestsOf = (servers: ServerProcess[]) =>
      Promise.all(servers.map((server) => server.text('DEBUG', 'DIGEST')));
    const digests = await digestsOf(await primariesOf(nodes));
    await eventually('each digest is there twice', async () =>
      expect((await digestsOf(nodes)).sort()).toEqual([...digests, ...digests].sort()),
    );
    for (const node of nodes) expect(node.log()).not.toContain('IMPORTFAILED');
  });

  describe('of a file', () => {
    it('checks, copies and compares it', async () => {
      const { source, target } = await pair(redisServer);
      await fillAllTypes([source], 500);
      await pipeline(source, [
        ['FUNCTION', 'LOAD', LIBRARY],
        ['SELECT', 3],
        ['SET', 'a', 1],
        ['SAVE'],
      ]);
      const cut = `${dumpPath(source)}.cut`;
      writeFileSync(cut, readFileSync(dumpPath(source)).subarray(0, -100));
      expect(await tool(importing(target, cut))).toEqual({
        code: 1,
        output: expect.stringContaining('incomplete'),
      });
      await succeed(...importing(target, dumpPath(source)));
      expect(await target.call('DEBUG', 'DIGEST')).toBe(await source.call('DEBUG', 'DIGEST'));
      expect(await target.call('FCALL', 'one', 0)).toBe(1);
    });
  });

  it('refuses what does not fit, and changes nothing', async () => {
    const fleet = newFleet();
    const [source] = await fleet.start([redisServer], STANDALONE);
    const [target] = await cluster(fleet, 1, []);
    const refusal = async (from: ServerProcess | string = source): Promise<string> => {
      const { code, output } = await tool(importing(target, from, '--cut-over'));
      expect(code, output).toBe(1);
      return output;
    };
    await pipeline(source, [
      ['SELECT', 2],
      ['SET', 'a', 1],
    ]);
    expect(await refusal()).toContain('keys in database 2');
    await pipeline(source, [['FLUSHALL'], ['SETRANGE', 'large', 20_000_000, 'x']]);
    await target.call('CONFIG', 'SET', 'maxmemory', '5mb');
    expect(await refusal()).toContain('has room for 5.2 MB');
    await target.call('CONFIG', 'SET', 'maxmemory', 0);
    await target.call('SET', 'own', 1);
    expect(await refusal()).toContain('needs an empty cluster');
    expect(await refusal(target)).toContain('is a node of the cluster');
    expect(await refusal(`${dumpPath(source)}.missing`)).toContain('ENOENT');
    expect(await infoNumber(source, 'sync_full')).toBe(0);
    expect(await target.call('GET', 'own')).toBe('1');
  });
});
