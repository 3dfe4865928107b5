// The simulator with the real rules as a bundle, for a test file that simulates for minutes.

import { afterAll, beforeAll } from 'vitest';
import { buildMutants, type MutantBuild } from '../../mutants/build.ts';
import { tuneEngine } from '../../src/cli/engine.ts';
import './built.ts';

/** The bundle is deleted after the tests of the file. */
export async function useBundle(): Promise<MutantBuild> {
  const bundle = await buildMutants([]);
  beforeAll(tuneEngine);
  afterAll(() => bundle.remove());
  return bundle;
}
