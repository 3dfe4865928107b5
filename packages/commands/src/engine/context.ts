// What a command works with that reaches beyond the data: the call of one command, its client, and the whole server. Calls that run
// inside one another have a context each, so that an inner command neither sees nor changes the state of the outer one. Contexts are
// used again (call.ts): a command allocates none.

import type { Command } from '@slotmesh/command-table';
import type { ExpiredKeys } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { KeptArguments } from '../bytes/kept-arguments.ts';
import { DataContext } from '../data/context.ts';
import { FailedOrderError } from '../data/errors.ts';
import { UNTIL_SCRIPT_GOES_ON, WaitForRemainingReplicas } from '../services/blocking/waits.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import type { Session } from '../sessions/session.ts';
import type { Gate } from './gate.ts';
import type { ServerState } from './server-state.ts';

interface ReplicateFirst {
  readonly deadlineMs: number;
  readonly refusal: string;
  readonly ended: () => void;
  readonly obstacle?: () => string | null;
}

/** Runs commands. */
export interface CommandCaller {
  readonly gate: Gate;
  /**
   * Runs a command that may run, in a context of its own. Its reply is written to `session.reply`. `slot` is that of its keys, -1 = not
   * known yet.
   */
  call(session: Session, command: Command, args: Arguments, slot?: number): void;
  /** Runs the command of a blocked client again. */
  callAgain(session: Session, command: Command, args: Arguments): void;
}

export class CommandContext extends DataContext {
  declare readonly server: ServerState;
  declare session: Session;
  /** To be asked before a command runs inside this one. */
  readonly gate: Gate;
  readonly #caller: CommandCaller;
  /** The command runs again, because what its client waited for has happened. */
  isRepeated = false;
  /** {@link noteCrossing} has counted this call. */
  hasCrossed = false;

  constructor(server: ServerState, caller: CommandCaller, isInner: boolean) {
    super(server, isInner);
    this.gate = caller.gate;
    this.#caller = caller;
  }

  /**
   * Runs a command inside this one. Its reply follows what this command has written, if it runs for the same session. `slot` is that of
   * its keys, -1 = not known yet.
   */
  call(session: Session, command: Command, args: Arguments, slot = -1): void {
    this.#caller.call(session, command, args, slot);
  }

  /** Shows the command to monitors before what runs inside it. For commands with the flag `skipMonitor`. */
  showToMonitors(args: Arguments): void {
    const { observer, ports } = this.server;
    if (observer.monitors.size === 0) return;
    observer.monitors.show(this.session, this.command.fullName, args, ports.clock.wallUs());
  }

  // ---- keys of several slots -------------------------------------------------------------------------------------

  /** Whether the command may use keys of any slot. A primary or a file may come from a server that has no slots. */
  get mayCrossSlots(): boolean {
    const { cluster } = this.server.ports;
    return cluster === null || this.isFromPrimary || cluster.singleShard?.isOn === true;
  }

  /** Counts this call, once, as one that a cluster with several shards would refuse. */
  noteCrossing(): void {
    const { ports, availability, stats } = this.server;
    if (this.hasCrossed || this.isRepeated || ports.cluster === null) return;
    this.hasCrossed = true;
    if (availability.replaySession === null) stats.crossings[this.command.id]++;
  }

  // ---- waiting ---------------------------------------------------------------------------------------------------

  /** Blocks the client until the script that it runs goes on. Then the command runs again. The handler may have written a part of its reply. */
  waitForScript(): void {
    this.server.waiting.block(this.session, UNTIL_SCRIPT_GOES_ON);
  }

  /** Runs a command inside this one again, because what it waited for has happened. */
  callAgain(session: Session, command: Command, args: Arguments): void {
    this.#caller.callAgain(session, command, args);
  }

  /**
   * Sends the command to the replicas and blocks the client. The command runs again when `count` replicas have it, or all that are left,
   * or when this node has become a replica. If they do not acknowledge it in time, the client gets `refusal`.
   * `ended` is called afterwards, and if the client has gone meanwhile. `obstacle` returns why it must not run any more, or null.
   */
  replicateFirst(
    args: Arguments,
    count: number,
    { deadlineMs, refusal, ended, obstacle }: ReplicateFirst,
  ): void {
    const { server, session, command } = this;
    const { replication, feed, stats } = server;
    feed.send(Sink.replicas, session.database, args);
    const kept = new KeptArguments(args);
    const wait = new WaitForRemainingReplicas(replication, {
      ...{ offset: replication?.offset ?? 0, count, deadlineMs, ended },
      answer: (reply) => {
        const error = wait.isOver ? (obstacle?.() ?? null) : refusal;
        if (error === null) {
          this.#caller.callAgain(session, command, kept);
          return;
        }
        stats.countError(error);
        reply.error(error);
      },
    });
    server.waiting.block(session, wait);
    replication?.requestAcks();
  }

  // ---- looking at keys in another way ----------------------------------------------------------------------------

  /** Runs `look` while expired keys are treated in another way. If it throws, `call` restores the mode. */
  withExpired<T>(mode: ExpiredKeys, look: () => T): T {
    const { keyspace } = this.server;
    const before = keyspace.expiredKeys;
    keyspace.expiredKeys = mode;
    const result = look();
    keyspace.expiredKeys = before;
    return result;
  }

  /** Runs `walk`, which meets keys of any slot. The expired ones have nothing in common, so replicas get no transaction of their deletions. */
  walkingKeys<T>(walk: () => T): T {
    this.server.dataset.isWalkingKeys = !this.isInner;
    try {
      return walk();
    } finally {
      this.server.dataset.isWalkingKeys = false;
    }
  }

  /** Runs `look` while keys that are found do not count as accessed. If it throws, `call` restores the mode. */
  withoutTouch<T>(look: () => T): T {
    const { database } = this;
    const before = database.touchOnFind;
    database.touchOnFind = false;
    const result = look();
    database.touchOnFind = before;
    return result;
  }

  /**
   * Runs `order`, which changes the state that the rules of the cluster or of replication keep. If it throws, that state may
   * be half changed, and the process has to end.
   */
  ordering<T>(order: () => T): T {
    try {
      return order();
    } catch (error) {
      throw new FailedOrderError(error);
    }
  }
}
