import { type FileSystem, replaceFile } from '@slotmesh/io';
import { VirtualTime } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { NodeDisk, SOUND_DISK } from '../../src/disk/node-disk.ts';
import { replacing } from '../../src/disk/steps.ts';
import type { DiskErrorCode, DiskFailure, DiskOperation } from '../../src/disk/virtual-disk.ts';
import { VirtualDisk } from '../../src/disk/virtual-disk.ts';
import { stream } from '../../src/random.ts';
import { BAK, bytesOf, CONF, diskWith, NO_FAULTS, textIn, textOf } from './support/conf.ts';

/** A node's disk and the time that passes for it. */
class Bench {
  readonly time = new VirtualTime();
  readonly disk: NodeDisk;
  readonly log: string[] = [];

  constructor(seed = 1, latency = { minMs: 1, meanMs: 3 }) {
    const after = (delayMs: number, run: () => void) => this.time.after(delayMs, run);
    this.disk = new NodeDisk({ dice: stream(seed, 'disk'), latency, after });
  }

  replace(text: string): void {
    this.disk.replace(CONF, bytesOf(text), (failure) => {
      this.log.push(failure === null ? `saved ${text}` : `${failure.step} ${failure.code}`);
    });
  }

  /** Lets everything happen that is due up to `untilMs`. */
  run(untilMs = Number.POSITIVE_INFINITY): this {
    while (this.time.nextMs < Number.POSITIVE_INFINITY && this.time.nextMs <= untilMs) {
      this.time.step();
    }
    return this;
  }

  read(): string | null {
    const bytes = this.disk.read(CONF);
    return bytes === null ? null : textOf(bytes);
  }
}

describe('NodeDisk', () => {
  it('replaces a file, keeps the one before, and takes its time', () => {
    const bench = new Bench();
    bench.replace('one');
    expect(bench.log).toEqual([]);
    bench.run();
    bench.replace('two');
    bench.run();
    expect(bench.log).toEqual(['saved one', 'saved two']);
    expect(bench.time.nowMs).toBeGreaterThanOrEqual(4);
    expect([...bench.disk.files.image().keys()].sort()).toEqual([CONF, BAK]);
    expect(textIn(bench.disk.files.image(), BAK)).toBe('one');
    expect(bench.read()).toBe('two');
  });

  it('is done at once where nothing takes time', () => {
    const bench = new Bench(1, { minMs: 0, meanMs: 0 });
    bench.replace('one');
    expect(bench.log).toEqual(['saved one']);
  });

  it('stops where it is when the process ends, and the next one finds no leftover', () => {
    const bench = new Bench();
    const leftovers = () => [...bench.disk.files.image().keys()].some((name) => /tmp/.test(name));
    bench.replace('one');
    bench.run();
    bench.replace('two');
    bench.disk.processEnded();
    bench.run();
    expect(bench.log).toEqual(['saved one']);
    expect(leftovers()).toBe(true);
    expect(bench.read()).toBe('one');
    expect(leftovers()).toBe(false);
    bench.replace('three');
    bench.run();
    expect(bench.read()).toBe('three');
  });

  it('has the old or the new content after a power failure at any moment, the new one once it said so', () => {
    const found = new Set<string | null>();
    for (let seed = 0; seed < 300; seed++) {
      const bench = new Bench(seed);
      bench.replace('one');
      bench.run();
      bench.replace('two');
      bench.run(bench.time.nowMs + (seed % 12));
      const isSaved = bench.log.includes('saved two');
      bench.disk.powerLost(stream(seed, 'crash'));
      bench.run();
      const text = bench.read();
      if (isSaved) expect(text).toBe('two');
      found.add(`${isSaved} ${text}`);
    }
    expect([...found].sort()).toEqual(['false one', 'false two', 'true two']);
  });

  it('fails for good on a full disk, on a read-only one and on a broken one, until it heals', () => {
    const bench = new Bench();
    bench.replace('one');
    bench.run();
    bench.disk.fill(2);
    bench.replace('two');
    bench.run();
    bench.disk.heal();
    bench.disk.faults.isReadOnly = true;
    bench.replace('three');
    bench.run();
    bench.disk.heal();
    bench.disk.faults.isBroken = true;
    bench.replace('four');
    bench.run();
    expect(bench.read()).toBe('one');
    bench.disk.heal();
    bench.replace('five');
    bench.run();
    expect(bench.log).toEqual([
      'saved one',
      'write ENOSPC',
      'create EROFS',
      'create EIO',
      'saved five',
    ]);
    expect(bench.read()).toBe('five');
  });

  it('strikes every kind of fault that it is told to', () => {
    const steps = new Set<string>();
    for (let seed = 0; seed < 60; seed++) {
      const bench = new Bench(seed);
      bench.disk.faults.options = {
        ...SOUND_DISK,
        syncErrorChance: 0.1,
        syncLostChance: 0.1,
        ioErrorChance: 0.05,
        stickyChance: 0.5,
        shortWriteChance: 0.5,
        interruptedChance: 0.2,
        stallChance: 0.2,
        stallMsMax: 10_000,
      };
      bench.replace('some text');
      bench.run();
      for (const line of bench.log) steps.add(line);
      expect(bench.log).toHaveLength(1);
    }
    expect(steps).toContain('sync EIO');
    expect(steps).toContain('syncDirectory EIO');
    expect(steps).toContain('saved some text');
  });

  it('repeats itself from its seed', () => {
    const story = (seed: number) => {
      const bench = new Bench(seed);
      bench.disk.faults.options = { ...SOUND_DISK, syncErrorChance: 0.2, shortWriteChance: 0.5 };
      for (let i = 0; i < 10; i++) {
        bench.replace(`text ${i}`);
        bench.run();
      }
      return `${bench.time.nowMs} ${bench.log.join()}`;
    };
    expect(story(7)).toBe(story(7));
    expect(story(7)).not.toBe(story(8));
  });

  it('loses a file that an operator takes away', () => {
    const bench = new Bench();
    bench.replace('one');
    bench.run();
    bench.disk.files.put(CONF, null);
    expect(bench.read()).toBeNull();
  });
});

describe('the steps of a replacement', () => {
  const request = { path: CONF, bytes: bytesOf('new'), temporary: 't', previous: BAK };
  const texts = (disk: VirtualDisk) =>
    [...disk.image().keys()].map((name) => `${name}=${textIn(disk.image(), name)}`).sort();

  it.each([{}, { [CONF]: 'old' }, { [CONF]: 'old', [BAK]: 'older' }])(
    'are those of the node itself, on %o',
    async (files: Record<string, string>) => {
      const choices = stream(1, 'disk');
      const ours = new VirtualDisk(choices, NO_FAULTS, diskWith(files));
      const steps = [...replacing(ours, request)];

      const theirs = new VirtualDisk(choices, NO_FAULTS, diskWith(files));
      const asked: DiskOperation[] = [];
      await replaceFile(CONF, bytesOf('new'), {
        fileSystem: recorded(theirs, asked),
        previousPath: BAK,
      });
      expect(steps).toEqual(asked);
      expect(texts(ours)).toEqual(texts(theirs));
    },
  );

  it.each(['EIO', 'ENOSPC', 'EROFS'] as const)(
    'may each fail with %s: the old content or the new one is there, and no temporary file',
    (code: DiskErrorCode) => {
      const steps: string[] = [];
      for (let n = 0; ; n++) {
        let count = 0;
        const faults = { ...NO_FAULTS, outcome: () => (count++ === n ? code : 'ok') };
        const disk = new VirtualDisk(stream(n, 'disk'), faults, diskWith({ [CONF]: 'old' }));
        let failure: DiskFailure | null = null;
        try {
          for (const _ of replacing(disk, request));
        } catch (error) {
          failure = error as DiskFailure;
        }
        const text = textIn(disk.image(), CONF);
        if (failure === null) {
          expect(text).toBe('new');
          break;
        }
        steps.push(failure.step);
        expect(failure.code).toBe(code);
        expect(disk.image().has('t')).toBe(false);
        expect(text).toBe(failure.step === 'syncDirectory' ? 'new' : 'old');
      }
      expect(steps).toEqual([
        'create',
        'write',
        'sync',
        'close',
        'link',
        'rename',
        'syncDirectory',
      ]);
    },
  );
});

/** A virtual disk behind the interface of the node's own writer. */
function recorded(disk: VirtualDisk, asked: DiskOperation[]): FileSystem {
  const ask = <T>(operation: DiskOperation, run: () => T): T => {
    asked.push(operation);
    return run();
  };
  return {
    create: (path) =>
      ask('create', () => {
        disk.create(path);
        return {
          write: (bytes) => ask('write', () => disk.write(path, bytes)),
          sync: () => ask('sync', () => disk.sync(path)),
          close: () => ask('close', () => disk.close(path)),
        };
      }),
    rename: (from, to) => ask('rename', () => disk.rename(from, to)),
    link: (from, to) => ask('link', () => disk.link(from, to)),
    unlink: (path) => ask('unlink', () => disk.unlink(path)),
    syncDirectory: () => ask('syncDirectory', () => disk.syncDirectory()),
  };
}
