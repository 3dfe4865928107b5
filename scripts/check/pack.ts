// Packages as `pnpm publish` would upload them: it puts versions in the place of `workspace:`, and adds the licence.

import { capture, root } from '../lib/run.mjs';
import { pnpmEnvironment } from '../lib/workspace.mjs';

/** Writes the tarballs of the packages in `directories`, by default all, into `target`. The packages must be built. */
export async function packWorkspace(
  target: string,
  directories: readonly string[] = ['packages/*', 'apps/*'],
): Promise<void> {
  // By folder, because the root has the same name as apps/slotmesh.
  const filters = directories.map((directory) => `--filter=./${directory}`);
  await pack(root, ['--recursive', ...filters, '--pack-destination', target]);
}

/** Writes the tarball of the package in `directory` into `target`, without running the package's scripts. */
export async function packPackage(directory: string, target: string): Promise<void> {
  await pack(directory, ['--pack-destination', target, '--config.ignore-scripts=true']);
}

async function pack(cwd: string, options: readonly string[]): Promise<void> {
  await capture('pnpm pack', 'pnpm', ['pack', ...options], { cwd, env: await pnpmEnvironment() });
}

/** The name of the tarball of a package. */
export function tarballName(name: string, version: string): string {
  return `${name.replace('@', '').replace('/', '-')}-${version}.tgz`;
}
