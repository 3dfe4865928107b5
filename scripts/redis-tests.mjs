// npm run redis-tests -- SOURCES [UNIT...]: installs, builds, and runs the tests of Redis's own sources against our server. SOURCES is an
// unpacked archive of Redis 7.0, and a UNIT is one like `unit/type/list`; default: all.
//
// The tests start `src/redis-server`, so they run in a copy where that is our server. They need tclsh, redis-cli and redis-benchmark. Some
// fail for known reasons: they use append-only files, or subcommands of DEBUG that our server does not have.

import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Failure, launch, root, run } from './lib/run.mjs';
import { installAndBuild } from './lib/workspace.mjs';

const SERVER = join(root, 'apps', 'node', 'bin', 'slotmesh-node');
/** The tests wait for the process id in the log. */
const PROGRAMS = {
  'redis-server': `echo " PID: $$"\nexec node '${SERVER}' "$@"`,
  'redis-cli': 'exec redis-cli "$@"',
  'redis-benchmark': 'exec redis-benchmark "$@"',
};
/** Goes on after a test that throws. */
const OPTIONS = ['--durable', '--clients', '1'];

/**
 * @param {string} sources
 * @param {string} folder
 */
function copyTests(sources, folder) {
  for (const name of ['runtest', 'tests']) {
    cpSync(join(sources, name), join(folder, name), { recursive: true });
  }
  mkdirSync(join(folder, 'src'));
  for (const [name, script] of Object.entries(PROGRAMS)) {
    writeFileSync(join(folder, 'src', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
}

await launch(async () => {
  const [sources, ...units] = process.argv.slice(2);
  if (sources === undefined || !existsSync(join(resolve(sources), 'runtest'))) {
    throw new Failure('usage: npm run redis-tests -- SOURCES [UNIT...]', 2);
  }
  const env = await installAndBuild();
  const folder = mkdtempSync(join(tmpdir(), 'slotmesh-redis-tests-'));
  try {
    copyTests(resolve(sources), folder);
    const args = [...OPTIONS, ...units.flatMap((unit) => ['--single', unit])];
    return (await run('sh', ['-c', 'cd "$0" && exec ./runtest "$@"', folder, ...args], { env }))
      .code;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
