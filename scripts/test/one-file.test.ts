// A dynamic import in a built package makes an application's bundler write a second file, or refuse to write only one.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import { expect, it } from 'vitest';
import { linkPackages } from '../check/examples.ts';
import { isInternal, readEntries, readManifests } from '../check/released/entries.ts';
import { capture, root } from '../lib/run.mjs';
import { testFolder } from '../testing/lifetimes.ts';

/** The dashboard serves a folder of its package, so it never is one file. */
const ENTRIES = [...readEntries(root).keys()].filter(
  (entry) => !isInternal(entry) && entry !== '@slotmesh/dashboard',
);

/** Returns the bundle, in a folder in which nothing is installed. Rejects if it needs several files. */
async function bundle(name: string, program: string): Promise<string> {
  const project = testFolder();
  linkPackages(new Map(readManifests(root).map((one) => [one.name, one.folder])), project);
  const [input, file] = [join(project, name), join(testFolder(), name)];
  writeFileSync(input, program);
  const format = name.endsWith('.mjs') ? 'esm' : 'cjs';
  await build({ input, platform: 'node', tsconfig: false, output: { file, format } });
  return file;
}

it('no entry has a dynamic import, except for the RedisProxy of slotmesh', async () => {
  const project = testFolder();
  linkPackages(new Map(readManifests(root).map((one) => [one.name, one.folder])), project);
  const input = join(project, 'all.js');
  const lines = ENTRIES.map((entry) => `import '${entry}'; require('${entry}');`);
  writeFileSync(input, lines.join('\n'));
  const found: string[] = [];
  const plugin = {
    name: 'dynamic-imports',
    resolveDynamicImport: (specifier: string) => void found.push(specifier),
  };
  await build({ input, platform: 'node', tsconfig: false, plugins: [plugin], write: false });
  expect(found.filter((one) => !one.startsWith('node:'))).toEqual(['@slotmesh/proxy']);
});

it.each([
  ['app.mjs', "import { open } from 'slotmesh'; import { startServer } from 'slotmesh/testing';"],
  [
    'app.cjs',
    "const { open } = require('slotmesh'), { startServer } = require('slotmesh/testing');",
  ],
])('%s serves HTTP and TLS from one file', async (name, imports) => {
  const program = `${imports}
    (async () => {
      const [db, server] = [await open(), await startServer({ rest: true, tls: true })];
      console.log((await db.rest.request({ body: ['PING'] })).result, server.rest.url);
      process.exit();
    })();`;
  const output = await capture(name, process.execPath, [await bundle(name, program)], {
    cwd: testFolder(),
  });
  expect(output).toMatch(/^PONG https:/m);
});
