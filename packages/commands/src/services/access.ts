// Who each client is logged in as, and what follows when a user changes. The rules are in `@slotmesh/acl`.
//
// A session carries its user as `rights`, or null if the user may do everything. So the gate tests one field for such a client. A user
// never changes in place: whatever replaces or deletes one, the sessions are updated here.

import {
  AclLog,
  type AclLogEvent,
  DEFAULT_USER,
  type Denial,
  type User,
  type UserChange,
  Users,
  userBytes,
} from '@slotmesh/acl';
import type { Command, CommandTable } from '@slotmesh/command-table';
import type { MemoryBudget } from '@slotmesh/machine';
import { TextMap } from '@slotmesh/machine/internal';
import type { Arguments } from '@slotmesh/resp';
import { latin1Bytes } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import type { Ports } from '../ports/ports.ts';
import { clientLine } from '../sessions/client-line.ts';
import type { Session } from '../sessions/session.ts';
import type { CommandNames } from './command-names.ts';
import type { Settings } from './settings.ts';
import type { ServerStats } from './statistics/stats.ts';

/** INFO counts these errors as NOPERM. */
export const DENIED_IN_SCRIPT = 'ERR ACL failure in script: ';
const RULES_CHANGED =
  'NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. ' +
  'This command is no longer allowed for the following reason: ';
const REASONS_IN_EXEC: Readonly<Record<Denial['reason'], string>> = {
  command: 'no permission to execute the command or subcommand',
  key: 'no permission to touch the specified keys',
  channel: 'no permission to access one of the channels used as arguments',
  database: 'no permission',
};

/** Users take this much memory before they count against the budget. So the default user can always be changed. */
const UNCOUNTED_BYTES = 64 * 1024;
/** The share of the budget that ACL LOG may take, whatever `acllog-max-len` says. It is not held of the budget. */
const LOG_SHARE: number = 1 / 8;

/** The server's parts that logins and checks use. */
interface AccessServer {
  readonly ports: Ports;
  readonly budget: MemoryBudget;
  readonly names: CommandNames;
  readonly settings: Settings;
  readonly stats: ServerStats;
  readonly databases: { readonly length: number };
  readonly clients: Iterable<Session>;
  drop(session: Session): void;
}

export class Access {
  readonly users: Users;
  readonly log: AclLog;
  readonly #server: AccessServer;
  /** The client whose command is changing users. It gets its reply before it is closed. */
  #changer: Session | null = null;
  /** The memory of each user, and the sum. */
  readonly #bytesByName = new TextMap<number>();
  #bytes = 0;

  constructor(server: AccessServer, table: CommandTable) {
    this.#server = server;
    this.log = new AclLog(server.budget.limitBytes * LOG_SHARE);
    this.users =
      server.ports.auth.users ?? new Users(table, { databaseCount: server.databases.length });
    if (this.#isPasswordInPort) {
      this.users.set(
        DEFAULT_USER,
        server.ports.auth.passwordHashes().map((hash) => `#${hash}`),
      );
    }
    for (const user of this.users.list()) this.#count({ name: user.name, user });
    this.users.onChange((changes) => {
      for (const change of changes) this.#count(change);
      this.#updateSessions(changes);
    });
  }

  // ---- logins ----------------------------------------------------------------------------------------------------

  /** Whether a client must log in before it may run commands. */
  get requiresLogin(): boolean {
    return this.#isPasswordInPort || this.users.requiresLogin;
  }

  /** Whether `AUTH password` has a password to compare with. */
  get defaultHasPassword(): boolean {
    return this.#isPasswordInPort || !this.users.default.needsNoPassword;
  }

  /** A port without users keeps the password of the default user itself. */
  get #isPasswordInPort(): boolean {
    const { auth } = this.#server.ports;
    return auth.users === undefined && auth.required;
  }

  /** A new connection, or one after RESET, belongs to the default user. The link to the primary has no user. */
  useDefault(session: Session): void {
    if (!session.isPrimaryLink) assign(session, this.users.default);
  }

  /** AUTH and HELLO; `commandName` is the word that the client sent. After a failure the client keeps its user. */
  logIn(session: Session, name: string, password: string, commandName: string): boolean {
    return this.#admit(session, this.#authenticate(name, password), name, 'auth', commandName);
  }

  /** The connection has proven that the client is a node. No change of a user concerns it from now on. */
  admitNode(session: Session): void {
    session.isProvenNode = true;
    session.authenticated = true;
    session.rights = null;
  }

  /** The first name that is an enabled user wins. */
  logInByCertificate(session: Session, names: readonly string[]): boolean {
    const user = names.map((name) => this.users.get(name)).find((one) => one?.isEnabled);
    return this.#admit(session, user ?? null, names[0] ?? '', 'tls-cert', '');
  }

  #authenticate(name: string, password: string): User | null {
    const { users } = this;
    const isOfPort =
      this.#isPasswordInPort && (name === DEFAULT_USER || users.get(name) === undefined);
    if (!isOfPort) return users.authenticate(name, password);
    const isRight = this.#server.ports.auth.verify(latin1Bytes(name), latin1Bytes(password));
    return isRight && users.default.isEnabled ? users.default : null;
  }

  #admit(
    session: Session,
    user: User | null,
    userName: string,
    reason: 'auth' | 'tls-cert',
    object: string,
  ): boolean {
    if (user === null) {
      this.#record(session, { reason, object, userName, context: contextOf(session) });
      return false;
    }
    assign(session, user);
    session.authenticated = true;
    return true;
  }

  /** Whether this login may run INFO. A wrong one counts as the default user, if that needs no login. */
  mayReadStatistics(name: string, password: string): boolean {
    return this.mayRun(name, password, ['INFO']);
  }

  /** The same for any command. */
  mayRun(name: string, password: string, [first, ...rest]: readonly string[]): boolean {
    const user =
      this.#authenticate(name, password) ?? (this.requiresLogin ? null : this.users.default);
    const args = new CommandBuffer().begin(first);
    for (const word of rest) args.word(word);
    const command = this.#server.names.forStreams.resolve(args);
    return user !== null && command !== null && user.check(command, args, 0) === null;
  }

  // ---- checks ----------------------------------------------------------------------------------------------------

  /** The error for a command that a client has sent, or that it was blocked in; null if its user may run it. */
  refusal(session: Session, rights: User, command: Command, args: Arguments): string | null {
    const denial = rights.check(command, args, session.transaction?.selected ?? session.database);
    if (denial === null) return null;
    this.#recordDenial(session, rights, denial, contextOf(session));
    return `NOPERM ${denial.message}`;
  }

  /** The same for a command of a script, or one that EXEC is about to run. */
  innerRefusal(session: Session, rights: User, command: Command, args: Arguments): string | null {
    const denial = rights.check(command, args, session.database);
    if (denial === null) return null;
    const { caller } = session;
    this.#recordDenial(caller ?? session, rights, denial, caller === null ? 'multi' : 'lua');
    return caller === null
      ? RULES_CHANGED + REASONS_IN_EXEC[denial.reason]
      : DENIED_IN_SCRIPT + denial.message;
  }

  /** For a command that the handler of an extension runs for this client. */
  handlerRefusal(client: Session, rights: User, command: Command, args: Arguments): string | null {
    const denial = rights.check(command, args, client.database);
    if (denial === null) return null;
    this.#recordDenial(client.caller ?? client, rights, denial, 'lua');
    return `NOPERM ${denial.message}`;
  }

  #recordDenial(
    client: Session,
    user: User,
    { reason, object }: Denial,
    context: AclLogEvent['context'],
  ): void {
    this.#record(client, { reason, object, context, userName: user.name });
  }

  #record(client: Session, event: Omit<AclLogEvent, 'clientInfo'>): void {
    const { stats, settings, ports } = this.#server;
    const nowMs = ports.clock.wallMs();
    stats.countDenial(event.reason);
    this.log.add({ ...event, clientInfo: clientLine(client, nowMs) }, nowMs, settings.aclLogMax);
  }

  // ---- changes of users ------------------------------------------------------------------------------------------

  /** What the budget would have to hold more if the users grew by `bytes`. */
  countedGrowth(bytes: number): number {
    return counted(this.#bytes + bytes) - counted(this.#bytes);
  }

  #count({ name, user }: UserChange): void {
    const { budget } = this.#server;
    const bytes = user === null ? 0 : userBytes(user.rules, name);
    budget.release(counted(this.#bytes));
    this.#bytes += bytes - (this.#bytesByName.get(name) ?? 0);
    budget.hold(counted(this.#bytes));
    if (user === null) this.#bytesByName.delete(name);
    else this.#bytesByName.set(name, bytes);
  }

  /** Runs a command's change of users. */
  changeBy(session: Session, change: () => void): void {
    this.#changer = session;
    try {
      change();
    } finally {
      this.#changer = null;
    }
  }

  /** Closes the clients of a deleted user, and subscribers that have lost a channel. */
  #updateSessions(changes: readonly UserChange[]): void {
    const changed = new TextMap(changes.map(({ name, user }) => [name, user]));
    for (const session of this.#server.clients) {
      const user =
        session.isPrimaryLink || session.isProvenNode ? undefined : changed.get(session.user);
      if (user === undefined) continue;
      // The rest of a transaction still runs after its user is deleted, so it gets a user without permissions.
      assign(session, user ?? this.users.build(session.user, []));
      if (user !== null && keepsSubscriptions(session, user)) continue;
      if (session === this.#changer) session.closeAfterReply = true;
      else this.#server.drop(session);
    }
  }
}

function counted(bytes: number): number {
  return Math.max(0, bytes - UNCOUNTED_BYTES);
}

function assign(session: Session, user: User): void {
  session.isProvenNode = false;
  session.user = user.name;
  session.rights = user.isUnrestricted ? null : user;
}

function contextOf(session: Session): AclLogEvent['context'] {
  return session.transaction === null ? 'toplevel' : 'multi';
}

function keepsSubscriptions({ names, rights }: Session, user: User): boolean {
  if (rights === null) return true;
  for (const own of [names.channels, names.shardChannels, names.patterns]) {
    for (const name of own.texts()) {
      if (!user.maySubscribe(name, own === names.patterns)) return false;
    }
  }
  return true;
}
