import { keySlot } from '@slotmesh/crc16-slots';
import type { CommandArgument, Reply } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import {
  ASK_SERVER,
  crossSlotError,
  encodeGetKeys,
  NO_KEYS,
  ReplyMerger,
  readKeysSlot,
  SEVERAL_SLOTS,
  SlotFinder,
  splitCommand,
} from '../src/index.ts';
import { bytesOf, decoded, textOf, valueIn } from './support.ts';

const finder = new SlotFinder();
const find = (...args: readonly CommandArgument[]) => finder.find(decoded(...args));

describe('the slot of a command', () => {
  it('is that of its keys', () => {
    expect(find('GET', 'a')).toBe(keySlot('a'));
    expect(find('set', '{a}1', 'v', 'GET')).toBe(keySlot('a'));
    expect(find('EVAL', 'return 1', '2', '{a}1', '{a}2', 'b')).toBe(keySlot('a'));
    expect(find('xread', 'COUNT', '1', 'STREAMS', 'a', '0')).toBe(keySlot('a'));
    expect(find('MGET', 'a', 'b')).toBe(SEVERAL_SLOTS);
    expect(find('SPUBLISH', 'a', 'message')).toBe(keySlot('a'));
  });

  it('does not exist without keys', () => {
    for (const line of [
      'PING',
      'GET',
      'MGET',
      'EVAL s 0',
      'EVAL s x a',
      'client list',
      'nothing',
    ]) {
      expect(find(...line.split(' ')), line).toBe(NO_KEYS);
    }
  });

  it('is learned from the server for unknown commands', () => {
    const finder = new SlotFinder();
    const args = decoded('my.set', 'a', '1');
    expect(finder.find(args)).toBe(ASK_SERVER);
    const row = (name: string, ...flags: string[]): Reply => [name, -2, flags, 1, 1, 1, []];
    finder.learn([row('My.Set', 'write'), row('my.find', 'readonly', 'movablekeys')]);
    expect(finder.find(args)).toBe(keySlot('a'));
    expect(finder.command?.fullName).toBe('my.set');
    expect(finder.find(decoded('my.other', 'a'))).toBe(NO_KEYS);
    expect(finder.find(decoded('my.find', 'a'))).toBe(ASK_SERVER);
  });

  it('follows from all keys of JSON.MGET, also if the server declares only the first', () => {
    const finder = new SlotFinder();
    finder.learn([['json.mget', -1, ['readonly'], 1, 1, 1, []]]);
    expect(finder.find(decoded('json.mget', 'a', 'b', '$'))).toBe(SEVERAL_SLOTS);
    expect(finder.find(decoded('json.mget', 'a', '$'))).toBe(keySlot('a'));
  });

  it('can be asked from the server', () => {
    const sent = textOf(encodeGetKeys(decoded('my.find', 'a')));
    expect(sent).toBe('*4\r\n$7\r\nCOMMAND\r\n$7\r\nGETKEYS\r\n$7\r\nmy.find\r\n$1\r\na\r\n');
    expect(readKeysSlot(valueIn('*2\r\n$1\r\na\r\n$4\r\n{a}2\r\n'))).toBe(keySlot('a'));
    expect(readKeysSlot(valueIn('*2\r\n$1\r\na\r\n$1\r\nb\r\n'))).toBe(SEVERAL_SLOTS);
    expect(readKeysSlot(['a'])).toBe(keySlot('a'));
    expect(() => readKeysSlot([null])).toThrow('expected a key');
    expect(readKeysSlot(valueIn('-ERR Invalid command specified\r\n'))).toBe(NO_KEYS);
  });
});

/** Splits a command and merges these replies to its parts. */
function merged(args: readonly string[], replies: readonly string[]): string {
  const command = decoded(...args);
  finder.find(command);
  const split = splitCommand(finder, command);
  if (split === null) throw new Error('not split');
  expect(split.parts).toHaveLength(replies.length);
  const merger = new ReplyMerger(split);
  const answers = replies.map((reply, part) => merger.add(part, bytesOf(reply), 0, reply.length));
  expect(answers).toEqual(replies.map((_, i) => i === replies.length - 1));
  return textOf(merger.merge());
}

describe('a command with keys in several slots', () => {
  it('becomes one command per slot, or per node', () => {
    const args = decoded('MSET', 'a', '1', 'b', '', '{a}2', 'x'.repeat(100));
    finder.find(args);
    const texts = (groupOf?: (slot: number) => unknown) => {
      const split = splitCommand(finder, args, groupOf);
      return split?.parts.map(({ start, end }) => textOf(split.bytes, start, end));
    };
    const a = `$1\r\na\r\n$1\r\n1\r\n$4\r\n{a}2\r\n$100\r\n${'x'.repeat(100)}\r\n`;
    const b = '$1\r\nb\r\n$0\r\n\r\n';
    expect(texts()).toEqual([`*5\r\n$4\r\nMSET\r\n${a}`, `*3\r\n$4\r\nMSET\r\n${b}`]);
    expect(texts(() => 'one node')).toHaveLength(1);
  });

  it('is not split if it has to be atomic or is malformed', () => {
    for (const line of ['MSETNX a 1 b 2', 'SUNION a b', 'MSET a 1 b', 'PING', 'nothing a b']) {
      const args = decoded(...line.split(' '));
      finder.find(args);
      expect(splitCommand(finder, args), line).toBeNull();
    }
  });

  it('gets one reply', () => {
    const nested = '*2\r\n$1\r\n1\r\n$-1\r\n';
    expect(merged(['MGET', 'a', 'b', '{a}2'], [nested, '*1\r\n$2\r\n22\r\n'])).toBe(
      '*3\r\n$1\r\n1\r\n$2\r\n22\r\n$-1\r\n',
    );
    expect(merged(['DEL', 'a', 'b'], [':12\r\n', ':1\r\n'])).toBe(':13\r\n');
    expect(merged(['MSET', 'a', '1', 'b', '2'], ['+OK\r\n', '+OK\r\n'])).toBe('+OK\r\n');
  });

  it('gets the error of a part, and a write how much was done', () => {
    const error = '-OOM no memory\r\n';
    expect(merged(['MGET', 'a', 'b'], ['*1\r\n$-1\r\n', error])).toBe(error);
    expect(merged(['DEL', 'a', 'b', '{b}2'], [error, ':1\r\n'])).toBe(
      '-OOM no memory (DEL was split by slot and succeeded for 2 of 3 keys)\r\n',
    );
    expect(merged(['EXISTS', 'a', 'b'], ['+QUEUED\r\n', ':1\r\n'])).toBe(
      '-ERR unexpected reply of a node\r\n',
    );
  });

  it('is refused with its keys and their slots', () => {
    const args = decoded('MSETNX', 'a', '1', '{a}2', '1', new Uint8Array([0xff, 0x62]), '2');
    finder.find(args);
    const begin = "CROSSSLOT Keys in request don't hash to the same slot:";
    expect(crossSlotError(args, finder.keys)).toBe(
      `${begin} 'a' is in slot 15495, '\\xffb' is in slot ${keySlot(new Uint8Array([0xff, 0x62]))}`,
    );
    const many = decoded('SUNION', ...'bcdefg', 'x'.repeat(99));
    finder.find(many);
    expect(crossSlotError(many, finder.keys, bytesOf('a'))).toMatch(
      /^CROSSSLOT .*: 'a' is in slot 15495, 'b' .*, 'c' .*, 'd' is in slot \d+, and there are 4 more slots$/,
    );
  });
});
