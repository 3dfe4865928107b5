// A Redis server as a library: it runs in the thread of the program, and stores its data in a folder or in memory.

import { mkdirSync, realpathSync } from 'node:fs';
import { MemoryFiles, newDisk } from '@slotmesh/memory-host';
import { GuestNode } from '@slotmesh/node';
import { keepAlive } from '../in-process/keep-alive.ts';
import type { Database, DatabaseConnection, OpenOptions } from './api.ts';
import { Caller } from './caller.ts';
import { DatabaseError } from './errors.ts';
import { type CheckedOptions, checkArguments } from './options.ts';

/**
 * Opens the database in a folder, which is created if it is missing. Without a folder the data stay in memory. Rejects with a
 * `DatabaseError`, or with a `TypeError` if an option is wrong.
 */
export function open(folder?: string | URL, options?: OpenOptions): Promise<Database>;
/** Opens a database in memory. */
export function open(options: OpenOptions): Promise<Database>;
export async function open(first?: unknown, second?: OpenOptions): Promise<Database> {
  const options = checkArguments(first, second);
  const release = keepAlive();
  try {
    return new OpenDatabase(await start(options));
  } catch (error) {
    const message = `cannot open ${options.folder ?? 'the database'}: ${(error as Error).message}`;
    throw new DatabaseError('NOT_OPENED', message, error);
  } finally {
    release();
  }
}

async function start({ folder, port, config, log }: CheckedOptions): Promise<GuestNode> {
  if (folder !== null) {
    mkdirSync(folder, { recursive: true });
    // The lock is named after the path, so every way to the folder must give the same one.
    config.note('dir', realpathSync(folder));
  }
  const node = new GuestNode({
    config,
    // Deferred, because `log` may throw or call the database.
    writeLog: (line) => log && queueMicrotask(() => log(line.trimEnd())),
    ...(folder === null && { files: (time) => new MemoryFiles(newDisk(), time) }),
  });
  await node.start(port);
  return node;
}

class OpenDatabase implements Database {
  readonly host: string;
  readonly call: Database['call'];
  readonly callBuffer: Database['callBuffer'];
  readonly #node: GuestNode;
  readonly #callers = new Set<Caller>();
  #closed: Promise<void> | null = null;

  constructor(node: GuestNode) {
    this.#node = node;
    this.host = node.server.config.text('bind');
    const shared = this.#addCaller('shared');
    this.call = shared.call;
    this.callBuffer = shared.callBuffer;
  }

  get port(): number {
    const { port } = this.#node.server;
    if (port !== 0) return port;
    // A client that is given no address would connect to port 6379.
    throw new DatabaseError('UNSUPPORTED', 'the database was opened with port: false');
  }

  get url(): string {
    const password = this.#node.server.config.text('requirepass');
    const login = password === '' ? '' : `:${encodeURIComponent(password)}@`;
    return `redis://${login}${this.host}:${this.port}`;
  }

  connect(): DatabaseConnection {
    if (this.#closed === null && this.#node.server.state !== 'over') return this.#addCaller('own');
    throw new DatabaseError('CLOSED', 'the database is closed', this.#node.failure);
  }

  #addCaller(kind: 'shared' | 'own'): Caller {
    const caller: Caller = new Caller(this.#node, kind, () => this.#callers.delete(caller));
    this.#callers.add(caller);
    return caller;
  }

  close(): Promise<void> {
    this.#closed ??= this.#close().finally(keepAlive());
    return this.#closed;
  }

  async #close(): Promise<void> {
    await Promise.all([...this.#callers].map((caller) => caller.close()));
    if (await this.#node.stop()) return;
    const message =
      'the database is closed, but its last writes could not be saved: the option log shows why';
    throw new DatabaseError('NOT_SAVED', message);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
