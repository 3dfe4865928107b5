// Installs built packages of this clone into another project. No registry has them, so npm must get the tarballs of their
// dependencies in the same command.

import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { packWorkspace, tarballName } from '../check/pack.ts';
import { capture, Failure, root } from '../lib/run.mjs';
import { packageDirectories } from '../lib/workspace.mjs';

/** The tarballs stay in the project, so that `npm ci` works without the clone. */
const VENDOR = 'vendor/slotmesh';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

/** Runs `npm install` with `args` in the folder `project`, and returns npm's output. */
export async function addPackages(
  project: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<string> {
  if (`${project}${sep}`.startsWith(`${root}${sep}`)) {
    throw new Failure('run this command in the folder of your project, outside the clone', 2);
  }
  const needed = withDependencies(args.filter(isOurs));
  if (needed.size === 0) throw new Failure('name a package, such as @slotmesh/resp', 2);
  // Without a manifest, npm would install into a parent folder that has one.
  if (!existsSync(join(project, 'package.json'))) {
    await capture('npm init', 'npm', ['init', '--yes'], { cwd: project, env });
  }
  mkdirSync(join(project, VENDOR), { recursive: true });
  await packWorkspace(join(project, VENDOR), [...needed.keys()]);
  const tarballs = [...needed.values()].map(
    ({ name, version }) => `./${VENDOR}/${tarballName(name, version)}`,
  );
  const others = args.filter((one) => !isOurs(one));
  return capture('npm install', 'npm', ['install', ...tarballs, ...others], { cwd: project, env });
}

function isOurs(name: string): boolean {
  return /^(slotmesh($|[@/])|@slotmesh\/)/.test(name);
}

/** The named packages and all of ours that they need, by their folders. */
function withDependencies(names: readonly string[]): Map<string, Manifest> {
  const all = packageDirectories().map((directory): [string, Manifest] => [
    directory,
    JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8')),
  ]);
  const needed = new Map<string, Manifest>();
  const pending = new Set(names);
  for (const name of pending) {
    const found = all.find(([, manifest]) => manifest.name === name);
    if (found === undefined) {
      throw new Failure(`this clone has no package ${name}; its README lists the packages`, 2);
    }
    needed.set(...found);
    for (const one of Object.keys(found[1].dependencies ?? {}).filter(isOurs)) pending.add(one);
  }
  return needed;
}
