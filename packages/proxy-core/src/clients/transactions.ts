// MULTI, EXEC, DISCARD, WATCH and UNWATCH of one client.
//
// Without WATCH a transaction takes the shared connection, in one piece. With WATCH it needs the connection that watches the keys. If
// that is lost, or the slot has moved, EXEC answers as if a key had changed: clients then try again.

import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { crossSlotError, type Route } from '@slotmesh/router';
import { utf8Bytes } from '../bytes.ts';
import type { CommandRule, TransactionRule } from '../commands/rule.ts';
import type { SharedCaller } from '../nodes/caller.ts';
import type { NodeAccess } from '../nodes/node-access.ts';
import { PinnedCaller } from '../nodes/pinned-caller.ts';
import type { Task } from '../task.ts';
import type { SessionHost } from './session-host.ts';
import { Transaction } from './transaction.ts';

const PLUS = 0x2b;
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

/** The keys that a client watches. */
interface Watch {
  readonly caller: PinnedCaller;
  readonly slot: number;
  /** One of them. */
  readonly key: Uint8Array;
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
          this.#open = new Transaction();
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
    const watch = this.#watch;
    if (transaction.isBroken) {
      this.discard();
      this.#client.fail('EXECABORT Transaction discarded because of previous errors.');
    } else if (watch === null) {
      this.#open = null;
      proxy.cluster.router.sendBatch(nowMs, caller, transaction.toBatch(homeSlot));
    } else {
      this.#client.runAlone(args, () => this.#execWatched(transaction, watch));
    }
  }

  *#execWatched(transaction: Transaction, { caller, slot }: Watch): Task<Uint8Array> {
    this.#open = null;
    caller.lostReply = CHANGED[this.#client.access.protocol];
    // Also an attempt that is refused ends the watch.
    caller.attemptsLeft = 1;
    const reply = yield* caller.sendBatch({ ...transaction.toBatch(slot), needsPrimary: true });
    caller.release(true);
    this.#watch = null;
    return reply;
  }

  #watchKeys(args: Arguments): void {
    const { slot, command, keys } = this.#client.proxy.cluster.finder;
    const former = this.#watch;
    if (slot < 0 || (former !== null && former.slot !== slot)) {
      this.#client.fail(crossSlotError(args, keys, former?.key));
      return;
    }
    const key = args.buffer.slice(args.starts[1], args.ends[1]);
    this.#client.runAlone(args, (kept) => this.#watchOnNode(kept, { slot, command, keys }, key));
  }

  *#watchOnNode(args: Arguments, route: Route, key: Uint8Array): Task<Uint8Array> {
    const { proxy, access } = this.#client;
    const former = this.#watch;
    const caller = former?.caller ?? new PinnedCaller(proxy.cluster, access.pool);
    this.#watch = { caller, slot: route.slot, key };
    const reply = yield* caller.send(args, route);
    if (reply[0] === PLUS) caller.lostReply = CHANGED[access.protocol];
    else if (former === null) this.discard();
    // If the earlier keys are not watched any more, EXEC tells the client.
    else if (reply[0] !== MINUS) return OK;
    return reply;
  }
}
