// npm run test:kubernetes: installs the Helm chart on a real control plane with made-up machines.

import { launch } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { installAndBuild } from './lib/workspace.mjs';

await launch(async () => {
  const env = await installAndBuild();
  return (await runTypeScript('apps/slotmesh/test/deploy/kubernetes/main.ts', [], env)).code;
});
