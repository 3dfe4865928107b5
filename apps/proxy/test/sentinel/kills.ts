// Clients that keep writing to a service while its primary is killed.

import type { Library } from '../advice/libraries.ts';
import { Writer } from '../advice/writer.ts';
import { HOST, primaryOf, type Service } from './services.ts';

export class Kills {
  readonly service: Service;
  readonly writers: Writer[] = [];

  constructor(service: Service) {
    this.service = service;
  }

  async add(library: Library, way: 'sentinel' | 'direct' = 'sentinel'): Promise<void> {
    const { sentinelPorts, servers } = this.service;
    const ports = way === 'sentinel' ? sentinelPorts : servers.map(({ port }) => port);
    const addresses = ports.map((port) => ({ host: HOST, port }));
    this.writers.push(await Writer.start(library, { way, addresses, tag: way }));
  }

  /** For each writer, the milliseconds until a write is acknowledged that begins after this call. */
  untilServed(): Promise<number[]> {
    return Promise.all(this.writers.map((writer) => writer.untilServed()));
  }

  /** Returns the outage of each writer. The server comes back only when all have been served. */
  async killPrimary(): Promise<number[]> {
    const primary = await primaryOf(this.service);
    // The signal is sent before the clock starts, so the primary serves no write that counts.
    const ending = primary.kill('SIGKILL');
    const [timesMs] = await Promise.all([this.untilServed(), ending]);
    await this.service.revive(primary);
    await this.service.untilSettled();
    return timesMs;
  }

  /** For each writer, how many writes were acknowledged, how many of them the primary lacks, and how many it has twice. */
  async tally(): Promise<{ acknowledged: number; lost: number; twice: number }[]> {
    const primary = await primaryOf(this.service);
    const tallyOf = async (writer: Writer) => {
      const acknowledged = [...writer.acknowledged];
      const stored = await writer.session.stored(primary);
      const distinct = new Set(stored);
      const lost = acknowledged.filter((value) => !distinct.has(value)).length;
      return { acknowledged: acknowledged.length, lost, twice: stored.length - distinct.size };
    };
    return Promise.all(this.writers.map(tallyOf));
  }

  async dispose(): Promise<void> {
    for (const writer of this.writers) writer.stop();
    await Promise.allSettled(this.writers.map(({ session }) => session.close()));
    await this.service.dispose();
  }
}
