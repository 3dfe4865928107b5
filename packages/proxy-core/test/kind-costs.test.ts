// The three counts of `npm run bench -- kinds`, for a lone client: fsyncs, bytes of the stream, and new connections to the nodes.

import { describe, expect, it } from 'vitest';
import { COUNT, costsOf, repeat, shardWithHistory } from './support/disk-costs.ts';

describe.each(['no', 'yes'])('with slotmesh-read-lease %s', (lease) => {
  // The columns: kind, commands, and for one run of them the fsyncs of each node and the most bytes of the stream.
  it.each([
    ['a read', 'GET b', 0, 40],
    ['a write', 'SET b 1', 1, 220],
    ['a write that changes nothing', 'SET b 1 NX', 0, 40],
    ['a message', 'PUBLISH b text', 0, 200],
    ['a script that reads', "EVAL return(redis.call('GET',KEYS[1])) 1 b", 0, 40],
    ['a script that writes', "EVAL return(redis.call('SET',KEYS[1],1)) 1 b", 1, 220],
    ['a transaction that reads', 'MULTI, GET b, EXEC', 0, 40],
    ['a transaction that writes', 'MULTI, SET b 1, SET c 1, EXEC', 1, 260],
    ['WATCH before a write', 'WATCH b, GET b, MULTI, SET b 1, EXEC', 1, 300],
    ['a push and a blocking pop', 'LPUSH jobs 1, BRPOP jobs 0', 2, 450],
    ['a subscription', 'SUBSCRIBE news, UNSUBSCRIBE news', 0, 40],
    ['a scan', 'SCAN 0', 0, 80],
    ['a command without keys', 'TIME', 0, 5],
    ['a login', 'AUTH default any', 0, 5],
  ])('%s has its counts, and opens no connection', (_, lines, fsyncsEach, streamBytesMax) => {
    const scene = shardWithHistory({ 'slotmesh-read-lease': lease });
    const { fsyncs, streamBytes, connections, elapsedMs } = repeat(scene, lines.split(', '));
    // Some fsyncs follow the clock: a seal each second, and about ten more while a client writes.
    const periodicMax = Math.ceil(elapsedMs / 1000) * (fsyncsEach === 0 ? 1 : 15);
    expect(periodicMax).toBeLessThan(COUNT / 2);
    expect(Math.min(...fsyncs)).toBeGreaterThanOrEqual(fsyncsEach * COUNT);
    expect(Math.max(...fsyncs)).toBeLessThanOrEqual(fsyncsEach * COUNT + periodicMax);
    expect(streamBytes / COUNT).toBeLessThanOrEqual(streamBytesMax);
    expect(connections).toBe(0);
  });
});

it('counts the connection that the first WATCH opens', () => {
  const scene = shardWithHistory();
  expect(costsOf(scene, () => scene.connect().call('WATCH', 'b')).connections).toBe(1);
});
