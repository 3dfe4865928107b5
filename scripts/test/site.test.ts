// The parts of the site's build that need no VitePress.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { checkSite } from '../../docs/.vitepress/check-site.ts';
import { repositoryAt, siteLink } from '../../docs/.vitepress/links.ts';
import { packagePage } from '../../docs/.vitepress/packages.ts';
import { packageDirectories } from '../lib/workspace.mjs';
import { testFolder } from '../testing/lifetimes.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

describe('a link of the Markdown', () => {
  const repository = repositoryAt(root, {});
  const WEB = 'https://github.com/slotmesh/slotmesh';

  test.each([
    ['handbook/failover.md', '../failover.md#directives', '/failover.md#directives'],
    ['zh/handbook/README.md', '../../handbook/README.md', '/handbook/index.md'],
    ['index.md', '../ARCHITECTURE.md', `${WEB}/blob/main/ARCHITECTURE.md`],
    ['persistence.md', '../packages/rdb#limits', '/packages/rdb.md#limits'],
    ['index.md', '../apps/node/README.md', '/packages/node.md'],
    ['index.md', '../packages/rdb/src/index.ts', '/packages/rdb.md#reference'],
    ['index.md', '../packages/rdb/src', `${WEB}/tree/main/packages/rdb/src`],
    ['index.md', '#starting', '#starting'],
    ['index.md', 'https://example.com/a.md', 'https://example.com/a.md'],
  ])('on %s to %s leads to %s', (page, link, expected) => {
    expect(siteLink(repository, page, link)).toBe(expected);
  });

  test('leads to the commit that a workflow builds', () => {
    const env = {
      GITHUB_SERVER_URL: 'https://git.test',
      GITHUB_REPOSITORY: 'a/b',
      GITHUB_SHA: 'c',
    };
    const link = siteLink(repositoryAt(root, env), 'index.md', '../LICENSE');
    expect(link).toBe('https://git.test/a/b/blob/c/LICENSE');
  });

  test('to a missing file ends the build', () => {
    expect(() => siteLink(repository, 'index.md', '../nothing.ts')).toThrow(
      'docs/index.md: ../nothing.ts leads to no file',
    );
  });
});

test('the page of a package has its README, and the head of its index.ts as the reference', () => {
  const page = packagePage(root, 'packages/rdb');
  expect(page).toMatch(
    /^# @slotmesh\/rdb\n.*\n## Reference\n\n\*\*A file.*\n### Tests against Redis\n/s,
  );
  expect(page).toContain('](../examples/rdb-to-json.mjs)');
  expect(page).not.toMatch(/@packageDocumentation|^export |Usage in detail/m);
});

test('docs/packages/README.md lists every package', () => {
  const page = readFileSync(join(root, 'docs/packages/README.md'), 'utf8');
  expect(packageDirectories().filter((one) => !page.includes(`](../../${one}) |`))).toEqual([]);
});

test('the check of a built site finds dead links, and what is loaded from other hosts', () => {
  const path = testFolder();
  const files = {
    'zh/index.html': '<h2 id="1-槽">',
    'index.html': `
      <a href="/base/zh/#1-%E6%A7%BD"> <a class="x" href="zh/?lang=zh"> <a href="https://example.com/">
      <a href="zh/#2"> <a href="gone.html"> <a href="/zh/">
      <script type="module" src="https://example.com/a.js">`,
  };
  for (const [file, html] of Object.entries(files)) {
    mkdirSync(dirname(join(path, file)), { recursive: true });
    writeFileSync(join(path, file), html);
  }
  expect(checkSite(path, '/base/')).toEqual([
    'index.html: zh/#2 leads to no heading',
    'index.html: gone.html leads to no file',
    'index.html: /zh/ is outside of /base/',
    'index.html: https://example.com/a.js is loaded from another host',
  ]);
});
