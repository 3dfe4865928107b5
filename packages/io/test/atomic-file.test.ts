import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import {
  FileError,
  type FileSystem,
  type Maybe,
  nodeFileSystem,
  removeLeftovers,
  replaceFile,
  replaceFileSync,
  smallFileSystem,
} from '../src/index.ts';

const text = (value: string): Uint8Array => new TextEncoder().encode(value);

let dir: string;
let path: string;
beforeEach(() => {
  dir = testFolder();
  path = join(dir, 'nodes.conf');
});

/** The real file system with the n-th operation (from 0) failing as `code`; counts them. */
function failing(failAt: number, code: string): FileSystem & { calls: string[] } {
  const calls: string[] = [];
  const step = async <T>(name: string, run: () => Maybe<T>): Promise<T> => {
    calls.push(name);
    if (calls.length - 1 === failAt) throw Object.assign(new Error(code), { code });
    return run();
  };
  return {
    calls,
    async create(file, mode) {
      const open = await step('create', () => nodeFileSystem.create(file, mode));
      return {
        // Three bytes at a time: short writes are the rule here.
        write: (bytes, offset) =>
          step('write', () =>
            open.write(bytes.subarray(0, Math.min(bytes.length, offset + 3)), offset),
          ),
        sync: () => step('sync', () => open.sync()),
        close: async () => {
          await open.close();
          await step('close', async () => undefined);
        },
      };
    },
    rename: (from, to) => step('rename', () => nodeFileSystem.rename(from, to)),
    link: (from, to) => step('link', () => nodeFileSystem.link(from, to)),
    unlink: (file) => nodeFileSystem.unlink(file),
    syncDirectory: (directory) =>
      step('syncDirectory', () => nodeFileSystem.syncDirectory(directory)),
  };
}

describe('replaceFile', () => {
  it.each([
    ['in the thread pool', nodeFileSystem],
    ['a small file', smallFileSystem],
  ])('creates, replaces, and leaves nothing else behind: %s', async (_, fileSystem) => {
    for (const content of ['one', 'two, longer', '']) {
      await replaceFile(path, text(content), { fileSystem });
      expect(readFileSync(path, 'utf8')).toBe(content);
    }
    expect(readdirSync(dir)).toEqual(['nodes.conf']);
  });

  it('keeps the previous content where it is told to', async () => {
    const previousPath = `${path}.bak`;
    await replaceFile(path, text('one'), { previousPath });
    expect(readdirSync(dir)).toEqual(['nodes.conf']);
    await replaceFile(path, text('two'), { previousPath });
    await replaceFile(path, text('three'), { previousPath });
    expect(readFileSync(previousPath, 'utf8')).toBe('two');
    expect(readFileSync(path, 'utf8')).toBe('three');
  });

  it('gives the old content or the new one, whichever operation fails', async () => {
    const steps = new Set<string>();
    for (let failAt = 0; ; failAt++) {
      writeFileSync(path, 'old content');
      const fileSystem = failing(failAt, 'EIO');
      const error = await replaceFile(path, text('new content'), {
        fileSystem,
        previousPath: `${path}.bak`,
      }).then(
        () => null,
        (thrown: unknown) => thrown,
      );
      if (error === null) {
        expect(fileSystem.calls.length).toBe(failAt);
        break;
      }
      expect(error).toBeInstanceOf(FileError);
      const { code, step, path: failedPath } = error as FileError;
      expect(code).toBe('EIO');
      expect(failedPath.startsWith(path)).toBe(true);
      steps.add(step);
      expect(readFileSync(path, 'utf8')).toBe(
        step === 'fsync directory' ? 'new content' : 'old content',
      );
      expect(readdirSync(dir).filter((name) => name.includes('.tmp-'))).toEqual([]);
    }
    expect([...steps].sort()).toEqual(
      ['close', 'fsync', 'fsync directory', 'keep previous', 'open', 'rename', 'write'].sort(),
    );
    expect(readFileSync(path, 'utf8')).toBe('new content');
  });

  it('does the same without waiting', () => {
    replaceFileSync(path, text('one'));
    replaceFileSync(path, text('two'), { previousPath: `${path}.bak`, mode: 0o600 });
    expect(readFileSync(path, 'utf8')).toBe('two');
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(readdirSync(dir).sort()).toEqual(['nodes.conf', 'nodes.conf.bak']);
    expect(() => replaceFileSync(join(dir, 'none', 'x'), text('x'))).toThrow(
      expect.objectContaining({ name: 'FileError', code: 'ENOENT', step: 'open' }),
    );
    mkdirSync(join(dir, 'folder'));
    expect(() => replaceFileSync(join(dir, 'folder'), text('x'))).toThrow(
      expect.objectContaining({ step: 'rename' }),
    );
    expect(readdirSync(dir).sort()).toEqual(['folder', 'nodes.conf', 'nodes.conf.bak']);
  });

  it('writes parts as they come, each when the one before is written', async () => {
    const asked: number[] = [];
    const parts = async function* () {
      for (const part of ['one, ', '', 'two']) {
        asked.push(readFileSync(temporary(), 'utf8').length);
        yield text(part);
      }
    };
    const temporary = (): string =>
      join(dir, String(readdirSync(dir).find((name) => name.includes('.tmp-'))));
    await replaceFile(path, parts());
    expect(readFileSync(path, 'utf8')).toBe('one, two');
    expect(asked).toEqual([0, 5, 5]);
  });

  it('leaves the old content where the parts fail, and ends them where anything else does', async () => {
    writeFileSync(path, 'old content');
    const gone = new Error('the source is gone');
    const breaking = async function* () {
      yield text('new ');
      throw gone;
    };
    await expect(replaceFile(path, breaking())).rejects.toBe(gone);
    let ended = 0;
    const endless = async function* () {
      try {
        for (;;) yield text('new ');
      } finally {
        ended++;
      }
    };
    const fileSystem = failing(5, 'ENOSPC');
    await expect(replaceFile(path, endless(), { fileSystem })).rejects.toMatchObject({
      code: 'ENOSPC',
      step: 'write',
    });
    expect(ended).toBe(1);
    expect(readFileSync(path, 'utf8')).toBe('old content');
    expect(readdirSync(dir)).toEqual(['nodes.conf']);
  });

  it.runIf(process.platform === 'linux')('says ENOSPC where the device is full', async () => {
    const full: FileSystem = {
      ...nodeFileSystem,
      // /dev/full takes no byte; everything else is real.
      create: async () => {
        const { open } = await import('node:fs/promises');
        const handle = await open('/dev/full', 'w');
        return {
          write: async (bytes, offset) => (await handle.write(bytes, offset)).bytesWritten,
          sync: () => handle.sync(),
          close: () => handle.close(),
        };
      },
    };
    writeFileSync(path, 'old');
    await expect(replaceFile(path, text('new'), { fileSystem: full })).rejects.toMatchObject({
      name: 'FileError',
      code: 'ENOSPC',
      step: 'write',
      path,
    });
    expect(readFileSync(path, 'utf8')).toBe('old');
  });

  it('names what is missing', async () => {
    await expect(replaceFile(join(dir, 'none', 'x'), text('x'))).rejects.toMatchObject({
      code: 'ENOENT',
      step: 'open',
    });
  });

  it('names what stands in the way', async () => {
    writeFileSync(path, 'a file');
    await expect(replaceFile(join(path, 'x'), text('x'))).rejects.toMatchObject({
      code: 'ENOTDIR',
      step: 'open',
    });
  });
});

describe('removeLeftovers', () => {
  it('removes the temporary files of processes that are gone, and nothing else', () => {
    const dead = spawnSync('true').pid;
    const leftovers = [`nodes.conf.tmp-${dead}-0`, `nodes.conf.tmp-${process.pid}-31`].sort();
    const others = [
      'nodes.conf',
      `nodes.conf.tmp-${process.ppid}-0`,
      `other.conf.tmp-${dead}-0`,
      'nodes.conf.tmp-x',
    ].sort();
    for (const name of [...leftovers, ...others]) writeFileSync(join(dir, name), name);
    expect(removeLeftovers(path).sort()).toEqual(leftovers);
    expect(readdirSync(dir).sort()).toEqual(others);
  });

  it.runIf(process.platform === 'linux')('removes a file whose process id was reused', () => {
    const ids = [process.ppid, ...readdirSync('/proc/self/task')];
    for (const id of ids) {
      writeFileSync(`${path}.tmp-${id}-0`, '');
      utimesSync(`${path}.tmp-${id}-0`, 1, 1);
    }
    expect(removeLeftovers(path)).toHaveLength(ids.length);
  });

  it('says where it cannot look', () => {
    expect(() => removeLeftovers(join(dir, 'none', 'x'))).toThrow(
      expect.objectContaining({ name: 'FileError', code: 'ENOENT', step: 'clean up' }),
    );
  });
});
