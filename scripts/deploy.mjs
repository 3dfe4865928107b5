// npm run test:deploy: runs the files of deploy/ as real processes, and installs the Helm chart on a real control plane.

import { launch } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { installAndBuild } from './lib/workspace.mjs';

await launch(async () => {
  const env = await installAndBuild();
  const scenes = process.argv.slice(2);
  return (await runTypeScript('apps/slotmesh/test/deploy/main.ts', scenes, env)).code;
});
