// Which package manager a project uses. Another one would leave a second lockfile, or fail on the layout of node_modules.

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const FILES = new Map([
  ['npm', ['package-lock.json', 'npm-shrinkwrap.json']],
  ['pnpm', ['pnpm-lock.yaml', 'pnpm-workspace.yaml']],
  ['bun', ['bun.lock', 'bun.lockb']],
  ['yarn', ['yarn.lock']],
]);

/** The program that `packageManager` or a lockfile names, in the project or in the root of its workspace. The default is npm. */
export function packageManagerOf(project: string): string {
  for (let folder = project; ; folder = dirname(folder)) {
    const has = (file: string): boolean => existsSync(join(folder, file));
    const { packageManager, workspaces } = manifestIn(folder);
    if (folder === project || workspaces !== undefined || has('pnpm-workspace.yaml')) {
      const [named] = String(packageManager).split('@');
      if (FILES.has(named)) return named;
      for (const [name, files] of FILES) if (files.some(has)) return name;
    }
    if (folder === dirname(folder)) return 'npm';
  }
}

/** Empty if it is missing or damaged. The package manager reports damage. */
function manifestIn(folder: string): Record<string, unknown> {
  try {
    return { ...JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) };
  } catch {
    return {};
  }
}
