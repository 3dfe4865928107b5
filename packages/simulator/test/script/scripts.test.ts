// Runs the scripts of packages/simulator/scripts. With SLOTMESH_REWRITE=1 their expected transcripts are replaced by the actual
// ones. Read the difference.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../src/script/script.ts';
import { useBundle } from '../support/bundled.ts';

const { index } = await useBundle();
const { describeDifferences, runScript }: typeof import('../../src/index.ts') = await import(
  index.href
);

const folder = fileURLToPath(new URL('../../scripts/', import.meta.url));
const names = readdirSync(folder).filter((name) => name.endsWith('.txt'));
const isRewriting = process.env.SLOTMESH_REWRITE === '1';

describe('scripts', () => {
  test.each(names)('%s', (name) => {
    const path = folder + name;
    const script = readFileSync(path, 'utf8');
    const { text, differences } = runScript(script);
    if (isRewriting) {
      if (text !== script) writeFileSync(path, text);
      return;
    }
    if (differences.length > 0) expect.fail(`${name}, ${describeDifferences(differences)}`);
    // Blank lines and the like must be as the runner writes them.
    expect(text).toBe(script);
  });

  test('each script begins with its story', () => {
    const hasStory = (name: string) => readFileSync(folder + name, 'utf8').startsWith('# ');
    expect(names.filter((name) => !hasStory(name))).toEqual([]);
  });

  test('a script has the same transcript twice', () => {
    const script = readFileSync(`${folder}failure.txt`, 'utf8');
    expect(runScript(script)).toEqual(runScript(script));
  });

  test('every command is used by some script', () => {
    const lines = names.flatMap((name) => readFileSync(folder + name, 'utf8').split('\n'));
    const used = new Set(lines.map((line) => line.split(' ')[0]));
    expect(Object.keys(COMMANDS).filter((name) => !used.has(name))).toEqual([]);
  });
});
