// The model: one server without cluster, replicas or faults. It has a time of its own, which never passes. Each command is told the time
// that it sees, so keys expire only when a command meets them.

import { MemoryServers, UNIX_START_MS } from '@slotmesh/memory-host';
import type { Reply } from '@slotmesh/resp';
import type { Server } from '@slotmesh/server';
import { bytesOf, type Commands, Line } from '../applications/line.ts';
import { type Declaration, LOADS } from '../workload/scripts.ts';
import { BOARD } from '../world/board-extension.ts';
import { COLLECTION_LIMITS } from '../world/directives.ts';
import { type KeyState, stateOf } from './key-state.ts';

/** The database in which earlier values of keys are kept. */
export const ARCHIVE = 1;

export class PlainServer {
  /** The SHA-1 of each script. */
  readonly digests: Readonly<Record<Declaration, string>>;
  readonly #servers = new MemoryServers(1, {
    directives: Object.fromEntries(COLLECTION_LIMITS),
    extensions: [BOARD],
  });
  /** By the version of the protocol. */
  readonly #lines: Readonly<Record<2 | 3, Line>>;
  readonly #archive: Line;
  #nowMs = UNIX_START_MS;
  #peeks = 0;

  constructor() {
    this.#servers.nodes[0].start();
    this.#servers.advance(0);
    this.#lines = { 2: this.connect(), 3: this.connect() };
    this.#archive = this.connect();
    this.send(this.#lines[3], [['HELLO', '3']], this.#nowMs);
    this.send(this.#archive, [['SELECT', `${ARCHIVE}`]], this.#nowMs);
    const [none, writes, reads] = this.send(this.#lines[2], LOADS, this.#nowMs) as string[];
    this.digests = { none, writes, reads };
  }

  get keyspace(): Server['keyspace'] {
    return this.#servers.nodes[0].server.keyspace;
  }

  /** How often commands have changed data. */
  get changes(): number {
    const { changeCount, expiredCount } = this.keyspace;
    return changeCount - expiredCount;
  }

  connect(): Line {
    const [{ address: host, port }] = this.#servers.nodes;
    return new Line((handler) => this.#servers.open({ host, port }, handler));
  }

  send(line: Line, commands: Commands, nowMs: number): readonly Reply[] {
    this.#servers.moveClocks(nowMs - this.#nowMs);
    this.#nowMs = nowMs;
    let replies: readonly Reply[] | null = null;
    line.send(commands, (answers) => {
      replies = answers;
    });
    this.#servers.advance(0);
    if (replies === null) throw new Error(`the model does not answer ${commands.join('; ')}`);
    return replies;
  }

  call(words: readonly string[], nowMs: number, protocol: 2 | 3 = 2): Reply {
    return this.send(this.#lines[protocol], [words], nowMs)[0];
  }

  /** In a transaction, where a command that would block answers with null. */
  callWithoutBlocking(words: readonly string[], nowMs: number, protocol: 2 | 3): Reply {
    const [, , replies] = this.send(this.#lines[protocol], [['MULTI'], words, ['EXEC']], nowMs);
    return Array.isArray(replies) ? replies[0] : replies;
  }

  /** What a blocking command would answer now. Its keys stay as they are. */
  peek(words: readonly string[], keys: readonly string[], nowMs: number): Reply {
    const names = keys.map((key) => `${++this.#peeks}:${key}`);
    for (const [i, key] of keys.entries()) this.archive(key, names[i], nowMs);
    const renamed = words.map((word) => names[keys.indexOf(word)] ?? word);
    const [, , replies] = this.send(this.#archive, [['MULTI'], renamed, ['EXEC']], nowMs);
    return (replies as Reply[])[0];
  }

  stateOf(database: number, key: string, nowMs: number): KeyState {
    return stateOf({ keyspace: this.keyspace, database, slot: 0 }, key, nowMs);
  }

  /** As TYPE, but an expired key is not deleted. */
  typeOf(key: string): string {
    const [database] = this.keyspace.databases;
    return database.find(0, bytesOf(key), 0, key.length, 0) ? database.foundType : 'none';
  }

  /** Copies a key to the archive. */
  archive(key: string, name: string, nowMs: number): void {
    this.call(['COPY', key, name, 'DB', `${ARCHIVE}`], nowMs);
  }

  /** Sets a key to what the archive has under that name; deletes it if there is nothing. `nowMs` is when that was archived. */
  restore(key: string, name: string, nowMs: number): void {
    this.call(['DEL', key], nowMs);
    this.send(this.#archive, [['COPY', name, key, 'DB', '0']], nowMs);
  }
}
