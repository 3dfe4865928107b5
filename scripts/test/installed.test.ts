// What users get from npm: packages packed from their built files, and installed from a registry of this test. `npm test`
// builds before it, on your own run `npm run build`.

import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { addPackages } from '../add/add-packages.ts';
import { linkPackages, PROJECTS, toolsOf, writeExamples } from '../check/examples.ts';
import { LAYERS } from '../check/layers.ts';
import { packPackage, packWorkspace } from '../check/pack.ts';
import { root } from '../lib/run.mjs';
import { bundleExamples, findBrowser, runInBrowser } from '../testing/browser.ts';
import { needProgram } from '../testing/installed.ts';
import { type PackageRegistry, startPackageRegistry } from '../testing/package-registry.ts';
import { freePort, temporaryDirectory } from '../testing/ports.ts';
import { describeReadmeJobs } from './readme-jobs.ts';

const run = promisify(execFile);
/** Our packages that depend on some from outside of this repository. */
const WITH_LIBRARIES = ['simulator', 'certificates'].map((name) => join(root, 'packages', name));
/** Packing and installing all packages takes minutes on a busy machine. */
const SETUP_MS_MAX = 600_000;

const directory = temporaryDirectory('slotmesh-installed-');
const tarballs = join(directory.path, 'tarballs');
const project = join(directory.path, 'project');
let registry: PackageRegistry;

beforeAll(async () => {
  for (const path of [tarballs, project]) mkdirSync(path);
  await Promise.all([
    packWorkspace(tarballs),
    ...[...new Set(WITH_LIBRARIES.flatMap(librariesOf))].map((one) => packPackage(one, tarballs)),
  ]);
  registry = await startPackageRegistry(tarballs);
  writeFileSync(join(project, 'package.json'), '{ "private": true }');
  await inProject('npm', 'install', 'slotmesh');
}, SETUP_MS_MAX);

afterAll(async () => {
  registry.close();
  await directory.remove();
});

/** The folders of the outside packages that a package needs, directly or not. */
function librariesOf(folder: string): string[] {
  const manifest = join(folder, 'package.json');
  const { dependencies, peerDependencies } = JSON.parse(readFileSync(manifest, 'utf8'));
  const places = createRequire(manifest).resolve.paths('any') ?? [];
  return Object.keys({ ...dependencies, ...peerDependencies })
    .filter((name) => !name.startsWith('@slotmesh/'))
    .flatMap((name) => places.map((place) => join(place, name)).find(existsSync) ?? [])
    .map((path) => realpathSync(path))
    .flatMap((path) => [path, ...librariesOf(path)]);
}

/** The settings of the user who runs the tests do not matter. */
function environment(): NodeJS.ProcessEnv {
  return {
    ...process.env,
    npm_config_registry: registry.url,
    npm_config_cache: join(directory.path, 'cache'),
    npm_config_audit: 'false',
    npm_config_fund: 'false',
    npm_config_update_notifier: 'false',
    NO_COLOR: '1',
  };
}

async function inProject(program: string, ...args: readonly string[]): Promise<string> {
  try {
    return (await run(program, args, { cwd: project, env: environment() })).stdout;
  } catch (error) {
    const { message, stdout } = error as Error & { stdout?: string };
    throw new Error(`${message}\n${stdout}`); // the compiler prints its errors there
  }
}

describe('npx', () => {
  it.each(['slotmesh', '@slotmesh/node'])(
    '%s starts a server that answers PING',
    async (command) => {
      const port = await freePort();
      const args = [command, '--port', String(port), '--bind', '127.0.0.1', '--save', ''];
      const child = spawn('npx', args, {
        ...{ cwd: project, env: environment(), detached: true },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      const ended = once(child, 'close');
      try {
        for await (const chunk of child.stdout) if (/Ready to accept/.test(String(chunk))) break;
        const socket = connect(port, '127.0.0.1').setEncoding('utf8');
        socket.write('PING\r\n');
        expect(await once(socket, 'data')).toEqual(['+PONG\r\n']);
        socket.destroy();
      } finally {
        // npx and the server are one process group.
        if (child.pid !== undefined) process.kill(-child.pid, 'SIGTERM');
        child.stdout.destroy();
        await ended;
      }
    },
  );

  it('installs a command that says its version, and how each command is used', async () => {
    const program = join(project, 'node_modules/.bin/slotmesh');
    expect(await inProject(program, '--version')).toMatch(/^slotmesh \d+\.\d+\.\d+(-dev)?$/m);
    expect(await inProject(program, 'cluster', '--help')).toMatch(/^Usage: slotmesh cluster /);
  });
});

describe('the install line of the READMEs', () => {
  const folder = join(directory.path, 'my project');

  it('gives a package with those that it needs, without a registry', async () => {
    mkdirSync(folder);
    const env = {
      ...environment(),
      npm_config_offline: 'true',
      npm_config_cache: join(folder, 'cache'),
    };
    await addPackages(folder, ['--save-dev', '@slotmesh/cluster-bus'], env);
    expect(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).devDependencies).toEqual({
      '@slotmesh/cluster-bus': expect.stringMatching(/^file:vendor\/slotmesh\//),
      '@slotmesh/crc16-slots': expect.stringMatching(/^file:vendor\/slotmesh\//),
      '@slotmesh/machine': expect.stringMatching(/^file:vendor\/slotmesh\//),
    });
    const program = "typeof require('@slotmesh/cluster-bus').BusDecoder";
    expect((await run(process.execPath, ['-p', program], { cwd: folder })).stdout).toBe(
      'function\n',
    );
  });

  it.each([
    ['no package @slotmesh/rsp', folder, '@slotmesh/rsp'],
    ['name a package', folder, 'resp'],
    ['outside the clone', root, '@slotmesh/resp'],
  ])('refuses with "%s"', async (message, where, name) => {
    await expect(addPackages(where, [name], environment())).rejects.toThrow(message);
  });
});

describe('a package with its dependencies', () => {
  /** Returns the project's node_modules. */
  async function installAlone(name: string): Promise<string> {
    const cwd = join(directory.path, `only-${name}`);
    mkdirSync(cwd);
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
    await run('npm', ['install', `@slotmesh/${name}`], { cwd, env: environment() });
    return join(cwd, 'node_modules');
  }

  it('slot-migration has at most 2.5 MB', async () => {
    const modules = await installAlone('slot-migration');
    const bytes = readdirSync(modules, { recursive: true, encoding: 'utf8' })
      .map((path) => statSync(join(modules, path)).size)
      .reduce((sum, size) => sum + size);
    expect(bytes).toBeLessThanOrEqual(2_500_000);
  });

  it("commands comes without the operator's tool", async () => {
    const names = readdirSync(join(await installAlone('commands'), '@slotmesh'));
    expect(names.filter((name) => /migration|operator/.test(name))).toEqual(['slot-migration']);
  });
});

describe('the examples of the READMEs', () => {
  let examples: string[];

  beforeAll(async () => {
    await inProject('npm', 'install', ...registry.names);
    linkPackages(toolsOf(root), project);
    const ours = registry.names.filter((name) => name.includes('slotmesh'));
    const readme = (name: string) =>
      readFileSync(join(project, 'node_modules', name, 'README.md'), 'utf8');
    examples = writeExamples(new Map(ours.map((name) => [name, readme(name)])), project);
    const compile = (folder: string) =>
      inProject(join(root, 'node_modules/.bin/tsc'), '-p', folder);
    await Promise.all(Object.keys(PROJECTS).map(compile));
  });

  it.concurrent.each(Object.keys(PROJECTS))('run in a project with %s', async (folder) => {
    await inProject(process.execPath, join(folder, 'run.mjs'), JSON.stringify(examples));
  });

  describeReadmeJobs(project);

  /** Those of the packages that need nothing of Node.js. */
  const pure = () => examples.filter((name) => LAYERS.get(name)?.pure === true);

  it.for([['bun'], ['deno', 'run', '--allow-all']])('run in %s', async (command, { skip }) => {
    const [program, ...args] = command;
    needProgram(program, spawnSync(program, ['--version']).status === 0, skip);
    await inProject(program, ...args, 'esm/run.mjs', JSON.stringify(pure()));
  });

  it('run in a browser', async ({ skip }) => {
    needProgram('chromium', findBrowser() !== null, skip);
    // A package with a folder `node` has pure rules, but its entry opens sockets.
    const files = pure()
      .filter((name) => LAYERS.get(name)?.impureFolder !== 'node')
      .map((name) => join(project, 'commonjs', `${name}.ts`));
    const bundle = await bundleExamples(files, 'examples');
    const seen = runInBrowser(bundle, "examples.finished.then(() => 'finished')");
    expect(seen).toBe('finished');
  });
});
