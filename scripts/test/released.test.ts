// What each release showed in its READMEs, and what it wrote to disk. The files are in `released/<release>`, and never change.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { arg, defineCommand, defineExtension, type ValueType } from '@slotmesh/extension';
import { joinCluster } from '@slotmesh/member';
import { Config, loadConfigText, Node } from '@slotmesh/node';
import {
  formatNodesConf,
  nodesConfFromJson,
  nodesConfToJson,
  parseNodesConf,
} from '@slotmesh/nodes-conf';
import { RedisProxy } from '@slotmesh/proxy';
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { open } from '../../apps/slotmesh/src/index.ts';
import { linkPackages, toolsOf, writeExamples } from '../check/examples.ts';
import { readManifests } from '../check/released/entries.ts';
import { RECORDS } from '../check/released/guarantees.ts';
import { forTest, testFolder } from '../testing/lifetimes.ts';
import { BUS_PORT_OFFSET, freeClusterPort, freePort } from '../testing/ports.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const RELEASES = readdirSync(join(root, RECORDS)).map((file) => file.replace('.txt', ''));

/** `statSync`: Node.js 20 does not resolve links while the last file that it looked at is a socket, such as the output of this program. */
const RUN_ALL = `
for (const name of process.argv.slice(1)) {
  console.log(name);
  (await import('node:fs')).statSync('.');
  await import('./' + name + '.js');
}`;

const fileOf = (release: string, name: string) =>
  join(root, 'scripts/test/released', release, name);
const textOf = (release: string, name: string) => readFileSync(fileOf(release, name), 'utf8');

function clientOf(port: number, password?: string): Redis {
  return forTest(new Redis(port, '127.0.0.1', { retryStrategy: null, password }));
}

/** A client of a node that has started with the release's redis.conf and dump.rdb. */
async function startWithFiles(release: string): Promise<Redis> {
  const directory = testFolder();
  cpSync(fileOf(release, 'dump.rdb'), join(directory, 'dump.rdb'));
  const config = new Config();
  loadConfigText(config, textOf(release, 'redis.conf'));
  loadConfigText(config, `bind 127.0.0.1\nport ${await freePort()}\ndir '${directory}'`);
  const node = await Node.start({ config, writeLog: () => undefined });
  onTestFinished(() => node.kill());
  return clientOf(node.port);
}

async function startNode(directory: string, port: number, more = ''): Promise<Redis> {
  const config = new Config();
  const common = `bind 127.0.0.1\nport ${port}\ndir '${directory}'\ncluster-enabled yes`;
  loadConfigText(config, `${common}\n${more}`);
  const node = await Node.start({ config, writeLog: () => undefined });
  onTestFinished(() => node.kill());
  return clientOf(port, /^requirepass (.*)/m.exec(more)?.[1]);
}

/** Copies the folders of a stored cluster, and moves its nodes to free ports. They had the ports from `firstPort` on. */
async function copyNodes(release: string, name: string, firstPort: number) {
  const ports = await Promise.all(readdirSync(fileOf(release, name)).map(() => freeClusterPort()));
  return ports.map((port, index) => {
    const directory = testFolder();
    cpSync(fileOf(release, `${name}/${index}`), directory, { recursive: true });
    const table = textOf(release, `${name}/${index}/nodes.conf`).replace(
      /:(\d+)@\d+/g,
      (_, old) => `:${ports[old - firstPort]}@${ports[old - firstPort] + BUS_PORT_OFFSET}`,
    );
    writeFileSync(join(directory, 'nodes.conf'), table);
    return { directory, port };
  });
}

/** Opens the release's folder of `open()`, with an extension that reads its values. */
async function openWithBuckets(release: string, bucket: ValueType) {
  const tokens = defineCommand({
    name: 'limit.tokens',
    args: { key: arg.key() },
    run: ({ key }) => key.read(bucket)?.getFloat64(0) ?? null,
  });
  const extensions = [defineExtension({ name: 'limiter', commands: [tokens], types: [bucket] })];
  const directory = testFolder();
  cpSync(fileOf(release, 'opened'), directory, { recursive: true });
  return forTest(await open(directory, { extensions, port: false }));
}

describe.each(RELEASES)('release %s', (release) => {
  it('has README examples that compile and run', async () => {
    const examples = textOf(release, 'examples.txt').split(/^\/\/\/\/ (.*)\n/m);
    const readmes = new Map<string, string>();
    for (let i = 1; i < examples.length; i += 2) {
      readmes.set(examples[i], `\`\`\`ts\n${examples[i + 1]}\`\`\``);
    }
    const directory = testFolder();
    const names = writeExamples(readmes, directory);
    const built = readManifests(root).map(({ name, folder }): [string, string] => [name, folder]);
    linkPackages(new Map([...built, ...toolsOf(root)]), directory);
    const run = (...args: string[]) =>
      promisify(execFile)(process.execPath, args, { cwd: join(directory, 'esm') }).catch((error) =>
        assert.fail(error.stdout + error.stderr),
      );
    // Not every release wrote its examples for this option.
    await run(join(root, 'node_modules/typescript/bin/tsc'), '--noUncheckedIndexedAccess', 'false');
    const { stdout } = await run('--input-type=module', '-e', RUN_ALL, ...names);
    expect(names.length).toBeGreaterThanOrEqual(16);
    expect(stdout.split('\n')).toEqual(expect.arrayContaining(names));
  });

  it('wrote a nodes.conf that opens, as text and as JSON', () => {
    const json = JSON.parse(textOf(release, 'nodes.json.txt'));
    const conf = parseNodesConf(textOf(release, 'nodes.conf'));
    expect(conf.nodes.map(({ slots }) => slots.count).sort()).toEqual([0, 0, 8192, 8192]);
    expect(nodesConfToJson(conf)).toMatchObject(json);
    expect(formatNodesConf(nodesConfFromJson(json))).toBe(formatNodesConf(conf));
  });

  it('wrote a redis.conf and an RDB file with strings that a node starts with', async () => {
    const client = await startWithFiles(release);
    const settings = {
      maxmemory: String(64 << 20),
      'maxmemory-policy': 'allkeys-lru',
      masterauth: 'two words',
      'notify-keyspace-events': 'AKE',
      save: '900 1 60 1000',
      timeout: '300',
    };
    for (const [name, value] of Object.entries(settings)) {
      expect(await client.call('CONFIG', 'GET', name)).toEqual([name, value]);
    }
    expect(await client.mget('text', 'number', 'empty', 'binary', 'long')).toEqual([
      'hello',
      '-12345',
      '',
      '\0\x01\r\n',
      `${'\0'.repeat(2000)}end`,
    ]);
    expect(await client.pexpiretime('expiring')).toBe(99_999_999_999_999);
    await client.select(3);
    expect(await client.get('text')).toBe('other');
  });

  it.each([
    ['apps/slotmesh/bin/slotmesh', 'cluster', '--proxy-port', 'no'],
    ['apps/node/bin/slotmesh-node', '--primaries', '1'],
  ])('wrote a cluster folder that %s starts', async (program, ...args) => {
    // The cluster has one node, so it can move to a free port.
    const [directory, port] = [testFolder(), await freeClusterPort()];
    const shape = { ...JSON.parse(textOf(release, 'cluster/cluster.json.txt')), port };
    writeFileSync(join(directory, 'cluster.json'), JSON.stringify(shape));
    cpSync(fileOf(release, 'cluster/node'), join(directory, `node-${port}`), { recursive: true });
    const child = spawn(process.execPath, [join(root, program), ...args, '--dir', directory]);
    const exit = once(child, 'exit');
    try {
      let output = '';
      const ready = new Promise<void>((resolve) => {
        for (const stream of [child.stdout, child.stderr]) {
          stream.on('data', (chunk) => {
            output += chunk;
            if (output.includes('is ready')) resolve();
          });
        }
      });
      await Promise.race([ready, exit]);
      expect(output).toContain(textOf(release, 'cluster/node/nodes.conf').slice(0, 8));
      const client = clientOf(port);
      expect(await client.get('greeting')).toBe('hello');
      client.disconnect();
    } finally {
      child.kill();
      await exit;
    }
  });
});

it('opens the collections, functions and scripts that 1ff5c707 saved', async () => {
  const client = await startWithFiles('1ff5c707');
  expect(await client.lrange('list', 0, -1)).toEqual(['a', 'b', 'c']);
  expect(await client.hgetall('hash')).toEqual({ name: 'Ada', born: '1815' });
  expect(await client.smembers('integers')).toEqual(['1', '2', '3']);
  expect(await client.smembers('words')).toEqual(['x']);
  expect(await client.zscore('ranks', 'a')).toBe('1.5');
  expect(await client.zrank('large', 'm200')).toBe(199);
  expect(await client.xrange('stream', '-', '+')).toEqual([['1-1', ['field', 'value']]]);
  expect(await client.xpending('stream', 'group')).toEqual([1, '1-1', '1-1', [['reader', '1']]]);
  expect(await client.pfcount('counter')).toBe(3);
  expect(await client.fcall('answer', 0)).toBe(42);
  expect(await client.evalsha('d457ee593133dd3d9e4ca11115845d0996225524', 0)).toBe('stored');
});

describe('the formats that began with 139cf5d6', () => {
  const RELEASE = '139cf5d6';
  /** Of the first node in the files. */
  const PORT = 22200;

  /** A primary and two replicas with durable writes, after kill -9. They move to free ports. */
  async function startShard(): Promise<Redis[]> {
    const nodes = await copyNodes(RELEASE, 'durable-shard', PORT);
    const secret = join(testFolder(), 'secret');
    writeFileSync(secret, '0123456789abcdef'.repeat(4));
    const start = ({ directory, port }: (typeof nodes)[0]) => {
      const directives = [
        ...['appendonly yes', 'appendfsync always', `aclfile '${join(directory, 'users.acl')}'`],
        ...[`slotmesh-secret-file '${secret}'`, 'cluster-sync-users yes'],
        ...['cluster-sync-functions yes', 'cluster-node-timeout 5000'],
      ];
      return startNode(directory, port, directives.join('\n'));
    };
    return Promise.all(nodes.map(start));
  }

  async function expectData(client: Redis): Promise<void> {
    expect(await client.get('text')).toBe('in the base');
    expect(await client.lrange('list', 0, -1)).toEqual(['a', 'b', 'c', 'd']);
    const expiry = await client.call('HPEXPIRETIME', 'hash', 'FIELDS', 1, 'name');
    expect(expiry).toEqual([9_999_999_999_999]);
    expect(await client.fcall('answer', 0)).toBe(42);
  }

  it('opens append-only files, durable records, users, and the databases of the proxy', async () => {
    const nodes = await startShard();
    // A primary closes a connection whose reply it cannot confirm in time.
    for (const one of nodes) one.on('error', () => undefined).options.retryStrategy = () => 100;
    const read = () => Promise.any(nodes.map(async (one) => [one, await one.get('last')] as const));
    await expect.poll(async () => (await read())[1], { timeout: 90_000 }).toBe('durable');
    const [primary] = await read();
    await expectData(primary);
    expect(await primary.call('CLUSTER', 'DURABLE', 'STATUS')).toContain('leader');
    // The ACL files of the replicas are empty: they have the user from the synchronization.
    for (const node of nodes) {
      expect(await node.call('ACL', 'DRYRUN', 'reader', 'GET', 'text')).toBe('OK');
    }
    const cluster = [{ host: '127.0.0.1', port: Number(primary.options.port) }];
    const proxy = forTest(await RedisProxy.start({ cluster, port: 0, crossSlot: true }));
    const client = clientOf(proxy.port);
    await client.select(1);
    expect(await client.get('text')).toBe('in database 1');
    client.disconnect();
  });

  it('opens the ACL file', async () => {
    const file = join(testFolder(), 'users.acl');
    cpSync(fileOf(RELEASE, 'durable-shard/0/users.acl'), file);
    const client = await startNode(testFolder(), await freeClusterPort(), `aclfile '${file}'`);
    expect(await client.auth('reader', 'secret')).toBe('OK');
    await expect(client.dbsize()).rejects.toThrow('NOPERM');
  });

  it('restores a backup', async () => {
    const [backup, port] = [testFolder(), await freeClusterPort()];
    cpSync(fileOf(RELEASE, 'backup'), backup, { recursive: true });
    renameSync(join(backup, 'backup.json.txt'), join(backup, 'backup.json'));
    const client = await startNode(testFolder(), port, 'slotmesh-writable-delay-ms 0');
    await client.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16383);
    await expect.poll(() => client.call('CLUSTER', 'INFO')).toContain('cluster_state:ok');
    const tool = join(root, 'apps/cluster/bin/slotmesh-cluster');
    const args = [tool, 'restore', `127.0.0.1:${port}`, backup, '--yes'];
    await promisify(execFile)(process.execPath, args);
    await expectData(client);
  });
});

describe('the formats that began with f5cd44a6', () => {
  const RELEASE = 'f5cd44a6';

  it('opens JSON and a Bloom filter that has grown', async () => {
    const client = await startWithFiles(RELEASE);
    const document = '{"name":"Größe","tags":["a",1,2.5,null],"nested":{"ok":true}}';
    expect(await client.call('JSON.GET', 'document')).toBe(document);
    const items = Array.from({ length: 25 }, (_, i) => `item${i}`);
    const found = await client.call('BF.MEXISTS', 'filter', ...items, 'other');
    expect(found).toEqual([...items.map(() => 1), 0]);
  });

  it('opens the folder of open(), with values of an extension in the base and in the log', async () => {
    const db = await openWithBuckets(RELEASE, { name: 'ratelimit' });
    for (const part of ['base', 'log']) {
      expect(await db.call('GET', `text:${part}`)).toBe('hello');
      expect(await db.call('JSON.GET', `document:${part}`)).toBe('{"n":3}');
      expect(await db.call('BF.EXISTS', `filter:${part}`, 'item')).toBe(1);
      expect(Number(await db.call('LIMIT.TOKENS', `bucket:${part}`))).toBe(6);
    }
  });

  it('opens the folder of a member', async () => {
    const [dir, text] = [testFolder(), textOf(RELEASE, 'member/member.json.txt')];
    writeFileSync(join(dir, 'member.json'), text);
    const member = forTest(await joinCluster({ port: await freePort(), dir }));
    await member.ready();
    expect(member.members.map(({ id }) => id)).toEqual([JSON.parse(text).state.id]);
    expect(member.owns('room:42')).toBe(true);
  });
});

const PATIENTLY = { timeout: 90_000 };

/** The client of the node that serves the key. */
function servingOf(clients: Redis[], key: string): Promise<Redis> {
  for (const one of clients) one.on('error', () => undefined).options.retryStrategy = () => 100;
  const find = () => Promise.any(clients.map((one) => one.get(key).then(() => one)));
  return vi.waitFor(find, PATIENTLY);
}

describe('the formats that began with 0.5.0', () => {
  const RELEASE = '0.5.0';

  it('opens a single shard, with the id and the shape of its cluster', async () => {
    const nodes = await copyNodes(RELEASE, 'single-shard', 21100);
    const list = nodes.map(({ port }) => `127.0.0.1:${port}`).join();
    const directives = `appendonly yes\nappendfsync always\nslotmesh-join ${list}`;
    const started = nodes.map(({ directory, port }) => startNode(directory, port, directives));
    const primary = await servingOf(await Promise.all(started), 'a');
    expect(await primary.mget('a', 'b')).toEqual(['1', '2']);
    await primary.select(3);
    expect(await primary.get('text')).toBe('other');
    const info = await primary.info('slotmesh');
    expect(info).toContain('cluster_id:dfd8278ba832c6819893a8dbd728a8a654f3ac03');
    expect(info).toMatch(/durable_mode:on.*wanted_shards:1\s+wanted_replicas:2/s);
  });

  it('opens a shard that remembers a start and a stop, and keeps the copy that it set aside', async () => {
    expect(textOf(RELEASE, 'set-aside/0/nodes.conf')).toMatch(/slotmesh-stopped.*slotmesh-starts/);
    const nodes = await copyNodes(RELEASE, 'set-aside', 21200);
    const clients = await Promise.all(nodes.map((one) => startNode(one.directory, one.port)));
    const primary = await servingOf(clients, 'later');
    expect([await primary.get('later'), await primary.get('lost')]).toEqual(['3', null]);
    await expect.poll(() => primary.info('replication'), PATIENTLY).toContain('state=online');
    const names = nodes.flatMap(({ directory }) => readdirSync(directory));
    expect(names.filter((name) => name.startsWith('dump.rdb.'))).toEqual([
      'dump.rdb.set-aside-98-177a3df7',
    ]);
  });

  it.each(['yes', 'no'])('finishes an import, with appendonly %s', async (mode) => {
    const [{ directory, port }] = await copyNodes(RELEASE, 'import', 21300);
    const client = await startNode(directory, port, `appendonly ${mode}`);
    await expect.poll(() => client.get('copied').catch(String), PATIENTLY).toContain('importing');
    const [, record] = /import_record:(.*)/.exec(await client.info('slotmesh'))!;
    const { id, parts } = JSON.parse(record);
    const finish = () => client.call('CLUSTER', 'IMPORT', 'FINISH', id, parts[0].position.offset);
    await vi.waitFor(finish, PATIENTLY);
    expect([await client.get('copied'), await client.get('followed')]).toEqual(['1', '2']);
  });

  it('upgrades values that have a version, in the base and in the log', async () => {
    const bucket: ValueType = {
      name: 'ratelimit',
      version: 3,
      upgrade(old, value, oldVersion) {
        value.resize(8);
        value.setFloat64(0, 100 * oldVersion + old.getFloat64(0));
      },
    };
    const db = await openWithBuckets(RELEASE, bucket);
    for (const part of ['base', 'log']) {
      expect(Number(await db.call('LIMIT.TOKENS', `bucket:${part}`))).toBe(206);
    }
  });
});

// Its commands.txt opens the lost writes and the series of backups.
describe('the formats that began with 0.6.0', () => {
  const RELEASE = '0.6.0';

  /** Three nodes after kill -9. */
  async function startPreset(preset: string, firstPort: number) {
    const nodes = await copyNodes(RELEASE, preset, firstPort);
    const list = nodes.map(({ port }) => `127.0.0.1:${port}`).join();
    const directives = `slotmesh-preset ${preset}\nslotmesh-memory-limit 512mb\nslotmesh-join ${list}`;
    const started = nodes.map(({ directory, port }) => startNode(directory, port, directives));
    return servingOf(await Promise.all(started), 'a');
  }

  it('opens a store that has had two failovers', async () => {
    const primary = await startPreset('store', 24040);
    expect(await primary.lrange('terms', 0, -1)).toEqual(['1', '2', '3']);
    expect(await primary.info('slotmesh')).toContain(
      'cluster_id:e866577ff24e38d55e949d1aa6e74f60eeed1736',
    );
  });

  it('opens a cache, which serves again without its keys', async () => {
    const primary = await startPreset('cache', 24050);
    expect(await primary.dbsize()).toBe(0);
    expect(await primary.info('slotmesh')).toContain(
      'cluster_id:1ce0f4e0f674959814047cbc43195dffb043661c',
    );
  });

  it('keeps the line of histories of an append-only file', async () => {
    const [, { directory, port }] = await copyNodes(RELEASE, 'store', 24040);
    const directives = 'slotmesh-preset store\nslotmesh-memory-limit 512mb\nrdbcompression no';
    await (await startNode(directory, port, directives)).save();
    expect(readFileSync(join(directory, 'dump.rdb'), 'latin1')).toMatch(
      /cc8055e872824e1ad72050000000402831d273b8-1189.*ab27e606c9c3ee1ad72050000000147c4ae51373-726/,
    );
  });

  it('opens the folder of db.backup()', async () => {
    const directory = testFolder();
    cpSync(fileOf(RELEASE, 'opened-backup'), directory, { recursive: true });
    const db = forTest(await open(directory, { port: false }));
    expect(await db.call('GET', 'text')).toBe('hello');
  });
});

// Its commands.txt restores a backup with users and settings.
describe('the formats that began with 0.7.0', () => {
  const RELEASE = '0.7.0';

  /** Three nodes after kill -9, with the flags of their last start. */
  async function startStore() {
    const nodes = await copyNodes(RELEASE, 'store', 24100);
    const secret = join(testFolder(), 'secret');
    writeFileSync(secret, '0123456789abcdef'.repeat(4));
    const directives = [
      ...['slotmesh-preset store', 'slotmesh-memory-limit 512mb', 'requirepass sesame'],
      `slotmesh-secret-file '${secret}'`,
      `slotmesh-join ${nodes.map(({ port }) => `127.0.0.1:${port}`).join()}`,
    ].join('\n');
    const clients = await Promise.all(
      nodes.map(({ directory, port }) => startNode(directory, port, directives)),
    );
    return { clients, primary: await servingOf(clients, 'n') };
  }

  it('opens the stored users, functions and settings', async () => {
    const { clients, primary } = await startStore();
    for (const client of clients) {
      expect(await client.call('ACL', 'USERS')).toEqual(['default', 'shop']);
      expect(await client.call('ACL', 'DRYRUN', 'shop', 'GET', 'cart:1')).toBe('OK');
      expect(await client.config('GET', 'notify-keyspace-events')).toContain('xE');
      expect(await client.config('GET', 'timeout')).toContain('0');
    }
    expect(await primary.fcall('answer', 0)).toBe(42);
  });

  it('answers from the receipts in the base and in the log', async () => {
    const { primary } = await startStore();
    const ticket = 'b3f9c7ea60500695/cab83826005ca45e';
    const receipts = await primary.call('SLOTMESH.RECEIPTS', 'CLOSE', ticket, 0);
    expect(receipts).toEqual([0, 1, ':1\r\n', 2, ':2\r\n', 3, '$1\r\na\r\n']);
  });

  it('rewinds to a time in the files that a rewrite has replaced', async () => {
    const { primary } = await startStore();
    const args = [
      ...[join(root, 'apps/slotmesh/bin/slotmesh'), 'rewind', `127.0.0.1:${primary.options.port}`],
      ...['--until', '2027-01-04T21:43:37.671Z', '--yes'],
    ];
    const env = { ...process.env, REDISCLI_AUTH: 'sesame' };
    await promisify(execFile)(process.execPath, args, { env });
    expect([await primary.keys('*'), await primary.lrange('terms', 0, -1)]).toEqual([
      ['terms'],
      ['1'],
    ]);
  });

  it('finds a member at a former address', async () => {
    const ports = await Promise.all([0, 1, 2, 3].map(() => freeClusterPort()));
    const [first, unused, former, otherUnused] = ports;
    const start = (name: string, port: number, moved: number[]) => {
      const directory = testFolder();
      const table = textOf(RELEASE, `moved/${name}/nodes.conf`).replace(
        /:(\d+)@\d+/g,
        (_, old) => `:${moved[old - 24150]}@${moved[old - 24150] + BUS_PORT_OFFSET}`,
      );
      writeFileSync(join(directory, 'nodes.conf'), table);
      return startNode(directory, port, 'cluster-node-timeout 1000');
    };
    // Neither node is where the other one's table has it.
    await start('1', former, [otherUnused, former]);
    const client = await start('0', first, [first, unused, former]);
    const id = /^(\w+) .*myself/m.exec(textOf(RELEASE, 'moved/1/nodes.conf'))![1];
    await expect
      .poll(() => client.call('CLUSTER', 'NODES'), PATIENTLY)
      .toContain(`${id} 127.0.0.1:${former}@`);
  });
});
