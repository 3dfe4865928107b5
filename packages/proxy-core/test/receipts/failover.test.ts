// Through the proxy of a durable shard, a command in flight gets its true reply and runs once.

import { describe, expect, it } from 'vitest';
import {
  durableShard,
  heal,
  holdReplies,
  infoNumber,
  leaderOf,
  repliesTo,
  sendLines,
} from '../support/durable-shard.ts';
import { last } from '../support/single-shard.ts';

const LOST = '-ERR connection to the node lost, the command may have been executed';
const INCREMENT = "return(redis.call('INCR',KEYS[1]))";

/** Each calls `send` at the moment that it is about. */
const FAULTS = {
  'the primary crashes before the commands': (scene, send) => {
    const primary = scene.cluster.nodes[leaderOf(scene)];
    primary.pause();
    send();
    primary.kill();
  },
  'the primary crashes before it replicates': (scene, send) => {
    const leader = leaderOf(scene);
    for (const other of [1, 2]) scene.cluster.setCut(leader, (leader + other) % 3, true);
    send();
    scene.cluster.nodes[leader].kill();
  },
  'the primary crashes before it replies': (scene, send) => {
    const member = holdReplies(scene);
    send();
    scene.cluster.nodes[leaderOf(scene)].kill();
    member.resume();
  },
  'the primary freezes, and wakes after its successor has served': (scene, send) => {
    const primary = scene.cluster.nodes[leaderOf(scene)];
    primary.pause();
    send();
    scene.cluster.advance(10_000);
    primary.resume();
  },
  'the primary closes the connection': (scene, send) => {
    const member = holdReplies(scene);
    send();
    scene.cluster.connect(leaderOf(scene)).send(['CLIENT', 'KILL', 'TYPE', 'normal'], () => 0);
    scene.cluster.advance(10);
    member.resume();
  },
  'all nodes crash': (scene, send) => {
    holdReplies(scene);
    send();
    for (const node of scene.cluster.nodes) node.kill();
    scene.cluster.advance(3000);
    heal(scene);
  },
};

const WORK = [
  ['a write', ['INCR n'], [2], '2'],
  ['a pipeline', ['INCR n', 'INCR n', 'INCR n'], [2, 3, 4], '4'],
  [
    'reads among writes',
    ['GET n', 'INCR n', 'GET n', 'GET n', 'INCR n', 'GET n'],
    ['1', 2, '2', '2', 3, '3'],
    '3',
  ],
  ['a write without effect before another', ['SETNX n 7', 'DEL n', 'INCRBY n 5'], [0, 1, 5], '5'],
  [
    'a failed write',
    ['LPUSH n x', 'DEL n', 'INCR n'],
    [expect.stringMatching(/^-WRONGTYPE/), 1, 1],
    '1',
  ],
  [
    'a transaction',
    ['MULTI', 'GET n', 'INCR n', 'EXEC'],
    ['OK', 'QUEUED', 'QUEUED', ['1', 2]],
    '2',
  ],
  ['a script', [`EVAL ${INCREMENT} 1 n`, 'INCR n'], [2, 3], '3'],
  ['FLUSHALL', ['FLUSHALL', 'INCR n'], ['OK', 1], '1'],
];

describe.each(Object.entries(FAULTS))('when %s', (_name, strike) => {
  it('every client gets its true replies, and each write runs once', () => {
    // FLUSHALL would empty the databases of the other clients.
    for (const work of [WORK.slice(0, -1), WORK.slice(-1)]) {
      const scene = durableShard();
      const clients = work.map((_, i) => {
        const client = scene.connect();
        expect(last(client, `SELECT ${i}`, 'INCR n')).toBe(1);
        return client;
      });
      strike(scene, () => {
        for (const [i, [, lines]] of work.entries()) sendLines(scene, clients[i], lines);
      });
      for (const [i, [name, lines, expected]] of work.entries()) {
        expect(repliesTo(clients[i], lines), name).toEqual(expected);
      }
      heal(scene);
      expect(clients.map((client) => client.call('GET', 'n'))).toEqual(work.map((row) => row[3]));
    }
  });

  it('clients that share a link keep their own order', () => {
    const scene = durableShard();
    const clients = [scene.connect(), scene.connect()];
    for (const [i, client] of clients.entries()) client.call('INCR', `n${i}`);
    const turns = [
      [0, 'GET n0'],
      [1, 'INCR n1'],
      [0, 'INCR n0'],
      [1, 'GET n1'],
    ];
    strike(scene, () => {
      for (const [i, line] of turns) sendLines(scene, clients[i], [line]);
    });
    expect(turns.map(([i]) => clients[i].next())).toEqual(['1', 2, 2, '2']);
  });

  it('a blocked pop gets its element, and an idle one goes on waiting', () => {
    const scene = durableShard();
    const [producer, worker, idle] = [scene.connect(), scene.connect(), scene.connect()];
    producer.call('DEL', 'jobs');
    sendLines(scene, worker, ['BLPOP jobs 0']);
    sendLines(scene, idle, ['BRPOP other 0']);
    strike(scene, () => sendLines(scene, producer, ['RPUSH jobs a b']));
    expect([producer.next(), worker.next()]).toEqual([2, ['jobs', 'a']]);
    heal(scene);
    expect(last(producer, 'RPUSH other c', 'LRANGE jobs 0 -1')).toEqual(['b']);
    expect(idle.next()).toEqual(['other', 'c']);
  });

  it('a watched transaction has run if it says so, and else has not', () => {
    const scene = durableShard();
    const client = scene.connect();
    last(client, 'WATCH n', 'MULTI', 'INCR n', 'EXEC', 'WATCH n', 'MULTI', 'INCR n');
    strike(scene, () => sendLines(scene, client, ['EXEC']));
    const reply = client.next();
    heal(scene);
    expect([
      [null, '1'],
      [[2], '2'],
    ]).toContainEqual([reply, client.call('GET', 'n')]);
  });
});

describe('receipts are part of the data', () => {
  /** A write has run and has lost its reply. The proxy is frozen while `meanwhile` runs. */
  function interrupted(directives, meanwhile) {
    const scene = durableShard({}, directives);
    const client = scene.connect();
    client.call('INCR', 'n');
    const member = holdReplies(scene);
    sendLines(scene, client, ['INCR n']);
    scene.proxy.process.pause();
    scene.cluster.connect(0).send(['CLIENT', 'KILL', 'TYPE', 'normal'], () => 0);
    scene.cluster.advance(10);
    member.resume();
    meanwhile(scene);
    scene.proxy.process.resume();
    return { scene, client };
  }

  it.each(['yes', 'no'])('after a rewrite with aof-use-rdb-preamble %s', (preamble) => {
    const { scene, client } = interrupted({ 'aof-use-rdb-preamble': preamble }, ({ cluster }) => {
      for (const i of cluster.nodes.keys()) cluster.call(i, 'BGREWRITEAOF');
      cluster.advance(1000);
      for (const node of cluster.nodes) node.kill();
    });
    heal(scene);
    expect([client.next(), client.call('GET', 'n')]).toEqual([2, '2']);
  });

  it('after a full synchronization', () => {
    const { scene, client } = interrupted({}, (inner) => {
      for (const node of inner.cluster.nodes.slice(1)) {
        node.kill();
        for (const path of [...node.disk.files.keys()]) {
          if (path.includes('appendonly')) node.disk.files.delete(path);
        }
        heal(inner);
      }
      expect(infoNumber(inner, 0, 'sync_full')).toBe(2);
      inner.cluster.nodes[0].kill();
    });
    expect([client.next(), client.call('GET', 'n')]).toEqual([2, '2']);
    expect(leaderOf(scene)).not.toBe(0);
  });

  it('a replica that lacks the last write gets its receipt without a snapshot', () => {
    const scene = durableShard();
    const client = scene.connect();
    client.call('INCR', 'n');
    scene.cluster.setCut(0, 1, true);
    sendLines(scene, client, ['INCR n']);
    for (const node of scene.cluster.nodes) node.kill();
    heal(scene);
    expect(client.next()).toBe(2);
    const counts = (field) => [0, 1, 2].map((node) => infoNumber(scene, node, field));
    expect(counts('sync_full')).toEqual([0, 0, 0]);
    expect(new Set(counts('receipt_bytes')).size).toBe(1);
  });

  it('a link that only a former primary has opened causes no snapshot and no lost write', () => {
    const scene = durableShard();
    scene.connect().call('INCR', 'n');
    for (const other of [1, 2]) scene.cluster.setCut(0, other, true);
    sendLines(scene, scene.connect(), ['BLPOP jobs 0']);
    scene.cluster.nodes[0].kill();
    scene.cluster.advance(5000);
    heal(scene);
    expect(infoNumber(scene, leaderOf(scene), 'sync_full')).toBe(0);
    expect(scene.cluster.call(0, 'LOSTWRITES', 'LIST')).toEqual([]);
  });
});

describe('the proxy never guesses', () => {
  it('after an accepted loss', () => {
    const scene = durableShard();
    const { cluster } = scene;
    const client = scene.connect();
    client.call('INCR', 'n');
    cluster.setCut(0, 1, true);
    sendLines(scene, client, ['INCR n']);
    for (const i of [0, 2]) cluster.nodes[i].kill();
    cluster.advance(5000);
    expect(cluster.call(1, 'CLUSTER', 'DURABLE', 'ACCEPT-LOSS')).toBe('OK');
    expect(repliesTo(client, ['INCR n'])).toEqual([LOST]);
    expect(client.call('GET', 'n')).toBe('1');
  });

  it('after a cache has started empty', () => {
    const scene = durableShard({}, { appendonly: 'no', 'slotmesh-disposable': 'yes' });
    const client = scene.connect();
    client.call('INCR', 'n');
    FAULTS['all nodes crash'](scene, () => sendLines(scene, client, ['INCR n']));
    expect(repliesTo(client, ['INCR n'])).toEqual([LOST]);
    expect(client.call('GET', 'n')).toBe(null);
  });

  it('when the shard stays away', () => {
    const scene = durableShard({ retrySeconds: 3 });
    const client = scene.connect();
    client.call('INCR', 'n');
    holdReplies(scene);
    sendLines(scene, client, ['INCR n']);
    for (const node of scene.cluster.nodes) node.kill();
    expect(repliesTo(client, ['INCR n'])).toEqual([LOST]);
  });

  it('about a script that two silent primaries have had', () => {
    const scene = durableShard();
    const { cluster } = scene;
    const client = scene.connect();
    const lines = [`EVAL ${INCREMENT} 1 n`];
    expect(last(client, ...lines)).toBe(1);
    const calls = () => (leaderOf(scene) > 0 ? cluster.nodes[leaderOf(scene)].server : null);
    cluster.nodes[0].pause();
    sendLines(scene, client, lines);
    // The successor freezes as soon as it has opened the link on which the script follows.
    cluster.setDelay(1, 5);
    cluster.setDelay(2, 5);
    cluster.time.advanceUntil(() => calls()?.processor.dataset.receipts.links.size > 1, 20_000);
    const second = leaderOf(scene);
    const hasOpened = () => cluster.nodes[second].server.cluster.durable.waits.size === 0;
    cluster.advance(1);
    cluster.time.advanceUntil(hasOpened, 1000);
    cluster.advance(1);
    cluster.nodes[second].pause();
    cluster.nodes[0].resume();
    expect(repliesTo(client, lines)).toEqual([
      `${LOST}. It is not repeated, because it may have stopped the node`,
    ]);
    expect(client.call('GET', 'n')).toBe('1');
  });

  it('without durable writes: a write fails, and a blocked client is disconnected', () => {
    const scene = durableShard();
    const [client, worker] = [scene.connect(), scene.connect()];
    client.call('INCR', 'n');
    expect(scene.cluster.call(0, 'CLUSTER', 'DURABLE', 'OFF')).toBe('OK');
    scene.cluster.advance(3000);
    expect(last(client, 'INCR n', 'GET n', 'INCR n')).toBe(3);
    sendLines(scene, worker, ['BLPOP jobs 0']);
    scene.cluster.nodes[0].pause();
    sendLines(scene, client, ['INCR n']);
    scene.cluster.nodes[0].kill();
    expect(repliesTo(client, ['INCR n'])).toEqual([LOST]);
    expect(() => worker.next()).toThrow('closed');
  });
});

describe('a blocked client that has finished sending', () => {
  it.each(['before', 'after'])('gets the element that it took, also %s a crash', (when) => {
    const scene = durableShard();
    const [producer, worker, idle] = [scene.connect(), scene.connect(), scene.connect()];
    producer.call('DEL', 'jobs');
    sendLines(scene, worker, ['BLPOP jobs 0']);
    sendLines(scene, idle, ['BLPOP other 0']);
    const finish = () => {
      for (const client of [worker, idle]) client.connection.halfClose();
      scene.cluster.advance(1);
    };
    FAULTS['the primary crashes before it replies'](scene, () => {
      sendLines(scene, producer, ['RPUSH jobs a']);
      if (when === 'before') finish();
    });
    if (when === 'after') {
      scene.cluster.advance(1);
      finish();
    }
    expect([producer.next(), worker.next()]).toEqual([1, ['jobs', 'a']]);
    expect(() => idle.next()).toThrow('closed');
    expect(last(producer, 'RPUSH other b', 'LLEN other')).toBe(1);
  });
});

it.each([
  ['HSCAN', (i) => ['HSET', 'c', `${i}`, 'x'], {}],
  ['SSCAN', (i) => ['SADD', 'c', `m${i}`], {}],
  ['ZSCAN', (i) => ['ZADD', 'c', '0.5', `${i}`], { reads: 'roundRobin' }],
])('%s returns every element through a failover', (scan, add, settings) => {
  const scene = durableShard(settings);
  const client = scene.connect();
  for (let i = 0; i < 600; i++) client.send(...add(i));
  for (let i = 0; i < 600; i++) client.next();
  const seen = new Set();
  let cursor = '0';
  for (let step = 0; step === 0 || cursor !== '0'; step++) {
    expect(step).toBeLessThan(12);
    if (step === 3) scene.cluster.nodes[0].kill();
    const [next, elements] = client.call(scan, 'c', cursor, 'COUNT', '100');
    for (const one of elements) if (one !== 'x' && one !== '0.5') seen.add(one);
    cursor = next;
  }
  expect(seen.size).toBe(600);
});

it('WAIT waits for a primary that has too few replicas', () => {
  const scene = durableShard();
  const client = scene.connect();
  client.call('INCR', 'n');
  const require = (count) => scene.cluster.call(0, 'CONFIG', 'SET', 'min-replicas-to-write', count);
  require('3');
  sendLines(scene, client, ['WAIT 1 100']);
  scene.cluster.advance(500);
  require('1');
  expect(client.next()).toBeGreaterThan(0);
});

describe('a link gets receipts', () => {
  it('when its shard turns durable writes on', () => {
    const scene = durableShard();
    const client = scene.connect();
    for (const [i, mode] of ['OFF', 'ON'].entries()) {
      expect(scene.cluster.call(0, 'CLUSTER', 'DURABLE', mode)).toBe('OK');
      scene.cluster.advance(5000);
      const lines = ['INCR n', 'GET n', `EVAL ${INCREMENT} 1 n`];
      sendLines(scene, client, lines);
      expect(repliesTo(client, lines)).toEqual([2 * i + 1, String(2 * i + 1), 2 * i + 2]);
    }
    FAULTS['the primary crashes before it replies'](scene, () =>
      sendLines(scene, client, ['INCR n']),
    );
    expect([client.next(), client.call('GET', 'n')]).toEqual([5, '5']);
  });

  it('for a user who may run one command', () => {
    const scene = durableShard({ passLogin: true });
    for (const i of scene.cluster.nodes.keys()) {
      scene.cluster.call(i, ...'ACL SETUSER app on >word ~n +incr'.split(' '));
    }
    const client = scene.connect();
    expect(last(client, 'AUTH app word', 'INCR n')).toBe(1);
    FAULTS['the primary crashes before it replies'](scene, () =>
      sendLines(scene, client, ['INCR n']),
    );
    expect([client.next(), client.call('INCR', 'n')]).toEqual([2, 3]);
  });

  it('for a transaction whose script pauses', () => {
    const scene = durableShard({}, { 'busy-reply-threshold': '1' });
    const client = scene.connect();
    client.call('INCR', 'n');
    const spin = 'for i = 1, 3000000 do end return redis.call("INCR", KEYS[1])';
    last(client, 'MULTI', 'INCR n');
    client.call('EVAL', spin, '1', 'n');
    FAULTS['the primary crashes before it replies'](scene, () => {
      client.send('EXEC');
      scene.cluster.advance(500);
    });
    expect([client.next(), client.call('GET', 'n')]).toEqual([[2, 3], '3']);
  });
});
