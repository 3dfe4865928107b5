import { describe, expect, it } from 'vitest';
import { thrownBy } from '../../../scripts/testing/thrown.ts';
import {
  allOf,
  argumentError,
  firstOf,
  Lua,
  LuaError,
  type LuaFunction,
  LuaTable,
  type LuaValue,
} from '../src/index.ts';

function run(source: string, lua = new Lua()): readonly LuaValue[] {
  return allOf(lua.call(lua.compile(source, '@script')));
}

const errorOf = (act: () => unknown) => thrownBy(LuaError, act).value;

it('makes local functions anew where a program can notice it', () => {
  const source = `
    local functions, count, sum = {}, 0, 0
    for i = 1, 3 do
      local function plain() end
      local function capturing() return i end
      functions[plain] = true
      sum = sum + capturing()
    end
    for _ in pairs(functions) do count = count + 1 end
    return count, sum`;
  expect(run(source)).toEqual([3, 6]);
});

describe('the host', () => {
  it('calls functions of Lua and gives them its own', () => {
    const lua = new Lua();
    lua.globals.set('add', (a, b) => (a as number) + (b as number));
    const double = firstOf(run('return function(x) return add(x, x), x end', lua)) as LuaFunction;
    expect(allOf(lua.call(double, 21))).toEqual([42, 21]);
  });

  it('raises errors with the place and the name of the call', () => {
    const lua = new Lua();
    lua.globals.set('get', () => {
      throw argumentError(2, 'number expected');
    });
    const message = "script:2: bad argument #2 to 'get' (number expected)";
    expect(errorOf(() => run('\nget()', lua))).toBe(message);
  });

  it('can make tables and call libraries between programs as long as it likes', () => {
    const lua = new Lua({
      steps: 10,
      memoryMaxBytes: 1,
      onSteps: () => {
        throw new HostError('enough');
      },
    });
    run('return 1', lua);
    const find = (lua.globals.get('string') as LuaTable).get('find') as LuaFunction;
    expect(find('x'.repeat(1000), '.-y')).toBeUndefined();
    const tables = Array.from({ length: 100_000 }, () => new LuaTable());
    expect(tables.length).toBe(100_000);
    expect(() => run('while true do end', lua)).toThrow(HostError);
  });

  it('is not reached by the names of JavaScript', () => {
    for (const name of ['constructor', '__proto__', 'prototype', 'toString', 'call', 'length']) {
      const values = [`("x").${name}`, `({}).${name}`, name, `string.${name}`, `_G['${name}']`];
      expect(run(`return ${values.join(', ')}`).every((value) => value === undefined)).toBe(true);
      expect(run(`local ${name} = 1 ${name} = ${name} + 1 return ${name}`)).toEqual([2]);
      expect(errorOf(() => run(`return print.${name}`))).toContain('attempt to index');
      expect(errorOf(() => run(`return pcall.${name}`))).toContain('attempt to index');
    }
  });

  it('ends a program that would catch every error', () => {
    let calls = 0;
    const lua = new Lua({
      steps: 1000,
      onSteps: () => {
        if (++calls === 3) throw new HostError('enough');
      },
    });
    const endless = 'while true do pcall(function() while true do end end) end';
    expect(() => run(endless, lua)).toThrow(HostError);
  });

  it('learns whether the result of a call with a constant first argument is used', () => {
    const lua = new Lua();
    const asked: string[] = [];
    const call: LuaFunction = () => undefined;
    call.specialize = (name, isResultUsed) => {
      asked.push(`${name} ${isResultUsed}`);
      return call;
    };
    lua.globals.set('call', call);
    lua.protectGlobals();
    run("call('a') local x = call('b') call('c', (call('d'))) return call('e')", lua);
    expect(asked).toEqual(['a false', 'b true', 'c false', 'd true', 'e true']);
  });

  it('gives a function of its own for a constant first argument', () => {
    const lua = new Lua();
    const call: LuaFunction = (...args) => `called with ${args.join(' ')}`;
    call.specialize = (name) => (name === 'get' ? (...args) => `got ${args.join(' ')}` : undefined);
    const redis = new LuaTable();
    redis.set('call', call);
    lua.globals.set('redis', redis);
    const source = "return redis.call('get', 1), redis.call('set', 2), redis.call(('get'), 3, 4)";
    expect(run(source, lua)).toEqual([
      'called with get 1',
      'called with set 2',
      'called with get 3 4',
    ]);
    lua.protectGlobals();
    expect(run(source, lua)).toEqual(['got 1', 'called with set 2', 'got 3 4']);
    const named = "local r, call = redis, redis.call; return r.call('get', 1), call('get', 2)";
    expect(run(named, lua)).toEqual(['got 1', 'got 2']);
    const changed = "local call = redis.call; call = tostring; return call('get')";
    expect(run(changed, lua)).toEqual(['get']);
  });
});

class HostError extends Error {}

describe('protected globals', () => {
  it('cannot be changed, apart from those that the host changes', () => {
    const lua = new Lua();
    lua.globals.set('KEYS', new LuaTable(['a']));
    lua.protectGlobals(['KEYS']);
    const keys = lua.compile('return KEYS[1]', '@script');
    expect(lua.call(keys)).toBe('a');
    lua.globals.set('KEYS', new LuaTable(['b']));
    expect(lua.call(keys)).toBe('b');
    const changes = ['x = 1', 'string.x = 1', 'KEYS = 1', 'getmetatable("").__index = 1'];
    for (const change of changes) {
      expect(errorOf(() => run(change, lua))).toBe('script:1: Attempt to modify a readonly table');
    }
    const calls = ['rawset(_G, "x", 1)', 'setmetatable(_G, nil)', 'table.insert(string, 1)'];
    for (const change of calls) {
      expect(errorOf(() => run(change, lua))).toBe('Attempt to modify a readonly table');
    }
  });
});

describe('limits', () => {
  const greedy = [
    "local t = {} while true do t[#t + 1] = ('x'):rep(1e6) end",
    'local t = {} while true do t[#t + 1] = {} end',
    'local t = {} local i = 0 while true do i = i + 1 t["k" .. i] = i end',
    'local t = {} for i = 1, 1e9 do t[i] = i end',
    'local f while true do local g = f f = function() return g end end',
    'local c while true do local d = c c = coroutine.create(function() return d end) end',
    "local t = {} for i = 1, 100 do t[i] = i end return table.concat(t, ('x'):rep(1e6))",
    "return ('x'):find(('.'):rep(1e5))",
    "return cjson.encode(('\\0'):rep(2e6))",
    "return ('%q'):format(('\\0'):rep(3e6))",
    "load(function() return ('x'):rep(100) end) error('not enough memory', 0)",
  ];
  it.each(greedy)('memory: %s', (source) => {
    const lua = new Lua({ memoryMaxBytes: 4 * 1024 * 1024 });
    expect(errorOf(() => run(source, lua))).toBe('not enough memory');
    expect(run('return 1', lua)).toEqual([1]);
  });

  it('a host that limits memory itself is asked before a large allocation, also by the compiler', () => {
    const lua = new Lua({
      onMemory: (neededBytes) => {
        if (neededBytes > 2_000_000) throw new HostError('too much');
      },
    });
    expect(() => run("pcall(string.rep, 'x', 3e6)", lua)).toThrow(HostError);
    expect(() => run("local s = ('x'):rep(1.5e6) return s .. s", lua)).toThrow(HostError);
    expect(() => run('local t = {} for i = 1, 3e5 do t[i] = i end', lua)).toThrow(HostError);
    expect(() => run("return cjson.decode('[' .. ('1,'):rep(3e5) .. '1]')", lua)).toThrow(
      HostError,
    );
    expect(() => lua.compile(' '.repeat(200_000), '@script')).toThrow(HostError);
    expect(run("return #('x'):rep(1.5e6)", lua)).toEqual([1.5e6]);
  });

  it('tables that begin with fields only have their own items', () => {
    const source = `local a, b, c = {x = 1}, {x = 2}, cjson.decode('{"x":3}')
a[1] = 'a' table.insert(c, 'c') rawset(c, 2, 'd')
return #a, #b, #c, #{x = 4}`;
    expect(run(source)).toEqual([1, 0, 2, 0]);
  });

  it('the length of strings', () => {
    const double = 'local s = "x" while true do s = s .. s end';
    expect(errorOf(() => run(double))).toBe('script:1: string length overflow');
  });

  it('memory that is free again does not count if the host measures the heap', () => {
    const lua = new Lua({ memoryMaxBytes: 2 ** 22, heapBytes: () => 1000 });
    const source = 'local s for i = 1, 100 do s = ("x"):rep(1e6) end return #s';
    expect(run(source, lua)).toEqual([1e6]);
  });

  it('the depth of calls, and the host has stack left at the deepest point', () => {
    const lua = new Lua();
    const needsStack = (depth: number): number => (depth === 0 ? 0 : 1 + needsStack(depth - 1));
    lua.globals.set('host', () => needsStack(500));
    const source = 'local function f() host() return {1, 2, f()} end return f()';
    expect(errorOf(() => run(source, lua))).toBe('script:1: stack overflow');
    const execution = lua.start(lua.compile(source, '@script', { isPausable: true }));
    expect(errorOf(() => execution.resume())).toBe('script:1: stack overflow');
  });
});

describe('executions in parts', () => {
  it('pause, let other programs run, and go on', () => {
    const lua = new Lua({ steps: 100 });
    const source = `
      local function sum(n) if n == 0 then return 0 end return n + sum(n - 1) end
      local total = 0
      for i = 1, 100 do total = total + sum(i) end
      return total, pcall(error, 'x')`;
    const execution = lua.start(lua.compile(source, '@script', { isPausable: true }));
    let parts = 1;
    while (!execution.resume()) {
      parts++;
      expect(
        run('local function f(n) return n == 0 and 1 or f(n - 1) end return f(50)', lua),
      ).toEqual([1]);
    }
    expect(parts).toBeGreaterThan(50);
    expect(execution.results).toEqual([171700, false, 'x']);
  });

  it('have one limit of memory for all parts', () => {
    const lua = new Lua({ steps: 1000, memoryMaxBytes: 2 ** 23 });
    const source = "local t = {} while true do t[#t + 1] = ('x'):rep(1000) end";
    const execution = lua.start(lua.compile(source, '@script', { isPausable: true }));
    const resumeAll = (): void => {
      while (!execution.resume()) run('return 1', lua);
    };
    expect(errorOf(resumeAll)).toBe('not enough memory');
  });

  it('raise the errors of the program', () => {
    const lua = new Lua({ steps: 10 });
    const main = lua.compile('for i = 1, 100 do end\nerror("late")', '@script', {
      isPausable: true,
    });
    const execution = lua.start(main);
    expect(
      errorOf(() => {
        while (!execution.resume());
      }),
    ).toBe('script:2: late');
  });
});
