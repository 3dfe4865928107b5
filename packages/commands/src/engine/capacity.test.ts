import { ArenaFullError } from '@slotmesh/keyspace';
import { expect, test } from 'vitest';
import { replicating } from '../../test/support/replicating.ts';
import { TestNode } from '../../test/support/test-node.ts';

const FULL = '-OOM this database cannot hold more data\r\n';
const OK = '+OK\r\n';
const SEGMENTS = 96;
/** As an element it takes a segment of its own; as a string it shares one with two others. */
const ELEMENT = 'e'.repeat(90_000);
const STRING = 's'.repeat(80_000);

function smallNode() {
  const { node, client, replication } = replicating('primary', { segmentsMax: SEGMENTS });
  /** Returns how many commands were accepted. */
  const fill = (command: (i: number) => string[]): number => {
    for (let i = 0; i < 3 * SEGMENTS; i++) {
      const reply = client.run(...command(i));
      if (reply === FULL) return i;
      expect(reply).not.toMatch(/^-/);
    }
    throw new Error('the database does not become full');
  };
  const expectReplicaToAgree = (): void => {
    const replica = new TestNode({ debug: 'yes' }).connect();
    for (const { words } of replication.stream) replica.run(...words);
    expect(replica.run('DEBUG', 'DIGEST')).toBe(client.run('DEBUG', 'DIGEST'));
    expect(node.calls).toEqual([]);
  };
  return { node, client, fill, expectReplicaToAgree };
}

test.each<[string, (i: number) => string[]]>([
  ['RPUSH', () => ['RPUSH', 'k', ELEMENT, ELEMENT, ELEMENT, ELEMENT, ELEMENT]],
  ['HSET', (i) => ['HSET', 'k', `a${i}`, ELEMENT, `b${i}`, ELEMENT]],
  ['SADD', (i) => ['SADD', 'k', `${i}${ELEMENT}`]],
  ['ZADD', (i) => ['ZADD', 'k', '1', `${i}${ELEMENT}`]],
  ['XADD', (i) => ['XADD', 'k', `${i + 1}-0`, 'f', ELEMENT]],
  ['MSET', (i) => ['MSET', `a${i}`, STRING, `b${i}`, STRING]],
])('%s is refused before it changes anything, and works again after a flush', (_, command) => {
  const { node, client, fill, expectReplicaToAgree } = smallNode();
  expect(fill(command)).toBeGreaterThan(10);
  expectReplicaToAgree();
  expect(client.run('FLUSHALL')).toBe(OK);
  while (node.keyspace.reclaim(1000) > 0);
  expect(client.run(...command(0))).not.toMatch(/^-/);
});

test('a single command that could not fit is refused by an empty database', () => {
  const { client } = smallNode();
  expect(client.run('RPUSH', 'k', ...Array(SEGMENTS).fill(ELEMENT))).toBe(FULL);
  expect(client.run('DBSIZE')).toBe(':0\r\n');
});

test('a full database refuses a transaction as a whole, and still serves a consumer', () => {
  const { client, fill, expectReplicaToAgree } = smallNode();
  const count = fill(() => ['RPUSH', 'k', ELEMENT]);
  for (const words of [['MULTI'], ['LPOP', 'k'], ['RPUSH', 'k', ELEMENT]]) client.run(...words);
  expect(client.run('EXEC')).toMatch(/^-EXECABORT .* OOM this database/);
  expect(client.run('LLEN', 'k')).toBe(`:${count}\r\n`);
  expect(client.run('LPOP', 'k')).toContain(ELEMENT);
  expectReplicaToAgree();
});

test('a script is refused at its first write, or finishes from the reserve', () => {
  const { client, expectReplicaToAgree } = smallNode();
  const script = "for i = 1, 3 do redis.call('rpush', 'k', ARGV[1]) end";
  let count = 0;
  while (count < SEGMENTS && !client.run('EVAL', script, '0', ELEMENT).startsWith('-OOM')) count++;
  expect(client.run('LLEN', 'k')).toBe(`:${3 * count}\r\n`);
  expectReplicaToAgree();
});

test('a script that uses up the reserve stops between two writes', () => {
  const { client, expectReplicaToAgree } = smallNode();
  const script = "for i = 1, 1000 do redis.call('rpush', 'k', ARGV[1], ARGV[1]) end";
  expect(client.run('EVAL', script, '0', ELEMENT)).toMatch(/^-OOM this database/);
  expectReplicaToAgree();
  expect(client.run('DEL', 'k')).toBe(':1\r\n');
});

test('a result that outgrows the reserve is not stored', () => {
  const { client, expectReplicaToAgree } = smallNode();
  client.run('SET', 'value', ELEMENT);
  client.run('RPUSH', 'names', ...Array(2 * SEGMENTS).fill('ue'));
  expect(client.run('SORT', 'names', 'BY', 'nosort', 'GET', 'val*', 'STORE', 'k')).toBe(FULL);
  expect(client.run('EXISTS', 'k')).toBe(':0\r\n');
  expectReplicaToAgree();
});

test('a replica stops the stream at a write that it has no room for', () => {
  const { client, replication, fromPrimary } = replicating('replica', { segmentsMax: SEGMENTS });
  let applied = -1;
  for (; replication.calls.length === 0 && applied < SEGMENTS; applied++) {
    fromPrimary('RPUSH', 'k', ELEMENT);
  }
  expect(replication.calls).toEqual([`stream failed: null: ${FULL.slice(1, -2)}`]);
  expect(client.run('LLEN', 'k')).toBe(`:${applied}\r\n`);
});

test('a write that meets the capacity half way is as fatal as any other half change', () => {
  const { node, client } = smallNode();
  const [database] = node.keyspace.databases;
  const setString = database.setString.bind(database);
  database.setString = (...args) => {
    if (database.size > 0) throw new ArenaFullError();
    setString(...args);
  };
  expect(() => client.run('MSET', 'a', '1', 'b', '2')).toThrow(/changed data by half/);
});
