// The order of the test files. A file that takes a minute must not start last: the other cores would wait for it. Vitest knows how long
// files took only where it has run them before, and goes by their size elsewhere, which says little.

import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** The files that take longest. */
const FIRST = [
  'packages/simulator/test/seeds.test.ts',
  'packages/simulator/test/mutants.test.ts',
  'apps/node/test/interop/benches.test.ts',
  'apps/slotmesh/test/standalone.test.ts',
  'scripts/test/installed.test.ts',
  'packages/simulator/test/script/scripts.test.ts',
  'packages/simulator/test/simulation.test.ts',
  'apps/node/test/growth/bench.test.ts',
  // They wait for servers, which costs nothing while the files above keep the cores busy.
  '/apps/',
  'scripts/test/',
  'packages/simulator/test/',
];

function rankOf({ moduleId }: TestSpecification): number {
  const index = FIRST.findIndex((path) => moduleId.includes(path));
  return index === -1 ? FIRST.length : index;
}

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.sort((a, b) => rankOf(a) - rankOf(b));
  }
}
