// Adapters for earlier releases are in folders named `deprecated`. Current code does not use them, so each can be deleted alone.

import { posix } from 'node:path';
import type { Finding } from './finding.ts';
import { findingAt, isNode, type SourceFile, type SyntaxNode } from './source.ts';
import type { Package } from './workspace.ts';

/** Where a package meets its users: the lists of exports, and the simulator's command line. */
const ENTRY = /\/src\/(index|testing\/index|cli\/main)\.ts$/;

const isAdapter = (path: string): boolean => path.includes('/deprecated/');

/** `upgrading`: the text of docs/upgrading.md, which has to name everything that is deprecated. */
export function checkDeprecated(packages: readonly Package[], upgrading: string): Finding[] {
  const deprecated = new Map(
    packages.map(({ name, sources }) => [
      name,
      sources.filter(({ path }) => isAdapter(path)).flatMap(deprecatedNames),
    ]),
  );
  const documented = new Set(upgrading.match(/\w+/g));
  const undocumented = [...deprecated].flatMap(([owner, names]) =>
    names.filter((name) => !documented.has(name)).map((name) => `${name} of ${owner}`),
  );
  return [
    ...packages
      .flatMap(({ sources }) => sources)
      .filter(({ path }) => !isAdapter(path) && !ENTRY.test(path))
      .flatMap((file) => checkImports(file, deprecated)),
    ...undocumented.map((name) => ({
      file: 'docs/upgrading.md',
      line: 0,
      message: `does not list the deprecated ${name}`,
    })),
  ];
}

function checkImports(file: SourceFile, deprecated: ReadonlyMap<string, string[]>): Finding[] {
  return (file.program.body as SyntaxNode[]).flatMap((node) => {
    if (!isNode(node.source)) return [];
    const from = String(node.source.value);
    if (from.startsWith('.') && isAdapter(posix.join(posix.dirname(file.path), from))) {
      return [findingAt(file, node, `current code imports '${from}'`)];
    }
    return ((node.specifiers ?? []) as { imported?: SyntaxNode; local: SyntaxNode }[])
      .map(({ imported, local }) => String((imported ?? local).name))
      .filter((name) => deprecated.get(from)?.includes(name))
      .map((name) => findingAt(file, node, `${name} of ${from} is deprecated`));
  });
}

/** The first declaration of a name decides, so a function with a deprecated overload is current. */
function deprecatedNames(file: SourceFile): string[] {
  const isDeprecated = new Map<string, boolean>();
  let end = 0;
  for (const node of file.program.body as SyntaxNode[]) {
    const comments = file.text.slice(end, node.start);
    end = node.end;
    if (!isNode(node.declaration)) continue;
    const [{ id }] = (node.declaration.declarations ?? [node.declaration]) as { id: SyntaxNode }[];
    const name = String(id.name);
    if (!isDeprecated.has(name)) isDeprecated.set(name, comments.includes('@deprecated'));
  }
  return [...isDeprecated].filter(([, is]) => is).map(([name]) => name);
}
