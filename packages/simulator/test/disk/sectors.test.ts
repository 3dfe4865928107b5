import { VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { beforeEach, describe, expect, it } from 'vitest';
import { type FoldersUnderTest, testFolders } from '../../../server/test/support/folders-suite.ts';
import { NodeDisk, RandomDiskFaults } from '../../src/disk/node-disk.ts';
import { SECTOR_BYTES } from '../../src/disk/sector-file.ts';
import { VirtualDisk } from '../../src/disk/virtual-disk.ts';
import { stream } from '../../src/random.ts';
import { NodeFiles } from '../../src/world/node-host.ts';

const latency = { minMs: 1, meanMs: 2 };

function newDisk(seed: number): { disk: VirtualDisk; faults: RandomDiskFaults } {
  const dice = stream(seed, 'disk');
  const faults = new RandomDiskFaults(dice, latency);
  return { disk: new VirtualDisk(dice, faults), faults };
}

/** Sectors, each filled with one number. */
const sectors = (...fills: number[]) =>
  Uint8Array.from({ length: fills.length * SECTOR_BYTES }, (_, i) => fills[i >> 9] as number);

/** The first byte of each sector, with `?` for garbage. */
const summary = (bytes: Uint8Array | null) =>
  bytes === null
    ? 'missing'
    : [...bytes.filter((_, i) => i % SECTOR_BYTES === 0)].map((b) => (b < 9 ? b : '?')).join('');

/** What a loss of power leaves of `folder/file` after a scene, over many seeds. */
function outcomes(scene: (disk: VirtualDisk, faults: RandomDiskFaults) => void): Set<string> {
  const seen = new Set<string>();
  for (let seed = 0; seed < 400; seed++) {
    const { disk, faults } = newDisk(seed);
    disk.isOrdered = false;
    disk.createFolder('folder');
    disk.syncDirectory('');
    disk.put('folder/file', sectors(1));
    scene(disk, faults);
    disk.restore(disk.crashImage(stream(seed, 'power'), false));
    seen.add(summary(disk.read('folder/file')));
  }
  return seen;
}

describe('the simulated folders', () => {
  let test: FoldersUnderTest;
  beforeEach(() => {
    const time = new VirtualTime();
    const disk = new NodeDisk({ dice: stream(1, 'other'), latency, after: () => undefined });
    const files = new NodeFiles({
      disk,
      dataDisk: disk,
      appendDisk: newDisk(1).disk,
      time: new VirtualProcess(time),
      saved: () => undefined,
    });
    const until = async (isTrue: () => boolean) =>
      expect(time.advanceUntil(isTrue, 60_000)).toBe(true);
    test = { host: { files }, directory: '/', until };
  });
  testFolders(() => test);
});

describe('a loss of power', () => {
  it('keeps any subset of the unsynced sectors, and any size from the synced one on', () => {
    const seen = outcomes((disk) => disk.write(disk.open('folder/file'), sectors(2, 3), 512));
    expect([...seen].sort().join(' ')).toBe('1 10 100 103 12 120 123 12? 1? 1?3 1??');
  });

  it('spares only the writes that had finished when a sync began', () => {
    const seen = outcomes((disk) => {
      const file = disk.open('folder/file');
      disk.write(file, sectors(2), 512);
      const point = file.syncPoint();
      disk.write(file, sectors(3), 1024);
      disk.sync(file, point);
    });
    expect([...seen].sort()).toEqual(['12', '120', '123', '12?']);
  });

  it('loses what a failed sync dropped, unless it was written again', () => {
    const afterFailedSync = (writesAgain: boolean) =>
      outcomes((disk, faults) => {
        const file = disk.open('folder/file');
        disk.write(file, sectors(2), 512);
        faults.isBroken = true;
        expect(() => disk.sync(file, file.syncPoint())).toThrow('EIO');
        faults.heal();
        expect(summary(file.content())).toBe('12');
        if (writesAgain) disk.write(file, sectors(2), 512);
        disk.sync(file, file.syncPoint());
      });
    expect([...afterFailedSync(false)].sort()).toEqual(['10', '12']);
    expect([...afterFailedSync(true)]).toEqual(['12']);
  });

  it('may undo a cut, a removal and a rename that were not synced', () => {
    const cut = outcomes((disk) => disk.cut(disk.open('folder/file'), 0));
    expect([...cut].sort()).toEqual(['', '1']);
    expect([...outcomes((disk) => disk.unlink('folder/file'))].sort()).toEqual(['1', 'missing']);
    const renamed = (isSynced: boolean) =>
      outcomes((disk) => {
        disk.put('other', sectors(2));
        disk.rename('other', 'folder/file');
        if (isSynced) disk.syncDirectory('folder');
      });
    expect([[...renamed(false)].sort(), [...renamed(true)]]).toEqual([['1', '2'], ['2']]);
  });
});

it('a full disk takes a part of a write, and then only overwrites', () => {
  const { disk } = newDisk(1);
  disk.capacityBytes = 700;
  const file = disk.open('file');
  expect(disk.write(file, sectors(1, 2), 0)).toBe(700);
  expect(() => disk.write(file, sectors(2), 700)).toThrow('ENOSPC');
  expect(disk.write(file, sectors(3), 0)).toBe(512);
});
