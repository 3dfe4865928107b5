// A proxy and its cluster on virtual time.

import { keySlot } from '@slotmesh/crc16-slots';
import {
  MemoryCluster,
  type MemoryClusterOptions,
  type MemoryProxy,
  type MemoryServers,
} from '@slotmesh/memory-host';
import type { Connection, ProxyCoreSettings } from '@slotmesh/proxy-core';
import { type CommandArgument, encodeCommand, type Reply, ReplyDecoder } from '@slotmesh/resp';

const REPLY_MS_MAX = 60_000;

/** By default three primaries with a replica each, and a node timeout of two seconds. */
export class VirtualProxy {
  readonly cluster: MemoryCluster;
  readonly proxy: MemoryProxy;
  /** The proxy's log. */
  readonly lines: string[] = [];

  /** `prepare` is called before the proxy starts. */
  constructor(
    settings: Partial<ProxyCoreSettings> = {},
    options: MemoryClusterOptions = {},
    prepare?: (cluster: MemoryCluster) => void,
  ) {
    const directives = { 'cluster-node-timeout': '2000', ...options.directives };
    this.cluster = new MemoryCluster({ replicas: 1, ...options, directives });
    prepare?.(this.cluster);
    this.proxy = this.cluster.startProxy({ settings, log: (line) => this.lines.push(line) });
  }

  connect(proxy: MemoryProxy = this.proxy): VirtualClient {
    return new VirtualClient(this.cluster, proxy);
  }

  /** The index of the node that serves a key. */
  ownerOf(key: string): number {
    const slot = keySlot(new TextEncoder().encode(key));
    const { nodes } = this.cluster;
    const asked = nodes.findIndex(({ isAnswering }) => isAnswering);
    const ranges = this.cluster.call(asked, 'CLUSTER', 'SLOTS') as [
      number,
      number,
      [Uint8Array, number],
    ][];
    const range = ranges.find(([start, end]) => start <= slot && slot <= end);
    if (range === undefined) throw new Error(`slot ${slot} has no owner`);
    const [host, port] = range[2];
    const address = new TextDecoder().decode(host);
    return nodes.findIndex((node) => node.address === address && node.port === port);
  }
}

/** A client of the proxy. Bulk strings in replies are text; errors are returned, not thrown. */
export class VirtualClient {
  readonly connection: Connection;
  /** Replies and messages that {@link next} has not taken yet. */
  readonly received: Reply[] = [];
  isClosed = false;
  readonly #cluster: MemoryServers;

  constructor(cluster: MemoryServers, { address, port }: Pick<MemoryProxy, 'address' | 'port'>) {
    const decoder = new ReplyDecoder({ strings: true });
    this.#cluster = cluster;
    this.connection = cluster.open(
      { host: address, port },
      {
        onData: (chunk) => {
          decoder.push(chunk);
          for (let reply = decoder.next(); reply !== undefined; reply = decoder.next()) {
            this.received.push(reply);
          }
        },
        onClosed: () => {
          this.isClosed = true;
        },
      },
    );
  }

  /** Sends a command. No time passes. */
  send(...args: CommandArgument[]): void {
    this.connection.write(encodeCommand(args));
  }

  /** Lets time pass until a reply or message is there. Throws if none comes. */
  next(): Reply {
    const { received } = this;
    this.#cluster.time.advanceUntil(() => received.length > 0 || this.isClosed, REPLY_MS_MAX);
    const reply = received.shift();
    if (reply !== undefined) return reply;
    throw new Error(this.isClosed ? 'the proxy has closed the connection' : 'no reply');
  }

  call(...args: CommandArgument[]): Reply {
    this.send(...args);
    return this.next();
  }
}
