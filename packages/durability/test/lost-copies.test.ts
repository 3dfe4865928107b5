import { expect, it } from 'vitest';
import { formatMessage, parseMessage } from '../src/index.ts';
import { Driver } from './driver.ts';
import { recordOf } from './fixtures.ts';

const RECORD = recordOf({ members: 'ab', keepers: 'bcd' });

/** The primary `c` is no member and does not know the member `a`. The member `b` has lost its data. */
function candidate(): Driver {
  const facts = {
    isPrimary: () => true,
    isDisposable: () => true,
    isUnknown: (node: string) => node === 'a',
  };
  const c = new Driver('c', { records: [RECORD], facts, electionFacts: { primary: () => null } });
  c.answer('b');
  c.receive('b', { kind: 'tell', chosen: RECORD, lostId: 'b' });
  c.wait(1000);
  return c;
}

it('asks the other members about a member that it does not know, and waits', () => {
  const c = candidate();
  expect(c.sent('tell')).toContainEqual({ to: 'b', kind: 'tell', chosen: RECORD, missedNode: 'a' });
  expect(c.bids).toEqual([]);
});

it.each([
  ['a member', 'b', true, [2]],
  ['a keeper that is no member', 'd', true, []],
  ['a member, but has met the node since', 'b', false, []],
])('learns from %s that the last member is forgotten', (_name, from, isUnknown, bids) => {
  const c = candidate();
  c.facts.isUnknown = (node) => isUnknown && node === 'a';
  c.receive(from, { kind: 'tell', chosen: RECORD, forgottenNode: 'a' });
  expect(c.bids).toEqual(bids);
});

it.each([
  [true, true, ['a']],
  [true, false, []],
  [false, true, []],
])('disposable: %s, lacks the node: %s, reports as forgotten: %j', (isDisposable, lacks, nodes) => {
  const facts = { isDisposable: () => isDisposable, isUnknown: () => lacks };
  const b = new Driver('b', { records: [RECORD], facts });
  b.receive('c', { kind: 'tell', chosen: RECORD, missedNode: 'a' });
  expect(b.sent('tell').flatMap(({ forgottenNode }) => forgottenNode ?? [])).toEqual(nodes);
});

it.each(['soughtId', 'lostId', 'missedNode', 'forgottenNode'])('sends %s as text', (field) => {
  const text = formatMessage({ kind: 'tell', chosen: RECORD, [field]: 'a' });
  expect(parseMessage(text)).toMatchObject({ kind: 'tell', [field]: 'a' });
});
