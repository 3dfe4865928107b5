// Users where they meet other features.

import { CommandDecoder, encodeCommands } from '@slotmesh/resp';
import { describe, expect, test } from 'vitest';
import { testCluster } from '../../../test/support/cluster-node.ts';
import { type TestClient, TestNode } from '../../../test/support/test-node.ts';
import { TestReplication } from '../../../test/support/test-replication.ts';

const OK = '+OK\r\n';
const NO_KEY = '-NOPERM No permissions to access a key\r\n';

const run = (client: TestClient, line: string) => client.run(...line.split(' '));

/** An operator, and a client of the user `u`. */
function clientsOf(rules: string, node = new TestNode()): [admin: TestClient, client: TestClient] {
  const [admin, client] = [node.connect(), node.connect()];
  expect(run(admin, `ACL SETUSER u on >p ${rules}`)).toBe(OK);
  expect(run(client, 'AUTH u p')).toBe(OK);
  return [admin, client];
}

describe('a client that waits is checked again', () => {
  test('when its key arrives, and the next client gets the element', () => {
    const node = new TestNode();
    const [admin, client] = clientsOf('~* +@all', node);
    const next = node.connect();
    expect(run(client, 'BLPOP jobs 0') + run(next, 'BLPOP jobs 0')).toBe('');
    run(admin, 'ACL SETUSER u resetkeys');
    run(admin, 'RPUSH jobs one');
    expect(client.take()).toBe(NO_KEY);
    expect(next.take()).toContain('one');
    expect(run(admin, 'INFO commandstats')).toMatch(/blpop:calls=1,.*rejected_calls=1,/);
  });

  test('when a pause ends', () => {
    const [admin, client] = clientsOf('~* +@all');
    run(admin, 'CLIENT PAUSE 100000 WRITE');
    expect(run(client, 'SET a 1')).toBe('');
    run(admin, 'ACL SETUSER u resetkeys');
    run(admin, 'CLIENT UNPAUSE');
    expect(client.take()).toBe(NO_KEY);
  });
});

describe('a user that is deleted', () => {
  test('loses its connections, also blocked ones, and a new user of its name does not inherit them', () => {
    const [admin, client] = clientsOf('~* +@all');
    run(client, 'BLPOP jobs 0');
    run(admin, 'ACL DELUSER u');
    run(admin, 'ACL SETUSER u on nopass ~* +@all');
    run(admin, 'RPUSH jobs one');
    expect([client.closed, run(admin, 'LLEN jobs')]).toEqual([true, ':1\r\n']);
  });

  test('by its own transaction cannot run the rest of it', () => {
    const [admin, client] = clientsOf('~* &* +@all');
    for (const line of ['MULTI', 'ACL DELUSER u', 'SET a 1']) run(client, line);
    expect(run(client, 'EXEC')).toMatch(/^\*2\r\n:1\r\n-NOPERM/);
    expect([client.session.closeAfterReply, run(admin, 'EXISTS a')]).toEqual([true, ':0\r\n']);
  });
});

test('a slow script that begins again is denied once, and the next script has its own user', () => {
  const node = new TestNode();
  let seconds = 0;
  node.monotonicUs = () => ++seconds * 1_000_000;
  const [admin, client] = clientsOf('~n +@all', node);
  const script = `
    local early = redis.pcall('incr', 'other').err
    redis.call('incr', 'n')
    for i = 1, 2000000 do end
    return {early, redis.pcall('incr', 'another').err, redis.acl_check_cmd('get', 'other') and 1 or 0}`;
  expect(client.run('EVAL', script, '0')).toBe('');
  while (node.later.length > 0) node.later.shift()!();
  expect(client.take()).toMatch(/^\*3(\r\n\$\d+\r\nERR ACL failure in script: .*){2}\r\n:0\r\n$/);
  expect(run(admin, 'INFO stats')).toContain('acl_access_denied_key:2\r\n');
  expect(admin.run('EVAL', "return redis.call('mget', 'n', 'other')", '0')).toBe(
    '*2\r\n$1\r\n1\r\n$-1\r\n',
  );
});

test("the primary's stream runs although the default user may do nothing", () => {
  const node = new TestNode({ replication: new TestReplication() });
  const [admin, client] = clientsOf('~* +@all', node);
  const early = node.connect({ isPrimaryLink: true });
  run(admin, 'ACL SETUSER default reset');
  for (const [i, { session }] of [early, node.connect({ isPrimaryLink: true })].entries()) {
    const stream = [
      ['MULTI'],
      ['RPUSH', 'l', '1'],
      ['SORT', 'l', 'BY', 'w*', 'STORE', 's'],
      ['EXEC'],
      ['EVAL', "redis.call('rpush', 's', 2)", '0'],
    ];
    const decoder = new CommandDecoder();
    decoder.push(encodeCommands(stream));
    while (decoder.next()) node.processor.executeFromPrimary(session, decoder);
    expect(run(client, 'LLEN s')).toBe(`:${i + 2}\r\n`);
  }
});

test('a forbidden key is refused before the cluster looks at its slot', () => {
  const [, client] = clientsOf('~a +@all', testCluster().node);
  expect(run(client, 'GET b')).toBe(NO_KEY);
  expect(run(client, 'GET a')).toMatch(/^-CLUSTERDOWN/);
});

test('a certificate logs in the first enabled user among its names', () => {
  const node = new TestNode({ password: 'secret' });
  const [admin, known, unknown] = [node.connect(), node.connect(), node.connect()];
  for (const line of ['AUTH secret', 'ACL SETUSER off +@all', 'ACL SETUSER u on +acl|whoami'])
    run(admin, line);
  expect(node.processor.logInByCertificate(known.session, ['off', 'u'])).toBe(true);
  expect(node.processor.logInByCertificate(unknown.session, ['off', 'u\0x'])).toBe(false);
  expect(run(known, 'ACL WHOAMI') + run(unknown, 'PING')).toMatch(/^\$1\r\nu\r\n-NOAUTH/);
  expect(run(admin, 'ACL LOG')).toMatch(/^\*1\r\n.*tls-cert.*\r\noff\r\n/s);
});

test('statistics are shown to the users that may run INFO', () => {
  const node = new TestNode();
  const [admin] = clientsOf('+info', node);
  const shown = () =>
    [
      ['', ''],
      ['u', 'p'],
      ['u', 'wrong'],
      ['v', 'p'],
    ].map(([name, password]) => node.processor.mayReadStatistics(name, password));
  run(admin, 'ACL SETUSER v on >p +get');
  expect(shown()).toEqual([true, true, true, false]);
  run(admin, 'ACL SETUSER default off');
  expect(shown()).toEqual([false, true, false, false]);
});

test('no password reaches MONITOR, SLOWLOG or ACL LOG', () => {
  const node = new TestNode();
  const [admin, monitor] = [node.connect(), node.connect()];
  node.config.set('primaryauth', '');
  run(admin, 'CONFIG SET slowlog-log-slower-than 0');
  run(monitor, 'MONITOR');
  const replies = [
    'ACL SETUSER u on >hunter2 +@all',
    'ACL SETUSER u <hunter22',
    'AUTH u hunter22',
    'HELLO 2 AUTH u hunter2',
    'CONFIG SET primaryauth hunter2',
    'SLOWLOG GET -1',
    'ACL LOG',
    'ACL LIST',
  ].map((line) => run(admin, line));
  expect(replies[5]).toContain('SETUSER\r\n$10\r\n(redacted)');
  expect(replies.join() + monitor.take()).not.toContain('hunter2');
});
