// The changelog of `slotmesh` lists the features of all packages, so every changeset has to name that package.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export function fixChangesets(root: string): void {
  const folder = join(root, '.changeset');
  for (const name of readdirSync(folder).filter((one) => one.endsWith('.md'))) {
    const text = readFileSync(join(folder, name), 'utf8');
    const complete = withMainPackage(text);
    if (complete !== text) writeFileSync(join(folder, name), complete);
  }
}

/** Adds `slotmesh` to a changeset that lacks it, with the largest bump of its other packages. */
export function withMainPackage(changeset: string): string {
  const head = /^---\n.*?^---$/ms.exec(changeset)?.[0] ?? '';
  const bump = ['major', 'minor', 'patch'].find((one) => head.includes(`: ${one}`));
  if (bump === undefined || /^['"]?slotmesh['"]?:/m.test(head)) return changeset;
  return changeset.replace('---\n', `---\n'slotmesh': ${bump}\n`);
}
