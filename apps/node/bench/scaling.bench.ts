// Time and memory per item with the usual numbers of keys, clients and nodes, and with ten times as many. Each size gets new processes,
// and the two take turns wherever a measurement can be repeated. Time is CPU time of all threads.
// `--only=keys,clients,nodes` chooses among the three parts.

import { setTimeout as delay } from 'node:timers/promises';
import { cpuMicroseconds, cpuUsOf, residentBytes, sumOver } from '../../../scripts/bench/costs.ts';
import { benchmark, fill, openClients } from '../../../scripts/bench/loads.ts';
import { withServers } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { BUS_PORT_OFFSET } from '../../../scripts/testing/ports.ts';
import { Fleet } from '../../../scripts/testing/servers/fleet.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';
import { formCluster } from '../src/forming/form-cluster.ts';

const FACTOR = 10;
const VALUE_BYTES = 64;
const GET = ['GET', 'key:__rand_int__'];
const ROUNDS = 5;
/** The default of redis-server and of ours. */
const NODE_TIMEOUT_MS = 15_000;
/** For a start and for forming a cluster. */
const PATIENCE_MS = 300_000;
/** After a cluster is formed: until its nodes have released what that took. */
const SETTLE_MS = 10_000;
/** One round of PINGs to every node. */
const IDLE_MS = NODE_TIMEOUT_MS / 2;

/** Results by the names of their rows. */
type Costs = Record<string, number>;

/** What can be measured repeatedly, by the names of the rows. */
type Samplers = Record<string, () => Promise<number>>;

interface Part {
  readonly items: string;
  readonly usual: number;
  readonly quick: number;
  /** Sets the items up, and lets `compare` sample them. Returns what it has measured once. */
  readonly measure: (count: number, quick: boolean, compare: Compare) => Promise<Costs>;
}

type Compare = (samplers: Samplers) => Promise<void>;

const PARTS: readonly Part[] = [
  { items: 'keys', usual: 1_000_000, quick: 1000, measure: costsOfKeys },
  { items: 'clients', usual: 50, quick: 2, measure: costsOfClients },
  { items: 'nodes', usual: 6, quick: 1, measure: costsOfNodes },
];

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const rows: TableRow[] = [];
  for (const part of PARTS.filter(({ items }) => only.length === 0 || only.includes(items))) {
    const count = quick ? part.quick : part.usual;
    const [few, many] = await measureBoth(part, count, quick);
    for (const what of Object.keys(few)) {
      rows.push({
        items: `${part.items}: ${count}, ${FACTOR * count}`,
        what,
        usual: few[what].toFixed(2),
        'ten times': many[what].toFixed(2),
        growth: `${(many[what] / few[what]).toFixed(2)}x`,
      });
    }
  }
  table(rows);
}

async function measureBoth(part: Part, count: number, quick: boolean): Promise<Costs[]> {
  const [few, many]: Costs[] = [{}, {}];
  const once = await part.measure(count, quick, async (ofFew) => {
    const onceOfMany = await part.measure(FACTOR * count, quick, async (ofMany) => {
      for (const what of Object.keys(ofFew)) {
        const results = await takeTurns([ofFew, ofMany], { rounds: ROUNDS, quick }, (of) =>
          of[what](),
        );
        few[what] = results.median(0);
        many[what] = results.median(1);
      }
    });
    Object.assign(many, onceOfMany);
  });
  return [{ ...few, ...once }, many];
}

async function costsOfKeys(keys: number, quick: boolean, compare: Compare): Promise<Costs> {
  const costs: Costs = {};
  await withServers([slotmeshNode], [], async ([server]) => {
    // The first commands would pay for the compiler.
    await fill(server.port, quick ? 100 : 100_000, { valueBytes: VALUE_BYTES });
    await server.call('FLUSHALL');
    await server.call('MEMORY', 'PURGE');
    const emptyBytes = residentBytes(server.pid);
    const fillUs = await cpuUsOf([server], () =>
      fill(server.port, keys, { valueBytes: VALUE_BYTES }),
    );
    costs['us per SET of a new key'] = fillUs / keys;
    costs['resident bytes per key'] = (residentBytes(server.pid) - emptyBytes) / keys;
    const load = { words: GET, requests: quick ? 1000 : 1_000_000, pipeline: 16, keys };
    await compare({ 'us per GET, pipeline 16': async () => (await benchmark(server, load)).cpuUs });
    costs['us per key of SAVE'] = (await cpuUsOf([server], () => server.call('SAVE'))) / keys;
    await server.kill();
    server.spawn();
    await eventually(
      'the keys are loaded',
      async () => {
        if ((await server.call('DBSIZE')) !== keys) throw new Error('keys are missing');
      },
      { timeoutMs: PATIENCE_MS, intervalMs: 200 },
    );
    costs['us per key of a start'] = cpuMicroseconds(server.pid) / keys;
  });
  return costs;
}

async function costsOfClients(
  connections: number,
  quick: boolean,
  compare: Compare,
): Promise<Costs> {
  await withServers([slotmeshNode], [], async ([server]) => {
    const keys = quick ? 100 : 100_000;
    await fill(server.port, keys, { valueBytes: VALUE_BYTES });
    const load = { words: GET, requests: quick ? 100 : 100_000, connections, pipeline: 1, keys };
    await compare({
      'us per GET, no pipeline': async () => (await benchmark(server, load)).cpuUs,
      'bytes of heap per connection': () => bytesPerConnection(server, connections),
    });
  });
  return {};
}

async function costsOfNodes(count: number, quick: boolean, compare: Compare): Promise<Costs> {
  const fleet = new Fleet();
  const { servers } = fleet;
  try {
    while (servers.length < count) {
      await fleet.start([slotmeshNode], ['--cluster-node-timeout', String(NODE_TIMEOUT_MS)]);
    }
    await formCluster(
      servers.map(({ port }) => ({ host: '127.0.0.1', port, busPort: port + BUS_PORT_OFFSET })),
      { replicas: quick ? 0 : 1, timeoutMs: PATIENCE_MS },
    );
    await delay(quick ? 0 : SETTLE_MS);
    const idleMs = quick ? 100 : IDLE_MS;
    await compare({
      'ms per second and idle node': async () =>
        (await cpuUsOf(servers, () => delay(idleMs))) / idleMs / count,
    });
    return { 'resident MB per node': sumOver(servers, residentBytes) / 2 ** 20 / count };
  } finally {
    await fleet.dispose();
  }
}

async function bytesPerConnection(server: ServerProcess, count: number): Promise<number> {
  await eventually('earlier clients are gone', async () => {
    const info = await server.text('INFO', 'clients');
    if (!/^connected_clients:1\r/m.test(info)) throw new Error(info);
  });
  const before = await heapBytes(server);
  const clients = await openClients(server.port, count, ['GET', 'key']);
  const after = await heapBytes(server);
  for (const client of clients) client.close();
  return (after - before) / count;
}

/** Objects and buffers after a garbage collection. Resident memory varies by more than fifty connections take. */
async function heapBytes(server: ServerProcess): Promise<number> {
  // Buffers are freed one collection after their objects.
  for (let i = 0; i < 2; i++) await server.call('MEMORY', 'PURGE');
  const report = await server.text('MEMORY', 'MALLOC-STATS');
  const sizes = [...report.matchAll(/(?:used|outside of them:) (\d+)/g)];
  return sizes.reduce((total, [, bytes]) => total + Number(bytes), 0);
}
