// Plays `released/<release>/commands.txt`: command lines with the output and the exit codes that the release gave.
//
//   $ COMMAND   runs it in sh, in a new folder. $A to $D are free ports, and $FILES is the release's folder
//   ? COMMAND   repeats it until it gives the result, as `until` does in a script
//   & COMMAND   starts it, and waits for its output. It gets SIGTERM at the end, the last one first
//   TEXT        is part of the output
//   [N]         is the exit code; 0 if this line is missing
//
// To play a file with the release itself, set SLOTMESH_RELEASES to a folder with a built checkout for each <release>.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { linkPackages } from '../check/examples.ts';
import { testFolder } from '../testing/lifetimes.ts';
import { freeClusterPort } from '../testing/ports.ts';
import { describeWithRedis } from '../testing/real-redis.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const FILES = fileURLToPath(new URL('released', import.meta.url));
const RELEASES = readdirSync(FILES).filter((name) => !name.startsWith('.'));
const WAIT = { timeout: 60_000, interval: 100 };

/** Links the packages of a checkout into a folder, and writes their commands into its `bin`. */
function install(checkout: string, directory: string, release: string): void {
  const packages = ['apps', 'packages']
    .flatMap((group) =>
      readdirSync(join(checkout, group)).map((name) => join(checkout, group, name)),
    )
    .filter((folder) => existsSync(join(folder, 'package.json')))
    .map((folder) => ({
      folder,
      ...JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')),
    }));
  linkPackages(new Map(packages.map(({ name, folder }) => [name, folder])), directory);
  mkdirSync(join(directory, 'bin'));
  // Two packages have a command of this name.
  const owner = release === 'fbea207' ? '@slotmesh/node' : '@slotmesh/cluster';
  for (const { name, folder, bin = {} } of packages) {
    for (const [command, file] of Object.entries<string>(bin)) {
      if (command === 'slotmesh-cluster' && name !== owner) continue;
      const script = `#!/bin/sh\nexec '${process.execPath}' '${join(folder, file)}' "$@"\n`;
      writeFileSync(join(directory, 'bin', command), script, { mode: 0o755 });
    }
  }
}

function stepsOf(text: string) {
  const [, ...blocks] = text.split(/^(?=[$?&] )/m);
  return blocks.map((block) => {
    const [first, ...lines] = block.split('\n').filter((line) => /^[^#]/.test(line));
    const code = /^\[\d+\]$/.test(lines.at(-1) ?? '') ? Number(lines.pop()!.slice(1, -1)) : 0;
    return { kind: first[0], command: first.slice(2), lines, code };
  });
}

function start(step: ReturnType<typeof stepsOf>[number], cwd: string, env: NodeJS.ProcessEnv) {
  const line = step.kind === '&' ? `exec ${step.command}` : step.command;
  const child = spawn('sh', ['-c', line], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const closed = once(child, 'close');
  onTestFinished(async () => void (child.kill() && (await closed)));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => (output += text));
  }
  const expectOutput = () => {
    for (const text of step.lines) expect(output, step.command).toContain(text);
  };
  const expectResult = async () => {
    const [code] = await closed;
    expect(code, `${step.command}\n${output}`).toBe(step.code);
    expectOutput();
  };
  return { child, expectOutput, expectResult };
}

describeWithRedis('the command lines of a release', () => {
  it.each(RELEASES)('give the results of %s', async (release) => {
    const path = testFolder();
    const { SLOTMESH_RELEASES, PATH } = process.env;
    install(SLOTMESH_RELEASES ? join(SLOTMESH_RELEASES, release) : ROOT, path, release);
    const env: NodeJS.ProcessEnv = { PATH: `${path}/bin:${PATH}`, FILES: join(FILES, release) };
    for (const name of 'ABCD') env[name] = String(await freeClusterPort());
    const steps = stepsOf(readFileSync(join(FILES, release, 'commands.txt'), 'utf8'));
    expect(steps).not.toEqual([]);
    const running: ReturnType<typeof start>[] = [];
    for (const step of steps) {
      const run = () => start(step, path, env).expectResult();
      if (step.kind === '$') await run();
      else if (step.kind === '?') await vi.waitFor(run, WAIT);
      else {
        running.unshift(start(step, path, env));
        await vi.waitFor(running[0].expectOutput, WAIT);
      }
    }
    for (const { child, expectResult } of running) {
      child.kill();
      await expectResult();
    }
  });
});
