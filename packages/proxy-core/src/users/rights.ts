// Whether a client may run a command. There are two kinds of logins:
//
// - With a password, the client's commands travel on connections of that user, so the nodes check them. The proxy checks only what no
//   node sees as the client has sent it: commands that it answers, collects, splits or replaces.
// - With a certificate, they travel on the proxy's own connections, and the proxy's check is the only one. So it refuses what it cannot
//   check: scripts, and learned commands other than those of extensions, because they may reach keys that they do not declare.
//
// With emulated databases the nodes apply the rules of database 0. So the proxy also checks each command of a user whose rules name
// databases, and refuses what could reach a key without naming it.

import type { Denial, User } from '@slotmesh/acl';
import { type Command, CommandFlag } from '@slotmesh/command-table';
import { sortPatternsOf } from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { ASK_SERVER, type SlotFinder } from '@slotmesh/router';
import type { NodeCommands } from '../nodes/node-commands.ts';
import { argumentsOf, wordAt } from '../protocol/arguments.ts';
import { latin1Bytes, utf8Text } from '../runtime/bytes.ts';
import { withPrefixHint } from '../settings/option-hint.ts';
import type { Account } from './account.ts';
import { canCheck, userForTable } from './read-user.ts';

/** PROXY shows the names of keys, as SLOWLOG GET does. No rule can name it, so it needs the right to that command. */
const SLOWLOG_GET: Arguments = argumentsOf(['SLOWLOG', 'GET'].map(latin1Bytes));
/** They show or end the work of other clients, and no node checks them. */
const ABOUT_OTHERS =
  /^(client\|(list|kill|tracking)|(slowlog|commandlog)\|(get|len|reset)|proxy|acl\|log)$/;
const KEYS_OF_SLOT = /^cluster\|(get|count)keysinslot$/;

/** A client that is logged in as a user. */
export interface Subject {
  readonly account: Account;
  readonly hasPassword: boolean;
  /** The database that the client has selected, and whether that is a prefix of keys. */
  readonly database: number;
  readonly isEmulated: boolean;
}

/** Why a command is not executed. */
export interface Refusal {
  readonly error: string;
  /** For ACL LOG. Null if no rule is the cause. */
  readonly denial: Pick<Denial, 'reason' | 'object'> | null;
}

/** What the proxy knows about commands. */
interface KnownCommands {
  readonly finder: SlotFinder;
  readonly commands: NodeCommands;
}

/** Null if the client may run the command. Afterwards the finder describes `args`. */
export function refusalFor(
  subject: Subject,
  args: Arguments,
  known: KnownCommands,
): Refusal | null {
  const { finder } = known;
  const { account, hasPassword, database, isEmulated } = subject;
  const slot = finder.find(args);
  const { command } = finder;
  if (account.mayDoAnything || (command?.flags ?? 0) & CommandFlag.noAuth) return null;
  if (account.user === null) {
    const name = command?.fullName ?? '';
    const needsRules =
      ABOUT_OTHERS.test(name) || (isEmulated && database !== 0 && name !== 'select');
    if (hasPassword && !needsRules) return null;
    return refusal(`NOPERM the rights of the user are unknown: ${account.problem}`);
  }
  const user = command && judgeOf(account.user, command, known);
  const isLimited = isEmulated && !account.hasAllDatabases;
  if (isLimited && command !== null && (user === null || reachesUnnamedKeys(command, slot))) {
    return refusal(
      withPrefixHint('NOPERM a user with rules for databases cannot run this command'),
    );
  }
  if (command === null) return hasPassword ? null : unchecked('this command');
  if (!command.accepts(args.count)) {
    // A newer node may accept these arguments.
    return hasPassword
      ? null
      : refusal(`ERR wrong number of arguments for '${command.fullName}' command`);
  }
  if (command.fullName === 'proxy') return refusalOfProxy(subject, args, known);
  if (user === null) return hasPassword ? null : unchecked('this command');
  const denial = user.check(command, args, database);
  if (denial !== null) return { error: `NOPERM ${utf8Text(latin1Bytes(denial.message))}`, denial };
  if (
    hasPassword &&
    isLimited &&
    command.fullName !== 'select' &&
    user.check(command, args, 0) !== null
  ) {
    return refusal(withPrefixHint('NOPERM the user needs this right in database 0 too'));
  }
  if (hasPassword) return null;
  if (command.flags & CommandFlag.script) return unchecked('a script');
  if (slot === ASK_SERVER) return unchecked('this command');
  const [patternAt] = sortPatternsOf(command.fullName, args);
  if (patternAt === undefined || user.mayReadAllKeys(command, args, database)) return null;
  const option = wordAt(args, patternAt - 1).toUpperCase();
  return refusal(`ERR ${option} option of SORT denied due to insufficient ACL permissions.`);
}

/** The copy of the user that can check the command, or null. */
function judgeOf(user: User, command: Command, { finder, commands }: KnownCommands): User | null {
  if (canCheck(command)) return user;
  return finder.learned !== null && commands.isOfExtension(command)
    ? userForTable(user, finder.learned)
    : null;
}

function reachesUnnamedKeys(command: Command, slot: number): boolean {
  return (
    slot === ASK_SERVER ||
    (command.flags & CommandFlag.script) !== 0 ||
    KEYS_OF_SLOT.test(command.fullName)
  );
}

function refusalOfProxy(subject: Subject, args: Arguments, known: KnownCommands): Refusal | null {
  const isAllowed = refusalFor(subject, SLOWLOG_GET, known) === null;
  known.finder.find(args);
  if (isAllowed) return null;
  return {
    error: `NOPERM User ${subject.account.name} has no permissions to run the 'proxy' command, which needs those of 'slowlog|get'`,
    denial: { reason: 'command', object: 'proxy' },
  };
}

function unchecked(what: string): Refusal {
  return refusal(
    `NOPERM the proxy cannot check ${what} for a user with limited rights that a certificate has logged in: log in with a password`,
  );
}

function refusal(error: string): Refusal {
  return { error, denial: null };
}
