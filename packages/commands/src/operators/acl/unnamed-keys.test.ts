// Key patterns cannot limit a command that names no keys. So each such command that we have added to Valkey's needs a decision here.

import { Users } from '@slotmesh/acl';
import { expect, test } from 'vitest';
import { ask } from '../../../../../scripts/testing/clients/resp-connection.ts';
import { describeOnReference } from '../../../../../scripts/testing/real-redis.ts';
import { argumentsOf } from '../../../../../scripts/testing/resp.ts';
import { SERVED_COMMANDS } from '../../served-commands.ts';

const { table } = SERVED_COMMANDS;
const ON_ALL_KEYS = ['cluster|history', 'cluster|import', 'lostwrites'];
/** They decide which node serves, like CLUSTER FAILOVER. */
const ON_THE_CLUSTER = [
  'automation',
  'durable',
  'pauseslotmigrations',
  'resumeslotmigrations',
  'settings',
  'single-shard',
].map((name) => `cluster|${name}`);
const WITHOUT_DATA = ['cluster|events'];

function allowed(rules: string, names: readonly string[]): string[] {
  const user = new Users(table).build('u', rules.split(' '));
  return names.filter((name) => {
    const args = argumentsOf([...name.split('|'), 'x']);
    return user.check(table.resolve(args)!, args, 0) === null;
  });
}

describeOnReference('our own commands without keys', (server) => {
  test('are all listed here', async () => {
    const theirs = (await ask(server.port, 'COMMAND', 'LIST')).split(',');
    const keyless = table.all
      .filter(({ keys }) => keys.length === 0)
      .map(({ fullName }) => fullName);
    expect(keyless.filter((name) => !theirs.includes(name)).sort()).toEqual(
      [...ON_ALL_KEYS, ...ON_THE_CLUSTER, ...WITHOUT_DATA].sort(),
    );
  });
});

test.each([
  '~app:* +@read +@write',
  '~app:* +@all',
  '~app:* +cluster|import +lostwrites|read',
  '+@all',
  '%R~* ~app:* +@all',
  '%W~* +@all',
  '~* +@all db=0',
  '~app:* +@all (~* +get)',
])('%s may run no command on all keys', (rules) => {
  expect(allowed(rules, ON_ALL_KEYS)).toEqual([]);
});

test.each(['~* +@all', '%RW~* +@admin', '~app:* (~* +cluster +lostwrites)'])(
  '%s may run them',
  (rules) => {
    expect(allowed(rules, ON_ALL_KEYS)).toEqual(ON_ALL_KEYS);
  },
);

test('only administrators change the cluster', () => {
  expect(allowed('~* +@read +@write +@keyspace', ON_THE_CLUSTER)).toEqual([]);
  expect(allowed('~* +@all -@dangerous', [...ON_THE_CLUSTER, ...ON_ALL_KEYS])).toEqual([]);
  expect(allowed('+@admin', ON_THE_CLUSTER)).toEqual(ON_THE_CLUSTER);
});
