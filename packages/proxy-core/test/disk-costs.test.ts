// What changes nothing costs no disk: fsyncs on each node, and bytes of the files and of the stream.

import { expect, it, vi } from 'vitest';
import { COUNT, repeat, shardWithHistory } from './support/disk-costs.ts';
import { type DurableScene, heard } from './support/durable-messages.ts';

/** A file follows the offset of the stream once a second, with a seal. */
const SEAL_BYTES_MAX = 150;
const PUBLISHES = "redis.call('PUBLISH',KEYS[1],'text')";
const READS = "return(redis.call('GET',KEYS[1]))";

function expectNoDisk(scene: DurableScene, lines: string[], streamBytesMax: number): void {
  const { fsyncs, fileBytes, streamBytes, elapsedMs } = repeat(scene, lines);
  const sealsMax = Math.ceil(elapsedMs / 1000);
  expect(sealsMax).toBeLessThan(COUNT / 4);
  expect(Math.max(...fsyncs)).toBeLessThanOrEqual(sealsMax);
  expect(Math.max(...fileBytes)).toBeLessThanOrEqual(sealsMax * SEAL_BYTES_MAX);
  expect(streamBytes / COUNT).toBeLessThanOrEqual(streamBytesMax);
}

// The last column is for the bytes of the stream. A reply that waits for the members takes a mark there.
it.each([
  ['a message', ['PUBLISH b text'], 200],
  ['a shard message', ['SPUBLISH b text'], 200],
  ['a script that publishes twice', [`EVAL ${PUBLISHES}${PUBLISHES} 1 b`], 270],
  ['a transaction that publishes', ['MULTI', 'GET b', 'PUBLISH b 1', 'SPUBLISH b 2', 'EXEC'], 380],
  ['a read', ['GET b'], 40],
  ['a script that reads', [`EVAL ${READS} 1 b`], 40],
  ['a transaction that reads', ['MULTI', 'GET b', 'STRLEN b', 'EXEC'], 40],
  ['SET NX that fails', ['SET b other NX'], 40],
  ['DEL of a missing key', ['DEL missing'], 40],
  ['a subscription', ['SUBSCRIBE news', 'UNSUBSCRIBE news'], 40],
  ['WATCH and UNWATCH', ['WATCH b', 'UNWATCH'], 80],
  ['WATCH and a transaction that reads', ['WATCH b', 'MULTI', 'GET b', 'EXEC'], 80],
  ['a blocking pop that times out', ['BLPOP missing 0.001'], 80],
  ['a login', ['HELLO 2 AUTH default any'], 5],
])('%s costs no disk', (_, lines, streamBytesMax) => {
  expectNoDisk(shardWithHistory(), lines, streamBytesMax);
});

it.each([['PUBLISH b text'], ['SPUBLISH b text']])(
  '%s costs no disk with several shards',
  (line) => {
    expectNoDisk(shardWithHistory({}, 2), [line], 200);
  },
);

it('the event of a miss costs no disk', () => {
  const scene = shardWithHistory({ 'notify-keyspace-events': 'KEm' });
  const subscriber = scene.subscriber('SUBSCRIBE __keyevent@0__:keymiss');
  expectNoDisk(scene, ['GET missing'], 260);
  expect(heard(subscriber)).toHaveLength(COUNT + 1);
});

it('a write with its events costs each node one fsync', () => {
  const { fsyncs } = repeat(shardWithHistory({ 'notify-keyspace-events': 'KEA' }), ['INCR n']);
  expect(Math.min(...fsyncs)).toBeGreaterThanOrEqual(COUNT);
  expect(Math.max(...fsyncs)).toBeLessThan(1.25 * COUNT);
});

it('the subscribers of the proxy and of all nodes get the messages of a script that writes later', () => {
  const scene = shardWithHistory();
  const direct = scene.shard.map((node) => scene.direct(node));
  for (const client of direct) client.call('SUBSCRIBE', 'b');
  const subscribers = [scene.subscriber('SUBSCRIBE b'), ...direct];
  const script = `for i = 1, 4 do
    redis.call('PUBLISH', 'b', i) if i == tonumber(ARGV[1]) then redis.call('INCR', 'n') end end`;
  for (const writesAfter of ['0', '2']) scene.connect().call('EVAL', script, '0', writesAfter);
  scene.cluster.advance(100);
  for (const one of subscribers) expect(heard(one).join('')).toBe('12341234');
});

it('a member that has only the note of the time does not release a message of the unit', () => {
  const scene = shardWithHistory();
  const { replication, cluster } = scene.cluster.nodes[scene.leader()].server;
  const { waits } = cluster!.durable as unknown as {
    waits: { publish(sizeBytes: number, send: () => void): void };
  };
  const [publish, startOffset] = [waits.publish.bind(waits), replication.offset];
  let fedBytes = 0;
  vi.spyOn(waits, 'publish').mockImplementation((...args) => {
    fedBytes = replication.offset - startOffset;
    publish(...args);
  });
  const script = "redis.call('PUBLISH', 'b', ARGV[1]) redis.call('INCR', 'n')";
  scene.connect().call('EVAL', script, '0', 'x'.repeat(1000));
  expect(fedBytes).toBeGreaterThan(1000);
});
