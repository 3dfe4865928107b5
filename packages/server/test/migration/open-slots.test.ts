// Slots that move key by key, beside other work.

import { expect, it } from 'vitest';
import { keyOf, Moving, OTHER, SOURCE, TARGET } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

it('an open slot at the target does not hold up a migration whose TAKE has come too late', () => {
  const moving = Moving.slowly();
  const { cluster } = moving;
  expect(moving.call(TARGET, 'CLUSTER', 'SETSLOT', '16000', 'IMPORTING', moving.id(OTHER))).toBe(
    'OK',
  );
  cluster.setDelay(TARGET, 5);
  const isGranted = () =>
    cluster.nodes[SOURCE].server.exports.list()[0].state === 'failover-granted';
  expect(cluster.time.advanceUntil(isGranted, 20_000)).toBe(true);
  cluster.nodes[TARGET].pause();
  cluster.advance(1500);
  cluster.nodes[TARGET].resume();
  expect(moving.until('success', 'failed').state).toBe('success');
});

it('a script is taken back in a transaction with INFO, as the proxy sends it', () => {
  const moving = new Moving();
  const [here, gone] = [keyOf(0, 0), keyOf(0, 1)];
  const client = new Talk(moving.cluster, SOURCE);
  client.say(`SET ${here} 0`);
  moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', moving.id(SOURCE));
  moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', moving.id(TARGET));
  const script = [
    'EVAL',
    "redis.call('INCR', ARGV[1]) redis.call('INCR', ARGV[2])",
    '0',
    here,
    gone,
  ];
  expect(client.say('MULTI', 'INFO commandstats', script, 'EXEC').at(-1)).toMatch(/^-TRYAGAIN /);
  expect(client.say(`GET ${here}`)).toEqual(['0']);
});

it('a slot that moves as a whole cannot be opened', () => {
  const moving = Moving.slowly();
  const refusal = '-ERR Slot 0 is being moved by CLUSTER MIGRATESLOTS';
  expect(moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', moving.id(SOURCE))).toBe(
    refusal,
  );
  expect(moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', moving.id(TARGET))).toBe(
    refusal,
  );
  expect(moving.until('success', 'failed').state).toBe('success');
});
