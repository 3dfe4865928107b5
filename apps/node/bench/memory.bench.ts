// What keys, collections and connections cost: resident memory of the server's process above what the empty server takes, ours
// and Valkey's; also the throughput of a thousand connections that are all busy.

import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import {
  benchmark,
  fill,
  keyName,
  open,
  type Pair,
  residentBytes,
  withPair,
} from '../../../scripts/bench/peers.ts';
import { median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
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
  // Fresh servers for each: memory that connections have left behind would be used again for keys.
  await withPair(async (pair) => {
    rows.push(
      row(`bytes per key, ${keys} keys`, await each(pair, (one) => keyBytes(one, keys, settleMs))),
    );
    const rates = await busyRates(pair, busy, keys, quick);
    rows.push(row(`GET requests/s, ${busy} busy connections`, rates));
  });
  await withPair(
    async (pair) => {
      const bytes = await each(pair, (one) => connectionBytes(one, idle, settleMs));
      rows.push(row(`bytes per connection, ${idle} idle ones`, bytes));
    },
    ['--maxclients', '11000'],
  );
  table(rows);
  await printCollections([...CONTENTS, ...SMALL_CONTENTS], quick, settleMs);
}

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
async function printCollections(
  contents: readonly Content[],
  quick: boolean,
  settleMs: number,
): Promise<void> {
  const rows: TableRow[] = [];
  for (const content of contents) {
    // Fresh servers for each, as above.
    await withPair(async (pair) => {
      for (const server of pair) {
        // Under load our process takes memory that does not depend on its data.
        const load = { words: ['GET', 'none'], connections: 50, pipeline: 100, keys: 1 };
        await benchmark(server, { ...load, requests: quick ? 1000 : WARM_UP_REQUESTS });
      }
      const fillWith = (suffix: string) => (server: ServerProcess) =>
        filledMiB(server, { ...content, count: quick ? 10 : content.count }, suffix, settleMs);
      const first = await each(pair, fillWith('a'));
      const second = await each(pair, fillWith('b'));
      rows.push({
        'resident MiB, ours / Valkey': content.what,
        'in an empty server': comparison(first),
        'the same again': comparison(second),
      });
    });
  }
  console.log();
  table(rows);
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

function comparison([ours, theirs]: readonly [number, number]): string {
  return `${ours.toFixed(1)} / ${theirs.toFixed(1)}, ${(ours / theirs).toFixed(2)}x`;
}

async function each(
  pair: Pair,
  measure: (server: ServerProcess) => Promise<number>,
): Promise<readonly [number, number]> {
  return [await measure(pair[0]), await measure(pair[1])];
}

function row(what: string, [ours, theirs]: readonly [number, number]): TableRow {
  return {
    what,
    ours: Math.round(ours),
    Valkey: Math.round(theirs),
    ratio: `${(ours / theirs).toFixed(2)}x`,
  };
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
  const clients = async (): Promise<number> =>
    Number(/connected_clients:(\d+)/.exec(await server.text('INFO', 'clients'))?.[1]);
  const others = await clients();
  const before = residentBytes(server.pid);
  const sockets: Socket[] = [];
  try {
    while (sockets.length < count) {
      const some = Math.min(OPENED_AT_ONCE, count - sockets.length);
      sockets.push(
        ...(await Promise.all(Array.from({ length: some }, () => greeted(server.port)))),
      );
    }
    await delay(settleMs);
    const connected = await clients();
    if (connected !== count + others) {
      throw new Error(`${server.kind.name} has ${connected} clients, not ${count + others}`);
    }
    return (residentBytes(server.pid) - before) / count;
  } finally {
    for (const socket of sockets) socket.destroy();
    await eventually('the clients are gone', async () => {
      if ((await clients()) > others) throw new Error('some are left');
    });
  }
}

async function greeted(port: number): Promise<Socket> {
  const socket = await open(port);
  await new Promise<void>((resolve, reject) => {
    socket.once('data', () => resolve());
    socket.once('close', () => reject(new Error('the server closed the connection')));
    socket.write('PING\r\n');
  });
  return socket;
}

async function busyRates(
  pair: Pair,
  connections: number,
  keys: number,
  quick: boolean,
): Promise<readonly [number, number]> {
  const rates: [number[], number[]] = [[], []];
  for (let round = -1; round < (quick ? 1 : 3); round++) {
    for (const i of round % 2 === 0 ? [0, 1] : [1, 0]) {
      const words = ['GET', 'key:__rand_int__'];
      const requests = quick ? 2000 : 100_000;
      const load = { words, requests, connections, pipeline: 1, keys };
      const { perSecond } = await benchmark(pair[i], load);
      if (round >= 0) rates[i].push(perSecond);
    }
  }
  return [median(rates[0]), median(rates[1])];
}
