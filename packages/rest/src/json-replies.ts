// Hot path: per reply. Writes replies as JSON, and messages as server-sent events.

import { type ByteWriter, utf8 } from './byte-writer.ts';
import { upstashError } from './command-rules.ts';
import { ARRAY, BULK, ERROR, INTEGER, type RespValues, STATUS } from './resp-values.ts';

const BASE64 = utf8('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/');
const LF = 0x0a;
const CR = 0x0d;
const PADDING = 0x3d;
/** Longer text is checked in pieces, because the check needs the heap. */
const PIECE_BYTES = 64 * 1024;
/** How a string of JSON has each ASCII character. */
const IN_JSON = Array.from({ length: 0x80 }, (_, byte) =>
  JSON.stringify(String.fromCharCode(byte)).slice(1, -1),
);

/** Writes `{"result": …}` or `{"error": …}` for the reply at `at`. */
export function writeResult(
  out: ByteWriter,
  replies: RespValues,
  at: number,
  isBase64: boolean,
): void {
  const { bytes } = replies;
  const isError = bytes[at] === ERROR;
  // Clients decode every other string, also an OK inside an array.
  const isOk =
    bytes[at] === STATUS &&
    bytes[at + 1] === 0x4f &&
    bytes[at + 2] === 0x4b &&
    bytes[at + 3] === 0x0d;
  out.ascii(isError ? '{"error":' : '{"result":');
  if (bytes[at] === ARRAY) writeArray(out, replies, at, isBase64);
  else if (isError) out.append(utf8(JSON.stringify(upstashError(replies.textAt(at)))));
  else writeSingle(out, replies, at, isBase64 && !isOk);
  out.ascii('}');
}

/** Without recursion, because a script can return thousands of nested arrays. */
function writeArray(out: ByteWriter, replies: RespValues, start: number, isBase64: boolean): void {
  const missing: number[] = [];
  for (let at = start; ; at = replies.next(at)) {
    const count = replies.countAt(at);
    if (count > 0) {
      out.ascii('[');
      missing.push(count);
      continue;
    }
    writeSingle(out, replies, at, isBase64);
    while (missing.length > 0 && --missing[missing.length - 1] === 0) {
      missing.pop();
      out.ascii(']');
    }
    if (missing.length === 0) return;
    out.ascii(',');
  }
}

function writeSingle(out: ByteWriter, replies: RespValues, at: number, isBase64: boolean): void {
  const { bytes } = replies;
  const type = bytes[at];
  const size = type === BULK || type === ARRAY ? replies.sizeAt(at) : 0;
  const lineEnd = replies.lineEnd(at);
  const start = type === BULK ? lineEnd : at + 1;
  const end = type === BULK ? lineEnd + size : lineEnd - 2;
  if (size < 0) out.ascii('null');
  else if (type === ARRAY) out.ascii('[]');
  else if (type === INTEGER) out.append(bytes, start, end);
  else {
    out.ascii('"');
    if (isBase64) writeBase64(out, bytes, start, end);
    else writeText(out, bytes, start, end);
    out.ascii('"');
  }
}

function writeBase64(out: ByteWriter, from: Uint8Array, start: number, end: number): void {
  const bytes = out.reserve(4 * Math.ceil((end - start) / 3));
  let to = out.length;
  for (let i = start; i < end; i += 3) {
    const left = end - i;
    const bits = (from[i] << 16) | (left > 1 ? from[i + 1] << 8 : 0) | (left > 2 ? from[i + 2] : 0);
    bytes[to++] = BASE64[bits >> 18];
    bytes[to++] = BASE64[(bits >> 12) & 63];
    bytes[to++] = left > 1 ? BASE64[(bits >> 6) & 63] : PADDING;
    bytes[to++] = left > 2 ? BASE64[bits & 63] : PADDING;
  }
  out.length = to;
}

function writeText(out: ByteWriter, from: Uint8Array, start: number, end: number): void {
  let bytes = out.reserve(end - start);
  let to = out.length;
  let at = start;
  for (; at < end; at++) {
    const byte = from[at];
    if (byte >= 0x80) break;
    if (byte >= 0x20 && byte !== 0x22 && byte !== 0x5c) {
      bytes[to++] = byte;
      continue;
    }
    out.length = to;
    out.ascii(IN_JSON[byte]);
    bytes = out.reserve(end - at);
    to = out.length;
  }
  out.length = to;
  if (at < end) writeUnicode(out, from.subarray(at, end));
}

/** Bytes that are not UTF-8 become U+FFFD. */
function writeUnicode(out: ByteWriter, from: Uint8Array): void {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  for (let at = 0; at < from.length; at += PIECE_BYTES) {
    const end = at + PIECE_BYTES;
    const text = decoder.decode(from.subarray(at, end), { stream: end < from.length });
    out.append(utf8(JSON.stringify(text).slice(1, -1)));
  }
}

/**
 * Writes a message, a confirmation or a line of MONITOR. Line breaks are escaped: they would cut the event, or forge another.
 * If the reader `decodesJson`, a payload with a line break becomes a string of JSON, and so arrives as it was published.
 */
export function writeEvent(
  out: ByteWriter,
  replies: RespValues,
  at: number,
  decodesJson: boolean,
): void {
  const fields = replies.bytes[at] === ARRAY ? replies.elementsAt(at) : [at];
  for (const field of fields) {
    out.ascii(field === fields[0] ? 'data: ' : ',');
    const bytes = replies.contentAt(field);
    if (!bytes.includes(LF) && !bytes.includes(CR)) out.append(bytes);
    else if (decodesJson && field === fields.at(-1)) writeSingle(out, replies, field, false);
    else {
      for (const [i, byte] of bytes.entries()) {
        if (byte === LF || byte === CR) out.ascii(IN_JSON[byte]);
        else out.append(bytes, i, i + 1);
      }
    }
  }
  out.ascii('\n\n');
}
