// A guide stays short enough to be read: the pages directly under docs/ have a limit on their words.

import type { Finding } from './finding.ts';
import type { Tree } from './markdown.ts';

const GUIDE_WORDS_MAX = 2_000;
/** Pages for look-up, which nobody reads from top to bottom. */
const REFERENCES = new Set(['docs/configuration.md']);

/** Counts words as `wc -w` does, including code and the bars of tables. */
export function checkManual(pages: Tree['pages']): Finding[] {
  const findings: Finding[] = [];
  for (const [file, text] of pages) {
    if (!/^docs\/[^/]+$/.test(file) || REFERENCES.has(file)) continue;
    const words = text.match(/\S+/g)?.length ?? 0;
    if (words <= GUIDE_WORDS_MAX) continue;
    const message = `has ${words} words, and may have ${GUIDE_WORDS_MAX}: say each thing once, and explain mechanisms in docs/internals`;
    findings.push({ file, line: 0, message });
  }
  return findings;
}
