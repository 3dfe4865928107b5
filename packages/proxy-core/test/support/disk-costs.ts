// What operations cost a durable shard with a history, in counts that do not depend on the machine.

import { ReplyError } from '@slotmesh/resp';
import { expect } from 'vitest';
import { DurableScene, STORE } from './durable-messages.ts';

export const COUNT = 40;

export interface Costs {
  /** For each node. */
  readonly fsyncs: number[];
  readonly fileBytes: number[];
  readonly streamBytes: number;
  /** Those that the nodes have accepted, all together. */
  readonly connections: number;
  readonly elapsedMs: number;
}

/** The first commands have opened the proxy's links and begun the numbering of messages. */
export function shardWithHistory(directives = {}, primaries = 1): DurableScene {
  const all = { ...STORE, 'slotmesh-aof-history-seconds': '3600', ...directives };
  const scene = new DurableScene({ primaries, directives: all });
  const client = scene.connect();
  client.call('PUBLISH', 'b', 'first');
  client.call('SET', 'b', 'x'.repeat(100));
  scene.cluster.advance(3000);
  return scene;
}

/** Runs the commands `COUNT` times, each time in another millisecond. */
export function repeat(scene: DurableScene, lines: string[]): Costs {
  const client = scene.connect();
  const run = () => {
    for (const line of lines)
      expect(client.call(...line.split(' '))).not.toBeInstanceOf(ReplyError);
    scene.cluster.advance(1);
  };
  run();
  scene.cluster.advance(3000);
  return costsOf(scene, () => {
    for (let i = 0; i < COUNT; i++) run();
  });
}

/** The stream is that of the first shard. */
export function costsOf(scene: DurableScene, work: () => void): Costs {
  const disks = scene.cluster.nodes.map(({ disk }) => disk);
  const sizes = () =>
    disks.map(({ files }) =>
      [...files].reduce((sum, [path, { length }]) => sum + (/\.incr\./.test(path) ? length : 0), 0),
    );
  const offset = () => scene.cluster.nodes[scene.leader()].server.replication.offset;
  const accepted = () =>
    disks.reduce((sum, _, node) => sum + scene.info(node, 'total_connections_received:'), 0);
  // The difference of two readings is what a reading itself adds.
  const [acceptedFirst, acceptedBefore] = [accepted(), accepted()];
  const fsyncs = disks.map(() => 0);
  for (const [i, disk] of disks.entries()) {
    disk.intercept = ({ step }, proceed) => {
      if (step === 'sync') fsyncs[i]++;
      proceed();
    };
  }
  const [sizesBefore, offsetBefore, startMs] = [sizes(), offset(), scene.cluster.time.nowMs];
  work();
  for (const disk of disks) disk.intercept = null;
  const fileBytes = sizes().map((size, i) => size - sizesBefore[i]);
  const elapsedMs = scene.cluster.time.nowMs - startMs;
  const streamBytes = offset() - offsetBefore;
  const connections = accepted() - acceptedBefore - (acceptedBefore - acceptedFirst);
  return { fsyncs, fileBytes, streamBytes, connections, elapsedMs };
}
