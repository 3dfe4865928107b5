import { expect, it } from 'vitest';
import { openScratch, rehearsedCommands } from '../../src/process/rehearsal.ts';

it('rehearses only commands that succeed, so that their handlers really run', () => {
  const run = openScratch();
  const replies = [...rehearsedCommands()].map(({ words }) => ({
    name: words[0],
    reply: new TextDecoder().decode(run(words)),
  }));
  expect(replies.filter(({ reply }) => reply === '' || reply.startsWith('-'))).toEqual([]);
  expect(replies.findLast(({ name }) => name === 'EVAL').reply).toMatch(/^\*3\r\n:12\r\n/);
});
