// Runs before the repository is packed, by `npm pack` or by an install from its git URL: installs, builds, and fills `standalone`, which is
// all that the root's package.json ships.

import { basename, join } from 'node:path';
import { launch, root } from './lib/run.mjs';
import { assemble } from './lib/standalone.mjs';
import { installAndBuild } from './lib/workspace.mjs';

/** Options of the npm that started us. They must not reach the npm that fetches pnpm. */
const OUTER_OPTIONS = ['npm_config_dry_run', 'npm_config_global', 'npm_config_json'];

await launch(async () => {
  if (isNeedless()) return 0;
  for (const name of OUTER_OPTIONS) delete process.env[name];
  await installAndBuild();
  await assemble(join(root, 'standalone'));
  return 0;
});

/** To pack, npm and pnpm run both `prepack` and `prepare`. pnpm also runs `prepare` after every install; npm's git install runs only that. */
function isNeedless() {
  const { npm_lifecycle_event: event, npm_execpath: program = '' } = process.env;
  if (event === 'prepack') return basename(program) === 'npm-cli.js';
  return event === 'prepare' && basename(program).includes('pnpm');
}
