// `db.backup`: asks for a snapshot as a replica does, so it also works in a process that is attached to the holder.

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { replaceFile } from '@slotmesh/io';
import { removeLeftovers } from '@slotmesh/io/internal';
import { encodeCommand } from '@slotmesh/resp';
import type { Store } from './store.ts';

const FILE = 'dump.rdb';
/** Tells an earlier backup from the data of a server. */
const MARK = 'slotmesh-backup.txt';
/** With `eof` the server needs no file of its own, and ends the snapshot with a mark. */
const GREETING = ['REPLCONF', 'capa', 'eof', 'rdb-only', '1'];
/** Line feeds keep the connection alive until the snapshot begins. */
const HEAD = /^(?:\+OK\r\n)?\n*(?:\$EOF:(.{40})|\$(\d+)|-(.*))\r\n/;

/** Replaces an earlier copy only with a complete one. */
export async function writeBackup(store: Store, folder: string): Promise<void> {
  const path = join(folder, FILE);
  mkdirSync(folder, { recursive: true });
  const names = readdirSync(folder);
  const isForeign = names.includes(FILE) && !names.includes(MARK);
  // `open` would prefer an append-only file to the copy.
  if (isForeign || names.some((name) => name.startsWith('appendonly')))
    throw new Error('the folder has a database. Choose another one');
  removeLeftovers(path);
  writeFileSync(join(folder, MARK), `The next db.backup() to this folder replaces ${FILE}.\n`);
  const stream = await store.stream('trusted');
  try {
    stream.on('error', () => undefined).write(encodeCommand(GREETING));
    await replaceFile(path, snapshotOf(stream));
  } finally {
    stream.destroy();
  }
}

async function* snapshotOf(stream: Duplex): AsyncGenerator<Uint8Array> {
  let head: RegExpExecArray | null = null;
  let held: Buffer = Buffer.alloc(0);
  let writtenBytes = 0;
  for await (const chunk of stream) {
    held = Buffer.concat([held, chunk]);
    if (head === null) {
      const text = held.toString('latin1');
      if (text === '+OK\r\n') stream.write(encodeCommand(['SYNC']));
      head = HEAD.exec(text);
      if (head === null) continue;
      held = held.subarray(head[0].length);
    }
    const [, mark = '', sizeBytes, error] = head;
    if (error !== undefined) throw new Error(error);
    const end = Math.max(0, held.length - mark.length);
    yield held.subarray(0, end);
    held = held.subarray(end);
    writtenBytes += end;
    if (mark === '' ? writtenBytes >= Number(sizeBytes) : held.toString('latin1') === mark) return;
  }
  throw new Error('the database has closed, or changed its holder');
}
