// npm run record-release -- NAME [CHECKOUT]: records what a release guarantees, so that `npm run check` holds later versions to it.
// CHECKOUT is a built copy of the release; by default it is this one.

import { resolve } from 'node:path';
import { launch, root } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { installAndBuild } from './lib/workspace.mjs';

await launch(async () => {
  const [name = '', checkout = root] = process.argv.slice(2);
  if (!/^\w[\w.-]*$/.test(name)) {
    console.error('Usage: npm run record-release -- NAME [CHECKOUT]');
    return 2;
  }
  const env = await installAndBuild();
  const args = ['record', name, resolve(checkout)];
  return (await runTypeScript('scripts/check/main.ts', args, env)).code;
});
