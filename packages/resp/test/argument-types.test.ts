// Calls with wrong argument types, which only plain JavaScript can make.

import { expect, test } from 'vitest';
import * as resp from '../src/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: the types would refuse these calls
const { CommandDecoder, encodeCommand, encodeCommands, ReplyDecoder, ReplyWriter } = resp as any;
const reply = new ReplyWriter();

test.each<[string, () => unknown]>([
  ['a command must be an array of arguments, not string', () => encodeCommand('PING')],
  ['a command must be an array of arguments, not string', () => encodeCommands(['PING'])],
  [
    'an argument that is not a string or a number must be a Uint8Array, not undefined',
    () => encodeCommand(['EXPIRE', 'k', undefined]),
  ],
  ['a chunk must be a Uint8Array, not string', () => new CommandDecoder().push('PING\r\n')],
  ['a chunk must be a Uint8Array, not string', () => new ReplyDecoder().push('+OK\r\n')],
  ['a bulk string must be a Uint8Array, not string', () => reply.bulk('text')],
  ['a bulk string must be a Uint8Array, not number', () => reply.bulk(5)],
  ['a reply must be a Uint8Array, not string', () => reply.raw('+OK\r\n')],
  ['a text must be a string, not number', () => reply.text(42)],
  ['a text must be a string, not object', () => reply.error(new Error('ERR'))],
  ['an integer must be a number or a bigint, not string', () => reply.integer('5')],
  ['a double must be a number, not string', () => reply.double('1.5')],
  ['the value must be a boolean, not string', () => reply.boolean('no')],
  ['a number of elements must be a number, not an array', () => reply.array([1])],
  ['a number of elements must be a number, not string', () => reply.map('1')],
])('%s', (message, call) => {
  expect(call).toThrow(new TypeError(message));
  expect(reply.length).toBe(0);
});

test('says what is wrong with a number', () => {
  expect(() => resp.encodeReply(1, '3' as never)).toThrow("must be 2 or 3, not the string '3'");
  expect(() => reply.integer(1.5)).toThrow('must be a whole number, not 1.5');
});

test('logs in with the names of ioredis, unless ours are given too', () => {
  const login = { username: 'u', password: 'p', db: 2 };
  expect(resp.loginCommands(login).join(' ')).toBe('AUTH,u,p SELECT,2');
  expect(resp.loginCommands({ ...login, user: 'v', database: 0 }).join(' ')).toBe('AUTH,v,p');
  expect(resp.loginCommands({ protocol: '3', db: {} } as never)).toEqual([['HELLO', '3']]);
});

test('CommandDecoder applies limits in the form of ReplyDecoder', () => {
  const decoder = new CommandDecoder({ limits: { bulkBytesMax: 5 } });
  decoder.push(encodeCommand(['0123456789']));
  expect(() => decoder.next()).toThrow(resp.ProtocolError);
});
