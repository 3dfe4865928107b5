// The restore of a backup into the recommended store, beside one node's start from that same file.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { temporaryDirectory } from '../../../scripts/testing/ports.ts';
import { freePorts } from '../test/support/free-ports.ts';
import { endAll, Program } from '../test/support/program.ts';
import { askAt, logIn, RecommendedSetup } from '../test/support/recommended-setup.ts';

const COMMANDS_AT_ONCE = 1000;

/** 64 bytes that do not compress. */
const stringOf = (i: number): string =>
  Array.from({ length: 8 }, (_, k) =>
    (Math.imul(i * 8 + k, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0'),
  ).join('');
const fieldsOf = (i: number, count: number): string[] =>
  Array.from({ length: count }, (_, k) => [`${i}.${k}`, `value ${k}`]).flat();

/** The name of a row, its number of commands, and each command. */
const KINDS: readonly (readonly [string, number, (i: number) => string[]])[] = [
  ['strings', 2_000_000, (i) => ['SET', `key:${i}`, stringOf(i)]],
  ['strings that expire', 1_000_000, (i) => ['SET', `key:${i}`, stringOf(i), 'EX', '86400']],
  ['hashes of 8 fields', 500_000, (i) => ['HSET', `key:${i}`, ...fieldsOf(i, 8)]],
  ['large hashes', 40_000, (i) => ['HSET', `key:${i % 4}`, ...fieldsOf(i, 50)]],
];

export async function run({ quick }: BenchOptions): Promise<void> {
  const { path, remove } = temporaryDirectory();
  const setup = new RecommendedSetup(path, 'store');
  try {
    await setup.start();
    const port = setup.ports[await setup.leader()];
    const rows: TableRow[] = [];
    for (const [i, [data, count, commandOf]] of KINDS.entries()) {
      await fill(port, quick ? COMMANDS_AT_ONCE : count, commandOf);
      rows.push({ data, ...(await measure(path, port, `saved-${i}`)) });
    }
    table(rows);
  } finally {
    await endAll();
    await remove();
  }
}

async function fill(
  port: number,
  count: number,
  commandOf: (i: number) => string[],
): Promise<void> {
  const connection = await logIn(port);
  await connection.call('FLUSHALL');
  for (let first = 0; first < count; first += COMMANDS_AT_ONCE) {
    const commands = Array.from({ length: COMMANDS_AT_ONCE }, (_, i) => commandOf(first + i));
    const refusal = (await connection.callAll(commands)).find((reply) => reply instanceof Error);
    if (refusal) throw refusal;
  }
  connection.close();
}

async function measure(directory: string, port: number, folder: string): Promise<TableRow> {
  const tool = async (name: string, ...words: string[]): Promise<void> => {
    const line = [name, `127.0.0.1:${port}`, folder, '--pass-file', 'password', '--yes', ...words];
    const { code, stderr } = await new Program(directory, ...line).ended;
    if (code !== 0) throw new Error(`${name}: ${stderr}`);
  };
  const keys = await askAt(port, 'DBSIZE');
  await tool('backup', '--secret-file', 'secret');
  await askAt(port, 'FLUSHALL');
  const start = await startSeconds(directory, folder, keys);
  const startMs = performance.now();
  await tool('restore');
  const restore = (performance.now() - startMs) / 1000;
  const times = (restore / start).toFixed(1);
  return { keys, 'start s': start.toFixed(1), 'restore s': restore.toFixed(1), times };
}

async function startSeconds(directory: string, folder: string, keys: string): Promise<number> {
  const [port] = await freePorts(1);
  const file = readdirSync(join(directory, folder)).find((name) => name.endsWith('.rdb'));
  const line = `--bind 127.0.0.1 --port ${port} --pass-file password --dir ${folder} --dbfilename ${file}`;
  const startMs = performance.now();
  const node = new Program(directory, ...line.split(' '), '--save', '');
  const hasLoaded = async (): Promise<void> => {
    const size = await askAt(port, 'DBSIZE');
    if (size !== keys) throw new Error(size);
  };
  await eventually('the node has loaded the backup', hasLoaded, {
    timeoutMs: 120_000,
    intervalMs: 20,
  });
  const seconds = (performance.now() - startMs) / 1000;
  node.child.kill('SIGKILL');
  await node.ended;
  return seconds;
}
