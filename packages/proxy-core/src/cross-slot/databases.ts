// Databases 1 to 15 on a cluster that has only database 0: their keys get a prefix, such as `__db1__:`.
//
// A cache in database 1 and a job queue in database 0 must not share their keys, or clearing the cache would delete the jobs. The prefix
// has no braces, so hash tags work as before.

import { CommandFlag } from '@slotmesh/command-table';
import { sortPatternsOf } from '@slotmesh/command-table/internal';
import { type Arguments, latin1 } from '@slotmesh/resp';
import { ASK_SERVER, SEVERAL_SLOTS, type SlotFinder } from '@slotmesh/router';
import { argumentsOf, sizeOf, wordAt } from '../protocol/arguments.ts';
import { eachElement, isString, stringIn, stringReply } from '../protocol/merge-replies.ts';
import { ByteBuffer } from '../runtime/byte-buffer.ts';
import { concatBytes, latin1Bytes, startsWith } from '../runtime/bytes.ts';
import type { Task } from '../runtime/task.ts';
import { withPrefixHint } from '../settings/option-hint.ts';
import { LOCK_PREFIX } from './cluster-lock.ts';

export const DATABASE_COUNT = 16;

const PREFIXES: readonly string[] = Array.from({ length: DATABASE_COUNT }, (_, database) =>
  database === 0 ? '' : `__db${database}__:`,
);
const STAR = 0x2a;
const MINUS = 0x2d;
const PERCENT = 0x25;
const UNDERSCORE = 0x5f;
const LF = 0x0a;
const MATCH_ALL: Arguments = argumentsOf(['MATCH', '*'].map(latin1Bytes));

/** Channels belong to no database, although they have slots. */
const CHANNEL_COMMANDS = new Set(['spublish', 'ssubscribe', 'sunsubscribe']);
/** The first element of their reply is a key. */
const POPS = /^(b[lr]pop|bzpop(min|max)|b?[lz]mpop)$/;
/** Their reply has a key for each stream. */
const STREAM_READS = /^xread(group)?$/;

/** What the keys of a database begin with. */
export function prefixOf(database: number): string {
  return PREFIXES[database];
}

/** The database to which a stored key belongs. */
export function databaseOfKey(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  if (bytes[start] !== UNDERSCORE) return 0;
  const key = bytes.subarray(start, end);
  return PREFIXES.findLastIndex((one) => startsWith(key, one));
}

/** The command with the prefix on its keys and patterns, or the error if the proxy cannot find them. Uses the finder. */
export function inDatabase(
  database: number,
  args: Arguments,
  finder: SlotFinder,
): Arguments | string {
  const slot = finder.find(args);
  const name = finder.command?.fullName ?? '';
  if (slot === ASK_SERVER || name === 'randomkey') {
    return 'ERR through the proxy this command works in database 0 only';
  }
  if (CHANNEL_COMMANDS.has(name)) return args;
  if ((name === 'scan' || name === 'clusterscan') && args.count >= 2) return scanIn(database, args);
  const isPrefixed = new Uint8Array(args.count);
  for (const at of finder.keys.positions.subarray(0, finder.keys.count)) isPrefixed[at] = 1;
  for (const at of sortPatternsOf(name, args)) isPrefixed[at] = 1;
  if (name === 'keys' && args.count === 2) isPrefixed[1] = 1;
  const prefixed = new PrefixedArguments(database, args, args.count);
  for (let i = 0; i < args.count; i++) prefixed.add(args, i, isPrefixed[i] === 1);
  const result = prefixed.finish();
  const isScript = ((finder.command?.flags ?? 0) & CommandFlag.script) !== 0;
  if (!isScript || slot < 0 || finder.find(result) !== SEVERAL_SLOTS) return result;
  return withPrefixHint('CROSSSLOT Each key of this script needs the hash tag');
}

/** Gives SCAN a pattern for the database, and the prefix to the client's own. The last MATCH counts. */
function scanIn(database: number, args: Arguments): Arguments {
  const prefixed = new PrefixedArguments(database, args, args.count + 2);
  for (const i of [0, 1]) prefixed.add(args, i, false);
  for (const i of [0, 1]) prefixed.add(MATCH_ALL, i, i === 1);
  for (let i = 2; i < args.count; i++) {
    prefixed.add(args, i, i % 2 === 1 && wordAt(args, i - 1) === 'match');
  }
  return prefixed.finish();
}

/** Builds a command of `count` arguments without an object for each. */
class PrefixedArguments {
  readonly #prefix: string;
  readonly #bytes: ByteBuffer;
  readonly #starts: Int32Array;
  readonly #ends: Int32Array;
  #count = 0;

  constructor(database: number, original: Arguments, count: number) {
    this.#prefix = PREFIXES[database];
    this.#bytes = new ByteBuffer(sizeOf(original) + count * this.#prefix.length);
    this.#starts = new Int32Array(count);
    this.#ends = new Int32Array(count);
  }

  add({ buffer, starts, ends }: Arguments, i: number, isPrefixed: boolean): void {
    this.#starts[this.#count] = this.#bytes.length;
    if (isPrefixed) this.#bytes.addText(this.#prefix);
    this.#bytes.add(buffer, starts[i], ends[i]);
    this.#ends[this.#count++] = this.#bytes.length;
  }

  finish(): Arguments {
    return {
      count: this.#count,
      buffer: this.#bytes.view(),
      starts: this.#starts,
      ends: this.#ends,
    };
  }
}

/** The error for a command whose reply would show the prefix inside that of EXEC, or null. */
export function problemInTransaction(database: number, name: string): string | null {
  if (database === 0 || !(POPS.test(name) || STREAM_READS.test(name))) return null;
  return `ERR through the proxy ${name.toUpperCase()} works in a transaction in database 0 only`;
}

/** Runs a command, and removes the prefix from the keys in its reply. */
export function* withPlainKeys(
  database: number,
  name: string,
  running: Task<Uint8Array>,
): Task<Uint8Array> {
  const reply = yield* running;
  if (database === 0) return reply;
  const plain = (key: Uint8Array) => stringReply(stringIn(key).subarray(PREFIXES[database].length));
  const plainFirst = (pair: Uint8Array) =>
    mapElements(pair, (one, i) => (i === 0 ? plain(one) : one));
  if (POPS.test(name)) return plainFirst(reply);
  if (!STREAM_READS.test(name)) return reply;
  // RESP3 has a map, RESP2 an array of pairs.
  return mapElements(reply, (one) =>
    isString(one) ? plain(one) : reply[0] === STAR ? plainFirst(one) : one,
  );
}

/** Errors and nulls stay as they are. */
function mapElements(
  reply: Uint8Array,
  change: (element: Uint8Array, index: number) => Uint8Array,
): Uint8Array {
  if ((reply[0] !== STAR && reply[0] !== PERCENT) || reply[1] === MINUS) return reply;
  const changed = new ByteBuffer(reply.length);
  changed.add(reply, 0, reply.indexOf(LF) + 1);
  let index = 0;
  for (const element of eachElement(reply)) changed.add(change(element, index++));
  return changed.view();
}

/** A null `database` is one of the nodes' own, where only the proxy's locks are hidden. */
export function isVisible(database: number | null, key: Uint8Array): boolean {
  return (database === null || databaseOfKey(key) === database) && !startsWith(key, LOCK_PREFIX);
}

/** The name under which clients know a stored key, with one character per byte. Null for the proxy's locks. */
export function plainNameOf(key: Uint8Array, isEmulated: boolean): string | null {
  if (!isVisible(null, key)) return null;
  return latin1(key, isEmulated ? PREFIXES[databaseOfKey(key)].length : 0, key.length);
}

export function* keysOfDatabase(database: number | null, array: Uint8Array): Generator<Uint8Array> {
  for (const element of eachElement(array)) {
    const key = stringIn(element);
    if (isVisible(database, key)) yield key;
  }
}

/** The reply to KEYS as a client of the database sees it. */
export function visibleKeys(database: number | null, reply: Uint8Array): Uint8Array {
  if (reply[0] !== STAR) return reply;
  const keys = new ByteBuffer();
  let count = 0;
  for (const key of keysOfDatabase(database, reply)) {
    keys.addString(key, PREFIXES[database ?? 0].length);
    count++;
  }
  return concatBytes([latin1Bytes(`*${count}\r\n`), keys.view()]);
}

/** The same for SCAN. */
export function visibleScan(database: number | null, reply: Uint8Array): Uint8Array {
  return mapElements(reply, (one, i) => (i === 0 ? one : visibleKeys(database, one)));
}
