// `db.backup`: asks for a snapshot as a replica does, so it also works in a process that is attached to the holder.

import type { Duplex } from 'node:stream';
import { encodeCommand } from '@slotmesh/resp';
import { storeBackup } from './backup-folder.ts';
import type { Store } from './store.ts';

/** With `eof` the server needs no file of its own, and ends the snapshot with a mark. */
const GREETING = ['REPLCONF', 'capa', 'eof', 'rdb-only', '1'];
/** Line feeds keep the connection alive until the snapshot begins. */
const HEAD = /^(?:\+OK\r\n)?\n*(?:\$EOF:(.{40})|\$(\d+)|-(.*))\r\n/;

export async function writeBackup(store: Store, folder: string): Promise<void> {
  const stream = await store.stream('trusted');
  try {
    stream.on('error', () => undefined).write(encodeCommand(GREETING));
    await storeBackup(folder, snapshotOf(stream));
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
