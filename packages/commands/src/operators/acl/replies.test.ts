// Logins, rules and denials, compared with Valkey.

import { expect, test } from 'vitest';
import {
  describeWithReference,
  startReference,
} from '../../../../../scripts/testing/real-redis.ts';
import { lines } from '../../../test/support/corpus.ts';
import { TestNode } from '../../../test/support/test-node.ts';
import { ourSession, realSession, type TestCommand } from '../../../test/support/transcript.ts';

/** To a server with the password `secret`. */
const AUTH_LINES = `
  GET a
  PING
  FOO
  GET
  CLIENT
  CLIENT FOO
  CLIENT LIST
  HELLO
  HELLO 3
  HELLO 2 SETNAME x
  HELLO 3 AUTH default wrong
  HELLO 3 AUTH nobody secret
  HELLO 9
  AUTH
  AUTH wrong
  AUTH nobody secret
  AUTH default wrong
  AUTH a b c
  RESET
  DEBUG SLEEP 0
  AUTH secret
  GET a
  AUTH wrong
  GET a
  AUTH default secret
  PING
  RESET
  ACL WHOAMI
  PING
  HELLO 3 SETNAME x AUTH default wrong
  HELLO 2 AUTH default secret FOO
  PING
  HELLO 2 AUTH default secret AUTH default wrong
  PING
`;

const ERROR_LINES = `
  ACL SAVE
  ACL LOAD
  ACL SETUSER u nonsense
  ACL SETUSER u +nonsense
  ACL SETUSER u +@nonsense
  ACL SETUSER u -select|0
  ACL SETUSER u +select|
  ACL SETUSER u +config|nonsense
  ACL SETUSER u +config|get|x
  ACL SETUSER u ~* ~a
  ACL SETUSER u &* &a
  ACL SETUSER u %RR~a
  ACL SETUSER u %X~a
  ACL SETUSER u (~a
  ACL SETUSER u (on)
  ACL SETUSER u db=
  ACL SETUSER u db=1,,2
  ACL SETUSER u db=-1
  ACL SETUSER u db=2147483648
  ACL USERS
  ACL LOG x
  ACL LOG 1 2
  ACL LOG -1
  ACL LOG
`;

const DENIAL_LINES = `
  ACL SETUSER u on >p ~a:* %R~r:* &c:* db=0,1 +@all -incr -config|set
  AUTH u p
  ACL WHOAMI
  INCR a:1
  CONFIG SET maxmemory 0
  GET b
  SET r:1 x
  PUBLISH d x
  PSUBSCRIBE c:a*
  SELECT 2
  FLUSHALL
  SORT a:1 BY w*
  SORT a:1 BY nosort
  SORT a:1 GET #
  MULTI
  GET b
  EXEC
  MULTI
  ACL SETUSER u -get resetchannels db=1 (+set ~z)
  SET a:1 x
  SELECT 1
  GET a:1
  SET b x
  EXEC
  MULTI
  ACL SETUSER u -get resetchannels resetkeys
  SET a:1 x
  GET a:1
  PUBLISH c:1 x
  ACL SETUSER u db=0
  SELECT 1
  EXEC
  ACL SETUSER u -exec
  MULTI
  EXEC
  RESET
  ACL WHOAMI
  ACL DELUSER u u
`;

const SCRIPT_LINES: TestCommand[] = [
  ['ACL', 'SETUSER', 'u', 'on', 'nopass', '~a', '+@all', '-incr'],
  ['AUTH', 'u', ''],
  ...["'get', 'b'", "'incr', 'a'", "'publish', 'c', 'x'", "'get', 'a'"].flatMap((call) => [
    ['EVAL', `return redis.pcall(${call})`, '0'],
    ['EVAL', `return redis.acl_check_cmd(${call})`, '0'],
  ]),
  ['EVAL', 'return 1', '1', 'b'],
];

describeWithReference('users answer as in Valkey', () => {
  test.each([
    ['before and after logging in', lines(AUTH_LINES), 'secret'],
    ['wrong rules', lines(ERROR_LINES), undefined],
    ['denials', lines(DENIAL_LINES), undefined],
    ['scripts', SCRIPT_LINES, undefined],
  ])('%s', async (_, commands, password) => {
    const server = await startReference(password ? ['--requirepass', password] : []);
    const ours = ourSession(new TestNode(password ? { password } : {}), commands);
    expect(ours).toBe(await realSession(server.port, commands));
    await server.stop();
  });
});
