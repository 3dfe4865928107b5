// The judges of S8, S9, S13 and N16, with events and replies that are made up. mutants/receipts.ts tests them in whole runs.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { expect, test } from 'vitest';
import { verdictOf } from '../src/durable-writes/http-traffic.ts';
import { Tally } from '../src/history/exemptions.ts';
import { Exchange } from '../src/recommended-runs/one-server/exchange.ts';
import { Outages } from '../src/recommended-runs/one-server/outages.ts';
import { append, blockingPop, get, push } from '../src/recommended-runs/one-server/steps.ts';
import { wasOvertakenInNetwork } from '../src/recommended-runs/one-server/write-trace.ts';

const LOST = new ReplyError('ERR connection to the node lost, the command may have been executed');
const REFUSED = new ReplyError('CLUSTERDOWN The cluster is down');

test.each<[string, Reply[], string, boolean]>([
  ['true replies', [null, 1, 2], 'ab', true],
  ['a read that sees a later write', ['a', 1, 2], 'ab', false],
  ['writes in another order', [null, 2, 1], 'ba', false],
  ['a write that has run twice', [null, 1, 2], 'abb', false],
  ['an acknowledged write that is missing', [null, 1, 2], 'a', false],
  ['a write in doubt that has run', [null, 1, LOST], 'ab', true],
  ['a write in doubt that has not run', [null, 1, LOST], 'a', true],
  ['a write in doubt that has run twice', [null, 1, LOST], 'abb', false],
  ['a refused write that has run', [null, 1, REFUSED], 'ab', false],
])('GET, APPEND a, APPEND b: %s', (_name, replies, state, isRight) => {
  const exchange = new Exchange('k', 0, false, 0);
  exchange.send([get('k'), append('k', 'a'), append('k', 'b')])(replies);
  expect(exchange.verdict(state, false) === null).toBe(isRight);
});

test.each<[string, Reply, string, boolean]>([
  ['gets the first element', ['k', 'a'], 'b', true],
  ['times out before the push', null, 'a, b', true],
  ['loses its element', null, 'b', false],
  ['runs twice', ['k', 'b'], '', false],
])('a blocked pop that %s', (_name, reply, state, isRight) => {
  const exchange = new Exchange('k', 0, true, 0);
  const popped = exchange.send([blockingPop('k', 1)]);
  exchange.send([push('k')])([2]);
  popped([reply]);
  expect(exchange.verdict(state, false) === null).toBe(isRight);
});

test.each([
  ['has deleted one slot', [[1]], 0],
  ['has deleted all keys, also under its former data id', ['all'], 1],
  ['has deleted all keys, and has then copied a primary', ['all', 'copied'], 0],
])('whether a cache has started empty if its leader %s', (_, events, count) => {
  const outages = new Outages({ slots: [0], world: { nowMs: 0, options: { cache: true } } });
  const record = { lineage: 'x', term: 1, members: [{ dataId: 'a' }], slots: new Set([0]) };
  const node = { server: { cluster: { durable: { machine: { record } } } } };
  outages.noted('chosen', '', node);
  for (const event of events) {
    if (event === 'copied') outages.dataReplaced(node);
    else outages.deleting(node, event);
  }
  for (record.term of [2, 2, 3]) outages.noted('chosen', '', node);
  expect(outages.emptyStartsOf(0)).toBe(count);
});

test('the empty start of a target counts for the slots that it awaits, and for no others', () => {
  const outages = new Outages({ slots: [0, 1], world: { nowMs: 0, options: { cache: true } } });
  const record = { term: 2, slots: new Set(), move: { slots: new Set([0]) } };
  const node = { server: { cluster: { durable: { machine: { record } } } } };
  outages.deleting(node, 'all');
  outages.noted('chosen', '', node);
  expect([0, 1].map((slot) => outages.emptyStartsOf(slot))).toEqual([1, 0]);
});

/** The judge of a shard that serves. */
function calmShard(options = {}) {
  const [failures, tally] = [[], new Tally()];
  const fail = ({ message }) => failures.push(message);
  const world = { nowMs: 0, fail, history: { tally }, options: { faults: [], ...options } };
  return { failures, tally, outages: new Outages({ slots: [0], world }) };
}

test('a closed connection breaks S8, unless the client has closed it', () => {
  const { failures, tally, outages } = calmShard();
  const lose = (command) => outages.judge(0, 0, () => command, null);
  outages.leave({ leave: () => lose('GET') });
  lose('SET');
  expect(failures).toEqual([expect.stringContaining('SET, sent at 0 ms')]);
  expect([...tally.excused]).toEqual([['S8 left-client', 1]]);
});

test.each([
  ['memory', 'CLUSTERDOWN'],
  ['some', 'OOM'],
])('S8 reads each error of a pipeline: with the fill %s, it finds %s', (fill, found) => {
  const { failures, outages } = calmShard({ fill });
  outages.judge(0, 0, () => 'SET; SET', [new ReplyError('OOM command not allowed'), REFUSED]);
  expect(failures).toEqual([expect.stringContaining(`gets '${found} `)]);
});

test.each([
  ['has lost nothing', 'evicted', ['a', 'b', 'c'], true, 0],
  ['has dropped the whole list', 'evicted', [], true, 2],
  ['has had no cause to drop the list', null, [], false, 0],
  ['keeps the write of an earlier request', 'evicted', ['a'], false, 0],
  ['keeps an earlier write of the request', 'empty-start', ['a', 'b'], false, 0],
])('N16 in a cache that %s', (_name, loss, elements, isRight, excusedCount) => {
  const requests = [
    { values: ['a'], results: [{ result: 1 }], earlierCount: 0, lossOf: () => loss },
    {
      values: ['b', 'c'],
      results: [{ result: 2 }, { result: 3 }],
      earlierCount: 1,
      lossOf: () => loss,
    },
  ];
  const excused = [];
  const verdict = verdictOf(requests[1], requests, elements, (one) => excused.push(one));
  expect([verdict === null, excused.length]).toEqual([isRight, excusedCount]);
});

test('a founding that is given up excuses only commands whose patience ends before the proxy follows', () => {
  const world = { nowMs: 1000, nodes: [] };
  const outages = new Outages({ slots: [0], world });
  const probes = [];
  outages.watch({ repeat: (_, probe) => probes.push(probe) });
  outages.executed(null, { kind: 'reset', hard: true }, { ok: true });
  // The new cluster does not serve yet.
  world.nowMs = 8000;
  probes[0]();
  expect([2000, 2001].map((sentMs) => outages.failedPremise(0, sentMs))).toEqual([
    'new-founding',
    null,
  ]);
});

test.each([
  ['was sent in time, and has arrived last', 100, 1600, true],
  ['was sent after its client had left', 1200, 1600, false],
  ['has lain in the socket of the node', 100, 110, false],
])(
  'whether the network alone has delayed a write that %s',
  (_name, sentMs, arrivedMs, isExcused) => {
    const later = { sentMs: 1400, arrivedMs: 1500, leftMs: Number.POSITIVE_INFINITY };
    expect(wasOvertakenInNetwork({ sentMs, arrivedMs, leftMs: 1100 }, later)).toBe(isExcused);
  },
);
