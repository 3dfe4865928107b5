// The functions and constants of the tables `redis` and `server`, which are one table with two names, and `math.random`. Their errors are
// worded as by Valkey 9.1.

import { sha1Hex } from '@slotmesh/acl';
import {
  chargeMemory,
  formatNumber,
  LuaError,
  type LuaFunction,
  LuaTable,
  type LuaValue,
  parseNumber,
} from '@slotmesh/lua';
import { latin1Bytes } from '../bytes/bytes.ts';
import type { ServerState } from '../engine/server-state.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import { errorText } from './reply-values.ts';
import type { ScriptCalls } from './script-calls.ts';
import { LINE_LENGTH_MAX, textBeforeZero } from './value-replies.ts';

const LOG_LEVELS = ['debug', 'verbose', 'notice', 'warning'] as const;

/** Bits of `redis.set_repl`. */
const REPL_AOF: number = Sink.file;
const REPL_REPLICA: number = Sink.replicas;
const REPL_ALL: number = REPL_AOF | REPL_REPLICA;

type Fields = Record<string, LuaValue>;

export function tableOf(fields: Fields): LuaTable {
  const table = new LuaTable();
  for (const [name, value] of Object.entries(fields)) table.set(name, value);
  return table;
}

/** An error as `redis.call` raises it: a table with the field `err`. */
export function tableError(text: string): LuaError {
  return new LuaError(tableOf({ err: `ERR ${text}` }));
}

/** What scripts, functions and the code of libraries have. */
export function commonFields(server: ServerState): Fields {
  const { announcedVersion } = server.settings;
  const [major, minor, patch] = announcedVersion.split('.').map(Number);
  return {
    log: (...args) => log(server, args),
    LOG_DEBUG: 0,
    LOG_VERBOSE: 1,
    LOG_NOTICE: 2,
    LOG_WARNING: 3,
    REDIS_VERSION: announcedVersion,
    REDIS_VERSION_NUM: (major << 16) | (minor << 8) | patch,
    SERVER_NAME: 'slotmesh',
  };
}

/** What scripts and functions have. */
export function runningFields(server: ServerState, calls: ScriptCalls): Fields {
  const needsScript = (name: string): void => {
    if (calls.isRunning) return;
    throw tableError(`${name} can only be called inside a script invocation`);
  };
  return {
    ...commonFields(server),
    call: callFunction(calls, true),
    pcall: callFunction(calls, false),
    setresp: (...args) => {
      needsScript('redis.setresp');
      if (args.length !== 1) throw tableError('server.setresp() requires one argument.');
      const version = Math.trunc(toNumber(args[0]));
      if (version !== 2 && version !== 3) throw tableError('RESP version must be 2 or 3.');
      calls.session.reply.protocol = version;
      return [];
    },
    set_repl: (...args) => {
      needsScript('redis.set_repl');
      if (args.length !== 1) throw tableError('server.set_repl() requires one argument.');
      const targets = Math.trunc(toNumber(args[0]));
      if ((targets & ~REPL_ALL) !== 0) {
        throw tableError(
          'Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.',
        );
      }
      calls.sinks = targets;
      return [];
    },
    REPL_NONE: 0,
    REPL_AOF,
    REPL_SLAVE: REPL_REPLICA,
    REPL_REPLICA,
    REPL_ALL,
    acl_check_cmd: (...args) => {
      needsScript('redis.acl_check_cmd');
      const verdict = calls.isPermitted(args);
      if (typeof verdict === 'string') throw new LuaError(tableOf({ err: verdict }));
      if (verdict === null) throw tableError('Invalid command passed to server.acl_check_cmd()');
      return verdict;
    },
    sha1hex: (...args) => {
      if (args.length !== 1) throw tableError('wrong number of arguments');
      const text = toText(args[0]) ?? '';
      chargeMemory(text.length);
      return sha1Hex(latin1Bytes(text));
    },
    error_reply: (...args) => {
      const [text] = args;
      if (args.length !== 1 || typeof text !== 'string') return wrongArguments();
      return tableOf({ err: errorText(textBeforeZero(text).replace(/^-/, '')) });
    },
    status_reply: (...args) => {
      const [text] = args;
      return args.length === 1 && typeof text === 'string'
        ? tableOf({ ok: text })
        : wrongArguments();
    },
  };
}

/** `redis.call` or `redis.pcall`. */
function callFunction(calls: ScriptCalls, raises: boolean): LuaFunction {
  const call: LuaFunction = (...args) => calls.call(args, raises);
  call.specialize = (name, isResultUsed) => calls.callOf(name, raises, isResultUsed);
  return call;
}

/** What EVAL alone has. There is no debugger, so nothing stops or prints. */
export const EVAL_FIELDS: Fields = {
  breakpoint: () => false,
  debug: () => [],
  replicate_commands: () => true,
};

function wrongArguments(): LuaTable {
  return tableOf({ err: 'ERR wrong number or type of arguments' });
}

function log(server: ServerState, [level, ...values]: readonly LuaValue[]): LuaValue[] {
  if (values.length === 0) throw tableError('server.log() requires two arguments or more.');
  const isNumber =
    typeof level === 'number' || (typeof level === 'string' && parseNumber(level) !== undefined);
  if (!isNumber) throw tableError('First argument must be a number (log level).');
  const name = LOG_LEVELS[Math.trunc(toNumber(level))];
  if (name === undefined) throw tableError('Invalid log level.');
  let line = '';
  for (const text of values.map(toText)) {
    if (text !== null && line.length <= LINE_LENGTH_MAX)
      line += ` ${text.slice(0, LINE_LENGTH_MAX)}`;
  }
  // Lua's strings are bytes. Read one by one, those of UTF-8 would include control characters.
  const bytes = latin1Bytes(line.slice(1, LINE_LENGTH_MAX + 1));
  server.ports.server.scriptLogged(name, new TextDecoder().decode(bytes));
  return [];
}

/** As the Lua library of the C servers reads an argument: 0 where there is no number. */
function toNumber(value: LuaValue): number {
  if (typeof value === 'number') return value;
  return typeof value === 'string' ? (parseNumber(value) ?? 0) : 0;
}

/** Null for a value that is neither a string nor a number. */
export function toText(value: LuaValue): string | null {
  if (typeof value === 'string') return value;
  return typeof value === 'number' ? formatNumber(value) : null;
}
