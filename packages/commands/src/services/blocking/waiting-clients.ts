// Clients that wait, and the only module that changes whether a client waits.
//
// The life of a client that waits:
//
//   1. The client is ready: its commands run as they arrive.
//   2. It begins to wait.
//      - Held back: a pause forbids its next command, or the command needs a key that MIGRATE is sending to another server. The
//        command is kept and has not run.
//      - Blocked: its last command has run and has nothing to answer yet. It waits for replicas (WAIT), for a save (SAVE), for
//        another server (MIGRATE), or for keys (BLPOP and the like).
//   3. While it waits, nothing that it sends is executed. Commands that were decoded already are kept here, in their order.
//      The host keeps all later input as bytes. The host goes on reading, so that it notices a disconnect.
//   4. The wait ends.
//      - The pause is over or has become weaker, or the key has arrived: the command is tried again.
//      - What the client waits for has happened, its time is over, or CLIENT UNBLOCK ends the wait: the reply is written.
//      - One of its keys has changed: its whole command runs again, after the command, transaction or script that changed the key.
//        Keys are looked at in the order in which they changed. Clients that wait for one key are served in the order in which
//        they began to wait. If nothing is left for a client, it waits on, and keeps its place and its deadline.
//        So does a client whose command the gate holds back.
//      - The server has become a replica: readers that have sent READONLY wait on. Other clients that wait for keys get MOVED in a
//        cluster, or REDIRECT if they follow redirects. The rest gets an error and is disconnected.
//   5. The client is ready again. The host is told to go on with it (`SessionTransport.resume`), and does so at the end of the turn:
//      first the kept commands, then the kept bytes. So the client that has ended the wait runs all its commands first, and
//      all commands of one waiting client run before those of the next.
//
// A client that disconnects or is killed is forgotten, in whatever state it is: it is never served, and its kept commands
// never run.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { latin1Bytes } from '../../bytes/bytes.ts';
import { KeptArguments } from '../../bytes/kept-arguments.ts';
import type { NameMemory } from '../../sessions/clients-by-name.ts';
import { applyReplyMode } from '../../sessions/reply-mode.ts';
import type { Session, Wait } from '../../sessions/session.ts';
import type { ServerStats } from '../statistics/stats.ts';
import { type AwaitedKey, AwaitedKeys } from './awaited-keys.ts';
import { isBlocking, WaitForKeys, WaitForRemainingReplicas, WaitForReplicas } from './waits.ts';

const UNBLOCKED = 'UNBLOCKED client unblocked via CLIENT UNBLOCK';
const ROLE_CHANGED =
  'UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)';

/** What serves the clients whose keys have changed. */
export interface KeyServer {
  /** What a key holds now. 0 = it does not exist, -1 = it has to be asked for at another node. */
  kindOf(key: AwaitedKey): number;
  /** What stops the client's command: an error, or what it has to wait for. Null: it may run. */
  verdictOf(session: Session, wait: WaitForKeys, key: AwaitedKey): string | Wait | null;
  /** Runs the client's command again, which may change further keys. */
  run(session: Session, wait: WaitForKeys): void;
}

/** Counts and logs a command when its wait has ended: see `CommandObserver`. */
interface FinishedCommands {
  finished(
    command: Command,
    session: Session,
    args: Arguments,
    tookUs: number,
    replyBytes: number,
  ): void;
}

export class WaitingClients {
  /** Clients that wait no more, and whose transport has no `resume`. The processor executes what they have sent meanwhile. */
  readonly unresumed: Session[] = [];
  /** Only this class adds and removes clients. */
  readonly awaitedKeys: AwaitedKeys;
  readonly #stats: ServerStats;
  readonly #observer: FinishedCommands;
  /** In the order in which they began to wait. */
  readonly #sessions = new Set<Session>();
  /** The wait of the client whose command runs again. */
  #retried: Wait | null = null;

  constructor(stats: ServerStats, observer: FinishedCommands, memory: NameMemory) {
    this.awaitedKeys = new AwaitedKeys(memory);
    this.#observer = observer;
    this.#stats = stats;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** How many clients have a deadline. */
  get timedCount(): number {
    let count = 0;
    for (const { waitsFor } of this.#sessions) if (Number.isFinite(waitsFor?.deadlineMs)) count++;
    return count;
  }

  // ---- a client begins to wait -----------------------------------------------------------------------------------

  /** The command may not run yet. It is tried again after {@link release}. */
  holdBack(session: Session, args: Arguments, wait: Wait): void {
    // The command may be one that was kept before: others that the client sent later are behind it.
    session.kept.unshift(new KeptArguments(args));
    // The command gets its number again.
    if (session.receipts !== null) session.receipts.number--;
    this.#begin(session, wait);
  }

  /** The client's command has written nothing. Its reply comes when the wait ends. */
  block(session: Session, wait: Wait): void {
    if (this.#retried !== null) {
      session.waitsFor = this.#retried;
      return;
    }
    if (wait instanceof WaitForKeys) this.awaitedKeys.add(session, wait);
    this.#begin(session, wait);
  }

  #begin(session: Session, wait: Wait): void {
    session.waitsFor = wait;
    this.#sessions.add(session);
  }

  /** Keeps a command that arrives while its client waits. */
  keep(session: Session, args: Arguments): void {
    session.kept.push(new KeptArguments(args));
  }

  // ---- a wait ends -----------------------------------------------------------------------------------------------

  /** Ends the wait of a client. `write` writes its reply, which CLIENT REPLY may suppress. */
  answer(session: Session, write: () => void): void {
    if (session.waitsFor === null) return;
    const before = session.reply.length;
    write();
    this.#end(session, before);
  }

  /** A command that blocks counts when it ends. */
  #count(session: Session, replyBytes: number): void {
    if (session.blockedCall === null) return;
    const { command, args, tookUs, countInSlot } = session.blockedCall;
    countInSlot?.();
    this.#observer.finished(command, session, args, tookUs, replyBytes);
  }

  /** The reply begins after the first `before` bytes. */
  #end(session: Session, before: number): void {
    this.#count(session, session.reply.length - before);
    this.cancel(session);
    applyReplyMode(session, before);
    session.transport.wake();
    this.#resume(session);
  }

  #resume(session: Session): void {
    session.isUnblocked = true;
    if (session.transport.resume === undefined) this.unresumed.push(session);
    else session.transport.resume();
  }

  /** `counts`: those of the statistics that the command is added to. */
  #answerError(session: Session, text: string, counts = this.#stats.rejected): void {
    if (session.blockedCall !== null) counts[session.blockedCall.command.id]++;
    this.answer(session, () => {
      session.reply.error(text);
      this.#stats.countError(text);
    });
  }

  /** The reason to hold commands back is gone or has become weaker. Commands that it still concerns are held back again. */
  release(kind: 'pause' | 'transit'): void {
    this.awaitedKeys.resumePostponed();
    for (const session of this.#sessions) {
      if (session.waitsFor?.kind !== kind) continue;
      this.cancel(session);
      this.#resume(session);
    }
  }

  /** Ends the waits whose time is over. */
  expire(nowMs: number): void {
    for (const session of this.#sessions) {
      const { waitsFor } = session;
      if (waitsFor !== null && nowMs >= waitsFor.deadlineMs) this.#giveUp(session, waitsFor);
    }
  }

  #giveUp(session: Session, wait: Wait): void {
    this.answer(session, () => wait.giveUp(session.reply));
  }

  /** A replica has acknowledged more of the stream. */
  replicasAcknowledged(): void {
    for (const session of this.#sessions) {
      const wait = session.waitsFor;
      if (wait instanceof WaitForReplicas && wait.isOver) this.#giveUp(session, wait);
    }
  }

  /** CLIENT UNBLOCK: as if the time of the wait were over, or with an error. False if the client is not blocked. */
  unblock(session: Session, asError: boolean): boolean {
    const { waitsFor } = session;
    if (waitsFor === null || !isBlocking(waitsFor)) return false;
    if (asError) this.#answerError(session, UNBLOCKED);
    else this.#giveUp(session, waitsFor);
    return true;
  }

  /**
   * The server has become a replica: only a primary has what these clients wait for. Without a `redirection`, all are disconnected.
   * With `isRouted`, those that wait for keys are left to {@link redirect}.
   */
  roleChanged(redirection: string | null, isRouted = false): void {
    for (const session of this.#sessions) {
      const wait = session.waitsFor;
      // SETSLOT has a reply of its own. It may be the command that changes the role.
      if (wait === null || !isBlocking(wait) || wait instanceof WaitForRemainingReplicas) continue;
      if (isRouted && wait instanceof WaitForKeys) continue;
      if (redirection !== null && wait instanceof WaitForKeys) {
        if (session.readonly && (wait.command.flags & CommandFlag.write) === 0) continue;
        if (session.followsRedirects) {
          this.#answerError(session, redirection);
          continue;
        }
      }
      session.closeAfterReply = true;
      this.#answerError(session, ROLE_CHANGED);
    }
  }

  /** The client is gone: nothing that it has sent is executed. */
  forget(session: Session): void {
    session.kept = [];
    // As in Valkey, a WAIT counts even if its client leaves, and a pop does not.
    if (session.waitsFor instanceof WaitForReplicas) this.#count(session, 0);
    this.cancel(session);
  }

  /** The client waits no more, and gets no reply from here. */
  cancel(session: Session): void {
    const wait = session.waitsFor;
    if (wait === null) return;
    session.waitsFor = null;
    session.blockedCall = null;
    this.#sessions.delete(session);
    if (wait instanceof WaitForKeys) this.awaitedKeys.remove(session, wait);
    if (wait instanceof WaitForReplicas) wait.end();
  }

  // ---- clients that wait for keys --------------------------------------------------------------------------------

  /** How many keys clients wait for. */
  get keyCount(): number {
    return this.awaitedKeys.table.size;
  }

  /** How many of them wake a client if they are removed. */
  get removalKeyCount(): number {
    return this.awaitedKeys.removalKeyCount;
  }

  /** Keys that clients wait for have changed: {@link retry} has to be called when the command is over. */
  get hasChangedKeys(): boolean {
    return this.awaitedKeys.hasChanged;
  }

  /** `key` has a character per byte. */
  keyChanged(database: number, key: string): void {
    this.awaitedKeys.changed(database, latin1Bytes(key), 0, key.length);
  }

  /** Counts a key as changed if a client that waits for it wants to try again by now. */
  markDue(nowMs: number): void {
    for (const { waitsFor } of this.#sessions) {
      if (!(waitsFor instanceof WaitForKeys && nowMs >= waitsFor.retryAtMs)) continue;
      const { database, args, firstKey } = waitsFor;
      this.awaitedKeys.changed(database, args.buffer, args.starts[firstKey], args.ends[firstKey]);
    }
  }

  /** A database has been replaced by another one. -1: all databases. */
  databaseChanged(database: number): void {
    this.awaitedKeys.databaseChanged(database);
  }

  /** Serves the clients whose keys have changed. */
  retry(server: KeyServer): void {
    const awaited = this.awaitedKeys;
    for (let key = awaited.takeChanged(); key !== null; key = awaited.takeChanged()) {
      this.#serve(server, key);
    }
  }

  #serve(server: KeyServer, key: AwaitedKey): void {
    const awaited = this.awaitedKeys;
    let kind = server.kindOf(key);
    awaited.visitClients(key, (session) => {
      // Thousands may wait for a key whose only element the first one has got.
      if (kind === 0 && !awaited.watchesRemovals) return false;
      const wait = session.waitsFor;
      if (!(wait instanceof WaitForKeys)) return true;
      const isReady = wait.valueKind === kind;
      if (!isReady && kind >= 0 && !wait.wakesOnRemoval) return true;
      const verdict = server.verdictOf(session, wait, key);
      if (typeof verdict === 'string') this.#answerError(session, verdict);
      else if (verdict !== null) awaited.postpone(key);
      else if (isReady || wait.wakesOnRemoval) {
        this.runAgain(session, wait, () => server.run(session, wait));
        kind = server.kindOf(key);
      }
      return true;
    });
  }

  /** Answers clients that wait for keys with the error that `redirectionOf` returns; null: the client waits on. */
  redirect(redirectionOf: (session: Session, wait: WaitForKeys) => string | null): void {
    for (const session of this.#sessions) {
      const wait = session.waitsFor;
      const text = wait instanceof WaitForKeys ? redirectionOf(session, wait) : null;
      if (text !== null) this.#answerError(session, text);
    }
  }

  /** Runs the command of a waiting client again. The client may wait on. */
  runAgain(session: Session, wait: Wait, run: () => void): void {
    const before = session.reply.length;
    session.waitsFor = null;
    this.#retried = wait;
    try {
      run();
    } finally {
      this.#retried = null;
    }
    if (session.waitsFor !== null) return;
    session.waitsFor = wait;
    this.#end(session, before);
  }
}
