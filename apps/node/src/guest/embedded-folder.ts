// A folder that a program has opened keeps its data in the append-only file alone. A marker tells `slotmesh --dir` so: without
// `appendonly yes` it would serve no keys and take no lock. The append-only file itself is no such sign, because it may be stale.

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileSync } from '@slotmesh/io';
import { inheritOwner, removeLeftovers } from '@slotmesh/io/internal';
import type { Config } from '@slotmesh/server';

const MARKER = 'slotmesh-embedded.txt';
const TEXT =
  'While this file exists, "appendonly yes" is the default for slotmesh in this folder.\n';

/** Throws a `FileError`. */
export function markEmbeddedFolder(folder: string): void {
  const path = join(folder, MARKER);
  if (existsSync(path)) return;
  removeLeftovers(path);
  replaceFileSync(path, Buffer.from(TEXT));
  inheritOwner(path, statSync(folder));
}

/** Turns `appendonly` on in a marked folder, unless the user has set it. */
export function adoptEmbeddedFolder(config: Config): void {
  if (config.isGiven('appendonly')) return;
  if (existsSync(join(config.text('dir'), MARKER))) config.note('appendonly', 'yes');
}
