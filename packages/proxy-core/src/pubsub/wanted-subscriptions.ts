// The subscriptions that one client wants, in groups that belong on the same nodes. A change of the cluster then concerns whole groups.

import { keySlot } from '@slotmesh/crc16-slots';
import { TextSet } from '@slotmesh/machine/internal';
import { latin1Bytes } from '../runtime/bytes.ts';
import type { ClientMemory } from '../runtime/client-memory.ts';
import { mayReceiveEvents } from './key-events.ts';
import {
  costOfName,
  KIND_LENGTH,
  kindOfKey,
  nameOfKey,
  type SubscriptionKind,
} from './subscription.ts';

/** The groups of channels and patterns: those on the hub alone, and those that may receive keyspace events. Any other is a slot. */
export const ON_HUB = -1;
export const ON_ALL_PRIMARIES = -2;
/** The heap for an empty group. */
const GROUP_BYTES = 256;

export interface Group {
  readonly keys: TextSet;
  /** The addresses of the nodes for which its subscriptions were planned last. */
  place: string;
}

export function groupOf(key: string): number {
  if (kindOfKey(key) === 'shardChannel') return keySlot(latin1Bytes(nameOfKey(key)));
  return mayReceiveEvents(key) ? ON_ALL_PRIMARIES : ON_HUB;
}

export class WantedSubscriptions {
  /** None is empty. */
  readonly groups: Map<number, Group> = new Map();
  /** No name that was ever added is longer. */
  nameLengthMax = 0;
  readonly #memory: ClientMemory;
  #heldBytes = 0;
  #channelsAndPatterns = 0;
  #shardChannels = 0;

  constructor(memory: ClientMemory) {
    this.#memory = memory;
  }

  get size(): number {
    return this.#channelsAndPatterns + this.#shardChannels;
  }

  /** The number in the reply to a change of this kind. Channels and patterns are counted together. */
  countFor(kind: SubscriptionKind): number {
    return kind === 'shardChannel' ? this.#shardChannels : this.#channelsAndPatterns;
  }

  *keys(): Generator<string> {
    for (const { keys } of this.groups.values()) yield* keys;
  }

  readonly has = (key: string): boolean => this.groups.get(groupOf(key))?.keys.has(key) === true;

  /** Returns whether it is new. The caller has made sure that it fits into the budget. */
  add(key: string): boolean {
    const id = groupOf(key);
    const group = this.groups.get(id) ?? { keys: new TextSet(), place: '' };
    if (group.keys.has(key)) return false;
    this.groups.set(id, group);
    group.keys.add(key);
    this.#count(id, key, group.keys.size === 1, 1);
    this.nameLengthMax = Math.max(this.nameLengthMax, key.length - KIND_LENGTH);
    return true;
  }

  /** Returns whether it was there. */
  delete(key: string): boolean {
    const id = groupOf(key);
    const keys = this.groups.get(id)?.keys;
    if (!keys?.delete(key)) return false;
    if (keys.size === 0) this.groups.delete(id);
    this.#count(id, key, keys.size === 0, -1);
    return true;
  }

  clear(): void {
    this.groups.clear();
    this.#memory.release(this.#heldBytes);
    this.#heldBytes = 0;
    this.#channelsAndPatterns = 0;
    this.#shardChannels = 0;
  }

  #count(id: number, key: string, isOnlyKey: boolean, change: 1 | -1): void {
    if (id >= 0) this.#shardChannels += change;
    else this.#channelsAndPatterns += change;
    const bytes = costOfName(key.length - KIND_LENGTH) + (isOnlyKey ? GROUP_BYTES : 0);
    this.#heldBytes += change * bytes;
    if (change > 0) this.#memory.hold(bytes);
    else this.#memory.release(bytes);
  }
}
