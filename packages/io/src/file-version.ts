import { statSync } from 'node:fs';

/** Changes when a file or a folder is written or replaced. A pipe never changes, because it can be read only once. */
export function fileVersion(path: string): string {
  try {
    const stats = statSync(path);
    return stats.isFile() || stats.isDirectory()
      ? `${stats.ino} ${stats.ctimeMs} ${stats.size}`
      : '';
  } catch {
    return 'missing';
  }
}
