// Nodes whose default user may neither replicate nor receive keys: they log in to each other with `masteruser`, or with AUTH2.

import { expect, test } from 'vitest';
import { keyOf, Moving, SOURCE, TARGET } from '../support/moving.ts';

/** As in docs/security.md. */
const NODE_RULES = '+ping +psync +replconf +cluster|syncslots';
const MIGRATE_RULES = '~* +select +restore-asking';
const REPLICA_OF_TARGET = 4;

function withUsers(rules: string, replicas = 0): Moving {
  const moving = new Moving(replicas);
  for (const node of moving.cluster.nodes.keys()) {
    moving.call(node, 'ACL', 'SETUSER', 'node', 'on', '>secret', ...rules.split(' '));
    moving.call(node, 'CONFIG', 'SET', 'masteruser', 'node', 'masterauth', 'secret');
    moving.call(
      node,
      'ACL',
      'SETUSER',
      'default',
      '-psync',
      '-sync',
      '-replconf',
      '-cluster|syncslots',
      '-restore-asking',
    );
  }
  moving.call(TARGET, 'CLIENT', 'KILL', 'TYPE', 'replica');
  moving.fill(10, 2);
  return moving;
}

test('slots move atomically and reach the replicas, with a user that may use no key', () => {
  const moving = withUsers(NODE_RULES, 1);
  moving.cluster.advance(3000);
  expect(moving.call(TARGET, 'CLIENT', 'LIST', 'TYPE', 'replica')).toContain('user=node');
  expect(moving.migrate(9)).toBe('OK');
  expect(moving.until('success', 'failed').state).toBe('success');
  moving.cluster.advance(1000);
  expect([...moving.sizes(), moving.call(REPLICA_OF_TARGET, 'DBSIZE')]).toEqual([0, 20, 20]);
});

test('a migration whose user lacks the permission fails with the cause, and keeps the keys', () => {
  const moving = withUsers('+ping');
  moving.migrate(9);
  expect(moving.until('success', 'failed')).toMatchObject({
    state: 'failed',
    message: expect.stringContaining('NOPERM'),
  });
  expect(moving.sizes()).toEqual([20, 0]);
});

test('a migration whose user loses the permission midway keeps the keys', () => {
  const moving = Moving.slowly();
  moving.call(TARGET, 'ACL', 'SETUSER', 'default', '-cluster|syncslots');
  expect(moving.until('success', 'failed').state).toBe('failed');
  expect(moving.sizes()).toEqual([100, 0]);
});

test('MIGRATE logs in with AUTH2, and keeps a key that the target refuses', () => {
  const moving = withUsers(MIGRATE_RULES);
  moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', moving.id(SOURCE));
  moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', moving.id(TARGET));
  const migrate = [
    'MIGRATE',
    moving.cluster.nodes[TARGET].address,
    '6379',
    keyOf(0, 0),
    '0',
    '500',
  ];
  expect(moving.call(SOURCE, ...migrate)).toContain('NOPERM');
  expect(moving.sizes()).toEqual([20, 0]);
  expect(moving.call(SOURCE, ...migrate, 'AUTH2', 'node', 'secret')).toBe('OK');
  expect(moving.sizes()).toEqual([19, 1]);
});
