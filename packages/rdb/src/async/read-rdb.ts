// An RDB file for programs that want its keys and values, and nothing of its format.

import type { RdbEntry } from '../events.ts';
import { NO_EXPIRY } from '../format.ts';
import { RdbReader } from '../reader.ts';
import type { RdbTime, RdbValue } from '../value.ts';

/** A key with its value. `T` is the type of strings. */
export type RdbKey<T = string> = {
  readonly database: number;
  readonly key: T;
  /** Unix milliseconds; null if the key does not expire. */
  readonly expiresAtMs: RdbTime | null;
} & RdbPlainValue<T>;

/** A value by its type, as Redis names it. `T` is the type of strings. */
export type RdbPlainValue<T = string> =
  | { readonly type: 'string'; readonly value: T }
  | { readonly type: 'list'; readonly value: T[] }
  | { readonly type: 'set'; readonly value: Set<T> }
  /** The score of each member. */
  | { readonly type: 'zset'; readonly value: Map<T, number> }
  | { readonly type: 'hash'; readonly value: Map<T, T> }
  /** The entries. Fields are pairs, because an entry may have a field twice. */
  | { readonly type: 'stream'; readonly value: { id: string; fields: [T, T][] }[] }
  /** The value of a module, in the format of RDB files. */
  | { readonly type: 'module'; readonly value: Uint8Array };

/**
 * Reads the keys of a file in its order, from its bytes or from a stream: `readRdb(createReadStream('dump.rdb'))`. Strings are decoded as UTF-8, or by `decode`. Its argument
 * is only valid during the call, so copy what you keep: `readRdb(file, (bytes) => new Uint8Array(bytes))`.
 *
 * The default decoding loses nothing. In a string that is not UTF-8, the bytes 0x80 to 0xff become the lone surrogates U+DC80 to U+DCFF, so
 * `Buffer.from(text, text.isWellFormed() ? 'utf8' : 'latin1')` gives the bytes back.
 * @throws RdbError if the input is not a whole and valid RDB file
 */
export function readRdb(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array,
): AsyncGenerator<RdbKey, void, undefined>;
export function readRdb<T>(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array,
  decode: (bytes: Uint8Array) => T,
): AsyncGenerator<RdbKey<T>, void, undefined>;
export async function* readRdb(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array,
  decode: (bytes: Uint8Array) => unknown = decodeText,
): AsyncGenerator<RdbKey<unknown>, void, undefined> {
  const reader = new RdbReader({ readsNewer: true });
  for await (const chunk of ArrayBuffer.isView(chunks) ? [chunks] : chunks) {
    reader.push(chunk);
    for (let event = reader.next(); event !== null; event = reader.next()) {
      if (event.kind === 'entry') yield keyOf(event, decode);
    }
    if (reader.isDone) return;
  }
  reader.end();
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** Added to a byte, it gives a lone surrogate, which valid UTF-8 never decodes to. */
const ESCAPE = 0xdc00;
/** Far below the number of arguments that a call may have. */
const PIECE_BYTES = 8192;

function decodeText(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch {
    return escapeBytes(bytes);
  }
}

function escapeBytes(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    const units = new Uint16Array(bytes.subarray(at, at + PIECE_BYTES));
    text += String.fromCharCode(...units.map((byte) => (byte < 0x80 ? byte : ESCAPE + byte)));
  }
  return text;
}

function keyOf<T>(entry: RdbEntry, decode: (bytes: Uint8Array) => T): RdbKey<T> {
  const { database, keyBytes, keyStart, keyEnd, expireAtMs, value } = entry;
  return {
    database,
    key: decode(keyBytes.subarray(keyStart, keyEnd)),
    expiresAtMs: expireAtMs === NO_EXPIRY ? null : expireAtMs,
    ...plainValue(value, decode),
  };
}

function plainValue<T>(value: RdbValue, decode: (bytes: Uint8Array) => T): RdbPlainValue<T> {
  switch (value.type) {
    case 'string':
      return { type: 'string', value: decode(value.bytes.subarray(value.start, value.end)) };
    case 'list':
      return { type: 'list', value: value.elements.map((element) => decode(element)) };
    case 'set':
      return { type: 'set', value: new Set(value.members.map((member) => decode(member))) };
    case 'zset': {
      const { members, scores } = value;
      return { type: 'zset', value: new Map(members.map((one, i) => [decode(one), scores[i]])) };
    }
    case 'hash': {
      const { fields, values } = value;
      return {
        type: 'hash',
        value: new Map(fields.map((field, i) => [decode(field), decode(values[i])])),
      };
    }
    case 'stream':
      return {
        type: 'stream',
        value: value.entries.map(({ id, fields }) => ({
          id: `${id.ms}-${id.sequence}`,
          fields: pairsOf(fields.map((field) => decode(field))),
        })),
      };
    case 'module':
      return { type: 'module', value: value.bytes.slice(value.start, value.end) };
  }
}

function pairsOf<T>(items: readonly T[]): [T, T][] {
  const pairs: [T, T][] = [];
  for (let i = 0; i < items.length; i += 2) pairs.push([items[i], items[i + 1]]);
  return pairs;
}
