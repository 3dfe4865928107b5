import { expect, it } from 'vitest';
import { mapWorkOf } from '../../../scripts/testing/map-work.ts';
import { allOf, Lua } from '../src/index.ts';

// The last two keys have the same hash in FNV-1a.
const PROGRAM = `
  local tail, t = ...
  local keys = {}
  for i = 1, 40 do keys[i] = tail .. i end
  keys[41], keys[42] = 'costarring' .. tail, 'liquid' .. tail
  t = t == 'holes' and {1, 2, nil, 4} or {}
  for i, key in ipairs(keys) do t[key] = i end
  for i = 1, 41, 2 do t[keys[i]] = nil end
  for i = 1, 40 do t[tail .. -i] = 0 end
  t[keys[1]] = 1
  local sum = 0
  for _, key in ipairs(keys) do sum = sum + (t[key] or 0) end
  return sum, t[keys[41]] == nil, t[keys[42]]`;

it.each(['no items', 'holes'])('gives V8 no long key of a table with %s', (kind) => {
  const lua = new Lua();
  const program = lua.compile(PROGRAM, '@keys');
  const work = mapWorkOf(() => {
    expect(allOf(lua.call(program, 'q'.repeat(17_000), kind))).toEqual([463, true, 42]);
  });
  expect(work.slowSearches).toBe(0);
});
