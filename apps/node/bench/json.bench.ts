// JSON documents: CPU time per command and memory, beside Valkey 9.1 with valkey-json. SLOTMESH_BENCH_JSON_MODULE is the path of that
// module; without it only our node runs. `--only=SET,memory` chooses rows.

import { encodeCommand } from '@slotmesh/resp';
import { cpuMicroseconds, keyName, withServers } from '../../../scripts/bench/peers.ts';
import { median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { RespConnection } from '../../../scripts/testing/clients/resp-connection.ts';
import { ensureNewerServers, VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';

const CONNECTIONS = 50;
const PIPELINE = 16;
const COMMANDS = 16_000;
const WARM_UP_ROUNDS = 5;
const ROUNDS = 7;
const KEYS = 1000;
const ITEMS = 11_000;
const MEMBERS = 50_000;
/** Text that is stored for each row of memory. */
const FILL_BYTES = 20_000_000;

const range = <T>(length: number, make: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => make(i));
const scatter = (i: number, count: number): number => (Math.imul(i, 0x9e3779b1) >>> 4) % count;

const product = (i: number): object => ({
  id: 10_000 + i,
  name: `Product ${i}`,
  price: (1999 + i) / 100,
  stock: i % 500,
  tags: ['new', 'sale'],
});

const ORDER = JSON.stringify({
  id: 'f81d4fae-7dec-11d0-a765-00a0c91e6bf6',
  createdAt: '2026-03-14T09:26:53.589Z',
  isPaid: true,
  coupon: null,
  customer: { id: 48_213, email: 'customer48213@example.com', language: 'en' },
  address: { street: '12 Example Street', city: 'Zürich', zip: '8001', lat: 47.3769, lon: 8.5417 },
  note: 'Please leave the parcel at the back door if nobody answers, and send a message afterwards.',
  items: range(8, product),
});

/** They are made on demand, because tests import this file. */
const DOCUMENTS = {
  '1 kB': () => ORDER,
  'array of 1 MB': () =>
    JSON.stringify({ items: range(ITEMS, (i) => ({ ...product(i), rank: 1 })) }),
  'object of 1 MB': () => `{${range(MEMBERS, (i) => `"member${i}":${10_000 + i}`)}}`,
};

interface Load {
  readonly what: string;
  /** The value of the key `large`. */
  readonly large?: () => string;
  command(i: number): string[];
}

/** One to five digits, so that most changes also change the size of the document. */
const anyNumber = (i: number): string => String(9 ** (1 + ((i % 7) % 5)));
const DOUBLES = JSON.stringify(range(50, (i) => Math.sin(i + 1)));
const SPACED = ORDER.replace(/":|,(?=["{])/g, '$& ');

const LOADS: readonly Load[] = [
  { what: 'JSON.SET, 1 kB', command: (i) => ['JSON.SET', keyName(i % KEYS), '$', ORDER] },
  { what: 'JSON.GET, 1 kB', command: (i) => ['JSON.GET', keyName(i % KEYS), '$'] },
  {
    what: 'JSON.SET, a field in an array of 1 MB',
    large: DOCUMENTS['array of 1 MB'],
    command: (i) => ['JSON.SET', 'large', `$.items[${scatter(i, ITEMS)}].stock`, anyNumber(i)],
  },
  {
    what: 'JSON.SET, a field in an object of 1 MB',
    large: DOCUMENTS['object of 1 MB'],
    command: (i) => ['JSON.SET', 'large', `$.member${scatter(i, MEMBERS)}`, anyNumber(i)],
  },
  {
    what: 'JSON.SET, a field of equal length in an array of 1 MB',
    large: DOCUMENTS['array of 1 MB'],
    command: (i) => ['JSON.SET', 'large', `$.items[${scatter(i, ITEMS)}].rank`, String(i % 10)],
  },
  {
    what: 'JSON.SET, a field of equal length in an object of 1 MB',
    large: DOCUMENTS['object of 1 MB'],
    command: (i) => [
      'JSON.SET',
      'large',
      `$.member${scatter(i, MEMBERS)}`,
      String(10_000 + (i % 10)),
    ],
  },
  {
    what: 'JSON.ARRAPPEND, an array of 1 MB',
    large: DOCUMENTS['array of 1 MB'],
    command: (i) => ['JSON.ARRAPPEND', 'large', '$.items', anyNumber(i)],
  },
  {
    what: 'JSON.GET, a field in 1 kB',
    command: (i) => ['JSON.GET', keyName(i % KEYS), `$.items[${i % 8}].price`],
  },
  {
    what: 'JSON.SET, 1 kB with spaces',
    command: (i) => ['JSON.SET', keyName(i % KEYS), '$', SPACED],
  },
  {
    what: 'JSON.SET, 1 kB of long doubles',
    command: (i) => ['JSON.SET', keyName(i % KEYS), '$', DOUBLES],
  },
];

/** Prints medians of rounds in which the servers take turns. */
export async function run({
  quick,
  only = [],
}: {
  readonly quick: boolean;
  readonly only?: readonly string[];
}): Promise<void> {
  const isChosen = (what: string): boolean =>
    only.length === 0 || only.some((word) => what.includes(word));
  await withJsonServers(async (servers) => {
    const rows: TableRow[] = [];
    // Memory comes first, while no deleted value is waiting to be freed.
    for (const [name, make] of isChosen('memory') ? Object.entries(DOCUMENTS) : []) {
      const bytes: number[] = [];
      for (const server of servers) bytes.push(await bytesPerDocument(server, make(), quick));
      rows.push(rowOf(`bytes of memory, ${name}`, [bytes]));
    }
    for (const load of LOADS)
      if (isChosen(load.what)) rows.push(await cpuRow(servers, load, quick));
    table(rows);
  });
}

async function withJsonServers(
  work: (servers: readonly ServerProcess[]) => Promise<void>,
): Promise<void> {
  const module = process.env.SLOTMESH_BENCH_JSON_MODULE;
  if (!module) return withServers([slotmeshNode], work);
  const problem = ensureNewerServers(console.log);
  if (problem !== null) throw new Error(problem);
  return withServers([slotmeshNode], ([ours]) =>
    withServers([VALKEY_9], ([theirs]) => work([ours, theirs]), ['--loadmodule', module]),
  );
}

async function cpuRow(
  servers: readonly ServerProcess[],
  load: Load,
  quick: boolean,
): Promise<TableRow> {
  const count = quick ? PIPELINE : COMMANDS;
  for (const server of servers) {
    if (load.large) await server.call('JSON.SET', 'large', '$', load.large());
    else await send(server, Math.min(count, KEYS), LOADS[0].command);
  }
  const rounds: number[][] = [];
  while (rounds.length < (quick ? 1 : WARM_UP_ROUNDS + ROUNDS)) {
    const round: number[] = [];
    const command = (i: number): string[] => load.command(rounds.length * count + i);
    for (const server of servers) round.push(await send(server, count, command));
    rounds.push(round);
  }
  return rowOf(`us of CPU, ${load.what}`, rounds.slice(-ROUNDS));
}

async function bytesPerDocument(
  server: ServerProcess,
  text: string,
  quick: boolean,
): Promise<number> {
  const used = async (): Promise<number> =>
    Number(/used_memory:(\d+)/.exec(await server.text('INFO', 'memory'))?.[1]);
  const count = quick ? 1 : Math.round(FILL_BYTES / text.length);
  const before = await used();
  await send(server, count, (i) => ['JSON.SET', keyName(i, `${text.length}:`), '$', text]);
  return ((await used()) - before) / count;
}

/** Returns the server's CPU time per command in microseconds. */
async function send(
  server: ServerProcess,
  count: number,
  command: (i: number) => string[],
): Promise<number> {
  const batches = range(Math.ceil(count / PIPELINE), (batch) => {
    const size = Math.min(PIPELINE, count - batch * PIPELINE);
    return {
      size,
      bytes: Buffer.concat(range(size, (i) => encodeCommand(command(batch * PIPELINE + i)))),
    };
  });
  const connections = await Promise.all(
    range(Math.min(CONNECTIONS, batches.length), () => RespConnection.open(server.port)),
  );
  const work = async (connection: RespConnection): Promise<void> => {
    for (let batch = batches.pop(); batch !== undefined; batch = batches.pop()) {
      for (const reply of await connection.exchange(batch.bytes, batch.size)) {
        if (reply === null || reply instanceof Error)
          throw new Error(`${server.kind.name} has replied ${reply}`);
      }
    }
  };
  await Promise.all(
    connections.map((connection) => connection.exchange(Buffer.from('PING\r\n'), 1)),
  );
  const before = cpuMicroseconds(server.pid);
  await Promise.all(connections.map(work));
  const cpuUs = cpuMicroseconds(server.pid) - before;
  for (const connection of connections) connection.close();
  return cpuUs / count;
}

function rowOf(what: string, rounds: readonly (readonly number[])[]): TableRow {
  const row = { what, ours: median(rounds.map(([ours]) => ours)).toFixed(2) };
  if (rounds[0].length === 1) return row;
  return {
    ...row,
    'valkey-json': median(rounds.map(([, theirs]) => theirs)).toFixed(2),
    ratio: `${median(rounds.map(([ours, theirs]) => ours / theirs)).toFixed(2)}x`,
  };
}
