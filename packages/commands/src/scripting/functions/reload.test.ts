import { expect, test } from 'vitest';
import { TestNode } from '../../../test/support/test-node.ts';

const library = (step: number) => `#!lua name=counter
local count, state = 0, {count = 0}
redis.register_function('next', function()
  count, state.count = count + ${step}, state.count + ${step}
  return count + state.count
end)`;

test('a library that is loaded again starts with new variables', () => {
  const client = new TestNode().connect();
  for (const step of [1, 1, 5, 1]) {
    client.run('FUNCTION', 'LOAD', 'REPLACE', library(step));
    expect(client.run('FCALL', 'next', '0')).toBe(`:${2 * step}\r\n`);
    expect(client.run('FCALL', 'next', '0')).toBe(`:${4 * step}\r\n`);
  }
});
