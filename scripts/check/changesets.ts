// The changelog of `slotmesh` lists the features of all packages, so every changeset has to name that package.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const BUMPS = ['major', 'minor', 'patch'];

/** The files of the changes that no release has yet. */
function pendingChangesets(root: string): string[] {
  const folder = join(root, '.changeset');
  return readdirSync(folder)
    .filter((name) => name.endsWith('.md') && name !== 'README.md')
    .map((name) => join(folder, name));
}

export function fixChangesets(root: string): void {
  for (const file of pendingChangesets(root)) {
    const text = readFileSync(file, 'utf8');
    const complete = withMainPackage(text);
    if (complete !== text) writeFileSync(file, complete);
  }
}

/** Adds `slotmesh` to a changeset that lacks it, with the largest bump of its other packages. */
export function withMainPackage(changeset: string): string {
  const head = headOf(changeset);
  const bump = largestBump(head);
  if (bump === undefined || /^['"]?slotmesh['"]?:/m.test(head)) return changeset;
  return changeset.replace('---\n', `---\n'slotmesh': ${bump}\n`);
}

/** The bump of the next release, or null if no changeset is pending. */
export function pendingBump(root: string): string | null {
  const heads = pendingChangesets(root).map((file) => headOf(readFileSync(file, 'utf8')));
  return heads.length === 0 ? null : (largestBump(heads.join('\n')) ?? 'patch');
}

function headOf(changeset: string): string {
  return /^---\r?\n.*?^---$/ms.exec(changeset)?.[0] ?? '';
}

function largestBump(heads: string): string | undefined {
  return BUMPS.find((bump) => new RegExp(`: *['"]?${bump}`).test(heads));
}
