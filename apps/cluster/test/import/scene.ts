// What the tests and the benchmark of `slotmesh import` share: the tool as a process, data of all types, and a client that keeps writing.

import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { keyForSlot } from '@slotmesh/crc16-slots';
import { encodeCommands, type Reply, ReplyError } from '@slotmesh/resp';
import { asText, TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { lateOptimization } from '../../../../scripts/testing/late-optimization.ts';
import { clusterNodes } from '../../../../scripts/testing/servers/cluster-view.ts';
import type { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { WatchedProcess } from '../../../../scripts/testing/watched-process.ts';
import { execute } from '../../src/main.ts';

export type Words = (string | number)[];

const bin = fileURLToPath(new URL('../../bin/slotmesh-cluster', import.meta.url));
export const STANDALONE = ['--cluster-enabled', 'no', '--enable-debug-command', 'yes'];
export const FAR_MS = 4_000_000_000_000;

export function startImport(
  target: ServerProcess,
  from: string,
  ...flags: string[]
): WatchedProcess {
  const words = ['import', target.address, '--from', from, '--yes', ...flags];
  return new WatchedProcess([process.execPath, ...lateOptimization(20), bin, ...words], {});
}

/** Runs the tool in this process. `onOutput` sees each text at once. */
export async function tool(words: readonly string[], onOutput?: (text: string) => void) {
  let output = '';
  const write = (text: string): void => {
    output += text;
    onOutput?.(text);
  };
  const code = await execute([...words, '--yes'], {
    stdout: { write },
    stderr: { write },
    env: {},
  });
  return { code, output };
}

export async function succeed(...words: string[]): Promise<string> {
  const { code, output } = await tool(words);
  assert.equal(code, 0, output);
  return output;
}

export function pipeline(server: ServerProcess, commands: readonly Words[]): Promise<Reply[]> {
  return TestClient.with(server.port, (client) =>
    client.write(encodeCommands(commands)).take(commands.length),
  );
}

/** The commands for key number `i`. Half of the keys are strings, and every third key expires. */
function commandsFor(i: number): Words[] {
  const key = `key:${i}`;
  const items = Array.from({ length: 8 }, (_, k) => `item:${i}:${k}`);
  const [command] = [
    ['HSET', key, ...items],
    ['RPUSH', key, ...items],
    ['SADD', key, ...items],
    ['ZADD', key, ...items.flatMap((item, k) => [k / 4, item])],
    ['XADD', key, `${i}-1`, ...items],
  ].slice(i % 10);
  const write = command ?? ['SET', key, `value:${i}:`.padEnd(64, `${i}`)];
  return i % 3 === 0 ? [write, ['PEXPIREAT', key, FAR_MS + i]] : [write];
}

/** Each server gets all commands, and a node of a cluster refuses those of the others. */
export async function fillAllTypes(servers: readonly ServerProcess[], keys: number): Promise<void> {
  for (let from = 0; from < keys; from += 5000) {
    const numbers = Array.from({ length: Math.min(5000, keys - from) }, (_, k) => from + k);
    const commands = numbers.flatMap(commandsFor);
    for (const server of servers) await pipeline(server, commands);
  }
}

/** The answer of the primary that has the key. */
export async function askCluster(servers: readonly ServerProcess[], words: Words): Promise<string> {
  const replies = await Promise.all(
    servers.filter((one) => one.isRunning).map((one) => pipeline(one, [words])),
  );
  const [reply] = replies.flat().filter((one) => !(one instanceof ReplyError));
  assert.notEqual(reply, undefined, `${words}: ${replies.map(asText)}`);
  return asText(reply);
}

export async function primariesOf(servers: readonly ServerProcess[]): Promise<ServerProcess[]> {
  const running = servers.filter((one) => one.isRunning);
  const nodes = await clusterNodes(running[0]);
  return running.filter(({ port }) => nodes.find((one) => one.port === port)?.slots.length);
}

/** Writes to one primary until that refuses, and knows what it has acknowledged. None of its writes may run twice. */
export class Ledger {
  rounds = 0;
  /** Between two rounds. */
  pauseMs = 2;
  readonly ended: Promise<void>;
  readonly #tag: string;
  #count = '';
  #length = '';
  #isStopped = false;

  /** `more` adds commands to round `n`. */
  constructor(server: ServerProcess, slot: number, more: (n: number) => Words[] = () => []) {
    this.#tag = `{${keyForSlot(slot)}}`;
    this.ended = TestClient.with(server.port, (client) => this.#write(client, more));
    this.ended.catch(() => undefined);
  }

  async #write(client: TestClient, more: (n: number) => Words[]): Promise<void> {
    const tag = this.#tag;
    for (; !this.#isStopped; this.rounds++) {
      const n = this.rounds;
      const commands = [
        ['INCR', `${tag}count`],
        ['RPUSH', `${tag}list`, n % 10],
        ['SET', `${tag}short:${n % 50}`, n, 'PX', 5 + (n % 200)],
        [
          'EVAL',
          "redis.call('HINCRBY', KEYS[1], ARGV[1], 1) redis.call('SPOP', KEYS[2]) redis.call('SADD', KEYS[2], ARGV[1], 'x')",
          2,
          `${tag}hash`,
          `${tag}set`,
          n % 100,
        ],
        ...more(n),
      ];
      const replies = await client.write(encodeCommands(commands)).take(commands.length);
      const [count, length] = replies;
      if (!(count instanceof ReplyError)) this.#count = asText(count);
      if (!(length instanceof ReplyError)) this.#length = asText(length);
      const error = replies.find((one) => one instanceof ReplyError);
      if (error !== undefined) {
        assert.match(`${commands[replies.indexOf(error)]}: ${asText(error)}`, /NOREPLICAS/);
        return;
      }
      await delay(this.pauseMs);
    }
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.ended;
  }

  /** After the fence has ended the writes. */
  async check(cluster: readonly ServerProcess[]): Promise<void> {
    await this.ended;
    assert.equal(await askCluster(cluster, ['GET', `${this.#tag}count`]), this.#count);
    assert.equal(await askCluster(cluster, ['LLEN', `${this.#tag}list`]), this.#length);
  }
}
