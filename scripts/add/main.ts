// For add.mjs. The arguments are the project's folder, and then those for its package manager.

import { launch } from '../lib/run.mjs';
import { addPackages } from './add-packages.ts';

await launch(async () => {
  const [project, ...args] = process.argv.slice(2);
  console.log((await addPackages(project, args, process.env)).trim());
  return 0;
});
