// A rewind of a full store beside the restore of its backup, in the recommended setup. Linux only: it reads each node's peak of memory.

import { readFileSync } from 'node:fs';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { temporaryDirectory } from '../../../scripts/testing/ports.ts';
import { endAll, Program } from '../test/support/program.ts';
import { askAt, logIn, RecommendedSetup } from '../test/support/recommended-setup.ts';

const KEYS_PER_COMMAND = 1000;
/** With it, a million keys fill the `maxmemory` of a node with 512 MiB. */
const VALUE = 'v'.repeat(110);

export async function run({ quick }: BenchOptions): Promise<void> {
  const { path, remove } = temporaryDirectory();
  const smaller = quick ? ['--maxmemory', '8mb'] : [];
  const setup = new RecommendedSetup(path, 'store', '--memory-limit', '512mb', ...smaller);
  try {
    await setup.start();
    table(await measure(setup, path));
  } finally {
    await endAll();
    await remove();
  }
}

async function measure(setup: RecommendedSetup, directory: string): Promise<TableRow[]> {
  const port = setup.ports[await setup.leader()];
  const rows: TableRow[] = [];
  const tool = async (what: string, line: string): Promise<void> => {
    const [command, ...words] = line.split(' ');
    const startMs = performance.now();
    const { code, stderr } = await new Program(
      directory,
      command,
      `127.0.0.1:${port}`,
      '--pass-file',
      'password',
      '--yes',
      ...words,
    ).ended;
    if (code !== 0) throw new Error(`${line}: ${stderr}`);
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    rows.push({
      what,
      seconds,
      keys: await askAt(port, 'DBSIZE'),
      'peak MiB so far': peakMibOf(setup),
    });
  };
  await fill(port);
  const until = `rewind --until ${Date.now()}`;
  await tool('backup', 'backup saved --secret-file secret');
  await askAt(port, 'DEL', 'key:0');
  await tool('rewind of the full store', until);
  await askAt(port, 'FLUSHALL');
  await tool('rewind after FLUSHALL', until);
  await askAt(port, 'FLUSHALL');
  await tool('a tenth of the keys, with --missing-only', `${until} --missing-only --match key:*0`);
  await askAt(port, 'FLUSHALL');
  await tool('restore', 'restore saved');
  return rows;
}

/** Until a write is refused. */
async function fill(port: number): Promise<void> {
  const connection = await logIn(port);
  for (let first = 0, isFull = false; !isFull; first += KEYS_PER_COMMAND) {
    const words = Array.from({ length: KEYS_PER_COMMAND }, (_, i) => [`key:${first + i}`, VALUE]);
    const [reply] = await connection.callAll([['MSET', ...words.flat()]]);
    isFull = reply instanceof Error;
  }
  connection.close();
}

function peakMibOf({ nodes }: RecommendedSetup): number {
  const peaks = nodes.map(
    ({ child }) => /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1],
  );
  return Math.round(Math.max(...peaks.map(Number)) / 1024);
}
