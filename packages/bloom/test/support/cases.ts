// The commands whose replies are recorded in ../replies.txt.

import { createHash } from 'node:crypto';
import type { CommandArgument } from '@slotmesh/resp';

export type Case = readonly CommandArgument[];

const lines = (text: string): Case[] =>
  text
    .trim()
    .split(/\s*[;\n]\s*/)
    .map((line) => line.split(' '));

/** Binary items of every length up to 39. */
export function items(first: number, count: number): Buffer[] {
  return Array.from({ length: count }, (_, i) =>
    createHash('sha512')
      .update(`${first + i}`)
      .digest()
      .subarray(0, (first + i) % 40),
  );
}

/** The first chunk of a filter with one layer of 256 bits. */
export function header({
  options = 5,
  expansion = 2,
  exponent = 0,
  bytes = 32,
  bits = bytes * 8,
  rate = 0.01,
  probes = 7,
  count = 0,
}: Record<string, number> = {}): Buffer {
  const chunk = Buffer.alloc(73);
  chunk.writeUInt32LE(count, 0);
  chunk.writeUInt32LE(1, 8);
  chunk.writeUInt32LE(options, 12);
  chunk.writeUInt32LE(expansion, 16);
  chunk.writeBigUInt64LE(BigInt(bytes), 20);
  chunk.writeBigUInt64LE(BigInt(bits), 28);
  chunk.writeDoubleLE(rate, 44);
  chunk.writeDoubleLE(9.585, 52);
  chunk.writeUInt32LE(probes, 60);
  chunk.writeUInt32LE(26, 64);
  chunk[72] = exponent;
  return chunk;
}

/** Fills the filter `f`, shows it, and deletes it. */
const EXERCISE: Case[] = [
  ['BF.MADD', 'f', ...items(0, 400)],
  ['BF.MEXISTS', 'f', ...items(300, 600)],
  ...lines('BF.INFO f; BF.DEBUG f; BF.SCANDUMP f 1; DEL f'),
];

export const CASES: readonly Case[] = [
  ...lines(`
    SET string x; BF.ADD a x; BF.ADD a x; BF.MADD a x y y; TYPE a; DUMP a; BF.RESERVE a 0.1 10
    BF.INFO a capacity; BF.INFO a SIZE; BF.INFO a Filters; BF.INFO a ITEMS; BF.INFO a EXPANSION; BF.INFO a x; BF.INFO a SIZE x
    BF.SCANDUMP a 100; BF.SCANDUMP a 145; BF.SCANDUMP a -1; BF.SCANDUMP a 9223372036854775807; BF.SCANDUMP a 9223372036854775808
    BF.LOADCHUNK a 0 x; BF.LOADCHUNK a 1 x; BF.LOADCHUNK a 1 xy; BF.LOADCHUNK a 146 x; BF.LOADCHUNK a 146 xy; BF.LOADCHUNK a x x
    BF.ADD string x; BF.RESERVE string 0.1 10; BF.ADD a; BF.MADD a; BF.INSERT a x; BF.EXISTS a x y; BF.RESERVE f 0.1
    BF.RESERVE f x 1; BF.RESERVE f 0 1; BF.RESERVE f 1 1; BF.RESERVE f inf 1; BF.RESERVE f nan 1; BF.RESERVE f 1e-999 1; BF.RESERVE f 5e-324 1
    BF.RESERVE f .1 0; BF.RESERVE f .1 01; BF.RESERVE f .1 1073741825; BF.RESERVE f .1 1 a b c d; BF.RESERVE f .1 1 EXPANSION
    BF.RESERVE f .1 1 EXPANSION x; BF.RESERVE f .1 1 EXPANSION -1; BF.RESERVE f .1 1 EXPANSION 32769; BF.RESERVE f .1 1 NONSCALING EXPANSION 2
    BF.INSERT f ERROR 2 ITEMS x; BF.INSERT f CAPACITY 0 ITEMS x; BF.INSERT f EXPANSION x ITEMS x; BF.INSERT f what ITEMS x
    BF.INSERT f NOCREATE ITEMS; BF.INSERT f NOCREATE ERROR; BF.INSERT f CAPACITY 5; EXISTS f
    BF.RESERVE nonscaling 0.001 2; BF.MADD nonscaling a b a c a; BF.ADD nonscaling c; BF.INFO nonscaling EXPANSION
    BF.INSERT tiny ERROR 1e-323 CAPACITY 1 ITEMS a b a c; BF.DEBUG tiny
  `),
  ...['a', 'missing', 'string'].flatMap((key) =>
    lines(`
      BF.EXISTS ${key} x; BF.MEXISTS ${key} x z; BF.CARD ${key}; BF.INFO ${key}; BF.DEBUG ${key}; BF.SCANDUMP ${key} 0
      BF.INSERT ${key} NOCREATE ITEMS z; BF.LOADCHUNK ${key} 4 abc; BF.SCANDUMP ${key} 1`),
  ),
  ...lines(`
    BF.RESERVE f 0.9 10 EXPANSION 1; BF.RESERVE f 1e-9 3 expansion 7 ignored; BF.RESERVE f 0.01 100 EXPANSION 0
    BF.RESERVE f +0.03 100000 NONSCALING; BF.INSERT f c 7 er 0.2 e 3 i x; BF.INSERT f NONSCALING EXPANSION 4 ITEMS ITEMS
  `).flatMap((create) => [create, ...EXERCISE]),
  // Old filters have hashes of 32 bits, or sizes that are powers of two.
  ...[
    header({ options: 0, exponent: 8 }),
    header({ options: 4, exponent: 7 }),
    header({ options: 1, bytes: 33 }),
    header({ expansion: 0 }),
  ].flatMap((chunk) => [['BF.LOADCHUNK', 'f', '1', chunk], ...EXERCISE]),
  ...[
    { options: 16 },
    { exponent: 9 },
    { bits: 257 },
    { bytes: 0 },
    { rate: 1 },
    { probes: 8 },
    { count: 1 },
  ].map((fields: object) => ['BF.LOADCHUNK', 'f', '1', header({ ...fields })]),
  ['BF.LOADCHUNK', 'f', '1', header().subarray(0, 72)],
  ['BF.LOADCHUNK', 'f', '1', Buffer.concat([header(), Buffer.alloc(32)])],
  ['EXISTS', 'f'],
];

/** A line for each case: the command, its reply in RESP2, and that in RESP3 if it differs. `call` returns the bytes of a reply as Latin-1. */
export async function transcriptOf(
  call: (words: Case) => string | Promise<string>,
  cases: readonly Case[] = CASES,
): Promise<string> {
  const rows = cases.map(
    (words) =>
      new Set([
        shown(words.map((word) => Buffer.from(word as string).toString('latin1')).join(' ')),
      ]),
  );
  for (const protocol of ['2', '3']) {
    for (const words of lines(`FLUSHALL; CONFIG SET rdbcompression no; HELLO ${protocol}`))
      await call(words);
    for (const [i, words] of cases.entries()) {
      const reply = await call(words);
      // A payload ends with the server's version of RDB and a checksum.
      rows[i].add(shown(words[0] === 'DUMP' ? reply.slice(0, -12) : reply));
    }
  }
  return rows.map((row) => `${[...row].join(' => ')}\n`).join('');
}

/** Long or binary text is shown by its beginning and its hash. */
function shown(text: string): string {
  const line = text.replaceAll('\r\n', ' ').trimEnd();
  if (/^[ -~]{0,200}$/.test(line)) return line;
  return `${/^[ -~]{0,40}/.exec(line)}… ${createHash('sha1').update(text).digest('hex').slice(0, 12)}`;
}
