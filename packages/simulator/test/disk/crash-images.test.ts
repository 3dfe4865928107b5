// nodes.conf through every power failure: old, new, or a clean refusal (safety.md D1).

import { describe, expect, it } from 'vitest';
import { replacing } from '../../src/disk/steps.ts';
import type { DiskFaults } from '../../src/disk/virtual-disk.ts';
import {
  BAK,
  bytesOf,
  CONF,
  confText,
  diskWith,
  failing,
  NO_FAULTS,
  type Verdict,
  verdict,
} from './support/conf.ts';
import { crashImages, type DiskProcedure } from './support/crash-images.ts';

const OLDER = confText(2, 5);
const OLD = confText(2, 6);
const NEW = confText(3, 7);

const replace: DiskProcedure = (disk) =>
  replacing(disk, { path: CONF, bytes: bytesOf(NEW), temporary: `${CONF}.tmp-0`, previous: BAK });

interface Search {
  readonly start?: Record<string, string>;
  readonly losesNames?: boolean;
  readonly faults?: DiskFaults;
  readonly file?: string;
}

/** How often each verdict was found, by the step of the procedure. */
function search(procedure: DiskProcedure, options: Search): Map<number, Map<Verdict, number>> {
  const { start = { [CONF]: OLD, [BAK]: OLDER }, file = CONF } = options;
  const { losesNames = false, faults = NO_FAULTS } = options;
  const found = new Map<number, Map<Verdict, number>>();
  const [old, fresh] = file === CONF ? [OLD, NEW] : [OLDER, OLD];
  const all = crashImages(procedure, { start: diskWith(start), losesNames, file, faults });
  for (const { step, image } of all) {
    const counts = found.get(step) ?? new Map<Verdict, number>();
    found.set(step, counts);
    const result = verdict(image, old, fresh, file);
    counts.set(result, (counts.get(result) ?? 0) + 1);
  }
  return found;
}

function verdicts(found: Map<number, Map<Verdict, number>>): Verdict[] {
  return [...new Set([...found.values()].flatMap((counts) => [...counts.keys()]))].sort();
}

/** Every sync says that it worked and does nothing. */
const LYING_DRIVE = failing('lost', 'sync', 'syncDirectory');

describe('the crash images of a nodes.conf that is replaced', () => {
  it('hold the old table or the new one, at every step', () => {
    const found = search(replace, {});
    expect(verdicts(found)).toEqual(['new', 'old']);
    // Before the rename nobody finds the new one; once the directory is synced, nobody the old one.
    const bySteps = [...found.values()].map((counts) => [...counts.keys()].sort().join());
    expect(bySteps.indexOf('new,old')).toBe(7);
    expect(bySteps.at(-1)).toBe('new');
  });

  it('hold the first table or nothing where there was none', () => {
    const found = search(replace, { start: {} });
    expect(verdicts(found)).toEqual(['absent', 'new']);
    expect([...(found.get(found.size - 1) as Map<Verdict, number>).keys()]).toEqual(['new']);
  });

  it('keep a copy that is whole, or none', () => {
    expect(verdicts(search(replace, { file: BAK }))).toEqual(['absent', 'new', 'old']);
  });

  it('are refused and never misread on a drive that lies, torn at every byte', () => {
    const found = search(replace, { faults: LYING_DRIVE });
    expect(verdicts(found)).toEqual(['new', 'old', 'refused']);
    const last = found.get(found.size - 1) as Map<Verdict, number>;
    expect(last.get('refused')).toBeGreaterThan(NEW.length);
  });

  it('may be missing, but are never mixed, on a file system that loses names', () => {
    expect(verdicts(search(replace, { losesNames: true }))).toEqual(['absent', 'new', 'old']);
  });
});

describe('the search finds what other ways to write would do', () => {
  it('a rename without a sync leaves a file that is torn or empty', () => {
    const found = search(function* (disk) {
      yield 'create';
      disk.create('t');
      yield 'write';
      disk.write('t', bytesOf(NEW));
      yield 'rename';
      disk.rename('t', CONF);
      yield 'syncDirectory';
      disk.syncDirectory();
    }, {});
    expect(verdicts(found)).toEqual(['new', 'old', 'refused']);
  });
});
