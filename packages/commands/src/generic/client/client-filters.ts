// The filters of CLIENT LIST and CLIENT KILL. A client has to pass all of them. Most have an opposite, such as NOT-NAME.

import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { capabilitiesOf, flagsOf, wholeSeconds } from '../../sessions/client-line.ts';
import type { Session } from '../../sessions/session.ts';

export type ClientFilter = (session: Session) => boolean;

/** Reads the value at argument `i`, behind the filter's name. Returns the error if the value is wrong. */
type FilterReader = (args: Arguments, i: number, context: CommandContext) => ClientFilter | string;

type ClientType = 'normal' | 'replica' | 'primary' | 'pubsub' | 'migration';

const TYPES: ReadonlyMap<string, ClientType> = new Map([
  ['normal', 'normal'],
  ['slave', 'replica'],
  ['replica', 'replica'],
  ['pubsub', 'pubsub'],
  ['master', 'primary'],
  ['primary', 'primary'],
]);
const NOT = 'not-';
const INT_MAX = 0x7fff_ffff;

/** The filters that have an opposite. */
const NEGATABLE: ReadonlyMap<string, FilterReader> = new Map([
  ['type', byType],
  ['addr', byText(({ address }) => address)],
  ['laddr', byText(({ localAddress }) => localAddress)],
  ['ip', byText(ipOf)],
  ['name', byText(({ name }) => name)],
  ['lib-name', byText(({ libraryName }) => libraryName)],
  ['lib-ver', byText(({ libraryVersion }) => libraryVersion)],
  ['user', byUser],
  ['db', byDatabase],
  ['flags', byLetters('flags', /^[OSMPxbtRBdcuAUreTIiEN]*$/, flagsForFilters)],
  ['capa', byLetters('capa', /^r*$/, capabilitiesOf)],
]);

const OTHERS: ReadonlyMap<string, FilterReader> = new Map([
  ['maxage', bySecondsSince('maxage', ({ createdAtMs }) => createdAtMs)],
  ['idle', bySecondsSince('idle', ({ lastCommandAtMs }) => lastCommandAtMs)],
  ['skipme', bySkipMe],
]);

/** Reads the filters behind the subcommand. `skipsCaller` is the default of SKIPME. Null: the client has got an error. */
export function readClientFilters(
  context: CommandContext,
  args: Arguments,
  skipsCaller: boolean,
): ClientFilter | null {
  /** By name. A repeated filter replaces the earlier one, but ids add up. */
  const filters = new Map<string, ClientFilter>();
  const ids = { id: new Set<number>(), 'not-id': new Set<number>() };
  if (skipsCaller) filters.set('skipme', (session) => session !== context.session);
  for (let i = 2; i < args.count; ) {
    const name = latin1Of(args, i++).toLowerCase();
    let filter: ClientFilter | string;
    if (name === 'id' || name === 'not-id') {
      const set = ids[name];
      filter = ({ id }) => set.has(id);
      for (; i < args.count; i++) {
        const id = integerOf(args, i);
        if (id === null) break;
        if (id < 1) filter = 'ERR client-id should be greater than 0';
        // A command may name millions of ids.
        else if (context.server.clients.get(Number(id)) !== undefined) set.add(Number(id));
      }
    } else {
      const read = name.startsWith(NOT)
        ? NEGATABLE.get(name.slice(NOT.length))
        : (NEGATABLE.get(name) ?? OTHERS.get(name));
      filter = read === undefined || i === args.count ? SYNTAX_ERROR : read(args, i++, context);
    }
    if (typeof filter === 'string') {
      context.error(filter);
      return null;
    }
    filters.set(name, name.startsWith(NOT) ? opposite(filter) : filter);
  }
  const all = [...filters.values()];
  return (session) => all.every((passes) => passes(session));
}

function opposite(filter: ClientFilter): ClientFilter {
  return (session) => !filter(session);
}

function byType(args: Arguments, i: number): ClientFilter | string {
  const type = TYPES.get(latin1Of(args, i).toLowerCase());
  if (type === undefined) return `ERR Unknown client type '${printedOf(args, i)}'`;
  return (session) => typeOf(session) === type;
}

function typeOf(session: Session): ClientType {
  if (session.isPrimaryLink) return 'primary';
  if (session.isReplica) return 'replica';
  // No filter has this type, so that CLIENT KILL TYPE normal does not end a migration of slots.
  if (session.migrationLink !== null) return 'migration';
  return session.subscriptionCount > 0 ? 'pubsub' : 'normal';
}

/** An empty text is one that the client has not set. It matches nothing. */
function byText(textOf: (session: Session) => string): FilterReader {
  return (args, i) => {
    const wanted = latin1Of(args, i);
    return (session) => wanted !== '' && textOf(session) === wanted;
  };
}

function ipOf({ address, isUnixSocket }: Session): string {
  return isUnixSocket ? '' : address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}

function byUser(args: Arguments, i: number, context: CommandContext): ClientFilter | string {
  const name = latin1Of(args, i);
  if (context.server.access.users.get(name) === undefined)
    return `ERR No such user '${printedOf(args, i)}'`;
  return ({ user }) => user === name;
}

function byDatabase(args: Arguments, i: number, context: CommandContext): ClientFilter | string {
  const name = latin1Of(args, i - 1).toUpperCase();
  const number = integerOf(args, i);
  const count = context.server.databases.length;
  if (number === null || number > INT_MAX || number < -INT_MAX - 1) {
    return `ERR ${name} is not an integer or out of range`;
  }
  if (number < 0 || number >= count) {
    return `ERR ${name} number should be between 0 and ${count - 1}`;
  }
  return ({ database }) => database === number;
}

/** The client has all the letters. */
function byLetters(
  name: string,
  known: RegExp,
  lettersOf: (session: Session) => string,
): FilterReader {
  return (args, i) => {
    const text = latin1Of(args, i);
    if (!known.test(text)) {
      const filter = isWord(args, i - 1, name.toUpperCase())
        ? 'provided'
        : `NOT-${name.toUpperCase()}`;
      return `ERR Unknown ${name} found in the ${filter} filter: ${printedOf(args, i)}`;
    }
    const wanted = [...new Set(text)];
    return (session) => wanted.every((letter) => lettersOf(session).includes(letter));
  };
}

/** A monitor also passes the filter for replicas, as in Valkey. */
function flagsForFilters(session: Session): string {
  return session.isMonitor ? `${flagsOf(session)}S` : flagsOf(session);
}

/** At least this many seconds have passed. */
function bySecondsSince(name: string, timeMsOf: (session: Session) => number): FilterReader {
  return (args, i, { nowMs }) => {
    const seconds = integerOf(args, i);
    if (seconds === null) return `ERR ${name} is not an integer or out of range`;
    if (seconds <= 0) return `ERR ${name} should be greater than 0`;
    return (session) => wholeSeconds(nowMs - timeMsOf(session)) >= seconds;
  };
}

function bySkipMe(args: Arguments, i: number, context: CommandContext): ClientFilter | string {
  if (isWord(args, i, 'YES')) return (session) => session !== context.session;
  return isWord(args, i, 'NO') ? () => true : SYNTAX_ERROR;
}
