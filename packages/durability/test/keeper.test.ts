// What the keeper `c` promises, accepts and answers.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { Driver } from './driver.ts';
import { recordOf } from './fixtures.ts';

const chosen = recordOf();

it.each([
  [2, 3, 'a'],
  [3, 3, 'a'],
  [4, 4, 'b'],
])('answers a bid for term %i after it has promised term 3', (term, promisedTerm, promisedTo) => {
  const c = new Driver('c');
  c.receive('a', { kind: 'ask', chosen, term: 3 });
  c.receive('b', { kind: 'ask', chosen, term });
  expect(c.sent('answer').at(-1)).toMatchObject({ to: 'b', promisedTerm, promisedTo });
});

it.each([
  [2, 1, 3],
  [3, 3, 3],
  [4, 4, 4],
])(
  'answers a proposal of term %i after it has promised term 3',
  (term, acceptedTerm, promisedTerm) => {
    const c = new Driver('c');
    c.receive('a', { kind: 'ask', chosen, term: 3 });
    c.receive('a', { kind: 'propose', chosen, record: recordOf({ term }) });
    expect(c.sent('answer').at(-1)).toMatchObject({
      accepted: { term: acceptedTerm },
      promisedTerm,
    });
  },
);

it('answers only with what is saved, and again after the next save', () => {
  const c = new Driver('c');
  const promised = () => c.sent('answer').map(({ promisedTerm }) => promisedTerm);
  c.saves = false;
  c.receive('a', { kind: 'ask', chosen, term: 2 });
  c.step({ kind: 'saving' });
  c.receive('a', { kind: 'ask', chosen, term: 3 });
  expect(promised()).toEqual([]);
  c.step({ kind: 'saved' });
  expect(promised()).toEqual([2]);
  c.step({ kind: 'saving' });
  c.step({ kind: 'saved' });
  expect(promised()).toEqual([2, 3]);
});

it('keeps the newer record, and sends it to a node with an older one', () => {
  const c = new Driver('c', { records: [recordOf({ version: 1 })] });
  c.learn(chosen);
  expect(c.sent('tell')).toMatchObject([{ to: 'a', chosen: { version: 1 } }]);
});

it('gives a slot to the greater slot epoch, whatever the generations are', () => {
  const c = new Driver('c', { records: [recordOf({ generation: 5 })] });
  c.learn(recordOf({ shard: 't', members: 'd', slots: SlotSet.parse('5-19'), slotEpoch: 1 }));
  expect(c.machine.slotsOf(c.record).toString()).toBe('0-4');
});
