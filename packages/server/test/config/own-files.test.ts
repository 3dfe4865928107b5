// A node starts from every configuration and ACL file that it has written.

import { describe, expect, it } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { rewriteConfigFile } from '../../src/config/rewrite.ts';
import { LoneServer } from '../support/lone-server.ts';
import { Machines } from '../support/machines.ts';
import { keyOf } from '../support/moving.ts';

const configFile = '/redis.conf';
const OK = '+OK\r\n';
const patterns = (count: number, length: number) =>
  Array.from({ length: count }, (_, i) => `~${String(i).padStart(length, 'k')}`);

function restarted(one: LoneServer): LoneServer {
  const config = new TextDecoder().decode(one.files.read(configFile) ?? undefined);
  return LoneServer.running({ config, configFile, after: one });
}

function withAclFile(users: string, lines = ''): LoneServer {
  const one = new LoneServer({ config: `aclfile /users.acl\n${lines}`, configFile });
  one.files.replaceNow('/users.acl', new TextEncoder().encode(users));
  one.start((error) => expect(error).toBeNull());
  one.time.advance(100);
  return one;
}

describe('CONFIG REWRITE', () => {
  it('writes long users and values that are read again', () => {
    const one = LoneServer.running({ configFile });
    const { line } = one.config.users.set('app', ['on', ...patterns(2000, 50)]);
    const password = 'ü'.repeat(50_000);
    one.config.set([['masterauth', password]]);
    expect(one.run('CONFIG REWRITE')).toBe(OK);
    const { config } = restarted(one);
    expect(config.users.get('app')?.line).toBe(line);
    expect(config.text('masterauth')).toBe(password);
  });

  it('keeps the old file if the new one would be too large', () => {
    const one = LoneServer.running({ configFile });
    expect(one.run('CONFIG REWRITE')).toBe(OK);
    one.config.users.set('app', patterns(100, 50_000));
    expect(one.run('CONFIG REWRITE')).toContain('Keep many users in an aclfile');
    expect(restarted(one).config.users.get('app')).toBeUndefined();
  });

  it('refuses a value that would not be read again', () => {
    const config = new Config();
    config.note('maxclients', '0');
    expect(() => rewriteConfigFile(null, config)).toThrow('a start would refuse maxclients');
  });
});

describe('requirepass beside an ACL file', () => {
  it.each(['', 'user default on nopass ~* +@all'])('is added after ACL SAVE, with %j', (users) => {
    const one = withAclFile(users);
    expect(one.run('CONFIG SET requirepass one\r\nCONFIG REWRITE')).toContain('ACL SAVE first');
    expect(one.run('AUTH one\r\nACL SAVE\r\nCONFIG REWRITE')).toBe(OK.repeat(3));
    expect(restarted(one).run('AUTH one')).toBe(OK);
  });

  it('is removed before ACL SAVE', () => {
    const one = withAclFile('user default on >one ~* +@all', 'requirepass one');
    expect(one.run('AUTH one\r\nACL SETUSER default nopass\r\nACL SAVE')).toContain(
      'REWRITE first',
    );
    expect(one.run('CONFIG SET requirepass ""\r\nCONFIG REWRITE\r\nACL SAVE')).toBe(OK.repeat(3));
    expect(restarted(one).run('PING')).toBe('+PONG\r\n');
  });

  it('overrides the file on request, which may then be missing', () => {
    const lines = 'aclfile /users.acl\nslotmesh-requirepass-overrides-aclfile yes\nrequirepass';
    const one = LoneServer.running({ config: `${lines} one` });
    expect(one.run('PING')).toContain('NOAUTH');
    const changes = 'ACL SETUSER app on >p\r\nACL SETUSER default nopass -keys';
    expect(one.run(`AUTH one\r\n${changes}\r\nACL SAVE`)).toBe(OK.repeat(4));
    const again = LoneServer.running({ config: `${lines} two`, after: one });
    expect(again.run('AUTH app p')).toBe(OK);
    expect(again.run('AUTH two\r\nACL LOAD\r\nKEYS *')).toMatch(/^(\+OK\r\n){2}-NOPERM/);
    expect(again.run('AUTH one')).toContain('WRONGPASS');
  });
});

describe('CONFIG SET', () => {
  it.each(['requirepass', 'masterauth'])('refuses a %s that is not UTF-8', (name) => {
    const one = LoneServer.running();
    expect(one.run(`CONFIG SET timeout 5 ${name} "p\\xe4ss"`)).toContain(
      `'${name}') - the value is not UTF-8`,
    );
    expect([one.config.text('timeout'), one.config.text(name)]).toEqual(['0', '']);
  });

  it.each(['\\xef\\xbb\\xbfa', '\\xef\\xbf\\xbd', 'a\\r\\n\\x00'])(
    'keeps the password %s',
    (text) => {
      const one = LoneServer.running({ configFile });
      expect(one.run(`CONFIG SET requirepass "${text}"\r\nCONFIG REWRITE`)).toBe(OK.repeat(2));
      for (const server of [one, restarted(one)]) expect(server.run(`AUTH "${text}"`)).toBe(OK);
    },
  );
});

it('replicates and migrates with a password that is not ASCII', () => {
  const lines = 'user peer on >pä€ ~* +@all\nmasteruser peer\nmasterauth pä€';
  const machines = new Machines([lines, lines, lines], 2);
  machines.call(0, `SET ${keyOf(0, 0)} 1`);
  machines.time.advance(100);
  expect(machines.call(2, 'DBSIZE')).toBe(1);
  machines.call(0, `CLUSTER MIGRATESLOTS SLOTSRANGE 0 0 NODE ${machines.call(1, 'CLUSTER MYID')}`);
  machines.time.advance(2000);
  expect(machines.call(1, 'DBSIZE')).toBe(1);
  expect([0, 1].map((i) => machines.call(i, 'ACL LOG'))).toEqual([[], []]);
});
