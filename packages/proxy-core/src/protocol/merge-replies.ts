// Makes one reply of the replies of all nodes. If a node has answered with an error, that is the reply.

import { latin1, type Reply, ReplyDecoder, ReplyWriter } from '@slotmesh/resp';
import { RawReplies } from '@slotmesh/router';
import { ByteBuffer } from '../runtime/byte-buffer.ts';
import { concatBytes, latin1Bytes } from '../runtime/bytes.ts';

const MINUS = 0x2d;
const DOLLAR = 0x24;
const LF = 0x0a;

/** A reply of one node or several. */
export type Replies = readonly Uint8Array[];

/** Makes the reply for the client. */
export type Combine = (replies: Replies) => Uint8Array;

/** The first error among the replies, or null. */
export function errorOf(replies: Replies): Uint8Array | null {
  return replies.find(([type]) => type === MINUS) ?? null;
}

/** For commands that have the same reply on all nodes, such as OK. */
export function sameReply(replies: Replies): Uint8Array {
  return errorOf(replies) ?? replies[0];
}

/** The sum of integers. */
export const sum: Combine = fold((a, b) => a + b);
/** The smallest integer. */
export const smallest: Combine = fold(Math.min);
/** The largest integer. */
export const largest: Combine = fold(Math.max);

/** Combines integers. Arrays of them are combined element by element. */
function fold(combine: (a: number, b: number) => number): Combine {
  const write = (values: readonly Reply[], writer: ReplyWriter): void => {
    const [first] = values;
    if (!Array.isArray(first)) {
      writer.integer(values.map(Number).reduce((a, b) => combine(a, b)));
      return;
    }
    writer.array(first.length);
    for (const i of first.keys())
      write(
        values.map((list) => (list as Reply[])[i]),
        writer,
      );
  };
  return (replies) => merge(replies, write);
}

/** One array with the elements of all arrays. The elements are not decoded. */
export function joinArrays(replies: Replies): Uint8Array {
  const error = errorOf(replies);
  if (error !== null) return error;
  const writer = new ReplyWriter();
  const bodies = replies.map((reply) => reply.subarray(reply.indexOf(LF) + 1));
  const count = replies.reduce((total, reply) => total + lengthOf(reply), 0);
  writer.array(count);
  return concatBytes([writer.take(), ...bodies]);
}

/** The length of an array, or the value of an integer, in the first line of a reply. */
export function lengthOf(reply: Uint8Array): number {
  return Number(latin1(reply, 1, reply.indexOf(LF)));
}

/** Writes a reply that is made of the decoded ones. Strings are bytes. */
export function merge(
  replies: Replies,
  write: (values: readonly Reply[], writer: ReplyWriter) => void,
  protocol: 2 | 3 = 2,
): Uint8Array {
  const error = errorOf(replies);
  if (error !== null) return error;
  const writer = new ReplyWriter(protocol);
  write(replies.map(decodeReply), writer);
  return takeAll(writer);
}

/** Everything in the writer, which returns long output in pieces. */
export function takeAll(writer: ReplyWriter): Uint8Array {
  const first = writer.take();
  if (writer.length === 0) return first;
  const pieces = [first];
  while (writer.length > 0) pieces.push(writer.take());
  return concatBytes(pieces);
}

/** An error as a reply. */
export function errorReply(text: string): Uint8Array {
  const writer = new ReplyWriter();
  writer.error(text);
  return takeAll(writer);
}

/** The reply of EXEC after a change, and of a blocking command after its timeout. */
export function nullArray(protocol: 2 | 3): Uint8Array {
  return latin1Bytes(protocol === 2 ? '*-1\r\n' : '_\r\n');
}

/** The reply for a string that is missing. */
export function nullString(protocol: 2 | 3): Uint8Array {
  const writer = new ReplyWriter(protocol);
  writer.null();
  return writer.take();
}

/** Whether a reply is a bulk string, and not null. */
export function isString(reply: Uint8Array): boolean {
  return reply[0] === DOLLAR && reply[1] !== MINUS;
}

/** The content of a bulk string. */
export function stringIn(reply: Uint8Array): Uint8Array {
  return reply.subarray(reply.indexOf(LF) + 1, -2);
}

/** The opposite of {@link stringIn}. */
export function stringReply(bytes: Uint8Array): Uint8Array {
  return concatBytes([latin1Bytes(`$${bytes.length}\r\n`), bytes, latin1Bytes('\r\n')]);
}

/** The bytes of each element of an array. Only for short arrays, because each view takes heap. */
export function elementsOf(array: Uint8Array): Uint8Array[] {
  return [...eachElement(array)];
}

/** The same, one at a time. */
export function* eachElement(array: Uint8Array): Generator<Uint8Array, undefined> {
  const replies = new RawReplies();
  replies.push(array.subarray(array.indexOf(LF) + 1));
  while (replies.next()) yield replies.bytes.subarray(replies.start, replies.end);
}

/** The next of some replies that are known to have another one. */
export function nextOf(replies: Iterator<Uint8Array>): Uint8Array {
  return replies.next().value as Uint8Array;
}

/** The opposite of {@link elementsOf}. */
export function arrayOf(elements: Iterable<Uint8Array>): Uint8Array {
  const body = new ByteBuffer();
  let count = 0;
  for (const element of elements) {
    body.add(element);
    count++;
  }
  return concatBytes([latin1Bytes(`*${count}\r\n`), body.view()]);
}

/** Decodes one whole reply. Its strings become text. */
export function decodeTextReply(bytes: Uint8Array): Reply {
  const decoder = new ReplyDecoder({ strings: true });
  decoder.push(bytes);
  return decoder.next() ?? null;
}

/** Decodes one whole reply. */
export function decodeReply(bytes: Uint8Array): Reply {
  const decoder = new ReplyDecoder();
  decoder.push(bytes);
  return decoder.next() ?? null;
}
