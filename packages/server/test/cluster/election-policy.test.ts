// An election strategy that is passed to a whole server.

import { expect, it } from 'vitest';
import type { ElectionPolicy } from '../../src/index.ts';
import { Machines, NODE_TIMEOUT_MS } from '../support/machines.ts';

/** Nodes 3 and 4 replicate node 0, which then dies. */
function failOver(electionPolicy: ElectionPolicy) {
  const configs = Array(5).fill('cluster-allow-replica-migration no');
  const machines = new Machines(configs, 3, { electionPolicy });
  machines.call(4, `CLUSTER REPLICATE ${machines.call(0, 'CLUSTER MYID')}`);
  // The strategy outlasts a change of the cluster's directives.
  for (const i of [3, 4]) machines.call(i, 'CONFIG SET cluster-replica-validity-factor 20');
  machines.time.advance(NODE_TIMEOUT_MS);
  machines.stop(0);
  machines.time.advance(3 * NODE_TIMEOUT_MS);
  const elected = [3, 4].filter((i) => machines.server(i).replication.role === 'primary');
  return { elected, log: machines.log(elected[0]).join('\n') };
}

it.each([3, 4])('elects the replica that it prefers: node %i', (preferred) => {
  const { elected, log } = failOver({
    rank: ({ topology }) => {
      const isPreferred = topology.addressOf(topology.self).host === `10.0.0.${preferred}`;
      return { own: isPreferred ? 0 : 1, shard: 0 };
    },
    delayMs: (_candidate, rank) => 123 + 3000 * rank.own,
  });
  expect(elected).toEqual([preferred]);
  expect(log).toContain('delayed for 123 milliseconds');
});

const rank = () => ({ own: 0, shard: 0 });

it.each([
  ['TypeError', { rank: () => null, delayMs: () => 0 }],
  ['RangeError: delayMs returned NaN', { rank, delayMs: () => Number.NaN }],
  ['RangeError: delayMs returned -1', { rank, delayMs: () => -1 }],
  ['RangeError: shiftMs returned Infinity', { rank, delayMs: () => 500, shiftMs: () => 1 / 0 }],
])('is replaced by the preset after a %s', (reason, policy) => {
  const { elected, log } = failOver(policy as ElectionPolicy);
  expect(elected).toHaveLength(1);
  expect(log.split(`so slotmesh-election-strategy applies: ${reason}`)).toHaveLength(2);
});
