// node CLONE/scripts/add.mjs NAME...: `npm install` for a user's project, with our packages taken from this clone.

import { launch } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { installAndBuild } from './lib/workspace.mjs';

const USAGE = `Usage, in your project: node CLONE/scripts/add.mjs [npm's options] NAME...

Works like npm install, but takes slotmesh and @slotmesh/* from this clone. It builds
them, and keeps their tarballs in vendor/slotmesh of your project.

Example: node ../slotmesh/scripts/add.mjs @slotmesh/resp`;

await launch(async () => {
  const args = process.argv.slice(2);
  if (args.length === 0 || args.includes('--help')) {
    console.log(USAGE);
    return args.length === 0 ? 2 : 0;
  }
  const env = await installAndBuild();
  return (await runTypeScript('scripts/add/main.ts', [process.cwd(), ...args], env)).code;
});
