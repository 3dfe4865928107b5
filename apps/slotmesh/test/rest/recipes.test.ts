// The manual's recipes for Bun and Nitro, and the README's programs, as they are printed.

import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { forTest, testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { startCluster } from '../../src/testing/index.ts';

const PACKAGE = fileURLToPath(new URL('../..', import.meta.url));
const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0', DO_NOT_TRACK: '1' };
const run = async (cwd, file, ...args) =>
  (await promisify(execFile)(file, args, { cwd, env })).stdout;

function recipe(page, word) {
  const blocks = readFileSync(join(PACKAGE, '../../docs', page), 'utf8').matchAll(
    /```js\n(.*?)```/gs,
  );
  return [...blocks].find(([, code]) => code.includes(word))[1];
}

it("Bun's client works through the proxy, and after a failover", async ({ skip }) => {
  needProgram('bun', spawnSync('bun', ['--version']).status === 0, skip);
  const cluster = forTest(await startCluster({ proxy: true, durable: true }));
  const code = recipe('proxy.md', "from 'bun'").replace('7777', cluster.proxy.port);
  expect(await run(PACKAGE, 'bun', '-e', code)).toBe('1\n');
  cluster.nodeOf('visits').kill();
  expect(await run(PACKAGE, 'bun', '-e', code)).toBe('2\n');
});

it("Nitro's module has no top-level await, and opens the folder once", async () => {
  const folder = testFolder();
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(PACKAGE, join(folder, 'node_modules/slotmesh'));
  writeFileSync(join(folder, 'db.mjs'), recipe('embedding.md', 'useDb'));
  // `require` refuses a top-level await too.
  const route = `const { useDb } = require('./db.mjs');
    useDb().then(async (db) => console.log(db === (await useDb()), await db.call('INCR', 'visits')));`;
  expect(await run(folder, process.execPath, '-e', route)).toBe('true 1\n');
});

it.each(['startCluster', 'open'])("the README's %s prints what its comment says", async (name) => {
  const folder = testFolder();
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(PACKAGE, join(folder, 'node_modules/slotmesh'));
  symlinkSync(join(PACKAGE, '../../node_modules/ioredis'), join(folder, 'node_modules/ioredis'));
  const code = recipe('../README.md', `import { ${name} }`);
  writeFileSync(join(folder, 'example.mjs'), code);
  const [, expected] = code.match(/console\.log.*\/\/ (.*)/);
  expect(await run(folder, process.execPath, 'example.mjs')).toBe(`${expected}\n`);
});
