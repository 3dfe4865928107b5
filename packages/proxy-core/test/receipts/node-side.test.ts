// The protocol of receipts at a node, spoken without a proxy.

import { CommandDecoder, encodeCommand } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { DurableScene } from '../support/durable-messages.ts';
import { durableShard, heal, infoNumber, leaderOf } from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { VirtualClient, VirtualProxy } from '../support/virtual-proxy.ts';

const RECEIPTS = 'SLOTMESH.RECEIPTS';

function linkTo({ cluster }, node, keepSeconds = '30') {
  const link = new VirtualClient(cluster, cluster.nodes[node]);
  return { link, ticket: shown(link.call(RECEIPTS, 'OPEN', keepSeconds)) };
}

function close(scene, ticket) {
  const asker = new VirtualClient(scene.cluster, scene.cluster.nodes[leaderOf(scene)]);
  return asker.call(RECEIPTS, 'CLOSE', ticket);
}

it('CLOSE returns the unacknowledged replies, ends the connection, and can be repeated', () => {
  const scene = durableShard();
  const { link, ticket } = linkTo(scene, 0);
  for (const line of ['INCR n', 'INCR n', 'GET n', 'GET m']) link.call(...line.split(' '));
  link.send(RECEIPTS, 'ACK', '1', '3');
  link.call('INCR', 'n');
  const expected = [0, 2, ':2\r\n', 3, '$1\r\n2\r\n', 5, ':3\r\n'];
  expect([close(scene, ticket), close(scene, ticket)]).toEqual([expected, expected]);
  expect(link.isClosed).toBe(true);
});

it('a connection that has outlived a failover may not write when its node leads again', () => {
  const scene = durableShard();
  const { link, ticket } = linkTo(scene, 0);
  for (const node of [1, 0]) {
    expect(scene.cluster.call(node, 'CLUSTER', 'FAILOVER')).toBe('OK');
    heal(scene);
    expect(leaderOf(scene)).toBe(node);
    if (node === 1) expect(close(scene, ticket)).toEqual([0]);
  }
  expect(shown(link.call('INCR', 'n'))).toMatch(/^-TRYAGAIN/);
  expect(link.call('GET', 'n')).toBe(null);
});

it('a replica neither opens a link nor answers for one', () => {
  const scene = durableShard();
  const { ticket } = linkTo(scene, 0);
  const { link, ticket: refusal } = linkTo(scene, 1);
  expect(refusal).toMatch(/^-TRYAGAIN/);
  expect(shown(link.call('PUBLISH', 'news', 'x'))).toMatch(/^-TRYAGAIN/);
  expect(shown(link.call(RECEIPTS, 'CLOSE', ticket))).toMatch(/^-CLUSTERDOWN/);
});

it('a link ends on all nodes when its time is over, which starts again at a successor', () => {
  const scene = durableShard();
  const { link, ticket } = linkTo(scene, 0, '10');
  link.call('INCR', 'n');
  scene.cluster.advance(60_000);
  link.connection.destroy();
  scene.cluster.advance(8000);
  scene.cluster.nodes[0].kill();
  scene.cluster.advance(8000);
  expect(close(scene, ticket)).toEqual([0, 1, ':1\r\n']);
  heal(scene);
  scene.cluster.advance(12_000);
  expect(close(scene, ticket)).toBe(0);
  for (const field of ['receipt_links', 'receipt_bytes']) {
    expect([0, 1, 2].map((node) => infoNumber(scene, node, field))).toEqual([0, 0, 0]);
  }
});

it('a member that has skipped a part of the stream learns a link without a connection', () => {
  const scene = durableShard({}, { 'repl-backlog-size': '16kb' });
  const { cluster } = scene;
  const fullSyncs = infoNumber(scene, 0, 'sync_full');
  cluster.nodes[1].kill();
  cluster.advance(5000);
  const { link, ticket } = linkTo(scene, 0, '60');
  link.send('BLPOP', 'jobs', '0');
  cluster.advance(10);
  link.connection.destroy();
  for (let i = 0; i < 20; i++) cluster.call(0, 'PUBLISH', 'other', new Uint8Array(50_000));
  heal(scene);
  cluster.advance(2000);
  expect(infoNumber(scene, 0, 'sync_full')).toBe(fullSyncs);
  expect(cluster.call(1, 'CLUSTER', 'FAILOVER')).toBe('OK');
  heal(scene);
  expect([leaderOf(scene), close(scene, ticket)]).toEqual([1, [0]]);
});

it('a replica that has skipped a part of the stream knows a link as soon as it is a member', () => {
  const scene = durableShard({}, { 'repl-backlog-size': '16kb' });
  const { cluster } = scene;
  cluster.nodes[1].kill();
  cluster.advance(5000);
  linkTo(scene, 0, '60');
  for (let i = 0; i < 20; i++) cluster.call(0, 'PUBLISH', 'other', new Uint8Array(50_000));
  cluster.advance(1300);
  const fullSyncs = infoNumber(scene, 0, 'sync_full');
  cluster.nodes[1].start();
  const members = () => cluster.nodes[0].server.cluster.durable.machine.record.members;
  expect(members()).toHaveLength(2);
  cluster.time.advanceUntil(() => members().length === 3, 10_000);
  expect(cluster.nodes[1].server.processor.dataset.receipts.links.size).toBe(1);
  expect(infoNumber(scene, 0, 'sync_full')).toBe(fullSyncs);
});

it('a replica that has restarted gets the receipts of messages again, in their order', () => {
  const scene = durableShard();
  const { cluster } = scene;
  const { link, ticket } = linkTo(scene, 0, '60');
  link.call('PUBLISH', 'news', 'before');
  // The file of the replica then ends after that message.
  cluster.call(0, 'INCR', 'n');
  cluster.nodes[1].kill();
  link.call('PUBLISH', 'news', 'meanwhile');
  heal(scene);
  const notesAt = (node) => cluster.nodes[node].server.processor.dataset.receipts.snapshot();
  expect([notesAt(1), notesAt(2)]).toEqual([notesAt(0), notesAt(0)]);
  expect(cluster.call(1, 'CLUSTER', 'FAILOVER')).toBe('OK');
  heal(scene);
  expect([leaderOf(scene), close(scene, ticket)]).toEqual([1, [0, 1, ':0\r\n', 2, ':0\r\n']]);
});

it('a replica that continues while clients are paused gets the messages at once, and the other links after the pause', () => {
  const scene = durableShard({}, { 'repl-backlog-size': '16kb' });
  const { cluster } = scene;
  const linksAt = (node) => cluster.nodes[node].server.processor.dataset.receipts.links;
  const { link, ticket } = linkTo(scene, 0, '600');
  cluster.nodes[1].kill();
  cluster.advance(5000);
  link.call('PUBLISH', 'news', 'meanwhile');
  linkTo(scene, 0, '600');
  for (let i = 0; i < 20; i++) cluster.call(0, 'PUBLISH', 'other', new Uint8Array(50_000));
  expect(cluster.call(0, 'CLIENT', 'PAUSE', '20000', 'WRITE')).toBe('OK');
  cluster.nodes[1].start();
  cluster.advance(10_000);
  expect([...linksAt(1).values()].map(({ notes }) => notes.length)).toEqual([1]);
  expect(cluster.call(0, 'CLIENT', 'UNPAUSE')).toBe('OK');
  cluster.advance(500);
  expect(linksAt(1).size).toBe(2);
  expect(cluster.call(1, 'CLUSTER', 'FAILOVER')).toBe('OK');
  heal(scene);
  expect([leaderOf(scene), close(scene, ticket)]).toEqual([1, [0, 1, ':0\r\n']]);
});

it('a peer that never acknowledges takes bounded memory, and its oldest writes are in doubt', () => {
  const scene = durableShard({}, { appendonly: 'no' });
  const { link, ticket } = linkTo(scene, 0);
  link.call('SET', 'k', new Uint8Array(3_000_000));
  for (let i = 0; i < 11; i++) link.call('GETEX', 'k', 'EX', '1000');
  for (let i = 0; i < 12; i++) link.call('GET', 'k');
  expect(infoNumber(scene, 0, 'receipt_bytes')).toBeLessThan(25 * 1024 * 1024);
  const [doubtUpTo, ...rest] = close(scene, ticket);
  const numbers = rest.filter((one) => typeof one === 'number');
  expect([doubtUpTo, numbers]).toEqual([4, [5, 6, 7, 8, 9, 10, 11, 12]]);
});

it('needs a login, and takes no note from a client', () => {
  const scene = durableShard();
  const { link, ticket } = linkTo(scene, 0);
  const id = Buffer.from(ticket.split('/')[1], 'hex');
  link.connection.write(
    encodeCommand(['ECHO', Buffer.concat([Buffer.from('slotmesh-receipte'), id])]),
  );
  link.next();
  expect(close(scene, ticket)).toEqual([0]);
  scene.cluster.call(0, 'CONFIG', 'SET', 'requirepass', 'word');
  expect(linkTo(scene, 0).ticket).toMatch(/^-NOAUTH/);
});

it.each([
  ['OPEN'],
  ['ACK', '1'],
  ['END'],
  ['CLOSE', 'a', 'b'],
  ['CLOSE', 'a', '16384'],
  ['CLOSE', 'a', '0', 'b'],
  ['WHAT', '1'],
])('refuses %s in the wrong form', (...words) => {
  const { cluster } = durableShard();
  expect(shown(cluster.call(0, RECEIPTS, ...words))).toMatch(/^-ERR unknown command/);
});

it('a replica keeps no receipt for a write that has failed there', () => {
  const scene = durableShard();
  const { link } = linkTo(scene, 0);
  const { processor } = scene.cluster.nodes[1].server;
  link.call('SET', 'n', '1');
  const usedBytes = () => processor.dataset.receipts.usedBytes;
  const before = usedBytes();
  expect(before).toBeGreaterThan(0);
  const [stream] = [...processor.clients].filter(({ isPrimaryLink }) => isPrimaryLink);
  const argumentsOf = (...words) => {
    const decoder = new CommandDecoder();
    decoder.push(encodeCommand(words));
    decoder.next();
    return decoder;
  };
  const note = argumentsOf('ECHO', 'slotmesh-receiptw12345678\x01\x01');
  processor.executeUnitFromPrimary(stream, argumentsOf('LPUSH', 'n', 'x'), note);
  expect(usedBytes()).toBe(before);
  processor.executeUnitFromPrimary(stream, argumentsOf('INCR', 'n'), note);
  expect(usedBytes()).toBeGreaterThan(before);
});

it('only the owner of a slot says that it does not know a link', () => {
  const { cluster } = new VirtualProxy();
  const ask = (node) => shown(cluster.call(node, RECEIPTS, 'CLOSE', 'a/0123456789abcdef', '0'));
  expect([ask(0), ask(1)]).toEqual([0, expect.stringMatching(/^-CLUSTERDOWN /)]);
});

it('a node without slots does not pass for one without durable writes', () => {
  const { cluster } = new DurableScene({ primaries: 2 });
  const target = cluster.call(0, 'CLUSTER', 'MYID');
  cluster.call(1, 'CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', '8192', '16383', 'NODE', target);
  cluster.advance(10_000);
  expect(cluster.nodes[1].server.cluster.durable.machine.record).toBe(null);
  expect(shown(cluster.call(1, RECEIPTS, 'OPEN', '30'))).toMatch(/^-TRYAGAIN /);
});
