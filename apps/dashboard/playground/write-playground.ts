// Writes the playground as a flat folder of static files. All its URLs are relative.

import { appendFile, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseScenario } from '@slotmesh/playground';
import { optionsWith, RunRecorder, Simulation } from '@slotmesh/simulator';
import { build } from 'rolldown';
import { resolveSource } from '../../../scripts/lib/ts-hooks.mjs';
import { bundlePage } from '../page/bundle.mjs';
import { CATALOG_FILE, type CatalogEntry, EXAMPLE_FILE, WORKER_FILE } from './files.ts';

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Replaces the folder `outDir`. Each file NAME.txt of `scenarioDir` becomes `?scenario=NAME`. */
export async function writePlayground(outDir: string, scenarioDir?: string): Promise<void> {
  const catalog = scenarioDir === undefined ? [] : await readCatalog(scenarioDir);
  await bundlePage({
    entry: here('main.tsx'),
    outDir,
    title: 'slotmesh playground',
    styles: [here('panels/panels.css'), here('picture/picture.css')],
  });
  const licence = await readFile(here('../node_modules/@msgpack/msgpack/LICENSE'), 'utf8');
  await Promise.all([
    bundleWorker(join(outDir, WORKER_FILE)),
    writeFile(join(outDir, CATALOG_FILE), JSON.stringify(catalog)),
    writeFile(join(outDir, EXAMPLE_FILE), recordExample()),
    appendFile(join(outDir, 'licenses.txt'), `\n@msgpack/msgpack\n\n${licence}`),
  ]);
}

function bundleWorker(file: string): Promise<unknown> {
  const resolveId = (id: string): string | null =>
    id.startsWith('@slotmesh/') ? fileURLToPath(resolveSource(id)) : null;
  return build({
    ...{ input: here('worker.ts'), platform: 'browser', tsconfig: false },
    plugins: [{ name: 'workspace-sources', resolveId }],
    output: { file, format: 'es', minify: true },
  });
}

async function readCatalog(folder: string): Promise<CatalogEntry[]> {
  const files = (await readdir(folder)).filter((name) => name.endsWith('.txt')).sort();
  return Promise.all(
    files.map(async (file) => {
      const source = await readFile(join(folder, file), 'utf8');
      try {
        return { name: basename(file, '.txt'), scenario: parseScenario(source) };
      } catch (error) {
        throw new Error(`${join(folder, file)}: ${(error as Error).message}`);
      }
    }),
  );
}

/** A short run of the simulator, in which nodes crash and the network splits. */
function recordExample(): Uint8Array {
  const options = optionsWith(7, {
    ...{ nodes: 6, voters: 3, nodeTimeoutMs: 2000, faultyMs: 30_000, start: 'files' },
    ...{ faults: ['crash', 'partition'], operators: [] },
  });
  let recorder!: RunRecorder;
  const { failure } = new Simulation(options, {
    observe: (world) => {
      recorder = new RunRecorder(world);
      return recorder.observers();
    },
  }).run();
  return recorder.encode(failure?.message ?? null);
}
