// Reads decoded replies of either protocol: a map of RESP3 is a flat array in RESP2, and a set is an array. A reply of another shape than
// expected, such as an error or null, counts as empty.

import { type Reply, VerbatimText } from './reply.ts';

const decoder = new TextDecoder();

/** Whether a reply is a string in any form. node-redis can return a verbatim text as a String object. */
export function isText(reply: unknown): boolean {
  if (typeof reply === 'string' || ArrayBuffer.isView(reply)) return true;
  return reply instanceof VerbatimText || reply instanceof String;
}

/** The text of a string or a number. */
export function textOf(reply: unknown): string {
  if (ArrayBuffer.isView(reply)) return decoder.decode(reply as Uint8Array);
  if (reply instanceof VerbatimText) return reply.text;
  return isText(reply) || ['number', 'bigint'].includes(typeof reply) ? String(reply) : '';
}

/** The elements of an array or a set. */
export function listOf(reply: unknown): readonly Reply[] {
  if (Array.isArray(reply)) return reply;
  return reply instanceof Set ? [...reply] : [];
}

/** The fields of a map, or of an array of names and values in turn. */
export function fieldsOf(reply: unknown): ReadonlyMap<string, Reply> {
  const items = reply instanceof Map ? [...reply].flat() : listOf(reply);
  const fields = new Map<string, Reply>();
  for (let i = 0; i + 1 < items.length; i += 2) fields.set(textOf(items[i]), items[i + 1]);
  return fields;
}

/** The fields of INFO or CLUSTER INFO. */
export type Info = ReadonlyMap<string, string>;

/** The fields of one or more replies to INFO and CLUSTER INFO. */
export function infoOf(...replies: readonly unknown[]): Info {
  const lines = replies.flatMap((reply) => [...textOf(reply).matchAll(/^(\w+):(.*)$/gm)]);
  return new Map(lines.map(([, name, value]) => [name, value]));
}
