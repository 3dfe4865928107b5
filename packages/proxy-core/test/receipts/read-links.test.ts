// In front of a durable shard, reads take other links than the writes of other clients.

import { describe, expect, it } from 'vitest';
import { durableShard, heal, leaderOf, repliesTo, sendLines } from '../support/durable-shard.ts';
import { VirtualClient, VirtualProxy } from '../support/virtual-proxy.ts';

const READ_KEY = "return(redis.call('GET',KEYS[1]))";

function withSlowReplica() {
  const scene = durableShard();
  const [writer, reader] = [scene.connect(), scene.connect()];
  sendLines(scene, writer, ['MSET a 1 b 1']);
  expect(repliesTo(writer, ['MSET'])).toEqual(['OK']);
  sendLines(scene, reader, [`EVAL_RO ${READ_KEY} 1 a`]);
  expect(repliesTo(reader, ['EVAL_RO'])).toEqual(['1']);
  scene.cluster.nodes[1].disk.intercept = ({ path }, proceed) => {
    if (path.endsWith('.aof')) scene.cluster.time.after(150, () => proceed());
    else proceed();
  };
  return { scene, writer, reader };
}

describe('a read through the proxy', () => {
  it.each(['GET a', 'MGET a c', 'HGETALL h', 'XREAD STREAMS s 0', `EVAL_RO ${READ_KEY} 1 a`])(
    'is answered before the earlier write of another client: %s',
    (read) => {
      const { scene, writer, reader } = withSlowReplica();
      sendLines(scene, writer, ['SET b 2']);
      sendLines(scene, reader, [read]);
      expect([writer.received.length, reader.received.length]).toEqual([0, 1]);
    },
  );

  it("keeps the order of its client's pipeline", () => {
    const { scene, writer, reader } = withSlowReplica();
    // The first read waits for this write, so the client's own write could overtake it on the other link.
    sendLines(scene, writer, ['SET b 2']);
    const lines = ['GET b', 'GET a', 'PING', 'INCR a', 'GET a', 'MULTI', 'INCR a', 'EXEC', 'GET a'];
    sendLines(scene, reader, lines);
    scene.cluster.advance(3000);
    const replies = repliesTo(reader, lines);
    expect([0, 1, 3, 4, 8].map((i) => replies[i])).toEqual(['2', '1', 2, '2', '3']);
  });

  it('is repeated after a failover, before the write that waits behind it', () => {
    const { scene, reader } = withSlowReplica();
    scene.cluster.nodes[1].disk.intercept = undefined;
    const primary = scene.cluster.nodes[leaderOf(scene)];
    primary.pause();
    const lines = ['GET a', 'INCR a', 'GET a'];
    sendLines(scene, reader, lines);
    primary.kill();
    heal(scene);
    expect(repliesTo(reader, lines)).toEqual(['1', 2, '2']);
  });

  it('is repeated at a second silent primary, although its link has no receipts', () => {
    const scene = durableShard();
    const { cluster } = scene;
    const [writer, reader] = [scene.connect(), scene.connect()];
    writer.call('RPUSH', 'list', 'a');
    expect(reader.call('LRANGE', 'list', '0', '-1')).toEqual(['a']);
    cluster.setDelay(1, 5);
    cluster.setDelay(2, 5);
    cluster.nodes[0].pause();
    sendLines(scene, reader, ['LRANGE list 0 -1']);
    cluster.time.advanceUntil(() => leaderOf(scene) > 0, 20_000);
    const second = leaderOf(scene);
    // The read waits for this write, which the last replica does not confirm.
    cluster.nodes[3 - second].disk.intercept = (_, proceed) => cluster.time.after(4000, proceed);
    new VirtualClient(cluster, cluster.nodes[second]).send('RPUSH', 'list', 'b');
    const stats = () => new TextDecoder().decode(cluster.call(second, 'INFO', 'commandstats'));
    for (let i = 0; i < 60 && !stats().includes('lrange:calls=1'); i++) cluster.advance(50);
    expect(stats()).toContain('lrange:calls=1');
    cluster.nodes[second].pause();
    cluster.advance(1000);
    expect(reader.received).toEqual([]);
    cluster.nodes[second].resume();
    cluster.call(second, 'CLIENT', 'KILL', 'TYPE', 'normal');
    cluster.nodes[3 - second].disk.intercept = undefined;
    heal(scene);
    expect(repliesTo(reader, ['LRANGE'])).toEqual([expect.arrayContaining(['a'])]);
  });
});

it('a read-only script without keys waits while the cluster is down', () => {
  const scene = new VirtualProxy({}, { primaries: 1, replicas: 0 });
  const { cluster } = scene;
  const client = scene.connect();
  expect(client.call('SET', 'a', '1')).toBe('OK');
  cluster.call(0, 'CLUSTER', 'DELSLOTS', '100');
  cluster.advance(200);
  sendLines(scene, client, ["EVAL_RO return(redis.call('GET','a')) 0"]);
  expect(client.received).toEqual([]);
  cluster.call(0, 'CLUSTER', 'ADDSLOTS', '100');
  expect(client.next()).toBe('1');
});
