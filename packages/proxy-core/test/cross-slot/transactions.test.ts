// Transactions with keys in several slots. The keys b, c and a are on the first, second and third primary.

import type { Reply } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { transaction } from '../support/actors.ts';
import { moveSlotOf, SlotMove, shown } from '../support/operator.ts';
import { type VirtualClient, VirtualProxy } from '../support/virtual-proxy.ts';

const split = (replicas = 0, retrySeconds = 20) =>
  new VirtualProxy({ crossSlot: true, retrySeconds }, { replicas, delayMs: 1 });

function send(client: VirtualClient, ...lines: string[]): void {
  for (const command of transaction(...lines)) client.send(...command);
  for (let i = 0; i <= lines.length; i++) client.next();
}

function result(client: VirtualClient): Reply {
  const reply = client.next();
  return Array.isArray(reply) ? reply.map(shown) : shown(reply);
}

function exec(client: VirtualClient, ...lines: string[]): Reply {
  send(client, ...lines);
  return result(client);
}

/** Lets time pass until a node has a key. */
function untilWritten({ cluster }: VirtualProxy, node: number): void {
  const { server } = cluster.nodes[node];
  expect(cluster.time.advanceUntil(() => server.keyspace.databases[0].size > 0, 1000)).toBe(true);
}

it('without the option, the errors name it where it would help', () => {
  const client = new VirtualProxy({}, { replicas: 0 }).connect();
  const call = (line: string) => String(shown(client.call(...line.split(' '))));
  for (const line of ['WATCH a b', 'BRPOP a b 1', 'SELECT 1']) {
    expect(call(line)).toContain('--cross-slot yes');
  }
  for (const line of ['MULTI', 'SET a 1']) call(line);
  for (const line of ['SET b 1', 'DEL a b'])
    expect(call(line)).toMatch(/^-CROSSSLOT.*--cross-slot yes/);
  expect(call('RENAME a b')).toMatch(/^-CROSSSLOT.*3300$/);
  expect(call('EXEC')).toMatch(/^-EXECABORT/);
});

describe('nothing is written', () => {
  it('if one node is out of memory, or a command needs one slot', () => {
    const scene = split();
    const client = scene.connect();
    scene.cluster.call(scene.ownerOf('a'), 'CONFIG', 'SET', 'maxmemory', '1');
    expect(exec(client, 'SET b 1', 'SET a 1')).toMatch(/^-EXECABORT .*OOM/);
    expect(exec(client, 'SET b 1', 'RENAME b c')).toMatch(/^-EXECABORT/);
    expect(exec(client, 'SET b 1', 'EVAL return 2 b c')).toMatch(/^-EXECABORT/);
    expect(client.call('GET', 'b')).toBeNull();
  });

  it('if a shard is down, and the other slots stay usable meanwhile', () => {
    const scene = split(0, 1);
    const [client, other] = [scene.connect(), scene.connect()];
    client.call('GET', 'a');
    scene.cluster.nodes[scene.ownerOf('a')].kill();
    send(client, 'SET b 1', 'SET a 1');
    expect(other.call('GET', 'b')).toBeNull();
    expect(client.received).toEqual([]);
    expect(result(client)).toMatch(/^-CLUSTERDOWN/);
    expect(scene.cluster.call(0, 'DBSIZE')).toBe(0);
  });

  it('if a watched key in any slot has changed or moved', () => {
    const scene = split();
    const [client, other] = [scene.connect(), scene.connect()];
    const changes = ['a', 'b', 'c'].map((key) => () => other.call('SET', key, '0'));
    for (const change of [...changes, () => moveSlotOf(scene, 'c')]) {
      expect(client.call('WATCH', 'a', 'b', 'c')).toBe('OK');
      change();
      expect(exec(client, 'SET d 1', 'INCR a', 'INCR b')).toBeNull();
    }
    expect(client.call('MGET', 'a', 'b', 'd')).toEqual(['0', '0', null]);
    client.call('WATCH', 'a', 'b', 'c');
    expect(exec(client, 'SET d 1', 'INCR a', 'INCR b')).toEqual(['OK', 1, 1]);
    expect(client.call('DBSIZE')).toBe(4);
  });
});

describe('after its first part', () => {
  it('a transaction finishes through a failover, also if its client has left', () => {
    const scene = split(1);
    const client = scene.connect();
    send(client, 'SET b 1', 'SET c 1', 'SET a 1');
    untilWritten(scene, 0);
    client.connection.destroy();
    scene.cluster.nodes[2].kill();
    // The read waits for the transaction.
    expect(scene.connect().call('MGET', 'a', 'b', 'c')).toEqual(['1', '1', '1']);
  });

  it.each([
    ['not executed', 'kill'],
    ['may have been executed', 'pause'],
  ] as const)('a part that fails is reported as %s, and stops the rest', (outcome, fault) => {
    const scene = split(0, 1);
    const client = scene.connect();
    send(client, 'SET b 1', 'SET c 1', 'SET a 1', 'DEL b c');
    untilWritten(scene, 0);
    scene.cluster.nodes[2][fault]();
    expect(result(client)).toEqual([
      'OK',
      'OK',
      expect.stringMatching(new RegExp(`^-ERR ${outcome}: .*this part has failed`)),
      expect.stringMatching(/^-ERR not executed: .*succeeded for 0 of 2 keys/),
    ]);
    expect([0, 1].map((node) => scene.cluster.call(node, 'DBSIZE'))).toEqual([1, 1]);
  });
});

describe('a script that uses a key of another node', () => {
  const REACH = "EVAL return(redis.call('INCR',ARGV[1])) 1";
  const sizes = ({ cluster }: VirtualProxy) => [0, 1, 2].map((i) => cluster.call(i, 'DBSIZE'));

  it('fails EXEC with one error that names the executed parts, and stops the rest', () => {
    const scene = split();
    const reply = exec(scene.connect(), 'MSET b 1 c 1', 'INCR c', `${REACH} b a`, 'SET a 1');
    expect(reply).toMatch(/^-ERR .* command 3 was refused for its slot\./);
    expect(reply).toContain('not undone: command 1 in slot 3300; commands 1-2 in slot 7365.');
    expect(reply).toContain('Partly executed: command 3 in slot 3300.');
    expect(reply).toContain('non local key');
    expect(sizes(scene)).toEqual([1, 1, 0]);
  });

  it('in the first part leaves the other parts unsent', () => {
    const scene = split();
    expect(exec(scene.connect(), `${REACH} b a`, 'SET c 1')).toMatch(/^-ERR .*No other part was/);
    expect(sizes(scene)).toEqual([0, 0, 0]);
  });

  it('after the watched slot names the commands that ran out of their order, and frees the locks', () => {
    const scene = split();
    const client = scene.connect();
    client.call('WATCH', 'a');
    const reply = exec(client, 'INCR a', `${REACH} b c`, 'INCR a');
    expect(reply).toMatch(/command 2 was refused.*: commands 1, 3 in slot 15495\./);
    expect(client.call('MGET', 'a', 'b')).toEqual(['2', null]);
    expect(sizes(scene)).toEqual([0, 0, 1]);
  });

  it('after many parts gets an error of bounded length', () => {
    const writes = Array.from({ length: 100 }, (_, i) => `INCR ${'bc'[i % 2]}`);
    const reply = exec(split().connect(), ...writes, `${REACH} a b`);
    expect(reply).toContain('command 8 in slot 7365; 92 more, up to command 100 in slot 7365.');
  });

  it('keeps the array in a transaction that is not split, as other errors do', () => {
    const client = split().connect();
    const error = (code: string) => expect.stringMatching(new RegExp(`^-${code} `));
    expect(exec(client, 'SET b 1', `${REACH} b a`)).toEqual(['OK', error('ERR')]);
    expect(exec(client, 'SET c 1', 'LPOP b', 'SET a 1')).toEqual(['OK', error('WRONGTYPE'), 'OK']);
  });
});

it('a user without EXISTS notices a watched key that was created at the target of a migration', () => {
  const scene = new VirtualProxy({ passLogin: true }, { replicas: 0 });
  const [client, other] = [scene.connect(), scene.connect()];
  other.call('AUTH', 'default', 'any');
  other.call('ACL', 'SETUSER', 'app', 'on', '>word', '~*', '+@all');
  client.call('AUTH', 'app', 'word');
  const increment = (meanwhile?: () => void) => {
    client.call('WATCH', '{a}watched');
    meanwhile?.();
    return exec(client, 'INCR a');
  };
  expect(increment()).toEqual([1]);
  for (const node of [0, 1, 2]) scene.cluster.call(node, 'ACL', 'SETUSER', 'app', '-exists');
  expect([increment(), increment()]).toEqual([null, [2]]);
  const create = () => {
    new SlotMove(scene, 'a');
    other.call('SET', '{a}watched', '1');
  };
  expect(increment(create)).toBeNull();
});

it('a transaction that only reads waits for the lock of another proxy, and sees its last part', () => {
  const scene = split();
  const writer = scene.connect(scene.cluster.startProxy({ settings: { crossSlot: true } }));
  const reader = scene.connect();
  reader.call('GET', 'a');
  writer.call('WATCH', 'b');
  send(
    writer,
    'SET b 1',
    ...Array.from({ length: 40 }, (_, i) => `INCR ${'cd'[i % 2]}`),
    'SET a 1',
  );
  scene.cluster.time.advanceUntil(() => scene.cluster.call(0, 'EXISTS', 'b') === 1, 1000);
  reader.call('WATCH', 'a', 'b');
  expect(reader.call('MGET', 'a', 'b')).toEqual([null, '1']);
  expect(exec(reader)).toBeNull();
});

it('a transaction with a report goes to the primary, although reads go to replicas', () => {
  const scene = new VirtualProxy({ reads: 'preferReplica' });
  scene.cluster.advance(3000);
  expect(exec(scene.connect(), 'GET a', 'ECHO here')).toEqual([null, 'here']);
  const stats = scene.cluster.call(scene.ownerOf('a'), 'INFO', 'commandstats') as Uint8Array;
  expect(new TextDecoder().decode(stats)).toContain('cmdstat_echo:calls=1');
});

it('PUBLISH follows the writes before it, and counts the subscribers', () => {
  const scene = split();
  const [client, subscriber] = [scene.connect(), scene.connect()];
  subscriber.call('SUBSCRIBE', 'news');
  send(client, 'SET a 1', 'SET b 1', 'PUBLISH news done');
  expect(subscriber.next()).toEqual(['message', 'news', 'done']);
  expect(scene.cluster.call(0, 'DBSIZE')).toBe(1);
  expect(result(client)).toEqual(['OK', 'OK', 1]);
});

it('the lock of a proxy that has crashed expires', () => {
  const scene = split();
  const client = scene.connect();
  client.call('WATCH', 'a');
  send(client, 'SET a 1', 'SET b 1');
  untilWritten(scene, 0);
  scene.proxy.kill();
  const other = scene.connect(scene.cluster.startProxy({ settings: { crossSlot: true } }));
  expect(other.call('KEYS', '*')).toEqual([]);
  other.call('WATCH', 'a');
  expect(exec(other, 'SET a 2', 'SET b 2')).toEqual(['OK', 'OK']);
});
