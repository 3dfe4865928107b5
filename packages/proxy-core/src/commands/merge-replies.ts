// Makes one reply of the replies of all nodes. If a node has answered with an error, that is the reply.

import { latin1, type Reply, ReplyDecoder, ReplyWriter } from '@slotmesh/resp';
import { concatBytes } from '../bytes.ts';

const MINUS = 0x2d;
const LF = 0x0a;

/** A reply of one node or several. */
export type Replies = readonly Uint8Array[];

/** The first error among the replies, or null. */
function errorOf(replies: Replies): Uint8Array | null {
  return replies.find(([type]) => type === MINUS) ?? null;
}

/** For commands that have the same reply on all nodes, such as OK. */
export function sameReply(replies: Replies): Uint8Array {
  return errorOf(replies) ?? replies[0];
}

/** The sum of integers. */
export function sum(replies: Replies): Uint8Array {
  return merge(replies, (values, writer) => {
    writer.integer(values.reduce<number>((total, value) => total + Number(value), 0));
  });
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
function lengthOf(reply: Uint8Array): number {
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

/** Decodes one whole reply. */
export function decodeReply(bytes: Uint8Array): Reply {
  const decoder = new ReplyDecoder();
  decoder.push(bytes);
  return decoder.next() ?? null;
}
