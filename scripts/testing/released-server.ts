// The server of a release, bundled from the repository's history, for tests of clusters with mixed versions.

import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';

const root = fileURLToPath(new URL('../..', import.meta.url));
const OUR_ENTRY = /^@slotmesh\/([a-z0-9-]+)(\/[a-z]+)?$/;
const ARCHIVE_BYTES_MAX = 256 << 20;

/** The commit of the newest release. */
export const LAST_RELEASE = 'eb3707d2';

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

/** Writes the release's `slotmesh-node` into an empty folder, and returns the file for Node.js to run. It has no I/O threads. */
export async function buildReleasedServer(commit: string, folder: string): Promise<string> {
  const paths = ['apps/node/package.json', 'apps/node/src', ':(glob)packages/*/src/**'];
  extractRelease(commit, folder, paths);
  const sources = {
    name: 'released-sources',
    resolveId(specifier: string): string | null {
      const [, name, entry = ''] = OUR_ENTRY.exec(specifier) ?? [];
      return name === undefined ? null : join(folder, `packages/${name}/src${entry}/index.ts`);
    },
  };
  const file = join(folder, 'apps/node/dist/program/program.js');
  await build({
    input: join(folder, 'apps/node/src/process/program.ts'),
    ...{ platform: 'node', tsconfig: false, plugins: [sources] },
    output: { file, codeSplitting: false },
  });
  return file;
}
