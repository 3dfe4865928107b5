import { describe, expect, it } from 'vitest';
import { SettingsError } from '../src/index.ts';
import { parseCommandLine } from '../src/settings/command-line.ts';
import { checkSettings } from '../src/settings/settings.ts';

const noFile = (path: string): string => {
  throw new Error(`nothing should read ${path}`);
};

describe('the command line', () => {
  it('has a default for everything but the cluster', () => {
    const settings = parseCommandLine(['--cluster', '10.0.0.1:7000,[::1]:7001'], noFile);
    expect(settings).toMatchObject({
      cluster: [
        { host: '10.0.0.1', port: 7000 },
        { host: '::1', port: 7001 },
      ],
      port: 7777,
      bind: ['127.0.0.1'],
    });
  });

  it.each([
    '--cluster redis://me:a,b%40@h:1',
    '--cluster=valkey://me:a,b%40@h:1/0,redis://me:a%2Cb@@i:2,j:3',
    'redis://me:a,b%40@h:1',
    '-u redis://me:a,b%40@h:1',
    '-c -h h -p1 --user me -a a,b@ --no-auth-warning',
  ])('takes the node and its login from %s', (line) => {
    const settings = parseCommandLine(line.split(' '), noFile, { REDISCLI_AUTH: 'other' });
    expect(settings).toMatchObject({
      nodeUser: 'me',
      nodePassword: 'a,b@',
      password: '',
      port: 7777,
    });
    expect(settings.cluster[0]).toEqual({ host: 'h', port: 1 });
  });

  it('takes passwords from the environment', () => {
    const environment = { REDISCLI_AUTH: 'nodes', SLOTMESH_PROXY_PASSWORD: 'clients' };
    const settings = parseCommandLine(['-p', '1', '--user', 'me'], noFile, environment);
    expect(settings).toMatchObject({ nodeUser: 'me', nodePassword: 'nodes', password: 'clients' });
  });

  it('overrides the file', () => {
    const file = '# a comment\ncluster  a:1\r\n\nport 1\n password two words#one\nreads nearest';
    const settings = parseCommandLine(['proxy.conf', '--port=2'], (path) =>
      path === 'proxy.conf' ? file : noFile(path),
    );
    expect(settings).toMatchObject({
      cluster: [{ host: 'a', port: 1 }],
      port: 2,
      password: 'two words#one',
      reads: 'nearest',
    });
  });

  it.each([
    [[], '--cluster is missing: give the address of a node, such as 127.0.0.1:7000'],
    [['--cluster', 'a'], 'a is not an address: give host:port'],
    [['--cluster', 'redis://a/1'], 'the clients of the proxy choose their database: leave it out'],
    [['--cluster', 'a:1', 'redis://:secret@b'], 'unknown argument redis://***@b'],
    [['--node-password-file', '/no/such'], 'the password file /no/such does not exist'],
    [
      ['--cluster', 'a:1', '-p', '7777'],
      '-h, -p, -s and -u name a node, like --cluster: give only one. The port for clients is --port',
    ],
    [['--cluster'], '--cluster needs a value'],
    [['--port', '65536'], 'port must be a number from 0 to 65535, not 65536'],
    [['--split-writes', 'maybe'], 'split-writes must be one of yes, no, not maybe'],
    [['--nosuch', '1'], 'unknown setting nosuch'],
    [['-x'], 'unknown argument -x'],
  ])('explains what is wrong with %j', (args, message) => {
    expect(() => parseCommandLine(args, noFile)).toThrow(new SettingsError(message));
  });

  it('reads quotes, lists with spaces, CR and any letter case as the clean file', () => {
    const clean = 'cluster a:1,b:2\npassword secret\nreads preferReplica\nsplit-writes no\n';
    for (const file of [
      '# mine\rCLUSTER a:1, b:2\rPassword "secret"\rreads preferreplica\rsplit-writes NO\rlog-file ""',
      "cluster a:1 b:2\r\npassword 'secret'\r\nreads\t'preferReplica'\r\nsplit-writes no",
    ]) {
      expect(parseCommandLine(['f'], () => file)).toEqual(parseCommandLine(['f'], () => clean));
    }
  });

  it.each([
    ['password secret # change me', 'line 1: A comment needs a line of its own. If all of it is'],
    ['port=1', 'line 1: unknown setting port=1. Write the name and the value without ='],
  ])('names the way out of %j', (file, message) => {
    expect(() => parseCommandLine(['f'], () => file)).toThrow(message);
  });

  it('takes prefix-databases always only with cross-slot', () => {
    const settings = parseCommandLine(['--cluster', 'a:1', '--prefix-databases', 'always'], noFile);
    expect(settings).toMatchObject({ prefixDatabases: true, keepPrefixes: true });
    expect(() => checkSettings(settings)).toThrow('give --cross-slot yes too');
    expect(() => checkSettings({ ...settings, crossSlot: true })).not.toThrow();
  });

  it('names the line of the file', () => {
    expect(() => parseCommandLine(['f'], () => 'port 1\nport x')).toThrow(
      new SettingsError('line 2: port must be a number from 0 to 65535, not x'),
    );
  });
});
