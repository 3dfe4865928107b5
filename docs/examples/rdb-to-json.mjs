// Prints an RDB file of Redis, Valkey or slotmesh as JSON lines, one line for each key:
//
//   node rdb-to-json.mjs dump.rdb      (or - for standard input)
//   {"database":0,"key":"greeting","expiresAtMs":null,"type":"string","value":"hello"}
//
// Bytes that are not UTF-8 become {"base64":"..."}. Hashes and sorted sets are lists of pairs,
// because a field can be such bytes. Consumer groups and the expiry of fields are left out.

import { isUtf8 } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { readRdb } from '@slotmesh/rdb';

function decode(bytes) {
  const buffer = Buffer.from(bytes);
  return isUtf8(buffer) ? buffer.toString() : { base64: buffer.toString('base64') };
}

/** Converts the values that JSON lacks. */
function toJson(_name, value) {
  if (value instanceof Map || value instanceof Set) return [...value];
  if (typeof value === 'bigint' || value === Infinity || value === -Infinity) return String(value);
  return value;
}

async function* toLines(chunks) {
  for await (const entry of readRdb(chunks, decode)) {
    const value = entry.type === 'module' ? decode(entry.value) : entry.value;
    yield `${JSON.stringify({ ...entry, value }, toJson)}\n`;
  }
}

const file = process.argv[2];
if (file === undefined) {
  console.error('Usage: node rdb-to-json.mjs FILE');
  process.exit(2);
}
try {
  await pipeline(file === '-' ? process.stdin : createReadStream(file), toLines, process.stdout);
} catch (error) {
  // EPIPE means that a reader such as `head` has seen enough.
  if (error.code !== 'EPIPE') {
    console.error(`${file}: ${error.message}`);
    process.exitCode = 1;
  }
}
