// npm run fix: completes the manifests, assembles the kernels, formats the code and applies the linter's safe fixes.

import { join } from 'node:path';
import { launch, root, run } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { install } from './lib/workspace.mjs';

await launch(async () => {
  const env = await install();
  const { code } = await runTypeScript('scripts/check/main.ts', ['fix'], env);
  if (code !== 0) return code;
  const biome = join(root, 'node_modules', '.bin', 'biome');
  return (await run(biome, ['check', '--write', '.'], { env })).code;
});
