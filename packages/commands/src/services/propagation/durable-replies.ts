// Hot path at a primary with durable writes: which replies wait for the members of the shard.
//
// A write waits for all of the stream, whatever it has answered: a failed SETNX shows writes too. A read waits for the writes of its keys,
// and for a proof that this node still leads.

import type { Command, CommandTable } from '@slotmesh/command-table';
import type { DurablePort } from '../../ports/durable-port.ts';
import type { ReplicationPort } from '../../ports/replication-port.ts';
import type { Session } from '../../sessions/session.ts';
import { type KeyPositions, readsData } from './key-positions.ts';

/** DEBUG has to work in a shard that is down. */
function showsData(command: Command): boolean {
  return command.fullName !== 'debug' && readsData(command);
}

export class DurableReplies {
  readonly #port: DurablePort;
  readonly #replication: ReplicationPort;
  /** By the `id` of a command. */
  readonly #showsData: Uint8Array;

  constructor(port: DurablePort, replication: ReplicationPort, table: CommandTable) {
    this.#port = port;
    this.#replication = replication;
    this.#showsData = Uint8Array.from(table.all, (command) => Number(showsData(command)));
  }

  get isDown(): boolean {
    return this.#port.isDown;
  }

  get isCandidate(): boolean {
    return this.#port.isCandidate === true;
  }

  get expectsReplicas(): boolean {
    return this.#port.expectsReplicas === true;
  }

  get readableOffset(): number {
    return this.#port.readableOffset ?? -1;
  }

  get stallReason(): string {
    return this.#port.stallReason || 'This shard does not serve at the moment';
  }

  get keepsKeys(): boolean {
    return this.#port.keepsKeys === true;
  }

  showsData(command: Command): boolean {
    return this.#showsData[command.id] === 1;
  }

  /** A command of a client has run, and `keys` says what it depends on. */
  noteCommand(session: Session, command: Command, keys: KeyPositions): void {
    if (!this.showsData(command)) return;
    if (keys.isWrite || this.#port.noteRead === undefined) this.awaitMembers(session);
    else this.#port.noteRead(session, keys.offset);
  }

  /** The session's reply waits for the first byte behind the stream, which the next mark covers. */
  awaitMembers(session: Session): void {
    session.awaitedOffset = this.#replication.offset + 1;
    this.#replication.requestAcks(true);
  }

  /** See `DurablePort.notePromise`. A primary that is down releases nothing. */
  notePromise(): void {
    if (!this.isDown) this.#port.notePromise?.();
  }

  /** The error for a command on data while the shard is down; otherwise null. */
  refusal(command: Command): string | null {
    return this.isDown && this.showsData(command) ? `CLUSTERDOWN ${this.stallReason}` : null;
  }
}
