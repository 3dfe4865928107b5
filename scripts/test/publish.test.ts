// What the check makes of packages that are not fit to be published. `npm run check` looks at ours.

import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { formatFinding } from '../check/finding.ts';
import { completeManifest } from '../check/manifests.ts';
import { packPackage } from '../check/pack.ts';
import { checkTarball, manifestProblems } from '../check/publish.ts';
import { testFolder } from '../testing/lifetimes.ts';

function manifest(changes: object): string {
  const own = { name: '@example/fit', version: '1.0.0', exports: { '.': '' } };
  return JSON.stringify({ ...completeManifest('packages/fit', own), ...changes });
}

/** A package that is fit, until a test changes some of its files (null removes one). */
async function check(changes: Record<string, string | null>): Promise<string[]> {
  const files: Record<string, string | null> = {
    'package.json': manifest({}),
    'README.md': '# fit\n',
    LICENSE: 'MIT\n',
    'dist/index.js': "export { a } from './a.js';\n",
    'dist/index.d.ts': "export { a } from './a.js';\n",
    'dist/a.js': 'export const a = 1;\n',
    'dist/a.d.ts': 'export declare const a = 1;\n',
    'dist/commonjs/package.json': '{ "type": "commonjs" }',
    'dist/commonjs/index.js': 'exports.a = 1;\n',
    'dist/commonjs/index.d.ts': 'export declare const a = 1;\n',
    ...changes,
  };
  const directory = testFolder();
  for (const [path, text] of Object.entries(files)) {
    if (text === null) continue;
    await mkdir(dirname(join(directory, path)), { recursive: true });
    await writeFile(join(directory, path), text);
  }
  const target = join(directory, 'tarballs');
  await packPackage(directory, target);
  const [name] = await readdir(target);
  const tarball = new Uint8Array(await readFile(join(target, name)));
  return (await checkTarball(tarball, 'fit')).map(formatFinding);
}

describe('checkTarball', () => {
  it('finds nothing in a package that is fit', async () => {
    expect(await check({})).toEqual([]);
  });

  it('catches files that are missing, and files that nobody needs', async () => {
    const findings = await check({ 'README.md': null, 'dist/.tsbuildinfo': '{}' });
    expect(findings).toContain('fit: the package lacks README.md');
    expect(findings.join()).toContain('holds dist/.tsbuildinfo');
  });

  it('catches dependencies that would be installed twice, and commands that npx cannot choose from', () => {
    const name = '@example/fit';
    const own = { '@example/other': '1.2.3', '@example/more': 'workspace:^' };
    expect(manifestProblems({ name, dependencies: own })).toHaveLength(2);
    expect(manifestProblems({ name, dependencies: { '@example/other': '^1.2.3' } })).toEqual([]);
    expect(manifestProblems({ name, bin: { one: 'bin/one', two: 'bin/two' } })).toHaveLength(1);
    expect(manifestProblems({ name, bin: { one: 'bin/one', two: 'bin/one' } })).toHaveLength(1);
    expect(manifestProblems({ name, bin: { one: 'bin/one', fit: 'bin/fit' } })).toEqual([]);
    expect(manifestProblems({ name, bin: { one: 'bin/one' } })).toEqual([]);
  });

  it('catches an entry whose file does not exist', async () => {
    const exports = { '.': './dist/index.js', './more': './dist/more.js' };
    expect((await check({ 'package.json': manifest({ exports }) })).join('\n')).toMatch(
      /publint: .*dist\/more\.js/,
    );
  });

  it('catches types that do not come first', async () => {
    const exports = { '.': { default: './dist/index.js', types: './dist/index.d.ts' } };
    expect((await check({ 'package.json': manifest({ exports }) })).join('\n')).toMatch(
      /publint: .*types.*first/,
    );
  });

  it('catches types that require does not find', async () => {
    const exports = {
      '.': {
        import: { types: './dist/index.d.ts', default: './dist/index.js' },
        require: './dist/a.cjs',
      },
    };
    const files = { 'package.json': manifest({ exports }), 'dist/a.cjs': 'exports.a = 1;\n' };
    expect((await check(files)).join('\n')).toMatch(/types: UntypedResolution/);
  });

  it('catches types that cannot be found or do not tell the truth', async () => {
    const missing = { 'dist/index.d.ts': "export { a } from './missing.js';\n" };
    expect((await check(missing)).join('\n')).toContain('types: InternalResolutionError');
    const commonjs = { 'package.json': manifest({ type: 'commonjs' }) };
    expect((await check(commonjs)).length).toBeGreaterThan(0);
  });
});

it('accepts commands that are one file only if npx takes the right one in either order', () => {
  const bin = { 'a-node': 'x', 'a-cluster': 'x' };
  expect(manifestProblems({ name: '@a/node', bin })).toHaveLength(1);
  expect(manifestProblems({ name: '@a/node', bin: { ...bin, 'a-a-node': 'x' } })).toEqual([]);
});
