// build.ts OUT_DIR [SCENARIO_DIR]: writes the static playground. `npm run site` runs it.

import { writePlayground } from './write-playground.ts';

const [outDir, scenarioDir, ...others] = process.argv.slice(2);
try {
  if (outDir === undefined || others.length > 0) throw new Error('usage: OUT_DIR [SCENARIO_DIR]');
  await writePlayground(outDir, scenarioDir);
} catch (error) {
  console.error(`slotmesh: ${(error as Error).message}`);
  process.exitCode = 1;
}
