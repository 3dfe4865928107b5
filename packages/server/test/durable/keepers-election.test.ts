// The keepers of a shard with durable writes elect the successor of a primary that refuses, is silent or has resigned.

import { encodeCommand } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { ALWAYS, DurableCluster } from '../support/durable-cluster.ts';

const NODE_TIMEOUT_MS = 15_000;
/** Virtual time, with a millisecond for each message. */
const SHORT_MS = 250;

function start(options: ConstructorParameters<typeof DurableCluster>[0]): DurableCluster {
  const directives = { 'cluster-node-timeout': `${NODE_TIMEOUT_MS}`, ...options?.directives };
  const cluster = new DurableCluster({ ...options, directives });
  cluster.ask(0, 'SET b 1');
  return cluster;
}

/** From now on no file with this ending can be written. */
function fillDisk(cluster: DurableCluster, node: number, ending = ''): void {
  cluster.nodes[node].disk.intercept = ({ path, step }, proceed) =>
    proceed(path.endsWith(ending) ? { code: 'ENOSPC', step } : undefined);
}

describe('a primary that is killed', () => {
  it.each([
    [1, 2],
    [2, 1],
    [2, 2],
    [3, 1],
    [3, 2],
  ])(
    'is replaced at once among %i shards with %i replicas, again and again',
    (primaries, replicas) => {
      const cluster = start({ primaries, replicas });
      let primary = 0;
      for (let round = 0; round < 3; round++) {
        cluster.advance(5000);
        cluster.kill(primary);
        const [successor, ms] = cluster.successorOf(primary);
        expect(ms).toBeLessThan(SHORT_MS);
        expect(cluster.ask(successor, 'INCR b')).toBe(2 + round);
        cluster.start(primary);
        primary = cluster.settled(replicas + 1);
        expect(primary).toBe(successor);
      }
    },
  );

  it.each([2, 3])('is replaced if another of %i primaries dies with it', (primaries) => {
    const cluster = start({ primaries });
    cluster.kill(0, 1);
    const [successor, ms] = cluster.successorOf(0);
    expect(ms).toBeLessThan(2 * SHORT_MS);
    cluster.advance(3 * NODE_TIMEOUT_MS);
    expect(cluster.ask(successor, 'INCR b')).toBe(2);
  });

  it('is replaced by the member with the most data', () => {
    for (const [ahead, behind] of [
      [1, 2],
      [2, 1],
    ]) {
      const cluster = start({ primaries: 1 });
      cluster.setCut(0, behind, true);
      cluster.send(0, 'SET b 2');
      cluster.advance(10);
      for (const socket of [...cluster.network.sockets]) socket.held = null;
      cluster.kill(0);
      cluster.setCut(0, behind, false);
      expect(cluster.successorOf(0)[0]).toBe(ahead);
    }
  });

  it('is not replaced by a replica with cluster-replica-no-failover', () => {
    const cluster = start({ primaries: 1, directives: { 'cluster-replica-no-failover': 'yes' } });
    cluster.kill(0);
    cluster.advance(2 * NODE_TIMEOUT_MS);
    expect(cluster.leader).toBeUndefined();
    cluster.ask(2, 'CONFIG SET cluster-replica-no-failover no');
    expect(cluster.successorOf(0)[0]).toBe(2);
  });

  it('is replaced after the node timeout without durable writes', () => {
    const cluster = start({ replicas: 1, isOn: false });
    cluster.kill(0);
    expect(cluster.successorOf(0)[1]).toBeGreaterThan(NODE_TIMEOUT_MS);
  });

  it.each([1, 3])('is replaced at once for a client of the proxy, with %i shards', (primaries) => {
    const cluster = start({ primaries });
    const { address: host, port } = cluster.startProxy();
    let received = '';
    const onData = (chunk: Uint8Array): void => {
      received += new TextDecoder().decode(chunk);
    };
    const client = cluster.open({ host, port }, { onData, onClosed: () => undefined });
    client.write(encodeCommand(['INCR', 'b']));
    cluster.advance(5000);
    cluster.kill(0);
    cluster.advance(2);
    client.write(encodeCommand(['INCR', 'b']));
    expect(cluster.until(() => received !== ':2\r\n')).toBeLessThan(SHORT_MS);
    expect(received).toBe(':2\r\n:3\r\n');
  });

  it('waits for the votes of the primaries while a needed keeper runs a release without this election', () => {
    const cluster = start({});
    const older = cluster.nodes[cluster.shard[2]].server.cluster?.durable?.machine;
    if (older === undefined) throw new Error('no rules');
    const step = older.step.bind(older);
    // Such a node ignores the messages that it cannot parse, and never stands.
    older.step = (nowMs, input, effects) => {
      if (input.kind !== 'message' || !['stand', 'back'].includes(input.message.kind)) {
        step(nowMs, input, effects);
      }
    };
    cluster.holdBack(cluster.shard[2]);
    cluster.kill(0);
    const [successor, ms] = cluster.successorOf(0);
    expect(ms).toBeGreaterThan(NODE_TIMEOUT_MS);
    expect(cluster.ask(successor, 'GET b')).toBe('1');
  });
});

describe('a replica that is killed', () => {
  it('is dropped at once', () => {
    const cluster = start({ primaries: 1 });
    cluster.kill(1);
    const replies = cluster.send(0, 'INCR b');
    expect(cluster.until(() => replies.length > 0)).toBeLessThan(SHORT_MS);
    expect(replies).toEqual([2]);
  });
});

describe('a primary that is silent', () => {
  it.each([1, 2, 3])('is replaced after the node timeout, with %i shards', (primaries) => {
    const cluster = start({ primaries });
    cluster.isolate(0);
    const [successor, ms] = cluster.successorOf(0);
    expect(ms).toBeGreaterThan(NODE_TIMEOUT_MS);
    expect(ms).toBeLessThan(1.6 * NODE_TIMEOUT_MS);
    expect(cluster.ask(successor, 'INCR b')).toBe(2);
    for (const node of cluster.nodes.keys()) cluster.setCut(0, node, false);
    cluster.agree();
    expect(cluster.settled(3)).toBe(successor);
  });
});

describe('a refusal that lies', () => {
  it('costs one failover, and the former primary answers no stale read', () => {
    const cluster = start({ primaries: 1 });
    cluster.reject(0, [1, 2]);
    const [successor] = cluster.successorOf(0);
    cluster.ask(successor, 'SET b 2');
    const replies = cluster.send(0, 'GET b');
    cluster.advance(2 * NODE_TIMEOUT_MS);
    expect(replies).not.toContain('1');
    cluster.reject(0, []);
    cluster.agree();
    expect(cluster.settled(3)).toBe(successor);
  });

  it('costs none if it concerns one link', () => {
    const cluster = start({ primaries: 1 });
    const { term } = cluster.status(0);
    cluster.reject(0, [1]);
    cluster.advance(3 * NODE_TIMEOUT_MS);
    expect(cluster.status(0)).toMatchObject({ role: 'leader', term, member_count: '2' });
  });
});

describe('a primary whose disk is full', () => {
  it.each([1, 3])('hands over to a healthy member, with %i shards', (primaries) => {
    const cluster = start({ primaries, directives: ALWAYS });
    const [, sick, healthy] = cluster.shard;
    fillDisk(cluster, 0);
    // The third keeper has to save its promise, so only its append-only file fails.
    fillDisk(cluster, sick, '.aof');
    cluster.send(0, 'SET {b}more 1');
    const [successor, ms] = cluster.successorOf(0);
    expect([successor, cluster.ask(successor, 'GET b')]).toEqual([healthy, '1']);
    expect(ms).toBeLessThan(NODE_TIMEOUT_MS / 3);
  });

  it('stays if no member is healthy', () => {
    const cluster = start({ primaries: 1, directives: { appendonly: 'yes' } });
    for (const node of cluster.shard) fillDisk(cluster, node, '.aof');
    const { term } = cluster.status(0);
    cluster.send(0, 'SET b 2');
    cluster.advance(NODE_TIMEOUT_MS);
    expect(String(cluster.ask(0, 'SET b 3'))).toContain('MISCONF');
    expect(cluster.shard.map((node) => cluster.status(node).term)).toEqual([term, term, term]);
  });
});
