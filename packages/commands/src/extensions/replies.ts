// Hot path: writes what a handler returns; bench in apps/node/bench/bloom.bench.ts.

import type { CommandError, Reply, TypedReply } from '@slotmesh/extension';
import type { ReplyWriter } from '@slotmesh/resp';
import { isBytes } from './blob-value.ts';

/** Not `instanceof`: an extension has its own copy of the class. */
export function isCommandError(value: unknown): value is CommandError {
  return typeof value === 'object' && (value as CommandError | null)?.code === 'COMMAND_ERROR';
}

/** @throws TypeError for what is no reply; a part may have been written by then */
export function writeReply(out: ReplyWriter, value: Reply): void {
  if (typeof value === 'boolean') out.boolean(value);
  else if (typeof value === 'number' && !Number.isSafeInteger(value)) out.double(value);
  else if (typeof value === 'number' || typeof value === 'bigint') out.integer(value);
  else if (typeof value === 'string') out.text(value);
  else if (value === null) out.null();
  else if (isBytes(value)) out.bulk(value);
  else if (Array.isArray(value)) writeArray(out, value.length, value);
  else if (isCommandError(value)) out.error(value.message);
  else writeObject(out, value as TypedReply);
}

function writeObject(out: ReplyWriter, value: TypedReply): void {
  if (!isTyped(value)) writeMap(out, value);
  else if (value.kind === 'status') out.simple(value.text);
  else if (value.kind === 'double') out.double(value.value);
  else writeArray(out, value.length, value.items);
}

/** An object with other members is data, whatever its `kind`. */
function isTyped(value: TypedReply): boolean {
  if (value?.kind === 'status') return 'text' in value && Object.keys(value).length === 2;
  if (value?.kind === 'double') return 'value' in value && Object.keys(value).length === 2;
  if (value?.kind !== 'array') return false;
  return 'length' in value && 'items' in value && Object.keys(value).length === 3;
}

function writeArray(out: ReplyWriter, length: number, items: Iterable<Reply>): void {
  out.array(length);
  let count = 0;
  for (const item of items) {
    if (++count > length) break;
    writeReply(out, item);
  }
  if (count !== length)
    throw new TypeError(`an array does not have the ${length} items that it announces`);
}

function writeRecord(out: ReplyWriter, record: Readonly<Record<string, Reply | undefined>>): void {
  const names = Object.keys(record).filter((name) => record[name] !== undefined);
  out.map(names.length);
  for (const name of names) {
    out.text(name);
    writeReply(out, record[name]!);
  }
}

/** Test runners give an extension another `Object` than the server has. */
function isPlain(value: unknown): value is Record<string, Reply> {
  if (typeof value !== 'object') return false;
  const prototype = Object.getPrototypeOf(value);
  return (
    prototype === Object.prototype ||
    prototype === null ||
    Object.getPrototypeOf(prototype) === null
  );
}

function writeMap(out: ReplyWriter, value: unknown): void {
  if (isPlain(value)) {
    writeRecord(out, value);
    return;
  }
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  // An async handler fails when it uses a key after its call. That must not end the process as an unhandled rejection.
  if (kind === 'Promise') (value as { catch(ignore: () => void): void }).catch(() => undefined);
  if (kind !== 'Map')
    throw new TypeError(
      `a handler cannot return a value of the type ${kind === 'Object' ? value?.constructor.name : kind}`,
    );
  const map = value as ReadonlyMap<Reply, Reply>;
  out.map(map.size);
  for (const [key, item] of map) {
    writeReply(out, key);
    writeReply(out, item);
  }
}
