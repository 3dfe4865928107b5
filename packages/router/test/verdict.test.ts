// A row for each row of the table in the specification, and for each condition that keeps a request out of a row.

import { expect, it } from 'vitest';
import { verdictOf } from '../src/order/verdict.ts';
import { ClusterNode } from '../src/slots/cluster-node.ts';

const [A, B, C] = [1, 2, 3].map((port) => new ClusterNode('h', port));
const RECEIPT = new TextEncoder().encode(':1\r\n');

const loss = (node, facts = {}) => ({
  node,
  effect: 'none',
  isDurable: true,
  closing: 'none',
  suspicion: 'none',
  ...facts,
});
const silent = (node, facts = {}) => loss(node, { suspicion: 'sole', ...facts });
const closed = (node) => loss(node, { closing: 'alone' });
const CLASSIC = { isDurable: false, effect: 'unknown' };
const SHARED = { suspicion: 'shared' };

const WRITE = { isRead: false, hazard: 'none', isAbandoned: false };
const READ = { ...WRITE, isRead: true };
const SLOW = { ...READ, hazard: 'slow' };
const SCRIPT = { ...WRITE, hazard: 'stall' };
const READING_SCRIPT = { ...READ, hazard: 'stall' };
const EXTENSION = { ...READ, hazard: 'crash' };
const GONE = { ...WRITE, isAbandoned: true };

it.each([
  ['a receipt', WRITE, [loss(A, { effect: RECEIPT })], 'reply'],
  ['a receipt for a client that has gone', GONE, [loss(A, { effect: RECEIPT })], 'reply'],
  ['a receipt of a suspect', SCRIPT, [silent(A), silent(B, { effect: RECEIPT })], 'reply'],

  ['a write that may have run', WRITE, [loss(A, { effect: 'unknown' })], 'failUnknown'],
  ['the same for a client that has gone', GONE, [loss(A, CLASSIC)], 'failUnknown'],
  ['a read that may have run', READ, [loss(A, CLASSIC)], 'repeat'],

  ['an abandoned write that has not run', GONE, [loss(A)], 'drop'],
  ['an abandoned write that was not sent', GONE, [loss(A, { effect: 'unsent' })], 'drop'],

  ['a script that the node is running', SCRIPT, [loss(A, { suspicion: 'proven' })], 'failBlamed'],

  ['four closings alone', READ, [A, A, A, A].map(closed), 'failAtLimit'],
  ['three closings alone', READ, [A, A, A].map(closed), 'repeatAside'],
  ['four closings by two nodes', READ, [A, A, B, B].map(closed), 'repeatAside'],
  [
    'a break among the closings',
    READ,
    [closed(A), loss(A), ...[A, A, A].map(closed)],
    'repeatAside',
  ],

  ['an extension without durable writes', EXTENSION, [loss(A, CLASSIC)], 'failBlamed'],
  ['an extension that was lost once', EXTENSION, [loss(A)], 'repeat'],
  ['an extension that was lost twice', EXTENSION, [loss(A), loss(B)], 'failBlamed'],
  [
    'an extension that was sent once',
    EXTENSION,
    [loss(A), loss(B, { effect: 'unsent' })],
    'repeat',
  ],

  ['a script at a silent classic node', READING_SCRIPT, [silent(A, CLASSIC)], 'failBlamed'],
  ['a slow read at a silent classic node', SLOW, [silent(A, CLASSIC)], 'repeat'],
  ['a slow read at two of them', SLOW, [silent(A, CLASSIC), silent(B, CLASSIC)], 'failBlamed'],
  ['a fast read at three silent nodes', READ, [silent(A), silent(B), silent(C)], 'repeat'],

  ['a script at a silent node', SCRIPT, [silent(A)], 'repeat'],
  [
    'the same, and then at a successor that is not known to be durable',
    SCRIPT,
    [silent(A), loss(B, { effect: 'unsent', isDurable: false })],
    'repeat',
  ],
  ['a script twice at one silent node', SCRIPT, [silent(A), silent(A)], 'repeat'],
  ['a script beside others at two', SCRIPT, [silent(A), silent(B, SHARED)], 'repeatSingly'],
  ['a slow read beside others at two', SLOW, [silent(A), silent(B, SHARED)], 'repeatSingly'],
  [
    'the same, unsent later',
    SCRIPT,
    [silent(A), silent(B, SHARED), loss(C, { effect: 'unsent' })],
    'repeatSingly',
  ],
  ['a slow read alone at two', SLOW, [silent(A), silent(B)], 'repeatThere'],
  ['a script alone at two', SCRIPT, [silent(A, SHARED), silent(B)], 'failBlamed'],
  ['a script alone at the third', SCRIPT, [silent(A), silent(B, SHARED), silent(C)], 'failBlamed'],

  ['a connection that the node has closed', WRITE, [loss(A, { closing: 'shared' })], 'repeatAside'],
  ['a write that has not run', WRITE, [loss(A)], 'repeat'],
  ['a write that was not sent', WRITE, [loss(A, { ...CLASSIC, effect: 'unsent' })], 'repeat'],
])('%s', (_name, request, losses, expected) => {
  expect(verdictOf({ ...request, losses })).toBe(expected);
});
