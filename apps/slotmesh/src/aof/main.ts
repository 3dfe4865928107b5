// `slotmesh aof`: checks an append-only folder, and restores an earlier moment of it.

import { parseArgs } from 'node:util';
import type { RestoreOptions } from '@slotmesh/aof';
import { SourceError } from '@slotmesh/cluster/internal';
import { printable } from '@slotmesh/connect';
import { UsageError } from '../errors.ts';
import { check } from './check.ts';
import { ExitCode, Failure, type Outcome } from './outcome.ts';
import { restore } from './restore.ts';
import { parseTime } from './time.ts';

const USAGE = `Usage: slotmesh aof check DIR [--loadmodule FILE] [--json]
       slotmesh aof restore DIR --to NEWDIR [--until TIME | --offset N] [--json]

DIR is the dir of a server, its append-only folder, a manifest or a single file, written by slotmesh, Redis
or Valkey. It is never changed, and the server may be running.

check reports damage, what a start would do, and the times that can be restored. It executes no commands.

restore writes a new dir, from which slotmesh, Redis or Valkey start with appendonly yes. It stops before
damage. Without a limit it keeps everything that is sound.

Examples:
  slotmesh aof check ./data
  slotmesh aof restore ./data --to ./restored --until 2026-03-01T12:00:00Z

  --to NEWDIR    must not exist, or be empty
  --until TIME   keeps the writes up to this time: ISO 8601 (2026-03-01T12:00:05.250Z; local time if it has no
                 zone), Unix seconds or Unix milliseconds. Files of Redis and Valkey have times only with
                 aof-timestamp-enabled, and there the whole second is kept. A time before the last rewrite
                 needs history files: slotmesh-aof-history-seconds
  --offset N     keeps the writes up to this replication offset. Only files of slotmesh have offsets
  --loadmodule FILE
                 for check: an extension that the server loads; may be repeated
  --json         prints the result as JSON

Keys whose expiry has passed since TIME expire when the server starts.

The new folder has no replication history, so replicas need a full synchronization. Start it as a primary: a
replica would fetch the later data again. In a cluster, stop the replicas of the shard and then its primary,
replace the primary's append-only folder, keep its nodes.conf, and start it before the replicas.

Exit code: 0 sound or restored, 1 a start would cut off what a crash has left, 2 wrong usage or a file error,
3 damage, or a moment that cannot be restored.
`;

const OPTIONS = {
  to: { type: 'string' },
  until: { type: 'string' },
  offset: { type: 'string' },
  loadmodule: { type: 'string', multiple: true },
  json: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

type CommandLine = ReturnType<typeof parse>;

/** Runs the command; `args` are those behind `aof`. Sets the exit code. */
export async function main(args: readonly string[]): Promise<void> {
  const line = parse(args);
  if (line.values.help) {
    process.stdout.write(USAGE);
    return;
  }
  try {
    const { exitCode, lines, json } = run(line);
    process.stdout.write(
      `${printable(line.values.json ? JSON.stringify(json) : lines.join('\n'))}\n`,
    );
    process.exitCode = exitCode;
  } catch (thrown) {
    const error =
      thrown instanceof SourceError
        ? new Failure(thrown.message, thrown.isDamage ? ExitCode.damage : ExitCode.usage)
        : thrown;
    const isFileError = error instanceof Error && 'syscall' in error;
    if (!(error instanceof Failure || isFileError)) throw error;
    if (line.values.json)
      process.stdout.write(`${printable(JSON.stringify({ error: error.message }))}\n`);
    process.stderr.write(`slotmesh: ${printable(error.message)}\n`);
    process.exitCode = error instanceof Failure ? error.exitCode : ExitCode.usage;
  }
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true });
  } catch (error) {
    throw new UsageError((error as Error).message.split(/\.\s/)[0]);
  }
}

function run({ positionals, values }: CommandLine): Outcome {
  const [command, path, extra] = positionals;
  if (command !== 'check' && command !== 'restore') {
    throw new UsageError('aof needs check or restore. See slotmesh aof --help');
  }
  if (!path) throw new UsageError(`aof ${command} needs a folder or a file`);
  if (extra !== undefined) {
    throw new UsageError(`unexpected argument ${extra}. Put a value with blanks in quotes`);
  }
  if (command === 'restore') {
    if (values.loadmodule) throw new UsageError('--loadmodule is an option of aof check');
    if (!values.to) throw new UsageError('aof restore needs --to NEWDIR');
    return restore(path, values.to, limitOf(values));
  }
  const other = (['to', 'until', 'offset'] as const).find((name) => values[name] !== undefined);
  if (other !== undefined) throw new UsageError(`--${other} is an option of aof restore`);
  return check(path, values.loadmodule ?? []);
}

function limitOf({ until, offset }: CommandLine['values']): RestoreOptions['until'] {
  if (offset === undefined) return { timeMs: until === undefined ? Infinity : parseTime(until) };
  if (until !== undefined) throw new UsageError('--until and --offset exclude each other');
  if (!/^\d{1,16}$/.test(offset)) throw new UsageError(`--offset must be a number, not ${offset}`);
  return { offset: Number(offset) };
}
