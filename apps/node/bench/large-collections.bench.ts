// Collections of ten million elements: how long the event loop of a node stands still while one is created, read, copied, saved, moved to
// another node and deleted, and how much memory that takes. Nothing can be compared here: redis-server has no such loop to ask.
// `--only=hash,list` measures some of the types.

import { setTimeout as delay } from 'node:timers/promises';
import { keySlot } from '@slotmesh/crc16-slots';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import type { RespConnection } from '../../../scripts/testing/clients/resp-connection.ts';
import { eventually, until } from '../../../scripts/testing/eventually.ts';
import { migrateSlots } from '../../../scripts/testing/servers/fleet.ts';
import { infoNumber } from '../../../scripts/testing/servers/plain-servers.ts';
import { MemoryWatch } from './support/memory-watch.ts';
import { giveWay, WatchedNode } from './support/watched-node.ts';

type Command = readonly (string | number)[];

/** One type. Each method gives commands for {@link TOGETHER} elements, from the element with that number on. */
interface Kind {
  readonly name: string;
  create(key: string, first: number): readonly Command[];
  read(key: string, first: number): readonly Command[];
  change(key: string, first: number): readonly Command[];
}

const TOGETHER = 100;
/** Batches of so many elements are sent at once, and so many batches are under way. */
const BATCH = 10 * TOGETHER;
const BATCHES_AHEAD = 2;

const WARM_UP_ELEMENTS = 100_000;
/** V8 collects released memory in the next seconds. Its pauses belong to the deletion, and not to what comes after it. */
const COLLECTION_MS = 5000;

const KEY = 'key';
/** In the same slot. */
const COPY = '{key}:copy';

const from = (first: number): number[] => Array.from({ length: TOGETHER }, (_, i) => first + i);

const KINDS: readonly Kind[] = [
  {
    name: 'hash',
    create: (key, first) => [['HSET', key, ...from(first).flatMap((n) => [`field:${n}`, n])]],
    read: (key, first) => [['HMGET', key, ...from(first).map((n) => `field:${n}`)]],
    change: (key, first) => [['HSET', key, ...from(first).flatMap((n) => [`field:${n}`, -n])]],
  },
  {
    name: 'set',
    create: (key, first) => [['SADD', key, ...from(first).map((n) => `member:${n}`)]],
    read: (key, first) => [['SMISMEMBER', key, ...from(first).map((n) => `member:${n}`)]],
    change: (key, first) => [['SREM', key, ...from(first).map((n) => `member:${n}`)]],
  },
  {
    name: 'sorted set',
    create: (key, first) => [['ZADD', key, ...from(first).flatMap((n) => [n, `member:${n}`])]],
    read: (key, first) => [['ZRANGE', key, first, first + TOGETHER - 1]],
    change: (key, first) => [['ZADD', key, ...from(first).flatMap((n) => [-n, `member:${n}`])]],
  },
  {
    name: 'list',
    create: (key, first) => [['RPUSH', key, ...from(first).map((n) => `element:${n}`)]],
    read: (key, first) => [['LRANGE', key, first, first + TOGETHER - 1]],
    change: (key, first) => from(first).map((n) => ['LSET', key, n, `changed:${n}`]),
  },
  {
    name: 'stream',
    create: (key, first) => from(first).map((n) => ['XADD', key, `${n + 1}-0`, 'element', n]),
    read: (key, first) => [['XRANGE', key, first + 1, '+', 'COUNT', TOGETHER]],
    change: (key, first) => [['XDEL', key, ...from(first).map((n) => `${n + 1}-0`)]],
  },
];

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const elements = quick ? 5 * BATCH : 10_000_000;
  let [node, other] = [await WatchedNode.start(8192, 16383), await WatchedNode.start(0, 8191)];
  try {
    await join(node, other);
    if (!quick) giveWay();
    for (const kind of KINDS.filter(({ name }) => only.length === 0 || only.includes(name))) {
      // The first commands run in V8's interpreter, and are no matter of size: see pause.bench.ts.
      if (!quick) {
        await live(node, other, kind, WARM_UP_ELEMENTS);
        await live(other, node, kind, WARM_UP_ELEMENTS);
        await delay(COLLECTION_MS);
      }
      const rows = await live(node, other, kind, elements);
      console.log(`a ${kind.name} of ${elements} elements`);
      table(rows);
      console.log();
      // The slot has moved.
      [node, other] = [other, node];
    }
  } finally {
    await Promise.all([node.stop(), other.stop()]);
  }
}

async function join(node: WatchedNode, other: WatchedNode): Promise<void> {
  await node.connection.call('CLUSTER', 'MEET', '127.0.0.1', other.port);
  for (const { connection } of [node, other]) {
    await eventually('the nodes serve all slots', async () => {
      const info = String(await connection.call('CLUSTER', 'INFO'));
      if (!/cluster_state:ok[\s\S]*cluster_slots_ok:16384/.test(info)) throw new Error(info);
    });
  }
}

/** The row for what happens on a node during `work`. */
async function measure(
  phase: string,
  node: WatchedNode,
  work: () => Promise<unknown>,
): Promise<TableRow> {
  await node.pauses();
  const memory = new MemoryWatch(node.pid);
  const startMs = performance.now();
  let grownBytes = 0;
  try {
    await work();
  } finally {
    grownBytes = memory.stop().ownBytes;
  }
  const seconds = (performance.now() - startMs) / 1000;
  const { longestMs, p999Ms } = await node.pauses();
  return {
    phase,
    seconds: seconds.toFixed(1),
    'pauses, p99.9 ms': p999Ms.toFixed(2),
    'longest ms': longestMs.toFixed(2),
    'memory, MiB': `+${(grownBytes / 2 ** 20).toFixed(0)}`,
  };
}

/** The life of a collection, from its first element until its memory is free: one row per phase. */
async function live(
  node: WatchedNode,
  other: WatchedNode,
  kind: Kind,
  elements: number,
): Promise<readonly TableRow[]> {
  const { connection } = node;
  const some = elements / 5;
  const remove = async ({ connection }: WatchedNode, ...command: Command): Promise<void> => {
    await free(connection, command);
    if (elements > WARM_UP_ELEMENTS) await delay(COLLECTION_MS);
  };
  const rows = [
    await measure('is created', node, () => send(connection, kind.create, KEY, 0, elements)),
    await measure('a fifth is read', node, () => send(connection, kind.read, KEY, some, some)),
    await measure('is copied', node, () => connection.call('COPY', KEY, COPY)),
    await measure('a fifth of the copy is changed', node, () =>
      send(connection, kind.change, COPY, 0, some),
    ),
    await measure('is saved', node, () => save(connection)),
    await measure('is saved, a fifth is changed', node, () =>
      Promise.all([save(connection), send(connection, kind.change, KEY, 0, some)]),
    ),
    await measure('is deleted', node, () => remove(node, 'DEL', COPY)),
  ];
  const slot = keySlot(KEY);
  const moved = migrateSlots(connection, other.connection, [slot, slot], { timeoutMs: 300_000 });
  rows.push(
    ...(await Promise.all([
      measure('moves to another node', node, () => moved),
      measure('arrives at the other node', other, () => moved),
    ])),
    await measure('expires there', other, () => remove(other, 'PEXPIRE', KEY, 1)),
  );
  return rows;
}

async function send(
  connection: RespConnection,
  commandsFor: Kind['create'],
  key: string,
  first: number,
  count: number,
): Promise<void> {
  const underWay: Promise<unknown>[] = [];
  for (let at = first; at < first + count; at += BATCH) {
    const commands: Command[] = [];
    for (let i = 0; i < BATCH; i += TOGETHER) commands.push(...commandsFor(key, at + i));
    underWay.push(connection.pipeline(commands));
    if (underWay.length === BATCHES_AHEAD) await underWay.shift();
  }
  await Promise.all(underWay);
}

async function save(connection: RespConnection): Promise<void> {
  await connection.call('BGSAVE');
  const isWritten = async () => (await infoNumber(connection, 'rdb_bgsave_in_progress')) === 0;
  await until('the file is written', isWritten, { timeoutMs: 300_000 });
}

/** Runs a command that deletes keys, and waits until their memory is free. */
async function free(connection: RespConnection, command: Command): Promise<void> {
  await connection.call(...command);
  let usedBytes = Number.POSITIVE_INFINITY;
  await eventually('no more memory is freed', async () => {
    const before = usedBytes;
    usedBytes = await infoNumber(connection, 'used_memory');
    if (usedBytes < before) throw new Error(`${usedBytes} bytes are used`);
  });
}
