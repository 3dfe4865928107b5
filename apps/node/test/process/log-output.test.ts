// The log of a process whose output cannot take it: the node goes on.

import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { freeClusterPort } from '../../../../scripts/testing/ports.ts';
import { NodeProcess, PROGRAM } from '../support/node-process.ts';

const dir = mkdtempSync(join(tmpdir(), 'slotmesh-output-'));
const canLimit = spawnSync('prlimit', ['--version']).status === 0;
const ends: (() => void | Promise<void>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
  rmSync(dir, { recursive: true, force: true });
});

/** Sends commands whose handling writes log lines, and sees that they are answered. */
async function makesLines(port: number): Promise<void> {
  const client = await TestClient.open(port);
  ends.push(() => client.close());
  for (let i = 0; i < 3; i++) expect(await client.text('save')).toMatch(/^(OK|ERR)/);
}

it.runIf(existsSync('/dev/full'))('is lost on a full disk', async () => {
  const port = await freeClusterPort();
  const full = openSync('/dev/full', 'w');
  const args = [PROGRAM, '--port', String(port), '--bind', '127.0.0.1', '--dir', dir];
  const child = spawn(process.execPath, args, { stdio: ['ignore', full, 'ignore'] });
  ends.push(() => void child.kill('SIGKILL'));
  await expect.poll(() => makesLines(port).then(() => 'up'), { timeout: 60_000 }).toBe('up');
  expect(child.exitCode).toBeNull();
});

it('is lost when its reader has gone', async () => {
  const node = await NodeProcess.start([], { cluster: false });
  ends.push(() => node.discard());
  node.child.stdout?.destroy();
  await makesLines(node.port);
  expect(node.child.exitCode).toBeNull();
});

it('tells that the data file has reached the limit for files', async ({ skip }) => {
  needProgram('prlimit', canLimit, skip);
  const launcher = ['prlimit', '--fsize=2000'];
  const node = await NodeProcess.start(['--save', ''], { cluster: false, launcher });
  ends.push(() => node.discard());
  const client = await node.client();
  ends.push(() => client.close());
  // Noise that does not compress, or the data file would stay below the limit.
  const noise = Array.from({ length: 9000 }, (_, i) => ((i * 7919) ^ (i >> 3)) % 94).map((n) =>
    String.fromCharCode(33 + n),
  );
  await client.text('set', 'a', noise.join(''));
  await client.text('config', 'set', 'rdbcompression', 'no');
  expect(await client.text('save')).toBe('ERR');
  expect(await client.text('ping')).toBe('PONG');
  await node.logged('# Failed saving the DB: write: ');
});

it('shows the control characters of a script as escapes, and keeps its UTF-8', async () => {
  const node = await NodeProcess.start([], { cluster: false });
  ends.push(() => node.discard());
  const client = await node.client();
  ends.push(() => client.close());
  await client.text('eval', "redis.log(3, 'a\\27[2J\\7\\231\\183\\145 end') return 'OK'", '0');
  await node.logged('緑 end');
  expect(node.log).toContain('# a\\x1b[2J\\x07緑 end');
});
