// Which states of a node the model accepts after a fault that may lose writes. A second plain server stands for the node.

import { beforeEach, expect, test } from 'vitest';
import { Tally } from '../../src/history/exemptions.ts';
import { PlainServer } from '../../src/judge/plain-server.ts';
import { SlotModel } from '../../src/judge/slot-model.ts';
import { SlotKeys } from '../../src/workload/slot-keys.ts';
import type { SimulatedNode } from '../../src/world/simulated-node.ts';

const NOW_MS = 1_700_000_000_000;
const keys = new SlotKeys(0, ['string']);
const [A, B] = keys.all;

let model: PlainServer;
let actual: PlainServer;
let slot: SlotModel;
let node: SimulatedNode;
let broken: string[];
let reachedOffset: number;

beforeEach(() => {
  [model, actual] = [new PlainServer(), new PlainServer()];
  node = {
    index: 0,
    server: { keyspace: actual.keyspace },
    replication: { savedHistory: () => ({}) },
  } as SimulatedNode;
  broken = [];
  reachedOffset = 0;
  slot = new SlotModel({
    keys,
    model,
    doubledKeys: new Set(),
    tally: new Tally(),
    fail: (rule) => broken.push(rule),
    hasReached: (_node, { offset }) => offset <= reachedOffset,
  });
  for (const offset of [1, 2, 3]) {
    model.call(['MSET', A, `${offset}`, B, `${offset}`], NOW_MS);
    slot.record([A, B], NOW_MS);
    Object.assign(node, { position: { id: 'history', offset } });
    slot.changedAt(node, false, NOW_MS);
    slot.wrote(node, { id: 'history', offset });
  }
  slot.forget(node);
  slot.disturbance = 'async';
});

function stateAfter(a: string, b: string) {
  actual.call(['MSET', A, a, B, b], NOW_MS);
  slot.prepare(node, [A, B], false, NOW_MS);
  return model.call(['MGET', A, B], NOW_MS);
}

test('goes back to an earlier state', () => {
  expect([stateAfter('2', '2'), broken]).toEqual([['2', '2'], []]);
});

test('does not look at the node without such a fault', () => {
  slot.disturbance = null;
  expect([stateAfter('2', '2'), broken]).toEqual([['3', '3'], []]);
});

test('refuses a value that was never written', () => {
  stateAfter('9', '9');
  expect(broken).toEqual(['C1']);
});

test('refuses half of a write', () => {
  stateAfter('3', '2');
  expect(broken).toEqual(['C1']);
});

test.each([
  ['accepts an open slot without the key that MIGRATE has sent', A, 4, []],
  ['refuses it without another key', B, 4, ['C1']],
  ['refuses it without that key at an offset before MIGRATE', A, 3, ['C1']],
])('%s', (_, missing, offset, rules) => {
  stateAfter('3', '3');
  Object.assign(node, { position: { id: 'history', offset: 4 } });
  slot.migrating(node, [A], NOW_MS);
  actual.call(['DEL', missing], NOW_MS);
  reachedOffset = offset;
  slot.prepare(node, [], true, NOW_MS);
  expect(broken).toEqual(rules);
});

test('refuses the loss of a write that had reached the node', () => {
  reachedOffset = 2;
  stateAfter('1', '1');
  expect(broken).toContain('C1');
});

test('without an offset, refuses the loss of what the running node has written', () => {
  stateAfter('3', '3');
  slot.changedAt(node, false, NOW_MS);
  stateAfter('2', '2');
  expect(broken).toEqual(['C1']);
});

test.each([
  ['refuses an earlier state after a start without keys', '', ['C1']],
  ['accepts it after a start from files with keys', `SET ${A}`, []],
])('%s', (_, files, rules) => {
  slot.started(node, files);
  stateAfter('2', '2');
  expect(broken).toEqual(rules);
});
