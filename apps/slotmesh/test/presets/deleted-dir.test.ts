// Tests often remove the folder of a server before they stop it. The server then writes its files again, and exits with 0.

import {
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { ask } from '../../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { freeClusterPort } from '../../../../scripts/testing/ports.ts';
import { open } from '../../src/index.ts';
import { endAll, Program } from '../support/program.ts';

afterEach(endAll);

const STORE = '--preset store --memory-limit 512mb';
/** It ends with an empty word. */
const ONLY_APPENDS = '--appendonly yes --save ';
const JOIN = '--join ADDRESS --replicas 0 --slotmesh-durable no --slotmesh-secret-file SECRET';

/** A rename, because the server may create a file during a deletion. The parent goes too. */
const remove = (dir: string) => renameSync(dirname(dir), `${dirname(dir)}-removed`);

async function withKey(flags: string) {
  const [top, port] = [testFolder(), await freeClusterPort()];
  const [dir, secret] = [join(top, 'parent/data'), join(top, 'secret')];
  mkdirSync(dir, { recursive: true });
  writeFileSync(secret, '0123456789abcdef'.repeat(4), { mode: 0o600 });
  const words = flags.replace('ADDRESS', `127.0.0.1:${port}`).replace('SECRET', secret).split(' ');
  const start = () =>
    new Program(top, '--dir', dir, '--bind', '127.0.0.1', '--port', `${port}`, ...words);
  const expectReply = (reply: string, ...command: string[]) =>
    eventually('the server answers', async () =>
      expect(await ask(port, ...command)).toEqual(reply),
    );
  const server = start();
  await expectReply('OK', 'SET', 'a', 'kept');
  return { dir, port, server, start, expectReply };
}

it.each([
  [STORE, 'SIGTERM'],
  [STORE, 'SHUTDOWN NOSAVE'],
  [ONLY_APPENDS, 'SIGINT'],
  ['--appendonly yes --appendfsync always --aof-use-rdb-preamble no', 'SHUTDOWN'],
  ['--save 3600 1', 'SIGTERM'],
  ['--preset cache --memory-limit 512mb --save 3600 1', 'SHUTDOWN SAVE'],
])('a server with %s keeps its data at %s', async (flags, way) => {
  const { dir, port, server, start, expectReply } = await withKey(flags);
  remove(dir);
  if (way.startsWith('SIG')) server.child.kill(way as NodeJS.Signals);
  else await ask(port, ...way.split(' ')).catch(() => undefined);
  expect((await server.ended).code).toBe(0);
  expect(existsSync(join(dir, 'slotmesh-store.txt'))).toBe(flags === STORE);
  start();
  await expectReply('kept', 'GET', 'a');
});

it.each([
  ['store', '1'],
  ['cache', '0'],
])('a node of a %s keeps its id, users and settings', async (preset, value) => {
  const flags = `--preset ${preset} --memory-limit 512mb ${JOIN}`;
  const { dir, port, server, start, expectReply } = await withKey(flags);
  await ask(port, 'ACL', 'SETUSER', 'shop');
  await ask(port, 'CONFIG', 'SET', 'slotmesh-scope', 'cluster', 'timeout', '900');
  const id = await ask(port, 'CLUSTER', 'MYID');
  remove(dir);
  // The node has a failed save behind it when it stops.
  await ask(port, 'CLUSTER', 'SAVECONFIG').catch(() => undefined);
  expect((await server.end()).code).toBe(0);
  start();
  await expectReply(value, 'EXISTS', 'a');
  await expectReply(id, 'CLUSTER', 'MYID');
  await expectReply('default,shop', 'ACL', 'USERS');
  await expectReply('timeout,900', 'CONFIG', 'GET', 'timeout');
});

it('a store keeps running if the folder cannot be created, and another server exits with 1', async () => {
  const [store, other] = await Promise.all([withKey(STORE), withKey(ONLY_APPENDS)]);
  for (const { dir, server } of [store, other]) {
    remove(dir);
    symlinkSync(join(dirname(dir), '../missing/parent'), dirname(dir));
    server.child.kill();
  }
  expect((await other.server.ended).code).toBe(1);
  await store.server.printed('errors trying to shut down');
  expect(store.server.stdout).toContain('is gone, and cannot be created again');
  unlinkSync(dirname(store.dir));
  expect((await store.server.end()).code).toBe(0);
});

it('a server without files leaves no folder', async () => {
  const { dir, server } = await withKey('--preset cache --memory-limit 512mb');
  remove(dir);
  expect([(await server.end()).code, existsSync(dirname(dir))]).toEqual([0, false]);
});

it('close() of a database writes its folder again', async () => {
  const dir = join(testFolder(), 'parent/data');
  const db = await open(dir, { port: false });
  await db.call('SET', 'a', 'kept');
  remove(dir);
  await db.close();
  expect(readdirSync(dir)).toContain('slotmesh-embedded.txt');
  const again = await open(dir, { port: false });
  expect(await again.call('GET', 'a').finally(() => again.close())).toBe('kept');
});
