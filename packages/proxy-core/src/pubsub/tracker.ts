// Hot path: per command of a client with CLIENT TRACKING. Keeps its invalidations in order with its replies.
//
// Changes and replies come on different connections, so either can overtake the other:
// - If a key changes while a read of it is in flight, the reply may be stale. An invalidation follows that reply.
// - A client must not read its own write from a stale cache. An invalidation follows the reply to the write at once.

import { CommandFlag } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import type { Route } from '@slotmesh/router';
import type { SharedCaller } from '../nodes/caller.ts';
import type { ClientMemory } from '../runtime/client-memory.ts';
import { deliver, type Receiver, type Redirect } from './invalidations.ts';
import type { CacheHolder, TrackedKey, TrackingTable } from './tracking-table.ts';

/** Beyond this many keys in one command or transaction, the client's whole cache is invalidated instead. */
const USES_MAX = 16 * 1024;
const EMPTIES_DATABASE = /^(flushall|flushdb|swapdb)$/;

export interface TrackingClient extends Receiver {
  readonly caller: SharedCaller;
  readonly memory: ClientMemory;
}

export type TrackingMode = 'default' | 'bcast' | 'optin' | 'optout';

interface KeyUse {
  readonly key: TrackedKey;
  /** That of the key when the command began. */
  readonly changeCount: number;
  readonly reads: boolean;
  readonly writes: boolean;
}

/** The keys of one command or transaction. */
interface Unit {
  readonly uses: KeyUse[];
  invalidatesAll: boolean;
}

export class Tracker implements CacheHolder {
  readonly cached: Set<TrackedKey> = new Set();
  readonly prefixes: string[] = [];
  mode: TrackingMode;
  redirect: Redirect | null = null;
  /** CLIENT CACHING has inverted the mode for the next command or transaction. */
  hasException = false;
  readonly #table: TrackingTable;
  readonly #client: TrackingClient;
  /** By the number of their reply. */
  readonly #inFlight: Map<number, Unit> = new Map();
  #open: Unit | null = null;
  #replyCount = 0;
  #prefixBytes = 0;

  constructor(table: TrackingTable, client: TrackingClient, mode: TrackingMode) {
    this.#table = table;
    this.#client = client;
    this.mode = mode;
    // A replica could return the old value after the primary's invalidation.
    client.caller.needsPrimary = true;
    table.join(this, mode === 'bcast');
  }

  /** Takes over `heldBytes` of the client's memory. */
  addPrefixes(prefixes: readonly string[], heldBytes: number): void {
    for (const prefix of prefixes) this.#table.addPrefix(this, prefix);
    this.#prefixBytes += heldBytes;
  }

  hasPrefixOf(name: string): boolean {
    return this.prefixes.some((prefix) => name.startsWith(prefix));
  }

  invalidate(names: readonly string[] | null): void {
    if (this.redirect !== null) this.redirect.send(names);
    else if (this.#client.protocol === 3) deliver(this.#client, names);
  }

  /** Call this before a command has its place among the replies. */
  begin(args: Arguments, route: Route, isInTransaction: boolean): void {
    const name = route.command?.fullName ?? '';
    const number = this.#replyCount + this.#client.caller.unanswered + 1;
    // A command that was held back begins again.
    if (this.#inFlight.has(number)) return;
    this.#open ??= { uses: [], invalidatesAll: false };
    const unit = this.#open;
    unit.invalidatesAll ||= EMPTIES_DATABASE.test(name);
    this.#addKeys(unit, args, route);
    if (isInTransaction ? name !== 'exec' && name !== 'discard' : name === 'multi') return;
    if (!name.startsWith('client|')) this.hasException = false;
    if (unit.uses.length === 0 && !unit.invalidatesAll) return;
    this.#inFlight.set(number, unit);
    this.#open = null;
  }

  /** Call this behind each reply. */
  replied(): void {
    const unit = this.#inFlight.get(++this.#replyCount);
    if (unit === undefined) return;
    this.#inFlight.delete(this.#replyCount);
    for (const use of unit.uses) {
      if (!unit.invalidatesAll) this.#settle(use);
      this.#table.release(use.key);
    }
    if (unit.invalidatesAll) this.invalidate(null);
  }

  close(): void {
    for (const unit of [this.#open, ...this.#inFlight.values()]) {
      for (const { key } of unit?.uses ?? []) this.#table.release(key);
    }
    this.#table.leave(this);
    this.#client.memory.release(this.#prefixBytes);
    this.#client.caller.needsPrimary = false;
  }

  #addKeys(unit: Unit, { buffer, starts, ends }: Arguments, { command, keys }: Route): void {
    const flags = command?.flags ?? 0;
    const isCached = (this.mode === 'optin') === this.hasException;
    const reads = isCached && (flags & (CommandFlag.readonly | CommandFlag.script)) !== 0;
    const writes =
      !(flags & CommandFlag.readonly) && (flags & (CommandFlag.write | CommandFlag.script)) !== 0;
    for (let i = 0; (reads || writes) && i < keys.count && !unit.invalidatesAll; i++) {
      const at = keys.positions[i];
      const key =
        unit.uses.length < USES_MAX ? this.#table.use(buffer.subarray(starts[at], ends[at])) : null;
      if (key === null) unit.invalidatesAll = true;
      else unit.uses.push({ key, changeCount: key.changeCount, reads, writes });
    }
  }

  #settle({ key, changeCount, reads, writes }: KeyUse): void {
    const hasChanged = key.changeCount !== changeCount;
    if (this.mode === 'bcast') {
      if ((hasChanged ? reads : writes) && this.hasPrefixOf(key.name)) this.invalidate([key.name]);
    } else if ((writes && this.#table.forget(this, key)) || (reads && hasChanged)) {
      this.invalidate([key.name]);
    } else if (reads) this.#table.remember(this, key);
  }
}
