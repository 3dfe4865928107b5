// Runs docs/examples/rdb-to-json.mjs in a project of its own, with the built package.

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { linkPackages } from '../../../scripts/check/examples.ts';
import { root } from '../../../scripts/lib/run.mjs';
import { useFolder } from '../../../scripts/testing/lifetimes.ts';
import { RDB_FILE } from './support/vectors.ts';

const program = readFileSync(join(root, 'docs/examples/rdb-to-json.mjs'), 'utf8');
const cwd = useFolder();
const run = (file: string, input: Uint8Array | string = '') =>
  spawnSync(process.execPath, ['main.mjs', file], { cwd, input, encoding: 'utf8' });

beforeAll(() => {
  linkPackages(new Map([['@slotmesh/rdb', join(root, 'packages/rdb')]]), cwd);
  writeFileSync(join(cwd, 'main.mjs'), program);
  writeFileSync(join(cwd, 'dump.rdb'), RDB_FILE);
});

it('prints a file of redis-server as JSON lines, in at most 80 lines of code', () => {
  const { status, stdout } = run('dump.rdb');
  expect(status).toBe(0);
  const lines = stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const keys = Object.fromEntries(lines.map((line) => [line.key, line]));
  expect(keys).toMatchObject({
    's:text': { database: 0, type: 'string', value: 'hello', expiresAtMs: null },
    's:binary': { value: { base64: 'AP8NCoA=' } },
    'set:16': { value: ['-30000', '1', '2'] },
    'other-database': { database: 3, expiresAtMs: 4102444800456 },
  });
  expect(keys['h:small'].value).toContainEqual(['field', 'value']);
  expect(keys['z:small'].value).toContainEqual([expect.any(String), 'Infinity']);
  expect(program.split('\n').length).toBeLessThanOrEqual(80);
});

it('fails with one line for a file that is missing or cut off', () => {
  expect(run('none.rdb')).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^none.rdb: ENOENT.*\n$/),
  });
  expect(run('-', RDB_FILE.subarray(0, -1))).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^-: the file is incomplete .*\n$/),
  });
});
