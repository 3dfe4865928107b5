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

it('a primary without durable writes waits for a replica that loads for longer than any timeout', () => {
  const [PRIMARY, REPLICA] = [0, 3];
  const machines = new Machines(Array(4).fill('appendonly yes'), 3);
  machines.call(PRIMARY, `EVAL redis.call('SET',KEYS[1],string.rep('x',1e6)) 1 ${keyOf(0, 0)}`);
  machines.time.advance(2000);
  machines.stop(PRIMARY);
  machines.stop(REPLICA);
  machines.start(REPLICA, `10.0.0.${REPLICA}`, 500);
  machines.start(PRIMARY, `10.0.0.${PRIMARY}`);
  machines.time.advance(NODE_TIMEOUT_MS + 8000);
  expect(machines.call(REPLICA, 'INFO persistence')).toContain('\nloading:1');
  expect(machines.call(PRIMARY, 'CLUSTER INFO')).toContain('cluster_state:fail');
  machines.time.advance(15_000);
  expect(machines.call(PRIMARY, `STRLEN ${keyOf(0, 0)}`)).toBe(1e6);
});
