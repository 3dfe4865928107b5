import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { flipBit } from '../../src/disk/sector-file.ts';
import { DiskFailure, VirtualDisk } from '../../src/disk/virtual-disk.ts';
import { stream } from '../../src/random.ts';
import { bytesOf, diskWith, failing, NO_FAULTS, textIn } from './support/conf.ts';
import { everyOutcome } from './support/every-outcome.ts';

function newDisk(files: Record<string, string> = {}): VirtualDisk {
  return new VirtualDisk(stream(1, 'disk'), NO_FAULTS, diskWith(files));
}

/** Everything that may be found under a name after a crash now. */
function possible(disk: VirtualDisk, name: string, losesNames = false): Set<string | null> {
  return new Set(everyOutcome((choices) => textIn(disk.crashImage(choices, losesNames), name)));
}

function codeOf(act: () => unknown): string {
  try {
    act();
  } catch (error) {
    if (error instanceof DiskFailure) return error.message;
    throw error;
  }
  return 'ok';
}

describe('VirtualDisk', () => {
  it('shows at once what is written, and keeps for certain what is synced', () => {
    const disk = newDisk();
    disk.create('a');
    expect(disk.write('a', bytesOf('hello'))).toBe(5);
    expect(textIn(disk.image(), 'a')).toBe('hello');
    expect([...possible(disk, 'a')]).toEqual(expect.arrayContaining([null, '', 'hel', 'hello']));
    disk.sync('a');
    expect(possible(disk, 'a')).toEqual(new Set([null, 'hello']));
    disk.syncDirectory();
    expect(possible(disk, 'a')).toEqual(new Set(['hello']));
  });

  it('writes behind what was written, and reads a lost write as zeros', () => {
    const disk = newDisk({ a: 'ab' });
    const rest = 'c'.repeat(510);
    disk.write('a', bytesOf(rest));
    disk.write('a', bytesOf('ef'));
    expect(textIn(disk.image(), 'a')).toBe(`ab${rest}ef`);
    expect(possible(disk, 'a')).toContain(`ab${'\0'.repeat(510)}ef`);
    disk.sync('a');
    expect(possible(disk, 'a')).toEqual(new Set([`ab${rest}ef`]));
  });

  it('tears the last write at any byte, in any sectors, and with a tail of zeros', () => {
    const disk = newDisk();
    disk.create('a');
    disk.syncDirectory();
    const text = ['x'.repeat(512), 'y'.repeat(512), 'z'].join('');
    disk.write('a', bytesOf(text));
    const found = possible(disk, 'a');
    for (const length of [0, 1, 511, 512, 1000, 1024]) {
      expect(found).toContain(text.slice(0, length));
      expect(found).toContain(text.slice(0, length).padEnd(text.length, '\0'));
    }
    expect(found).toContain(`${'\0'.repeat(512)}${'y'.repeat(512)}\0`);
  });

  it('renames in one piece where the file system has a journal, and loses names where it has not', () => {
    const disk = newDisk({ a: 'old', b: 'new' });
    disk.rename('b', 'a');
    const names = (losesNames: boolean) => {
      const outcomes = everyOutcome((choices) => {
        const image = disk.crashImage(choices, losesNames);
        return `${textIn(image, 'a')} ${textIn(image, 'b')}`;
      });
      return new Set(outcomes);
    };
    expect(names(false)).toEqual(new Set(['old new', 'new null']));
    expect(names(true)).toEqual(
      new Set(['old new', 'old null', 'null new', 'null null', 'new new', 'new null']),
    );
  });

  it('keeps a file under two names as one', () => {
    const disk = newDisk({ a: 'one' });
    disk.link('a', 'b');
    disk.write('a', bytesOf(' two'));
    expect(textIn(disk.image(), 'b')).toBe('one two');
    disk.unlink('a');
    expect([...disk.image().keys()]).toEqual(['b']);
    expect(disk.usedBytes).toBe(7);
  });

  it('refuses what a file system refuses', () => {
    const disk = newDisk({ a: '1', b: '2' });
    expect(codeOf(() => disk.create('a'))).toBe('create a: EEXIST');
    expect(codeOf(() => disk.link('a', 'b'))).toBe('link b: EEXIST');
    expect(codeOf(() => disk.rename('c', 'a'))).toBe('rename c: ENOENT');
    expect(codeOf(() => disk.unlink('c'))).toBe('unlink c: ENOENT');
    expect(codeOf(() => disk.write('c', bytesOf('3')))).toBe('write c: ENOENT');
  });

  it('takes what fits, and then nothing', () => {
    const disk = newDisk({ a: '12345' });
    disk.capacityBytes = 8;
    disk.create('b');
    expect(disk.write('b', bytesOf('abcdef'))).toBe(3);
    expect(codeOf(() => disk.write('b', bytesOf('def')))).toBe('write b: ENOSPC');
    disk.unlink('a');
    expect(disk.write('b', bytesOf('def'))).toBe(3);
    expect(textIn(disk.image(), 'b')).toBe('abcdef');
  });

  it('writes a part of what it is given where a write is short', () => {
    const disk = newDisk();
    disk.faults = failing('short', 'write');
    disk.create('a');
    const count = disk.write('a', bytesOf('a longer text'));
    expect(count).toBeGreaterThan(0);
    expect(textIn(disk.image(), 'a')).toBe('a longer text'.slice(0, count));
    expect(count).toBeLessThan(13);
  });

  it('believes a sync that says it worked, and loses the data all the same', () => {
    const disk = newDisk();
    disk.create('a');
    disk.write('a', bytesOf('data'));
    disk.faults = failing('lost', 'sync');
    disk.sync('a');
    disk.syncDirectory();
    expect([...possible(disk, 'a')]).toEqual(expect.arrayContaining(['', 'data']));
  });

  it('has nothing to write any more after a failed sync: the next one succeeds and saves nothing', () => {
    const found = new Set<string | null>();
    for (let seed = 0; seed < 20; seed++) {
      const disk = new VirtualDisk(stream(seed, 'disk'), NO_FAULTS);
      disk.create('a');
      disk.syncDirectory();
      disk.write('a', bytesOf('data'));
      disk.faults = failing('EIO', 'sync');
      expect(codeOf(() => disk.sync('a'))).toBe('sync a: EIO');
      disk.faults = NO_FAULTS;
      disk.sync('a');
      expect(textIn(disk.image(), 'a')).toBe('data');
      const left = possible(disk, 'a');
      expect(left.size).toBe(1);
      for (const text of left) found.add(text);
    }
    expect(found).toEqual(new Set(['\0\0\0\0', 'data']));
  });

  it('leaves after a crash, at random, only what the exhaustive search finds too', () => {
    const step = fc.constantFrom('create', 'write', 'sync', 'rename', 'unlink', 'syncDirectory');
    fc.assert(
      fc.property(fc.array(step, { maxLength: 6 }), fc.nat(), (steps, seed) => {
        const disk = newDisk({ a: 'first' });
        for (const [i, name] of steps.entries()) {
          const [first, ...others] = disk.image().keys();
          if (name === 'create') disk.create(`t${i}`);
          if (name === 'write') disk.write(first, bytesOf('wxyz'.slice(0, (i % 3) + 1)));
          if (name === 'sync') disk.sync(first);
          if (name === 'rename') disk.rename(first, 'a');
          if (name === 'unlink' && others.length > 0) disk.unlink(first);
          if (name === 'syncDirectory') disk.syncDirectory();
        }
        const line = (image: ReturnType<typeof disk.image>) =>
          [...image.keys()]
            .sort()
            .map((name) => `${name}=${textIn(image, name)}`)
            .join(' ');
        const all = new Set(everyOutcome((choices) => line(disk.crashImage(choices, true))));
        disk.restore(disk.crashImage(stream(seed, 'crash'), true));
        expect(all).toContain(line(disk.image()));
        // Whatever is left is left for good.
        expect(possible(disk, 'a', true).size).toBe(1);
      }),
      { numRuns: 200 },
    );
  });

  it('takes files from outside, and forgets what was not synced', () => {
    const disk = newDisk({ a: '1', b: '2' });
    disk.write('a', bytesOf('x'));
    disk.put('a', null);
    disk.put('c', bytesOf('3'));
    expect(possible(disk, 'a')).toEqual(new Set([null]));
    expect(possible(disk, 'c')).toEqual(new Set(['3']));
  });
});

it('one bit is inverted, and the original stays', () => {
  const bytes = Uint8Array.of(0, 0xff);
  expect([...flipBit(bytes, 0), ...flipBit(bytes, 15)]).toEqual([1, 0xff, 0, 0x7f]);
  expect([...bytes]).toEqual([0, 0xff]);
});
