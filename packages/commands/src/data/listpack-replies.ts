// Hot path: writes replies from the elements stored in a listpack; benchmark in apps/node/bench/all-commands.

import { Listpack } from '@slotmesh/collections';
import type { ReplyWriter } from '@slotmesh/resp';

const CR = 0x0d;
const LF = 0x0a;
const DOLLAR = 0x24;
const ZERO = 0x30;
/** CR and LF in one write. */
const LINE_END = 0x0a0d;
/** Longer elements are written one by one. */
const LENGTH_MAX = 99;
/** `$99`, the element, two line ends, and the rest of a word. */
const REPLY_BYTES_MAX: number = 3 + LENGTH_MAX + 4 + 4;

/** The first four characters of `$`, a length and a line end, in one word, by the length. Of two digits the LF is missing. */
const HEADS: Int32Array = Int32Array.from({ length: LENGTH_MAX + 1 }, (_, length) => {
  const digits =
    length < 10
      ? [ZERO + length, CR, LF]
      : [ZERO + Math.floor(length / 10), ZERO + (length % 10), CR];
  return DOLLAR | (digits[0] << 8) | (digits[1] << 16) | (digits[2] << 24);
});

/** Replies are collected here, because the writer takes many of them faster at once. */
const collected = new Uint8Array(8192);
const collectedView = new DataView(collected.buffer);
const listpack = new Listpack();

/** Writes `count` bulk strings: the elements from `bytes[start]` on, which are encoded as in a listpack. */
export function replyWithRun(
  reply: ReplyWriter,
  bytes: Uint8Array,
  start: number,
  count: number,
): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  // Whole words are copied, so that up to three bytes behind an element are read.
  const wordsEnd = bytes.length - 3;
  let at = start;
  let to = 0;
  for (let left = count; left > 0; left--) {
    const first = bytes[at];
    // The first byte of a string of up to 63 bytes is its length, with the highest bit. One byte follows such a string.
    const isShort = first >= 0x80 && first < 0xc0;
    let length = first & 0x3f;
    let from = at + 1;
    if (isShort) at = from + length + 1;
    else {
      at = listpack.read(bytes, at);
      from = listpack.start;
      length = listpack.end - from;
    }
    if (to + REPLY_BYTES_MAX > collected.length || length > LENGTH_MAX) {
      reply.raw(collected.subarray(0, to));
      to = 0;
      if (length > LENGTH_MAX) {
        reply.bulk(listpack.bytes, from, from + length);
        continue;
      }
    }
    collectedView.setInt32(to, HEADS[length], true);
    to += 4;
    if (length >= 10) collected[to++] = LF;
    const end = to + length;
    if (isShort && at < wordsEnd) {
      for (; to < end; to += 4, from += 4) {
        collectedView.setInt32(to, view.getInt32(from, true), true);
      }
    } else {
      const source = isShort ? bytes : listpack.bytes;
      for (; to < end; to++, from++) collected[to] = source[from];
    }
    collectedView.setInt16(end, LINE_END, true);
    to = end + 2;
  }
  if (to > 0) reply.raw(collected.subarray(0, to));
}
