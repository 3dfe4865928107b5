// An app has its version in its code, because a program that bundles it has no package.json to read. It must match the manifest.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding } from './finding.ts';
import type { Package } from './workspace.ts';

const CONSTANT = /(?<=VERSION: string = ')[^']*/;

export function checkVersions(packages: readonly Package[], root: string): Finding[] {
  return [...staleFiles(packages, root)].map(([file]) => ({
    file,
    line: 0,
    message: 'does not have the version of package.json: run npm run fix',
  }));
}

export function fixVersions(packages: readonly Package[], root: string): void {
  for (const [file, text] of staleFiles(packages, root)) writeFileSync(join(root, file), text);
}

/** Each with the text that it should have. */
function* staleFiles(packages: readonly Package[], root: string): Generator<[string, string]> {
  for (const { directory, version, sources } of packages) {
    const file = `${directory}/src/process/version.ts`;
    if (!sources.some(({ path }) => path === file)) continue;
    const text = readFileSync(join(root, file), 'utf8');
    if (CONSTANT.exec(text)?.[0] !== version) yield [file, text.replace(CONSTANT, version)];
  }
}
