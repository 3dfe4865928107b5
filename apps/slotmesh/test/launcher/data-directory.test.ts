import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { DataDirectory } from '../../src/launcher/data-directory.ts';

const SHAPE = { primaries: 2, replicas: 0, port: 7000 };

/** The folder of a cluster whose launcher is gone. */
function leftFolder(): string {
  const path = testFolder();
  const directory = DataDirectory.open(path);
  directory.write(SHAPE);
  directory.makeFolder(7001);
  directory.close();
  return path;
}

test('a cluster is found again after a power cut has left an empty lock and a temporary file', () => {
  const path = leftFolder();
  writeFileSync(join(path, 'cluster.json.lock'), '');
  writeFileSync(join(path, `cluster.json.tmp-${process.pid}-0`), '');
  const directory = DataDirectory.open(path);
  expect(directory.read()).toEqual(SHAPE);
  directory.close();
  expect(readdirSync(path).sort()).toEqual(['cluster.json', 'node-7001']);
});

test('a reset that was interrupted is finished by the next start', () => {
  const path = leftFolder();
  renameSync(join(path, 'cluster.json'), join(path, 'cluster.json.reset'));
  const directory = DataDirectory.open(path);
  expect(directory.read()).toBeNull();
  expect(readdirSync(path)).toEqual(['cluster.json.lock']);
  directory.close();
});
