// Scripts, transactions and blocked clients while their keys move.

import { describe, expect, it } from 'vitest';
import { keyOf, Moving, SOURCE, TARGET } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const [QUEUE, JOB, LIST, NEW] = [0, 1, 2, 3].map((i) => keyOf(0, i));
const ELSEWHERE = keyOf(1, 0);
const TRY_AGAIN = expect.stringMatching(/^-TRYAGAIN /);

/** Counts in the declared key, and then in the key of its argument. */
const COUNT_BOTH = "redis.call('INCR', KEYS[1]) return redis.call('INCR', ARGV[1])";
const countBoth = (declared: string, undeclared: string, head = ''): string[] => [
  'EVAL',
  head + COUNT_BOTH,
  '1',
  declared,
  undeclared,
];

class Scene extends Moving {
  talk(node = SOURCE): Talk {
    return new Talk(this.cluster, node);
  }

  open(): this {
    this.talk().say(`MSET ${QUEUE} 0 ${JOB} 10`);
    expect(this.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', this.id(SOURCE))).toBe('OK');
    expect(this.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', this.id(TARGET))).toBe('OK');
    return this;
  }

  move(key: string, ...options: string[]): void {
    const { address } = this.cluster.nodes[TARGET];
    this.talk().say(['MIGRATE', address, '6379', key, '0', '5000', ...options]);
  }

  /** The key stays in transit for half a second. */
  moveSlowly(key: string, ...options: string[]): void {
    this.call(TARGET, 'CLIENT', 'PAUSE', '500', 'WRITE');
    this.move(key, ...options);
  }

  /** Moves slot 0 as a whole, up to a state of its end. */
  handOverUntil(state: string): void {
    this.cluster.setDelay(TARGET, 50);
    expect(this.migrate(0)).toBe('OK');
    this.until(state);
  }
}

describe('a script in a slot that is split between two nodes', () => {
  it.each(['', '#!lua\n'])('leaves no trace if an undeclared key has left: %j', (head) => {
    const scene = new Scene().open();
    scene.move(JOB);
    expect(scene.talk().say(countBoth(QUEUE, JOB, head), `GET ${QUEUE}`)).toEqual([TRY_AGAIN, '0']);
    expect(scene.call(SOURCE, 'CLUSTER', 'COUNTKEYSINSLOT', '0')).toBe(1);
  });

  it('restores thousands of keys with their expiry, and sends none of their messages', () => {
    const scene = new Scene().open();
    const [client, listener] = [scene.talk(), scene.talk()];
    scene.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'STABLE');
    const each = (body: string) => `for i = 1, 2000 do local key = KEYS[1] .. i ${body} end`;
    const create = each("redis.call('SET', key, i, 'PXAT', '9007199254740993')");
    client.say(['EVAL', create, '1', QUEUE], 'CONFIG SET notify-keyspace-events KA');
    scene.open().move(JOB);
    listener.say('PSUBSCRIBE *');
    const change = each("redis.call('DEL', key) redis.call('SADD', key, 'member')");
    const script = `${change} return redis.call('GET', ARGV[1])`;
    expect(client.say(['EVAL', script, '1', QUEUE, JOB], `GET ${QUEUE}2000`)).toEqual([
      TRY_AGAIN,
      '2000',
    ]);
    expect(client.say(`PEXPIRETIME ${QUEUE}1`).map(String)).toEqual(['9007199254740993']);
    expect(listener.hear(0)).toEqual([]);
    client.say(['EVAL', change, '1', QUEUE]);
    expect(listener.hear(0)).toHaveLength(4000);
  });

  it('cannot take a key that has not arrived for a missing one, even with pcall', () => {
    const scene = new Scene().open();
    scene.move(QUEUE);
    const script = "redis.call('INCR', KEYS[1]) return {pcall(redis.pcall, 'GET', ARGV[1])}";
    const client = scene.talk(TARGET);
    expect(client.say('ASKING', ['EVAL', script, '1', QUEUE, JOB])).toEqual(['OK', TRY_AGAIN]);
    scene.move(JOB);
    expect(client.say('ASKING', countBoth(QUEUE, JOB), 'ASKING', `GET ${QUEUE}`)).toEqual([
      'OK',
      11,
      'OK',
      '1',
    ]);
  });

  it('creates its declared key at the target, and may delete and create keys that are here', () => {
    const scene = new Scene().open();
    const script = "redis.call('DEL', ARGV[1]) return redis.call('INCR', ARGV[1])";
    expect(scene.talk().say(['EVAL', script, '1', QUEUE, JOB])).toEqual([1]);
    expect(scene.talk(TARGET).say('ASKING', countBoth(NEW, NEW))).toEqual(['OK', 2]);
  });

  it('is seen by replicas, subscribers and watchers only if it is not taken back', () => {
    const scene = new Scene(1);
    const { cluster } = scene;
    const elements = Array.from({ length: 3000 }, (_, i) => `element${i}`);
    const hash = keyOf(0, 4);
    scene
      .talk()
      .say(['RPUSH', LIST, ...elements], `HSET ${hash} a 1 b 2`, `HEXPIRE ${hash} 100 FIELDS 1 a`);
    scene.open().call(SOURCE, 'CONFIG', 'SET', 'notify-keyspace-events', 'El');
    const [listener, watcher, client] = [scene.talk(), scene.talk(), scene.talk()];
    listener.say('SUBSCRIBE news __keyevent@0__:lpop');
    watcher.say(`WATCH ${LIST}`);
    const digests = (): unknown[] => {
      cluster.advance(100);
      return cluster.nodes.map((_, node) => scene.call(node, 'DEBUG', 'DIGEST'));
    };
    const before = digests();
    const script = `
      redis.call('LPOP', ARGV[1], 1000) redis.call('DEL', ARGV[2]) redis.call('PEXPIRE', KEYS[1], 90000)
      local receivers = redis.call('PUBLISH', 'news', 'done')
      redis.call('GET', ARGV[3]) return receivers`;
    expect(client.say(['EVAL', script, '1', QUEUE, LIST, hash, NEW])).toEqual([TRY_AGAIN]);
    expect(digests()).toEqual(before);
    expect(client.say(`HTTL ${hash} FIELDS 2 a b`, `TTL ${QUEUE}`)).toEqual([[100, -1], -1]);
    expect(listener.hear(0)).toEqual([]);
    expect(watcher.say('MULTI', 'EXEC', `WATCH ${LIST}`)).toEqual(['OK', [], 'OK']);

    expect(client.say(['EVAL', script, '1', QUEUE, LIST, hash, JOB], 'WAIT 1 0')).toEqual([1, 1]);
    expect(listener.hear(0)).toEqual([
      ['message', '__keyevent@0__:lpop', LIST],
      ['message', 'news', 'done'],
    ]);
    expect(watcher.say('MULTI', 'EXEC')).toEqual(['OK', null]);
    const after = digests();
    expect(after[SOURCE]).not.toBe(before[SOURCE]);
    expect(after.filter((digest) => digest === after[SOURCE])).toHaveLength(2);
  });

  it('takes its whole transaction back', () => {
    const scene = new Scene().open();
    const replies = scene
      .talk()
      .say('MULTI', `INCR ${JOB}`, countBoth(QUEUE, NEW), 'EXEC', `MGET ${QUEUE} ${JOB}`);
    expect(replies.slice(3)).toEqual([TRY_AGAIN, ['0', '10']]);
  });

  it('gets an error that invites no repeat after a change that cannot be taken back', () => {
    const scene = new Scene().open();
    const script = "redis.call('FLUSHDB') return redis.call('GET', ARGV[1])";
    expect(scene.talk().say(['EVAL', script, '1', QUEUE, JOB])).toEqual([
      expect.stringMatching(/^-ERR .*non local key/),
    ]);
  });
});

it('a shard channel in a transaction does not hide that a key has left', () => {
  const scene = new Scene().open();
  scene.move(JOB);
  const replies = scene.talk().say('MULTI', `SPUBLISH ${QUEUE} x`, `INCR ${JOB}`, 'EXEC');
  expect(replies[3]).toMatch(/^-ASK 0 /);
});

// A missing key may be in the rest of the file, or at a replica. A client waits for a short load, and not for a long one.
it.each([
  [50, /^-CLUSTERDOWN /],
  [1000, /^-LOADING /],
])('a source that restarts after a crash, with %i ms per file step, gives no ASK', (ms, error) => {
  const scene = new Scene(1, 0, { appendonly: 'yes', 'slotmesh-writable-delay-ms': '0' }).open();
  const { cluster } = scene;
  const source = cluster.nodes[SOURCE];
  cluster.advance(100);
  source.kill();
  source.disk.intercept = (_, proceed) => cluster.time.after(ms, () => proceed());
  source.start();
  cluster.advance(ms / 4);
  const client = scene.talk();
  client.send(`SET ${NEW} 1`);
  expect(client.hear(1000)).toEqual([expect.stringMatching(error)]);
});

describe('while MIGRATE carries a key', () => {
  it('a script that touches it waits, and other scripts run', () => {
    const scene = new Scene().open();
    scene.moveSlowly(JOB);
    const client = scene.talk();
    expect(client.say(countBoth(QUEUE, JOB))).toEqual([]);
    expect(scene.talk().say(countBoth(QUEUE, ELSEWHERE))).toEqual([1]);
    expect(client.hear(1000)).toEqual([TRY_AGAIN]);
    expect(client.say(`GET ${QUEUE}`)).toEqual(['1']);
  });

  it('a transaction with such a script runs once afterwards, and keeps its watches', () => {
    const scene = new Scene().open();
    scene.moveSlowly(JOB, 'COPY');
    const [client, watcher] = [scene.talk(), scene.talk()];
    const transaction = ['MULTI', `INCR ${QUEUE}`, countBoth(QUEUE, JOB), 'EXEC'];
    expect(client.say(...transaction)).toHaveLength(3);
    expect(watcher.say(`WATCH ${ELSEWHERE}`, ...transaction)).toHaveLength(4);
    scene.call(SOURCE, 'SET', ELSEWHERE, '1');
    expect(client.hear(1000)).toEqual([[1, 11]]);
    expect(watcher.say(`GET ${QUEUE}`)).toEqual([null, '2']);
  });

  // A client that got ASK could create the key at the target, where the copy that is in flight would replace it.
  describe.each([
    ['expires', [`PEXPIRE ${JOB} 100`], []],
    [
      'loses its last field',
      ['MULTI', `DEL ${JOB}`, `HSETEX ${JOB} PX 100 FIELDS 1 a 1`, 'EXEC'],
      [],
    ],
    [
      'is evicted',
      [],
      ['CONFIG SET maxmemory-policy allkeys-random maxmemory 1', 'CONFIG SET maxmemory 0'],
    ],
  ])('and the key %s', (_name, before, meanwhile) => {
    it.each<[string, (string | string[])[], unknown[]]>([
      ['a command', [`SET ${JOB} new`], []],
      ['a transaction', ['MULTI', `SET ${JOB} new`, 'EXEC'], ['OK', 'QUEUED']],
      ['a script', [countBoth(JOB, JOB)], []],
    ])('%s is sent to the target only afterwards', (_form, commands, atOnce) => {
      const scene = new Scene().open();
      scene.talk().say(...before);
      scene.moveSlowly(JOB, 'REPLACE');
      scene.talk().say(...meanwhile);
      scene.cluster.advance(300);
      const client = scene.talk();
      expect(client.say(...commands)).toEqual(atOnce);
      expect(client.hear(1000)).toEqual([expect.stringMatching(/^-ASK 0 /)]);
    });
  });

  it('a woken BLMOVE does not push to it', () => {
    const scene = new Scene();
    const client = scene.talk();
    client.say(`RPUSH ${LIST} old`, `BLMOVE ${NEW} ${LIST} LEFT RIGHT 0`);
    scene.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', scene.id(SOURCE));
    scene.moveSlowly(LIST, 'COPY');
    expect(scene.talk().say(`RPUSH ${NEW} new`, `LLEN ${NEW}`)).toEqual([1, 1]);
    expect(client.hear(100)).toEqual([]);
    expect(client.hear(1000)).toEqual(['new']);
  });
});

describe('a blocked client in an open slot', () => {
  it('follows its stream to the target', () => {
    const scene = new Scene();
    const [reader, consumer] = [scene.talk(), scene.talk()];
    consumer.say(
      `XGROUP CREATE ${LIST} g $ MKSTREAM`,
      `XREADGROUP GROUP g c BLOCK 0 STREAMS ${LIST} >`,
    );
    reader.say(`XREAD BLOCK 0 STREAMS ${LIST} 0`);
    scene.open().move(LIST);
    for (const client of [reader, consumer])
      expect(client.hear(200)).toEqual([expect.stringMatching(/^-ASK 0 /)]);
  });

  it('waits at the target after ASKING', () => {
    const scene = new Scene().open();
    const client = scene.talk(TARGET);
    client.say('ASKING', `BLPOP ${LIST} 0`);
    expect(client.hear(1000)).toEqual([]);
    scene.talk(TARGET).say('ASKING', `RPUSH ${LIST} a`);
    expect(client.hear(0)).toEqual([[LIST, 'a']]);
  });
});

describe('while a slot is handed over as a whole', () => {
  const MOVED = expect.stringMatching(/^-MOVED 0 /);

  it.each<[string, (string | string[])[], unknown]>([
    ['a script', [countBoth(QUEUE, QUEUE)], MOVED],
    ['a script in a transaction', ['MULTI', countBoth(QUEUE, QUEUE), 'EXEC'], MOVED],
    ['PFCOUNT', [`PFCOUNT ${LIST}`], MOVED],
    [
      'a script without keys',
      [['EVAL', "return redis.call('INCR', ARGV[1])", '0', QUEUE]],
      expect.stringMatching(/^-ERR .*non local key/),
    ],
  ])('%s waits, and changes nothing', (_name, commands, reply) => {
    const scene = new Scene();
    scene.call(SOURCE, 'SET', QUEUE, '0');
    scene.handOverUntil('failover-paused');
    const client = scene.talk();
    expect(client.say(...commands)).toHaveLength(commands.length - 1);
    expect(scene.talk().say(countBoth(ELSEWHERE, ELSEWHERE), `GET ${QUEUE}`)).toEqual([2, '0']);
    expect(client.hear(1000)).toEqual([reply]);
    expect(scene.call(TARGET, 'GET', QUEUE)).toBe('0');
  });

  it('no client sees that a key was evicted, because the target may have it', () => {
    const scene = new Scene();
    scene.call(SOURCE, 'SET', QUEUE, '0');
    scene.handOverUntil('failover-paused');
    const client = scene.talk();
    client.say('CONFIG SET maxmemory-policy allkeys-random maxmemory 1');
    expect(client.say('DBSIZE', `GET ${QUEUE}`)).toEqual([0]);
    expect(client.hear(1000)).toEqual([MOVED]);
  });

  it('reads wait once the target may have the slot', () => {
    const scene = new Scene();
    scene.handOverUntil('failover-granted');
    const client = scene.talk();
    expect(client.say(`GET ${QUEUE}`)).toEqual([]);
    expect(client.hear(1000)).toEqual([MOVED]);
  });
});

it('a script on a replica is redirected only while it has had no effect', () => {
  const scene = new Scene(1);
  const replica = scene.replicaOf(SOURCE);
  const client = scene.talk(replica);
  client.say('READONLY');
  expect(
    client.say(
      countBoth(QUEUE, QUEUE),
      countBoth(QUEUE, QUEUE, "redis.call('PUBLISH', 'c', 'm') "),
    ),
  ).toEqual([expect.stringMatching(/^-MOVED 0 /), expect.stringMatching(/^-READONLY /)]);
});
