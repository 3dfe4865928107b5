import { expect, it } from 'vitest';
import { ReplyDecoder } from '../src/index.ts';
import { fieldsOf, infoOf, listOf, textOf } from '../src/internal/index.ts';

function decode(wire: string) {
  const decoder = new ReplyDecoder();
  decoder.push(new TextEncoder().encode(wire));
  return decoder.next();
}

it.each(['*4', '%2'])('reads the fields of %s', (head) => {
  const fields = fieldsOf(decode(`${head}\r\n$4\r\nport\r\n:7\r\n+ids\r\n~2\r\n+a\r\n$2\r\né\r\n`));
  expect(textOf(fields.get('port'))).toBe('7');
  expect(listOf(fields.get('ids')).map(textOf)).toEqual(['a', 'é']);
});

it('reads INFO in both protocols, with colons in a value', () => {
  const info = infoOf(decode('$12\r\n# A\r\nat:h:1\n\r\n'), decode('=9\r\ntxt:n:2\r\n\r\n'));
  expect(Object.fromEntries(info)).toEqual({ at: 'h:1', n: '2' });
});

it.each(['-ERR at:1\r\n', '_\r\n', '$-1\r\n'])('takes %j for empty', (wire) => {
  const reply = decode(wire);
  expect([textOf(reply), listOf(reply), fieldsOf(reply).size, infoOf(reply).size]).toEqual([
    '',
    [],
    0,
    0,
  ]);
});
