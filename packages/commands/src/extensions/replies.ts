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
  if (value?.kind === 'status') out.simple(value.text);
  else if (value?.kind === 'double') out.double(value.value);
  else if (value?.kind === 'array') writeArray(out, value.length, value.items);
  else writeMap(out, value);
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

function writeMap(out: ReplyWriter, value: unknown): void {
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  // An async handler fails when it uses a key after its call. That must not end the process as an unhandled rejection.
  if (kind === 'Promise') (value as { catch(ignore: () => void): void }).catch(() => undefined);
  if (kind !== 'Map') throw new TypeError(`a handler cannot return a value of the type ${kind}`);
  const map = value as ReadonlyMap<Reply, Reply>;
  out.map(map.size);
  for (const [key, item] of map) {
    writeReply(out, key);
    writeReply(out, item);
  }
}
