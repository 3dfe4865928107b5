// MULTI, EXEC, DISCARD, WATCH and UNWATCH of one client, and its scripts without keys, which are checked in a transaction.
//
// Without WATCH a transaction takes the shared connection, in one piece. With WATCH it needs the connection that watches the keys. If
// that is lost, or the slot has moved, EXEC answers as if a key had changed: clients then try again.

import type { Command } from '@slotmesh/command-table';
import { type Arguments, encodeCommand, latin1 } from '@slotmesh/resp';
import { crossSlotError, type RequestBatch, type WriteReply } from '@slotmesh/router';
import { startsWith, utf8Bytes } from '../bytes.ts';
import { encodeArguments, listArguments } from '../commands/arguments.ts';
import { arrayOf, elementsOf } from '../commands/merge-replies.ts';
import type { CommandRule, TransactionRule } from '../commands/rule.ts';
import { callBatch, callSlot } from '../nodes/call-slot.ts';
import type { SharedCaller } from '../nodes/caller.ts';
import type { NodeAccess } from '../nodes/node-access.ts';
import { PinnedCaller } from '../nodes/pinned-caller.ts';
import { all, startTask, type Task, waitFor } from '../task.ts';
import type { SessionHost } from './session-host.ts';
import { countingProbe, Transaction, type WatchedKeys } from './transaction.ts';

const PLUS = 0x2b;
const STAR = 0x2a;
const MINUS = 0x2d;
const OK: Uint8Array = utf8Bytes('+OK\r\n');
/** The reply to EXEC if a watched key has changed, by protocol. */
const CHANGED: Readonly<Record<2 | 3, Uint8Array>> = {
  2: utf8Bytes('*-1\r\n'),
  3: utf8Bytes('_\r\n'),
};

/** The client, as its transactions see it. */
export interface TransactionClient {
  readonly proxy: SessionHost;
  readonly access: NodeAccess;
  readonly caller: SharedCaller;
  readonly homeSlot: number;
  readonly nowMs: number;
  fail(text: string): void;
  succeed(status: string): void;
  /** Runs a command after the replies to all earlier ones. Later ones wait for its reply. `onAnswered` is called after that. */
  runAlone(
    args: Arguments,
    run: (args: Arguments) => Task<Uint8Array>,
    onAnswered?: () => void,
  ): void;
}

interface Watch extends WatchedKeys {
  readonly caller: PinnedCaller;
}

export class Transactions {
  readonly #client: TransactionClient;
  #open: Transaction | null = null;
  #watch: Watch | null = null;

  constructor(client: TransactionClient) {
    this.#client = client;
  }

  /** Whether MULTI has begun a transaction. */
  get isOpen(): boolean {
    return this.#open !== null;
  }

  /** Whether keys are watched. Until EXEC, reads must not come from replicas, which may have older values. */
  get isWatching(): boolean {
    return this.#watch !== null;
  }

  /** Executes the current command, with `args`. */
  step(step: TransactionRule['step'], args: Arguments): void {
    const client = this.#client;
    switch (step) {
      case 'multi':
        if (this.#open !== null) client.fail('ERR MULTI calls can not be nested');
        else {
          this.#open = new Transaction(client.proxy.cluster.isSharded, this.#watch);
          client.succeed('OK');
        }
        break;
      case 'exec':
        if (this.#open === null) client.fail('ERR EXEC without MULTI');
        else this.#exec(this.#open, args);
        break;
      case 'watch':
        if (this.#open !== null) client.fail('ERR WATCH inside MULTI is not allowed');
        else this.#watchKeys(args);
        break;
      case 'discard':
      case 'unwatch':
        if (step === 'discard' && this.#open === null) client.fail('ERR DISCARD without MULTI');
        else {
          this.discard();
          client.succeed('OK');
        }
    }
  }

  /** Returns the error for a command with a wrong number of arguments. The transaction that is open will fail. */
  refuse(command: Command): string {
    const problem = `wrong number of arguments for '${command.fullName}' command`;
    if (command.fullName === 'exec') {
      this.discard();
      return `EXECABORT Transaction discarded because of: ${problem}`;
    }
    if (this.#open !== null) this.#open.isBroken = true;
    return `ERR ${problem}`;
  }

  /** Adds the current command to the transaction. Returns false if it is unknown. */
  queue(args: Arguments, rule: CommandRule | null): boolean {
    const { finder } = this.#client.proxy.cluster;
    const { command } = finder;
    if (this.#open === null) return false;
    if (command === null) {
      this.#open.isBroken = true;
      return false;
    }
    const problem = this.#open.add(args, command, finder, rule);
    if (problem === null) this.#client.succeed('QUEUED');
    else this.#client.fail(problem);
    return true;
  }

  /** Executes the current command, a script without keys. It runs on the hub, where its PUBLISH counts all receivers. */
  runKeylessScript(args: Arguments, command: Command): void {
    const client = this.#client;
    const { cluster } = client.proxy;
    const { keys } = cluster.finder;
    const route = { slot: cluster.primaries.hubSlot(), command, keys };
    const transaction = new Transaction(cluster.isSharded);
    transaction.add(args, command, cluster.finder, null);
    if (!transaction.needsCounts) cluster.router.send(client.nowMs, client.caller, args, route);
    else client.runAlone(args, (kept) => this.#checkScript(transaction, kept, route.slot));
  }

  *#checkScript(transaction: Transaction, args: Arguments, slot: number): Task<Uint8Array> {
    const { proxy, caller } = this.#client;
    yield* this.#prepare(transaction, slot);
    if (transaction.countsCommands) {
      const batch = { ...transaction.toBatch(slot), needsPrimary: true };
      const reply = yield* callBatch(proxy.cluster, batch, caller);
      if (reply[0] === STAR) return transaction.repliesIn(reply)[0];
      if (!startsWith(reply, '-EXECABORT ')) return reply;
    }
    // It has not run. The node may accept it alone, or else gives the right error.
    return yield* callSlot(proxy.cluster, slot, encodeArguments(args), caller);
  }

  /** Decides whether the scripts of a transaction are checked. */
  *#prepare(transaction: Transaction, slot: number): Task<void> {
    const { proxy, caller, access } = this.#client;
    if (!transaction.needsCounts) return;
    if (!access.mayCountCommands) {
      const reply = yield* callBatch(proxy.cluster, countingProbe(slot), caller);
      access.mayCountCommands = reply[0] === STAR;
    }
    transaction.countsCommands = access.mayCountCommands;
  }

  /** Forgets the transaction and the watched keys. */
  discard(): void {
    this.#open = null;
    // The node would go on watching.
    this.#watch?.caller.release(false);
    this.#watch = null;
  }

  /** The connection of the watched keys has the former protocol or user. */
  accessChanged(): void {
    this.#watch?.caller.disconnect();
  }

  #exec(transaction: Transaction, args: Arguments): void {
    const { proxy, caller, homeSlot, nowMs } = this.#client;
    const needsHub = transaction.channels.size > 0 || transaction.keylessScripts.size > 0;
    const anySlot = needsHub ? proxy.cluster.primaries.hubSlot() : homeSlot;
    const watch = this.#watch;
    if (transaction.isBroken) {
      this.discard();
      this.#client.fail('EXECABORT Transaction discarded because of previous errors.');
    } else if (watch !== null || transaction.needsCounts) {
      this.#client.runAlone(args, () => this.#execAlone(transaction, anySlot));
    } else {
      this.#open = null;
      const batch = transaction.toBatch(anySlot);
      const { router } = proxy.cluster;
      if (!this.#publishesAwayFromHub(transaction)) {
        router.sendBatch(nowMs, caller, batch);
        return;
      }
      // Later commands do not wait: job queues end each job with such a transaction.
      const place = caller.reserve();
      const sending = waitFor<Uint8Array>((resume) => {
        const onReply: WriteReply = (bytes, start, end) => resume(bytes.slice(start, end));
        router.sendBatch(nowMs, caller, { ...batch, onReply });
      });
      startTask(proxy.turn, this.#review(transaction, sending), (reply) => place.answer(reply));
    }
  }

  *#execAlone(transaction: Transaction, anySlot: number): Task<Uint8Array> {
    const { proxy, caller } = this.#client;
    const watch = this.#watch;
    this.#open = null;
    yield* this.#prepare(transaction, anySlot);
    const batch = { ...transaction.toBatch(anySlot), needsPrimary: true };
    const sending =
      watch === null ? callBatch(proxy.cluster, batch, caller) : this.#execWatched(batch, watch);
    return yield* this.#review(transaction, sending);
  }

  /** Runs `sending`, and makes the client's reply of the reply to EXEC. */
  *#review(transaction: Transaction, sending: Task<Uint8Array>): Task<Uint8Array> {
    const { cluster } = this.#client.proxy;
    const { channels } = transaction;
    const tasks = [sending];
    // That node has no subscribers, so the hub is asked. It counts only those of channels.
    if (this.#publishesAwayFromHub(transaction)) {
      const question = encodeCommand(['PUBSUB', 'NUMSUB', ...channels.values()]);
      tasks.push(callSlot(cluster, cluster.primaries.hubSlot(), question));
    }
    const [reply, subscribers] = yield* all(tasks);
    if (reply[0] !== STAR || reply[1] === MINUS) return reply;
    const replies = transaction.repliesIn(reply);
    const counts = subscribers?.[0] === STAR ? elementsOf(subscribers) : [];
    for (const [i, at] of [...channels.keys()].entries()) {
      if (replies[at][0] !== MINUS) replies[at] = counts[2 * i + 1] ?? replies[at];
    }
    return arrayOf(replies);
  }

  #publishesAwayFromHub({ channels, slot }: Transaction): boolean {
    const { table, primaries } = this.#client.proxy.cluster;
    return channels.size > 0 && slot >= 0 && table.shardOf(slot)?.primary !== primaries.hub;
  }

  *#execWatched(batch: RequestBatch, { caller }: Watch): Task<Uint8Array> {
    caller.lostReply = CHANGED[this.#client.access.protocol];
    // Also an attempt that is refused ends the watch.
    caller.attemptsLeft = 1;
    const reply = yield* this.#sendWatching(caller, batch);
    caller.release(true);
    this.#watch = null;
    return reply;
  }

  /** Sends a batch to the node that watches keys. ASK may have led the first WATCH to the target of a migration. */
  #sendWatching(caller: PinnedCaller, batch: RequestBatch): Task<Uint8Array> {
    const { node } = caller;
    const owner = this.#client.proxy.cluster.table.shardOf(batch.slot)?.primary;
    return caller.sendBatch(node === null || node === owner ? batch : { ...batch, askNode: node });
  }

  #watchKeys(args: Arguments): void {
    const { slot, keys } = this.#client.proxy.cluster.finder;
    const former = this.#watch;
    if (slot < 0 || (former !== null && former.slot !== slot)) {
      this.#client.fail(crossSlotError(args, keys, former?.keys.values().next().value));
      return;
    }
    this.#client.runAlone(args, (kept) => this.#watchOnNode(kept, slot));
  }

  *#watchOnNode(args: Arguments, slot: number): Task<Uint8Array> {
    const { proxy, access } = this.#client;
    const former = this.#watch;
    const caller = former?.caller ?? new PinnedCaller(proxy.cluster, access.pool);
    const keys = former?.keys ?? new Map<string, Uint8Array>();
    for (const key of listArguments(args).slice(1)) keys.set(latin1(key), key);
    this.#watch = { caller, slot, keys };
    const batch = {
      slot,
      bytes: encodeArguments(args),
      replyCount: 1,
      isRead: true,
      needsPrimary: true,
    };
    const reply = yield* this.#sendWatching(caller, batch);
    if (reply[0] === PLUS) caller.lostReply = CHANGED[access.protocol];
    else if (former === null) this.discard();
    else if (reply[0] !== MINUS) {
      // These keys cannot be watched together with the earlier ones. EXEC tells the client.
      caller.disconnect();
      return OK;
    }
    return reply;
  }
}
