// A slow function begins again, and still changes the variables of its library once.

import { expect, test } from 'vitest';
import { TestNode } from '../../../test/support/test-node.ts';

const LIBRARY = `#!lua name=state
  local calls, seen, queue, ids = 0, {}, {'a', 'b', 'c'}, nil
  local function work(keys, args)
    calls = calls + 1
    if not seen[keys[1]] then redis.call('incr', keys[1]) end
    seen[keys[1]] = true
    local first = table.remove(queue, 1)
    for i = 1, args[1] do end
    return calls .. first .. redis.call('get', keys[1])
  end
  redis.register_function('work', work)
  redis.register_function('next_id', function(keys, args)
    local result = work(keys, {0})
    ids = ids or coroutine.wrap(function() for i = 1, 9 do coroutine.yield(i) end end)
    local id = ids()
    for i = 1, args[1] do end
    return result .. id
  end)`;

/** Returns a function that calls the library and waits for the reply. Each look at the clock takes `stepUs`. */
function caller(stepUs: number): (name: string, rounds: number) => [string, boolean] {
  const node = new TestNode();
  const client = node.connect();
  client.run('FUNCTION', 'LOAD', LIBRARY);
  let nowUs = 0;
  node.monotonicUs = () => (nowUs += stepUs);
  return (name, rounds) => {
    const atOnce = client.run('FCALL', name, '1', 'key', `${rounds}`);
    while (node.later.length > 0) node.later.shift()!();
    return [(atOnce + client.take()).split('\r\n')[1], atOnce === ''];
  };
}

test('a function that is paused changes variables and tables once', () => {
  const call = caller(1_000_000);
  expect(call('work', 2e6)).toEqual(['1a1', true]);
  expect(call('work', 0)).toEqual(['2b1', false]);
  expect(call('work', 2e6)).toEqual(['3c1', true]);
});

test('a function that is paused resumes a coroutine of an earlier call once', () => {
  const call = caller(1_000_000);
  expect(call('next_id', 0)).toEqual(['1a11', false]);
  expect(call('next_id', 2e6)).toEqual(['2b12', true]);
});

test('a quick function that resumes such a coroutine is not paused', () => {
  const call = caller(1);
  const replies = [1, 2, 3].map(() => call('next_id', 0));
  expect(replies).toEqual(['1a11', '2b12', '3c13'].map((reply) => [reply, false]));
});
