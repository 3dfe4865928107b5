// The changelog of `slotmesh` lists the features of all packages, so every changeset has to name that package.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The files of the changes that no release has yet. */
export function pendingChangesets(root: string): string[] {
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
  const head = /^---\n.*?^---$/ms.exec(changeset)?.[0] ?? '';
  const bump = ['major', 'minor', 'patch'].find((one) => head.includes(`: ${one}`));
  if (bump === undefined || /^['"]?slotmesh['"]?:/m.test(head)) return changeset;
  return changeset.replace('---\n', `---\n'slotmesh': ${bump}\n`);
}
