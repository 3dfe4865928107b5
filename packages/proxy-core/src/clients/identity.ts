// As which user and in which database one client acts on the nodes.

import type { AclLogEvent } from '@slotmesh/acl';
import { type Arguments, latin1 } from '@slotmesh/resp';
import { losslessBytesOf } from '@slotmesh/resp/internal';
import { lineOf } from '../commands/client.ts';
import type { Client } from '../commands/rule.ts';
import type { Cluster } from '../nodes/cluster.ts';
import { type Login, refusesLogin } from '../nodes/greeting.ts';
import { checkDatabase, checkLogin } from '../nodes/login-checks.ts';
import { kindOfKey, nameOfKey } from '../pubsub/subscription.ts';
import { utf8Text } from '../runtime/bytes.ts';
import { startTask, type Task } from '../runtime/task.ts';
import { type Account, type AccountClient, NO_ANSWER } from '../users/account.ts';
import { type Refusal, refusalFor } from '../users/rights.ts';

/** The default of `acllog-max-len`. */
const DENIALS_MAX = 128;
/** A node that refuses a password says so at the start of its error, also inside that of a transaction. */
const REFUSED_PASSWORD = /^-(EXECABORT [^:]*: )?WRONGPASS /;
const ERROR_START_BYTES = 64;

/** The client, as its identity sees it. */
export interface IdentityClient extends Client, AccountClient {
  readonly proxy: Client['proxy'] & { readonly cluster: Cluster };
  /** The identity has another user. */
  loggedIn(): void;
}

export class Identity implements AccountClient {
  /** Null: the client has the rights of the proxy, or is not logged in. */
  account: Account | null = null;
  /** With which the proxy opens the client's connections to the nodes. Null: its own. */
  login: Login | null = null;
  /** The database on the nodes. */
  database = 0;
  readonly #client: IdentityClient;
  #isClosed = false;
  /** Whether the nodes are being asked if the login still works. */
  #isInDoubt = false;

  constructor(client: IdentityClient) {
    this.#client = client;
  }

  /** Whether a certificate has logged the client in. The nodes then take its commands for the proxy's own. */
  get isCheckedByProxyAlone(): boolean {
    return this.account !== null && this.login === null;
  }

  /** Whether the nodes' check is not enough. With emulated databases they apply the rules of database 0. */
  get isAlwaysChecked(): boolean {
    if (this.isCheckedByProxyAlone) return true;
    return this.account?.hasAllDatabases === false && this.#emulatesDatabases;
  }

  get #emulatesDatabases(): boolean {
    return this.#client.mode.emulatesDatabases;
  }

  /** Returns the error, or null if a node accepts the login. After an error the former user stays. */
  *logIn(login: Login): Task<string | null> {
    const error = yield* checkLogin(this.#client.proxy.cluster, login);
    if (error !== null || this.#isClosed) return error;
    const account = this.#become(login.user, login);
    if (account.user === null) yield* this.#learn(account);
    const isUnanswered = account.user === null && account.problem === NO_ANSWER;
    return isUnanswered ? `CLUSTERDOWN ${NO_ANSWER}` : null;
  }

  /** Returns the error, or null if the client may select the database. */
  *tryDatabase(database: number): Task<string | null> {
    const { login } = this;
    const { proxy, protocol } = this.#client;
    const isKnown = proxy.cluster.accesses.has({ protocol, login, database });
    return isKnown ? null : yield* checkDatabase(proxy.cluster, login, database);
  }

  /**
   * The client gets this error. The proxy cannot open a connection with a password that was removed. So a client whose command has
   * needed one has to connect again, with its new password. Other clients of that password keep the connections that are open.
   */
  noteError(error: Uint8Array): void {
    const { login } = this;
    if (login === null || this.#isInDoubt) return;
    if (!REFUSED_PASSWORD.test(utf8Text(error.subarray(0, ERROR_START_BYTES)))) return;
    const { cluster } = this.#client.proxy;
    this.#isInDoubt = true;
    // The router may be answering.
    cluster.turn.defer(() =>
      startTask(cluster.turn, checkLogin(cluster, login), (problem) => {
        this.#isInDoubt = false;
        if (problem !== null && refusesLogin(problem) && this.login === login) this.dismiss();
      }),
    );
  }

  /** Takes the first name that is an enabled user. Without one, the client has to log in with a password. */
  *logInByCertificate(names: readonly string[]): Task<void> {
    const { accounts } = this.#client.proxy;
    const candidate: AccountClient = { rulesChanged() {}, dismiss() {} };
    for (const name of names) {
      const account = accounts.join(name, candidate);
      yield* this.#learn(account);
      const isUser = account.user?.isEnabled === true;
      if (isUser && !this.#isClosed) this.#become(name, null);
      accounts.leave(account, candidate);
      if (isUser) return;
      if (account.user === null && account.problem === NO_ANSWER) {
        // The client would get NOAUTH for as long as it stays. Its next connection is tried again.
        this.dismiss();
        return;
      }
    }
    this.#log({ reason: 'tls-cert', object: '' }, 'toplevel', names[0]);
  }

  /** The commands behind a login that has waited for a script have waited for an outage, so they do not outlive their client. */
  *#learn(account: Account): Task<void> {
    const { accounts, time } = this.#client.proxy;
    if (!(yield* accounts.learn(account))) return;
    const { caller } = this.#client;
    caller.outageMs = Math.max(caller.outageMs, time.monotonicMs());
  }

  #become(name: string, login: Login | null): Account {
    const account = this.#client.proxy.accounts.join(name, this);
    if (account !== this.account) this.logOut();
    this.account = account;
    this.login = login;
    this.#client.loggedIn();
    return account;
  }

  logOut(): void {
    if (this.account !== null) this.#client.proxy.accounts.leave(this.account, this);
    this.account = null;
    this.login = null;
  }

  /** The client has left. Its commands that are still in flight keep its login. */
  close(): void {
    this.#isClosed = true;
    if (this.account !== null) this.#client.proxy.accounts.leave(this.account, this);
  }

  /** Reads the user's rules again. */
  *refresh(): Task<void> {
    if (this.account !== null) yield* this.#client.proxy.accounts.refresh(this.account);
  }

  /** Null if the client may run the command. Afterwards the cluster's finder describes `args`. */
  refusalOf(args: Arguments): Refusal | null {
    const { account, login } = this;
    if (account === null) return null;
    const subject = {
      account,
      hasPassword: login !== null,
      database: this.#client.database,
      isEmulated: this.#emulatesDatabases,
    };
    return refusalFor(subject, args, this.#client.proxy.cluster);
  }

  /** Whether the user may have the subscription with this key. */
  mayReceive(key: string): boolean {
    return this.account?.user?.maySubscribe(nameOfKey(key), kindOfKey(key) === 'pattern') ?? false;
  }

  /** Adds a refused command to ACL LOG. */
  logDenial({ denial }: Refusal, context: 'toplevel' | 'multi'): void {
    if (denial !== null) this.#log(denial, context, this.#client.userName);
  }

  logFailedLogin(userName: string, commandName: string): void {
    this.#log({ reason: 'auth', object: commandName }, 'toplevel', userName);
  }

  #log(
    { reason, object }: Pick<AclLogEvent, 'reason' | 'object'>,
    context: AclLogEvent['context'],
    name: string,
  ): void {
    // The log keeps one character for each byte.
    const userName = latin1(losslessBytesOf(name));
    const { accounts, time } = this.#client.proxy;
    const event = { reason, object, context, userName, clientInfo: lineOf(this.#client) };
    accounts.denials.add(event, time.wallMs(), DENIALS_MAX);
  }

  rulesChanged(): void {
    this.#client.rulesChanged();
  }

  dismiss(): void {
    this.#client.dismiss();
  }
}
