import { describe, expect, it } from 'vitest';
import { affectedMutants, affectedTests } from '../affected/selection.ts';
import { needsBuild, withinPackage } from '../lib/test-scope.mjs';

describe('npm test', () => {
  it.each([
    ['packages/failover', false],
    ['--long ./packages/failover -t vote', false],
    ['packages/rdb/test/lzf', false],
    ['packages/rdb', true],
    ['packages/simulator/test/cli', true],
    ['packages/failover apps/node', true],
    ['failover', true],
    ['--all', true],
  ])('%s builds: %s', (line, builds) => {
    expect(needsBuild(line.split(' '))).toBe(builds);
  });

  it('stays within the package in which it is run', () => {
    const within = (...args: string[]) => withinPackage('packages/glob', args).join(' ');
    expect(within()).toBe('packages/glob/');
    expect(within('--long')).toBe('--long packages/glob/');
    expect(within('-t', 'star')).toBe('packages/glob/ -t star');
    expect(within('./test/glob', '-t', 'star')).toBe('packages/glob/test/glob.test.ts -t star');
    expect(within('glob', '-t', 'glob')).toBe('packages/glob/test/glob.test.ts -t glob');
    expect(() => within('vote')).toThrow("no test file of packages/glob matches 'vote'");
  });
});

describe('a change', () => {
  const files: Record<string, string> = {
    'packages/a/package.json': '{ "name": "@slotmesh/a" }',
    'packages/b/package.json': '{ "name": "@slotmesh/b", "dependencies": { "@slotmesh/a": "" } }',
    'packages/c/package.json': '{ "name": "@slotmesh/c" }',
    'packages/a/test/a.test.ts': '// See docs/a.md.',
    'packages/b/test/b.test.ts': "import '../../c/test/helper.ts';",
    'packages/c/test/c.test.ts': "import './helper.ts';",
    'packages/c/test/helper.ts': "import { b } from '@slotmesh/b';",
    'packages/c/test/manual.test.ts': "read('docs/c.md');",
    'scripts/test/pack.test.ts': '',
    'packages/simulator/mutants/table.ts': "name: 'y'",
  };
  const checkout = {
    packages: ['packages/a', 'packages/b', 'packages/c'],
    read: (path: string) => files[path] ?? '',
  };
  const tests = Object.keys(files).filter((path) => path.endsWith('.test.ts'));
  const mutants = ['x', 'y'].map((name) => ({
    name,
    source: '',
    breaks: '',
    script: name,
    edits: [{ file: `a/src/${name}.ts`, find: '', replace: '' }],
  }));

  it.each([
    ['packages/a/src/x.ts', 'a b c pack', 'x'],
    ['packages/b/src/x.ts', 'b c pack', ''],
    ['packages/c/test/c.test.ts', 'c', ''],
    ['packages/c/test/helper.ts', 'b c manual', ''],
    ['packages/a/test/dump.rdb', 'a', ''],
    ['docs/c.md', 'manual', ''],
    ['pnpm-lock.yaml', 'a b c manual pack', ''],
    ['.changeset/new.md', '', ''],
    ['packages/simulator/scripts/x.txt', '', 'x'],
    ['packages/simulator/mutants/table.ts', '', 'y'],
    ['packages/simulator/src/check.ts', '', 'x y'],
  ])('of %s affects the tests "%s" and the mutants "%s"', (path, testNames, mutantNames) => {
    const chosen = affectedTests(tests, [path], checkout).join(' ');
    expect(chosen.replace(/\S*\/|\.test\.ts/g, '')).toBe(testNames);
    const names = affectedMutants(mutants, [path], checkout).map(({ name }) => name);
    expect(names.join(' ')).toBe(mutantNames);
  });
});
