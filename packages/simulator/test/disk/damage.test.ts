// What happens to a nodes.conf behind its node's back: the node refuses the file.

import { expect, it } from 'vitest';
import { flipBit } from '../../src/disk/sector-file.ts';
import { bytesOf, CONF, confText, type Verdict, verdict } from './support/conf.ts';

const TEXT = confText(2, 7);
const BYTES = bytesOf(TEXT);

function verdictsOf(count: number, damage: (i: number) => Uint8Array): Set<Verdict> {
  const all = Array.from({ length: count }, (_, i) => damage(i));
  return new Set(all.map((bytes) => verdict(new Map([[CONF, bytes]]), TEXT, TEXT)));
}

it('a damaged nodes.conf is refused, whichever bit turns over and wherever the file or its text ends', () => {
  const refused = new Set(['refused']);
  expect(verdictsOf(BYTES.length * 8, (bit) => flipBit(BYTES, bit))).toEqual(refused);
  const cut = (length: number): Uint8Array => BYTES.slice(0, length);
  expect(verdictsOf(BYTES.length, cut)).toEqual(refused);
  expect(verdictsOf(BYTES.length, (left) => BYTES.slice().fill(0, left))).toEqual(refused);
});
