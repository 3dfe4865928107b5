// The manual's leaderboard as an extension, beside the same Lua script on Valkey: CPU time of the server for each call.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sendChecked } from '../../../scripts/bench/loads.ts';
import { PAIR, type Servers, withServers } from '../../../scripts/bench/peers.ts';
import { Rounds, takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';

const EXAMPLE = new URL('../../../docs/examples/leaderboard.mjs', import.meta.url);
const INTERFACE = new URL('../../../packages/extension/dist/index.js', import.meta.url);
/** Unlike the handler, it does not undo its writes. */
const SCRIPT = `
local played = redis.call('HINCRBY', KEYS[2], ARGV[1], 1)
local total = tonumber(redis.call('ZINCRBY', KEYS[1], ARGV[2], ARGV[1]))
if total < 0 then return redis.error_reply('ERR not enough points') end
return {'played', played, 'total', total, 'rank', redis.call('ZREVRANK', KEYS[1], ARGV[1])}`;
const PLAYERS = [100, 10_000, 1_000_000];
const PIPELINES = [16, 1];
const FILLED_AT_ONCE = 100;

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'slotmesh-leaderboard-'));
  const file = join(folder, 'leaderboard.mjs');
  writeFileSync(file, readFileSync(EXAMPLE, 'utf8').replace('slotmesh/extension', INTERFACE.href));
  const sizes = quick ? [PLAYERS[0]] : only.length > 0 ? only.map(Number) : PLAYERS;
  const rows: TableRow[] = [];
  try {
    await withServers([PAIR[0]], ['--loadmodule', file], ([ours]) =>
      withServers([PAIR[1]], [], async ([peer]) => {
        for (const players of sizes) rows.push(...(await measure([ours, peer], players, quick)));
      }),
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
  table(rows);
}

async function measure(pair: Servers, players: number, quick: boolean): Promise<TableRow[]> {
  const keys = [`{${players}}ranks`, `{${players}}games`];
  for (let first = 0; first < players; first += FILLED_AT_ONCE) {
    const ids = Array.from({ length: FILLED_AT_ONCE }, (_, i) => first + i);
    for (const server of pair) {
      await server.call('ZADD', keys[0], ...ids.flatMap((id) => [id % 997, `player:${id}`]));
      await server.call('HSET', keys[1], ...ids.flatMap((id) => [`player:${id}`, 1]));
    }
  }
  const heads = [['BOARD.SCORE'], ['EVALSHA', await pair[1].text('SCRIPT', 'LOAD', SCRIPT), '2']];
  const states = [1, 1];
  const rows: TableRow[] = [];
  for (const pipeline of PIPELINES) {
    const count = quick ? 2 * pipeline : pipeline > 1 ? 20_000 : 5000;
    const { samples } = await takeTurns([0, 1], { rounds: 7, warmUpRounds: 5, quick }, (side) => {
      const command = (i: number): string[] => {
        states[side] = (states[side] * 48_271) % 2_147_483_647;
        return [...heads[side], ...keys, `player:${states[side] % players}`, `${i % 100}`];
      };
      const isExpected = (reply: unknown): boolean => Array.isArray(reply) && reply.length === 6;
      return sendChecked(pair[side], { count, pipeline, command, isExpected });
    });
    rows.push({ players, pipeline, ...new Rounds(samples).cells('CPU us/command', 'Valkey CPU') });
  }
  return rows;
}
