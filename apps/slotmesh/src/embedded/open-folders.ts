// The folders that this thread has open. Every `open` of a folder gets a `Database` of its own, and all of them share one store.
// The last one that closes stops the store.

import { closeSync, mkdirSync, openSync, realpathSync, statSync } from 'node:fs';
import type { Database } from './api.ts';
import { OpenDatabase } from './database.ts';
import { LocalStore } from './local-store.ts';
import type { CheckedOptions } from './options.ts';
import { Holder } from './shared/holder.ts';
import { SharedStore } from './shared/shared-store.ts';
import type { Store } from './store.ts';

/** Other copies of this module, also of other releases, find the table under this name. So `Entry` and its options may only grow. */
const TABLE = Symbol.for('slotmesh.openFolders');

interface Entry {
  /** Null if the folder has been closed meanwhile, and is no longer in the table. */
  join(options: CheckedOptions): Promise<Database | null>;
}

export async function openOrJoin(options: CheckedOptions): Promise<Database> {
  const { folder: path, readOnly } = options;
  if (path !== null && !readOnly) mkdirSync(path, { recursive: true });
  const folder = path === null ? null : realpathSync(path);
  for (;;) {
    const entry = folder === null || readOnly ? new OpenFolder(folder, () => {}) : entryOf(folder);
    const database = await entry.join(options);
    if (database !== null) return database;
  }
}

/** A folder is known by its inode, because it has many paths. */
function entryOf(folder: string): Entry {
  const global = globalThis as { [TABLE]?: Map<string, Entry> };
  global[TABLE] ??= new Map();
  const table = global[TABLE];
  const { dev, ino } = statSync(folder, { bigint: true });
  const key = `${dev}:${ino || folder}`;
  let entry = table.get(key);
  if (entry === undefined) {
    // While it is open, a new folder cannot get the number of this one after its deletion.
    const descriptor = process.platform === 'win32' ? null : openSync(folder, 'r');
    entry = new OpenFolder(folder, () => {
      table.delete(key);
      if (descriptor !== null) closeSync(descriptor);
    });
    table.set(key, entry);
  }
  return entry;
}

class OpenFolder implements Entry {
  readonly #folder: string | null;
  readonly #onEnded: () => void;
  #store: Store | null = null;
  /** Serves other processes, if only a later opener has asked for that. */
  #lateHolder: Holder | null = null;
  #log: CheckedOptions['log'];
  #openers = 0;
  #ended: Promise<boolean> | null = null;
  /** Opens and closes run one after the other. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(folder: string | null, onEnded: () => void) {
    this.#folder = folder;
    this.#onEnded = onEnded;
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work);
    this.#last = result.catch(() => undefined);
    return result;
  }

  join(options: CheckedOptions): Promise<Database | null> {
    return this.#inTurn(async () => {
      if (this.#store?.isOver) await this.#end();
      if (this.#ended !== null) return null;
      try {
        // The latest function, because a hot reload leaves the earlier one behind.
        this.#log = options.log ?? this.#log;
        if (this.#store === null) this.#store = await this.#start(options);
        else await this.#adopt(this.#store, options);
        const port = options.port === null ? null : await this.#store.listen(options.port);
        this.#openers++;
        return new OpenDatabase(this.#store, port, this.#leave);
      } catch (error) {
        if (this.#openers === 0) await this.#end();
        throw error;
      }
    });
  }

  #start(options: CheckedOptions): Promise<Store> {
    const folder = this.#folder;
    // Deferred, because `log` may throw or call the database.
    const writeLog = (line: string): void =>
      this.#log && queueMicrotask(() => this.#log?.(line.trimEnd()));
    return options.shared && folder !== null
      ? SharedStore.open({ folder, options, writeLog })
      : LocalStore.start({ folder, options, writeLog, port: options.port });
  }

  async #adopt(store: Store, options: CheckedOptions): Promise<void> {
    await store.adopt(options);
    if (!options.shared || !(store instanceof LocalStore) || this.#folder === null) return;
    this.#lateHolder ??= await Holder.around(this.#folder, store);
  }

  readonly #leave = (): Promise<boolean> =>
    this.#inTurn(async () => --this.#openers > 0 || this.#end());

  #end(): Promise<boolean> {
    const stopping = this.#lateHolder ?? this.#store;
    this.#ended ??= (stopping?.stop() ?? Promise.resolve(true)).finally(this.#onEnded);
    return this.#ended;
  }
}
