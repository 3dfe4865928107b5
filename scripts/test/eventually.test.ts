import { expect, it } from 'vitest';
import { eventually, until } from '../testing/eventually.ts';

it('repeats a check until it passes', async () => {
  let count = 0;
  await eventually('three', () => expect(++count).toBe(3));
  await until('five', () => ++count === 5);
  expect(count).toBe(5);
});

it('fails at the deadline, with what it waited for and the last answer', async () => {
  const refuse = () => Promise.reject(new Error('refused'));
  await expect(eventually('a reply', refuse, { timeoutMs: 0 })).rejects.toThrow(
    /a reply.*refused/s,
  );
  await expect(until('a reply', () => false, { timeoutMs: 0 })).rejects.toThrow('a reply');
  await expect(until('a reply', refuse)).rejects.toThrow(/^refused$/);
});
