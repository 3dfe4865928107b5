// scripts/add.mjs with each package manager. The registry of this test is empty, as the public one is of our packages.

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { addPackages } from '../add/add-packages.ts';
import { packageManagerOf } from '../add/package-manager.ts';
import { withManifest } from '../add/tarball.ts';
import { packWorkspace } from '../check/pack.ts';
import { capture } from '../lib/run.mjs';
import { pnpmEnvironment } from '../lib/workspace.mjs';
import { needProgram } from '../testing/installed.ts';
import { forTest, testFolder } from '../testing/lifetimes.ts';
import { startPackageRegistry } from '../testing/package-registry.ts';

const PROGRAM = `console.log(typeof require('@slotmesh/cluster-bus').BusDecoder);
import('@slotmesh/cluster-bus').then(({ BusDecoder }) => console.log(typeof BusDecoder));
console.log(require('@slotmesh/crc16-slots/package.json').description === 'outdated');`;

/** Of a user with empty caches and no settings. */
async function newMachine(): Promise<NodeJS.ProcessEnv> {
  const { url } = forTest(await startPackageRegistry(testFolder()));
  const HOME = testFolder();
  writeFileSync(join(HOME, '.npmrc'), `registry=${url}\naudit=false\nupdate-notifier=false\n`);
  writeFileSync(join(HOME, '.yarnrc'), `registry "${url}"\ndisable-self-update-check true\n`);
  const { PATH } = await pnpmEnvironment();
  return { PATH, HOME, npm_config_registry: url, YARN_CACHE_FOLDER: join(HOME, 'yarn') };
}

/** A project that has vendored an earlier build of the same version. */
async function outdatedProject(): Promise<string> {
  const project = join(testFolder(), 'my project');
  const vendor = join(project, 'vendor/slotmesh');
  mkdirSync(vendor, { recursive: true });
  await packWorkspace(vendor, ['packages/crc16-slots']);
  const [file] = readdirSync(vendor);
  const outdate = (old: object) => ({ ...old, description: 'outdated' });
  writeFileSync(join(vendor, file), withManifest(readFileSync(join(vendor, file)), outdate));
  const dependencies = { '@slotmesh/crc16-slots': `file:vendor/slotmesh/${file}` };
  writeFileSync(join(project, 'package.json'), JSON.stringify({ name: 'app', dependencies }));
  return project;
}

it.for([
  ['npm', 'package-lock.json', 'ci'],
  ['pnpm', 'pnpm-lock.yaml', 'install --frozen-lockfile'],
  ['yarn', 'yarn.lock', 'install --frozen-lockfile'],
  ['bun', 'bun.lock', 'install --frozen-lockfile'],
])('%s adds and updates packages, and installs them from %s', async (row, { skip }) => {
  const [manager, lockfile, install] = row;
  const [cwd, env] = [await outdatedProject(), await newMachine()];
  needProgram(manager, spawnSync(manager, ['--version'], { cwd, env }).status === 0, skip);
  await capture(manager, manager, ['install'], { cwd, env });
  await addPackages(cwd, ['--save-dev', '@slotmesh/cluster-bus'], env);
  expect(readdirSync(cwd).filter((name) => name.includes('lock'))).toEqual([lockfile]);
  // cluster-bus, crc16-slots and machine, without the outdated file.
  expect(readdirSync(join(cwd, 'vendor/slotmesh'))).toHaveLength(3);
  const { devDependencies } = JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8'));
  expect(devDependencies).toHaveProperty('@slotmesh/cluster-bus');

  const clone = testFolder();
  cpSync(cwd, clone, { recursive: true, filter: (path) => basename(path) !== 'node_modules' });
  await capture(manager, manager, install.split(' '), { cwd: clone, env: await newMachine() });
  for (const folder of [cwd, clone]) {
    const output = await capture('node', process.execPath, ['-e', PROGRAM], { cwd: folder, env });
    expect(output).toBe('function\nfalse\nfunction\n');
  }
});

it.each([
  ['npm', {}],
  ['npm', { '../yarn.lock': '' }],
  ['yarn', { '../yarn.lock': '', '../package.json': '{ "workspaces": ["*"] }' }],
  ['pnpm', { '../pnpm-workspace.yaml': '' }],
  ['bun', { 'package.json': '{ "packageManager": "bun@1.5.0" }', 'package-lock.json': '' }],
])('chooses %s for %j', (manager, files) => {
  const project = join(testFolder(), 'app');
  mkdirSync(project);
  for (const [file, text] of Object.entries(files)) writeFileSync(join(project, file), text);
  expect(packageManagerOf(project)).toBe(manager);
});
