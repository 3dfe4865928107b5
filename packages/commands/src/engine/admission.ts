// Hot path: whether a client's command may run, and if not, the error that says why; bench in bench/execute.bench.ts.
//
// The checks stand in the order of Valkey's, because the first that fails words the reply: has the client logged in, does the command
// exist, is the number of arguments right, is the command allowed at all, may the user run it, does this node serve the keys (gate.ts),
// may a subscriber send it.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { DATABASE_FULL, DEBUG_REFUSED, NO_AUTH, OUT_OF_MEMORY } from '../data/errors.ts';
import type { Ports } from '../ports/ports.ts';
import type { Availability } from '../services/availability.ts';
import type { Session } from '../sessions/session.ts';
import type { Transaction } from '../sessions/transaction.ts';
import type { Gate } from './gate.ts';
import type { ServerState } from './server-state.ts';
import { busyRefusal, scriptRefusal, stateRefusal, writeRefusal } from './state-checks.ts';
import { unknownCommandText } from './unknown-command.ts';

/** Commands with one of these flags are refused to monitors and replicas. */
const KEYSPACE_FLAGS = CommandFlag.write | CommandFlag.readonly | CommandFlag.mayReplicate;

export class Admission {
  readonly #server: ServerState;
  readonly #availability: Availability;
  readonly #ports: Ports;
  readonly #gate: Gate;

  constructor(server: ServerState, gate: Gate) {
    this.#gate = gate;
    this.#server = server;
    this.#availability = server.availability;
    this.#ports = server.ports;
  }

  /** Why the command may not run, as the error to answer; null if it may. `keySlot` is that of all its keys, -1 = not known. */
  refuse(
    session: Session,
    command: Command | null,
    args: Arguments,
    keySlot: number,
  ): string | null {
    const server = this.#server;
    if (!session.authenticated && this.#needsLogin(command)) return NO_AUTH;
    if (command === null) return unknownCommandText(server.table, args);
    if (!command.accepts(args.count)) {
      return `ERR wrong number of arguments for '${command.fullName}' command`;
    }
    if ((command.flags & CommandFlag.debug) !== 0 && !this.#mayDebug(session)) return DEBUG_REFUSED;
    if (session.transaction !== null && (command.flags & CommandFlag.noMulti) !== 0) {
      return `ERR Command '${command.fullName}' not allowed inside a transaction`;
    }
    if (session.rights !== null) {
      const refusal = server.access.refusal(session, session.rights, command, args);
      if (refusal !== null) return refusal;
    }
    const redirection = this.#gate.redirection(session, command, args, keySlot);
    if (redirection !== null) return redirection;
    if (
      session.transaction !== null ||
      server.dataset.limitsMemory ||
      this.#availability.isRestricted
    ) {
      const refusal = this.#rareRefusal(session, command);
      if (refusal !== null) return refusal;
    }
    if (
      (command.flags & CommandFlag.inSubscribedContext) === 0 &&
      session.reply.protocol === 2 &&
      session.subscriptionCount > 0
    ) {
      return (
        `ERR Can't execute '${command.fullName}': only (P|S)SUBSCRIBE / ` +
        '(P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context'
      );
    }
    if (this.#availability.isRestricted) {
      const refusal = stateRefusal(server, session, command, args) ?? busyRefusal(server, command);
      if (refusal !== null) return refusal;
    }
    if ((session.isMonitor || session.isReplica) && (command.flags & KEYSPACE_FLAGS) !== 0) {
      return "ERR Replica can't interact with the keyspace";
    }
    const link = session.receipts;
    if (link === null) return null;
    const mayBeRefused = link.id !== '' && this.#availability.isRestricted;
    return (
      (mayBeRefused ? scriptRefusal(server, session, command) : null) ??
      server.receipts.refusal(session, link, command)
    );
  }

  /** Why a command that has passed {@link refuse} may not join the client's transaction; null if it may. */
  refuseQueueing(session: Session, transaction: Transaction, args: Arguments): string | null {
    const { settings, clientBudget } = this.#server;
    // Arguments are stored in their order, so this bound needs no loop.
    const bytes = args.ends[args.count - 1] - args.starts[0];
    if (transaction.bytes + bytes <= settings.queuedBytesMax) {
      return clientBudget.queueRefusal(session, bytes);
    }
    return `ERR this transaction exceeds client-query-buffer-limit, which is ${settings.queuedBytesMax} bytes`;
  }

  #needsLogin(command: Command | null): boolean {
    return ((command?.flags ?? 0) & CommandFlag.noAuth) === 0 && this.#server.access.requiresLogin;
  }

  /** `enable-debug-command`. */
  #mayDebug(session: Session): boolean {
    const { allowed } = this.#ports.debug;
    return allowed === 'yes' || (allowed === 'local' && session.isLocal);
  }

  /** Of clients in a transaction, and if `maxmemory` is set or the server's state forbids something. */
  #rareRefusal(session: Session, command: Command): string | null {
    // Clients look for the successor after CLUSTERDOWN, but not after NOREPLICAS, MISCONF or OOM.
    const down = this.#server.durableReplies?.refusal(command) ?? null;
    if (down !== null && this.#ports.cluster?.cutOff?.isCutOff) return down;
    const server = this.#server;
    if (server.dataset.limitsMemory && this.#isOutOfMemory(session, command)) return OUT_OF_MEMORY;
    if (this.#isTransactionTooLarge(session, command)) return DATABASE_FULL;
    return this.#availability.isRestricted ? writeRefusal(server, session, command) : null;
  }

  /** A transaction that the keyspace has no room for is refused as a whole. capacity.ts refuses single commands. */
  #isTransactionTooLarge({ transaction }: Session, command: Command): boolean {
    if (transaction === null || (command.flags & CommandFlag.exec) === 0) return false;
    const needsMemory = (transaction.flags & CommandFlag.denyOom) !== 0;
    return needsMemory && this.#server.keyspace.hasRoom?.(transaction.bytes, false) === false;
  }

  /** Evicts keys as the policy says. True if the command needs memory, and there is none. */
  #isOutOfMemory(session: Session, command: Command): boolean {
    const server = this.#server;
    if (!this.#availability.mayEvict) return false;
    server.dataset.wasOutOfMemory = !server.keyspace.ensureRoom(server.nowMs);
    if (!server.dataset.wasOutOfMemory) return false;
    const { transaction } = session;
    const isExec = (command.flags & CommandFlag.exec) !== 0;
    const flags = isExec ? command.flags | (transaction?.flags ?? 0) : command.flags;
    return (flags & CommandFlag.denyOom) !== 0;
  }
}
