// `npm run soak -- migration`: slots move back and forth while clients write, one by one and as a whole, among our nodes and with a real
// one. Afterwards every key must be there once, with its last value and its expiry time.

import assert from 'node:assert/strict';
import { keyForSlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { type Random, seededRandom } from '@slotmesh/machine';
import {
  type ClusterClient,
  clientLibraries,
} from '../../../scripts/testing/clients/cluster-clients.ts';
import { Writer } from '../../../scripts/testing/clients/writer.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { runRedisCli } from '../../../scripts/testing/redis-server.ts';
import { Fleet, formCluster, untilAgreed } from '../../../scripts/testing/servers/fleet.ts';
import {
  ours,
  redisServer,
  type ServerProcess,
} from '../../../scripts/testing/servers/server-process.ts';

export interface MigrationSoakOptions {
  /** Null: until the rounds are done. */
  readonly minutes: number | null;
  readonly rounds: number;
  readonly seed: number;
}

const SLOTS_MAX = 60;
const KEYS = 5000;
const EXPIRES_AT = 4_102_444_800;

/** Runs rounds until the time is over. Throws what is wrong, so the list of findings is empty. */
export async function soakMigration(
  options: MigrationSoakOptions,
  say: (line: string) => void,
): Promise<{ readonly unexplained: readonly string[] }> {
  const random = seededRandom(options.seed);
  const fleet = new Fleet();
  const clients: ClusterClient[] = [];
  const endMs = performance.now() + (options.minutes ?? Number.POSITIVE_INFINITY) * 60_000;
  try {
    const servers = await fleet.start([ours, ours, ours, redisServer]);
    await formCluster(servers);
    for (const { connect } of clientLibraries) clients.push(await connect(servers[0].port));
    const keys = await fill(clients[0]);
    for (let round = 1; round <= options.rounds && performance.now() < endMs; round++) {
      const writers = clients.map((client, i) => {
        const slots = Array.from({ length: 16 }, () => random.below(SLOT_COUNT));
        return new Writer(client, `round:${round}:${i}:`, slots);
      });
      const line = await moveSlots(servers, random);
      await Promise.all(writers.map((writer) => writer.stop()));
      await untilAgreed(servers);
      const written = writers.flatMap(({ pairs, written: number }) =>
        pairs.flat().map((key) => [key, String(number)] as const),
      );
      await checkKeys(servers, clients[0], new Map([...keys, ...written]));
      for (const [key] of written) await clients[0].del(key);
      say(`round ${round}  ${line}  ${written.length} keys written ${writers[0].written} times`);
    }
  } finally {
    await Promise.allSettled(clients.map((client) => client.quit()));
    await fleet.dispose();
  }
  return { unexplained: [] };
}

/** Keys in all slots; each expires at the same time. */
async function fill(client: ClusterClient): Promise<Map<string, string>> {
  const keys = new Map<string, string>();
  for (let i = 0; i < KEYS; i++) {
    const key = keyForSlot((i * 7) % SLOT_COUNT, `key:${i}:`);
    await client.set(key, `${i}`);
    await client.pipeline([['EXPIREAT', key, String(EXPIRES_AT)]]);
    keys.set(key, `${i}`);
  }
  return keys;
}

/** Moves some slots of one node to another one, in one of the two ways. */
async function moveSlots(servers: readonly ServerProcess[], random: Random): Promise<string> {
  const from = random.below(servers.length);
  const to = (from + 1 + random.below(servers.length - 1)) % servers.length;
  const [source, target] = [servers[from], servers[to]];
  const count = 1 + random.below(SLOTS_MAX);
  const what = `${count} slots from ${source.kind.name} to ${target.kind.name}`;
  const sourceId = await source.text('CLUSTER', 'MYID');
  const targetId = await target.text('CLUSTER', 'MYID');
  if ([source, target].every(({ kind }) => kind === ours) && random.below(2) === 0) {
    const shards = (await source.call('CLUSTER', 'SLOTS')) as [number, number, [string, number]][];
    const [start, end] = shards.find(([, , [, port]]) => port === source.port) ?? [0, 0];
    const last = Math.min(end, start + count - 1);
    const range = ['SLOTSRANGE', start, last] as const;
    assert.equal(await source.call('CLUSTER', 'MIGRATESLOTS', ...range, 'NODE', targetId), 'OK');
    await eventually('the slots have moved', async () => {
      const [latest] = (await source.call('CLUSTER', 'GETSLOTMIGRATIONS')) as unknown[][];
      const state = latest[latest.indexOf('state') + 1];
      assert.equal(state, 'success', String(latest));
    });
    return `as a whole: ${what}`;
  }
  const { code, stdout } = await runRedisCli([
    ...['--cluster', 'reshard', source.address, '--cluster-yes', '--cluster-slots', `${count}`],
    ...['--cluster-from', sourceId, '--cluster-to', targetId],
  ]);
  assert.equal(code, 0, stdout.slice(-2000));
  return `one by one: ${what}`;
}

async function checkKeys(
  servers: readonly ServerProcess[],
  client: ClusterClient,
  expected: ReadonlyMap<string, string>,
): Promise<void> {
  for (const [key, value] of expected) assert.equal(await client.get(key), value, `GET ${key}`);
  const stored = await Promise.all(servers.map((server) => server.call('DBSIZE')));
  const total = stored.reduce<number>((sum, count) => sum + Number(count), 0);
  assert.equal(total, expected.size, `keys of all nodes: ${stored}`);
  for (const key of [...expected.keys()].slice(0, KEYS)) {
    const [expiresAt] = await client.pipeline([['EXPIRETIME', key]]);
    assert.equal(expiresAt, EXPIRES_AT, `EXPIRETIME ${key}`);
  }
}
