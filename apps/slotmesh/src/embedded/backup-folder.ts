// The folder of a backup: an RDB file, and a mark that tells it from the data of a server.

import {
  appendFileSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { replaceFile } from '@slotmesh/io';
import { removeLeftovers } from '@slotmesh/io/internal';
import type { Config } from '@slotmesh/server';

const FILE = 'dump.rdb';
const MARK = 'slotmesh-backup.txt';
const DATABASE_MARK = 'slotmesh-embedded.txt';
/** Releases up to 0.6.0 leave the mark in a backup that has become a database. In a folder with this line, a mark has been copied in. */
const NO_BACKUP = 'This folder is a database, and no backup.\n';
/** The start of an RDB file has its time and its replication offset. */
const START_BYTES = 256;
const CHECKSUM_DIGITS = 12;

/** Replaces an earlier backup only with a complete one, and never a file that a server has saved since. */
export async function storeBackup(
  folder: string,
  snapshot: AsyncIterable<Uint8Array>,
): Promise<void> {
  const [path, mark] = [join(folder, FILE), join(folder, MARK)];
  mkdirSync(folder, { recursive: true });
  const names = readdirSync(folder);
  const isBackup = (): boolean => {
    const line = lineOf(startOf(path));
    return names.includes(MARK) && readFileSync(mark, 'latin1').includes(line);
  };
  // `open` would prefer an append-only file to the backup.
  if ((names.includes(FILE) && !isBackup()) || names.some((name) => name.startsWith('appendonly')))
    throw new Error('the folder has a database. Choose another one');
  async function* marking(): AsyncGenerator<Uint8Array> {
    let start = Buffer.alloc(0);
    for await (const chunk of snapshot) {
      start = Buffer.concat([start, chunk.subarray(0, START_BYTES - start.length)]);
      yield chunk;
    }
    // Earlier lines stay: a crash leaves either file, and another process may write a backup meanwhile.
    appendFileSync(mark, lineOf(start), { flush: true });
  }
  removeLeftovers(path);
  // At once, so that an early crash leaves no folder that opens as an empty database.
  if (!names.includes(MARK))
    appendFileSync(mark, 'db.backup() may replace the files with these checksums:');
  await replaceFile(path, marking());
}

/** Throws if the folder has a backup, and a server would start without the backup's data. */
export function checkBackup(config: Config): void {
  const has = (name: string): boolean => existsSync(resolve(config.text('dir'), name));
  if (!has(MARK)) return;
  const files = config.text('appenddirname');
  const isShadowed =
    config.isOn('appendonly') && has(join(files, `${config.text('appendfilename')}.manifest`));
  if (isShadowed && has(FILE) && isDatabase(config.text('dir'))) {
    throw new Error(
      `a backup was copied over its database. To restore the backup, move ${files} out of the folder. To keep the database, delete ${MARK}`,
    );
  }
  if (has(config.text('dbfilename')) || has(files)) return;
  throw new Error(
    has(FILE)
      ? `its backup is ${FILE}: rename that to ${config.text('dbfilename')}, or leave out dbfilename`
      : `a backup to it has not finished. To start empty, delete ${MARK}`,
  );
}

/** To be called when the append-only file has the folder's data. */
export function markAsDatabase(folder: string, writeLog: (line: string) => void): void {
  try {
    rmSync(join(folder, MARK), { force: true });
    if (!isDatabase(folder)) appendFileSync(join(folder, DATABASE_MARK), NO_BACKUP);
  } catch (error) {
    // A full disk must not prevent reads.
    writeLog(`Cannot update ${DATABASE_MARK}: ${(error as Error).message}`);
  }
}

function isDatabase(folder: string): boolean {
  const path = join(folder, DATABASE_MARK);
  return existsSync(path) && readFileSync(path, 'latin1').includes(NO_BACKUP);
}

function lineOf(start: Uint8Array): string {
  const { createHash } = process.getBuiltinModule('node:crypto');
  return `\n${createHash('sha256').update(start).digest('hex').slice(0, CHECKSUM_DIGITS)}`;
}

function startOf(path: string): Uint8Array {
  const start = Buffer.alloc(START_BYTES);
  const file = openSync(path, 'r');
  try {
    return start.subarray(0, readSync(file, start));
  } finally {
    closeSync(file);
  }
}
