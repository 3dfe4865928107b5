// Emulated databases are as separate as real ones, or the command is refused.

import { describe, expect, it } from 'vitest';
import { shown } from '../support/operator.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const REASON = /emulates databases by prefixes.*--prefix-databases no/;

/** The key `{a}k` has the number of its database as its value. The nodes have databases too. */
function scene(prefixDatabases = true) {
  const options = { replicas: 0, directives: { 'cluster-databases': '16' } };
  const proxy = new VirtualProxy({ crossSlot: true, prefixDatabases }, options);
  const client = proxy.connect();
  const say = (line) => shown(client.call(...line.split(' ')));
  for (const database of [1, 0]) {
    say(`SELECT ${database}`);
    say(`SET {a}k ${database}`);
  }
  const contents = () =>
    [0, 1].map((database) => [say(`SELECT ${database}`), say('KEYS *'), say('GET {a}k')].join());
  return { proxy, say, contents };
}

describe('with prefixes', () => {
  it.each([
    [0, 'MOVE {a}k 2'],
    [1, 'MOVE {a}k 0'],
    [0, 'COPY {a}k {a}c DB 1'],
    [1, 'COPY {a}k {a}c DB 0'],
    [0, 'DEL x __db1__:{a}k'],
    [0, 'RENAME {a}k __db1__:{a}k'],
    [0, 'SORT {a}list GET __db1__:{a}*'],
    [0, "EVAL redis.call('flushdb') 1 {a}k"],
    [1, "EVAL redis.call('FLUSHDB') 1 {a}k"],
    [1, "EVAL return(redis.call('keys','*')) 1 {a}k"],
    [1, "EVAL redis.pcall('select',2) 1 {a}k"],
    [0, "SCRIPT LOAD redis.call('flushdb')"],
    [1, 'EVAL return(1) 2 lock channel:{lock}'],
    [1, 'CLUSTER GETKEYSINSLOT 15495 10'],
  ])('database %i refuses %s, also in a transaction', (database, line) => {
    const { say, contents } = scene();
    say(`SELECT ${database}`);
    expect(say(line)).toMatch(REASON);
    expect([say('MULTI'), say(line), say('EXEC')]).toEqual([
      'OK',
      expect.stringMatching(REASON),
      expect.stringContaining('EXECABORT'),
    ]);
    expect(contents()).toEqual(['OK,{a}k,0', 'OK,{a}k,1']);
  });

  it('values, channels and keys of other databases may look like a prefix', () => {
    const { say } = scene();
    const lines = ['SET __db16__:k __db1__:v', 'SPUBLISH __db1__:c m', 'COPY {a}k {a}c DB 0'];
    expect(lines.map(say)).toEqual(['OK', 0, 1]);
    expect(['SELECT 2', 'SET __db1__:k v', 'KEYS *'].map(say)).toEqual(['OK', 'OK', ['__db1__:k']]);
  });

  it('DBSIZE and RANDOMKEY in database 0 see no key of the others', () => {
    const { say } = scene();
    say('SELECT 1');
    say(`MSET ${Array.from({ length: 300 }, (_, i) => `k${i} v`).join(' ')}`);
    expect(['SELECT 0', 'DBSIZE', 'RANDOMKEY'].map(say)).toEqual(['OK', 1, '{a}k']);
    expect(['DEL {a}k', 'DBSIZE', 'RANDOMKEY'].map(say)).toEqual([1, 0, null]);
  });
});

it("without prefixes the nodes' own databases serve all of that", () => {
  const { say } = scene(false);
  const lines = [
    ...['SELECT 1', 'MOVE {a}k 2', 'EVAL return(#KEYS) 2 lock channel:{lock}', 'RPUSH b x'],
    ...['BLPOP a b 1', 'MULTI', 'SET a 1', 'SET b 2', 'EXEC', 'DBSIZE', 'SELECT 2', 'GET {a}k'],
  ];
  expect(lines.map(say)).toEqual([
    ...['OK', 1, 2, 1, ['b', 'x'], 'OK', 'QUEUED', 'QUEUED', ['OK', 'OK'], 2, 'OK', '1'],
  ]);
  expect(['SELECT 0', 'KEYS *'].map(say)).toEqual(['OK', ['{a}k']]);
});
