import { seededRandom } from '@slotmesh/machine';
import { expect, it } from 'vitest';
import {
  type ReadPolicy,
  RequestRouter,
  type RetryOptions,
  RetryPolicy,
  RoutedClient,
  type RoutedRequest,
  SlotFinder,
  SlotTable,
} from '../src/index.ts';
import { bytesOf, decoded, textOf } from './support.ts';

const finder = new SlotFinder();
const node = (port: number) => ({ id: `n${port}`, host: 'h', port, hostname: '' });

/** A router and one client. Port 1 is the primary of all slots, ports 2 and 3 are its replicas. */
function start(reads: ReadPolicy = 'primary', retry: RetryOptions = {}) {
  const table = new SlotTable();
  table.update([[{ start: 0, end: 16383, primary: node(1), replicas: [node(2), node(3)] }]]);
  const sent: { request: RoutedRequest; text: string }[] = [];
  const wakes: number[] = [];
  let refreshes = 0;
  const router = new RequestRouter(
    { table, reads, retries: new RetryPolicy(seededRandom(1), retry) },
    {
      send: (request, { port }, isAsking) => {
        const words = textOf(request.bytes, request.start, request.end).split('\r\n');
        const name = words.filter((word) => /^[^*$]/.test(word)).join(' ');
        sent.push({ request, text: `${port}${isAsking ? ' ASKING' : ''} ${name}` });
      },
      refresh: () => {
        refreshes++;
      },
      wake: (atMs) => wakes.push(atMs),
    },
  );
  const replies: string[] = [];
  const client = new RoutedClient((bytes, from, to) => {
    replies.push(textOf(bytes, from, to - 2));
  });
  return {
    ...{ table, router, client, replies, wakes },
    refreshes: () => refreshes,
    send: (nowMs: number, line: string) => {
      const args = decoded(...line.split(' '));
      finder.find(args);
      router.send(nowMs, client, args, finder);
    },
    /** What was sent since the last call. */
    sentNow: () => sent.splice(0).map(({ text }) => text),
    /** The oldest request without a reply. */
    take: () => sent.splice(0, 1)[0].request,
    /** Replies to what was sent since the last call, in the same order. */
    reply: (nowMs: number, ...texts: string[]) => {
      const requests = sent.splice(0, texts.length);
      texts.forEach((text, i) => {
        const bytes = bytesOf(`${text}\r\n`);
        router.replied(nowMs, requests[i].request, bytes, 0, bytes.length);
      });
    },
    lose: (nowMs: number, wasSent: boolean) => {
      for (const { request } of sent.splice(0)) router.lost(nowMs, request, wasSent);
    },
  };
}

it('sends commands without waiting, and writes the replies in their order', () => {
  const { send, reply, replies, client, sentNow } = start();
  send(0, 'GET a');
  const place = client.reserve();
  send(0, 'GET a');
  reply(0, '+1');
  expect(replies).toEqual(['+1']);
  reply(0, '+2');
  expect(client.unanswered).toBe(2);
  place.answer(bytesOf('+PONG\r\n'));
  expect(replies).toEqual(['+1', '+PONG', '+2']);
  expect(client.unanswered).toBe(0);
  expect(sentNow()).toEqual([]);
});

it('repeats the read of a collection after one silent node, but not after two', () => {
  const { send, router, table, take, replies } = start();
  send(0, 'HGETALL a');
  router.lost(0, take(), true, true);
  router.wake(100);
  // The same node counts once.
  router.lost(100, take(), true, true);
  table.update([[{ start: 0, end: 16383, primary: node(2), replicas: [node(3)] }]]);
  router.wake(200);
  expect(replies).toEqual([]);
  router.lost(200, take(), true, true);
  expect(replies).toEqual([expect.stringContaining('may have stopped the node')]);
});

it('repeats a read of a durable shard at both of its silent primaries, but at no third one', () => {
  const { send, router, table, take, replies } = start();
  const lead = (primary: number) =>
    table.update([[{ start: 0, end: 16383, primary: node(primary), replicas: [] }]]);
  const lose = (nowMs: number) => {
    const request = take();
    router.clear(request);
    router.lost(nowMs, request, true, true);
  };
  send(0, 'HGETALL a');
  lose(0);
  lead(2);
  router.wake(1000);
  lose(1000);
  router.wake(3000);
  expect(replies).toEqual([]);
  lose(3000);
  lead(1);
  router.wake(4000);
  expect(replies).toEqual([]);
  lose(4000);
  lead(3);
  router.wake(5000);
  expect(replies).toEqual([expect.stringContaining('may have stopped the node')]);
});

it('counts a silent node once, also if the table gives it another address', () => {
  const { send, router, table, take, reply, replies } = start();
  const lead = (primary) => table.update([[{ start: 0, end: 16383, primary, replicas: [] }]]);
  lead({ ...node(1), id: 'a', host: 'seed' });
  send(0, 'HGETALL a');
  router.lost(0, take(), true, true);
  lead({ ...node(1), id: 'a' });
  router.wake(1000);
  router.lost(1000, take(), true, true);
  lead({ ...node(2), id: 'b' });
  router.wake(3000);
  reply(3000, '*0');
  expect(replies).toEqual(['*0']);
});

it('keeps its patience while the table alternates between two nodes', () => {
  const { send, router, table, take, reply, replies } = start('primary', { attemptsMax: 5 });
  send(0, 'GET a');
  for (let nowMs = 1; nowMs <= 20; nowMs++) {
    router.lost(nowMs, take(), false);
    const former = table.shardOf(0).primary;
    table.update([[{ start: 0, end: 16383, primary: node(1 + (nowMs % 2)), replicas: [] }]]);
    router.replaced(nowMs, former);
  }
  reply(30, ':1');
  expect(replies).toEqual([':1']);
});

it('repeats a read that has overtaken a refused write', () => {
  const { send, reply, router, replies, sentNow } = start();
  send(0, 'INCR a');
  send(0, 'GET a');
  reply(0, '-CLUSTERDOWN down', '+0');
  expect([replies, sentNow()]).toEqual([[], []]);
  router.wake(100);
  reply(100, ':1');
  reply(100, '+1');
  expect(replies).toEqual([':1', '+1']);
});

it('tries a node that is loading with one command, and then sends the others', () => {
  const { send, reply, router, wakes, replies, sentNow, refreshes } = start();
  for (const key of ['{a}1', '{a}2', '{a}3']) send(0, `GET ${key}`);
  reply(0, '-LOADING data', '-LOADING data', '-LOADING data');
  expect(refreshes()).toBe(3);
  send(1, 'GET {a}4');
  expect(sentNow()).toEqual([]);
  expect(wakes).toEqual([5]);
  // A timer may fire a little early.
  router.wake(4);
  expect(wakes).toEqual([5, 5]);
  router.wake(5);
  reply(5, '+1');
  expect(replies).toEqual(['+1']);
  expect(sentNow()).toEqual(['1 GET {a}2', '1 GET {a}3', '1 GET {a}4']);
});

it('follows ASK for one command, and MOVED for all', () => {
  const { send, reply, sentNow } = start();
  send(0, 'GET a');
  reply(0, '-ASK 15495 h:9');
  expect(sentNow()).toEqual(['9 ASKING GET a']);
  send(0, 'GET b');
  reply(0, '-MOVED 3300 :9');
  expect(sentNow()).toEqual(['9 GET b']);
  send(0, 'GET {b}2');
  expect(sentNow()).toEqual([]);
});

it('keeps reads on one node while some are in flight, and lets writes wait', () => {
  const { send, reply, sentNow } = start('preferReplica');
  for (const line of ['GET a', 'GET a', 'SET a 1', 'GET a']) send(0, line);
  reply(0, '+1');
  expect(sentNow()).toEqual(['2 GET a']);
  const other = start('preferReplica');
  for (const line of ['GET a', 'SET a 1', 'GET a']) other.send(0, line);
  other.reply(0, '+1');
  expect(other.sentNow()).toEqual(['1 SET a 1', '1 GET a']);
  other.send(0, 'GET b');
  other.reply(0, '-MASTERDOWN no primary');
  other.router.wake(100);
  expect(other.sentNow()).toEqual(['1 GET b']);
});

it('repeats reads after a broken connection, and writes only if they were not sent', () => {
  const { send, lose, router, replies, sentNow } = start();
  for (const line of ['SET a 1', 'GET b']) send(0, line);
  lose(0, true);
  expect(replies).toEqual(['-ERR connection to the node lost, the command may have been executed']);
  send(0, 'SET c 1');
  lose(0, false);
  router.wake(100);
  expect(sentNow()).toEqual(['1 GET b', '1 SET c 1']);
});

it('refuses a command that does not belong to one slot', () => {
  const { send } = start();
  for (const line of ['PING', 'MGET a b', 'my.command a']) {
    expect(() => send(0, line), line).toThrow(expect.objectContaining({ code: 'NOT_ONE_SLOT' }));
  }
});

it('gives up after a while, and never shows a redirection to the client', () => {
  const { table, send, reply, router, replies, lose } = start('primary', { attemptsMax: 1 });
  send(0, 'GET a');
  reply(0, '-MOVED 15495 h:9');
  send(0, 'GET b');
  reply(0, '-CLUSTERDOWN The cluster is down');
  send(0, 'GET c');
  lose(0, true);
  table.update([[{ start: 0, end: 0, primary: node(1), replicas: [] }]]);
  send(0, 'GET d');
  router.wake(1000);
  expect(replies).toEqual([
    '-CLUSTERDOWN slot 15495 was redirected too often',
    '-CLUSTERDOWN The cluster is down',
    '-CLUSTERDOWN the node of slot 7365 cannot be reached',
    '-CLUSTERDOWN no node is known for slot 11298',
  ]);
});

it('sends a batch again as a whole', () => {
  const { router, client, replies, reply } = start();
  const bytes = bytesOf('MULTI\r\nEXEC\r\n');
  router.sendBatch(0, client, { slot: 5, bytes, replyCount: 2, isRead: false });
  reply(0, '-MOVED 5 h:2');
  expect(replies).toEqual([]);
  reply(0, '*0');
  expect(replies).toEqual(['*0']);
});

it('does not repeat a command that was executed, whatever its error says', () => {
  const { router, table, send, take, replies, sentNow } = start();
  send(0, 'EVALSHA 0123 1 a');
  const error = bytesOf('-MOVED 15495 h:9\r\n');
  router.executed(0, take(), error, 0, error.length);
  expect(replies).toEqual(['-MOVED 15495 h:9']);
  expect(sentNow()).toEqual([]);
  expect(table.shardOf(15495)?.primary.port).toBe(1);
});

it('is patient from the first refusal on, once for all commands that wait behind it', () => {
  const { router, send, reply, replies } = start('primary', { patienceMs: 1000 });
  send(0, 'SET a 1');
  reply(5000, '-CLUSTERDOWN down');
  send(5000, 'SET a 2');
  expect(replies).toEqual([]);
  router.wake(6000);
  reply(6000, '-CLUSTERDOWN down');
  reply(6000, '-CLUSTERDOWN down');
  expect(replies).toEqual(['-CLUSTERDOWN down', '-CLUSTERDOWN down']);
});

it('encodes a blocking command for each attempt, and follows its slot any number of times', () => {
  const { router, client, reply, replies, sentNow } = start('primary', {
    patienceMs: 1000,
    attemptsMax: 3,
  });
  const blocking = { encodeAgain: (nowMs: number) => bytesOf(`WAITED ${nowMs}\r\n`) };
  const bytes = bytesOf('FIRST\r\n');
  router.sendBatch(0, client, { slot: 5, bytes, replyCount: 1, isRead: false, blocking });
  for (let move = 1; move <= 10; move++) reply(move * 2000, `-MOVED 5 h:${move}`);
  expect(sentNow()).toEqual(['10 WAITED 20000']);
  expect(replies).toEqual([]);
});

it('fails a blocking command that cannot keep its meaning', () => {
  const { router, client, reply, replies } = start();
  const blocking = { encodeAgain: () => null };
  const bytes = bytesOf('FIRST\r\n');
  router.sendBatch(0, client, { slot: 5, bytes, replyCount: 1, isRead: true, blocking });
  reply(0, '-MOVED 5 h:2');
  expect(replies).toEqual(['-ERR the node of slot 5 has changed while the command waited']);
});

it('redirects the commands of a client that has left, but does not keep them waiting', () => {
  const { router, client, send, reply, sentNow } = start();
  for (const line of ['SET a 1', 'RPOP b', 'RPOP b']) send(0, line);
  client.hasLeft = true;
  reply(0, '-MOVED 15495 h:9', '-CLUSTERDOWN down', '-CLUSTERDOWN down');
  router.wake(100);
  expect(sentNow()).toEqual(['9 SET a 1']);
});

it('follows the redirection that ends an outage, however late it comes', () => {
  const { send, reply, router, replies } = start('primary', { patienceMs: 500 });
  send(0, 'GET b');
  reply(0, '-CLUSTERDOWN The cluster is down');
  router.wake(1000);
  reply(1000, '-MOVED 3300 h:9');
  expect(replies).toEqual([]);
  router.wake(2000);
  reply(2000, '-MOVED 3300 h:1');
  expect(replies).toEqual(['-CLUSTERDOWN slot 3300 was redirected too often']);
});

it.each([
  ['a read', 'GET a', '-CLUSTERDOWN later', 'SET a 1', '-OOM no memory'],
  ['a write', 'DEL a', '-CLUSTERDOWN later', 'GET a', '+old'],
  ['a redirected write', 'DEL a', '-MOVED 15495 h:1', 'SET a 1', '-OOM no memory'],
])('sends %s again that only a command without an effect has overtaken', (_what, ...lines) => {
  const [first, refusal, second, dropped] = lines;
  const { send, reply, replies, router, sentNow } = start();
  send(0, first);
  send(0, second);
  reply(0, refusal, dropped);
  router.wake(1000);
  reply(1000, '+first');
  reply(1000, '+second');
  expect([replies, sentNow()]).toEqual([['+first', '+second'], []]);
});

/** Like {@link start}, for a client of a single shard. */
function startSingleShard() {
  const scene = start();
  const send = (line: string): void => {
    const args = decoded(...line.split(' '));
    scene.client.sendsKeyless = finder.find(args) < 0;
    scene.router.send(0, scene.client, args, {
      slot: 0,
      command: finder.command,
      keys: finder.keys,
    });
  };
  return { ...scene, send };
}

it('repeats a read without keys that has overtaken a refused read', () => {
  const { send, reply, router, replies } = startSingleShard();
  send('GET a');
  send('DBSIZE');
  reply(0, '-CLUSTERDOWN down', ':0');
  router.wake(100);
  reply(100, '+1');
  reply(100, ':1');
  expect(replies).toEqual(['+1', ':1']);
});

it('sends a message behind a write in flight only if that attempt of the write has a fence', () => {
  const { send, reply, router, client, take, sentNow } = startSingleShard();
  send('SET a 1');
  send('SET a 2');
  const writes = [take(), take()];
  expect(client.isFenced(0)).toBe(false);
  for (const write of writes) Object.assign(write, { isFenced: true });
  expect(client.isFenced(0)).toBe(true);
  send('PUBLISH news 2');
  send('PUBLISH news 3');
  const refusal = bytesOf('-CLUSTERDOWN down\r\n');
  for (const request of [...writes, take(), take()])
    router.replied(0, request, refusal, 0, refusal.length);
  router.wake(100);
  reply(100, '+OK');
  const second = take();
  expect(sentNow()).toEqual([]);
  router.replied(100, second, bytesOf('+OK\r\n'), 0, 5);
  expect(sentNow()).toEqual(['1 PUBLISH news 2', '1 PUBLISH news 3']);
});
