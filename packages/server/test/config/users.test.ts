// Users in the configuration and in the ACL file.

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { ConfigFileError, loadConfigText } from '../../src/config/load.ts';
import { rewriteConfigText } from '../../src/config/rewrite.ts';
import { LoneServer } from '../support/lone-server.ts';

const bytes = (text: string) => new TextEncoder().encode(text);
const hashOf = (text: string) => createHash('sha256').update(text).digest('hex');
const ALL = '~* &* +@all';

function configOf(text: string): Config {
  const config = new Config();
  loadConfigText(config, text);
  return config;
}

const accepted = (config: Config) =>
  ['one', 'two', 'ü x', ''].filter((password) =>
    config.defaultUser.verify(bytes('default'), bytes(password)),
  );
const linesOf = (config: Config) => config.users.list().map(({ line }) => line);

describe('the password of default', () => {
  it.each([
    ['', ['one', 'two', 'ü x', '']],
    ['requirepass "ü x"', ['ü x']],
    [`user default on #${hashOf('one')} >two ${ALL}`, ['one', 'two']],
    [`user default on >one ${ALL}\nrequirepass two`, ['two']],
    [`requirepass two\nuser default on >one ${ALL}`, ['one']],
    [`requirepass two\nuser default on nopass ${ALL}`, ['two']],
    [`user default on >one ${ALL}\nrequirepass ""`, ['one']],
    ['user default off\nrequirepass one', []],
  ])('of %j', (text, passwords) => {
    expect(accepted(configOf(text))).toEqual(passwords);
  });

  it('is replaced by CONFIG SET, unless that fails', () => {
    const config = configOf(`user default on >one ${ALL}`);
    config.onChange(['timeout'], () => 'no');
    expect(
      config.set([
        ['requirepass', 'two'],
        ['timeout', '5'],
      ]).kind,
    ).toBe('failed');
    expect(accepted(config)).toEqual(['one']);
    config.set([['requirepass', 'two']]);
    expect(config.defaultUser.passwordHashes()).toEqual([hashOf('two')]);
    config.users.beforeChange(() => 'the disk is full');
    expect(config.set([['requirepass', '']])).toMatchObject({ reason: 'the disk is full' });
    expect([config.text('requirepass'), config.defaultUser.hasPassword]).toEqual(['two', true]);
  });
});

describe('user lines', () => {
  it('follow directives that stand after them', () => {
    const config = configOf('user a on\nacl-pubsub-default allchannels');
    expect(config.users.get('a')?.permissions[0].channels).toBe('&*');
    expect(() => configOf('user a &c\nacl-pubsub-default allchannels')).toThrow('resetchannels');
  });

  it.each([
    ['user a on\nuser a off', 'Duplicate user'],
    ['user a >hunter2 +gett', "'+gett': Unknown command"],
    ['user a ">hunter2 x" (>hunter2)', 'Syntax error'],
  ])('%j is refused, and its password is not shown', (text, cause) => {
    const error = expect.objectContaining({
      message: expect.stringMatching(/^(?!.*hunter2)/),
      line: expect.not.stringContaining('hunter2'),
    });
    expect(() => configOf(text)).toThrow(ConfigFileError);
    expect(() => configOf(text)).toThrow(cause);
    expect(() => configOf(text)).toThrow(error);
  });

  it('override those of an included file', () => {
    const config = new Config();
    loadConfigText(config, 'include other\nuser a +set', () => 'user a +get');
    expect(config.users.get('a')?.permissions[0].commands).toBe('-@all +set');
  });

  it('come back after CONFIG REWRITE as ACL commands have left them', () => {
    const old = `user default on nopass ${ALL}\nuser gone on\nrequirepass one\n`;
    const config = configOf(old);
    config.users.delete('gone');
    config.users.set('default', ['resetpass', '>two']);
    config.users.set('j\xc3\xbcrgen', ['on', '>x', '~a"b\\', "&'", '("~c)" +get db=1)']);
    const again = configOf(rewriteConfigText(old, config));
    expect(linesOf(again)).toEqual(linesOf(config));
    expect(accepted(again)).toEqual(['two']);
    config.users.set('binary', ['~\xff']);
    expect(() => rewriteConfigText(old, config)).toThrow('use an aclfile');
  });
});

describe('aclfile', () => {
  const PATH = '/users.acl';
  const CLOSED = `user default on >one ${ALL}\n`;

  /** A server that has tried to start with this file, and why it has failed. */
  function started(file: string | null, config = '') {
    const one = new LoneServer({ config: `aclfile users.acl\n${config}` });
    if (file !== null) one.files.replaceNow(PATH, bytes(file));
    let failure: string | null | undefined;
    one.start((error) => {
      failure = error?.message ?? null;
    });
    one.time.advanceUntil(() => failure !== undefined, 10_000);
    return { one, failure };
  }

  it.each([
    [null, '', 'No such file or directory'],
    ['user a on\nuser b hunter2', '', '/users.acl:2: Syntax error'],
    ['user a on', 'requirepass one', 'has no line for the user default'],
    [`user default on nopass ${ALL}`, 'requirepass one', 'requirepass would have no effect'],
    [CLOSED, 'user a on', 'both an aclfile and user lines'],
  ])('%j with %j ends the start', (file, config, cause) => {
    const { failure } = started(file, config);
    expect(failure).toContain(cause);
    expect(failure).not.toContain('hunter2');
  });

  it('keeps what ACL SAVE has confirmed across a restart', () => {
    const { one } = started(CLOSED);
    expect(one.run('AUTH one\r\nACL SETUSER a on >p ~a +get\r\nACL SAVE')).toBe(
      '+OK\r\n'.repeat(3),
    );
    const next = LoneServer.running({ config: 'aclfile users.acl', after: one });
    expect(next.run('GET a\r\nAUTH a p\r\nGET a\r\nGET b')).toMatch(
      /^-NOAUTH.*\r\n\+OK\r\n\$-1\r\n-NOPERM/,
    );
    expect(rewriteConfigText('user default on nopass\n', next.config)).not.toMatch(/^user /m);
  });

  it.each(['', `user a on\n${CLOSED}user b +gett`])('ACL LOAD of %j changes nothing', (file) => {
    const { one } = started(CLOSED);
    const before = linesOf(one.config);
    one.files.replaceNow(PATH, bytes(file));
    expect(one.run('AUTH one\r\nACL LOAD')).toMatch(
      /^\+OK\r\n-ERR .*no change to the previously active/,
    );
    expect(linesOf(one.config)).toEqual(before);
  });

  it('reports a save that fails', () => {
    const { one } = started(CLOSED);
    one.files.replaceNow = () => {
      throw Object.assign(new Error(), { code: 'ENOSPC' });
    };
    expect(one.run('AUTH one\r\nACL SAVE')).toContain('save the ACLs: No space left on device');
  });
});
