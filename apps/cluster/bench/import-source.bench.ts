// What the clients of a Valkey notice while `slotmesh import` verifies it and cuts over.
//
// The source is at 90 % of its maxmemory. A client sends a write each millisecond without waiting for replies, so a stall counts for every
// write that falls into it.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { encodeCommands, ReplyDecoder, ReplyError } from '@slotmesh/resp';
import { type BenchOptions, table } from '../../../scripts/bench-kit.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { withFleet } from '../../../scripts/testing/servers/fleet.ts';
import { infoNumber } from '../../../scripts/testing/servers/plain-servers.ts';
import {
  PATIENT,
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';
import { STANDALONE, startImport, succeed } from '../test/import/scene.ts';

const FILL = `for i = ARGV[1], ARGV[1] + 999 do
  redis.call('SET', 'key:' .. i, 'value:' .. i) redis.call('HSET', 'visits', 'user:' .. i, i) end`;

export async function run({ quick }: BenchOptions): Promise<void> {
  await withFleet([VALKEY_9], STANDALONE, async ([source], fleet) => {
    const keys = quick ? 1000 : 1_000_000;
    const [target] = await fleet.start(
      [slotmeshNode],
      [...PATIENT, '--enable-debug-command', 'yes'],
    );
    await succeed('create', target.address, '--single-shard');
    if (quick) await source.call('CONFIG', 'SET', 'repl-backlog-size', '16kb');
    await fill(source, keys, quick ? 10 : 200);
    const writer = new Writer(source, keys);
    const limit = quick ? ['--stop-limit', '60'] : [];
    try {
      await delay(quick ? 50 : 10_000);
      const alone = writer.takeLatencies();
      const tool = startImport(target, source.address, '--cut-over', '--json', ...limit);
      await tool.printed('"text":"Compare');
      const copying = writer.takeLatencies();
      const { code, stdout, stderr } = await tool.ended;
      assert.equal(code, 0, stdout + stderr);
      table([
        { phase: 'without the tool', ...alone },
        { phase: 'copy', ...copying },
        { phase: 'verification', ...writer.takeLatencies() },
      ]);
      const { writesStoppedMs, keysCompared, valuesNotCompared } = JSON.parse(
        stdout.trim().split('\n').at(-1)!,
      );
      const evicted = await infoNumber(source, 'evicted_keys');
      table([
        { keysCompared, valuesNotCompared, writesStoppedMs, evicted, refused: writer.refused },
      ]);
      assert.equal(evicted + writer.refused, 0);
      assert.equal(await target.call('DEBUG', 'DIGEST'), await source.call('DEBUG', 'DIGEST'));
    } finally {
      writer.stop();
    }
  });
}

async function fill(source: ServerProcess, keys: number, pages: number): Promise<void> {
  for (let i = 0; i < keys; i += 1000) await source.call('EVAL', FILL, 0, i);
  for (let i = 0; i < pages; i++)
    await source.call('SET', `page:${i}`, randomBytes(750_000).toString('base64'));
  const limit = Math.round((await infoNumber(source, 'used_memory')) / 0.9);
  await source.call('CONFIG', 'SET', 'maxmemory', limit, 'maxmemory-policy', 'allkeys-lru');
}

/** Changes fields of the large hash and small keys in turn. */
class Writer {
  /** For another reason than the last fence. */
  refused = 0;
  readonly stop: () => void;
  readonly #latenciesMs: number[] = [];
  #sinceMs = performance.now();

  constructor({ port }: ServerProcess, keys: number) {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    const decoder = new ReplyDecoder();
    const sentAtMs: number[] = [];
    let [count, fenced] = [0, 0];
    const timer = setInterval(() => {
      const i = (++count * 7919) % keys;
      sentAtMs.push(performance.now());
      socket.write(
        encodeCommands([
          count % 2 ? ['HINCRBY', 'visits', `user:${i}`, 1] : ['SET', `key:${i}`, count],
        ]),
      );
    }, 1);
    socket.on('data', (chunk: Buffer) => {
      decoder.push(chunk);
      for (let reply = decoder.next(); reply !== undefined; reply = decoder.next()) {
        this.#latenciesMs.push(performance.now() - sentAtMs.shift()!);
        if (!(reply instanceof ReplyError)) [this.refused, fenced] = [this.refused + fenced, 0];
        else if (reply.message.startsWith('NOREPLICAS')) fenced++;
        else this.refused++;
      }
    });
    this.stop = () => {
      clearInterval(timer);
      socket.destroy();
    };
  }

  takeLatencies(): Record<string, string> {
    const sorted = this.#latenciesMs.splice(0).sort((a, b) => a - b);
    const at = (share: number) => (sorted[Math.ceil(share * sorted.length) - 1] ?? 0).toFixed(1);
    const seconds = ((performance.now() - this.#sinceMs) / 1000).toFixed(1);
    this.#sinceMs = performance.now();
    return { seconds, 'p50, ms': at(0.5), 'p99.9, ms': at(0.999), 'max, ms': at(1) };
  }
}
