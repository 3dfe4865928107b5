// A Redis server as a library: it runs in the thread of the program, and stores its data in a folder or in memory.

import { keepAlive } from '../in-process/keep-alive.ts';
import type { Database, OpenOptions } from './api.ts';
import { checkNetPermission } from './deno-permissions.ts';
import { notOpened } from './errors.ts';
import { openOrJoin } from './open-folders.ts';
import { checkArguments } from './options.ts';

/**
 * Opens the database in a folder, which is created if it is missing. Without a folder the data stay in memory. A folder that this
 * thread has open already is shared. Rejects with a `DatabaseError`, or with a `TypeError` if an option is wrong.
 */
export function open(folder?: string | URL, options?: OpenOptions): Promise<Database>;
/** Opens a database in memory. */
export function open(options: OpenOptions): Promise<Database>;
export async function open(first?: unknown, second?: OpenOptions): Promise<Database> {
  const options = checkArguments(first, second);
  const release = keepAlive();
  try {
    checkNetPermission(options);
    return await openOrJoin(options);
  } catch (error) {
    throw notOpened(options.folder, error);
  } finally {
    release();
  }
}
