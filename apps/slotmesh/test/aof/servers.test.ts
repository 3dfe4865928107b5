// Restores the folder of a running primary, and starts servers from it.

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import {
  infoNumber,
  untilEqual,
  WriteLoad,
} from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  redisServer,
  type ServerKind,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';
import { Program } from '../support/program.ts';

const servers = usePlainServers(afterEach);

const DIRECTIVES = ['--appendonly', 'yes', '--slotmesh-aof-history-seconds', '1000'];

/** Restores the moment before FLUSHALL while the primary writes and rewrites. Returns the new folder and its digest. */
async function restoreBeforeFlush(primary: ServerProcess, replica: ServerProcess) {
  await primary.call('RPUSH', 'list', 'a', 'b');
  const digest = await untilEqual(primary, [replica]);
  const offset = await infoNumber(primary, 'master_repl_offset');
  await primary.call('FLUSHALL');
  const load = await WriteLoad.start(primary);
  const args = ['aof', 'restore', '.', '--to', 'restored', '--offset', `${offset}`];
  const program = new Program(primary.directory.path, ...args);
  await primary.call('BGREWRITEAOF');
  expect(await program.ended).toMatchObject({ code: 0, stderr: '' });
  await load.stop();
  return { folder: join(primary.directory.path, 'restored', 'appendonlydir'), digest };
}

async function restartFrom(server: ServerProcess, folder: string): Promise<void> {
  await server.kill('SIGTERM');
  const own = join(server.directory.path, 'appendonlydir');
  rmSync(own, { recursive: true });
  cpSync(folder, own, { recursive: true });
  await server.start();
}

async function expectRestoredOn(kind: ServerKind): Promise<void> {
  const primary = await servers.start(slotmeshNode, ...DIRECTIVES);
  const replica = await servers.startReplica(kind, primary, '--appendonly', 'yes');
  await untilEqual(primary, [replica]);
  const { folder, digest } = await restoreBeforeFlush(primary, replica);

  // The replica has the later writes, and must not keep them.
  await restartFrom(primary, folder);
  expect(await untilEqual(primary, [replica])).toBe(digest);
  expect(await infoNumber(primary, 'sync_partial_ok')).toBe(0);

  await primary.kill();
  await restartFrom(replica, folder);
  expect(await replica.text('DEBUG', 'DIGEST')).toBe(digest);
}

const NAME = 'follows a restored primary back, and starts from its folder';

describeWithRedis('redis-server', () => {
  test(NAME, () => expectRestoredOn(redisServer));
});

describeWithNewerServers('a restore', (kind) => {
  test(NAME, () => expectRestoredOn(kind));
});
