// JSON.parse is the model of the parser.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { ok, scripted } from './support.ts';

const argument = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.string({ unit: 'binary-ascii' }),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.boolean(),
);
const pipeline = fc.array(
  fc.array(argument).map((args) => ['ECHO', ...args]),
  { minLength: 1 },
);
const escaped = (text) =>
  text.replace(/[^\0-~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

it('reads what JSON.stringify writes, also indented, escaped, or after a byte order mark', () => {
  fc.assert(
    fc.property(pipeline, (commands) => {
      const text = JSON.stringify(commands);
      for (const body of [
        text,
        escaped(text),
        `\ufeff${JSON.stringify(commands, null, '\t')}\r\n`,
      ]) {
        const { send, received } = scripted(ok);
        send('/pipeline', body);
        expect(received).toEqual(commands.map((args) => args.map(String)));
      }
    }),
  );
});

it('accepts a damaged body only if it is still a pipeline, and otherwise runs nothing', () => {
  const isList = (value, test) => Array.isArray(value) && value.length > 0 && value.every(test);
  const isValid = (text) => {
    try {
      return isList(JSON.parse(text), Array.isArray);
    } catch {
      return false;
    }
  };
  const edit = fc.tuple(
    fc.nat(),
    fc.nat(3),
    fc.constantFrom('', 'null', '\\u', '\\ud83d', ...'[]{}",\\-.e0 \n\0'),
  );
  fc.assert(
    fc.property(pipeline, fc.array(edit, { maxLength: 3 }), (commands, edits) => {
      let text = escaped(JSON.stringify(commands));
      for (const [at, cut, added] of edits)
        text = text.slice(0, at % text.length) + added + text.slice((at % text.length) + cut);
      const { send, received } = scripted(ok);
      const isCommand = (args) => isList(args, (one) => typeof one !== 'object');
      expect([send('/pipeline', text).status, received.length]).toEqual(
        isValid(text) ? [200, JSON.parse(text).filter(isCommand).length] : [400, 0],
      );
    }),
    { numRuns: 1000 },
  );
});

it.each([
  ['/', '["INCRBY","n",9007199254740993]', ['INCRBY', 'n', '9007199254740993']],
  ['/', '["ECHO","\\ud83d"]', ['ECHO', '\ufffd']],
  ['/', '["ECHO","\\udc00\\uD83D\\uDE00\\ud83d\\u0041"]', ['ECHO', '\ufffd😀\ufffdA']],
  ['/get/k/', '', ['get', 'k']],
  ['/set/k/', 'v', ['set', 'k', 'v']],
  ['/set/k/', '', ['set', 'k', '']],
  ['/set/k?NX', '', ['set', 'k', '', 'NX']],
  ['/set/a%2Fb/%C3%A9+100%', '', ['set', 'a/b', 'é+100%']],
  ['/set/k?EX=100&_token=t&NX', 'a body', ['set', 'k', 'a body', 'EX', '100', 'NX']],
  ['//pipeline/?_token=t', '[["PING"]]', ['PING']],
  ['/subscribe/room/1', '[]', ['subscribe', 'room/1']],
  ['/psubscribe/h?llo', '[]', ['psubscribe', 'h?llo']],
])('%s with the body %j', (url, body, command) => {
  const { send, received } = scripted(ok);
  send(url, body);
  expect(received).toEqual([command]);
});

it('fails only the command with a wrong argument, and discards its transaction', () => {
  fc.assert(
    fc.property(fc.oneof(fc.constant(null), fc.array(fc.jsonValue()), fc.object()), (wrong) => {
      const { send, received } = scripted(ok);
      const commands = [['SET', 'a', 1], ['INCRBY', wrong, 'n'], [], ['PING']];
      const error = expect.stringMatching(wrong === null ? /^ERR null args/ : /^ERR unsupported/);
      expect([send('/multi-exec', commands).status, send('/', commands[1]).status]).toEqual([
        400, 400,
      ]);
      expect(JSON.parse(send('/pipeline', commands).text)).toEqual([
        { result: 'OK' },
        { error },
        { error: 'ERR empty command' },
        { result: 'OK' },
      ]);
      expect(received).toEqual([['SET', 'a', '1'], ['PING']]);
    }),
  );
});
