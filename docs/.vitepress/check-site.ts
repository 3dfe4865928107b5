// Checks the built site. VitePress checks only the links in the text, and not their anchors.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';

/** Stands for the site's own host. */
const ORIGIN = 'http://site.invalid';

/** Lists the dead links in the pages of `folder`, and what they would load from other hosts. `base` is the path at which the folder is served. */
export function checkSite(folder: string, base: string): string[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const pages = new Map(
    files
      .filter((file) => file.endsWith('.html'))
      .map((file) => [file.replaceAll(sep, '/'), readFileSync(join(folder, file), 'utf8')]),
  );

  function problemOf(tag: string, url: URL): string | null {
    if (url.protocol === 'data:') return null;
    if (url.origin !== ORIGIN) return tag === 'a' ? null : 'is loaded from another host';
    if (!url.pathname.startsWith(base)) return `is outside of ${base}`;
    const file = decodeURIComponent(url.pathname.replace(/\/$/, '/index.html').slice(base.length));
    if (!existsSync(join(folder, file))) return 'leads to no file';
    const id = decodeURIComponent(url.hash.slice(1));
    return id === '' || pages.get(file)?.includes(` id="${id}"`) ? null : 'leads to no heading';
  }

  return [...pages].flatMap(([page, html]) => {
    const references = html.matchAll(/<(\w+)(?: [^<>]*?)? (?:href|src)="([^"]*)"/g);
    return [...references].flatMap(([, tag, link]) => {
      const problem = problemOf(tag, new URL(link, `${ORIGIN}${base}${page}`));
      return problem === null ? [] : [`${page}: ${link} ${problem}`];
    });
  });
}
