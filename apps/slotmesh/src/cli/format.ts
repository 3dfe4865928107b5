// Replies as redis-cli prints them: with types for people; raw, as CSV or as JSON for scripts.

import { printable } from '@slotmesh/connect';
import { quote, typedText } from '@slotmesh/prompt';
import { formatDouble, Push, type Reply, ReplyError, VerbatimText } from '@slotmesh/resp';
import { type Command, wordAt } from './client.ts';

/** How replies are printed. */
export type Style =
  | { readonly kind: 'typed' }
  | { readonly kind: 'json' }
  | { readonly kind: 'csv' }
  /** `delimiter` separates elements, and `end` follows each reply. */
  | { readonly kind: 'raw'; readonly delimiter: string; readonly end: string };

/** Their replies are text with lines of its own. */
const TEXT_COMMANDS =
  /^(info|lolwut) |^(cluster (nodes|info)|client (list|info)|memory (doctor|malloc-stats)|latency (doctor|graph)|debug (htstats|htstats-key|client-eviction))$/;

/** The output for a reply to a command, with its last line end. */
export function formatReply(reply: Reply, command: Command, style: Style): string | Uint8Array {
  if (style.kind === 'json') return `${printable(JSON.stringify(plain(reply)))}\n`;
  if (style.kind === 'csv') return `${csv(reply)}\n`;
  const isText =
    reply instanceof VerbatimText ||
    (reply instanceof Uint8Array &&
      TEXT_COMMANDS.test(`${wordAt(command, 0)} ${wordAt(command, 1)}`));
  // LOLWUT draws in colors, and shows no text of users.
  if (isText && (style.kind === 'raw' || wordAt(command, 0) === 'lolwut')) return raw(reply, '');
  if (style.kind === 'typed') return printable(isText ? textOf(reply) : `${typedText(reply)}\n`);
  return Buffer.concat([raw(reply, style.delimiter), Buffer.from(style.end)]);
}

/** The elements of an aggregate; of a map, keys and values in turn. Null for other replies. */
function elementsOf(reply: Reply): readonly Reply[] | null {
  if (reply instanceof Push) return reply.items;
  if (reply instanceof Map) return [...reply].flat(1);
  return Array.isArray(reply) || reply instanceof Set ? [...reply] : null;
}

/** Only the values. Bytes stay as they are. */
function raw(reply: Reply, delimiter: string): Uint8Array {
  if (reply instanceof Uint8Array) return reply;
  if (reply instanceof Map) {
    const pairs = [...reply].map((pair) => pair.map((one) => raw(one, delimiter)));
    return raw(
      pairs.map((pair) => raw(pair, ' ')),
      delimiter,
    );
  }
  const elements = elementsOf(reply);
  if (elements === null) return Buffer.from(textOf(reply));
  const gap = Buffer.from(delimiter);
  return Buffer.concat(elements.flatMap((one) => [gap, raw(one, delimiter)]).slice(1));
}

function csv(reply: Reply): string {
  if (reply === null) return 'NULL';
  if (reply instanceof ReplyError) return `ERROR,${quote(Buffer.from(reply.message))}`;
  if (typeof reply !== 'object' && typeof reply !== 'string') return String(reply);
  return elementsOf(reply)?.map(csv).join(',') ?? quote(raw(reply, ''));
}

/** For JSON. An error is `{"error": "..."}`. Integers that JSON cannot express exactly are strings. */
function plain(reply: Reply): unknown {
  if (reply instanceof ReplyError) return { error: reply.message };
  if (reply instanceof Map) {
    return Object.fromEntries([...reply].map(([key, value]) => [plain(key), plain(value)]));
  }
  if (reply === null || typeof reply === 'boolean' || Number.isFinite(reply)) return reply;
  return elementsOf(reply)?.map(plain) ?? textOf(reply);
}

/** A reply that is not an aggregate. */
function textOf(reply: Reply): string {
  if (reply instanceof ReplyError) return reply.message;
  if (reply instanceof VerbatimText) return reply.text;
  if (reply instanceof Uint8Array) return Buffer.from(reply).toString();
  if (typeof reply === 'number') return formatDouble(reply);
  return typeof reply === 'boolean' ? `(${reply})` : String(reply ?? '');
}
