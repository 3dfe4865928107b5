// Commands on collections through a socket: our node against Valkey, under the same redis-benchmark.

import { residentBytes, withPair } from '../../../scripts/bench/peers.ts';
import { type TableRow, table } from '../../../scripts/bench-kit.ts';
import { compareLoad, type Load } from './support/compare-loads.ts';

const PIPELINE = 100;
const VALUE = 'x'.repeat(32);
/** Different numbers in the names of keys, fields and members. */
const NAMES = 200_000;

const load = (what: string, requests: number, words: string): Load => ({
  what,
  words: words.split(' '),
  pipeline: PIPELINE,
  requests,
});

/** In this order: later loads read what earlier ones have written. */
const LOADS: readonly Load[] = [
  load('HSET, small hashes', 300_000, `HSET small:__rand_int__ name Ada mail ${VALUE} visits 17`),
  load('HGET, small hashes', 500_000, 'HGET small:__rand_int__ mail'),
  load('HSET, one large hash', 500_000, `HSET hash field:__rand_int__ ${VALUE}`),
  load('HGET, one large hash', 500_000, 'HGET hash field:__rand_int__'),
  load('SADD, small sets', 500_000, 'SADD tags:__rand_int__ red green'),
  load('SADD, one large set', 500_000, 'SADD set member:__rand_int__'),
  load('SISMEMBER, one large set', 500_000, 'SISMEMBER set member:__rand_int__'),
  load('SPOP, one large set', 30_000, 'SPOP set'),
];

export async function run({ quick }: { quick: boolean }): Promise<void> {
  await withPair(async (pair) => {
    const rows: TableRow[] = [];
    for (const each of LOADS) {
      const requests = quick ? 2000 : each.requests;
      const options = { rounds: quick ? 1 : 3, keys: quick ? 1000 : NAMES };
      rows.push(await compareLoad(pair, { ...each, requests }, options));
    }
    table(rows);
    const [ours, theirs] = pair.map((server) => (residentBytes(server.pid) / 2 ** 20).toFixed(0));
    console.log(`\nresident memory at the end: ${ours} MB, Valkey ${theirs} MB`);
  });
}
