// Runs a package in a browser: bundled as a user's page would have it, and without Node.js.

import { spawnSync } from 'node:child_process';
import { accessSync, constants, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Rolldown } from 'vite';

const root = fileURLToPath(new URL('../..', import.meta.url));
const BROWSERS = ['chromium', 'chromium-browser', 'google-chrome'];

export interface Bundle {
  /** A classic script that puts the exports of the package into one global variable. */
  readonly code: string;
  /** The files that went into it. */
  readonly modules: readonly string[];
}

/** Bundles the sources of a package of this repository; `name` is the global variable. */
export async function bundle(packageName: string, name: string): Promise<Bundle> {
  const output = (await build({
    ...{ root, configFile: false, logLevel: 'error' },
    resolve: {
      alias: [
        { find: /^@slotmesh\/([\w-]+)(\/\w+)?$/, replacement: `${root}packages/$1/src$2/index.ts` },
      ],
    },
    build: {
      ...{ write: false, minify: false, target: 'es2023' },
      lib: { entry: `packages/${packageName}/src/index.ts`, formats: ['iife'], name },
    },
  })) as Rolldown.RolldownOutput[];
  const [chunk] = output[0].output;
  return { code: chunk.code, modules: chunk.moduleIds };
}

/** What the examples use of `node:assert`, for browsers. Values are equal if they are printed alike. */
const ASSERT = `
import { stringify } from 'fast-check';
const assert = (value, message) => {
  if (!value) throw new Error(message ?? 'assertion failed');
};
const deepEqual = (actual, expected) =>
  assert(stringify(actual) === stringify(expected), stringify(actual) + ' is not ' + stringify(expected));
const match = (text, pattern) => assert(pattern.test(text), text + ' does not match ' + pattern);
const throws = (act, expected) => {
  let error;
  try {
    act();
  } catch (thrown) {
    error = thrown;
  }
  assert(error !== undefined, 'nothing was thrown');
  if (expected instanceof RegExp) match(String(error), expected);
  else if (typeof expected === 'function') assert(expected.prototype ? error instanceof expected : expected(error));
  else if (typeof expected === 'object') for (const name in expected) deepEqual(error[name], expected[name]);
};
export default Object.assign(assert, { ok: assert, equal: deepEqual, deepEqual, match, throws });
`;

/**
 * Bundles modules that use `node:assert/strict` and nothing else of Node.js. Each exports a promise `finished`; the global variable `name` has the
 * promise that all of them are.
 */
export async function bundleExamples(files: readonly string[], name: string): Promise<Bundle> {
  const modules = new Map([
    ['virtual:assert', ASSERT],
    [
      'virtual:examples',
      `${files.map((file, i) => `import { finished as f${i} } from ${JSON.stringify(file)};`).join('\n')}
       export const finished = Promise.all([${files.map((_, i) => `f${i}`).join()}]);`,
    ],
  ]);
  const output = (await build({
    ...{ root, configFile: false, logLevel: 'error' },
    resolve: { alias: { 'node:assert/strict': 'virtual:assert' } },
    plugins: [
      {
        name: 'examples',
        resolveId(id) {
          // Vite takes the entry for a path from the root.
          const name = id.replace(/^.*(?=virtual:)/, '');
          return modules.has(name) ? `\0${name}` : null;
        },
        load: (id) => modules.get(id.slice(1)) ?? null,
      },
    ],
    build: {
      ...{ write: false, minify: false, target: 'es2023' },
      lib: { entry: 'virtual:examples', formats: ['iife'], name },
    },
  })) as Rolldown.RolldownOutput[];
  const [chunk] = output[0].output;
  return { code: chunk.code, modules: chunk.moduleIds };
}

/**
 * Runs a program in a page that has loaded the bundle. Gives the text that the program resolves to, or null where there is no browser on
 * PATH. The program is an expression; it may be a promise.
 */
export function runInBrowser({ code }: Bundle, program: string): string | null {
  const browser = findBrowser();
  if (browser === null) return null;
  const directory = mkdtempSync(join(tmpdir(), 'slotmesh-browser-'));
  try {
    const page = join(directory, 'page.html');
    writeFileSync(join(directory, 'bundle.js'), code);
    writeFileSync(page, pageOf(program));
    const { stdout, stderr } = spawnSync(
      browser,
      [
        ...['--headless', '--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage'],
        ...['--disable-background-networking', '--virtual-time-budget=30000'],
        ...[`--user-data-dir=${join(directory, 'profile')}`, '--dump-dom', `file://${page}`],
      ],
      { encoding: 'utf8', timeout: 100_000 },
    );
    return /<output>(.*)<\/output>/s.exec(stdout)?.[1] ?? `no output: ${stderr}`;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function pageOf(program: string): string {
  return `<!doctype html><meta charset="utf-8">
<output></output>
<script src="bundle.js"></script>
<script>
  const show = (text) => { document.querySelector('output').textContent = text; };
  Promise.resolve().then(() => eval(${JSON.stringify(program)})).then(show, (error) => show(error.stack));
</script>
`;
}

/** The path of a chromium on PATH, or null. */
export function findBrowser(): string | null {
  for (const directory of (process.env.PATH ?? '').split(delimiter)) {
    for (const name of BROWSERS) {
      const path = join(directory, name);
      if (isExecutable(path)) return path;
    }
  }
  return null;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
