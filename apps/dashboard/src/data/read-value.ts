// Reads one page of a value. No command here asks for the whole of a large value.

import type { Clipped } from './clipping-reader.ts';
import { DataError } from './data-error.ts';
import { factCommands, factsOf } from './key-facts.ts';
import type { DataRequests, Excerpt, ValuePage } from './messages.ts';
import { type NodeAccess, required } from './node-access.ts';

const PAGE_BYTES = 16 * 1024;
const PAGE_ELEMENTS_MAX = 100;
/** A page of a collection with large elements has fewer of them. */
const PAGE_MEMORY_BYTES = 256 * 1024;
/** A node writes the whole text of a document, however little is shown. Indentation can make it a hundred times as long. */
const DOCUMENT_BYTES_MAX = 1024 * 1024;
const INDENTED_BYTES_MAX = 32 * 1024;
/** The bytes that may follow the first one of a character in UTF-8. */
const CONTINUATION = /^[\x80-\xbf]{0,3}/;

interface Reading {
  /** Sends a command with the key as its first argument. */
  ask<Shape extends Clipped>(name: string, ...args: (string | number)[]): Promise<Shape>;
  readonly cursor: string;
  readonly count: number;
  readonly length: number;
}

type Rows = Pick<ValuePage, 'rows' | 'next'>;
/** Without a command, the length is the memory that the value takes. */
type Type = readonly [lengthCommand: string | null, read: (reading: Reading) => Promise<Rows>];

const TYPES: ReadonlyMap<string, Type> = new Map<string, Type>([
  ['string', ['STRLEN', readString]],
  ['list', ['LLEN', (reading) => readRange(reading, 'LRANGE', 1)]],
  ['zset', ['ZCARD', (reading) => readRange(reading, 'ZRANGE', 2, 'WITHSCORES')]],
  ['set', ['SCARD', (reading) => readScan(reading, 'SSCAN', 1)]],
  ['hash', ['HLEN', (reading) => readScan(reading, 'HSCAN', 2)]],
  ['stream', ['XLEN', readStream]],
  ['ReJSON-RL', [null, readDocument]],
  ['MBbloom--', ['BF.CARD', readFilter]],
]);

export async function readValue(
  access: NodeAccess,
  request: DataRequests['value'],
): Promise<ValuePage> {
  const key = Buffer.from(request.key, 'latin1');
  const facts = factsOf(key, await access.read(access.entry, factCommands(key)));
  const type = TYPES.get(facts.type);
  if (type === undefined) return { ...facts, length: null, rows: [], next: null };
  const [lengthCommand, read] = type;
  const ask: Reading['ask'] = async (name, ...args) =>
    required((await access.read(access.entry, [[name, key, ...args.map(String)]]))[0]);
  const length = Number(lengthCommand === null ? facts.memoryBytes : await ask(lengthCommand));
  const fitting = Math.floor((length * PAGE_MEMORY_BYTES) / (facts.memoryBytes || 1));
  const count = Math.max(1, Math.min(fitting, PAGE_ELEMENTS_MAX));
  return { ...facts, length, ...(await read({ ask, cursor: request.cursor, count, length })) };
}

/** A page ends between two characters. */
async function readString({ ask, cursor, length }: Reading): Promise<Rows> {
  const start = positionOf(cursor);
  const { bytes } = await ask<Excerpt>('GETRANGE', start, start + PAGE_BYTES + 2);
  const page = bytes.slice(0, PAGE_BYTES) + CONTINUATION.exec(bytes.slice(PAGE_BYTES))?.[0];
  const end = start + page.length;
  return { rows: [[excerptOf(page)]], next: end < length ? String(end) : null };
}

/** Each row begins with its index. */
async function readRange(
  { ask, cursor, count, length }: Reading,
  name: string,
  width: number,
  ...options: string[]
): Promise<Rows> {
  const start = positionOf(cursor);
  const cells = await ask<Excerpt[]>(name, start, start + count - 1, ...options);
  return {
    rows: rowsOf(cells, width).map((row, i) => [excerptOf(String(start + i)), ...row]),
    next: start + count < length ? String(start + count) : null,
  };
}

async function readScan(
  { ask, cursor, count }: Reading,
  name: string,
  width: number,
): Promise<Rows> {
  const [{ bytes: next }, cells] = await ask<[Excerpt, Excerpt[]]>(
    name,
    cursor || 0,
    'COUNT',
    count,
  );
  return { rows: rowsOf(cells, width), next: next === '0' ? null : next };
}

async function readStream({ ask, cursor, count }: Reading): Promise<Rows> {
  const entries = await ask<[Excerpt, Excerpt[]][]>(
    'XRANGE',
    cursor || '-',
    '+',
    'COUNT',
    count + 1,
  );
  return {
    rows: entries
      .slice(0, count)
      .flatMap(([id, cells]) => rowsOf(cells, 2).map((row) => [id, ...row])),
    next: entries[count]?.[0].bytes ?? null,
  };
}

/** The beginning of the text. No row if the document is too large, or its size is unknown. */
async function readDocument({ ask, length }: Reading): Promise<Rows> {
  if (length === 0 || length > DOCUMENT_BYTES_MAX) return { rows: [], next: null };
  const layout = length > INDENTED_BYTES_MAX ? [] : ['INDENT', '  ', 'NEWLINE', '\n', 'SPACE', ' '];
  const text = await ask<Excerpt | null>('JSON.GET', ...layout);
  return { rows: [[text ?? excerptOf('')]], next: null };
}

async function readFilter({ ask }: Reading): Promise<Rows> {
  const facts = await ask<(string | bigint | null)[]>('BF.INFO');
  const cells = facts.map((cell) => excerptOf(String(cell ?? 'none')));
  return { rows: rowsOf(cells, 2), next: null };
}

function positionOf(cursor: string): number {
  if (/^\d{0,15}$/.test(cursor)) return Number(cursor);
  throw new DataError('the position must be a whole number');
}

function excerptOf(bytes: string): Excerpt {
  return { bytes, length: bytes.length };
}

function rowsOf(cells: readonly Excerpt[], width: number): Excerpt[][] {
  return Array.from({ length: cells.length / width }, (_, i) =>
    cells.slice(i * width, (i + 1) * width),
  );
}
