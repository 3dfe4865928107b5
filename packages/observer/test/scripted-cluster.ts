// Nodes that answer from a table, as Redis 7.0 does. A hundred real servers in memory would take too long, and cannot misbehave.

import { VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { CommandDecoder, latin1 } from '@slotmesh/resp';
import {
  applyUpdate,
  createObserver,
  EMPTY_VIEW,
  type ObserverHost,
  type View,
} from '../src/index.ts';

export const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
export const idOf = (node: number): string => node.toString(16).padStart(40, '0');

/** Node `i` has the port `i + 1`. At first the lower half are primaries. */
export class ScriptedCluster {
  readonly time = new VirtualTime();
  view: View = EMPTY_VIEW;
  /** Replies that replace the usual ones, by `node command`. */
  readonly overrides = new Map<string, string>();
  readonly #shards: { primary: number; replica: number; epoch: number }[];
  #epoch: number;
  #table = '';

  constructor(nodes: number) {
    const count = nodes / 2;
    this.#shards = Array.from({ length: count }, (_, i) => ({
      primary: i,
      replica: count + i,
      epoch: i,
    }));
    this.#epoch = count;
    this.#writeTable();
    const host = { time: new VirtualProcess(this.time), network: { connect: this.#connect } };
    createObserver({ host, seeds: [{ host: '10.0.0.1', port: 1 }] }).subscribe((update) => {
      this.view = applyUpdate(this.view, update);
    });
  }

  failOver(index: number): void {
    const { primary, replica } = this.#shards[index];
    this.#shards[index] = { primary: replica, replica: primary, epoch: ++this.#epoch };
    this.#writeTable();
  }

  #writeTable(): void {
    const firstSlot = (shard: number) => Math.floor((shard * 16_384) / this.#shards.length);
    const start = (node: number) => `${idOf(node)} 10.0.0.1:${node + 1}@${node + 10_001}`;
    const lines = this.#shards.flatMap(({ primary, replica, epoch }, i) => [
      `${start(primary)} master - 0 1 ${epoch} connected ${firstSlot(i)}-${firstSlot(i + 1) - 1}\n`,
      `${start(replica)} slave ${idOf(primary)} 0 1 ${epoch} connected\n`,
    ]);
    this.#table = lines.join('');
  }

  readonly #connect: ObserverHost['network']['connect'] = ({ port }, handler) => {
    const decoder = new CommandDecoder();
    const write = (bytes: Uint8Array): void => {
      let replies = '';
      for (decoder.push(bytes); decoder.next(); ) {
        const { buffer, starts, ends, count } = decoder;
        const command = latin1(buffer.subarray(starts[0], ends[Math.min(1, count - 1)]));
        replies += this.#reply(port - 1, command.replace(/\r\n.*\r\n/, ' '));
      }
      this.time.after(1, () => handler.onData(new TextEncoder().encode(replies)));
    };
    return { write, destroy: () => undefined };
  };

  #reply(node: number, command: string): string {
    const override = this.overrides.get(`${node} ${command}`);
    if (override !== undefined) return override;
    switch (command) {
      case 'INFO default':
        return bulk(`redis_version:7.0.15\r\nrun_id:${node}\r\nmaster_link_status:up\r\n`);
      case 'CLUSTER INFO':
        return bulk(`cluster_state:ok\r\ncluster_current_epoch:${this.#epoch}\r\n`);
      case 'CLUSTER NODES':
        return bulk(this.#table.replace(`@${node + 10_001} `, '$&myself,'));
      case 'CLUSTER COUNTKEYSINSLOT':
        return ':1\r\n';
      default:
        return '-ERR unknown command\r\n';
    }
  }
}
