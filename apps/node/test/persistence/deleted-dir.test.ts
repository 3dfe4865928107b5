// A shutdown must not look successful when all of `dir` is gone.

import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { Config, loadConfigText, Node } from '../../src/index.ts';

async function withDeletedDir(directives: string) {
  const folder = testFolder();
  const [dir, socket] = [join(folder, 'data'), join(folder, 'socket')];
  mkdirSync(dir);
  const config = new Config();
  loadConfigText(config, `port 0\nunixsocket ${socket}\ndir ${dir}\n${directives}`);
  const start = async () => {
    const node = await Node.start({ config, writeLog: () => undefined });
    onTestFinished(async () => void (await node.kill()));
    return { node, client: await TestClient.open(socket) };
  };
  const { node, client } = await start();
  await client.call('SET', 'a', 'kept');
  rmSync(dir, { recursive: true });
  return { node, dir, start };
}

it('a store keeps running until it can save its data', async () => {
  const { node, dir, start } = await withDeletedDir('slotmesh-preset store');
  expect(await node.stop()).toBe(false);
  mkdirSync(dir);
  expect([await node.stop(), node.hasLostFiles]).toEqual([true, false]);
  expect(await (await start()).client.call('EXISTS', 'a')).toBe(1);
});

it('another node ends, and reports the loss', async () => {
  const { node } = await withDeletedDir('appendonly yes\nsave ""');
  expect([await node.stop(), node.hasLostFiles]).toEqual([true, true]);
});
