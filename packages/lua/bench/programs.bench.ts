// CPU time of programs that calculate, beside the real Lua 5.1, and what it costs to run a small script again.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { formatNs, interleave, ratio, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { allOf, Lua, LuaTable, type LuaValue } from '../src/index.ts';

/** Each program gets its size as its argument. */
const PROGRAMS: readonly (readonly [name: string, size: number, source: string])[] = [
  [
    'recursion',
    24,
    'local function fib(n) if n < 2 then return n end return fib(n - 1) + fib(n - 2) end return fib((...))',
  ],
  [
    'fields',
    500_000,
    'local p = {x = 1, y = 2} for i = 1, (...) do p.x = p.x + p.y p.y = i % 7 end return p.x',
  ],
  [
    'methods',
    300_000,
    `local Account = {} Account.__index = Account
     function Account:add(n) self.sum = (self.sum + n) % 1000 end
     local account = setmetatable({sum = 0}, Account)
     for i = 1, (...) do account:add(i) end return account.sum`,
  ],
  [
    'new tables',
    200_000,
    'local s = 0 for i = 1, (...) do local v = {x = i, y = 1} s = s + v.x + v.y end return s',
  ],
  [
    'arrays',
    300_000,
    'local t, s = {}, 0 for i = 1, (...) do t[i] = i end for i = 1, #t do s = s + t[i] end return s',
  ],
  [
    'computed keys',
    100_000,
    `local t = {} for i = 1, (...) do local k = 'k' .. i % 1000 t[k] = (t[k] or 0) + i end return t.k5`,
  ],
  [
    'pairs',
    500,
    `local t, s = {}, 0 for i = 1, 500 do t['k' .. i] = i end
     for i = 1, (...) do for _, v in pairs(t) do s = s + v end end return s`,
  ],
  [
    'sorting',
    20_000,
    `local t, x = {}, 42 for i = 1, (...) do x = (x * 16807) % 2147483647 t[i] = x end
     table.sort(t, function(a, b) return a < b end) return t[1]`,
  ],
  [
    'strings',
    50_000,
    `local t = {} for i = 1, (...) do t[#t + 1] = ('%d:%s'):format(i, ('x'):rep(i % 5)) end return #table.concat(t)`,
  ],
];

const SCRIPT = "return redis.call('get', KEYS[1])";

/** The median CPU time of a run in nanoseconds, and the result, in the real Lua 5.1; undefined where it is missing. */
function runReal(
  source: string,
  size: number,
  rounds: number,
): [ns: number, result: string] | undefined {
  const script = `local run = assert(loadstring([==[${source}]==]))
    local times, result = {}
    for i = 1, ${rounds} do
      local start = os.clock() result = run(${size}) times[i] = os.clock() - start
    end
    table.sort(times)
    print(('%.0f %.14g'):format(times[(#times + 1) / 2] * 1e9, result))`;
  const { status, stdout } = spawnSync('lua5.1', ['-'], { input: script, encoding: 'utf8' });
  if (status !== 0) return undefined;
  const [ns, result] = stdout.trim().split(' ');
  return [Number(ns), result!];
}

async function compare(
  [name, fullSize, source]: (typeof PROGRAMS)[number],
  quick: boolean,
): Promise<TableRow> {
  const size = quick ? Math.min(fullSize, 10) : fullSize;
  const lua = new Lua({ memoryMaxBytes: Infinity });
  const program = lua.compile(source, '@bench');
  const run = (): LuaValue => allOf(lua.call(program, size))[0];
  const [ours] = await interleave({
    quick,
    rounds: 11,
    warmUpRounds: 4,
    cases: [{ name, operations: 1, run }],
  });
  const real = runReal(source, size, quick ? 1 : 11);
  if (real === undefined) return { program: name, ours: formatNs(ours!.cpuNsPerOperation) };
  assert.equal(String(run()), real[1]);
  return {
    program: name,
    ours: formatNs(ours!.cpuNsPerOperation),
    'lua5.1': formatNs(real[0]),
    faster: ratio(ours!.cpuNsPerOperation, real[0]),
  };
}

/** A cached script that makes one call to the host, with new keys each time. */
async function smallScript(quick: boolean): Promise<TableRow> {
  const lua = new Lua({ memoryMaxBytes: Infinity });
  const redis = new LuaTable();
  redis.set('call', (_command, key) => key);
  lua.globals.set('redis', redis);
  lua.protectGlobals(['KEYS', 'ARGV']);
  const script = lua.compile(SCRIPT, '@user_script');
  const operations = quick ? 10 : 300_000;
  const run = (): number => {
    let length = 0;
    for (let i = 0; i < operations; i++) {
      lua.globals.set('KEYS', new LuaTable(['key']));
      lua.globals.set('ARGV', new LuaTable());
      length += (lua.call(script) as string).length;
    }
    return length;
  };
  const [ours] = await interleave({
    quick,
    rounds: 11,
    warmUpRounds: 4,
    cases: [{ name: 'script', operations, run }],
  });
  assert.equal(run(), operations * 3);
  return { program: SCRIPT, ours: formatNs(ours!.cpuNsPerOperation) };
}

/** Prints the table of all programs. */
export async function run({ quick = false } = {}): Promise<void> {
  const rows: TableRow[] = [];
  for (const program of PROGRAMS) rows.push(await compare(program, quick));
  table([...rows, await smallScript(quick)]);
}
