// The recipes in `docs/recipes` as a reader follows them: their files in an empty project, and their commands. They use the built package:
// `npm test` builds before it, on your own run `npm run build`.

import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { findBrowser } from '../../../../scripts/testing/browser.ts';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { runTool, temporaryDirectory } from '../../../../scripts/testing/real-redis.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const app = join(root, 'apps/slotmesh');
const recipes = join(root, 'docs/recipes');

interface Recipe {
  /** By name: blocks of code whose first line is `// NAME`. */
  readonly files: ReadonlyMap<string, string>;
  /** Lines of `sh` blocks. */
  readonly commands: readonly string[];
}

function readRecipe(name: string): Recipe {
  const files = new Map<string, string>();
  const commands: string[] = [];
  const text = readFileSync(join(recipes, name), 'utf8');
  for (const [, language, block] of text.matchAll(/^```(\w+)\n(.*?)^```$/gms)) {
    const file = /^\/\/ (\S+\.\w+)\n/.exec(block)?.[1];
    if (language === 'sh') commands.push(...block.trim().split('\n'));
    else if (file !== undefined) files.set(file, block);
  }
  return { files, commands };
}

/** What the commands of the recipes have installed. */
function installPackages(project: string): void {
  // As it is installed: jest would translate sources outside of node_modules, which takes a minute.
  for (const part of ['package.json', 'dist/program', 'dist/commonjs']) {
    cpSync(join(app, part), join(project, 'node_modules/slotmesh', part), { recursive: true });
  }
  const places: readonly [name: string, from: string][] = [
    ...['ioredis', 'redis', 'vitest'].map((name): [string, string] => [
      name,
      join(root, 'node_modules', name),
    ]),
    ...['jest', 'jest-environment-jsdom', 'jsdom', '@playwright/test'].map(
      (name): [string, string] => [name, join(app, 'node_modules', name)],
    ),
  ];
  for (const [name, from] of places) {
    const place = join(project, 'node_modules', name);
    mkdirSync(dirname(place), { recursive: true });
    symlinkSync(from, place);
  }
}

async function follow(recipe: Recipe, browser: string | null): Promise<void> {
  const project = temporaryDirectory('slotmesh-recipe-');
  try {
    installPackages(project.path);
    writeFileSync(join(project.path, 'package.json'), '{ "private": true }');
    for (const [name, text] of recipe.files) writeFileSync(join(project.path, name), text);
    // Playwright would download a browser of its own.
    const launchOptions = { executablePath: browser };
    const config = `export default ${JSON.stringify({ use: { launchOptions } })};\n`;
    writeFileSync(join(project.path, 'playwright.config.mjs'), config);
    const programs = [join(root, 'node_modules/.bin'), join(app, 'node_modules/.bin')];
    const env = {
      PATH: [...programs, process.env.PATH].join(delimiter),
      // These tools would take themselves for workers of the vitest that runs this test.
      ...{ VITEST: '', VITEST_WORKER_ID: '', VITEST_POOL_ID: '', NODE_ENV: 'test', CI: 'true' },
    };
    for (const command of recipe.commands) {
      if (command.startsWith('npm ')) continue;
      const [program, ...args] = command.replace(/^npx /, '').split(' ');
      const options = { cwd: project.path, env, timeoutMs: 240_000 };
      const { code, stdout, stderr } = await runTool(program, args, options);
      expect(code, `${command}\n${stdout}\n${stderr}`).toBe(0);
    }
  } finally {
    await project.remove();
  }
}

describe('the recipe', () => {
  const names = readdirSync(recipes);
  const browser = findBrowser();

  it.concurrent.for(names)('%s works', async (name, { skip }) => {
    if (name === 'playwright.md') needProgram('chromium', browser !== null, skip);
    const recipe = readRecipe(name);
    expect(recipe.files.size).toBeGreaterThan(0);
    expect(recipe.commands.length).toBeGreaterThan(1);
    await follow(recipe, browser);
  });
});
