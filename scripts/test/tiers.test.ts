import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { capture, root } from '../lib/run.mjs';
import { runsFor, withTier } from '../lib/tier.mjs';

describe('the tiers', () => {
  it('have every test file exactly once', async () => {
    const vitest = join(root, 'node_modules/vitest/vitest.mjs');
    const [listed, tracked] = await Promise.all([
      capture('vitest', process.execPath, [vitest, 'list', '--filesOnly', '--json']),
      capture('git', 'git', ['ls-files', '-co', '--exclude-standard', '*.test.ts']),
    ]);
    const files: { file: string; projectName: string }[] = JSON.parse(listed);
    const expected = tracked.split('\n').filter((file) => file && existsSync(join(root, file)));
    expect(files.map(({ file }) => relative(root, file)).sort()).toEqual(expected.sort());
    const tierOf = (path: string) => files.find(({ file }) => file.endsWith(path))?.projectName;
    expect(tierOf('/mutants.test.ts')).toBe('long');
    expect(tierOf('/trials.test.ts')).toBe('failover');
    expect(tierOf('/differential.test.ts')).toBe('quick');
  });

  it('run the failover tests beside the others, unless there are more arguments', () => {
    const projectsOf = (...args) =>
      runsFor(args).map((run) => String(run.join(' ').match(/(?<=--project=)\w+/g)));
    expect(projectsOf()).toEqual(['quick']);
    expect(projectsOf('--long')).toEqual(['long', 'failover']);
    expect(projectsOf('--all')).toEqual(['long', 'failover,quick']);
    expect(projectsOf('--long', 'seeds')).toEqual(['long,failover']);
  });

  it.each([[[]], [['-t', 'a name']], [['--maxWorkers', '1']]])('%j runs the quick one', (args) => {
    expect(withTier(args)).toEqual(['--project=quick', ...args]);
  });

  it.each([[['packages/resp']], [['-t', 'a name', 'seeds']], [['--project=long']]])(
    '%j chooses for itself',
    (args) => expect(withTier(args)).toEqual(args),
  );
});
