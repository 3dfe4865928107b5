import { expect, test } from 'vitest';
import { formatFinding } from '../check/finding.ts';
import { checkMarkdown } from '../check/markdown.ts';

function findingsOf(page: string): string[] {
  const pages = new Map([
    ['docs/page.md', page],
    ['packages/low/README.md', '# low\n## The `nodes.conf` file\n```sh\n# a comment\n```\n'],
  ]);
  const paths = new Set([...pages.keys(), 'packages/low', 'packages/low/src/engine/gate.ts']);
  return checkMarkdown({ paths, pages }).map(formatFinding);
}

test.each([
  '[a](../packages/low/README.md) [b](../packages/low/) [c](https://example.org/x#y)',
  '[a](../packages/low#the-nodesconf-file)',
  '# Top\n[a](#top)',
  '`packages/low` `src/engine/gate.ts` `gate.ts` `low/engine/gate.ts`',
  '`docs/api` `packages/<name>` `slotmesh/testing` `list[0](1)`',
  '```\n[a](gone.md) `gone.ts`\n```',
])('accepts %j', (page) => {
  expect(findingsOf(page)).toEqual([]);
});

test.each([
  ['[`a`](gone.md)', 'the link gone.md leads to no file'],
  ['[a](#gone)', 'the link #gone leads to no heading'],
  ['[a](../packages/low#a-comment)', 'the link ../packages/low#a-comment leads to no heading'],
  ['`src/handlers/`', 'there is no file or folder src/handlers/'],
  ['`ate.ts`', 'there is no file or folder ate.ts'],
])('refuses %j', (line, message) => {
  expect(findingsOf(`# Top\n${line}`)).toEqual([`docs/page.md:2: ${message}`]);
});
