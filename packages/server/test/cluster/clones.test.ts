// A process starts on a copy of a node's files, at another address.

import { seededRandom } from '@slotmesh/machine';
import { MemoryNode } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { ALWAYS, DurableCluster } from '../support/durable-cluster.ts';

const TIMEOUT_MS = 2000;
const DIRECTIVES = { ...ALWAYS, 'repl-diskless-sync-delay': '0' };

class Cloned extends DurableCluster {
  readonly cloneLog: string[] = [];

  constructor(primaries: number, replicas: number, isOn = true) {
    super({ primaries, replicas, isOn, directives: DIRECTIVES });
    this.write(0);
    this.advance(1500);
  }

  clone(
    of: number,
    { clockMs = 0, directives = {}, files = this.nodes[of].disk.files } = {},
  ): number {
    const { port, wallMs } = this.nodes[of];
    const index = this.nodes.length;
    const node = new MemoryNode({
      ...{ time: this.time, network: this.network, random: seededRandom(99, index) },
      ...{ machine: `node ${index}`, address: `10.9.0.${index}` },
      unixStartMs: wallMs - this.time.nowMs + clockMs,
      directives: {
        ...{ ...DIRECTIVES, ...directives, port: String(port), 'protected-mode': 'no' },
        ...{ 'cluster-enabled': 'yes', 'cluster-node-timeout': String(TIMEOUT_MS) },
      },
      log: (line) => this.cloneLog.push(line),
    });
    for (const [path, bytes] of files) node.disk.files.set(path, bytes.slice());
    (this.nodes as MemoryNode[]).push(node);
    (this.shard as number[]).push(index);
    this.start(index);
    return index;
  }

  write(node: number): void {
    this.until(() => typeof this.ask(node, 'INCR b') === 'number');
  }

  /** The node that this one reports as its duplicate, and whether it stands aside. */
  report(node: number): [other: number, standsAside: boolean] | null {
    const info = this.ask(node, 'INFO slotmesh') as string;
    const [, host] = /duplicate_address:(.*):/.exec(info) ?? [];
    const other = this.nodes.findIndex(({ address }) => address === host);
    return host === undefined ? null : [other, info.includes('duplicate_stands_aside:1')];
  }

  saved(node: number): string[] {
    const files = [...this.nodes[node].disk.files].filter(([path]) =>
      /\.(set-aside|lost)-/.test(path),
    );
    return files.map(([, bytes]) => String(Buffer.from(bytes)));
  }

  knows(observer: number, node: number): boolean {
    return (this.ask(observer, 'CLUSTER NODES') as string).includes(
      ` ${this.nodes[node].address}:`,
    );
  }
}

describe('a clone beside its original', () => {
  it.each([
    { primaries: 1, replicas: 2, isOn: true, clockMs: 0 },
    { primaries: 3, replicas: 1, isOn: false, clockMs: -3_600_000 },
  ])('stands aside in a whole cloned cluster: %o', ({ primaries, replicas, isOn, clockMs }) => {
    const cluster = new Cloned(primaries, replicas, isOn);
    const clones = [...cluster.nodes.keys()].map((node) => cluster.clone(node, { clockMs }));
    cluster.advance(2 * TIMEOUT_MS);
    for (const [node, clone] of clones.entries()) {
      expect(cluster.report(node)).toEqual([clone, false]);
      expect(cluster.report(clone)).toEqual([node, true]);
      expect(cluster.saved(clone)).toEqual([]);
    }
    expect(cluster.ask(clones[0], 'INCR b')).toMatch(/CLUSTERDOWN/);
    expect(cluster.ask(0, 'INCR b')).toBe(2);
    expect(cluster.cloneLog).toContainEqual(expect.stringContaining('a copy of its files'));
    cluster.kill(...clones);
    cluster.until(() => cluster.report(0) === null);
  });

  it('is found if it announces the address of its original', () => {
    const cluster = new Cloned(1, 2);
    const directives = { 'cluster-announce-ip': cluster.nodes[1].address };
    const clone = cluster.clone(1, { directives });
    cluster.advance(TIMEOUT_MS);
    expect(cluster.report(1)).toEqual([clone, false]);
    expect(cluster.report(clone)).toEqual([1, true]);
  });

  it('confirms no durable write, however long its original is paused', () => {
    const cluster = new Cloned(1, 2);
    for (const node of [1, 2]) cluster.clone(node);
    cluster.advance(TIMEOUT_MS);
    for (const node of [1, 2]) cluster.nodes[node].pause();
    const replies = cluster.send(0, 'INCR b');
    cluster.advance(6 * TIMEOUT_MS);
    expect(replies).not.toContain(2);
    expect(cluster.ask(0, 'INCR b')).toMatch(/CLUSTERDOWN/);
    for (const node of [1, 2]) cluster.nodes[node].resume();
    expect(cluster.settled(3)).toBeLessThan(3);
  });

  it('counts neither for WAIT nor for min-replicas-to-write, and MEET does not admit it', () => {
    const cluster = new Cloned(1, 1, false);
    const clone = cluster.clone(1);
    cluster.setCut(1, clone, true);
    cluster.ask(0, `CLUSTER MEET ${cluster.nodes[clone].address} ${cluster.nodes[clone].port}`);
    cluster.advance(2 * TIMEOUT_MS);
    expect(cluster.knows(0, 1)).toBe(true);
    expect(cluster.cloneLog).toContainEqual(expect.stringContaining('with this node id'));
    cluster.ask(0, 'CONFIG SET min-replicas-to-write 2');
    expect(cluster.ask(0, 'INCR b')).toMatch(/NOREPLICAS/);
    cluster.ask(0, 'CONFIG SET min-replicas-to-write 0');
    cluster.nodes[1].pause();
    const replies = cluster.send(0, 'INCR b', 'WAIT 1 300');
    cluster.advance(500);
    expect(replies).toEqual([2, 0]);
  });

  it('does not lead with its old data when it is restarted in place of its original', () => {
    const cluster = new Cloned(3, 0);
    const clone = cluster.clone(0);
    cluster.advance(TIMEOUT_MS);
    cluster.write(0);
    cluster.kill(0, clone);
    cluster.start(clone);
    cluster.until(() => cluster.status(clone).role === 'outsider');
    expect(cluster.ask(clone, 'GET b')).toMatch(/CLUSTERDOWN/);
  });

  it('is a node of its own after a hard reset', () => {
    const cluster = new Cloned(1, 1, false);
    const clone = cluster.clone(1);
    cluster.until(() => cluster.report(clone) !== null);
    expect(cluster.ask(clone, 'CLUSTER RESET HARD')).toBe('OK');
    expect(cluster.report(clone)).toBeNull();
    cluster.ask(clone, 'CLUSTER ADDSLOTSRANGE 0 16383');
    cluster.write(clone);
  });
});

describe('an original that returns after its clone has taken the id', () => {
  it('is not elected without the writes that the clone has confirmed', () => {
    const cluster = new Cloned(3, 1);
    cluster.ask(0, 'CONFIG SET min-replicas-to-write 1');
    cluster.kill(3);
    const clone = cluster.clone(3);
    cluster.until(() => cluster.nodes[clone].server.replication.isLinkUp);
    cluster.write(0);
    cluster.kill(0, clone);
    cluster.start(3);
    cluster.advance(4 * TIMEOUT_MS);
    expect(cluster.status(3).role).toBe('outsider');
    cluster.start(0);
    expect(cluster.ask(cluster.settled(2), 'GET b')).toBe('2');
  });

  it('does not lead without the writes of the clone', () => {
    const cluster = new Cloned(3, 0);
    cluster.kill(0);
    const clone = cluster.clone(0);
    cluster.until(() => cluster.leader === clone);
    cluster.write(clone);
    cluster.kill(clone);
    cluster.start(0);
    cluster.advance(4 * TIMEOUT_MS);
    expect(cluster.status(0).role).toBe('outsider');
  });

  it('saves the writes that it has taken as a primary', () => {
    const cluster = new Cloned(3, 0, false);
    const files = structuredClone(cluster.nodes[0].disk.files);
    cluster.ask(0, 'SET b only-here');
    cluster.nodes[0].pause();
    const clone = cluster.clone(0, { files });
    cluster.write(clone);
    cluster.nodes[0].resume();
    cluster.advance(2 * TIMEOUT_MS);
    expect(cluster.report(0)).toEqual([clone, true]);
    expect([cluster.saved(0), cluster.saved(clone)]).toEqual([
      [expect.stringContaining('only-here')],
      [],
    ]);
  });

  it('stands aside even after a short pause, until the clone is gone', () => {
    const cluster = new Cloned(1, 2);
    cluster.nodes[1].pause();
    const clone = cluster.clone(1);
    expect(cluster.until(() => cluster.knows(0, clone))).toBeLessThan(TIMEOUT_MS - 300);
    cluster.advance(300);
    cluster.nodes[1].resume();
    cluster.advance(2 * TIMEOUT_MS);
    expect(cluster.report(1)).toEqual([clone, true]);
    expect(cluster.report(clone)).toEqual([1, false]);
    cluster.kill(clone);
    cluster.until(() => cluster.report(1) === null && cluster.status(1).role === 'member');
  });
});

describe('a member that restarts', () => {
  it('stays one through a crash loop in which it reaches no other node', () => {
    const cluster = new Cloned(3, 1);
    cluster.kill(0, 1, 2, 3, 4, 5);
    for (let i = 0; i < 70; i++) {
      cluster.start(3);
      cluster.kill(3);
    }
    cluster.start(1, 2, 3, 4, 5);
    expect(cluster.ask(cluster.settled(1), 'GET b')).toBe('1');
    cluster.advance(100);
    expect(cluster.nodes[3].server.cluster?.durable?.dataIds).toHaveLength(1);
  });
});
