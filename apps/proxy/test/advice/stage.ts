// A cluster with durable writes and a node timeout of 2 s, its proxy, and each library on both ways. All write to the first shard.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { keyForSlot } from '@slotmesh/crc16-slots';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import {
  type Member,
  ReplicaCluster,
} from '../../../../scripts/testing/servers/replica-cluster.ts';
import { slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { bin, portOf } from '../support/program.ts';
import { LIBRARIES, type Library, type Way } from './libraries.ts';
import { Writer } from './writer.ts';

export const NODE_TIMEOUT_MS = 2000;
const HOST = '127.0.0.1';

export interface Layout {
  readonly primaries: number;
  readonly replicasPerPrimary: number;
}

export class Stage {
  readonly cluster: ReplicaCluster;
  readonly writers: Writer[] = [];
  readonly #proxyPort: number;
  #proxy: ChildProcess | undefined;

  private constructor(cluster: ReplicaCluster, proxyPort: number) {
    this.cluster = cluster;
    this.#proxyPort = proxyPort;
  }

  /** Resolves when every client has been served. */
  static async start(layout: Layout): Promise<Stage> {
    const proxyPort = await freePort();
    const options = { kind: slotmeshNode, nodeTimeoutMs: NODE_TIMEOUT_MS, durable: true };
    const stage = new Stage(await ReplicaCluster.start({ ...options, ...layout }), proxyPort);
    try {
      await stage.restartProxy();
      for (const library of LIBRARIES) {
        for (const way of ['direct', 'proxy'] as const) await stage.add(library, way);
      }
      await stage.untilServed();
    } catch (error) {
      await stage.dispose();
      throw error;
    }
    return stage;
  }

  get #nodePorts(): number[] {
    return this.cluster.members.map(({ server }) => server.port);
  }

  async add(library: Library, way: Way): Promise<Writer> {
    const ports = way === 'direct' ? this.#nodePorts : [this.#proxyPort];
    const addresses = ports.map((port) => ({ host: HOST, port }));
    const writer = await Writer.start(library, { way, addresses, tag: keyForSlot(0) });
    this.writers.push(writer);
    return writer;
  }

  /** Ends the proxy with kill -9 if it runs, and starts it at the same port. */
  async restartProxy(): Promise<void> {
    await this.#killProxy();
    const seeds = this.#nodePorts.map((port) => `${HOST}:${port}`).join();
    const args = ['--cluster', seeds, '--port', String(this.#proxyPort)];
    this.#proxy = spawn(bin, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    await portOf(this.#proxy);
  }

  async #killProxy(): Promise<void> {
    if (this.#proxy?.kill('SIGKILL')) await once(this.#proxy, 'exit');
  }

  /** The primary to which the clients write. */
  primary(): Promise<Member> {
    return eventually('the shard has a primary', async () => {
      const primary = await this.cluster.primaryOf(this.cluster.shards[0]);
      if (primary === null) throw new Error('it has none');
      return primary;
    });
  }

  /** For each writer, the milliseconds until a write is served that begins after this call. */
  untilServed(): Promise<number[]> {
    return Promise.all(this.writers.map((writer) => writer.untilServed()));
  }

  async dispose(): Promise<void> {
    for (const writer of this.writers) writer.stop();
    await Promise.allSettled(this.writers.map(({ session }) => session.close()));
    await this.#killProxy();
    await this.cluster.dispose();
  }
}
