// A replayed command gives the result that it had at its source: at replicas, at an importing primary, and in append-only files.

import { encodeCommands, type Reply, ReplyError } from '@slotmesh/resp';
import { beforeAll, expect, it } from 'vitest';
import { RealStream } from '../../../../packages/commands/test/support/real-stream.ts';
import { asText, TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { eventually, until } from '../../../../scripts/testing/eventually.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { REDIS_8, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { describeWithReference } from '../../../../scripts/testing/real-redis.ts';
import {
  buildReleasedServer,
  hasRelease,
  LAST_RELEASE,
} from '../../../../scripts/testing/released-server.ts';
import { follow, joinAll } from '../../../../scripts/testing/servers/fleet.ts';
import { infoNumber, untilLinkUp } from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  ours,
  PATIENT,
  redisServer,
  type ServerKind,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet, usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';
import { casesOf, type Words } from '../support/replay/cases.ts';
import { type Contents, contentsOf } from '../support/replay/contents.ts';

/** Another seed gets more cases, so that each command still succeeds once. */
const CASES = process.env.SLOTMESH_REPLAY_SEED
  ? casesOf(Number(process.env.SLOTMESH_REPLAY_SEED), 6)
  : casesOf(1, 1);
const COMMON = ['--stream-node-max-entries', '3', '--repl-diskless-sync', 'no'];
const WITH_FILE = [...COMMON, '--appendonly', 'yes', '--appendfsync', 'no'];
const LIBRARY = "#!lua name=one\nredis.register_function('one', function() return 1 end)";
/** Write commands that no case runs: those of clusters and extensions, and the arrays of Redis 8.8, which we lack. */
const NOT_RUN =
  /^(cluster\|.*|trimslots|(slotmesh|json|bf)\..*|ar(set|mset|insert|ring|seek|del|delrange))$/;
/** We take these only from a primary. */
const NOT_FOR_OUR_CLIENTS = ['xcfgset', 'xidmprecord'];
/** Returns 1 if the server holds nothing that has expired. SCAN deletes such keys. */
const IS_SWEPT = `for database = 0, 1 do
  redis.call('SELECT', database)
  local keys = redis.call('SCAN', 0, 'COUNT', 1000000)[2]
  if #keys ~= redis.call('DBSIZE') then return 0 end
  for _, key in ipairs(redis.call('SCAN', 0, 'COUNT', 1000000, 'TYPE', 'hash')[2]) do
    if redis.call('HLEN', key) ~= #redis.call('HKEYS', key) then return 0 end
  end
end
return 1`;
/** Without keys. A checksum of zero is not checked. */
const EMPTY_RDB = Buffer.from(`REDIS0009\xff${'\0'.repeat(8)}`, 'latin1');

/** Runs every write command of the server. `other` takes a migrated key. */
async function writeAll(source: ServerProcess, other: ServerProcess): Promise<void> {
  await TestClient.with(source.port, async (client) => {
    const run = (commands: readonly Words[]) =>
      client.write(encodeCommands(commands)).take(commands.length);
    const lines = (text: string) => run(text.split('; ').map((line) => line.split(' ')));
    await lines('SET a 1; MOVE a 1; FLUSHALL; SET b 1; FLUSHDB; SET c 1; SWAPDB 0 1; RPUSH d 1');
    const payload = (await client.call('DUMP', 'd')) as Uint8Array;
    for (const name of ['RESTORE', 'RESTORE-ASKING']) await client.call(name, name, 9e6, payload);
    await lines(`MIGRATE 127.0.0.1 ${other.port} d 0 9000 REPLACE`);
    await client.call('FUNCTION', 'LOAD', LIBRARY);
    const [libraries] = await lines('FUNCTION DUMP; FUNCTION DELETE one; FUNCTION FLUSH');
    if (!(libraries instanceof ReplyError))
      await client.call('FUNCTION', 'RESTORE', libraries as Uint8Array);
    await lines('DEBUG SET-ACTIVE-EXPIRE 0');
    for (const part of [0, 1])
      await run([...CASES.flatMap((one) => one[part]), ['DEBUG', 'SLEEP', '0.003']]);
    await lines('DEBUG SET-ACTIVE-EXPIRE 1');
    await until(
      'all that has expired is deleted',
      async () => (await source.call('EVAL', IS_SWEPT, 0)) === 1,
    );

    const stats = await client.text('INFO', 'commandstats');
    const succeeded = [...stats.matchAll(/cmdstat_(.+):calls=(\d+).*failed_calls=(\d+)/g)]
      .filter(([, , calls, failed]) => Number(calls) > Number(failed))
      .map(([, name]) => name);
    if (source.kind === ours) succeeded.push(...NOT_FOR_OUR_CLIENTS);
    const writes = ((await client.call('ACL', 'CAT', 'write')) as Reply[]).map(asText);
    expect(writes).toContain('set');
    expect
      .soft(writes.filter((name) => !succeeded.includes(name) && !NOT_RUN.test(name)).join(' '))
      .toBe('');
  });
}

async function replicaContents(replica: ServerProcess, primary: ServerProcess): Promise<Contents> {
  const offset = await infoNumber(primary, 'master_repl_offset');
  await until(
    'the replica has caught up',
    async () => (await infoNumber(replica, 'slave_repl_offset')) >= offset,
  );
  // After a command that fails, a replica may take a new snapshot.
  expect
    .soft(await infoNumber(replica, 'unexpected_error_replies'), replica.log().slice(-2000))
    .toBe(0);
  return contentsOf(replica.port);
}

async function fileContents(server: ServerProcess): Promise<Contents> {
  await server.call('DEBUG', 'LOADAOF');
  return contentsOf(server.port);
}

/** Each aspect of each key must be as in one of the `models`. */
function expectContents(who: string, found: Contents, ...models: Contents[]): void {
  expect(found.size, who).toBeGreaterThan(CASES.length);
  const differences = [...new Set([...found.keys(), ...models[0].keys()])]
    .filter((name) => models.every((model) => model.get(name) !== found.get(name)))
    // Redis 7.0 does not replicate how many entries a group has read.
    .filter((name) => !name.endsWith(' read') || models[0].get(name) === models.at(-1)!.get(name))
    .map((name) => {
      const commands = CASES[Number(/\{(\d+)/.exec(name)?.[1])]
        ?.flat()
        .map((words) => words.join(' '));
      return {
        name,
        found: found.get(name),
        wanted: models.map((model) => model.get(name)),
        commands,
      };
    });
  expect.soft(differences.slice(0, 3), who).toEqual([]);
}

describeWithReference('all write commands', () => {
  const servers = usePlainServers();
  const fleet = useFleet();
  const folder = useFolder();
  /** Outside of a cluster. It follows each real primary, and is the last primary itself. */
  let ourServer: ServerProcess;
  beforeAll(async () => {
    ourServer = await servers.start(ours, ...WITH_FILE);
    const directives = [
      ...WITH_FILE,
      ...PATIENT,
      '--cluster-databases',
      '2',
      '--enable-debug-command',
      'yes',
    ];
    const [primary, replica] = await fleet.start([ours, ours], directives);
    await primary.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16383);
    await joinAll(fleet.servers);
    await follow(replica, primary, fleet.servers);
    await eventually('a single shard', () => primary.call('CLUSTER', 'SINGLE-SHARD', 'ON'));
  });

  /** Plays the tool. */
  function importStream(bytes: Uint8Array): Promise<void> {
    const slots = '0-16383';
    const record = {
      version: 1,
      id: 'i',
      source: 'old',
      state: 'copying',
      slots,
      parts: [{ slots, position: null }],
    };
    return TestClient.with(fleet.servers[0].port, async (client) => {
      for (const step of [
        ['BEGIN', JSON.stringify(record)],
        ['SNAPSHOT', 'i', 0, 0, EMPTY_RDB],
        ['LOADED', 'i', 0, 'h', 0],
        ['STREAM', 'i', 0, 'h', 0, 'QUIET', bytes],
      ]) {
        const reply = await client.call('CLUSTER', 'IMPORT', ...step);
        if (reply instanceof ReplyError) throw reply;
      }
    });
  }

  async function startReplicas(source: ServerProcess, kinds: readonly ServerKind[]) {
    const replicas = await Promise.all(
      kinds.map((one) => servers.startReplica(one, source, ...COMMON)),
    );
    for (const replica of replicas) await untilLinkUp(replica);
    return replicas;
  }

  it.for([VALKEY_9, REDIS_8, redisServer])('from $name', async (kind) => {
    const source = await servers.start(kind, ...COMMON);
    await ourServer.call('REPLICAOF', '127.0.0.1', source.port);
    const [real] = await startReplicas(source, [kind]);
    await untilLinkUp(ourServer);
    const stream = await RealStream.attach(source.port);
    await writeAll(source, await servers.start(kind));
    // Real servers keep a few changes from their replicas, such as the deliveries of a consumer's history.
    const models = [await contentsOf(source.port), await replicaContents(real, source)];
    const replicated = await replicaContents(ourServer, source);
    expectContents('our replica', replicated, ...models);
    await ourServer.call('REPLICAOF', 'NO', 'ONE');
    expectContents('its file', await fileContents(ourServer), replicated);

    const commands = (await stream.of(0, [])).flatMap(({ database, words }) =>
      database < 0 ? [words] : [['SELECT', `${database}`], words],
    );
    stream.close();
    await importStream(
      encodeCommands(commands.map((words) => words.map((word) => Buffer.from(word, 'latin1')))),
    );
    const [importer, copy] = fleet.servers;
    const imported = await contentsOf(importer.port);
    expectContents('the importer', imported, ...models);
    expectContents('its replica', await replicaContents(copy, importer), imported);
    expectContents('the file of the importer', await fileContents(importer), imported);
  });

  it('from our primary', async () => {
    const source = ourServer;
    await source.call('REPLICAOF', 'NO', 'ONE');
    for (const words of [['FLUSHALL'], ['FUNCTION', 'FLUSH'], ['CONFIG', 'RESETSTAT']])
      await source.call(...words);
    const released = hasRelease(LAST_RELEASE)
      ? { ...ours, name: 'the release', args: [await buildReleasedServer(LAST_RELEASE, folder)] }
      : ours;
    const replicas = await startReplicas(source, [released, VALKEY_9, REDIS_8]);
    await writeAll(source, await servers.start(REDIS_8));
    const model = await contentsOf(source.port);
    for (const replica of replicas)
      expectContents(replica.kind.name, await replicaContents(replica, source), model);
    expectContents('its file', await fileContents(source), model);
  });
});
