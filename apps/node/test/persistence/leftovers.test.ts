// Every kind of start deletes the temporary files of killed processes.

import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { fill } from '../../../../scripts/testing/servers/plain-servers.ts';
import { slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';

const servers = usePlainServers(afterEach);

it('deletes the snapshot of a full synchronization that was killed', async () => {
  const [primary, replica] = await Promise.all([
    servers.start(slotmeshNode, '--rdb-key-save-delay', '100000', '--rdbcompression', 'no'),
    servers.start(slotmeshNode, '--appendonly', 'yes'),
  ]);
  await fill(primary, 500, 20_000);
  await replica.call('REPLICAOF', '127.0.0.1', primary.port);
  const left = () => readdirSync(replica.directory.path).filter((name) => name.includes('.tmp-'));
  await until('the snapshot arrives', () => left().length > 0);
  await replica.kill();
  expect(left()).toHaveLength(1);
  await replica.start();
  await replica.call('DBSIZE');
  expect(left()).toEqual([]);
});

it.each(['yes', 'no'])('deletes its own and no others, with appendonly %s', async (mode) => {
  const users = join(testFolder(), 'users.acl');
  writeFileSync(users, '');
  const server = await servers.start(slotmeshNode, '--appendonly', mode, '--aclfile', users);
  const suffix = `.tmp-${server.pid}-1`;
  await server.kill();
  const at = (name: string) => join(server.directory.path, name);
  mkdirSync(at('appendonlydir'), { recursive: true });
  const setAside = at('dump.rdb.set-aside-98-177a3df7');
  const own = [users, setAside, at('dump.rdb'), at('appendonlydir/appendonly.aof.7.base.rdb')];
  const others = [setAside, at(`other.rdb${suffix}`), at(`dump.rdb.tmp-${process.pid}-1`)];
  const all = [...own.map((path) => path + suffix), ...others];
  for (const path of all) writeFileSync(path, '');
  await server.start();
  await server.call('DBSIZE');
  expect(all.filter((path) => existsSync(path))).toEqual(others);
});
