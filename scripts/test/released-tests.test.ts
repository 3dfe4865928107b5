// The last release's own quick tests of public names, against today's built packages. A change cannot hide a break by editing or
// deleting a test. A test that this checkout has unchanged runs in its own tier, and here only with SLOTMESH_RELEASED_TESTS=all.

import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { linkPackages } from '../check/examples.ts';
import { readManifests } from '../check/released/entries.ts';
import { PublicTests } from '../check/released/public-tests.ts';
import { capture, root } from '../lib/run.mjs';
import { describeIfInstalled } from '../testing/installed.ts';
import { testFolder } from '../testing/lifetimes.ts';
import { extractRelease, hasRelease, LAST_RELEASE } from '../testing/released-server.ts';
import { WORKER_FLAGS } from '../testing/worker-flags.ts';

const TIMEOUT_MS = 1_800_000;
/** Always runs, so that the mechanism is tested right after a release too. */
const ALWAYS = 'packages/crc16-slots/test/key-slot.test.ts';

/** The release's settings, without the aliases and the loader that lead to its sources. */
const CONFIG = `import released from './vitest.config.ts';
const { test } = released.test.projects.find(({ test }) => test.name === 'quick');
const server = { deps: { external: [/\\/dist\\//] } };
const execArgv = ${JSON.stringify(WORKER_FLAGS)};
export default { test: { ...test, server, execArgv, cache: false, maxWorkers: 1, silent: 'passed-only' } };`;

/** Gives a copy of the release today's builds, programs and libraries. */
function linkToday(checkout: string): void {
  const today = new Map(readManifests(root).map(({ name, folder }) => [name, folder]));
  linkPackages(today, dirname(checkout));
  symlinkSync(join(root, 'node_modules'), join(checkout, 'node_modules'));
  for (const { name, folder } of readManifests(checkout)) {
    for (const part of ['package.json', 'bin', 'dist', 'node_modules']) {
      rmSync(join(folder, part), { recursive: true, force: true });
      symlinkSync(join(today.get(name)!, part), join(folder, part));
    }
  }
  writeFileSync(join(checkout, 'scripts/lib/register-ts.mjs'), '');
  writeFileSync(join(checkout, 'today.config.mjs'), CONFIG);
}

/** The packages in which a data file of the release's tests has changed. No import shows which test reads it. */
function withChangedData(): string[] {
  const diff = ['diff', '--name-only', '--no-renames', '--diff-filter=MD', LAST_RELEASE];
  const paths = [':(glob)*/*/test/**', ':!*.ts', ':!*.md'];
  const files = execFileSync('git', [...diff, '--', ...paths], { cwd: root, encoding: 'utf8' });
  return files.match(/^\w+\/[\w-]+\//gm) ?? [];
}

async function runReleasedTests(): Promise<void> {
  const cwd = join(testFolder(), 'release');
  mkdirSync(cwd);
  // With the compiler's settings, a test that builds would write into today's `dist` folders.
  extractRelease(LAST_RELEASE, cwd, ['.', ':!*tsconfig.json']);
  const [released, today] = [new PublicTests(cwd), new PublicTests(root)];
  released.replaceSources();
  linkToday(cwd);
  const vitest = (...args: string[]) => {
    const command = [join(root, 'node_modules/vitest/vitest.mjs'), '--config=today.config.mjs'];
    const env = { ...process.env, NO_COLOR: '1', SLOTMESH_TEST_MEDIUM: 'quick' };
    return capture('vitest', process.execPath, [...command, ...args], { cwd, env });
  };
  const listed: { file: string }[] = JSON.parse(await vitest('list', '--filesOnly', '--json'));
  const tests = listed
    .map(({ file }) => relative(cwd, file))
    .filter((test) => !test.startsWith('scripts/') && released.contentOf(test) !== null);
  expect(tests.length).toBeGreaterThan(150);
  const forced = [ALWAYS, ...withChangedData()];
  const chosen = tests.filter(
    (test) =>
      process.env.SLOTMESH_RELEASED_TESTS === 'all' ||
      forced.some((path) => test.startsWith(path)) ||
      released.contentOf(test) !== today.contentOf(test),
  );
  const output = await vitest('run', '--reporter=minimal', ...chosen);
  expect(output).toMatch(new RegExp(`Test Files .*passed.*\\(${chosen.length}\\)`));
}

describeIfInstalled(
  `the commit ${LAST_RELEASE}`,
  hasRelease(LAST_RELEASE),
  'the last release',
  () => it("passes its tests of public names with today's packages", runReleasedTests, TIMEOUT_MS),
  'by a clone with the whole history',
);

it('tells a changed test from one whose source has moved', () => {
  const contentOf = ({ file = 'a', exported = 'a', name = 'open', helper = 'check(1);' }) => {
    const checkout = testFolder();
    const files = {
      'package.json': '{ "name": "p", "exports": { ".": { "types": "./dist/index.d.ts" } } }',
      'src/index.ts': `export { open } from './${exported}.ts';`,
      'test/helper.ts': `import { ${name}, type Hidden } from '../src/${file}.ts'; ${helper}`,
      'test/p.test.ts': "import './helper.ts';",
    };
    for (const [name, text] of Object.entries(files)) {
      const path = join(checkout, 'packages/p', name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    return new PublicTests(checkout).contentOf('packages/p/test/p.test.ts');
  };
  expect(contentOf({})).toContain('check(1)');
  expect(contentOf({ file: 'b', exported: 'b' })).toBe(contentOf({}));
  expect(contentOf({ helper: 'check(2);' })).not.toBe(contentOf({}));
  expect(contentOf({ name: 'hidden' })).toBeNull();
  expect(contentOf({ exported: 'deprecated/adapter' })).toBeNull();
});
