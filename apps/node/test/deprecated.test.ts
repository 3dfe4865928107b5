// The node as a program for fbea207 uses it. scripts/test/released.test.ts runs `startCluster`, and the launcher on a stored folder.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import { Config, loadConfigText, Node, NodeStartError } from '../src/index.ts';

it('takes writableDelayMs, and fails with a NodeStartError', async () => {
  const directory = testFolder();
  const config = new Config();
  loadConfigText(config, `port 0\ndir '${directory}'`, 0);
  const started = Node.start({ config, writableDelayMs: 7, writeLog: () => undefined });
  await expect(started).rejects.toBeInstanceOf(NodeStartError);
  expect(config.number('slotmesh-writable-delay-ms')).toBe(7);
});

it.each([
  ['--primaries 2', 'has --primaries 1; see --reset'],
  ['--reset --primaries x', 'must give 1 to 100 nodes'],
  ['--reset --port 60000', 'on ports from 1 to 55535'],
  ['--reset --nodes 3', "Unknown option '--nodes'"],
])('slotmesh-cluster refuses %s, and keeps the data', (line, message) => {
  const path = testFolder();
  writeFileSync(join(path, 'cluster.json'), '{"primaries":1,"replicas":0,"port":7000}');
  mkdirSync(join(path, 'node-7000'));
  const program = fileURLToPath(new URL('../bin/slotmesh-node', import.meta.url));
  const run = spawnSync(process.execPath, [program, '--dir', path, ...line.split(' ')]);
  expect([run.status, String(run.stderr)]).toEqual([1, expect.stringContaining(message)]);
  expect(existsSync(join(path, 'node-7000'))).toBe(true);
});
