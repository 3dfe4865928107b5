// The shape of files: short enough to be read, and an index that is the table of contents.

import { firstTsBlock } from './examples.ts';
import type { Finding } from './finding.ts';
import { findingAt, isEntry, type SourceFile, walk } from './source.ts';
import type { Package } from './workspace.ts';

/** A file is around 400 lines; one that is longer than this holds two things. */
export const FILE_LINES_MAX = 600;

/** How a README installs packages, as long as no registry has them. */
const INSTALL = 'node ../slotmesh/scripts/add.mjs';

/** Length of every file, README of every package, and the exports of the sources. */
export function checkFiles(packages: readonly Package[]): Finding[] {
  return packages.flatMap((one) => [
    ...checkReadme(one),
    ...[...one.others].flatMap(([path, text]) => checkLength(path, text)),
    ...one.sources.flatMap((file) => checkLength(file.path, file.text)),
    ...one.sources.flatMap(checkExports),
  ]);
}

/** Whether a file of code is too long. */
export function checkLength(path: string, text: string): Finding[] {
  const lines = text.replace(/\n$/, '').split('\n').length;
  if (path.endsWith('.md') || lines <= FILE_LINES_MAX) return [];
  return [{ file: path, line: 0, message: `${lines} lines; ${FILE_LINES_MAX} are the most` }];
}

function checkReadme(one: Package): Finding[] {
  const path = `${one.directory}/README.md`;
  const text = one.others.get(path);
  if (text === undefined) return [{ file: path, line: 0, message: 'is missing' }];
  const messages: string[] = [];
  const example = firstTsBlock(text);
  if (example === null) messages.push('has no example (a block that is fenced as ts)');
  else if (!example.includes('assert')) messages.push('has an example that asserts nothing');
  const missing = packagesToInstall(text, one.name);
  if (missing.length > 0) {
    messages.push(`lacks \`${INSTALL} ${missing.join(' ')}\` before its example`);
  }
  const ownCommand = /\bnpm (run|test|start)\b.*/.exec(text)?.[0];
  if (ownCommand !== undefined) {
    messages.push(`has a command that only works in the repository: ${ownCommand}`);
  }
  return messages.map((message) => ({ file: path, line: 0, message }));
}

/** The package itself and what its example imports, but for what the text before the example installs. */
function packagesToInstall(text: string, name: string): string[] {
  const example = firstTsBlock(text) ?? '';
  const imports = example.matchAll(/from '((?:@[\w-]+\/)?[\w-]+)(?:\/[^']*)?'/g);
  const needed = new Set([name, ...[...imports].map((match) => match[1])]);
  const lines = text.split('```ts')[0].split(/\r?\n/);
  const installed = lines
    .filter((line) => line.startsWith(INSTALL))
    .flatMap((line) => line.split(' '));
  return [...needed].filter((one) => !installed.includes(one));
}

function checkExports(file: SourceFile): Finding[] {
  const findings: Finding[] = [];
  walk(file.program, (node) => {
    if (node.type === 'ExportAllDeclaration') {
      findings.push(findingAt(file, node, 'export *: a table of contents lists names'));
    }
  });
  if (!isEntry(file.path)) return findings;
  for (const node of file.program.body as (typeof file.program)[]) {
    const lists = node.type === 'ExportNamedDeclaration' && node.declaration === null;
    if (lists || node.type === 'ExportAllDeclaration') continue;
    findings.push(findingAt(file, node, 'an index only lists what it exports from other files'));
  }
  return findings;
}
