// The server and the proxy of a release, bundled from the repository's history, for tests of clusters with mixed versions.

import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';

const root = fileURLToPath(new URL('../..', import.meta.url));
const OUR_ENTRY = /^@slotmesh\/([a-z0-9-]+)(\/[a-z]+)?$/;
const ARCHIVE_BYTES_MAX = 256 << 20;

type App = 'node' | 'proxy';

/** The commit of the newest release. */
export const LAST_RELEASE = '3edefe63';

/** False in a shallow clone, and outside of one. */
export function hasRelease(commit: string): boolean {
  return spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status === 0;
}

/** Writes these files of a commit, by default all, into a folder. */
export function extractRelease(
  commit: string,
  folder: string,
  paths: readonly string[] = [],
): void {
  const options = { cwd: root, maxBuffer: ARCHIVE_BYTES_MAX };
  const input = execFileSync('git', ['archive', commit, '--', ...paths], options);
  execFileSync('tar', ['-x'], { cwd: folder, input });
}

/** Writes the release's `slotmesh-node` into a folder, and returns the file for Node.js to run. It has no I/O threads. */
export function buildReleasedServer(commit: string, folder: string): Promise<string> {
  return buildReleased('node', commit, folder);
}

/** The same for `slotmesh-proxy`. It cannot start further workers. */
export function buildReleasedProxy(commit: string, folder: string): Promise<string> {
  return buildReleased('proxy', commit, folder);
}

function buildReleased(app: App, commit: string, folder: string): Promise<string> {
  const paths = [`apps/${app}/package.json`, `apps/${app}/src`, ':(glob)packages/*/src/**'];
  extractRelease(commit, folder, paths);
  return bundleProgram(app, join(folder, `apps/${app}/dist/program/program.js`), folder);
}

/** Bundles a program from the sources in `tree`, and returns `file`. A benchmark gives today's sources the same treatment as a release's. */
export async function bundleProgram(app: App, file: string, tree: string = root): Promise<string> {
  const sources = {
    name: 'released-sources',
    resolveId(specifier: string): string | null {
      const [, name, entry = ''] = OUR_ENTRY.exec(specifier) ?? [];
      return name === undefined ? null : join(tree, `packages/${name}/src${entry}/index.ts`);
    },
  };
  await build({
    input: join(tree, `apps/${app}/src/process/program.ts`),
    ...{ platform: 'node', tsconfig: false, plugins: [sources] },
    output: { file, codeSplitting: false },
  });
  return file;
}
