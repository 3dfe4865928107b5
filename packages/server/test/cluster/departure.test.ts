// SHUTDOWN with FAILOVER and SAFE. The scripts of the simulator have the choice of the successor, and late messages.

import { expect, it } from 'vitest';
import { shutdownRequest } from '../../src/shutdown.ts';
import { Machines } from '../support/machines.ts';
import { keyOf } from '../support/moving.ts';

const REFUSED = '-ERR Errors trying to SHUTDOWN. Check logs.';
const KEY = keyOf(0, 0);

/** Node 2 replicates node 0. Node 1 has no replica. */
function cluster(): Machines {
  const machines = new Machines(Array(3).fill('cluster-manual-failover-timeout 1000'), 2);
  expect(machines.call(0, `SET ${KEY} 1`)).toBe('OK');
  return machines;
}

it('hands the slots over before the end, also with SAFE', () => {
  const machines = cluster();
  machines.call(0, 'SHUTDOWN SAFE FAILOVER');
  expect(machines.server(0).state).toBe('over');
  expect(machines.call(2, `INCR ${KEY}`)).toBe(2);
});

it('is refused with SAFE while the node has slots, unless it is forced', () => {
  const machines = cluster();
  expect(machines.call(0, 'SHUTDOWN SAFE')).toBe(REFUSED);
  expect(machines.call(1, 'SHUTDOWN SAFE FAILOVER')).toBe(REFUSED);
  expect(machines.call(0, `INCR ${KEY}`)).toBe(2);
  machines.call(2, 'SHUTDOWN SAFE FAILOVER');
  machines.call(1, 'SHUTDOWN SAFE FORCE');
  expect([0, 1, 2].map((i) => machines.server(i).state)).toEqual(['running', 'over', 'over']);
});

it('takes writes while it waits for a successor, and can be aborted', () => {
  const machines = cluster();
  machines.stop(2);
  const results: boolean[] = [];
  machines.server(0).stop(shutdownRequest(['failover']), (hasEnded) => results.push(hasEnded));
  machines.time.advance(500);
  expect(machines.call(0, `INCR ${KEY}`)).toBe(2);
  expect(machines.call(0, 'SHUTDOWN ABORT')).toBe('OK');
  machines.time.advance(2000);
  expect(results).toEqual([false]);
  expect(machines.call(0, `INCR ${KEY}`)).toBe(3);
});
