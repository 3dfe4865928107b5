// A single shard in memory with durable writes, whose three nodes have a Sentinel port.

import { DurableCluster } from './durable-cluster.ts';
import { Talk } from './talk.ts';

export const SENTINEL_PORT = 26_379;
export const WHO = 'SENTINEL get-master-addr-by-name mymaster';

export class SentinelShard extends DurableCluster {
  constructor(directives: Readonly<Record<string, string>> = {}) {
    super({
      primaries: 1,
      directives: { 'slotmesh-sentinel-port': String(SENTINEL_PORT), ...directives },
    });
    this.ask(0, 'CLUSTER SINGLE-SHARD ON');
    this.advance(200);
  }

  sentinel(node: number, port: number = SENTINEL_PORT): Talk {
    return new Talk(this, node, port);
  }

  /** The replies to commands on a new connection to the Sentinel port, as far as they need not wait. */
  askSentinel(node: number, ...commands: string[]): unknown[] {
    const talk = this.sentinel(node);
    talk.send(...commands);
    return talk.hear(10);
  }

  /** As a Sentinel names a node. */
  addressOf(node: number): [host: string, port: string] {
    return [this.nodes[node].address, String(this.nodes[node].port)];
  }

  /** A connection to the port for data that has sent these commands. */
  client(node: number, ...commands: string[]): Talk {
    const talk = new Talk(this, node);
    talk.send(...commands);
    talk.hear(20);
    return talk;
  }

  /** A manual failover. */
  promote(node: number): void {
    this.ask(node, 'CLUSTER FAILOVER');
    this.until(() => this.leader === node);
    this.settled(3);
    this.advance(200);
  }
}

/** A reply that lists names and values. */
export function fieldsOf(reply: unknown): Record<string, string> {
  const words = reply as string[];
  return Object.fromEntries(
    words.flatMap((word, i) => (i % 2 === 0 ? [[word, words[i + 1]]] : [])),
  );
}
