// `npm run fuzz`, as a process.

import { readFileSync } from 'node:fs';
import { ensureNewerServers } from '../../../scripts/testing/newer-servers.ts';
import { parseSceneFile } from '../../../scripts/testing/scenes/language.ts';
import { HELP, parseArguments, UsageError } from './arguments.ts';
import { fuzz, playFile } from './fuzz.ts';

const print = (line: string): void => console.log(line);

try {
  const options = parseArguments(process.argv.slice(2));
  const missing = options === null ? null : ensureNewerServers(print);
  if (options === null) {
    print(HELP);
  } else if (missing !== null) {
    throw new UsageError(missing);
  } else if (options.file !== null) {
    const scenes = parseSceneFile(readFileSync(options.file, 'utf8'));
    process.exitCode = (await playFile(scenes, options.threads, print)) ? 0 : 1;
  } else {
    const { scenes, findings, once } = await fuzz(options, print);
    const again = once.length > 0 ? ` (${once.length} differed once, and not again: ${once})` : '';
    print(`${scenes} scenes, ${findings.length} kinds of differences${again}`);
    process.exitCode = findings.length === 0 ? 0 : 1;
  }
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`slotmesh: ${error.message}`);
  process.exitCode = 2;
}
