// The kernel decides whether a lock's holder lives. Other threads and processes use the build.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { describe, expect, it, onTestFinished } from 'vitest';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import { flock } from '../src/lock/flock.ts';
import { HeldLock } from '../src/lock/held-lock.ts';
import { listeningSocket } from '../src/lock/listening-socket.ts';
import { LockWatch } from '../src/lock/lock-watch.ts';
import { processIdentity } from '../src/process-identity.ts';

const CONTAINER = ['--pid', '--net', '--fork', '--mount-proc', '--kill-child'];
const hasContainers = spawnSync('unshare', [...CONTAINER, 'true']).status === 0;
const LOCKED = expect.objectContaining({ code: 'LOCKED' });
const built = (name: string) => JSON.stringify(new URL(`../dist/lock/${name}.js`, import.meta.url));

function newFolder(name = 'data') {
  const root = testFolder();
  fs.mkdirSync(join(root, name));
  return join(root, name);
}

async function kill(child: ChildProcess) {
  if (child.stdout?.closed) return;
  child.kill('SIGKILL');
  await once(child, 'close');
}

describe.runIf(process.platform === 'linux').each([
  ['flock', flock],
  ['listening-socket', listeningSocket],
])('with %s', (name, proof) => {
  const acquire = (path: string) => HeldLock.acquire([path], [proof]);
  const code = (path: string, say: string) => `
    Promise.all([import(${built('held-lock')}), import(${built(name)})]).then(([{ HeldLock }, proofs]) => {
      setInterval(() => {}, 1e6);
      try { HeldLock.acquire([${JSON.stringify(path)}], Object.values(proofs)); ${say}('held'); }
      catch (error) { ${say}(error.code); }
    });`;

  async function contender(path: string, prefix: string[] = []) {
    const [file, ...args] = [...prefix, process.execPath, '-e', code(path, 'console.log')];
    const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => kill(child));
    return { child, answer: String(await once(child.stdout, 'data')).trim() };
  }

  it('ends with a worker thread', async () => {
    const path = join(newFolder(), 'file');
    const say = "require('node:worker_threads').parentPort.postMessage";
    const worker = new Worker(code(path, say), { eval: true });
    expect(await once(worker, 'message')).toEqual(['held']);
    expect(() => acquire(path)).toThrow(LOCKED);
    await worker.terminate();
    acquire(path).release();
  });

  it('stays with a paused holder, under a long path, and has one successor', async () => {
    const folder = newFolder('long'.repeat(50));
    const path = join(folder, 'file');
    const { child } = await contender(path);
    child.kill('SIGSTOP');
    expect(() => acquire(path)).toThrow(LOCKED);
    await kill(child);
    const next = await Promise.all([1, 2, 3].map(() => contender(path)));
    expect(next.map(({ answer }) => answer).sort()).toEqual(['LOCKED', 'LOCKED', 'held']);
    for (const one of next) await kill(one.child);
    acquire(path).release();
    expect(fs.readdirSync(folder)).toEqual([]);
  });

  it.runIf(hasContainers)('holds between containers, in both directions', async () => {
    const path = join(newFolder(), 'file');
    const lock = acquire(path);
    expect((await contender(path, ['unshare', ...CONTAINER])).answer).toBe('LOCKED');
    lock.release();
    const { child, answer } = await contender(path, ['unshare', ...CONTAINER]);
    expect(answer).toBe('held');
    expect(() => acquire(path)).toThrow(LOCKED);
    await kill(child);
    await expect.poll(() => acquire(path).release()).toBeUndefined();
  });
});

it.runIf(hasContainers)(
  'finds a holder without a proof, such as a release, in a container',
  async () => {
    const path = join(newFolder(), 'file');
    const code = `import(${built('held-lock')}).then(({ HeldLock }) => {
    console.log(HeldLock.acquire([${JSON.stringify(path)}], []).word);
    setInterval(() => {}, 1e6);
  });`;
    const child = spawn('unshare', [...CONTAINER, process.execPath, '-e', code]);
    onTestFinished(() => kill(child));
    await once(child.stdout, 'data');
    expect(() => HeldLock.acquire([path])).toThrow(LOCKED);
  },
);

it('leaves a folder that can be copied, and the copy is free', () => {
  const [folder, copy] = [newFolder(), newFolder()];
  const lock = HeldLock.acquire([join(folder, 'file')]);
  fs.cpSync(folder, copy, { recursive: true });
  HeldLock.acquire([join(copy, 'file')]).release();
  lock.release();
});

it('writes the line that releases judge by, respects theirs, and takes all names or none', () => {
  const folder = newFolder();
  const paths = [join(folder, 'new'), join(folder, 'former')];
  const head = `slotmesh-lock ${process.pid} ${processIdentity(process.pid)} `;
  const lock = HeldLock.acquire(paths);
  expect(fs.readFileSync(`${paths[1]}.lock`, 'latin1')).toBe(`${head}${lock.word}\n`);
  expect(lock.word).toMatch(/^[0-9a-f]{32}$/);
  lock.release();
  fs.writeFileSync(`${paths[1]}.lock`, `${head}${'a'.repeat(32)}\n`);
  expect(() => HeldLock.acquire(paths)).toThrow(LOCKED);
  expect(fs.readdirSync(folder)).toEqual(['former.lock']);
});

it('falls back on the process id, and notices a writer that has replaced it', () => {
  const path = join(newFolder(), 'file');
  const first = HeldLock.acquire([path], []);
  expect(() => HeldLock.acquire([path])).toThrow(LOCKED);
  fs.rmSync(`${path}.lock`);
  expect(first.isTaken).toBe(false);
  const second = HeldLock.acquire([path]);
  expect([first.isTaken, second.isTaken]).toEqual([true, false]);
  first.release();
  expect(() => HeldLock.acquire([path])).toThrow(LOCKED);
  second.release();
});

it.each([0, 1])('is not untouched after the loss of its name %i', (i) => {
  const folder = newFolder();
  const paths = [join(folder, 'file'), join(folder, 'former')];
  const first = HeldLock.acquire(paths);
  const watch = LockWatch.of(`${paths[0]}.lock`);
  expect(first.isUntouched).toBe(watch !== null);
  fs.rmSync(`${paths[i]}.lock`);
  expect(first.isUntouched).toBe(false);
  const second = HeldLock.acquire([paths[i]]);
  expect([first.isUntouched, first.isTaken]).toEqual([false, true]);
  for (const lock of [first, second]) lock.release();
});

it('is not untouched after another holder has replaced its folder', () => {
  const folder = join(newFolder(), 'data');
  const path = join(folder, 'file');
  fs.mkdirSync(folder);
  const first = HeldLock.acquire([path]);
  expect(first.isUntouched).toBe(LockWatch.of(folder) !== null);
  fs.renameSync(folder, `${folder}.old`);
  fs.mkdirSync(folder);
  const second = HeldLock.acquire([path]);
  expect([first.isUntouched, first.isTaken]).toEqual([false, true]);
  for (const lock of [first, second]) lock.release();
});
