// A release freezes every public name. So a name that no release has is public only if an example imports it, or if the signature of
// another public name needs it. All other new names belong into the entry `internal`.

import { relative } from 'node:path';
import type { Finding } from '../finding.ts';
import { readTree } from '../markdown.ts';
import { walk } from '../source.ts';
import { readCode } from '../workspace.ts';
import { child, type Declaration, Declarations, referenceOf } from './declarations.ts';
import { isInternal, readEntries } from './entries.ts';
import type { Guarantee } from './guarantees.ts';

const IMPORT = /^\s*import (?:type )?\{([^}]*)\} from '([^']+)'/gm;
/** A doc comment with the tag `@internal`, up to the member that it describes. */
const INTERNAL_TAG = /@internal\b.*?\*\/\s*/gs;

/** The texts that have examples: the manual, the READMEs and the example programs. */
export function readExamples(root: string): string[] {
  return [...readTree(root).pages.values(), ...readCode(root, 'docs/examples').values()];
}

/** `root`: a built checkout. */
export function checkNewNames(
  root: string,
  released: readonly Guarantee[],
  examples: readonly string[],
): Finding[] {
  const entries = readEntries(root);
  const declarations = new Declarations(entries);
  const allowed = new Set([
    ...released.map(({ scope, subject }) => `${scope} ${subject.split(/[<|.:]/)[0]}`),
    ...examples.flatMap(importsOf),
  ]);
  const exports = [...entries]
    .filter(([entry]) => !isInternal(entry))
    .flatMap(([entry, path]) =>
      declarations
        .exportsOf(entry)
        .map((one) => ({ ...one, path, isAllowed: allowed.has(`${entry} ${one.name}`) })),
    );
  const known = exports.filter((one) => one.isAllowed);
  const roots = known.map((one) => one.declaration);
  const needed = neededBy(roots, declarations);
  // A name that has moved to another package is not new, because its former entry has frozen it.
  const isKnownElsewhere = ({ name, declaration }: (typeof exports)[number]) =>
    known.some((one) => one.name === name && one.declaration === declaration);
  return exports
    .filter(({ isAllowed, declaration }) => !isAllowed && !needed.has(declaration))
    .filter((one) => !isKnownElsewhere(one))
    .map(({ name, path }) => ({
      file: relative(root, path).replace(/\bdist\b(.*)\.d\.ts$/, 'src$1.ts'),
      line: 0,
      message: `${name} is new, and no example or public signature uses it: export it from \`internal\``,
    }));
}

/** Each as `entry Name`. */
function importsOf(text: string): string[] {
  return [...text.matchAll(IMPORT)].flatMap(([, names, entry]) =>
    names.split(',').map((name) => `${entry} ${name.trim().replace(/^type | as .*/g, '')}`),
  );
}

/** The declarations that the signatures of `roots` refer to, directly or not. Members with the tag `@internal` do not count. */
function neededBy(roots: readonly Declaration[], declarations: Declarations): Set<Declaration> {
  const needed = new Set<Declaration>();
  const reached = new Set(roots);
  for (const declaration of reached) {
    const { file, nodes } = declaration;
    const tagged = [...file.text.matchAll(INTERNAL_TAG)].map((tag) => tag.index + tag[0].length);
    for (const top of nodes) {
      let skipped = { start: 0, end: 0 };
      walk(top, (node) => {
        if (node.start >= skipped.start && node.end <= skipped.end) return;
        if (tagged.includes(node.start)) skipped = node;
        const base = child(node, 'superClass')?.name as string | undefined;
        const named = declarations.find(file, referenceOf(node) ?? base);
        if (named === undefined || named === declaration) return;
        needed.add(named);
        reached.add(named);
      });
    }
  }
  return needed;
}
