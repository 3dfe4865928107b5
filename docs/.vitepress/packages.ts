// The site has one page for each package: its README, followed by the comment at the head of its index.ts.

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';

const PAGES = 'docs/packages';
const SOURCE = /^((?:packages|apps)\/([\w-]+))(?:\/README\.md|(\/src\/index\.ts))?$/;
/** Code, which stays as it is, or the target of a relative link. */
const CODE_OR_LINK = /```.*?```|`[^`]*`|\]\((?![a-z]+:|#)([^)\s]+)\)/gs;

/** Writes the pages of the packages that `docs/packages/README.md` lists, beside it. Git ignores them. */
export function writePackagePages(root: string): void {
  const folder = join(root, PAGES);
  for (const file of readdirSync(folder)) if (file !== 'README.md') rmSync(join(folder, file));
  const contents = readFileSync(join(folder, 'README.md'), 'utf8');
  for (const [, directory] of contents.matchAll(/^\| \[.+?\]\(\.\.\/\.\.\/(.+?)\)/gm)) {
    writeFileSync(join(folder, `${posix.basename(directory)}.md`), packagePage(root, directory));
  }
}

/** The Markdown of the page for `directory`, such as `packages/rdb`. */
export function packagePage(root: string, directory: string): string {
  const readme = readFileSync(join(root, directory, 'README.md'), 'utf8');
  const reference = relink(referenceOf(root, directory), `${directory}/src`);
  if (reference === '') return relink(readme, directory);
  const withoutPointer = readme.replace('Usage in detail: [index.ts](src/index.ts).', '');
  return `${relink(withoutPointer, directory)}\n## Reference\n\n${reference}\n`;
}

/** Where the site shows the file or folder `target`, or null if no package's page has it. */
export function packageLink(root: string, target: string, anchor: string): string | null {
  const [, directory, name, index] = SOURCE.exec(target) ?? [];
  if (directory === undefined) return null;
  if (index === undefined) return `/packages/${name}.md${anchor}`;
  return referenceOf(root, directory) === '' ? null : `/packages/${name}.md#reference`;
}

function referenceOf(root: string, directory: string): string {
  const index = readFileSync(join(root, directory, 'src/index.ts'), 'utf8');
  return (/^\/\*\*(.*?)\*\//s.exec(index)?.[1] ?? '')
    .replace(/^ \* ?/gm, '')
    .replace(/^@(packageDocumentation|module)$/m, '')
    .replace(/\{@link (.+?)\}/g, '`$1`')
    .replace(/^##/gm, '###')
    .trim();
}

/** Makes links that are relative to `folder` relative to the page. */
function relink(markdown: string, folder: string): string {
  return markdown.replace(CODE_OR_LINK, (found, link?: string) =>
    link === undefined ? found : `](${posix.relative(PAGES, posix.join(folder, link))})`,
  );
}
