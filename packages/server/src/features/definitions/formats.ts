// The messages and the file of definitions. Both are JSON: they are rare, and an operator can read the file.
//
// The file's first line has its version and the CRC-32 of the rest. Each further line is an entry.
//
// Saves may be appended to that, each as one line: `+CRC [...]`, with the changed entries, and the names of those that are gone. A crash
// can leave only the last of these lines incomplete, and nobody was told of that save.

import { crc32 } from '@slotmesh/aof';
import { TextMap } from '@slotmesh/machine/internal';
import { type Entry, ID_BYTES } from './entries.ts';

/** See exchange.ts. Digests are those of saved tables. */
export type DefinitionMessage =
  /** `keepsLog`: the sender understands `since`, which 0.7.0 does not. */
  | { readonly kind: 'ask'; readonly digest: string; readonly keepsLog?: boolean }
  /** `asked` repeats the digest of the question. */
  | {
      readonly kind: 'answer';
      readonly digest: string;
      readonly asked: string;
      readonly keepsLog?: boolean;
    }
  /**
   * Requests the entries from the name `from` on, without those that have one of these ids. With `since`, it requests only those that
   * have changed since the receiver's table had that digest.
   */
  | {
      readonly kind: 'fetch';
      readonly from: string;
      readonly ids: readonly number[];
      readonly since?: string | undefined;
    }
  /** The reply to a fetch whose `since` the sender does not remember. */
  | { readonly kind: 'forgotten'; readonly since: string }
  /** `from` and `since` repeat the request. `next` is the name to continue with, or null at the end. */
  | {
      readonly kind: 'entries';
      readonly from: string;
      readonly entries: readonly Entry[];
      readonly next: string | null;
      readonly since?: string | undefined;
    };

/** A changed entry, or the name of one that is gone. */
export type SavedChange = Entry | string;

const FILE_VERSION = 1;
const FILE_HEAD = /^slotmesh-definitions (\d+) crc32 (\d+)\n/;
const FILE_HEAD_BYTES_MAX = 64;
const APPENDED_HEAD = /^\+(\d+) /;

export function encodeMessage(message: DefinitionMessage): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(message));
}

/** Null for bytes that are no message of this version. */
export function decodeMessage(bytes: Uint8Array): DefinitionMessage | null {
  const value = parseJson(new TextDecoder().decode(bytes));
  return isMessage(value) ? value : null;
}

export function formatFile(entries: readonly Entry[]): Uint8Array {
  const encoder = new TextEncoder();
  const body = encoder.encode(entries.map((entry) => `${JSON.stringify(entry)}\n`).join(''));
  const head = encoder.encode(`slotmesh-definitions ${FILE_VERSION} crc32 ${crc32(0, body)}\n`);
  const bytes = new Uint8Array(head.length + body.length);
  bytes.set(head);
  bytes.set(body, head.length);
  return bytes;
}

/** The line that appends one save to a file. */
export function formatChanges(changes: readonly SavedChange[]): Uint8Array {
  const json = JSON.stringify(changes);
  return new TextEncoder().encode(`+${checksumOf(json)} ${json}\n`);
}

/** Whether saves have been appended to this file, so that 0.7.0 cannot read it. */
export function hasAppendedSaves(bytes: Uint8Array): boolean {
  return appendedStartOf(new TextDecoder().decode(bytes)) !== null;
}

function appendedStartOf(text: string): number | null {
  const lineEnd = text.search(/\n[^{]/);
  return lineEnd < 0 ? null : lineEnd + 1;
}

function checksumOf(text: string): number {
  return crc32(0, new TextEncoder().encode(text));
}

/** Returns what is wrong with the file as a string. */
export function parseFile(bytes: Uint8Array): Entry[] | string {
  // A copy of the file may have gained a byte order mark or other line ends, or lost its last one.
  const text = `${new TextDecoder().decode(bytes).replaceAll('\r\n', '\n').trimEnd()}\n`;
  const head = FILE_HEAD.exec(text.slice(0, FILE_HEAD_BYTES_MAX));
  if (head === null) return 'it does not begin with "slotmesh-definitions"';
  const [line, version, checksum] = head;
  if (Number(version) !== FILE_VERSION) {
    return `it has version ${version}, and this server reads version ${FILE_VERSION}`;
  }
  const bodyEnd = appendedStartOf(text) ?? text.length;
  const body = text.slice(line.length, bodyEnd);
  if (checksumOf(body) !== Number(checksum)) return 'its checksum is wrong';
  const entries = linesOf(body).map(parseJson);
  if (!entries.every(isEntry)) return 'one of its lines is no entry';
  const saves = linesOf(text.slice(bodyEnd)).map(parseChanges);
  if (saves.slice(0, -1).includes(null)) return 'the checksum of an appended line is wrong';
  const byName = new TextMap(entries.map((entry) => [entry.name, entry]));
  for (const change of saves.flatMap((changes) => changes ?? [])) {
    if (isText(change)) byName.delete(change);
    else byName.set(change.name, change);
  }
  return [...byName.values()];
}

function linesOf(text: string): string[] {
  return text.split('\n').slice(0, -1);
}

function parseChanges(line: string): SavedChange[] | null {
  const [head = '', checksum] = APPENDED_HEAD.exec(line) ?? [];
  const json = line.slice(head.length);
  const changes = checksumOf(json) === Number(checksum) ? parseJson(json) : null;
  const isValid = Array.isArray(changes) && changes.every((one) => isText(one) || isEntry(one));
  return isValid ? changes : null;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return Object(value);
}

const isText = (value: unknown): value is string => typeof value === 'string';
const isDigest = (value: unknown): boolean => isText(value) && /^[0-9a-f]{1,64}$/.test(value);
const isId = (value: unknown): boolean =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) < 2 ** (8 * ID_BYTES);

function isEntry(value: unknown): value is Entry {
  const { name, text, bornMs, changedMs, id } = fieldsOf(value);
  const hasVersion = Number.isSafeInteger(bornMs) && Number.isSafeInteger(changedMs) && isId(id);
  return hasVersion && isText(name) && (text === null || isText(text));
}

function isMessage(value: unknown): value is DefinitionMessage {
  const { kind, digest, asked, from, ids, entries, next, since } = fieldsOf(value);
  if (since !== undefined && !isDigest(since)) return false;
  switch (kind) {
    case 'ask':
      return isDigest(digest);
    case 'answer':
      return isDigest(digest) && isDigest(asked);
    case 'fetch':
      return isText(from) && Array.isArray(ids) && ids.every(isId);
    case 'forgotten':
      return isDigest(since);
    case 'entries': {
      const hasRange = isText(from) && (next === null || (isText(next) && next > from));
      return hasRange && Array.isArray(entries) && entries.every(isEntry);
    }
    default:
      return false;
  }
}
