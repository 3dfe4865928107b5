// Handmade items of Redis 8.10 and 8.12, and of search modules, by their published formats.

import { moduleId } from '../../src/internal/index.ts';
import { bytesOf, concat } from './bytes.ts';
import { plainString } from './handmade.ts';

type Part = Uint8Array | readonly number[];

export const strings = (...texts: string[]): Uint8Array =>
  concat(...texts.map((text) => plainString(bytesOf(text))));

export const fileOf = (header: string, ...items: Part[]): Uint8Array =>
  concat(bytesOf(header), ...items, [255], new Uint8Array(8));

/** Of short texts and numbers below 128. */
export function listpack(...elements: (string | number)[]): Uint8Array {
  const body = elements.flatMap((one) =>
    typeof one === 'number' ? [one, 1] : [0x80 | one.length, ...bytesOf(one), one.length + 1],
  );
  return plainString(concat([7 + body.length, 0, 0, 0, elements.length, 0], body, [0xff]));
}

/** A count and a name, as RediSearch begins its data. */
export function moduleData(type: string): Uint8Array {
  const id = Buffer.alloc(8);
  id.writeBigUInt64BE(moduleId(type, 1));
  return concat([247, 0x81], id, [2, 1, 2, 3, 5], strings('books\0'), [0]);
}

export const TEMPLATE = concat([242, 7, 2], strings('age', 'name'));
export const EXPIRY_MS = 2 ** 42;

/** The hashes `plain`, `packed` and `array` are equal. `array` expires; it and `text` are blessed. */
export const ITEMS = concat(
  ...[[242, 0, 1], strings('other'), TEMPLATE, [254, 0]],
  ...[[4], strings('plain'), [2], strings('age', '42', 'name', 'Ada')],
  ...[[30], strings('packed'), listpack(7, 42, 'Ada')],
  ...[[252, 0, 0, 0, 0, 0, 4, 0, 0, 241, 32], strings('array'), [7, 0xc0, 42], strings('Ada')],
  ...[[241, 0], strings('text', 'v'), [0], strings('last', 'w')],
);

/** The same hash in the four forms of payloads, without version and checksum. */
export const BODIES = [
  concat([0], listpack('age', 'name')),
  concat([1, 2], strings('age', 'name')),
].flatMap((names) => [
  concat([29], names, listpack(99, 42, 'Ada')),
  concat([31], names, strings('42', 'Ada')),
]);
