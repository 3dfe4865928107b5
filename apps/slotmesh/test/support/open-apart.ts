import { onTestFinished } from 'vitest';
import { type Database, type OpenOptions, open } from '../../src/index.ts';

const TABLE = Symbol.for('slotmesh.openFolders');

/** Opens a folder as another thread would, which does not know this thread's open folders. It is closed after the test. */
export async function openApart(folder: string, options?: OpenOptions): Promise<Database> {
  const table = Reflect.get(globalThis, TABLE);
  Reflect.deleteProperty(globalThis, TABLE);
  const opening = open(folder, options);
  Reflect.set(globalThis, TABLE, table);
  const db = await opening;
  onTestFinished(() => db.close());
  return db;
}
