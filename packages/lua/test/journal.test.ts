// The journal undoes what a call has changed in older values.

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { firstOf, Lua, type LuaFunction, type LuaTable, memoryTaken } from '../src/index.ts';

const SHOW = `local function show(t)
  local parts = {tostring(getmetatable(t) ~= nil)}
  for k, v in pairs(t) do parts[#parts + 1] = k .. '=' .. v end
  return table.concat(parts, ' ')
end`;

/** Runs a library, which returns a function that changes its state and one that shows it. */
function library(source: string): { lua: Lua; change: () => unknown; show: () => unknown } {
  const lua = new Lua();
  const main = lua.compile(`${SHOW} ${source}`, '=library', { isPausable: true, isLibrary: true });
  const functions = firstOf(lua.call(main)) as LuaTable;
  const call = (i: number) => () => firstOf(lua.call(functions.get(i) as LuaFunction));
  return { lua, change: call(1), show: call(2) };
}

function fail(): never {
  throw new Error('irreversible');
}

const key = fc.oneof(
  fc.integer({ min: 1, max: 70 }).map(String),
  fc.integer({ min: 1, max: 40 }).map((i) => `'k${i}'`),
  fc.constantFrom('#t', '#t + 1', '#t + 2'),
);
const statement = fc.oneof(
  fc.tuple(key, fc.constantFrom('nil', '1', '2')).map(([k, v]) => `t[${k}] = ${v}`),
  fc.constantFrom(
    't.a = (t.a or 0) + 1',
    't.a = nil',
    'rawset(t, 2, 7)',
    'table.insert(t, 5)',
    'table.insert(t, 1, 6)',
    'table.remove(t)',
    'table.remove(t, 1)',
    'pcall(table.sort, t)',
    'setmetatable(t, {})',
    'for i = 1, 40 do t[i] = 50 - i end',
    "for i = 1, 40 do t['k' .. i] = i end",
    "for i = 1, 39 do t['k' .. i] = nil end",
    "for i = 1, 200 do t['pad' .. i] = i end",
  ),
);

test('a table has its entries in their former order after any changes were undone', () => {
  const statements = fc.array(statement, { maxLength: 12 }).map((all) => all.join('; '));
  const property = fc.property(statements, statements, (before, changes) => {
    const { lua, change, show } = library(`local t = {}; do ${before} end
      return {function() ${changes} end, function() return show(t) end}`);
    const expected = show();
    lua.journal.begin(fail);
    change();
    lua.journal.undo();
    expect(show()).toBe(expected);
  });
  fc.assert(property, { numRuns: 150 });
});

test.each([
  ['a local', 'local n = 0', 'n = n + 1', 'n'],
  ['one of several targets', 'local n, m = 0, 0', 'm, n = n, n + 1', 'n'],
  ['a local in a hot loop', 'local n = 0', 'for i = 1, 1e5 do n = n + 1e-5 end n = 1', 'n'],
  ['a function', 'local function f() return 0 end', 'function f() return 1 end', 'f()'],
  [
    'a parameter',
    'local add = (function(n) return function(by) n = n + by return n end end)(0)',
    'add(1)',
    'add(0)',
  ],
  [
    'the variables of loops',
    `local adds = {}
     for i = 0, 0 do adds[1] = function(by) i = i + by return i end end
     for _, v in ipairs({0, 0}) do adds[#adds + 1] = function(by) v = v + by return v end end`,
    'for _, add in ipairs(adds) do add(1) end',
    '(adds[1](0) + adds[2](0) + adds[3](0)) / 3',
  ],
  [
    'a local of a loaded chunk',
    "local add = loadstring('local n = 0 return function(by) n = n + by return n end')()",
    'add(1)',
    'add(0)',
  ],
])('%s is restored by undo, and keeps its value at the end', (_, before, changes, value) => {
  const { lua, change, show } = library(
    `${before} return {function() ${changes} end, function() return ${value} end}`,
  );
  lua.journal.begin(fail);
  change();
  lua.journal.undo();
  expect(show()).toBe(0);
  lua.journal.begin(fail);
  change();
  lua.journal.end();
  lua.journal.undo();
  expect(show()).toBe(1);
});

test.each([
  ['one change of a large table', 't[7] = 0; t.x = 1; table.remove(t)', 2000],
  ['many changes of a variable', 'for i = 1, 1e6 do n = n + 1 end', 2000],
  ['many changes of a large table', 'for i = 1, 1e6 do t[7] = i end', 2_000_000],
])('%s takes bounded memory', (_, changes, bytesMax) => {
  const { lua, change } = library(`local t, n = {}, 0 for i = 1, 1e5 do t[i] = i end
    return {function() ${changes} end}`);
  const before = memoryTaken();
  lua.journal.begin(fail);
  change();
  lua.journal.end();
  expect(memoryTaken() - before).toBeLessThan(bytesMax);
});

test.each([
  'coroutine.wrap(function() coroutine.yield("a") end)',
  'string.gmatch("a b", "%a+")',
  'string.gmatch("a b", "(%a)")',
])('%s is reported before it advances, unless the call has made it', (iterator) => {
  const { lua, change, show } = library(`local old = ${iterator}
    return {function() return pcall(old) end, function() return (${iterator})() .. old() end}`);
  lua.journal.begin(fail);
  expect(change).toThrow('irreversible');
  let count = 0;
  lua.journal.begin(() => count++);
  expect([show(), count]).toEqual(['aa', 1]);
  lua.journal.end();
});
