// A real primary with a read lease is frozen until its successor has taken a write. SLOTMESH_TEST_ROUNDS=100 is the full size.

import { afterEach, expect, it } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { endAll } from '../support/program.ts';
import { askAt, logIn, RecommendedSetup } from '../support/recommended-setup.ts';

const ROUNDS = Number(process.env.SLOTMESH_TEST_ROUNDS ?? 3);
const FLAGS = '--slotmesh-read-lease yes --cluster-node-timeout 1000'.split(' ');

const directory = useFolder();
afterEach(endAll);

it(
  'a primary that is frozen with a lease answers no stale read when it wakes',
  async () => {
    const setup = new RecommendedSetup(directory, 'store', ...FLAGS);
    await setup.start();
    for (let round = 1; round <= ROUNDS; round++) {
      const former = await setup.leader();
      const readers = await Promise.all([0, 1, 2].map(() => logIn(setup.ports[former])));
      const leased = async () => {
        const replies = await readers[0].pipeline([
          ['GET', 'a'],
          ['INFO', 'slotmesh'],
        ]);
        return /durable_leased_replies:(\d+)/.exec(`${replies[1]}`)?.[1];
      };
      const before = await leased();
      await until('a read uses the lease', async () => (await leased()) !== before);
      const { child } = setup.nodes[former];
      child.kill('SIGSTOP');
      const reads = [];
      try {
        const successor = await setup.leader([0, 1, 2].filter((i) => i !== former));
        expect(await askAt(setup.ports[successor], 'SET', 'a', `new-${round}`)).toBe('OK');
        reads.push(
          readers[0].text('GET', 'a'),
          readers[1].text('MGET', 'a'),
          readers[2].text('EVAL_RO', "return redis.call('GET', KEYS[1])", 1, 'a'),
        );
      } finally {
        child.kill('SIGCONT');
      }
      const outcomes = await Promise.allSettled(reads);
      const values = outcomes.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
      expect(values.filter((value) => value !== `new-${round}`)).toEqual([]);
      for (const reader of readers) reader.close();
    }
  },
  120_000 + ROUNDS * 30_000,
);
