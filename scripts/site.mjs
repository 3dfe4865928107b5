// npm run site [-- --base /PATH/] [--serve [--port N]]: builds the manual, the handbook and the playground as one static site.
//
// VitePress has a manifest and a lockfile of its own in docs/.vitepress. So only this command installs it, and its older Vite stays
// apart from that of the tests.

import { copyFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Failure, launch, root, run } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { install } from './lib/workspace.mjs';

const USAGE = `Usage: npm run site -- [--base /PATH/] [--serve [--port N]]

Builds the site in docs/.vitepress/dist.
  --base /PATH/  the path at which the site is served (default /)
  --serve        then serves it on 127.0.0.1, until Ctrl-C
  --port N       the port for that (4173, or the next free one); 0 for any free one`;

const SITE = join(root, 'docs', '.vitepress');
const VITEPRESS = join(SITE, 'node_modules', 'vitepress', 'bin', 'vitepress.js');
/** VitePress copies this folder into the site. */
const PUBLIC = join(SITE, 'cache', 'public');

await launch(async () => {
  const { base, serve, port, help } = readOptions();
  if (help) {
    console.log(USAGE);
    return 0;
  }
  const env = await install();
  await installVitePress(env);
  const tsc = join(root, 'node_modules', '.bin', 'tsc');
  await must('the type check of the site', run(tsc, ['-p', SITE], { env }));

  console.log('slotmesh: building the playground');
  rmSync(PUBLIC, { recursive: true, force: true });
  const folders = [join(PUBLIC, 'playground'), join(root, 'docs', 'handbook', 'scenarios')];
  const playground = runTypeScript('apps/dashboard/playground/build.ts', folders, env);
  await must('the build of the playground', playground);

  const build = run(process.execPath, [VITEPRESS, 'build', 'docs', '--base', base], { env });
  await must('the build of the site', build);
  console.log(`slotmesh: the site is in docs/.vitepress/dist, for the path ${base}`);
  if (serve) await serveSite(base, port);
  return 0;
});

/**
 * Not by VitePress: its server listens on all addresses, and answers `playground/` with the manual's `playground.html`.
 * @param {string} base
 * @param {string | undefined} port
 */
async function serveSite(base, port) {
  const { preview } = await import('vite');
  const chosen = port === undefined ? {} : { port: Number(port), strictPort: true };
  const server = await preview({
    ...{ root: SITE, base, configFile: false, appType: 'mpa' },
    preview: { host: '127.0.0.1', ...chosen },
  }).catch((error) => {
    throw new Failure(`the site cannot be served: ${error.message}`);
  });
  const url = server.resolvedUrls?.local[0];
  console.log(`Manual: ${url}\nPlayground: ${url}playground/\nCtrl-C stops the server.`);
}

function readOptions() {
  const options = /** @type {const} */ ({
    base: { type: 'string', default: '/' },
    serve: { type: 'boolean' },
    port: { type: 'string' },
    help: { type: 'boolean' },
  });
  try {
    const { values } = parseArgs({ options });
    const { port, serve } = values;
    if (port !== undefined && !(serve && /^\d+$/.test(port) && Number(port) <= 65_535)) {
      throw new Error('--port needs --serve, and a number from 0 to 65535');
    }
    if (/^(\/[\w~-][\w.~-]*)*\/?$/.test(values.base)) {
      return { ...values, base: values.base.replace(/\/?$/, '/') };
    }
    throw new Error(`--base needs a path such as /slotmesh/, not '${values.base}'`);
  } catch (error) {
    throw new Failure(`${/** @type {Error} */ (error).message}\n${USAGE}`, 2);
  }
}

/**
 * Does nothing if the lockfile has not changed since the last installation.
 * @param {NodeJS.ProcessEnv} env
 */
async function installVitePress(env) {
  const lockfile = join(SITE, 'package-lock.json');
  const installed = join(SITE, 'node_modules', '.installed-lock.json');
  if (existsSync(installed) && readFileSync(installed).equals(readFileSync(lockfile))) return;
  console.log('slotmesh: installing VitePress');
  const args = ['ci', '--prefix', SITE, '--ignore-scripts', '--no-audit', '--no-fund'];
  await must('the installation of VitePress', run('npm', args, { env, quiet: true }));
  copyFileSync(lockfile, installed);
}

/**
 * @param {string} what
 * @param {Promise<{ code: number }>} outcome
 */
async function must(what, outcome) {
  const { code } = await outcome;
  if (code !== 0) throw new Failure(`${what} has failed: see above`, code);
}
