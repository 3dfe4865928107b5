// The files of an import.

import { createHash } from 'node:crypto';
import { basename, dirname } from 'node:path';
import type { ImportFile } from '@slotmesh/operator/internal';
import { BackupDirectory } from '../backup-directory.ts';

export function importFile(path: string): ImportFile {
  const chunks = () => new BackupDirectory(dirname(path)).read(basename(path));
  const identify = (): string => {
    const hash = createHash('sha256');
    for (const chunk of chunks()) hash.update(chunk);
    return `${basename(path)} (SHA-256 ${hash.digest('hex').slice(0, 16)})`;
  };
  return { path, identify, chunks };
}
