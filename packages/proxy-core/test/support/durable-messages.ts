// A proxy in front of durable shards with two replicas each, and clients that publish and subscribe, on virtual time.

import type { ProxyCoreSettings } from '@slotmesh/proxy-core';
import { type Reply, ReplyError } from '@slotmesh/resp';
import { expect } from 'vitest';
import { VirtualClient, VirtualProxy } from './virtual-proxy.ts';

export const STORE = { appendonly: 'yes', appendfsync: 'always' };
export const CACHE = { appendonly: 'no', save: '' };

interface Options {
  /** With 1 the cluster is a single shard. */
  readonly primaries?: number;
  readonly directives?: Readonly<Record<string, string>>;
  readonly settings?: Partial<ProxyCoreSettings>;
  readonly seed?: number;
}

export class DurableScene extends VirtualProxy {
  /** The nodes of the first shard, which has the channel `b`. */
  readonly shard: readonly number[];

  constructor({ primaries = 1, directives = STORE, settings = {}, seed = 1 }: Options = {}) {
    const all = { 'repl-diskless-sync-delay': '0', ...directives };
    super(settings, { primaries, replicas: 2, seed, delayMs: 1, directives: all }, (cluster) => {
      if (primaries === 1) expect(cluster.call(0, 'CLUSTER', 'SINGLE-SHARD', 'ON')).toBe('OK');
      cluster.advance(2000);
      for (let node = 0; node < primaries; node++) {
        expect(cluster.call(node, 'CLUSTER', 'DURABLE', 'ON')).toBe('OK');
      }
      cluster.advance(3000);
    });
    this.shard = [0, primaries, 2 * primaries];
  }

  status(node: number, field: string): string | undefined {
    const { isAnswering } = this.cluster.nodes[node];
    const fields = isAnswering ? this.cluster.nodes[node].server.cluster?.durable?.fields() : [];
    return fields?.find(([name]) => name === `durable_${field}`)?.[1].toString();
  }

  info(node: number, field: string): number {
    const text = new TextDecoder().decode(this.cluster.call(node, 'INFO', 'all') as Uint8Array);
    return Number(new RegExp(`\\n${field}(\\d+)`).exec(text)?.[1]);
  }

  until(isDone: () => boolean): void {
    for (let waitedMs = 0; !isDone(); waitedMs += 10) {
      if (waitedMs > 60_000) throw new Error(`${isDone} did not come true`);
      this.cluster.advance(10);
    }
  }

  /** Waits until the first shard has a leader with this many members, and returns the leader. */
  leader(memberCount = 3): number {
    const leads = (node: number): boolean =>
      this.status(node, 'role') === 'leader' &&
      this.status(node, 'member_count') === String(memberCount) &&
      this.status(node, 'down') === '0';
    this.until(() => this.shard.some(leads));
    return this.shard.find(leads) as number;
  }

  /** A client of a node. */
  direct(node: number): VirtualClient {
    return new VirtualClient(this.cluster, this.cluster.nodes[node]);
  }

  /** A client of the proxy, for which these commands have been answered. */
  subscriber(...lines: string[]): VirtualClient {
    const client = this.connect();
    for (const line of lines)
      expect(client.call(...line.split(' '))).not.toBeInstanceOf(ReplyError);
    return client;
  }

  /** The proxy stalls until the returned function is called. */
  pauseProxy(): () => void {
    this.proxy.process?.pause();
    return () => {
      this.proxy.process?.resume();
      this.cluster.advance(5000);
    };
  }
}

/** The texts of the messages that a client has got. */
export function heard({ received }: VirtualClient): Reply[] {
  return received.flatMap((reply) => {
    const items = Array.isArray(reply) ? reply : ((reply as { items?: Reply[] })?.items ?? []);
    return String(items[0]).endsWith('message') ? items.slice(-1) : [];
  });
}

/** Publishes a rising number every 5 ms. It connects again when its connection is closed, and repeats nothing. */
export class Publisher {
  readonly #sent: { client: VirtualClient; numbers: number[] }[] = [];
  readonly #repliesEach: number;
  #isStopped = false;

  constructor(
    { cluster }: VirtualProxy,
    connect: () => VirtualClient | null,
    commands: (text: string) => string[][],
  ) {
    this.#repliesEach = commands('').length;
    let number = 0;
    const publish = (): void => {
      if (this.#isStopped) return;
      cluster.time.after(5, publish);
      if (this.#sent.at(-1)?.client.isClosed !== false) {
        const client = connect();
        if (client === null) return;
        this.#sent.push({ client, numbers: [] });
        return;
      }
      const { client, numbers } = this.#sent[this.#sent.length - 1];
      numbers.push(++number);
      for (const command of commands(String(number))) client.send(...command);
    };
    publish();
  }

  stop(): void {
    this.#isStopped = true;
  }

  get acknowledged(): number[] {
    return this.#sent.flatMap(({ client, numbers }) =>
      numbers.filter((_, i) => {
        const reply = client.received[(i + 1) * this.#repliesEach - 1];
        return reply !== undefined && !(reply instanceof ReplyError);
      }),
    );
  }

  /** The subscriber is connected, has every acknowledged message, and has none twice or out of order. */
  expectHeardBy(subscriber: VirtualClient): void {
    const numbers = heard(subscriber).map(Number);
    const got = new Set(numbers);
    const { acknowledged } = this;
    expect(subscriber.isClosed).toBe(false);
    expect(acknowledged.length).toBeGreaterThan(50);
    expect(acknowledged.filter((number) => !got.has(number))).toEqual([]);
    expect(numbers.filter((number, i) => number <= numbers[i - 1])).toEqual([]);
  }
}
