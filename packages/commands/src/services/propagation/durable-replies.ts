// Hot path at a primary with durable writes: which replies wait for the members of the shard.
//
// Every command that can show data waits, whatever it has answered: a failed SETNX, WRONGTYPE or an aborted EXEC show writes too.

import { type Command, CommandFlag, type CommandTable } from '@slotmesh/command-table';
import type { DurablePort } from '../../ports/durable-port.ts';
import type { ReplicationPort } from '../../ports/replication-port.ts';
import type { Session } from '../../sessions/session.ts';
import { readsData } from './file-positions.ts';

/** DEBUG has to work in a shard that is down. */
function showsData(command: Command): boolean {
  if (command.fullName === 'debug') return false;
  return (
    readsData(command) || (command.keys.length > 0 && (command.flags & CommandFlag.pubsub) === 0)
  );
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

  get expectsReplicas(): boolean {
    return this.#port.expectsReplicas === true;
  }

  get readablePosition(): number {
    return this.#port.readablePosition ?? -1;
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

  /** A command of a client has run. Its reply waits for the first byte behind its writes, which the next mark covers. */
  noteCommand(session: Session, command: Command): void {
    if (!this.showsData(command)) return;
    session.awaitedOffset = session.replicationOffset + 1;
    this.#replication.requestAcks();
  }

  /** The session's reply waits like that of a command on data. */
  awaitMembers(session: Session): void {
    session.awaitedOffset = this.#replication.offset + 1;
    this.#replication.requestAcks();
  }

  /** The error for a command on data while the shard is down; otherwise null. */
  refusal(command: Command): string | null {
    return this.isDown && this.showsData(command) ? `CLUSTERDOWN ${this.stallReason}` : null;
  }
}
