// node CLONE/scripts/add.mjs NAME...: `npm install` for a user's project, with our packages taken from this clone.

import { launch } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { installAndBuild } from './lib/workspace.mjs';

const USAGE = `Usage, in your project: node CLONE/scripts/add.mjs [options] NAME...

Works like npm install, but takes slotmesh and @slotmesh/* from this clone. It builds
them, and keeps their tarballs in vendor/slotmesh of your project. It runs the
project's package manager (npm, pnpm, yarn or bun), which gets the options.

Example: node ../slotmesh/scripts/add.mjs @slotmesh/resp`;

await launch(async () => {
  const args = process.argv.slice(2);
  if (args.length === 0 || args.includes('--help')) {
    console.log(USAGE);
    return args.length === 0 ? 2 : 0;
  }
  await installAndBuild();
  // The build's environment has our pnpm, and the project needs the user's.
  return (await runTypeScript('scripts/add/main.ts', [process.cwd(), ...args], process.env)).code;
});
