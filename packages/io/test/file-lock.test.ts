import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import { thrownBy } from '../../../scripts/testing/thrown.ts';
import {
  FileError,
  FileLock,
  FileLockedError,
  removeLeftovers,
  replaceFileSync,
  temporaryPath,
} from '../src/index.ts';
import { isSameProcess, processIdentity } from '../src/process-identity.ts';

const child = fileURLToPath(new URL('lock-child.mjs', import.meta.url));

let dir: string;
let path: string;
const children: ChildProcess[] = [];
beforeEach(() => {
  dir = testFolder();
  path = join(dir, 'nodes.conf');
});
afterEach(async () => {
  for (const process of children.splice(0)) {
    if (process.exitCode !== null || process.signalCode !== null) continue;
    process.kill('SIGKILL');
    await once(process, 'exit');
  }
});

/** A process that tries to take the lock; resolves to its answer. */
async function contender(): Promise<{ process: ChildProcess; answer: string }> {
  const process = spawn(globalThis.process.execPath, [child, path], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  children.push(process);
  process.stdin?.write('go\n');
  const [chunk] = await once(process.stdout!, 'data');
  return { process, answer: String(chunk).trim() };
}

describe('FileLock', () => {
  it('is held once, refused to others, and given back', () => {
    const lock = FileLock.acquire(path);
    const error = thrownBy(Error, () => FileLock.acquire(path));
    expect(error).toBeInstanceOf(FileLockedError);
    expect(error).toMatchObject({ code: 'LOCKED', path, holderPid: process.pid });
    lock.release();
    lock.release();
    FileLock.acquire(path).release();
    expect(readdirSync(dir)).toEqual([]);
  });

  it('refuses a second process, and lets it in at once after kill -9 of the first', async () => {
    const first = await contender();
    expect(first.answer).toBe('held');
    expect((await contender()).answer).toBe(`locked by ${first.process.pid}`);
    first.process.kill('SIGKILL');
    await once(first.process, 'exit');
    const lock = FileLock.acquire(path);
    expect((await contender()).answer).toBe(`locked by ${process.pid}`);
    lock.release();
    expect(readdirSync(dir)).toEqual([]);
  });

  it('has one winner when many take over from the dead', async () => {
    const dead = await contender();
    dead.process.kill('SIGKILL');
    await once(dead.process, 'exit');
    const answers = (await Promise.all(Array.from({ length: 8 }, contender))).map((c) => c.answer);
    expect(answers.filter((answer) => answer === 'held')).toHaveLength(1);
    expect(answers.filter((answer) => answer.startsWith('locked by'))).toHaveLength(7);
    expect(readdirSync(dir)).toEqual(['nodes.conf.lock']);
  });

  it('takes over past a claim whose owner died too', () => {
    const word = (digit: string) => digit.repeat(32);
    const gone = `slotmesh-lock 2147483000 never:1`;
    writeFileSync(`${path}.lock`, `${gone} ${word('a')}\n`);
    writeFileSync(`${path}.lock.${word('a')}`, `${gone} ${word('b')}\n`);
    writeFileSync(`${path}.lock.${word('b')}`, `${gone} ${word('c')}\n`);
    writeFileSync(`${path}.lock.own-${word('d')}`, `${gone} ${word('d')}\n`);
    const lock = FileLock.acquire(path);
    expect(readFileSync(`${path}.lock`, 'latin1')).toContain(` ${process.pid} `);
    expect(readdirSync(dir)).toEqual(['nodes.conf.lock']);
    lock.release();
  });

  it('does not take a number that is used again for the process that had it', () => {
    writeFileSync(`${path}.lock`, `slotmesh-lock ${process.pid} earlier:1 ${'e'.repeat(32)}\n`);
    FileLock.acquire(path).release();
    expect(readdirSync(dir)).toEqual([]);
  });

  it.each([
    ['empty', ''],
    ['filled with zeros', '\0'.repeat(90)],
    ['cut short', 'slotmesh-lo'],
    ['cut short, with zeros', `slotmesh-lock ${process.pid} 12\0\0\0`],
  ])('takes over a lock and a claim on it that a power cut has left %s', (_, content) => {
    writeFileSync(`${path}.lock`, content);
    writeFileSync(`${path}.lock.torn-${statSync(`${path}.lock`, { bigint: true }).ino}`, content);
    const lock = FileLock.acquire(path);
    expect(() => FileLock.acquire(path)).toThrow(FileLockedError);
    lock.release();
    expect(readdirSync(dir)).toEqual([]);
  });

  it('locks and replaces a file with the longest name', () => {
    const long = join(dir, `${'é'.repeat(127)}n`);
    const lock = FileLock.acquire(long);
    expect(() => FileLock.acquire(long)).toThrow(FileLockedError);
    replaceFileSync(long, Uint8Array.of(1));
    writeFileSync(temporaryPath(long), '');
    expect(removeLeftovers(long)).toHaveLength(1);
    lock.release();
    expect(readdirSync(dir).map((name) => join(dir, name))).toEqual([long]);
  });

  it('leaves a file of that name alone that is not a lock', () => {
    writeFileSync(`${path}.lock`, 'my notes');
    expect(() => FileLock.acquire(path)).toThrow(FileError);
    expect(readFileSync(`${path}.lock`, 'utf8')).toBe('my notes');
    expect(readdirSync(dir)).toEqual(['nodes.conf.lock']);
  });

  it('says what is wrong with the directory', () => {
    expect(() => FileLock.acquire(join(dir, 'none', 'nodes.conf'))).toThrow(
      expect.objectContaining({ name: 'FileError', code: 'ENOENT', step: 'lock' }),
    );
  });
});

describe('processIdentity', () => {
  it('recognizes a start time that ps has printed in another time zone', () => {
    vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
    onTestFinished(() => {
      vi.restoreAllMocks();
      vi.unstubAllEnvs();
    });
    vi.stubEnv('TZ', 'NPT-5:45');
    const identity = processIdentity(process.pid) ?? '';
    vi.stubEnv('TZ', 'UTC');
    expect(isSameProcess(process.pid, identity)).toBe(true);
    expect(isSameProcess(process.pid, 'Mon-Jan-1-00:00:61-2001')).toBe(false);
  });

  it('is the same word each time, and none for a process that is not there', () => {
    expect(processIdentity(process.pid)).toBe(processIdentity(process.pid));
    expect(processIdentity(process.ppid)).not.toBe(processIdentity(process.pid));
    expect(processIdentity(2147483000)).toBeNull();
  });
});
