// Replies as text: raw for expectations, and in the manner of redis-cli for people.

import { Push, type Reply, ReplyError, VerbatimText } from '@slotmesh/resp';
import { type ClusterReply, NoReply } from '@slotmesh/slot-migration';

/** The console shows this many elements of a list. */
const ELEMENTS_SHOWN_MAX = 200;

function elementsOf(reply: ClusterReply): readonly Reply[] | null {
  if (Array.isArray(reply)) return reply;
  if (reply instanceof Push) return reply.items;
  if (reply instanceof Map) return [...reply].flat();
  return reply instanceof Set ? [...reply] : null;
}

/** Without quotes or types. Elements are joined by spaces. */
export function rawText(reply: ClusterReply): string {
  if (reply === null) return 'nil';
  if (reply instanceof NoReply) return 'closed';
  if (reply instanceof Uint8Array) return new TextDecoder().decode(reply);
  if (reply instanceof ReplyError) return reply.message;
  if (reply instanceof VerbatimText) return reply.text;
  return elementsOf(reply)?.map(rawText).join(' ') ?? String(reply);
}

export function consoleText(reply: ClusterReply): string {
  if (reply === null) return '(nil)';
  if (reply instanceof NoReply) return `(${reply.reason})`;
  const elements = elementsOf(reply);
  if (elements !== null) return listText(elements);
  const text = rawText(reply);
  if (reply instanceof ReplyError) return `(error) ${text}`;
  if (typeof reply === 'bigint' || Number.isInteger(reply)) return `(integer) ${text}`;
  // INFO and CLUSTER NODES are made for reading.
  if (text.endsWith('\n')) return text.replaceAll('\r\n', '\n').trimEnd();
  return reply instanceof Uint8Array ? JSON.stringify(text) : text;
}

function listText(elements: readonly Reply[]): string {
  if (elements.length === 0) return '(empty array)';
  const shown = elements.slice(0, ELEMENTS_SHOWN_MAX);
  const width = String(shown.length).length + 2;
  const lines = shown.map((element, i) => {
    const text = consoleText(element).replaceAll('\n', `\n${' '.repeat(width)}`);
    return `${i + 1}) `.padStart(width) + text;
  });
  const missing = elements.length - shown.length;
  return [...lines, ...(missing > 0 ? [`… (${missing} more elements)`] : [])].join('\n');
}
