// A primary that restarts with data that may be behind. An RDB file stands for the part of its writes that was durable.

import { MemoryCluster } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';

const NODE_TIMEOUT_MS = 2000;
/** Node 0 serves the key, and has these replicas. */
const [PRIMARY, FIRST, SECOND] = [0, 3, 6];

class Shard {
  readonly cluster: MemoryCluster;

  constructor(seed = 1) {
    const directives = { 'cluster-node-timeout': String(NODE_TIMEOUT_MS), save: '' };
    this.cluster = new MemoryCluster({ primaries: 3, replicas: 2, seed, directives });
  }

  /** Increments the counter; then these nodes save it. */
  write(...saving: number[]): void {
    this.cluster.call(PRIMARY, 'INCR', 'b');
    this.cluster.advance(10);
    for (const node of saving) this.cluster.call(node, 'SAVE');
  }

  kill(...nodes: number[]): void {
    for (const node of nodes) this.cluster.nodes[node].kill();
  }

  start(...nodes: number[]): void {
    for (const node of nodes) this.cluster.nodes[node].start();
    this.cluster.advance(1);
  }

  /** The shard's primary once all nodes agree, and its counter. */
  outcome(): [primary: number | undefined, value: unknown] {
    const { cluster } = this;
    cluster.agree();
    const primary = [PRIMARY, FIRST, SECOND].find((index) => {
      const node = cluster.nodes[index];
      return node.isAnswering && node.server.replication.role === 'primary';
    });
    const value = cluster.call(primary ?? PRIMARY, 'GET', 'b');
    return [primary, value instanceof Uint8Array ? new TextDecoder().decode(value) : value];
  }
}

describe('a primary that has crashed', () => {
  it('steps down for a replica that is ahead', () => {
    const shard = new Shard();
    shard.write(PRIMARY);
    shard.write();
    shard.kill(PRIMARY);
    shard.start(PRIMARY);
    const [primary, value] = shard.outcome();
    expect([primary === PRIMARY, value]).toEqual([false, '2']);
  });

  it('leads without an election if no replica is ahead', () => {
    const shard = new Shard();
    shard.write(FIRST, SECOND);
    shard.kill(FIRST, SECOND);
    shard.write(PRIMARY);
    shard.kill(PRIMARY);
    shard.start(PRIMARY, FIRST, SECOND);
    expect(shard.outcome()).toEqual([PRIMARY, '2']);
  });

  it('serves nothing while a replica is silent, and leads after a limited time', () => {
    const shard = new Shard();
    const { cluster } = shard;
    shard.write(PRIMARY);
    shard.kill(PRIMARY, SECOND);
    shard.start(PRIMARY);
    cluster.advance(NODE_TIMEOUT_MS / 2);
    const refusals = [
      ['INCR', 'b'],
      ['PSYNC', '?', '-1'],
      ['CLUSTER', 'SETSLOT', '3300', 'STABLE'],
    ].map((command) => cluster.call(PRIMARY, ...command));
    expect(refusals).toMatchObject([
      { message: expect.stringMatching(/^CLUSTERDOWN/) },
      { message: expect.stringMatching(/^LOADING/) },
      { message: expect.stringMatching(/waits for its replicas/) },
    ]);
    expect(shard.outcome()).toEqual([PRIMARY, '1']);
  });

  it.each([1, 2])('is replaced by the best node when its shard restarts (seed %i)', (seed) => {
    const shard = new Shard(seed);
    shard.write(FIRST);
    shard.write(PRIMARY);
    shard.write(SECOND);
    shard.kill(PRIMARY, FIRST, SECOND);
    shard.start(PRIMARY, FIRST, SECOND);
    expect(shard.outcome()).toEqual([SECOND, '3']);
  });

  it('is replaced by a restarted replica whose newer data have no key', () => {
    const shard = new Shard();
    shard.write(PRIMARY, FIRST);
    shard.cluster.call(PRIMARY, 'DEL', 'b');
    shard.cluster.advance(10);
    shard.cluster.call(SECOND, 'SAVE');
    shard.kill(PRIMARY, FIRST, SECOND);
    shard.start(PRIMARY, FIRST, SECOND);
    expect(shard.outcome()).toEqual([SECOND, null]);
  });

  it('is not replaced by a replica that is behind it if the better one dies', () => {
    const shard = new Shard();
    const { cluster } = shard;
    shard.write(FIRST);
    shard.kill(FIRST);
    shard.write(PRIMARY);
    shard.write();
    shard.kill(PRIMARY);
    shard.start(PRIMARY, FIRST);
    const hasSteppedDown = () =>
      cluster.nodes[PRIMARY].server.cluster?.core.hasSteppedDown === true;
    expect(cluster.time.advanceUntil(hasSteppedDown, 10_000)).toBe(true);
    shard.kill(SECOND);
    expect(shard.outcome()).toEqual([PRIMARY, '2']);
  });

  it('ignores a greater offset of another history', () => {
    const shard = new Shard();
    const { cluster } = shard;
    for (let i = 0; i < 10; i++) cluster.call(1, 'INCR', 'c');
    cluster.call(1, 'SAVE');
    shard.write(PRIMARY, FIRST);
    shard.kill(PRIMARY, FIRST, SECOND);
    const foreign = cluster.nodes[1].disk.files.get('/dump.rdb') as Uint8Array;
    cluster.nodes[SECOND].disk.files.set('/dump.rdb', foreign);
    shard.start(PRIMARY, FIRST, SECOND);
    expect(shard.outcome()).toEqual([PRIMARY, '1']);
  });
});
