// The reply of a script or a transaction that only reads is replicated only if a write of its client follows it in flight.

import { expect, it } from 'vitest';
import { costsOf, shardWithHistory } from '../support/disk-costs.ts';
import {
  durableShard,
  holdReplies,
  leaderOf,
  repliesTo,
  sendLines,
} from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { VirtualClient } from '../support/virtual-proxy.ts';

const RECEIPTS = 'SLOTMESH.RECEIPTS';
const PAGE_BYTES = 10_000;
const READS = "EVAL return(redis.call('GET',KEYS[1])) 1 page";
/** It writes only if the list has an element. */
const TAKES = "EVAL return(redis.call('LPOP',KEYS[1])or'none') 1 jobs";

it.each([
  ['a script', [READS], 0],
  ['a transaction that may write', ['MULTI', 'GET page', 'DEL missing', 'EXEC'], 0],
  ['a transaction of reads', ['MULTI', 'GET page', 'EXEC'], 0],
  ['a pipeline of reads and scripts', [READS, 'GET page', READS, READS], 0],
  ['a script before a write', [READS, 'INCR own'], 1],
  [
    'scripts before a script that writes',
    [READS, READS, "EVAL redis.call('INCR',KEYS[1]) 1 own"],
    2,
  ],
])('%s: the stream and the files get only the replies that a write follows', (_, lines, copies) => {
  const scene = shardWithHistory();
  const [reader, writer] = [scene.connect(), scene.connect()];
  reader.call('SET', 'page', 'x'.repeat(PAGE_BYTES));
  const { streamBytes, fileBytes } = costsOf(scene, () => {
    for (const line of lines) reader.send(...line.split(' '));
    scene.cluster.advance(1);
    writer.call('INCR', 'visits');
    scene.cluster.advance(100);
  });
  expect(reader.received).toHaveLength(lines.length);
  for (const bytes of [streamBytes, ...fileBytes])
    expect(Math.floor(bytes / PAGE_BYTES)).toBe(copies);
});

it.each([
  ['a write', [TAKES, 'RPUSH jobs a'], ['none', 1]],
  [
    'a script that writes',
    [TAKES, "EVAL return(redis.call('RPUSH',KEYS[1],'a')) 1 jobs"],
    ['none', 1],
  ],
  [
    'reads, scripts and a write',
    ['LLEN jobs', TAKES, 'LLEN jobs', TAKES, TAKES, 'RPUSH jobs a'],
    [0, 'none', 0, 'none', 'none', 1],
  ],
  [
    'a transaction that writes',
    ['MULTI', 'LPOP jobs', 'EXEC', TAKES, 'MULTI', 'RPUSH jobs a', 'EXEC'],
    ['OK', 'QUEUED', [null], 'none', 'OK', 'QUEUED', [1]],
  ],
])('a unit that found nothing to do does not run again after %s', (_, lines, replies) => {
  const scene = durableShard();
  const client = scene.connect();
  client.call('SET', 'opens', 'the link');
  const member = holdReplies(scene);
  sendLines(scene, client, lines);
  scene.cluster.nodes[leaderOf(scene)].kill();
  member.resume();
  expect(repliesTo(client, lines)).toEqual(replies);
  expect(client.call('LRANGE', 'jobs', '0', '-1')).toEqual(['a']);
});

it('a script that found nothing to do is repeated if only another client has written since', () => {
  const scene = durableShard();
  const [worker, producer] = [scene.connect(), scene.connect()];
  worker.call('SET', 'opens', 'the link');
  const member = holdReplies(scene);
  sendLines(scene, worker, [TAKES]);
  sendLines(scene, producer, ['RPUSH jobs a b']);
  scene.cluster.nodes[leaderOf(scene)].kill();
  member.resume();
  expect([worker.next(), producer.next()]).toEqual(['a', 2]);
  expect(worker.call('LRANGE', 'jobs', '0', '-1')).toEqual(['b']);
});

/** The numbers that have a receipt after these lines. */
function receiptsAfter(lines: string[]): unknown[] {
  const { cluster } = durableShard();
  const [link, asker] = [0, 0].map(() => new VirtualClient(cluster, cluster.nodes[0]));
  const ticket = String(shown(link.call(RECEIPTS, 'OPEN', '30')));
  for (const line of lines) link.send(...line.replace(/^ACK/, `${RECEIPTS} ACK`).split(' '));
  cluster.advance(100);
  const reply = asker.call(RECEIPTS, 'CLOSE', ticket) as unknown[];
  return reply.filter((_, i) => i % 2 === 1).sort();
}

it('a proxy of 0.7.0 gets the receipt of a script that has only read without asking', () => {
  expect(receiptsAfter([TAKES, 'INCR n'])).toEqual([1, 2]);
  expect(receiptsAfter(['ACK 0 FROM a', TAKES, 'INCR n'])).toEqual([2]);
});

it('the predecessors of a script get receipts if it runs before the announced number', () => {
  const writes = "EVAL redis.call('INCR','n') 0";
  expect(receiptsAfter(['ACK 0 FROM a', TAKES, 'ACK 0 3 1', writes, 'EXEC'])).toEqual([1, 2]);
});
