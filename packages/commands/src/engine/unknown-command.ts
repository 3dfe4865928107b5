// Words that are no command: the error echoes what the client sent, and the first words of an HTTP request end it.

import type { CommandTable } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { isWord, latin1, printedOf } from '../bytes/bytes.ts';

/** Errors echo at most so many bytes of what the client sent. */
const ECHO_BYTES_MAX = 128;

/** Commands of Redis and Valkey that this server does not have. docs/compatibility.md lists them. */
const MISSING_FEATURES: readonly (readonly [names: RegExp, feature: string])[] = [
  [/^_?ft\./i, 'search indexes'],
  [/^ts\./i, 'time series'],
  [/^(cf|cms|topk|tdigest)\./i, 'probabilistic types other than Bloom filters'],
  [/^v(add|card|dim|emb|[gs]etattr|info|ismember|links|randmember|range|rem|sim)$/i, 'vector sets'],
  [
    /^ar(count|del|(del|get)range|m?[gs]et|grep|info|insert|lastitems|len|next|op|ring|scan|seek)$/i,
    'arrays',
  ],
  [/^s(addex|p?expire(at|time)?|p?ttl|persist)$/i, 'set members that expire'],
  [/^bit(convert|roarop|rangeintarray)$/i, 'Roaring bitmaps'],
  [/^ph(m?[gs]et|getall|del)$/i, 'path hashes'],
  [/^bless$/i, 'keys that are exempt from eviction'],
  [/^himport$/i, 'hash templates'],
  [/^hotkeys$/i, 'hot key tracking in a node: see PROXY HOTKEYS and CLUSTER SLOT-STATS'],
  [/^(trimslots|cluster migration)$/i, "Redis's atomic migration: see CLUSTER MIGRATESLOTS"],
];

/** Commands of the bundled extensions, which a directive can turn off. */
const BUNDLED: readonly (readonly [names: RegExp, extension: string, directive: string])[] = [
  [/^json\./i, 'ReJSON', 'slotmesh-json'],
  [/^bf\./i, 'bf', 'slotmesh-bloom'],
];

/**
 * Whether this is a line of an HTTP request: a web page can send one to this machine, and its body would be commands. The
 * name ends at a NUL, as in the servers written in C.
 */
export function isHttp({ buffer, starts, ends }: Arguments): boolean {
  const [name] = latin1(buffer, starts[0], Math.min(ends[0], starts[0] + 6)).split('\0');
  return /^(post|host:)$/i.test(name);
}

/** BLESS of Redis 8.12 changes no value. So it is skipped in the stream or the file of another server. */
export function isEvictionHint(args: Arguments): boolean {
  return isWord(args, 0, 'BLESS');
}

function missingFeature(name: string): string | null {
  const missing = MISSING_FEATURES.find(([names]) => names.test(name));
  return missing === undefined ? null : `: slotmesh does not have ${missing[1]}`;
}

function missingExtension(table: CommandTable, name: string): string | null {
  const [, extension, directive] = BUNDLED.find(([names]) => names.test(name)) ?? [];
  if (extension === undefined || table.all.some(({ facts }) => facts.module === extension))
    return null;
  return `: this server lacks the extension ${extension}, which ${directive} turns on`;
}

export function unknownCommandText(table: CommandTable, args: Arguments): string {
  const { buffer, starts, ends } = args;
  const container = table.index.find(buffer, starts[0], ends[0]);
  if (container !== null) {
    const name = printedOf(args, 0).toUpperCase();
    const word = printedOf(args, 1, ECHO_BYTES_MAX);
    const ending = missingFeature(`${name} ${word}`) ?? `. Try ${name} HELP.`;
    return `ERR unknown subcommand '${word}'${ending}`;
  }
  const name = printedOf(args, 0, ECHO_BYTES_MAX);
  const missing = missingFeature(name) ?? missingExtension(table, name);
  // The text begins as usual, because clients probe for modules by it.
  if (missing !== null) return `ERR unknown command '${name}'${missing}`;
  let rest = '';
  for (let i = 1; i < args.count && rest.length < ECHO_BYTES_MAX; i++) {
    rest += `'${printedOf(args, i, ECHO_BYTES_MAX - rest.length)}' `;
  }
  return `ERR unknown command '${name}', with args beginning with: ${rest}`;
}
