// A connection to a server in memory that keeps all that it receives: replies and pushed messages.

import type { MemoryCluster } from '@slotmesh/memory-host';
import { encodeCommand, ReplyDecoder } from '@slotmesh/resp';
import type { Connection } from '../../src/index.ts';
import { plain } from './moving.ts';

export class Talk {
  isClosed = false;
  readonly #cluster: MemoryCluster;
  readonly #connection: Connection;
  readonly #received: unknown[] = [];

  constructor(cluster: MemoryCluster, node: number, port: number = cluster.nodes[node].port) {
    const host = cluster.nodes[node].address;
    const decoder = new ReplyDecoder();
    this.#cluster = cluster;
    this.#connection = cluster.open(
      { host, port },
      {
        onData: (chunk) => {
          decoder.push(chunk.slice());
          for (let reply = decoder.next(); reply !== undefined; reply = decoder.next()) {
            this.#received.push(plain(reply));
          }
        },
        onClosed: () => {
          this.isClosed = true;
        },
      },
    );
  }

  /** Sends commands, and returns what arrives without time passing. */
  say(...commands: readonly (string | readonly string[])[]): unknown[] {
    this.send(...commands);
    return this.hear(0);
  }

  /** The words of a command are separated by blanks, unless they come as a list. */
  send(...commands: readonly (string | readonly string[])[]): void {
    for (const command of commands) {
      this.#connection.write(
        encodeCommand(typeof command === 'string' ? command.split(' ') : command),
      );
    }
  }

  /** Lets time pass, and returns what has arrived since the last call. */
  hear(forMs: number): unknown[] {
    this.#cluster.advance(forMs);
    return this.#received.splice(0);
  }
}
