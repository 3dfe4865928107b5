import { seededRandom } from '@slotmesh/machine';
import { expect, it } from 'vitest';
import { Failover, type FailoverEffect, factsWithoutData } from '../src/index.ts';
import { replica, short } from './support.ts';

it.each<[string, object, boolean]>([
  ['none', {}, true],
  ['only syncsEveryWrite', { syncsEveryWrite: () => true }, true],
  ['only isDurable', { isDurable: () => false }, true],
  ['both', { syncsEveryWrite: () => true, isDurable: () => false }, false],
  ['only isMember', { isMember: () => false }, false],
  ['none, and no data', { lastPrimaryInteractionMs: () => null }, false],
])('takes optional facts, also if they are set later: %s', (_what, given, stands) => {
  const bench = replica();
  bench.fail('a');
  const {
    topology,
    nowMs,
    failover: { options },
  } = bench;
  const facts = { ...factsWithoutData };
  const failover = new Failover({ topology, options, random: seededRandom(1), facts, nowMs });
  Object.assign(facts, given);
  const effects: FailoverEffect[] = [];
  failover.settle(nowMs, effects);
  expect(short(effects).includes('electionScheduled')).toBe(stands);
});
