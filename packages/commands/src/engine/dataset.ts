// The owner of the data as a whole. It reports what disappears without a command that names it.

import type { Collections } from '@slotmesh/collections';
import type { Database, Keyspace, RemovalCause } from '@slotmesh/keyspace';
import type { ElementExpiry } from '../data/context.ts';
import type { KeysInTransit } from '../migration/keys-in-transit.ts';
import { KeyEventClass, type KeyEvents } from '../services/notifications/key-events.ts';
import type { ChangeFeed } from '../services/propagation/change-feed.ts';
import type { Propagation } from '../services/propagation/propagation.ts';
import type { UndoLog } from '../services/propagation/undo-log.ts';
import type { Settings } from '../services/settings.ts';
import type { ServerStats } from '../services/statistics/stats.ts';

interface DatasetParts {
  readonly keyspace: Keyspace;
  readonly databases: Database[];
  readonly settings: Settings;
  readonly stats: ServerStats;
  readonly keyEvents: KeyEvents;
  readonly feed: ChangeFeed;
  readonly propagation: Propagation;
  readonly undo: UndoLog;
  readonly keysInTransit: KeysInTransit;
  readonly callDepth: number;
  readonly activeExpire: boolean;
  readonly isWalkingKeys: boolean;
}

export class Dataset implements ElementExpiry {
  readonly collections: Collections;
  readonly #server: DatasetParts;

  constructor(server: DatasetParts) {
    const { keyspace } = server;
    this.#server = server;
    this.collections = keyspace.collections;
    keyspace.onRemoval = (cause, database, _slot, bytes, start, end) =>
      this.#keyRemoved(cause, keyspace.databases[database], bytes, start, end);
  }

  get deletesElements(): boolean {
    return this.#server.keyspace.expiredKeys === 'delete' && this.#server.activeExpire;
  }

  elementsExpired(
    database: Database,
    key: Uint8Array,
    { count, removal, event, isEmpty }: Parameters<ElementExpiry['elementsExpired']>[2],
  ): void {
    const { stats, databases, feed, propagation, keyEvents, callDepth } = this.#server;
    const number = databases.indexOf(database);
    stats.expiredFields += count;
    if (feed.isActive) propagation.without(number, removal, callDepth === 0);
    keyEvents.publish(number, key, 0, key.length, KeyEventClass.expired, event);
    if (isEmpty) keyEvents.publish(number, key, 0, key.length, KeyEventClass.generic, 'del');
    keyEvents.touched(number, key, 0, key.length, null);
  }

  /** A key is about to be deleted because it has expired or because memory is short. */
  #keyRemoved(
    cause: RemovalCause,
    database: Database,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const { keyEvents, feed, undo } = this.#server;
    if (undo.isOpen && !undo.has(this.#server.databases.indexOf(database), bytes, start, end)) {
      undo.bypass(() => this.#keyRemoved(cause, database, bytes, start, end));
      return;
    }
    if (cause === 'evicted') this.#server.keysInTransit.evicted(bytes, start, end);
    if (!keyEvents.isObserved && !feed.isActive) return;
    const number = this.#server.databases.indexOf(database);
    if (feed.isActive) {
      const { unlinksExpired, unlinksEvicted } = this.#server.settings;
      const word = (cause === 'expired' ? unlinksExpired : unlinksEvicted) ? 'UNLINK' : 'DEL';
      const isAlone =
        cause === 'evicted' || this.#server.callDepth === 0 || this.#server.isWalkingKeys;
      this.#server.propagation.removed(word, number, bytes, start, end, isAlone);
    }
    keyEvents.publish(number, bytes, start, end, KeyEventClass[cause], cause);
    keyEvents.touched(number, bytes, start, end, null, cause === 'expired');
  }
}
