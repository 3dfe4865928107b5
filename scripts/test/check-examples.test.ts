import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { firstTsBlock, linkPackages, PROJECTS, toolsOf, writeExamples } from '../check/examples.ts';
import { testFolder } from '../testing/lifetimes.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

it('takes the first block that is ts, whatever else is fenced before it', () => {
  const text =
    '# a\n\n````md\n```ts\nno\n```\n````\n\n```sh\nls\n```\n\n```ts\nyes\n```\n\n```ts\nno\n```\n';
  expect(firstTsBlock(text)).toBe('yes\n');
  expect(firstTsBlock('```js\nx\n```\n')).toBeNull();
  expect(firstTsBlock('```ts\nx\n')).toBeNull();
});

it('lets the compiler judge each example on its own', async () => {
  const directory = testFolder();
  const right = [
    "import assert from 'node:assert/strict';",
    "import { keySlot } from '@slotmesh/crc16-slots';",
    "const slot: number = keySlot('a');",
    'assert.equal(slot, 15495);',
  ].join('\n');
  const wrong = 'const slot: number = await Promise.resolve("a");';
  const readme = (example: string): string => `\`\`\`ts\n${example}\n\`\`\`\n`;
  const readmes = new Map([
    ['@example/right', readme(right)],
    ['@example/wrong', readme(wrong)],
  ]);
  expect(writeExamples(readmes, directory)).toEqual(['right', 'wrong']);
  const slots = join(root, 'packages/crc16-slots');
  linkPackages(new Map([...toolsOf(root), ['@slotmesh/crc16-slots', slots]]), directory);
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  for (const project of Object.keys(PROJECTS)) {
    const args = [tsc, '--noEmit', '-p', join(directory, project), '--pretty', 'false'];
    const { stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    expect(stdout).toMatch(/wrong\.ts\(\d,7\): error TS2322/);
    expect(stdout).not.toContain('right.ts');
  }
});
