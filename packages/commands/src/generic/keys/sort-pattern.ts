// The patterns of SORT behind BY and GET: `weight_*` names a key for each element, `user_*->name` a field of a hash, and `#` is the element.

import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { ValueKind, writeBytes } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import type { CommandContext } from '../../engine/context.ts';
import { KeyEventClass } from '../../services/notifications/key-events.ts';
import { starOf } from './sort-options.ts';

const HASH_SIGN = 0x23;
const MINUS = 0x2d;
const GREATER = 0x3e;
const NO_BYTES: Uint8Array = new Uint8Array(0);
/** Keys that fit are put together in this buffer. */
const KEY: Uint8Array = new Uint8Array(1024);

export class KeyPattern {
  /** What {@link find} has found is `bytes[start, end)`, until the next lookup. */
  bytes: Uint8Array = NO_BYTES;
  start = 0;
  end = 0;

  readonly #context: CommandContext;
  readonly #isElement: boolean;
  /** What stands before the `*` and behind it. Null: the pattern has none, and finds nothing. */
  readonly #prefix: Uint8Array | null;
  readonly #suffix: Uint8Array;
  /** The field of a hash. Null: the keys hold strings. */
  readonly #field: Uint8Array | null;

  constructor(context: CommandContext, args: Arguments, i: number) {
    const { buffer, starts, ends } = args;
    const [start, end] = [starts[i], ends[i]];
    const star = starOf(args, i);
    this.#context = context;
    this.#isElement = buffer[start] === HASH_SIGN && (end === start + 1 || buffer[start + 1] === 0);
    this.#prefix = star < 0 ? null : buffer.slice(start, star);
    const arrow = star < 0 ? -1 : arrowAt(buffer, star + 1, end);
    this.#suffix = star < 0 ? NO_BYTES : buffer.slice(star + 1, arrow < 0 ? end : arrow);
    this.#field = arrow < 0 ? null : buffer.slice(arrow + 2, end);
  }

  /** Looks up what belongs to the element `bytes[start, end)`. */
  find(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.#isElement) return this.#show(bytes, start, end);
    const prefix = this.#prefix;
    if (prefix === null) return false;
    const suffix = this.#suffix;
    const length = prefix.length + end - start + suffix.length;
    const key = length <= KEY.length ? KEY : new Uint8Array(length);
    writeBytes(key, 0, prefix, 0, prefix.length);
    writeBytes(key, prefix.length, bytes, start, end);
    writeBytes(key, length - suffix.length, suffix, 0, suffix.length);
    return this.#read(key, length);
  }

  #read(key: Uint8Array, length: number): boolean {
    const { database, server, session, nowMs } = this.#context;
    if (server.mayFollowPattern?.(key, length) === false) return false;
    const { stats, keyEvents } = server;
    const slot = server.ports.cluster === null ? 0 : keySlotOfRange(key, 0, length);
    if (!database.find(slot, key, 0, length, nowMs)) {
      stats.keyspaceMisses++;
      keyEvents.publish(session.database, key, 0, length, KeyEventClass.missed, 'keymiss');
      return false;
    }
    stats.keyspaceHits++;
    const { foundKind, foundBytes, foundStart, foundEnd, foundCell } = database;
    const field = this.#field;
    if (field === null) {
      return foundKind === ValueKind.string && this.#show(foundBytes, foundStart, foundEnd);
    }
    if (foundKind !== ValueKind.hash) return false;
    const { hashes } = server.keyspace.collections;
    hashes.open(foundCell, server.keyspace.expiredKeys === 'keep' ? 0 : nowMs);
    if (!hashes.find(field, 0, field.length)) return false;
    return this.#show(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
  }

  #show(bytes: Uint8Array, start: number, end: number): true {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    return true;
  }
}

/** Where `->` stands with something behind it. -1 if it does not. */
function arrowAt(bytes: Uint8Array, from: number, end: number): number {
  for (let at = from; at + 2 < end && bytes[at] !== 0; at++) {
    if (bytes[at] === MINUS && bytes[at + 1] === GREATER) return bytes[at + 2] === 0 ? -1 : at;
  }
  return -1;
}
