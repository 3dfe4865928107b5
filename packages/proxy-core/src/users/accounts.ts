// The users that clients are logged in as. The nodes own them: the proxy reads the rules with ACL GETUSER at the first login, once a second,
// after an ACL command that it has passed on, and before it refuses a command. So a right that was granted works at once, and one that
// was revoked at the nodes ends within a second.

import { AclError, AclLog, type User } from '@slotmesh/acl';
import { TextMap } from '@slotmesh/machine/internal';
import { encodeCommand, type Reply, ReplyError } from '@slotmesh/resp';
import { losslessArgumentOf } from '@slotmesh/resp/internal';
import { callSlot } from '../nodes/call-slot.ts';
import type { Cluster } from '../nodes/cluster.ts';
import { decodeReply } from '../protocol/merge-replies.ts';
import { repeat } from '../runtime/alarm.ts';
import type { Log, Timer } from '../runtime/host.ts';
import { all, delay, startTask, type Task } from '../runtime/task.ts';
import { Account, type AccountClient } from './account.ts';
import { readUser } from './read-user.ts';

const REFRESH_INTERVAL_MS = 1_000;
const BUSY_PAUSE_MS = 250;
/** Errors to ACL GETUSER that waiting does not end. */
const LASTING = /^(NOPERM|ERR unknown) /;

export class Accounts {
  /** The commands and logins that the proxy has refused. No node has seen them. */
  readonly denials: AclLog = new AclLog();
  readonly #cluster: Cluster;
  readonly #log: Log;
  readonly #patienceMs: number;
  readonly #byName: TextMap<Account> = new TextMap();
  /** Runs only while there is an account. */
  #refreshes: Timer | undefined;
  #lastWarning = '';

  constructor(cluster: Cluster, log: Log, patienceMs: number) {
    this.#cluster = cluster;
    this.#log = log;
    this.#patienceMs = patienceMs;
  }

  /** Makes a client one of a user. Its rules are known after {@link refresh}. */
  join(name: string, client: AccountClient): Account {
    const account = this.#byName.get(name) ?? new Account(name);
    this.#byName.set(name, account);
    account.clients.add(client);
    this.#refreshes ??= repeat(this.#cluster.time, REFRESH_INTERVAL_MS, () => this.#poll());
    return account;
  }

  leave(account: Account, client: AccountClient): void {
    account.clients.delete(client);
    if (account.clients.size === 0) this.#byName.delete(account.name);
    if (this.#byName.size > 0) return;
    this.#refreshes?.cancel();
    this.#refreshes = undefined;
  }

  /**
   * Like {@link refresh}, for a login. A node that runs a script shows no rules, so the first login of a user waits for the script.
   * Returns whether it has waited.
   */
  *learn(account: Account): Task<boolean> {
    const { time } = this.#cluster;
    const endMs = time.monotonicMs() + this.#patienceMs;
    for (let hasWaited = false; ; hasWaited = true) {
      const reply = yield* this.#ask(account);
      const isBusy = reply instanceof ReplyError && reply.message.startsWith('BUSY ');
      if (!isBusy || account.user !== null || time.monotonicMs() >= endMs) return hasWaited;
      yield* delay(BUSY_PAUSE_MS);
    }
  }

  /** Reads the rules again. The copy stays if no node answers. The clients of a deleted user are disconnected. */
  *refresh(account: Account): Task<void> {
    yield* this.#ask(account);
  }

  *#ask(account: Account): Task<Reply> {
    const cluster = this.#cluster;
    const number = ++account.asked;
    const question = encodeCommand(['ACL', 'GETUSER', losslessArgumentOf(account.name)]);
    const reply = decodeReply(yield* callSlot(cluster, cluster.primaries.hubSlot(), question));
    if (number < account.answered) return reply;
    account.answered = number;
    if (reply instanceof ReplyError && !LASTING.test(reply.message)) return reply;
    account.isHidden = reply instanceof ReplyError;
    account.update(this.#userOf(account, reply));
    if (reply === null) for (const client of [...account.clients]) client.dismiss();
    return reply;
  }

  /** Refreshes those of these users that have clients. */
  *refreshAll(names: Iterable<string> = this.#byName.keys()): Task<void> {
    const accounts = [...names].flatMap((name) => this.#byName.get(name) ?? []);
    yield* all(accounts.map((account) => this.refresh(account)));
  }

  #poll(): void {
    for (const account of this.#byName.values()) {
      if (account.isHidden || account.asked > account.answered) continue;
      startTask(this.#cluster.turn, this.refresh(account));
    }
  }

  /** Null if the reply has no rules: `account.problem` says why. */
  #userOf(account: Account, reply: Reply): User | null {
    if (reply === null) {
      account.problem = 'the user does not exist';
      return null;
    }
    try {
      if (!(reply instanceof ReplyError)) return readUser(account.name, reply);
      account.problem = 'the --node-user of the proxy needs ACL GETUSER';
    } catch (error) {
      if (!(error instanceof AclError)) throw error;
      account.problem = `the proxy does not understand a rule (${error.reason})`;
    }
    const warning = `The rights of a user are unknown: ${account.problem}`;
    if (warning !== this.#lastWarning) this.#log.warning(warning);
    this.#lastWarning = warning;
    return null;
  }
}
