// Every public name has a doc comment, because editors and the API reference show it.

import { posix } from 'node:path';
import type { Finding } from './finding.ts';
import { isEntry, isNode, type SourceFile, type SyntaxNode } from './source.ts';
import type { Package } from './workspace.ts';

/** Finds names that an index exports and that have no doc comment where they are declared. */
export function checkComments(packages: readonly Package[]): Finding[] {
  return packages.flatMap(({ sources }) => {
    const files = new Map(sources.map((file) => [file.path, file]));
    return sources.filter(({ path }) => isEntry(path)).flatMap((index) => checkIndex(index, files));
  });
}

function checkIndex(index: SourceFile, files: ReadonlyMap<string, SourceFile>): Finding[] {
  const findings: Finding[] = [];
  for (const { name, from } of reExports(index)) {
    const declared = findDeclaration(name, resolve(index.path, from), files);
    if (declared === null || hasDocComment(declared.file, declared.node)) continue;
    const { file, node } = declared;
    const message = `${name} is public and has no doc comment`;
    findings.push({ file: file.path, line: file.lineOf(node), message });
  }
  return findings;
}

/** `export { name } from './file.ts'`, with the name in that file. */
function reExports(file: SourceFile): { name: string; exported: string; from: string }[] {
  return (file.program.body as SyntaxNode[]).flatMap((node) => {
    if (node.type !== 'ExportNamedDeclaration' || !isNode(node.source)) return [];
    const from = String(node.source.value);
    return (node.specifiers as { local: SyntaxNode; exported: SyntaxNode }[]).map((one) => ({
      name: String(one.local.name),
      exported: String(one.exported.name),
      from,
    }));
  });
}

/** Follows re-exports within the package. Null for a name of another package, which is checked there. */
function findDeclaration(
  name: string,
  path: string,
  files: ReadonlyMap<string, SourceFile>,
): { file: SourceFile; node: SyntaxNode } | null {
  const file = files.get(path);
  if (file === undefined) return null;
  for (const node of file.program.body as SyntaxNode[]) {
    const declaration = isNode(node.declaration) ? node.declaration : node;
    if (namesOf(declaration).includes(name)) return { file, node };
  }
  const further = reExports(file).find(({ exported }) => exported === name);
  if (further === undefined) return null;
  return findDeclaration(further.name, resolve(path, further.from), files);
}

function namesOf(declaration: SyntaxNode): string[] {
  if (isNode(declaration.id)) return [String(declaration.id.name)];
  if (declaration.type !== 'VariableDeclaration') return [];
  return (declaration.declarations as SyntaxNode[]).flatMap(namesOf);
}

/** Whether a comment of the form `/** ... *\/` ends right before the node. */
function hasDocComment(file: SourceFile, node: SyntaxNode): boolean {
  const before = file.text.slice(0, node.start).trimEnd();
  return before.endsWith('*/') && before.startsWith('/**', before.lastIndexOf('/*'));
}

/** The path from the root of what a file imports; other packages keep their name. */
function resolve(from: string, specifier: string): string {
  return specifier.startsWith('.') ? posix.join(posix.dirname(from), specifier) : specifier;
}
