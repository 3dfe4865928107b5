// Addresses, flags and password files as people type and save them.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { useFolder } from '../../../scripts/testing/lifetimes.ts';
import {
  CONNECTION_FLAGS,
  formatAddress,
  parseEndpoint,
  parseFlags,
  readDestination,
  readPasswordFile,
  withoutPassword,
} from '../src/index.ts';

const folder = useFolder();

function fileWith(content: string | Uint8Array): string {
  writeFileSync(join(folder, 'password'), content);
  return join(folder, 'password');
}

function read(line: string, environment = {}) {
  const { values, positionals } = parseFlags(line.split(' '), CONNECTION_FLAGS);
  const { addresses, login } = readDestination(values, positionals, environment);
  return { at: addresses.map(formatAddress).join(' '), ...login };
}

describe('a command line', () => {
  it.each([
    ['db-1.example:7000', { at: 'db-1.example:7000' }],
    ['[::1]:7000 ::1:7001', { at: '[::1]:7000 [::1]:7001' }],
    ['/run/redis.sock', { at: '/run/redis.sock' }],
    ['redis://h', { at: 'h:6379' }],
    ['REDIS://h:1/', { at: 'h:1' }],
    ['valkey://[::1]:1/3', { at: '[::1]:1', database: 3 }],
    ['redis://:a%40b%3A%C3%A9@h', { at: 'h:6379', password: 'a@b:é' }],
    ['redis://me:a@b/c#d?e:f@h:1', { at: 'h:1', user: 'me', password: 'a@b/c#d?e:f' }],
    ['redis://secret@h', { at: 'h:6379', password: 'secret' }],
    ['redis://me:@h', { at: 'h:6379', user: 'me', password: '' }],
    ['redis://:x@a:1 b:2', { at: 'a:1 b:2', password: 'x' }],
    ['unix://:x@/run/redis.sock?db=2', { at: '/run/redis.sock', password: 'x', database: 2 }],
    ['-h ::1', { at: '[::1]:6379' }],
    ['-c -p7000 -n 2 --no-auth-warning', { at: '127.0.0.1:7000', database: 2 }],
    ['-h h -s redis.sock', { at: 'redis.sock' }],
    ['-u redis://me:x@h:1/1 -p 2 -a y -n 0', { at: 'h:2', user: 'me', password: 'y', database: 0 }],
    ['-a -dash', { at: '', password: '-dash' }],
    ['--password=x', { at: '', password: 'x' }],
  ])('reads %s', (line, expected) => {
    expect(read(line)).toEqual(expected);
  });

  it('takes the password of the environment if there is no other', () => {
    expect(read('h:1', { REDISCLI_AUTH: 'x' }).password).toBe('x');
    expect(read('h:1', { REDISCLI_AUTH: '', VALKEYCLI_AUTH: 'y' }).password).toBe('y');
    expect(read('redis://me:@h', { REDISCLI_AUTH: 'x' }).password).toBe('x');
    expect(read('redis://:z@h', { REDISCLI_AUTH: 'x' }).password).toBe('z');
    expect(read(`--pass-file ${fileWith('f\n')}`, { REDISCLI_AUTH: 'x' }).password).toBe('f');
  });

  it.each([
    ['h:99999', '99999 is not a port'],
    ['h:0', '0 is not a port'],
    ['::1', 'not an address'],
    ['a:1,b:2', 'not an address'],
    ['--cacert ca.crt h:1', '--cacert needs --tls'],
    ['--tls --cacert= h:1', '--cacert is empty'],
    ['rediss://:secret@h:0', 'the port of the URL'],
    ['http://:secret@h', 'give redis:// or valkey://'],
    [':secret@h:1', 'must be a URL'],
    ['redis://:secret', 'the URL must be'],
    ['redis://:secret@h/zero', 'the URL must be'],
    ['redis://:secret@h:99999', 'from 1 to 65535'],
    ['redis://:secret%@h', 'write a plain % as %25'],
    ['redis://h?password=secret', 'the only parameter'],
    ['redis://:secret@a redis://:other@b', 'the URLs differ in their password'],
    ['-h redis://:secret@h', 'a URL with -u'],
    ['-h h:1', 'the port with -p'],
    ['-n one', 'one is not a database'],
    ['--pas=secret', "Unknown option '--pas'"],
    ['--pass --no-auth-warning', '--pass needs a value'],
    ['-a secret --pass-file f', 'either --pass or --pass-file'],
  ])('refuses %s, and shows no password', (line, cause) => {
    expect(() => read(line)).toThrow(cause);
    expect(() => read(line)).not.toThrow('secret');
  });

  it('leaves the words of a command alone', () => {
    const args = ['-p', '1', 'LRANGE', '-h', '--', '-1'];
    expect(parseFlags(args, CONNECTION_FLAGS, { endsAtWord: true })).toEqual({
      values: { port: '1' },
      positionals: args.slice(2),
    });
  });

  it('hides the password of a word that is quoted', () => {
    const words = ['redis://me:a@b@h:1', 'redis://:cut', 'redis://h:1/0', 'h:1'];
    const shown = ['redis://***@h:1', 'redis://:***', 'redis://h:1/0', 'h:1'];
    expect(words.map(withoutPassword)).toEqual(shown);
    expect(parseEndpoint(' h:1\r').address).toEqual({ host: 'h', port: 1 });
  });
});

describe('a password file', () => {
  const password = ' "pé" #';
  const utf16 = Buffer.from(`\ufeff${password}\r\n`, 'utf16le');

  it('gives the same password however it was saved', () => {
    const texts = ['', '\n', '\r\n', '\r', '\n\n', '\n \t\n', '\r\n  '].map(
      (end) => password + end,
    );
    for (const content of [...texts, `\ufeff${password}\r\n`, utf16, Buffer.from(utf16).swap16()]) {
      expect(readPasswordFile(fileWith(content))).toBe(password);
    }
  });

  it('may be UTF-16 without a BOM, as for a node', () => {
    expect(readPasswordFile(fileWith(utf16.subarray(2)))).toBe(password);
  });

  it('is read again when it has changed, unless it is half written', () => {
    const path = fileWith('first');
    const { login } = readDestination({ 'pass-file': path }, [], {});
    const after = (text: string) => {
      writeFileSync(path, text);
      return login.password;
    };
    expect(['second', '', 'the third'].map(after)).toEqual(['second', 'second', 'the third']);
  });

  it('is refused with the cause', () => {
    expect(() => readPasswordFile(fileWith('\ufeff\r\n'))).toThrow('is empty');
    expect(() => readPasswordFile(fileWith('  \n'))).toThrow('is empty');
    expect(() => readPasswordFile(fileWith('a\nb\n'))).toThrow('has 2 lines');
    expect(() => readPasswordFile(fileWith(Buffer.of(0xe9, 10)))).toThrow('save it as UTF-8');
    expect(() => readPasswordFile(fileWith('x'.repeat(100_000)))).toThrow('too large');
    expect(() => readPasswordFile(folder)).toThrow('is a directory');
    expect(() => readPasswordFile(join(folder, 'none'))).toThrow('does not exist');
  });
});
