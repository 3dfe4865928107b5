// npm run check: checks everything and writes nothing but what git ignores (the build). After the build, all steps run
// side by side, and a step with findings prints them.

import { join } from 'node:path';
import { Failure, launch, root, run } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { install, installAndBuild } from './lib/workspace.mjs';

await launch(async () => {
  const env = await install();
  /**
   * @param {string} name a tool's name
   * @param {readonly string[]} args
   */
  const tool = async (name, ...args) =>
    (await run(join(root, 'node_modules', '.bin', name), args, { env, quiet: true })).code;
  /** @param {readonly string[]} args */
  const ours = async (...args) =>
    (await runTypeScript('scripts/check/main.ts', args, env, { quiet: true })).code;
  const examples = join(root, 'node_modules', '.cache', 'slotmesh', 'examples');

  /** @type {[string, () => Promise<number>][]} */
  const steps = [
    ['types of scripts and benchmarks', () => tool('tsc', '-p', 'tsconfig.tools.json')],
    ['types of the pages', () => tool('tsc', '-p', 'apps/dashboard/page')],
    [
      "types of the READMEs' examples",
      async () =>
        (await ours('examples', examples)) ||
        (await tool('tsc', '--noEmit', '-p', join(examples, 'esm'))) ||
        (await tool('tsc', '--noEmit', '-p', join(examples, 'commonjs'))),
    ],
    ['lint and format', () => tool('biome', 'check', '--error-on-warnings', '.')],
    ['layers, cycles, purity, files, comments, deprecated, manifests', () => ours('sources')],
    ['what was released', () => ours('released')],
    ['fit to be published', () => ours('publish')],
  ];
  /** @type {string[]} */
  const failed = [];
  /** @param {[string, () => Promise<number>]} step */
  const report = async ([name, step]) => {
    const start = performance.now();
    const isOk = (await step()) === 0;
    if (!isOk) failed.push(name);
    console.log(`${name}: ${isOk ? 'ok' : 'FAILED'} in ${seconds(performance.now() - start)}`);
  };
  await report(['types of the sources (the build)', build]);
  await Promise.all(steps.map(report));
  console.log(failed.length === 0 ? '\ncheck: ok' : `\ncheck: findings in ${failed.join('; ')}`);
  return failed.length === 0 ? 0 : 1;
});

/** Builds, and makes a build that fails a finding like any other. */
async function build() {
  try {
    await installAndBuild();
    return 0;
  } catch (error) {
    if (error instanceof Failure) return 1;
    throw error;
  }
}

/** @param {number} ms */
function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}
