// Adapters for earlier releases are in folders named `deprecated`. Current code does not use them, so each can be deleted alone.
// Where an entry exports an adapter under the name of the real class, the other packages import the class from the entry `internal`.

import { posix } from 'node:path';
import type { Finding } from './finding.ts';
import { findingAt, isEntry, isNode, type SourceFile, type SyntaxNode } from './source.ts';
import type { Package } from './workspace.ts';

/** Where a package meets its users: the lists of exports, and the simulator's command line. */
const meetsUsers = (path: string): boolean =>
  (isEntry(path) && !path.includes('/internal/')) || path.endsWith('/src/cli/main.ts');

const isAdapter = (path: string): boolean => path.includes('/deprecated/');

/** `upgrading`: the text of docs/upgrading.md, which has to name everything that is deprecated. */
export function checkDeprecated(packages: readonly Package[], upgrading: string): Finding[] {
  const adapters = new Map(packages.flatMap(adaptersByEntry));
  const documented = new Set(upgrading.match(/\w+/g));
  const undocumented = packages.flatMap(({ name: owner, sources }) =>
    sources
      .filter(({ path }) => isAdapter(path))
      .flatMap(deprecatedNames)
      .filter((name) => !documented.has(name))
      .map((name) => `${name} of ${owner}`),
  );
  return [
    ...packages
      .flatMap(({ sources }) => sources)
      .filter(({ path }) => !isAdapter(path) && !meetsUsers(path))
      .flatMap((file) => checkImports(file, adapters)),
    ...undocumented.map((name) => ({
      file: 'docs/upgrading.md',
      line: 0,
      message: `does not list the deprecated ${name}`,
    })),
  ];
}

/** What an entry exports from `deprecated`, by the exported name: something deprecated, or an adapter of something current. */
type Adapters = ReadonlyMap<string, 'deprecated' | 'an adapter'>;

/** By the specifier of each entry, such as `@slotmesh/node/testing`. */
function adaptersByEntry({ name, sources }: Package): [string, Adapters][] {
  const deprecated = sources.filter(({ path }) => isAdapter(path)).flatMap(deprecatedNames);
  return sources
    .filter(({ path }) => isEntry(path))
    .map((entry) => [
      name + posix.dirname(entry.path).replace(/^.*\/src/, ''),
      new Map(
        linksOf(entry)
          .filter(({ from }) => isAdapter(from))
          .flatMap(({ names }) => names)
          .map(({ there, here }) => [
            here,
            deprecated.includes(there) ? 'deprecated' : 'an adapter',
          ]),
      ),
    ]);
}

function checkImports(file: SourceFile, adapters: ReadonlyMap<string, Adapters>): Finding[] {
  return linksOf(file).flatMap(({ node, from, names }) => {
    if (isAdapter(from)) return [findingAt(file, node, `current code imports '${from}'`)];
    return names.flatMap(({ there }) => {
      const kind = adapters.get(from)?.get(there);
      return kind === undefined ? [] : [findingAt(file, node, `${there} of ${from} is ${kind}`)];
    });
  });
}

/** An import or a re-export, with each name as the other module has it, and as this one has it. */
interface Link {
  readonly node: SyntaxNode;
  readonly from: string;
  readonly names: readonly { readonly there: string; readonly here: string }[];
}

function linksOf(file: SourceFile): Link[] {
  return (file.program.body as SyntaxNode[]).flatMap((node) => {
    if (!isNode(node.source)) return [];
    const specifiers = (node.specifiers ?? []) as Record<string, SyntaxNode>[];
    const names = specifiers.map(({ imported, local, exported }) => ({
      there: String((imported ?? local).name),
      here: String((exported ?? local).name),
    }));
    return [{ node, from: String(node.source.value), names }];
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
