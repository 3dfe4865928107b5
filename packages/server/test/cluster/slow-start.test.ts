import { expect, it } from 'vitest';
import { Machines, NODE_TIMEOUT_MS } from '../support/machines.ts';
import { keyOf } from '../support/moving.ts';

it('a replica that gets messages from the bus while it loads its data follows its primary afterwards', () => {
  const [PRIMARY, REPLICA] = [0, 3];
  const machines = new Machines(Array(4).fill('appendonly yes'), 3);
  machines.call(PRIMARY, `INCR ${keyOf(0, 0)}`);
  machines.time.advance(100);
  machines.stop(REPLICA);
  machines.start(REPLICA, `10.0.0.${REPLICA}`, NODE_TIMEOUT_MS / 2);
  machines.time.advance(4 * NODE_TIMEOUT_MS);
  expect(machines.call(PRIMARY, `INCR ${keyOf(0, 0)}`)).toBe(2);
  expect(machines.call(REPLICA, 'INFO replication')).toContain('master_link_status:up');
});
