// Where a link of the Markdown leads on the site. The Markdown is written for the repository, so its links are relative paths of files.

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packageLink } from './packages.ts';

/** The files that the site is made from, and where they can be read on the web. */
export interface Repository {
  readonly root: string;
  /** Such as `https://github.com/slotmesh/slotmesh`. */
  readonly url: string;
  /** A branch or a commit. */
  readonly ref: string;
}

const SCENARIO = /^docs\/handbook\/scenarios\/([a-z0-9-]+)\.txt$/;

/** The repository at `root`. A workflow names its own repository and commit, so the links of a fork stay in the fork. */
export function repositoryAt(root: string, env: NodeJS.ProcessEnv): Repository {
  if (env.GITHUB_REPOSITORY !== undefined) {
    const url = `${env.GITHUB_SERVER_URL}/${env.GITHUB_REPOSITORY}`;
    return { root, url, ref: env.GITHUB_SHA ?? 'main' };
  }
  const manifest = JSON.parse(readFileSync(join(root, 'apps/slotmesh/package.json'), 'utf8'));
  return { root, url: manifest.repository.url.replace(/^git\+|\.git$/g, ''), ref: 'main' };
}

/** The anchor that GitHub gives to a heading, so that one link works in both places. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** A folder's README is its first page on the site. */
export function sitePath(file: string): string {
  return file.replace(/(^|\/)README\.md$/, '$1index.md');
}

/** The path from the root of the file that a link on `page` names. `page` is a path below `docs`. */
export function targetOf(page: string, link: string): string {
  return posix.join('docs', posix.dirname(page), link.split('#')[0]).replace(/\/$/, '');
}

/** The name of the scenario that a link leads to, or null. */
export function scenarioOf(page: string, link: string): string | null {
  return SCENARIO.exec(targetOf(page, link))?.[1] ?? null;
}

/** Links to pages and packages stay on the site. All other files are shown by the repository's web view. */
export function siteLink({ root, url, ref }: Repository, page: string, link: string): string {
  if (/^([a-z]+:|#)/.test(link)) return link;
  const target = targetOf(page, link);
  const anchor = /#.*/.exec(link)?.[0] ?? '';
  if (!existsSync(join(root, target))) throw new Error(`docs/${page}: ${link} leads to no file`);
  if (/^docs\/.*\.md$/.test(target)) return `/${sitePath(posix.relative('docs', target))}${anchor}`;
  const view = statSync(join(root, target)).isDirectory() ? 'tree' : 'blob';
  return packageLink(root, target, anchor) ?? `${url}/${view}/${ref}/${target}${anchor}`;
}
