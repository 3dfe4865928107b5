import { expect, it } from 'vitest';
import { printable } from '../src/index.ts';

it('escapes control characters, and keeps tabs, line ends and other text', () => {
  expect(printable('a\x1b[31m\x07\rb\x7f\x9b\u202e')).toBe(
    'a\\x1b[31m\\x07\\x0db\\u007f\\u009b\\u202e',
  );
  expect(printable('é\t漢\r\n\n')).toBe('é\t漢\r\n\n');
});

it('keeps the meaning of JSON', () => {
  const text = '\x1b\\\x7f\x9b';
  expect(JSON.parse(printable(JSON.stringify(text)))).toBe(text);
});
