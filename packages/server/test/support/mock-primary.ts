// A primary that sends what a test wants, and a server that follows it.

import { VirtualProcess } from '@slotmesh/memory-host';
import { RdbWriter } from '@slotmesh/rdb';
import { CommandDecoder, encodeCommands } from '@slotmesh/resp';
import { wordsOf } from '../../../../scripts/testing/resp.ts';
import type { Connection } from '../../src/runtime/host.ts';
import { LoneServer } from './lone-server.ts';

const ADDRESS = '192.0.2.11';
const PORT = 6379;
const ID = 'a'.repeat(40);

/** An RDB file with strings in one database. The stream continues in `streamDb`. */
export function snapshotOf(keys: Record<string, string>, database = 0, streamDb = 0): Uint8Array {
  const writer = new RdbWriter();
  writer.aux('repl-stream-db', String(streamDb));
  writer.selectDatabase(database);
  for (const [key, value] of Object.entries(keys)) {
    const [name, bytes] = [Buffer.from(key), Buffer.from(value)];
    writer.stringEntry(name, 0, name.length, bytes, 0, bytes.length, -1);
  }
  writer.finish();
  return writer.take();
}

export class MockPrimary {
  readonly replica: LoneServer;
  /** What a full synchronization sends. It stands for the whole stream so far. */
  snapshot: Uint8Array = snapshotOf({ old: 'value' });
  /** The replica's requests, and when they came. */
  readonly syncs: { readonly kind: 'full' | 'partial'; readonly atMs: number }[] = [];
  /** The highest offset that the replica has acknowledged. */
  acknowledged = 0;
  #stream: Buffer = Buffer.alloc(0);
  #link: Connection | null = null;

  /** `config` is the replica's. */
  constructor(config = '') {
    this.replica = LoneServer.running({ config });
    const { network, time } = this.replica;
    network.listen(new VirtualProcess(time), ADDRESS, [
      { kind: 'clients', port: PORT, accept: (connection) => this.#accept(connection) },
    ]);
    this.replica.run(`REPLICAOF ${ADDRESS} ${PORT}`);
  }

  get offset(): number {
    return this.#stream.length;
  }

  /** Appends commands to the stream, and asks for an acknowledgement. */
  send(...lines: string[]): void {
    this.sendBytes(encodeCommands([...lines, 'REPLCONF GETACK *'].map((line) => line.split(' '))));
  }

  sendBytes(bytes: Uint8Array): void {
    this.#stream = Buffer.concat([this.#stream, bytes]);
    this.#link?.write(bytes);
    this.replica.settle();
  }

  /** A field of the replica's INFO. */
  info(name: string): string | undefined {
    return new RegExp(`\n${name}:(.*)\r`).exec(this.replica.run('INFO replication'))?.[1];
  }

  #accept(connection: Connection) {
    const decoder = new CommandDecoder();
    return {
      onData: (chunk: Uint8Array): void => {
        decoder.push(chunk.slice());
        while (decoder.next()) {
          this.#answer(connection, wordsOf(decoder));
        }
      },
      onClosed: (): void => {
        if (this.#link === connection) this.#link = null;
      },
    };
  }

  #answer(connection: Connection, [name, first, second]: readonly string[]): void {
    if (first === 'ACK') this.acknowledged = Math.max(this.acknowledged, Number(second));
    else if (name !== 'PSYNC') connection.write(Buffer.from('+OK\r\n'));
    else {
      const isPartial = first === ID;
      this.syncs.push({ kind: isPartial ? 'partial' : 'full', atMs: this.replica.time.nowMs });
      const head = isPartial
        ? '+CONTINUE\r\n'
        : `+FULLRESYNC ${ID} ${this.offset}\r\n$${this.snapshot.length}\r\n`;
      const body = isPartial ? this.#stream.subarray(Number(second) - 1) : this.snapshot;
      connection.write(new Uint8Array(Buffer.concat([Buffer.from(head), body])));
      this.#link = connection;
    }
  }
}
