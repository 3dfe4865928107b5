// Encodes a JavaScript value as a reply: the reverse of ReplyDecoder.

import { DEFAULT_REPLY_LIMITS } from './limits.ts';
import { ProtocolError } from './protocol-error.ts';
import { recognizeCopies } from './recognize-copies.ts';
import { Push, ReplyError, VerbatimText } from './reply.ts';
import { ReplyWriter } from './reply-writer.ts';

/** Makes {@link encodeReply} write a status such as `+OK` instead of a bulk string. */
export class SimpleString {
  static {
    recognizeCopies(SimpleString, 'SimpleString');
  }

  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/**
 * Encodes a value as one whole reply. It takes every value that a decoder returns, and these:
 *
 * | value | reply |
 * |---|---|
 * | undefined | null |
 * | {@link SimpleString} | a status |
 * | a plain object | a map |
 * | an `Error` that is not a {@link ReplyError} | an error with the code `ERR` |
 *
 * A string becomes a bulk string. A number becomes an integer if it is a safe integer, and otherwise a double.
 * @throws TypeError for any other value, such as a Date or a Promise
 * @throws RangeError if the value is nested too deep for a decoder, or contains itself
 */
export function encodeReply(value: unknown, protocol: 2 | 3 = 2): Uint8Array {
  const writer = new ReplyWriter(protocol);
  writeValue(writer, value, 0);
  return writer.read((bytes, start, end) => bytes.subarray(start, end));
}

function writeValue(writer: ReplyWriter, value: unknown, depth: number): void {
  const { depthMax } = DEFAULT_REPLY_LIMITS;
  if (depth > depthMax) {
    throw new RangeError(`a reply must not contain itself, or be nested deeper than ${depthMax}`);
  }
  if (value === null || value === undefined) writer.null();
  else if (typeof value === 'string') writer.text(value);
  else if (typeof value === 'boolean') writer.boolean(value);
  else if (typeof value === 'number' || typeof value === 'bigint') writeNumber(writer, value);
  else if (Array.isArray(value)) {
    writer.array(value.length);
    for (const element of value) writeValue(writer, element, depth + 1);
  } else if (ArrayBuffer.isView(value) && kindOf(value) === 'Uint8Array')
    writer.bulk(value as Uint8Array);
  else if (value instanceof SimpleString) writer.simple(value.text);
  else if (value instanceof VerbatimText) writer.verbatim(value.format, value.text);
  else if (value instanceof ReplyError) writer.error(value.message);
  else if (value instanceof ProtocolError) writer.protocolError(value);
  else if (value instanceof Error || kindOf(value) === 'Error') {
    writer.error(`ERR ${(value as Error).message.replace(/^ERR /, '')}`);
  } else {
    for (const element of beginAggregate(writer, value)) writeValue(writer, element, depth + 1);
  }
}

function writeNumber(writer: ReplyWriter, value: number | bigint): void {
  if (typeof value === 'bigint') {
    if (BigInt.asIntN(64, value) === value) writer.integer(value);
    else writer.bigNumber(value);
  } else if (Number.isSafeInteger(value)) writer.integer(value);
  else writer.double(value);
}

/** Writes the first line of an aggregate, and returns the elements that must follow. */
function beginAggregate(writer: ReplyWriter, value: object): Iterable<unknown> {
  if (value instanceof Push) {
    writer.push(value.items.length);
    return value.items;
  }
  const kind = kindOf(value);
  if (kind === 'Set') {
    const members = value as Set<unknown>;
    writer.set(members.size);
    return members;
  }
  if (kind !== 'Map' && kind !== 'Object')
    throw new TypeError(`RESP has no reply for a value of type ${kind}`);
  const entries = kind === 'Map' ? [...(value as Map<unknown, unknown>)] : Object.entries(value);
  writer.map(entries.length);
  return entries.flat();
}

/** The name of a built-in type. `instanceof` would fail in test runners and iframes, which have their own built-ins. */
function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}
