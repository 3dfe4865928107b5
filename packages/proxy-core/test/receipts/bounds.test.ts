// Large replies through the proxy of a durable shard: a link at its bound waits, and no receipt is forgotten.

import type { Reply } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { durableShard, heal, holdReplies, infoNumber, leaderOf } from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { VirtualClient } from '../support/virtual-proxy.ts';

const MIB = 1024 * 1024;
const LOST = '-ERR connection to the node lost, the command may have been executed';
const RECEIPTS = 'SLOTMESH.RECEIPTS';
const NO_FILES = { appendonly: 'no' };
const POP = "return redis.call('LPOP', KEYS[1])";

type Scene = ReturnType<typeof durableShard>;

/** Long strings become their length, so that a failure can be read. */
function brief(reply: Reply): unknown {
  if (Array.isArray(reply)) return reply.map(brief);
  return typeof reply === 'string' && reply.length > 1000 ? reply.length : shown(reply);
}

const next = (client: VirtualClient): unknown => brief(client.next());
const bytesOf = (size: number): Uint8Array => new Uint8Array(size).fill(0x78);
const receiptBytes = (scene: Scene, node = 0): number => infoNumber(scene, node, 'receipt_bytes');

/** Clients whose shared link is open. */
function writers(scene: Scene, count: number, proxy = scene.proxy): VirtualClient[] {
  const clients = Array.from({ length: count }, () => scene.connect(proxy));
  clients[0].call('INCR', 'opened');
  return clients;
}

/** The commands run and reach one replica. The primary crashes before it replies. */
function crashAfter(scene: Scene, send: () => void, waitMs = 50): void {
  const member = holdReplies(scene);
  send();
  scene.cluster.advance(waitMs);
  scene.cluster.nodes[leaderOf(scene)].kill();
  member.resume();
}

/** A link that names a proxy, and leaves 5 MB unacknowledged. */
function fullLink({ cluster }: Scene, name: string): VirtualClient {
  const link = openLink(cluster, name);
  cluster.call(0, 'SET', 'large', bytesOf(5_000_000));
  link.call('GETEX', 'large', 'EX', '1000');
  return link;
}

function openLink(cluster: Scene['cluster'], name: string): VirtualClient {
  const link = new VirtualClient(cluster, cluster.nodes[0]);
  link.call(RECEIPTS, 'OPEN', '30');
  link.send(RECEIPTS, 'ACK', '0', 'FROM', name);
  return link;
}

describe('in a crash', () => {
  it.each([1_200_000, 16 * MIB])('a popped job of %i bytes reaches its client', (size) => {
    const scene = durableShard({}, NO_FILES);
    const [client] = writers(scene, 1);
    scene.cluster.call(0, 'RPUSH', 'jobs', bytesOf(size), 'last');
    crashAfter(scene, () => client.send('LPOP', 'jobs'));
    expect([next(client), client.call('LLEN', 'jobs')]).toEqual([size, 1]);
  });

  it.each([50, 850])('200 clients get their replies of 200 KB, after a stall of %i ms', (ms) => {
    const scene = durableShard({}, NO_FILES);
    const clients = writers(scene, 200);
    scene.cluster.call(0, 'SET', 'page', bytesOf(200_000));
    const send = (): void => {
      for (const client of clients) client.send('GETEX', 'page', 'EX', '1000');
    };
    crashAfter(scene, send, ms);
    expect(clients.map(next)).toEqual(clients.map(() => 200_000));
  });

  it('300 blocked workers get one job each, while the node keeps few of those', () => {
    const scene = durableShard({}, { ...NO_FILES, maxmemory: '256mb' });
    const { cluster } = scene;
    const workers = Array.from({ length: 300 }, () => scene.connect());
    for (const worker of workers) worker.send('BLPOP', 'jobs', '0');
    const sizes = workers.map((_, i) => 200_000 + i);
    for (const size of sizes) cluster.call(0, 'RPUSH', 'staged', bytesOf(size));
    cluster.advance(500);
    crashAfter(scene, () => {
      cluster.connect(0).send(['RENAME', 'staged', 'jobs'], () => 0);
      cluster.advance(50);
      expect(cluster.nodes[0].server.processor.dataset.receipts.usedBytes).toBeLessThan(5 * MIB);
    });
    expect(workers.map((worker) => (next(worker) as number[])[1]).sort()).toEqual(sizes);
  });

  it('large reads before a write keep their replies', () => {
    const scene = durableShard({}, NO_FILES);
    const [client] = writers(scene, 1);
    scene.cluster.call(0, 'SET', 'page', bytesOf(1_500_000));
    crashAfter(scene, () => {
      for (const words of ['INCR n', 'GET page', 'GET page', 'DEL page'])
        client.send(...words.split(' '));
    });
    const expected = [1, 1_500_000, 1_500_000, 1];
    expect(expected.map(() => next(client))).toEqual(expected);
  });

  it.each([
    ['a command', [['LPOP', 'jobs']]],
    ['a script', [['EVAL', POP, '1', 'jobs']]],
    ['a transaction', [['MULTI'], ['LPOP', 'jobs'], ['EXEC']]],
  ])('%s with a reply past 16 MiB is in doubt, and no other command', (_name, commands) => {
    const scene = durableShard({}, NO_FILES);
    const [client, before, after] = writers(scene, 3);
    scene.cluster.call(0, 'RPUSH', 'jobs', bytesOf(17 * MIB), 'last');
    crashAfter(scene, () => {
      // A discarded transaction has not run, which only the lack of a doubt shows.
      scene.cluster.nodes[0].server.config.set([['maxmemory', '1']]);
      scene.cluster.nodes[0].server.processor.readSettings();
      before.send('EVAL', "#!lua\nreturn redis.call('INCR', KEYS[1])", '1', 'n');
      scene.cluster.advance(10);
      scene.cluster.nodes[0].server.config.set([['maxmemory', '0']]);
      scene.cluster.nodes[0].server.processor.readSettings();
      for (const words of commands) client.send(...words);
      scene.cluster.advance(10);
      after.send('INCR', 'm');
    });
    expect(commands.map(() => next(client)).at(-1)).toBe(LOST);
    expect([next(before), next(after), client.call('LLEN', 'jobs')]).toEqual([1, 1, 1]);
  });

  it('a receipt that exceeds the output limit of the successor fails no other client', () => {
    const scene = durableShard({}, NO_FILES);
    const [client, other] = writers(scene, 2);
    scene.cluster.call(0, 'RPUSH', 'jobs', bytesOf(2 * MIB), 'last');
    for (const node of [1, 2])
      scene.cluster.call(node, 'CONFIG', 'SET', 'client-output-buffer-limit', 'normal 1mb 0 0');
    crashAfter(scene, () => {
      other.send('INCR', 'n');
      client.send('LPOP', 'jobs');
    });
    expect([next(client), next(other)]).toEqual([LOST, 1]);
  });

  it.each([
    ['the append-only file', 'yes', false],
    ['a base of commands', 'no', true],
    ['an RDB file', 'yes', true],
  ])('of all nodes, %s has a large receipt', (_name, preamble, rewrites) => {
    const directives = { 'aof-use-rdb-preamble': preamble, 'proto-max-bulk-len': '1mb' };
    const scene = durableShard({}, directives);
    const { cluster } = scene;
    const [client] = writers(scene, 1);
    cluster.call(0, 'RPUSH', 'jobs', ...Array.from({ length: 6 }, () => bytesOf(MIB)));
    holdReplies(scene);
    client.send('LPOP', 'jobs', '5');
    cluster.advance(50);
    for (const node of rewrites ? [0, 2] : [])
      cluster.connect(node).send(['BGREWRITEAOF'], () => 0);
    cluster.advance(500);
    for (const node of cluster.nodes) node.kill();
    heal(scene);
    expect([next(client), client.call('LLEN', 'jobs')]).toEqual([Array(5).fill(MIB), 1]);
  });
});

describe('at the bound', () => {
  const WORK = [
    [['LPOP', 'jobs']],
    [['EVAL', POP, '1', 'jobs']],
    [['MULTI'], ['LPOP', 'jobs'], ['EXEC']],
    [
      ['LINDEX', 'jobs', '0'],
      ['LTRIM', 'jobs', '1', '-1'],
    ],
  ];

  it.each([
    ['nothing else happens', () => 0],
    ['writes are paused', (scene: Scene) => scene.cluster.call(0, 'CLIENT', 'PAUSE', '2000')],
    ['an operator fails over', (scene: Scene) => scene.cluster.call(1, 'CLUSTER', 'FAILOVER')],
    ['the primary crashes', (scene: Scene) => scene.cluster.nodes[0].kill()],
  ])('a pipeline of pops, scripts and transactions keeps its order while %s', (_name, strike) => {
    const scene = durableShard({}, NO_FILES);
    const { cluster } = scene;
    const [client] = writers(scene, 1);
    const sizes = Array.from({ length: 40 }, (_, i) => 700_000 + i);
    for (const size of sizes) cluster.call(0, 'RPUSH', 'jobs', bytesOf(size));
    cluster.setDelay(0, 5);
    const commands = sizes.flatMap((_, i) => WORK[i % WORK.length]);
    for (const words of commands) client.send(...words);
    cluster.time.advanceUntil(() => client.received.length > 0, 1000);
    expect(client.received.length).toBeLessThan(commands.length / 2);
    strike(scene);
    const replies = commands.flatMap(() => next(client));
    expect(replies.filter((one) => one !== 'OK' && one !== 'QUEUED')).toEqual(sizes);
  });

  it('a pipeline is not refused, and a worker of the same proxy gets its turn', () => {
    const scene = durableShard({}, NO_FILES);
    const { cluster } = scene;
    const [client, worker] = writers(scene, 2);
    cluster.call(0, 'SET', 'page', bytesOf(MIB));
    cluster.call(0, 'RPUSH', 'jobs', 'first', 'second');
    worker.call('BLPOP', 'jobs', '0');
    cluster.setDelay(0, 5);
    for (let i = 0; i < 40; i++) client.send('GETEX', 'page', 'EX', '1000');
    cluster.advance(2);
    expect(worker.call('BLPOP', 'jobs', '0')).toEqual(['jobs', 'second']);
    expect(client.received.length).toBeLessThan(20);
    for (let i = 0; i < 40; i++) expect(next(client)).toBe(MIB);
    expect(shown(cluster.call(0, 'INFO', 'errorstats'))).not.toContain('TRYAGAIN');
  });

  it('clients keep their turns although each wait ends in a refusal', () => {
    const scene = durableShard({}, NO_FILES);
    const { cluster } = scene;
    const [bystander, ...clients] = writers(scene, 7);
    cluster.call(0, 'SET', 'page', bytesOf(4_300_000));
    // The ACK then takes longer than a command may wait.
    cluster.setDelay(0, 400);
    const served: number[] = [];
    for (const client of clients) client.send('GETEX', 'page', 'EX', '1000');
    bystander.send('INCR', 'n');
    const hasReply = ({ received }: VirtualClient): boolean => received.length > 0;
    while (!hasReply(bystander)) {
      cluster.time.advanceUntil(() => [bystander, ...clients].some(hasReply), 30_000);
      for (const client of clients.filter(hasReply)) {
        expect(next(client)).toBe(4_300_000);
        served.push(clients.indexOf(client));
        client.send('GETEX', 'page', 'EX', '1000');
      }
    }
    expect([next(bystander), served.slice(0, 6)]).toEqual([1, [0, 1, 2, 3, 4, 5]]);
  });

  it('a write waits for an ACK that arrives behind it', () => {
    const scene = durableShard({}, NO_FILES);
    const link = fullLink(scene, 'a');
    link.send('INCR', 'n');
    scene.cluster.advance(300);
    expect([link.received, scene.cluster.call(0, 'GET', 'n')]).toEqual([[], null]);
    link.send(RECEIPTS, 'ACK', '1');
    expect(link.next()).toBe(1);
  });

  it('a write that has waited long is refused, because its client may have left', () => {
    const scene = durableShard({}, NO_FILES);
    const link = fullLink(scene, 'a');
    link.send('INCR', 'n');
    scene.cluster.advance(1200);
    link.send(RECEIPTS, 'ACK', '1');
    expect(shown(link.next())).toMatch(/^-TRYAGAIN /);
    expect(scene.cluster.call(0, 'GET', 'n')).toBe(null);
  });

  it('the commands that wait take bounded memory', () => {
    const scene = durableShard({}, NO_FILES);
    const link = fullLink(scene, 'a');
    for (let i = 0; i < 20; i++) link.send('SET', 'k', bytesOf(500_000));
    scene.cluster.advance(50);
    expect(link.received.map(shown)).toEqual(Array(20).fill(expect.stringMatching(/^-TRYAGAIN /)));
  });

  it('a link that has broken unnoticed does not stop its proxy for good', () => {
    const scene = durableShard({}, NO_FILES);
    const { cluster } = scene;
    const worker = openLink(cluster, 'a');
    worker.send('BLPOP', 'jobs', '0');
    fullLink(scene, 'a');
    cluster.call(0, 'RPUSH', 'jobs', 'one');
    expect(shown(worker.next())).toMatch(/^-TRYAGAIN /);
    expect(openLink(cluster, 'a').call('BLPOP', 'jobs', '0')).toEqual(['jobs', 'one']);
  });
});

it('a frozen proxy stops no other proxy, takes few jobs, and delivers those after a failover', () => {
  const scene = durableShard({}, NO_FILES);
  const { cluster } = scene;
  const frozen = cluster.startProxy({});
  cluster.advance(500);
  const workers = Array.from({ length: 20 }, () => scene.connect(frozen));
  for (const worker of workers) worker.send('BLPOP', 'jobs', '0');
  const [client] = writers(scene, 1);
  cluster.advance(500);
  frozen.process?.pause();
  cluster.call(0, 'RPUSH', 'jobs', ...Array.from({ length: 25 }, () => bytesOf(MIB)));
  for (let i = 0; i < 5; i++) client.send('LPOP', 'jobs');
  cluster.advance(100);
  expect(client.received.splice(0).map(brief)).toEqual(Array(5).fill(MIB));
  cluster.advance(3000);
  expect(client.call('LLEN', 'jobs')).toBe(16);
  cluster.nodes[0].kill();
  frozen.process?.resume();
  expect(workers.map(next)).toEqual(workers.map(() => ['jobs', MIB]));
  expect(client.call('LLEN', 'jobs')).toBe(0);
});

it('the receipts of dead proxies take bounded memory, and leave before those of a living one', () => {
  const scene = durableShard({}, { ...NO_FILES, maxmemory: '64mb' });
  const [client] = writers(scene, 1);
  for (let i = 0; i < 10; i++) fullLink(scene, `dead ${i}`).connection.destroy();
  expect(receiptBytes(scene)).toBeLessThan(48 * MIB);
  scene.cluster.call(0, 'RPUSH', 'jobs', bytesOf(8 * MIB));
  crashAfter(scene, () => client.send('LPOP', 'jobs'));
  expect(next(client)).toBe(8 * MIB);
});

it('a link that goes idle after a large reply keeps its bytes on no node', () => {
  const scene = durableShard({}, NO_FILES);
  const [client, worker] = writers(scene, 2);
  scene.cluster.call(0, 'RPUSH', 'jobs', ...Array.from({ length: 3 }, () => bytesOf(900_000)));
  worker.call('BLPOP', 'jobs', '0');
  client.call('LPOP', 'jobs');
  client.send('LINDEX', 'jobs', '0');
  client.send('DEL', 'jobs');
  scene.cluster.advance(2000);
  for (const node of [0, 1, 2]) expect(receiptBytes(scene, node)).toBeLessThan(16_384);
});

it('a proxy that acknowledges only before its commands never waits', () => {
  const scene = durableShard({}, NO_FILES);
  const { cluster } = scene;
  const link = new VirtualClient(cluster, cluster.nodes[0]);
  link.call(RECEIPTS, 'OPEN', '30');
  cluster.call(0, 'SET', 'page', bytesOf(MIB));
  for (let i = 0; i < 10; i++) link.send('GETEX', 'page', 'EX', '1000');
  cluster.advance(100);
  expect(link.received.map(brief)).toEqual(Array(10).fill(MIB));
});

it('a write that waits at the bound does not outlive a client that gives up', () => {
  const scene = durableShard({}, NO_FILES);
  const { cluster } = scene;
  const [later] = writers(scene, 1, cluster.startProxy({}));
  const [impatient, ...poppers] = writers(scene, 7);
  for (const _ of poppers) later.call('RPUSH', 'jobs', bytesOf(5 * MIB));
  // Each pop needs a round trip for its ACK.
  cluster.setDelay(0, 1);
  for (const popper of poppers) popper.send('LPOP', 'jobs');
  cluster.advance(1);
  impatient.send('SET', 'k', 'old');
  cluster.advance(100);
  impatient.connection.halfClose();
  expect(later.call('SET', 'k', 'new')).toBe('OK');
  expect(poppers.map(next)).toEqual(poppers.map(() => 5 * MIB));
  cluster.advance(1000);
  expect(later.call('GET', 'k')).toBe('new');
});
