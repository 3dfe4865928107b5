import { type FileSystem, replaceFile } from '@slotmesh/io';
import { expect, it } from 'vitest';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { queued, throughQueue, UNSYNCED_BYTES_MAX } from '../../src/host/disk-queue.ts';
import { NodeFiles } from '../../src/host/files.ts';

it('a large file is flushed while it is written', async () => {
  const calls: (number | 'sync')[] = [];
  const nothing = () => undefined;
  const recording: FileSystem = {
    create: () => ({
      write: (bytes, offset) => {
        calls.push(bytes.length - offset);
        return bytes.length - offset;
      },
      sync: () => void calls.push('sync'),
      close: nothing,
    }),
    rename: nothing,
    link: nothing,
    unlink: nothing,
    syncDirectory: nothing,
  };
  const content = new Uint8Array(2 * UNSYNCED_BYTES_MAX + 5);
  await replaceFile('/base', content, { fileSystem: throughQueue(recording) });
  expect(calls).toEqual([UNSYNCED_BYTES_MAX, 'sync', UNSYNCED_BYTES_MAX, 'sync', 5, 'sync']);
});

it('an urgent file is saved while the other files wait for a hanging disk', async () => {
  const directory = testFolder();
  const files = new NodeFiles();
  const saved: string[] = [];
  const save = (name: string, isUrgent: boolean) =>
    new Promise<void>((resolve) => {
      const done = (failure: unknown) => {
        saved.push(failure === null ? name : 'failed');
        resolve();
      };
      files.replace(`${directory}/${name}`, new Uint8Array(1), done, { isUrgent });
    });
  const hanging = queued(() => save('nodes.conf', true).then(() => save('nodes.conf', true)));
  await Promise.all([hanging, save('manifest', false)]);
  expect(saved).toEqual(['nodes.conf', 'nodes.conf', 'manifest']);
});
