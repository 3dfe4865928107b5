// No output has a password, and advice names the flags of the right side.

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { Fleet } from '../../../../scripts/testing/servers/fleet.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { cluster, importing } from './lifetimes.ts';
import { STANDALONE, tool } from './scene.ts';

const fleet = new Fleet();
let target: ServerProcess;
let source: ServerProcess;
beforeAll(async () => {
  [target] = await cluster(fleet, 1, [], ['--rename-command', 'AUTH', '']);
  [source] = await fleet.start([slotmeshNode], [...STANDALONE, '--masterauth', 'hunter2']);
  await source.call('CONFIG', 'SET', 'requirepass', 'right');
});
afterAll(() => fleet.dispose());

it.each([
  ' redis://:hunter2@HOST',
  '"redis://:hunter2@HOST"',
  'redis+tls://:hunter2@HOST',
  'redis:/:a/hunter2=@HOST',
  'default:hunter2@HOST/0',
  'redis://me:hunter2',
  'redis://HOST?password=hunter2',
  'HOST,password=a@hunter2',
  'HOST -a hunter2',
  'HOST:hunter2',
])('hides the password of %s in any place', async (form) => {
  const word = form.replace('HOST', source.address);
  const start = importing(target, source);
  for (const words of [
    importing(target, word),
    importing(target, word, '--json'),
    ['import', word, '--from', source.address],
    [word],
    ...[word, `--form=${word}`, `--from ${word}`, `--from${word}`].map((one) => [...start, one]),
    ...['--stop-limit', '--time-limit', '--from-pass-file', '--from-secret-file'].map((flag) => [
      ...start,
      flag,
      word,
    ]),
  ]) {
    const { code, output } = await tool(words);
    expect(code).not.toBe(0);
    expect(output, String(words)).not.toContain('hunter2');
  }
});

it('hides a password without its flag, and one that a server quotes', async () => {
  for (const words of [
    importing(target, source, 'hunter2'),
    importing(target, source, '--from-pass-file', 'hunter2'),
    importing(target, 'hunter2'),
    importing(target, `redis://:hunter2@${target.address}`),
  ]) {
    expect((await tool(words)).output).toMatch(/^slotmesh-cluster: (?!.*hunter2)/s);
  }
});

it.each([
  ['', /SLOTMESH_FROM_AUTH or with --from-pass-file\n$/],
  [':right%0A@', /ends with a line end.*\(--from-user\).*SLOTMESH_SENTINEL_AUTH\n$/],
])('advises the flags of the source (%#)', async (login, advice) => {
  expect((await tool(importing(target, `redis://${login}${source.address}`))).output).toMatch(
    advice,
  );
});

it('does so for TLS too', async () => {
  const server = createServer((socket) => socket.resume().end()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect((await tool(importing(target, `127.0.0.1:${port}`))).output).toContain('give --from-tls');
});

it.each([
  '--join --requirepass hunter2',
  '--jion redis://:hunter2@db1',
  '--port 1 --bind redis://:hunter2@db1..',
  '--shards 1 -a hunter2',
  '--requirepas=hunter2',
  'redis://:a//hunter2@db1',
])('a node hides the password of %s', (line) => {
  const bin = fileURLToPath(new URL('../../../node/bin/slotmesh-node', import.meta.url));
  const options = { cwd: testFolder(), encoding: 'utf8', timeout: 30_000 } as const;
  const { stdout, stderr } = spawnSync(process.execPath, [bin, ...line.split(' ')], options);
  expect(stdout + stderr).toMatch(/^(?!.*hunter2).*(fatal|could not)/is);
});

it('a node removes its passwords from the process list', () => {
  expect(readFileSync(`/proc/${source.pid}/cmdline`, 'latin1')).toContain('--masterauth *');
});
