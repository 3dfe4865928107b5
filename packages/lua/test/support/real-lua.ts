// The Lua of redis-server as the judge: calls of library functions whose results, or errors, are compared as text.

import { expect } from 'vitest';
import { type RedisServer, runRedisCli } from '../../../../scripts/testing/real-redis.ts';
import {
  LuaError,
  type LuaFunction,
  LuaTable,
  type LuaValue,
  NULL_POINTER,
} from '../../src/index.ts';
import { toGeneral } from '../../src/strings/decimals.ts';

/** A value that cannot be written down as a literal, such as a function, together with its source in Lua. */
export class Sourced {
  readonly source: string;
  readonly value: LuaValue;

  constructor(source: string, value: LuaValue) {
    this.source = source;
    this.value = value;
  }
}

export type Argument = LuaValue | Sourced;

/** A call that both sides make, as `pcall` makes it: so errors name neither a place nor the function. */
export interface Call {
  /** The function in Lua, such as `string.rep`. */
  readonly name: string;
  /** Lua statements that run before. */
  readonly setup?: string;
  readonly ours: LuaFunction;
  readonly args: readonly Argument[];
}

/** Shows values like {@link show} and runs one chunk per line of ARGV[1]. */
const SCRIPT = `
local function show(value)
  local kind = type(value)
  if kind == 'string' then
    return '"' .. value:gsub('[^%w%p ]', function(c) return ('<%02x>'):format(c:byte()) end) .. '"'
  elseif kind == 'number' then
    return value ~= value and 'NaN' or ('%.17g'):format(value)
  elseif kind == 'table' then
    local fields = {}
    for k, v in pairs(value) do fields[#fields + 1] = show(k) .. '=' .. show(v) end
    table.sort(fields)
    return '{' .. table.concat(fields, ',') .. '}'
  elseif kind == 'function' or kind == 'userdata' then
    return kind
  end
  return tostring(value)
end
local function showAll(_, ...)
  local texts = {}
  for i = 1, select('#', ...) do texts[i] = show((select(i, ...))) end
  return table.concat(texts, ' ')
end
local function run(line)
  local chunk = assert(loadstring(line))
  local function collect(ok, ...)
    return (ok and '' or 'error ') .. showAll(ok, ...)
  end
  return collect(chunk())
end
local answers = {}
for line in ARGV[1]:gmatch('[^\\n]+') do answers[#answers + 1] = run(line) end
return table.concat(answers, '\\n')
`;

export class RealLua {
  readonly #server: RedisServer;

  constructor(server: RedisServer) {
    this.#server = server;
  }

  /** Makes all calls on both sides and expects the same results and errors. */
  async expectSame(calls: readonly Call[]): Promise<void> {
    const lines = calls.map(
      ({ setup = '', name, args }) =>
        `${setup} return pcall(${[name, ...args.map(sourceOf)].join(', ')})`,
    );
    const { stdout } = await runRedisCli(
      ['-p', String(this.#server.port), '-x', 'EVAL', SCRIPT, '0'],
      { input: lines.join('\n') },
    );
    const answers = stdout.split('\n').slice(0, -1);
    const differences = calls.flatMap((call, i) => {
      const ours = answerOf(call);
      return ours === answers[i] ? [] : [{ call: lines[i], ours, real: answers[i] }];
    });
    expect(answers.length, stdout.slice(0, 500)).toBe(calls.length);
    expect(differences.slice(0, 20)).toEqual([]);
  }
}

/** What a call of ours returns or throws, as text. */
export function answerOf({ ours, args }: Pick<Call, 'ours' | 'args'>): string {
  try {
    const results = ours(...args.map((arg) => (arg instanceof Sourced ? arg.value : arg)));
    return (Array.isArray(results) ? results : [results]).map(show).join(' ');
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    return `error ${show(error.value)}`;
  }
}

function show(value: LuaValue): string {
  if (typeof value === 'string') {
    const escaped = value.replace(
      /[^ -~]/g,
      (c) => `<${c.charCodeAt(0).toString(16).padStart(2, '0')}>`,
    );
    return `"${escaped}"`;
  }
  if (typeof value === 'number') return showNumber(value);
  if (value instanceof LuaTable) {
    const fields: string[] = [];
    for (let key = value.next(undefined); key !== undefined && key !== null; ) {
      fields.push(`${show(key)}=${show(value.get(key))}`);
      key = value.next(key);
    }
    return `{${fields.sort().join(',')}}`;
  }
  if (value === undefined) return 'nil';
  return typeof value === 'object'
    ? 'userdata'
    : typeof value === 'function'
      ? 'function'
      : String(value);
}

function showNumber(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  return sign + (Number.isFinite(value) ? toGeneral(Math.abs(value), 17) : 'inf');
}

/** The Lua source of an argument. */
function sourceOf(arg: Argument): string {
  if (arg instanceof Sourced) return arg.source;
  if (arg === undefined) return 'nil';
  if (arg === NULL_POINTER) return 'cjson.null';
  if (typeof arg === 'string') {
    return `"${arg.replace(/[^\w ]/g, (c) => `\\${String(c.charCodeAt(0)).padStart(3, '0')}`)}"`;
  }
  if (typeof arg === 'number') {
    if (Number.isNaN(arg)) return '(0/0)';
    if (!Number.isFinite(arg)) return arg > 0 ? '(1/0)' : '(-1/0)';
    return `tonumber("${Object.is(arg, -0) ? '-0' : arg}")`;
  }
  if (arg instanceof LuaTable) {
    const fields: string[] = [];
    for (let key = arg.next(undefined); key !== undefined && key !== null; key = arg.next(key)) {
      fields.push(`[${sourceOf(key)}]=${sourceOf(arg.get(key))}`);
    }
    return `{${fields.join(',')}}`;
  }
  if (typeof arg === 'boolean') return String(arg);
  throw new Error('give the source of such a value with Sourced');
}
