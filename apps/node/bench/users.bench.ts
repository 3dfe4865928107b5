// ACL: CPU time of the node's process per command, for a user that may do everything and for one with patterns. The environment variable
// SLOTMESH_BASELINE may name `bin/slotmesh-node` of another build, whose default user is then measured too.

import { benchmark } from '../../../scripts/bench/loads.ts';
import { withServers } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { type TableRow, table } from '../../../scripts/bench-kit.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';

const TURNS = { rounds: 9, warmUpRounds: 2 };
const REQUESTS = 200_000;
const PIPELINE = 16;

/** The keys of the loads match the last pattern. */
const RULES = 'resetkeys ~session:* %R~config:* ~key:* resetchannels &events:* -@admin';

const KEY = 'key:{a}__rand_int__';
const LOADS: readonly (readonly [name: string, words: readonly string[]])[] = [
  ['SET', ['SET', KEY, 'value']],
  ['GET', ['GET', KEY]],
  ['MSET of 3 keys', ['MSET', KEY, 'a', KEY, 'b', KEY, 'c']],
  ['EVAL with a GET', ['EVAL', "return redis.call('GET', KEYS[1])", '1', KEY]],
];

/** Prints a row per command: medians of rounds in which the servers take turns. */
export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  const baseline = process.env.SLOTMESH_BASELINE;
  const kinds = [slotmeshNode, slotmeshNode];
  if (baseline !== undefined) kinds.push({ ...slotmeshNode, args: [baseline] });
  await withServers(kinds, [], async (servers) => {
    await servers[1].call('ACL', 'SETUSER', 'default', ...RULES.split(' '));
    const rows: TableRow[] = [];
    for (const [command, words] of LOADS) {
      const load = { words, requests: quick ? PIPELINE : REQUESTS, pipeline: PIPELINE, keys: 1000 };
      const results = await takeTurns(servers, { ...TURNS, quick }, (one) => benchmark(one, load));
      const ratio = (of: number, to: number) => `${results.of('cpuUs').ratio(of, to).toFixed(3)}x`;
      rows.push({
        command,
        'CPU us/command': results.of('cpuUs').median().toFixed(2),
        ...(baseline !== undefined && { 'default / baseline': ratio(0, 2) }),
        'patterns / default': ratio(1, 0),
      });
    }
    table(rows);
  });
}
