// Runs the benches: all, or those of the packages that are named (`resp`, `node`, or a part of the file's path).
// `--only=HGET,SADD` chooses rows, where a bench has many.

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { BenchOptions } from '../bench-kit.ts';
import { ensureNewerServers } from '../testing/newer-servers.ts';

/** What a bench file exports. */
interface BenchModule {
  run(options: BenchOptions): Promise<void>;
}

const root = fileURLToPath(new URL('../..', import.meta.url));

/** All bench files, as paths from the root, in alphabetical order: apps first. */
function findBenches(): string[] {
  return ['apps', 'packages']
    .flatMap((kind) => readdirSync(join(root, kind)).map((name) => `${kind}/${name}/bench`))
    .filter((directory) => existsSync(join(root, directory)))
    .flatMap((directory) =>
      readdirSync(join(root, directory), { recursive: true }).map((file) => `${directory}/${file}`),
    )
    .filter((file) => file.endsWith('.bench.ts'))
    .sort();
}

/** A name is a package's (`resp`, `@slotmesh/resp`, `packages/resp`), a folder of benches (`growth`), a file (`json`), or the end of a path. */
function isWanted(file: string, names: readonly string[]): boolean {
  if (names.length === 0) return true;
  const [kind, folder] = file.split('/');
  return names.some((name) => {
    const clean = name.replace(/^@slotmesh\//, '').replace(/\/$/, '');
    const isPackage = clean === folder || clean === `${kind}/${folder}`;
    const isFile = file.endsWith(clean) || file.endsWith(`/${clean}.bench.ts`);
    return isPackage || file.includes(`/bench/${clean}/`) || isFile;
  });
}

async function main(args: readonly string[]): Promise<number> {
  const quick = args.includes('--quick');
  const only = args.flatMap((arg) => /^--only=(.+)$/.exec(arg)?.[1].split(',') ?? []);
  const names = args.filter((arg) => arg !== '--quick' && !/^--only=./.test(arg));
  const unknown = names.find((name) => name.startsWith('-'));
  if (unknown !== undefined) {
    console.error(
      `slotmesh: unknown option ${unknown}; usage: npm run bench -- [--quick] [--only=ROW,...] [package]...`,
    );
    return 1;
  }
  const files = findBenches().filter((file) => isWanted(file, names));
  if (files.length === 0) {
    console.error(`slotmesh: there is no bench of ${names.join(', ') || 'anything'}`);
    return 1;
  }
  const needsPeers = files.some((file) => file.startsWith('apps/'));
  const problem = needsPeers ? ensureNewerServers(console.log) : null;
  if (problem !== null) console.error(`slotmesh: ${problem}`);
  let failed = 0;
  for (const file of files) {
    console.log(`\n== ${file}${quick ? ' (quick: the figures mean nothing)' : ''}\n`);
    try {
      const bench: BenchModule = await import(pathToFileURL(join(root, file)).href);
      await bench.run({ quick, only });
    } catch (error) {
      failed++;
      console.error(`${file} failed:`, error);
    }
  }
  return failed === 0 ? 0 : 1;
}

process.exitCode = await main(process.argv.slice(2));
