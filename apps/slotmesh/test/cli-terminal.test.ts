// The prompt of `slotmesh cli`, on streams that stand for a terminal.

import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { temporaryDirectory } from '../../../scripts/testing/ports.ts';
import { CliClient } from '../src/cli/client.ts';
import { HISTORY_LINES_MAX, HistoryFile } from '../src/cli/history.ts';
import { readTerminal } from '../src/cli/terminal.ts';
import { startServer } from '../src/testing/index.ts';

const UP = '\x1b[A';
const directory = temporaryDirectory('slotmesh-cli-');
beforeAll(() => void vi.stubEnv('TERM', 'xterm'));
afterAll(() => {
  vi.unstubAllEnvs();
  return directory.remove();
});

async function type(path: string, ...keys: string[]) {
  const [input, output] = [new PassThrough(), Object.assign(new PassThrough(), { columns: 30 })];
  const seen = { lines: [] as string[], warnings: [] as string[], screen: '' };
  output.on('data', (text) => (seen.screen += text));
  const history = new HistoryFile(path, (warning) => seen.warnings.push(warning));
  const read = async () => {
    for await (const line of readTerminal({ input, output, history, prompt: () => '> ' })) {
      seen.lines.push(line);
    }
  };
  const ended = read();
  for (const key of keys) await nextTurn(input.write(key));
  input.end();
  await ended;
  return seen;
}

it('completes, and shows a hint that fits the row and is gone after Enter', async () => {
  const { lines, screen } = await type('', '2 lran', '\t', 'jobs', '\r', 'hset a-long-name', '\r');
  expect(lines).toEqual(['2 lrange jobs', 'hset a-long-name']);
  expect(screen).toContain('\x1b[2m start stop\x1b[22m\x1b[11D\x1b[K\r\n');
  expect(screen).toContain('\x1b[2m field valu\x1b[22m');
});

it('keeps a history between runs, without passwords', async () => {
  const path = join(directory.path, 'history');
  const first = await type(path, 'auht s3\r', 's3\r', 'get a\r', 'auth s3\r', UP, '\r');
  expect(first.lines.slice(-2)).toEqual(['auth s3', 'get a']);
  expect(readFileSync(path, 'utf8')).toBe('get a\nget a\n');
  if (process.platform !== 'win32') expect(statSync(path).mode & 0o777).toBe(0o600);
  expect((await type(path, UP, '\r')).lines).toEqual(['get a']);

  writeFileSync(path, 'ping\n'.repeat(3 * HISTORY_LINES_MAX));
  await type(path);
  expect(readFileSync(path, 'utf8')).toBe('ping\n'.repeat(HISTORY_LINES_MAX));
});

it('continues a history that lacks its last line end', async () => {
  const path = join(directory.path, 'edited');
  writeFileSync(path, 'get a');
  await type(path, 'get b\r');
  expect(readFileSync(path, 'utf8')).toBe('get a\nget b\n');
});

it('warns once if the history cannot be saved', async () => {
  expect(await type(join(directory.path, 'no', 'folder'), 'ping\r', 'time\r')).toMatchObject({
    lines: ['ping', 'time'],
    warnings: [expect.stringContaining('ENOENT')],
  });
});

it('says when it is not connected', async () => {
  const server = forTest(await startServer());
  const client = forTest(new CliClient(server, {}, 60_000));
  await client.call(['SELECT', '2']);
  server.kill();
  await expect(client.call(['PING'])).rejects.toThrow();
  expect(client.prompt).toBe('not connected> ');
  await server.restart();
  await client.call(['PING']);
  expect(client.prompt).toBe(`127.0.0.1:${server.port}[2]> `);
});
