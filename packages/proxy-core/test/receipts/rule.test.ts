// What the proxy makes of the requests of a broken link: a row for each case of the specification.

import { expect, it } from 'vitest';
import { outcomesOf } from '../../src/nodes/receipt-rule.ts';
import { utf8Bytes, utf8Text } from '../../src/runtime/bytes.ts';

const KINDS = {
  r: { effect: 'read', count: 1, isWrapped: false },
  w: { effect: 'write', count: 1, isWrapped: false },
  o: { effect: 'other', count: 1, isWrapped: false },
  t: { effect: 'write', count: 3, isWrapped: false },
  s: { effect: 'write', count: 3, isWrapped: true },
};

/** `wa rb` is a write of lane a and a read of lane b; t is a transaction, s a script, o another command. They are numbered from 1. */
function judge(requests, replies, doubtUpTo = 0) {
  const lanes = { a: {}, b: {} };
  let number = 0;
  const sent = requests.split(' ').map(([kind, lane]) => {
    number += KINDS[kind].count;
    return { ...KINDS[kind], number, lane: lanes[lane] };
  });
  const entries = Object.entries(replies ?? {}).map(([at, text]) => [Number(at), utf8Bytes(text)]);
  const outcomes = outcomesOf(sent, replies && { doubtUpTo, replies: new Map(entries) });
  return outcomes.map((one) => (typeof one === 'string' ? one : utf8Text(one))).join(' ');
}

it.each([
  ['a write with a receipt', 'wa', { 1: ':1' }, 0, ':1'],
  ['a write without one', 'wa', {}, 0, 'repeat'],
  ['a pipeline that has run in part', 'wa wa wa', { 1: ':1', 2: ':2' }, 0, ':1 :2 repeat'],
  ['an error as the reply', 'wa', { 1: '-WRONGTYPE' }, 0, '-WRONGTYPE'],
  ['an unknown link', 'ra wa', null, 0, 'unknown unknown'],
  ['a write whose receipt was dropped', 'wa wb', {}, 1, 'unknown repeat'],
  ['a receipt below the doubt', 'wa wb', { 1: ':1' }, 2, ':1 unknown'],
  ['a command for the node itself', 'oa', {}, 0, 'unknown'],
  ['a read before a write that has run', 'ra wa', { 1: '$1', 2: ':2' }, 0, '$1 :2'],
  ['a read before a write that has not', 'ra wa wb', { 1: '$1', 3: ':1' }, 0, 'repeat repeat :1'],
  ['a read before a write in doubt', 'ra wa', { 1: '$1' }, 2, '$1 unknown'],
  ["a read before another client's write", 'ra wb', { 2: ':1' }, 0, 'repeat :1'],
  ['a read after a write', 'wa ra', { 1: ':1' }, 0, ':1 repeat'],
  ['a transaction', 'ta', { 3: '*1' }, 0, '*1'],
  ['a transaction that the node has discarded', 'ta', { 3: '-EXECABORT' }, 0, 'repeat'],
  [
    'the same before a write of its client',
    'ta wa',
    { 3: '-EXECABORT', 4: ':1' },
    0,
    '-EXECABORT :1',
  ],
  [
    'a discarded script before such a write',
    'sa wa',
    { 3: '-EXECABORT Transaction discarded because of: OOM', 4: ':1' },
    0,
    '-OOM :1',
  ],
  ['a transaction whose MULTI was refused', 'ta', { 2: ':1' }, 0, 'unknown'],
  ['a transaction that begins in the doubt', 'ta', {}, 1, 'unknown'],
  ['a script', 'sa', { 3: '*1\r\n:7' }, 0, ':7'],
  ['a script that returns a redirection', 'sa', { 3: '*1\r\n-MOVED' }, 0, '-MOVED'],
  ['a script that has not run', 'wb sa', { 1: ':1' }, 0, ':1 repeat'],
])('%s', (_name, requests, replies, doubtUpTo, expected) => {
  expect(judge(requests, replies, doubtUpTo)).toBe(expected);
});
