// The order of the test files. A file that takes a minute must not start last: the other cores would wait for it. Vitest knows how long
// files took only where it has run them before, and goes by their size elsewhere, which says little.

import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** The files that need the most processor time. */
const FIRST = [
  // These two simulate on threads of their own. Meanwhile a third process compiles the simulator, and runs its other tests.
  'packages/simulator/test/seeds.test.ts',
  'packages/simulator/test/mutants.test.ts',
  'apps/slotmesh/test/standalone.test.ts',
  'packages/simulator/test/script/scripts.test.ts',
  'packages/simulator/test/simulation.test.ts',
  'packages/simulator/test/',
  'apps/node/test/interop/benches.test.ts',
  'apps/proxy/test/clients.test.ts',
  // They start servers; the tests of the packages take milliseconds.
  'apps/',
  'scripts/test/',
];

function rankOf({ moduleId }: TestSpecification): number {
  const rank = FIRST.findIndex((path) => moduleId.includes(path));
  return rank === -1 ? FIRST.length : rank;
}

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.sort((a, b) => rankOf(a) - rankOf(b));
  }
}
