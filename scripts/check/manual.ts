// The manual stays short enough to be read: the pages directly under docs/ have limits on their words.

import type { Finding } from './finding.ts';
import type { Tree } from './markdown.ts';

const MANUAL_WORDS_MAX = 48_000;
const GUIDE_WORDS_MAX = 2_000;
/** Pages for look-up, which nobody reads from top to bottom. They count only for the total. */
const REFERENCES = new Set(['docs/configuration.md']);

/** Counts words as `wc -w` does, including code and the bars of tables. */
export function checkManual(pages: Tree['pages']): Finding[] {
  const findings: Finding[] = [];
  const limit = (file: string, words: number, wordsMax: number): void => {
    if (words <= wordsMax) return;
    const message = `has ${words} words, and may have ${wordsMax}: say each thing once, and explain mechanisms in docs/internals`;
    findings.push({ file, line: 0, message });
  };
  let total = 0;
  for (const [file, text] of pages) {
    if (!/^docs\/[^/]+$/.test(file)) continue;
    const words = text.match(/\S+/g)?.length ?? 0;
    total += words;
    if (!REFERENCES.has(file)) limit(file, words, GUIDE_WORDS_MAX);
  }
  limit('docs', total, MANUAL_WORDS_MAX);
  return findings;
}
