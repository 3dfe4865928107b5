// Installs built packages of this clone into another project. No registry has them, so the project gets the tarballs of their
// dependencies too.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { packWorkspace, tarballName } from '../check/pack.ts';
import { buildVersion } from '../check/versions.ts';
import { capture, Failure, root } from '../lib/run.mjs';
import { packageDirectories } from '../lib/workspace.mjs';
import { temporaryDirectory } from '../testing/ports.ts';
import { packageManagerOf } from './package-manager.ts';
import { withManifest } from './tarball.ts';

/** The tarballs stay in the project, so that `npm ci` works without the clone. */
const VENDOR = 'vendor/slotmesh';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: object;
  readonly peerDependenciesMeta?: object;
}

/** Runs `add` of the project's package manager with `args` in the folder `project`, and returns its output. */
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
  const vendor = join(project, VENDOR);
  const tarballs = await writeTarballs(vendor, needed);
  const ours = [...tarballs].map(([name, file]) => `${name}@file:${VENDOR}/${file}`);
  // Only the short form of this option means the same to every package manager.
  const others = args
    .filter((one) => !isOurs(one))
    .map((one) => (one === '--save-dev' ? '-D' : one));
  const manager = packageManagerOf(project);
  const before = tarballsInUse(project);
  const output = await capture(`${manager} add`, manager, ['add', ...ours, ...others], {
    cwd: project,
    env,
  });
  const after = tarballsInUse(project);
  for (const file of before) if (!after.includes(file)) rmSync(join(vendor, file));
  return output;
}

/** Returns the file of each package. Its name has a hash, because package managers cache by path and builds share a version. */
async function writeTarballs(
  vendor: string,
  packages: ReadonlyMap<string, Manifest>,
): Promise<Map<string, string>> {
  const packed = temporaryDirectory('slotmesh-add-');
  try {
    await packWorkspace(packed.path, [...packages.keys()]);
    mkdirSync(vendor, { recursive: true });
    const files = new Map<string, string>();
    for (const { name, version } of packages.values()) {
      const original = readFileSync(join(packed.path, tarballName(name, version)));
      const built = buildVersion(version, root);
      const tarball = withManifest(original, (old: Manifest) =>
        withOursAsPeers({ ...old, version: built }),
      );
      const hash = createHash('sha256').update(tarball).digest('hex').slice(0, 8);
      const file = tarballName(name, `${built}-${hash}`);
      writeFileSync(join(vendor, file), tarball);
      files.set(name, file);
    }
    return files;
  } finally {
    await packed.remove();
  }
}

/** pnpm, Yarn and Bun ask the registry for a dependency even if the project has it. They take an optional peer from the project. */
function withOursAsPeers(manifest: Manifest): Manifest {
  const all = Object.entries(manifest.dependencies ?? {});
  const ours = all.filter(([name]) => isOurs(name)).map(([name]) => [name, manifest.version]);
  const optional = ours.map(([name]) => [name, { optional: true }]);
  return {
    ...manifest,
    dependencies: Object.fromEntries(all.filter(([name]) => !isOurs(name))),
    peerDependencies: { ...manifest.peerDependencies, ...Object.fromEntries(ours) },
    peerDependenciesMeta: { ...manifest.peerDependenciesMeta, ...Object.fromEntries(optional) },
  };
}

/** The vendored files that the project's manifest names. */
function tarballsInUse(project: string): string[] {
  const manifest = readFileSync(join(project, 'package.json'), 'utf8');
  return readdirSync(join(project, VENDOR)).filter((file) =>
    manifest.includes(`${VENDOR}/${file}"`),
  );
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
      throw new Failure(
        `this clone has no package ${name}; docs/packages/README.md lists the packages`,
        2,
      );
    }
    needed.set(...found);
    for (const one of Object.keys(found[1].dependencies ?? {}).filter(isOurs)) pending.add(one);
  }
  return needed;
}
