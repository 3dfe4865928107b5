// The simulator with the real rules as a bundle, for a test file that simulates for minutes.

import { afterAll } from 'vitest';
import { buildMutants, type MutantBuild } from '../../mutants/build.ts';
import './built.ts';

/** The bundle is deleted after the tests of the file. */
export async function useBundle(): Promise<MutantBuild> {
  const bundle = await buildMutants([]);
  afterAll(() => bundle.remove());
  return bundle;
}
