// The sidebars. They are read from the tables of contents in the Markdown, so a page is listed in one place only.

import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { anchorOf, type Repository, siteLink, targetOf } from './links.ts';

type Item = DefaultTheme.SidebarItem;

/** Folders whose pages are listed below a page of the manual. */
const SUBPAGES = new Map([
  ['testing.md', 'docs/recipes/'],
  ['internals/README.md', 'docs/internals/'],
]);

/** One group for each section of `docs/index.md`. */
export function manualSidebar(repository: Repository): Item[] {
  return groupsOf(repository, 'index.md');
}

/** One group for each table of packages. */
export function packagesSidebar(repository: Repository): Item[] {
  const groups = groupsOf(repository, 'packages/README.md').filter(({ items }) => items?.length);
  return [{ text: 'Overview', link: '/packages/' }, ...groups];
}

function groupsOf(repository: Repository, contents: string): Item[] {
  const sections = read(repository, contents).split(/^## /m).slice(1);
  return sections.map((section) => ({
    text: section.split('\n')[0],
    items: rowsOf(section).map(({ text, link }) => ({
      text,
      link: siteLink(repository, contents, link),
      ...subpagesOf(repository, link),
    })),
  }));
}

/** The chapters that the README in `folder` lists, each with its questions. */
export function handbookSidebar(repository: Repository, folder: string): Item[] {
  const contents = `${folder}/README.md`;
  const chapters = rowsOf(read(repository, contents)).map(({ text, link: file }) => {
    const link = siteLink(repository, contents, file);
    const questions = read(repository, `${folder}/${file}`).matchAll(/^## (.*)/gm);
    const items = [...questions].map(([, one]) => ({
      text: one,
      link: `${link}#${anchorOf(one)}`,
    }));
    return { text, link, items, collapsed: true };
  });
  const link = siteLink(repository, contents, 'README.md');
  return [{ text: titleOf(repository, contents), link, items: chapters }];
}

/** The pages in the page's folder of {@link SUBPAGES} that it links to. */
function subpagesOf(repository: Repository, page: string): Item {
  const folder = SUBPAGES.get(page);
  if (folder === undefined) return {};
  const links = read(repository, page).matchAll(/\]\(([^)#]+\.md)/g);
  const targets = new Set([...links].map(([, link]) => targetOf(page, link)));
  const items = [...targets]
    .filter((target) => target.startsWith(folder))
    .map((target) => posix.relative('docs', target))
    .map((one) => ({
      text: titleOf(repository, one),
      link: siteLink(repository, 'index.md', one),
    }));
  return { items, collapsed: true };
}

/** The links with which the rows of tables begin. */
function rowsOf(markdown: string): { text: string; link: string }[] {
  const rows = markdown.matchAll(/^\| \[(.+?)\]\((.+?)\)/gm);
  return [...rows].map(([, text, link]) => ({ text, link }));
}

function titleOf(repository: Repository, page: string): string {
  return /^# (.*)/.exec(read(repository, page))?.[1] ?? page;
}

function read({ root }: Repository, page: string): string {
  return readFileSync(join(root, 'docs', page), 'utf8');
}
