// Scripts that run for longer than `busy-reply-threshold`.

import { expect, test } from 'vitest';
import { TestNode } from '../../test/support/test-node.ts';
import { TestReplication } from '../../test/support/test-replication.ts';

const BUSY =
  '-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.\r\n';

/** Each look at the clock takes a second, so every script with a loop is slow. */
function slowNode(replication?: TestReplication): TestNode {
  const node = new TestNode(replication === undefined ? {} : { replication });
  let seconds = 0;
  node.monotonicUs = () => ++seconds * 1_000_000;
  return node;
}

/** Runs the turns that scripts have asked for, at most `count`. */
function runTurns(node: TestNode, count = 1000): void {
  for (let i = 0; i < count && node.later.length > 0; i++) node.later.shift()!();
}

test('a script that never ends is paused, and SCRIPT KILL ends it', () => {
  const node = slowNode();
  const client = node.connect();
  const other = node.connect();
  expect(client.run('EVAL', 'while true do end', '0')).toBe('');
  runTurns(node, 3);
  expect(other.run('GET', 'a')).toBe(BUSY);
  expect(other.run('SHUTDOWN')).toBe(BUSY);
  expect(other.run('FUNCTION', 'KILL')).toBe(BUSY);
  expect(other.run('MULTI')).toBe('+OK\r\n');
  expect(other.run('GET', 'a')).toBe(BUSY);
  expect(other.run('EXEC')).toContain('-EXECABORT Transaction discarded because of: BUSY');
  expect(client.run('GET', 'a')).toBe('');
  expect(other.run('SCRIPT', 'KILL')).toBe('+OK\r\n');
  runTurns(node);
  expect(client.take()).toMatch(/^-ERR Script killed by user with SCRIPT KILL\..*\r\n\$-1\r\n$/);
  expect(other.run('SCRIPT', 'KILL')).toBe('-NOTBUSY No scripts in execution right now.\r\n');
  expect(other.run('GET', 'a')).toBe('$-1\r\n');
});

const WORK = `
  local sum = 0
  local first = math.random()
  for i = 1, ARGV[1] do
    if i % 50000 == 0 then sum = sum + redis.call('incr', KEYS[1]) end
  end
  redis.call('incr', KEYS[1])
  return {sum, tostring(first)}`;

test('a script that has written goes on in parts, and does nothing twice', () => {
  const replication = new TestReplication();
  replication.feed.isActive = true;
  const node = slowNode(replication);
  const quick = new TestNode().connect().run('EVAL', WORK, '1', 'n', '2000000');
  const client = node.connect();
  const other = node.connect();
  expect(client.run('EVAL', WORK, '1', 'n', '2000000')).toBe('');
  runTurns(node, 2);
  expect(other.run('SCRIPT', 'KILL')).toContain('-UNKILLABLE Sorry the script already executed');
  runTurns(node);
  expect(client.take()).toBe(quick);
  expect(other.run('GET', 'n')).toBe('$2\r\n41\r\n');
  expect(replication.take()).toEqual(['MULTI', ...Array(41).fill('0 INCR n'), 'EXEC'].map(lower));
});

test.each([
  ['commands that walk all keys', "for i = 1, 50 do redis.call('KEYS', '*') end"],
  ['hashes of long texts', "local s = string.rep('x', 1e6) for i = 1, 30 do redis.sha1hex(s) end"],
])('a script is paused whose time goes into a few %s', (_, script) => {
  const node = slowNode();
  const client = node.connect();
  expect(client.run('EVAL', `${script} return 1`, '0')).toBe('');
  runTurns(node);
  expect(client.take()).toBe(':1\r\n');
});

test('other clients evict no key while a script is paused', () => {
  const node = slowNode();
  const client = node.connect();
  const limit = `${node.keyspace.usedBytes + 1_000_000}`;
  const settings = ['maxmemory', limit, 'maxmemory-policy', 'allkeys-lru'];
  expect(client.run('CONFIG', 'SET', ...settings)).toBe('+OK\r\n');
  const script = `redis.call('SETRANGE', KEYS[1], 2000000, 'x')
    for i = 1, 2000000 do end
    return redis.call('STRLEN', KEYS[1])`;
  expect(client.run('EVAL', script, '1', 'big')).toBe('');
  expect(node.connect().run('GET', 'a')).toBe(BUSY);
  runTurns(node);
  expect(client.take()).toBe(':2000001\r\n');
  expect(client.run('EXISTS', 'big')).toBe(':0\r\n');
});

test('a script evicts no key that its transaction has written', () => {
  const node = new TestNode();
  const client = node.connect();
  const limit = `${node.keyspace.usedBytes + 1_000_000}`;
  client.run('CONFIG', 'SET', 'maxmemory', limit, 'maxmemory-policy', 'allkeys-lru');
  client.run('MULTI');
  client.run('SETRANGE', 'big', '2000000', 'x');
  client.run('EVAL', "return redis.call('APPEND', KEYS[1], 'y')", '1', 'big');
  expect(client.run('EXEC')).toBe('*2\r\n:2000001\r\n:2000002\r\n');
});

const lower = (line: string): string => line.replace('INCR', 'incr');

test('EXEC goes on after a script that was paused', () => {
  const node = slowNode();
  const client = node.connect();
  client.run('MULTI');
  client.run('SET', 'a', '1');
  client.run('EVAL', WORK, '1', 'n', '2000000');
  client.run('SET', 'b', '1');
  client.run('EVAL', 'while true do end', '0');
  client.run('GET', 'n');
  expect(client.run('EXEC')).toBe('');
  const other = node.connect();
  while (!other.run('SCRIPT', 'KILL').startsWith('+OK')) runTurns(node, 1);
  runTurns(node);
  expect(client.take()).toMatch(
    /^\*5\r\n\+OK\r\n\*2\r\n:820\r\n\$\d+\r\n[.\d]+\r\n\+OK\r\n-ERR Script killed.*\r\n\$2\r\n41\r\n$/,
  );
  expect(other.run('MGET', 'a', 'b')).toBe('*2\r\n$1\r\n1\r\n$1\r\n1\r\n');
});

test('a script goes on when its client has left', () => {
  const node = slowNode();
  const client = node.connect();
  client.run('EVAL', WORK, '1', 'n', '2000000');
  node.processor.disconnect(client.session);
  runTurns(node);
  expect(node.connect().run('GET', 'n')).toBe('$2\r\n41\r\n');
});

test('a client tracks the keys of a script that reads only after it was paused', () => {
  const node = slowNode();
  const client = node.connect();
  const other = node.connect();
  client.run('HELLO', '3');
  client.run('CLIENT', 'TRACKING', 'ON');
  const script = "for i = 1, 1e6 do end return redis.call('get', KEYS[1])";
  expect(client.run('EVAL', script, '1', 'key')).toBe('');
  expect(other.run('EVAL', 'return 1', '1', 'another')).toBe(BUSY);
  runTurns(node);
  client.take();
  other.run('SET', 'key', '1');
  expect(client.take()).toBe('>2\r\n$10\r\ninvalidate\r\n*1\r\n$3\r\nkey\r\n');
});
