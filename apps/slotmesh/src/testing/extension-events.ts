// What `testExtension` does to its cluster. No event may change the data.

import type { TestCluster, TestNode } from './api.ts';

type ClusterEvent = (cluster: TestCluster, keys: readonly string[]) => Promise<void>;

const MIGRATE_TIMEOUT_MS = 60_000;
const REWRITE_POLLS_MAX = 1000;

/** A cluster with durable writes refuses this event. */
export const KEY_BY_KEY = 'a migration key by key';

export const EVENTS: Readonly<Record<string, ClusterEvent>> = {
  'a restart from the append-only file': restartAll,
  'a restart from a rewritten file with commands': (cluster) => restartRewritten(cluster, 'no'),
  'a restart from an RDB file': (cluster) => restartRewritten(cluster, 'yes'),
  'a failover': async (cluster, keys) => {
    for (const primary of new Set(keys.map((key) => cluster.nodeOf(key)))) {
      primary.kill();
      await cluster.healed();
      await primary.restart();
      await cluster.healed();
    }
  },
  [KEY_BY_KEY]: async (cluster, keys) => {
    for (const move of movesOf(cluster, keys)) await moveKeyByKey(move);
  },
  'an atomic migration': async (cluster, keys) => {
    for (const { slot, target } of movesOf(cluster, keys)) await cluster.moveSlots(slot, target);
  },
  'a last restart': restartAll,
};

/** All at once, so that the data can only come from the files. */
async function restartAll({ nodes }: TestCluster): Promise<void> {
  for (const node of nodes) node.kill();
  for (const node of nodes) await node.restart();
}

async function restartRewritten(cluster: TestCluster, hasRdbPart: 'yes' | 'no'): Promise<void> {
  for (const node of cluster.nodes) {
    await untilRewritten(cluster, node);
    await node.call('CONFIG', 'SET', 'aof-use-rdb-preamble', hasRdbPart);
    await node.call('BGREWRITEAOF');
    await untilRewritten(cluster, node);
  }
  await restartAll(cluster);
}

async function untilRewritten(cluster: TestCluster, node: TestNode): Promise<void> {
  for (let i = 0; i < REWRITE_POLLS_MAX; i++) {
    const info = String(await node.call('INFO', 'persistence'));
    if (info.includes('aof_last_bgrewrite_status:err')) break;
    if (!/aof_rewrite_(in_progress|scheduled):1/.test(info)) return;
    await cluster.advance(100);
  }
  throw new Error('a node could not rewrite its file; the option log shows why');
}

interface Move {
  readonly slot: number;
  readonly keys: string[];
  readonly source: TestNode;
  readonly target: TestNode;
}

/** Each slot with keys moves to the next primary. */
function movesOf(cluster: TestCluster, keys: readonly string[]): Iterable<Move> {
  const { primaries } = cluster;
  const moves = new Map<number, Move>();
  for (const key of keys) {
    const [slot, source] = [cluster.slotOf(key), cluster.nodeOf(key)];
    const target = primaries[(primaries.indexOf(source) + 1) % primaries.length];
    const move = moves.get(slot) ?? { slot, keys: [], source, target };
    move.keys.push(key);
    moves.set(slot, move);
  }
  return moves.values();
}

async function moveKeyByKey({ slot, keys, source, target }: Move): Promise<void> {
  const password = decodeURIComponent(new URL(target.url).password);
  const login = password === '' ? [] : ['AUTH', password];
  await target.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', source.id);
  await source.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', target.id);
  for (const key of keys) {
    await source.call('MIGRATE', target.host, target.port, key, 0, MIGRATE_TIMEOUT_MS, ...login);
  }
  for (const node of [target, source])
    await node.call('CLUSTER', 'SETSLOT', slot, 'NODE', target.id);
}
