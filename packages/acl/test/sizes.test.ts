import { COMMANDS, CommandTable } from '@slotmesh/command-table';
import { expect, test } from 'vitest';
import { AclLog, formatAclFile, parseAclFile, Users, userBytes } from '../src/index.ts';

test('the log drops its oldest entries above its size', () => {
  const log = new AclLog(100_000);
  const event = { reason: 'key', context: 'toplevel', userName: 'u', clientInfo: '' } as const;
  for (let i = 0; i < 1000; i++) log.add({ ...event, object: `${i}`.padEnd(4000) }, 0, 1e6);
  const ids = log.latest(1e6).map(({ id }) => id);
  expect(ids).toEqual(Array.from({ length: 23 }, (_, i) => 999 - i));
});

test('a saved file loads within the memory of its users, and builds none of them again', () => {
  const users = new Users(new CommandTable(COMMANDS));
  for (let i = 0; i < 50; i++) users.set(`user${i}`, ['on', '>secret', `~${i}:*`, '(+get ~*a)']);
  const all = users.list();
  const bytes = all.reduce((sum, { rules, name }) => sum + userBytes(rules, name), 0);
  const file = formatAclFile(all);
  const loaded = parseAclFile(file, 'users.acl', users, bytes);
  expect(loaded.filter((user, i) => user === all[i])).toHaveLength(51);
  expect(() => parseAclFile(file, 'users.acl', users, bytes / 2)).toThrow(
    /^users.acl needs more than the memory budget/,
  );
});
