// The folder of a backup: an RDB file, and a mark that tells it from the data of a server.

import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
} from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '@slotmesh/io';
import { removeLeftovers } from '@slotmesh/io/internal';
import { BACKUP_FILE as FILE, BACKUP_MARK as MARK } from '@slotmesh/node/internal';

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
