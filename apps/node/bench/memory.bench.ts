// What keys, collections and connections cost: resident memory of the server's process above what the empty server takes, ours
// and Valkey's; also the throughput of a thousand connections that are all busy.

import { setTimeout as delay } from 'node:timers/promises';
import { residentBytes } from '../../../scripts/bench/costs.ts';
import { benchmark, fill, keyName, openClients } from '../../../scripts/bench/loads.ts';
import { PAIR, type Servers, withServers } from '../../../scripts/bench/peers.ts';
import { type Rounds, takeTurns } from '../../../scripts/bench/rounds.ts';
import { type TableRow, table } from '../../../scripts/bench-kit.ts';
import type { RespConnection } from '../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { infoNumber } from '../../../scripts/testing/servers/plain-servers.ts';
import type { ServerProcess } from '../../../scripts/testing/servers/server-process.ts';

const VALUE_BYTES = 64;
/** Connections that are opened at the same time: servers accept from a queue of limited length. */
const OPENED_AT_ONCE = 100;
/** Until the server has given back what it needed only for a moment. */
const SETTLE_MS = 1500;

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const keys = quick ? 1000 : 1_000_000;
  const idle = quick ? 50 : 10_000;
  const busy = quick ? 50 : 1000;
  const settleMs = quick ? 0 : SETTLE_MS;
  const rows: TableRow[] = [];
  const contentRows: TableRow[] = [];
  const add = (what: string, of: Rounds) => rows.push({ what, ...of.cells('ours', 'Valkey', 0) });
  const ofKeys: Part = async (pair) => {
    add(`bytes per key, ${keys} keys`, await each(pair, (one) => keyBytes(one, keys, settleMs)));
    const requests = quick ? 2000 : 100_000;
    const load = {
      words: ['GET', 'key:__rand_int__'],
      requests,
      connections: busy,
      pipeline: 1,
      keys,
    };
    const turns = { rounds: 3, warmUpRounds: 1, rotates: true, quick };
    const results = await takeTurns(pair, turns, (one) => benchmark(one, load));
    add(`GET requests/s, ${busy} busy connections`, results.of('perSecond'));
  };
  const ofConnections: Part = async (pair) => {
    const bytes = await each(pair, (one) => connectionBytes(one, idle, settleMs));
    add(`bytes per connection, ${idle} idle ones`, bytes);
  };
  const ofContents = [...CONTENTS, ...SMALL_CONTENTS].map(
    (content): Part =>
      async (pair) => {
        contentRows.push(await contentRow(pair, content, quick, settleMs));
      },
  );
  // Each part gets fresh servers, because it would reuse the memory that the one before has left. The quick form needs no true results.
  const parts = [ofConnections, ofKeys, ...ofContents];
  for (const group of quick ? [parts] : parts.map((part) => [part])) {
    await withServers(PAIR, ['--maxclients', '11000'], async (pair) => {
      for (const part of group) {
        await part(pair);
        for (const server of pair) await server.call('FLUSHALL');
      }
    });
  }
  table(rows);
  console.log();
  table(contentRows);
}

type Part = (pair: Servers) => Promise<void>;

/** Commands that fill a server with collections, and how many of them. Each has its key as the first argument. */
interface Content {
  readonly what: string;
  readonly count: number;
  command(i: number): string[];
}

const WARM_UP_REQUESTS = 2_000_000;
/** Elements that one command adds to a large collection. */
const TOGETHER = 1000;
const numbers = (i: number): string[] =>
  Array.from({ length: TOGETHER }, (_, k) => String(i * TOGETHER + k));

const CONTENTS: readonly Content[] = [
  {
    what: '1,000,000 hashes of 5 fields',
    count: 1_000_000,
    command: (i) =>
      `HSET user:${i} name Ada id ${i} mail ada${i}@example.org city London visits 17`.split(' '),
  },
  {
    what: '100,000 lists of 100 elements',
    count: 100_000,
    command: (i) => [
      'RPUSH',
      `list:${i}`,
      ...Array.from({ length: 100 }, (_, k) => `element:${k}`),
    ],
  },
  {
    what: 'a sorted set of 1,000,000 members',
    count: 1000,
    command: (i) => ['ZADD', 'scores', ...numbers(i).flatMap((n) => [n, `member:${n}`])],
  },
  {
    what: 'a set of 1,000,000 integers',
    count: 1000,
    command: (i) => ['SADD', 'integers', ...numbers(i)],
  },
  {
    what: 'a stream of 1,000,000 entries',
    count: 1_000_000,
    command: (i) => `XADD events * temperature ${i} humidity 55`.split(' '),
  },
];

/** Listpacks in Valkey. */
const SMALL_CONTENTS: readonly Content[] = [
  ['lists', 'RPUSH'],
  ['sets', 'SADD'],
].flatMap(([what, name]) =>
  [5, 100].map((size): Content => {
    const elements = Array.from({ length: size }, (_, k) => `element:${k}`);
    const count = 5_000_000 / size;
    return {
      what: `${count.toLocaleString('en')} ${what} of ${size} elements`,
      count,
      command: (i) => [name, `small:${i}`, ...elements],
    };
  }),
);

/**
 * Fills each server twice. The first time includes what a process takes once, such as the compiled code of the commands. The second time shows
 * what the elements take.
 */
async function contentRow(
  pair: Servers,
  content: Content,
  quick: boolean,
  settleMs: number,
): Promise<TableRow> {
  for (const server of pair) {
    // Under load our process takes memory that does not depend on its data.
    const load = { words: ['GET', 'none'], pipeline: 100, keys: 1 };
    await benchmark(server, { ...load, requests: quick ? 1000 : WARM_UP_REQUESTS });
  }
  const fillWith = (suffix: string) => (server: ServerProcess) =>
    filledMiB(server, { ...content, count: quick ? 10 : content.count }, suffix, settleMs);
  return {
    'resident MiB, ours / Valkey': content.what,
    'in an empty server': comparison(await each(pair, fillWith('a'))),
    'the same again': comparison(await each(pair, fillWith('b'))),
  };
}

/** Resident memory that a content adds to a server. `suffix` ends its keys. */
async function filledMiB(
  server: ServerProcess,
  { count, command }: Content,
  suffix: string,
  settleMs: number,
): Promise<number> {
  const before = residentBytes(server.pid);
  for (let first = 0; first < count; first += TOGETHER) {
    const calls = Array.from({ length: Math.min(TOGETHER, count - first) }, (_, k) => {
      const [name, key, ...others] = command(first + k);
      return server.call(name, key + suffix, ...others);
    });
    await Promise.all(calls);
  }
  await delay(settleMs);
  return (residentBytes(server.pid) - before) / 2 ** 20;
}

function comparison(results: Rounds): string {
  const { ours, theirs, ratio } = results.cells('ours', 'theirs', 1);
  return `${ours} / ${theirs}, ${ratio}`;
}

function each(pair: Servers, measure: (one: ServerProcess) => Promise<number>): Promise<Rounds> {
  return takeTurns(pair, { rounds: 1 }, measure);
}

async function keyBytes(server: ServerProcess, keys: number, settleMs: number): Promise<number> {
  const before = residentBytes(server.pid);
  await fill(server.port, keys, { valueBytes: VALUE_BYTES });
  await delay(settleMs);
  const read = await server.text('GET', keyName(keys - 1));
  if ((await server.call('DBSIZE')) !== keys || read.length !== VALUE_BYTES) {
    throw new Error(`${server.kind.name} does not hold the ${keys} keys`);
  }
  return (residentBytes(server.pid) - before) / keys;
}

/** Each has asked something once, as a client of a pool has. */
async function connectionBytes(
  server: ServerProcess,
  count: number,
  settleMs: number,
): Promise<number> {
  const clients = (): Promise<number> => infoNumber(server, 'connected_clients');
  const others = await clients();
  const before = residentBytes(server.pid);
  const connections: RespConnection[] = [];
  try {
    while (connections.length < count) {
      const some = Math.min(OPENED_AT_ONCE, count - connections.length);
      connections.push(...(await openClients(server.port, some)));
    }
    await delay(settleMs);
    const connected = await clients();
    if (connected !== count + others) {
      throw new Error(`${server.kind.name} has ${connected} clients, not ${count + others}`);
    }
    return (residentBytes(server.pid) - before) / count;
  } finally {
    for (const connection of connections) connection.close();
    await eventually('the clients are gone', async () => {
      if ((await clients()) > others) throw new Error('some are left');
    });
  }
}
