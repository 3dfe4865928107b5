// What operations cost a durable shard with a history, in counts that do not depend on the machine.

import { DurableScene, STORE } from './durable-messages.ts';

export interface Costs {
  /** For each node. */
  readonly fsyncs: number[];
  readonly fileBytes: number[];
  readonly streamBytes: number;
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

/** The stream is that of the first shard. */
export function costsOf(scene: DurableScene, work: () => void): Costs {
  const disks = scene.cluster.nodes.map(({ disk }) => disk);
  const sizes = () =>
    disks.map(({ files }) =>
      [...files].reduce((sum, [path, { length }]) => sum + (/\.incr\./.test(path) ? length : 0), 0),
    );
  const offset = () => scene.cluster.nodes[scene.leader()].server.replication.offset;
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
  return { fsyncs, fileBytes, streamBytes: offset() - offsetBefore, elapsedMs };
}
