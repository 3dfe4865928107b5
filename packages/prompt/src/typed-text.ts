// Replies as redis-cli prints them for people.

import { formatDouble, Push, type Reply, ReplyError, VerbatimText } from '@slotmesh/resp';
import { quote } from './words.ts';

/** With the type of each value. Elements of aggregates are numbered. Statuses and errors keep their control characters. */
export function typedText(reply: Reply): string {
  return typed(reply, '');
}

function typed(reply: Reply, indent: string): string {
  if (reply === null) return '(nil)';
  if (reply instanceof ReplyError) return `(error) ${reply.message}`;
  if (reply instanceof Uint8Array) return quote(reply);
  if (reply instanceof VerbatimText) return reply.text;
  if (typeof reply === 'string') return reply;
  if (typeof reply === 'boolean') return `(${reply})`;
  if (typeof reply === 'bigint' || Number.isInteger(reply)) return `(integer) ${reply}`;
  if (typeof reply === 'number') return `(double) ${formatDouble(reply)}`;
  if (reply instanceof Push) return typed([...reply.items], indent);
  const [mark, name] =
    reply instanceof Map ? ['#', 'hash'] : reply instanceof Set ? ['~', 'set'] : [')', 'array'];
  const rows = reply instanceof Map ? [...reply] : [...reply].map((one) => [one]);
  if (rows.length === 0) return `(empty ${name})`;
  const width = String(rows.length).length;
  const inner = indent + ' '.repeat(width + 2);
  return rows
    .map((row, i) => {
      const text = row.map((one) => typed(one, inner)).join(' => ');
      return `${String(i + 1).padStart(width)}${mark} ${text}`;
    })
    .join(`\n${indent}`);
}
