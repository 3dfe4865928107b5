// JSON documents: CPU time per command and memory, beside Valkey 9.1 with valkey-json. SLOTMESH_BENCH_JSON_MODULE is the path of that
// module; without it only our node runs. `--only=SET,memory` chooses rows.

import { keyName, sendChecked } from '../../../scripts/bench/loads.ts';
import { type Servers, withServers } from '../../../scripts/bench/peers.ts';
import { type Rounds, takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { infoNumber } from '../../../scripts/testing/servers/plain-servers.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';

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
export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const isChosen = (what: string): boolean =>
    only.length === 0 || only.some((word) => what.includes(word));
  const module = process.env.SLOTMESH_BENCH_JSON_MODULE;
  const peers = module ? [{ ...VALKEY_9, directives: ['--loadmodule', module] }] : [];
  await withServers([slotmeshNode, ...peers], [], async (servers) => {
    const rows: TableRow[] = [];
    // Memory comes first, while no deleted value is waiting to be freed.
    for (const [name, make] of isChosen('memory') ? Object.entries(DOCUMENTS) : []) {
      const bytes = await takeTurns(servers, { rounds: 1 }, (one) =>
        bytesPerDocument(one, make(), quick),
      );
      rows.push(rowOf(`bytes of memory, ${name}`, bytes));
    }
    for (const load of LOADS)
      if (isChosen(load.what)) rows.push(await cpuRow(servers, load, quick));
    table(rows);
  });
}

async function cpuRow(servers: Servers, load: Load, quick: boolean): Promise<TableRow> {
  const count = quick ? PIPELINE : COMMANDS;
  for (const server of servers) {
    if (load.large) await server.call('JSON.SET', 'large', '$', load.large());
    else await send(server, Math.min(count, KEYS), LOADS[0].command);
  }
  const turns = { rounds: ROUNDS, warmUpRounds: WARM_UP_ROUNDS, quick };
  const results = await takeTurns(servers, turns, (server, { round }) =>
    send(server, count, (i) => load.command((quick ? 0 : WARM_UP_ROUNDS + round) * count + i)),
  );
  return rowOf(`us of CPU, ${load.what}`, results);
}

async function bytesPerDocument(
  server: ServerProcess,
  text: string,
  quick: boolean,
): Promise<number> {
  const count = quick ? 1 : Math.round(FILL_BYTES / text.length);
  const before = await infoNumber(server, 'used_memory');
  await send(server, count, (i) => ['JSON.SET', keyName(i, `${text.length}:`), '$', text]);
  return ((await infoNumber(server, 'used_memory')) - before) / count;
}

/** Returns the server's CPU time per command in microseconds. */
function send(server: ServerProcess, count: number, command: Load['command']): Promise<number> {
  return sendChecked(server, {
    count,
    pipeline: PIPELINE,
    command,
    isExpected: (it) => it !== null,
  });
}

function rowOf(what: string, results: Rounds): TableRow {
  return { what, ...results.cells('ours', 'valkey-json') };
}
