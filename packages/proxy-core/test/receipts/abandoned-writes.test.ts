// The write of a client that has given up never replaces a later, acknowledged one.

import { encodeCommands } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { durableShard, heal, leaderOf, sendLines } from '../support/durable-shard.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const primaryOf = (scene) => scene.cluster.nodes[leaderOf(scene)];
const callPrimary = (scene, line) => scene.cluster.call(leaderOf(scene), ...line.split(' '));

/** Each begins an outage, and returns what ends it. */
const OUTAGES = {
  'the primary freezes, and resumes': (scene) => {
    const primary = primaryOf(scene);
    primary.pause();
    return () => primary.resume();
  },
  'the primary freezes, and is replaced': (scene) => {
    const primary = primaryOf(scene);
    primary.pause();
    return () => {
      scene.cluster.advance(6000);
      primary.resume();
    };
  },
  'the primary pauses its clients': (scene) => {
    callPrimary(scene, 'CLIENT PAUSE 60000 WRITE');
    return () => callPrimary(scene, 'CLIENT UNPAUSE');
  },
  'all nodes are down': (scene) => {
    for (const node of scene.cluster.nodes) node.kill();
    return () => heal(scene);
  },
  'the replicas are down': (scene) => {
    const primary = primaryOf(scene);
    for (const node of scene.cluster.nodes) if (node !== primary) node.kill();
    scene.cluster.advance(5000);
    return () => heal(scene);
  },
};

const WRITES = {
  SET: ['SET k old'],
  'a pipeline': ['GET k', 'SET k old', 'APPEND k er'],
  'a script': ["EVAL return(redis.call('SET',KEYS[1],'old')) 1 k"],
};

describe.each(Object.entries(OUTAGES))('when %s', (_name, begin) => {
  it.each(Object.entries(WRITES))('%s of a client that gives up does not run', (_what, lines) => {
    const scene = durableShard();
    const { cluster } = scene;
    const other = cluster.startProxy({});
    const [impatient, held, later] = [scene.connect(), scene.connect(), scene.connect(other)];
    for (const client of [later, held, impatient]) expect(client.call('SET', 'k', '0')).toBe('OK');
    const end = begin(scene);
    // The first write reaches the node's socket. The second finds a link that has stalled.
    for (const client of [impatient, held]) {
      sendLines(scene, client, lines);
      cluster.advance(800);
    }
    for (const client of [impatient, held]) client.connection.destroy();
    sendLines(scene, later, ['INCR later']);
    end();
    expect(later.next()).toBe(1);
    cluster.advance(5000);
    expect(later.call('GET', 'k')).toBe('0');
  });

  it('the writes of clients that wait run once', () => {
    const scene = durableShard();
    const clients = [scene.connect(), scene.connect()];
    for (const [i, client] of clients.entries()) client.call('SET', `n${i}`, '0');
    const end = begin(scene);
    for (const [i, client] of clients.entries()) {
      sendLines(scene, client, [`INCR n${i}`, `GET n${i}`, `INCR n${i}`]);
      scene.cluster.advance(800);
    }
    end();
    for (const client of clients) {
      expect([client.next(), client.next(), client.next()]).toEqual([1, '1', 2]);
    }
  });
});

it.each(Object.entries(WRITES))('%s does not outlast a client with a short timeout', (_, lines) => {
  const scene = durableShard();
  const { cluster } = scene;
  const [impatient, later] = [scene.connect(), scene.connect(cluster.startProxy({}))];
  for (const client of [later, impatient]) client.call('SET', 'k', '0');
  cluster.nodes[0].pause();
  sendLines(scene, later, ['INCR n']);
  sendLines(scene, impatient, lines);
  cluster.advance(200);
  impatient.connection.halfClose();
  sendLines(scene, later, ['SET k new']);
  cluster.nodes[0].resume();
  expect([later.next(), later.next()]).toEqual([1, 'OK']);
  cluster.advance(1000);
  expect(later.call('GET', 'k')).toBe('new');
});

it('a frozen proxy drops the writes of clients that have left meanwhile, and serves the others', () => {
  const scene = durableShard();
  const { cluster } = scene;
  const later = scene.connect(cluster.startProxy({}));
  const [impatient, patient] = [scene.connect(), scene.connect()];
  for (const client of [later, impatient, patient]) client.call('SET', 'k', '0');
  scene.proxy.process.pause();
  const newcomer = scene.connect();
  for (const client of [impatient, newcomer]) sendLines(scene, client, ['SET k old']);
  sendLines(scene, patient, ['INCR n']);
  cluster.advance(1000);
  for (const client of [impatient, newcomer]) client.connection.halfClose();
  expect(later.call('SET', 'k', 'new')).toBe('OK');
  scene.proxy.process.resume();
  expect(patient.next()).toBe(1);
  cluster.advance(1000);
  expect(later.call('GET', 'k')).toBe('new');
});

describe('a client that writes and leaves at once', () => {
  const writeAndLeave = (scene, line) => {
    const client = scene.connect();
    client.call('PING');
    client.send(...line.split(' '));
    scene.cluster.time.advanceUntil(() => false, 1);
    client.connection.destroy();
    scene.cluster.advance(1000);
  };

  describe.each(['the primary freezes, and resumes', 'the primary pauses its clients'])(
    'when %s',
    (outage) => {
      it.each([
        ['resets', 'destroy'],
        ['half-closes', 'halfClose'],
      ])('and %s keeps its write, which precedes a later one at another proxy', (_how, leave) => {
        const scene = durableShard();
        const { cluster } = scene;
        const later = scene.connect(cluster.startProxy({}));
        const senders = [scene.connect(), scene.connect()];
        for (const client of [later, ...senders]) client.call('DEL', 'list');
        const end = OUTAGES[outage](scene);
        // The other proxy's link is the first that the node reads.
        sendLines(scene, later, ['INCR n']);
        for (const [i, client] of senders.entries()) {
          client.send('RPUSH', 'list', `${i}`);
          cluster.advance(10);
          client.connection[leave]();
          cluster.advance(700);
        }
        sendLines(scene, later, ['RPUSH list later']);
        end();
        expect([later.next(), later.next()]).toEqual([1, 3]);
        expect(later.call('LRANGE', 'list', '0', '-1')).toEqual(['0', '1', 'later']);
      });
    },
  );

  it.each([5000, 50_000])('keeps a batch of %i writes through a stall', (count) => {
    const scene = durableShard({}, { appendonly: 'no' });
    const [sender, reader] = [scene.connect(), scene.connect()];
    sender.call('DEL', 'list');
    const end = OUTAGES['the primary pauses its clients'](scene);
    for (let sent = 0; sent < count; sent += 1000) {
      sender.connection.write(encodeCommands(Array(1000).fill(['RPUSH', 'list', 'element'])));
      scene.cluster.advance(1);
    }
    sender.connection.halfClose();
    scene.cluster.advance(2000);
    end();
    scene.cluster.time.advanceUntil(() => sender.isClosed, 60_000);
    expect(reader.call('LLEN', 'list')).toBe(count);
  });

  it('keeps its writes through a stall if it has turned replies off, however long it stays', () => {
    const scene = durableShard();
    const [sender, reader] = [scene.connect(), scene.connect()];
    sender.call('DEL', 'list');
    sendLines(scene, sender, ['CLIENT REPLY OFF']);
    const end = OUTAGES['the primary pauses its clients'](scene);
    for (let i = 0; i < 10; i++) sendLines(scene, sender, ['RPUSH list element']);
    sender.connection.halfClose();
    scene.cluster.advance(1000);
    end();
    scene.cluster.advance(1000);
    expect(reader.call('LLEN', 'list')).toBe(10);
  });

  it.each([
    [6, 'keeps them', 6],
    [34, 'has given up', 0],
  ])('after %i writes in a stall, 30 ms apart, %s', (count, _, expected) => {
    const scene = durableShard();
    const [sender, reader] = [scene.connect(), scene.connect()];
    sender.call('DEL', 'list');
    const end = OUTAGES['the primary pauses its clients'](scene);
    for (let i = 0; i < count; i++) {
      scene.cluster.advance(30);
      sender.send('RPUSH', 'list', 'element');
    }
    sender.connection.halfClose();
    scene.cluster.advance(1000);
    end();
    scene.cluster.advance(1000);
    expect(reader.call('LLEN', 'list')).toBe(expected);
  });

  it('is served on a link that an earlier stall has fenced', () => {
    const scene = durableShard();
    const reader = scene.connect();
    reader.call('SET', 'k', '0');
    scene.cluster.setDelay(0, 5);
    primaryOf(scene).pause();
    scene.cluster.advance(1000);
    scene.cluster.nodes[0].resume();
    scene.cluster.advance(1000);
    writeAndLeave(scene, 'SET k 1');
    expect(reader.call('GET', 'k')).toBe('1');
  });

  it('is served after a failover that the proxy has seen without clients', () => {
    const scene = new VirtualProxy();
    const first = scene.connect();
    first.call('SET', 'k', '0');
    first.connection.destroy();
    scene.cluster.nodes[scene.ownerOf('k')].kill();
    scene.cluster.advance(10_000);
    scene.cluster.setDelay(scene.ownerOf('k'), 5);
    writeAndLeave(scene, 'SET k 1');
    expect(scene.connect().call('GET', 'k')).toBe('1');
  });
});

describe('a stall of the node', () => {
  const stall = (scene, forMs) => {
    scene.cluster.nodes[0].pause();
    scene.cluster.advance(forMs);
    scene.cluster.nodes[0].resume();
  };

  it('ends no WATCH and no blocked command', () => {
    const scene = durableShard();
    const [watcher, worker] = [scene.connect(), scene.connect()];
    watcher.call('WATCH', 'n');
    sendLines(scene, worker, ['BLPOP jobs 0']);
    stall(scene, 1000);
    sendLines(scene, watcher, ['MULTI', 'RPUSH jobs a', 'EXEC']);
    expect([watcher.next(), watcher.next(), watcher.next()]).toEqual(['OK', 'QUEUED', [1]]);
    expect(worker.next()).toEqual(['jobs', 'a']);
  });

  it('keeps no write out when it comes again and again', () => {
    const scene = durableShard({}, { 'cluster-node-timeout': '60000' });
    const client = scene.connect();
    client.call('INCR', 'n');
    scene.cluster.setDelay(0, 2);
    client.send('INCR', 'n');
    for (let i = 0; i < 20 && client.received.length === 0; i++) {
      stall(scene, 700);
      scene.cluster.advance(1);
    }
    expect(client.received).toEqual([2]);
  });
});
