// Runs scene.ts in namespaces of its own. Its network has no way out, its /etc/hosts is private, and all its processes end with it.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../../scripts/testing/ports.ts';

const NAMESPACES = ['--map-root-user', '--net', '--mount', '--pid', '--kill-child', '--mount-proc'];
const TYPESCRIPT = new URL('../../../../scripts/lib/register-ts.mjs', import.meta.url).href;
const SCENE = fileURLToPath(new URL('scene.ts', import.meta.url));

/** Why this machine cannot run the scene; null if it can. */
function obstacle(): string | null {
  const trial = 'ip link add name lan type bridge && ip link add name one type veth peer name two';
  const { status, stderr, error } = spawnSync('unshare', [...NAMESPACES, 'sh', '-c', trial]);
  return status === 0 ? null : `no network namespaces: ${error?.message ?? stderr}`;
}

it('the runbooks lose no acknowledged write, and the cluster heals at new addresses', async ({
  skip,
}) => {
  const reason = obstacle();
  if (process.env.CI === 'true') expect(reason).toBeNull();
  if (reason !== null) skip(reason);
  const folder = temporaryDirectory('slotmesh-runbooks-');
  const scene = spawn('unshare', [...NAMESPACES, process.execPath, '--import', TYPESCRIPT, SCENE], {
    cwd: folder.path,
  });
  const closed = once(scene, 'close');
  onTestFinished(async () => {
    scene.kill('SIGKILL');
    await closed;
    await folder.remove();
  });
  let output = '';
  for (const stream of [scene.stdout, scene.stderr]) stream.on('data', (text) => (output += text));
  const [code] = await closed;
  expect(code, output).toBe(0);
  expect(output).toMatch(/^found all [1-9]\d* acknowledged writes$/m);
}, 900_000);
