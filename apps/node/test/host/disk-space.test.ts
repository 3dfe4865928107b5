import { expect, it } from 'vitest';
import { spaceOf } from '../../src/host/disk-space.ts';

const [EXT4, NFS, FUSE, DOCKER_DESKTOP] = [0xef53, 0x6969, 0x65735546, 0x6a656a63];
const MIB = 2 ** 20;

it.each([
  [{ type: EXT4, bsize: 4096 }, 4096],
  [{ type: NFS, bsize: MIB }, MIB],
  [{ type: FUSE, bsize: 512 }, 512],
  [{ type: FUSE, bsize: MIB }, 4096],
  [{ type: DOCKER_DESKTOP, bsize: MIB }, 4096],
  [{ type: FUSE, bsize: MIB, frsize: 131_072 }, 131_072],
  [{ type: EXT4, bsize: 4096, frsize: 0 }, 4096],
])('%j counts in units of %i bytes', (facts, unitBytes) => {
  const space = spaceOf({ ...facts, blocks: 100, bavail: 30 });
  expect(space).toEqual({ totalBytes: 100 * unitBytes, freeBytes: 30 * unitBytes });
});

it('a file system without blocks has no size', () => {
  expect(spaceOf({ type: FUSE, bsize: 512, blocks: 0, bavail: 0 })).toBeNull();
});
