// Hot path: the reply of a command as a handler gets it; bench in apps/node/bench/leaderboard.bench.ts. The bytes are RESP3 of this
// server, so they are not checked.

import { copyBytes } from '@slotmesh/arena';
import { CommandError, type Reply } from '@slotmesh/extension';
import { latin1 } from '../bytes/bytes.ts';
import { parseDouble } from '../bytes/doubles.ts';
import { utf8Text } from './utf8.ts';

const CR = 0x0d;
const MINUS = 0x2d;
const ZERO = 0x30;
const TRUE = 0x74;
const NO_BYTES: Uint8Array = new Uint8Array(0);
/** Estimates of the JavaScript heap that an item takes beside its content. */
const ITEM_BYTES = { text: 48, binary: 200 };

export class InnerReplies {
  /** Bulk strings stay bytes. */
  isBinary = false;
  readonly #requireHeap: (bytes: number) => void;
  #heapBytes = 0;
  #bytes = NO_BYTES;
  #at = 0;

  /** `requireHeap` throws if the heap has no room for this many bytes. */
  constructor(requireHeap: (bytes: number) => void) {
    this.#requireHeap = requireHeap;
  }

  readonly read = (bytes: Uint8Array, start: number): Reply => {
    this.#bytes = bytes;
    this.#at = start;
    this.#heapBytes = 0;
    try {
      return this.#next();
    } finally {
      this.#bytes = NO_BYTES;
    }
  };

  #next(): Reply {
    const bytes = this.#bytes;
    const start = this.#at + 1;
    let end = start;
    while (bytes[end] !== CR) end++;
    this.#at = end + 2;
    switch (bytes[start - 1]) {
      case 0x3a: {
        // :
        const value = integerIn(bytes, start, end);
        return Number.isSafeInteger(value) ? value : BigInt(latin1(bytes, start, end));
      }
      case 0x24: // $
        return this.#string(integerIn(bytes, start, end), 0);
      case 0x3d: // =
        return this.#string(integerIn(bytes, start, end), 'txt:'.length);
      case 0x2c: // ,
        return parseDouble(bytes, start, end, false) ?? Number.NaN;
      case 0x2a: // *
      case 0x7e: // ~
        return this.#array(integerIn(bytes, start, end));
      case 0x25: // %
        return this.#map(integerIn(bytes, start, end));
      case 0x2b: // +
        return lineIn(bytes, start, end);
      case MINUS:
        return new CommandError(lineIn(bytes, start, end));
      case 0x5f: // _
        return null;
      case 0x23: // #
        return bytes[start] === TRUE;
      default:
        throw new RangeError('a reply of a command begins with an unknown type');
    }
  }

  #string(length: number, skipped: number): Reply {
    const start = this.#at + skipped;
    const end = this.#at + length;
    this.#at = end + 2;
    if (this.isBinary) return copyBytes(this.#bytes, start, end);
    this.#countHeap(2 * length);
    const text = utf8Text(this.#bytes, start, end);
    if (text !== null) return text;
    throw new CommandError(
      'ERR a stored string is not valid UTF-8: the handler needs executeBinary',
    );
  }

  #array(length: number): Reply[] {
    this.#countItems(length);
    const items: Reply[] = [];
    while (items.length < length) items.push(this.#next());
    return items;
  }

  #map(size: number): Map<Reply, Reply> {
    this.#countItems(2 * size);
    const map = new Map<Reply, Reply>();
    for (let i = 0; i < size; i++) map.set(this.#next(), this.#next());
    return map;
  }

  #countItems(count: number): void {
    this.#countHeap(count * (this.isBinary ? ITEM_BYTES.binary : ITEM_BYTES.text));
  }

  #countHeap(bytes: number): void {
    this.#heapBytes += bytes;
    this.#requireHeap(this.#heapBytes);
  }
}

/** Exact if the result is a safe integer. */
function integerIn(bytes: Uint8Array, start: number, end: number): number {
  const isNegative = bytes[start] === MINUS;
  let value = 0;
  for (let at = isNegative ? start + 1 : start; at < end; at++)
    value = value * 10 + (bytes[at] - ZERO);
  return isNegative ? -value : value;
}

function lineIn(bytes: Uint8Array, start: number, end: number): string {
  return utf8Text(bytes, start, end) ?? latin1(bytes, start, end);
}
