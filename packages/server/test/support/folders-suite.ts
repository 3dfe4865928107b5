// What the folders of every host have to do.

import { expect, it } from 'vitest';
import type {
  AppendFile,
  FileDone,
  FileFailure,
  HostFiles,
  HostFolders,
} from '../../src/runtime/host.ts';

export interface FoldersUnderTest {
  readonly host: { readonly files: HostFiles };
  /** A folder that is empty. */
  readonly directory: string;
  /** Lets the host work until something is true. */
  until(isTrue: () => boolean): Promise<void>;
}

const bytesOf = (text: string) => new TextEncoder().encode(text);

export function testFolders(get: () => FoldersUnderTest): void {
  /** Runs an operation, which must call back in a later turn. */
  async function outcomeOf(start: (done: FileDone) => void): Promise<FileFailure | null> {
    const outcomes: (FileFailure | null)[] = [];
    start((failure) => outcomes.push(failure));
    expect(outcomes).toEqual([]);
    await get().until(() => outcomes.length > 0);
    return outcomes[0] ?? null;
  }

  async function succeed(start: (done: FileDone) => void): Promise<void> {
    expect(await outcomeOf(start)).toBeNull();
  }

  async function newFolder() {
    const { host, directory } = get();
    const { files } = host;
    const folders = files.folders as HostFolders;
    const folder = files.resolve(directory, 'folder');
    expect(folders.list(folder)).toBeNull();
    await succeed((done) => folders.create(folder, done));
    const path = files.resolve(folder, 'file');
    const text = () => new TextDecoder().decode(files.read(path) as Uint8Array);
    const open = async (keepBytes: number): Promise<AppendFile> => {
      const opened: (AppendFile | null)[] = [];
      await succeed((done) =>
        folders.openAppend(path, keepBytes, (file, failure) => {
          opened.push(file);
          done(failure);
        }),
      );
      return opened[0] as AppendFile;
    };
    return { files, folders, folder, path, text, open };
  }

  it('creates folders, and moves, lists and removes their files', async () => {
    const { files, folders, folder, path, text } = await newFolder();
    await succeed((done) => folders.create(folder, done));
    await succeed((done) => folders.create(files.resolve(folder, 'inner'), done));
    expect(folders.list(folder)).toEqual([]);
    const outside = files.resolve(get().directory, 'outside');
    files.replaceNow(outside, bytesOf('one'));
    await succeed((done) => folders.move(outside, path, done));
    expect([files.read(outside), text()]).toEqual([null, 'one']);
    const again = await outcomeOf((done) => folders.move(outside, path, done));
    expect(again).toMatchObject({ code: 'ENOENT', step: 'rename' });
    await succeed((done) => files.replace(path, bytesOf('three'), done));
    expect(files.removeLeftovers(path)).toEqual([]);
    const [entry, ...others] = folders.list(folder) ?? [];
    expect([entry?.name, entry?.sizeBytes, others]).toEqual(['file', 5, []]);
    expect(entry?.modifiedMs).toBeGreaterThan(1e12);
    for (let i = 0; i < 2; i++) await succeed((done) => folders.remove(path, done));
    expect(folders.list(folder)).toEqual([]);
  });

  it('writes at positions, also during a sync, and cuts a file when it opens it', async () => {
    const { text, open } = await newFolder();
    const file = await open(0);
    await succeed((done) => file.write(0, bytesOf('one, tw?'), done));
    const synced: (FileFailure | null)[] = [];
    file.sync((failure) => synced.push(failure));
    await succeed((done) => file.write(5, bytesOf('two, three'), done));
    await get().until(() => synced.length > 0);
    expect([synced, text()]).toEqual([[null], 'one, two, three']);
    file.close();
    const reopened = await open(3);
    expect(text()).toBe('one');
    await succeed((done) => reopened.write(3, bytesOf('!'), done));
    expect(text()).toBe('one!');
    reopened.close();
  });

  it('finishes the write of a file that is closed, without a callback', async () => {
    const { text, open } = await newFolder();
    const file = await open(0);
    let calls = 0;
    file.write(0, bytesOf('last'), () => calls++);
    file.sync(() => calls++);
    file.close();
    await get().until(() => text() === 'last');
    (await open(4)).close();
    expect(calls).toBe(0);
  });
}
