// Bundles the built simulator with mutants, in a temporary folder. The bundle is rewritten for speed as the simulator's program is,
// which saves about 30 % of the CPU time.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'rolldown';
import { inFunctionScope } from '../../../scripts/bundle/function-scope.mjs';
import { plainFields } from '../../../scripts/bundle/plain-fields.mjs';
import { withMutants } from './edit.ts';
import { type Mutant, MutantError } from './mutant.ts';

const PACKAGES = fileURLToPath(new URL('../../', import.meta.url));

/** A simulator whose rules can have bugs. */
export interface MutantBuild {
  /** Its command line, which takes the name of the active mutant from SLOTMESH_MUTANT. */
  readonly main: URL;
  /** The package itself. */
  readonly index: URL;
  /** What a thread of `runPool` runs. */
  readonly worker: URL;
  /** Deletes the build. */
  remove(): void;
}

/**
 * Builds the simulator with all these mutants in a temporary folder; see {@link withMutants}. Rejects with
 * {@link MutantError} where the packages are not built, or a mutant does not apply.
 */
export async function buildMutants(mutants: readonly Mutant[]): Promise<MutantBuild> {
  const input = ['cli/main', 'cli/worker', 'index'].map((one) =>
    builtOf(`simulator/src/${one}.ts`),
  );
  if (!input.every(existsSync)) {
    throw new MutantError('NOT_BUILT', 'the simulator is not built: npm run build');
  }
  const modules = mutatedModules(mutants);
  const dir = mkdtempSync(join(tmpdir(), 'slotmesh-mutant-'));
  const remove = (): void => rmSync(dir, { recursive: true, force: true });
  try {
    writeFileSync(join(dir, 'package.json'), '{ "type": "module" }');
    await build({
      input,
      platform: 'node',
      checks: { pluginTimings: false },
      plugins: [
        {
          name: 'mutants',
          load: (path) => modules.get(path),
          renderChunk: (code, { isEntry }) => (isEntry ? null : inFunctionScope(code)),
        },
        plainFields(),
      ],
      output: { dir },
    });
  } catch (error) {
    remove();
    throw error;
  }
  const at = (name: string): URL => pathToFileURL(join(dir, `${name}.js`));
  return { main: at('main'), index: at('index'), worker: at('worker'), remove };
}

/** The new text of each built module that has mutants, by its path. */
function mutatedModules(mutants: readonly Mutant[]): Map<string, string> {
  const modules = new Map<string, string>();
  for (const file of new Set(mutants.flatMap(({ edits }) => edits.map(({ file }) => file)))) {
    const built = builtOf(file);
    if (!existsSync(built)) throw new MutantError('DOES_NOT_APPLY', `there is no ${file}`);
    modules.set(built, withMutants(file, readFileSync(built, 'utf8'), mutants));
  }
  return modules;
}

function builtOf(file: string): string {
  return join(PACKAGES, file.replace('/src/', '/dist/').replace(/\.ts$/, '.js'));
}
