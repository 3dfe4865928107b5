// The programs of docs/examples as processes, in a project outside the checkout that has a copy of the built package.

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { needProgram } from '../../../scripts/testing/installed.ts';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import { freeClusterPort } from '../../../scripts/testing/ports.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

function install(example: string) {
  const cwd = testFolder();
  for (const part of ['package.json', 'dist/program']) {
    cpSync(join(root, 'packages/member', part), join(cwd, 'node_modules/@slotmesh/member', part), {
      recursive: true,
    });
  }
  symlinkSync(join(root, 'packages/resp'), join(cwd, 'node_modules/@slotmesh/resp'), 'junction');
  cpSync(join(root, 'docs/examples', example), join(cwd, example));
  expect(readFileSync(join(cwd, example), 'utf8').split('\n').length).toBeLessThanOrEqual(80);
  return async (...seedPorts: number[]) => {
    const port = await freeClusterPort();
    const child = spawn(
      process.execPath,
      [example, String(port), ...seedPorts.map((seed) => `127.0.0.1:${seed}`)],
      { cwd },
    );
    const program = { port, child, output: '', exit: once(child, 'exit') };
    child.stdout.on('data', (chunk) => {
      program.output += chunk;
    });
    onTestFinished(async () => {
      child.kill('SIGKILL');
      await program.exit;
    });
    return program;
  };
}

async function shareEvenly(...programs: { output: string }[]) {
  const counts = () =>
    programs.map(({ output }) => Number(output.match(/\d+(?= slots are here)/g)?.at(-1))).sort();
  await expect
    .poll(counts, { timeout: 90_000 })
    .toEqual(programs.map((_, i) => Math.floor((16384 + i) / programs.length)));
}

it('the chat has rooms on three processes, and survives kill -9 of its founder', async () => {
  const start = install('chat.mjs');
  const a = await start();
  const [b, c] = [await start(a.port), await start(a.port)];
  const ownersOfRooms = (text: string) => {
    for (let room = 0; room < 20; room++) b.child.stdin.write(`room${room} ${text}\n`);
    const lines = [
      ...c.output.matchAll(new RegExp(`(room\\d+) \\S+ at (\\d+)] ${b.port}: ${text}`, 'g')),
    ];
    return {
      rooms: new Set(lines.map((line) => line[1])).size,
      owners: new Set(lines.map((line) => line[2])).size,
    };
  };
  await shareEvenly(a, b, c);
  await expect.poll(() => ownersOfRooms('hello')).toEqual({ rooms: 20, owners: 3 });
  a.child.kill('SIGKILL');
  await shareEvenly(b, c);
  await expect.poll(() => ownersOfRooms('again')).toEqual({ rooms: 20, owners: 2 });
  b.child.stdin.end();
  expect(await b.exit).toEqual([0, null]);
  await shareEvenly(c);
});

it('the store loses no acknowledged write while members join and leave', async (context) => {
  const start = install('map-store.mjs');
  const a = await start();
  const b = await start(a.port + 10_000);
  await shareEvenly(a, b);
  const clients = new Map<number, Redis>();
  const call = async (port: number, name: string, ...args: string[]): Promise<unknown> => {
    const client =
      clients.get(port) ??
      new Redis(port, '127.0.0.1', { enableReadyCheck: false, retryStrategy: null }).on(
        'error',
        () => {},
      );
    clients.set(port, client);
    return client.call(name, args).catch((error) => {
      if (error.message.startsWith('MOVED'))
        return call(Number(error.message.split(':')[1]), name, ...args);
      if (port !== a.port) throw error;
      return call(b.port, name, ...args);
    });
  };
  let [count, isWriting] = [0, true];
  const writers = Array.from({ length: 4 }, async () => {
    while (isWriting) expect(await call(b.port, 'SET', `key${count}`, String(count++))).toBe('OK');
  });
  const c = await start(a.port + 10_000);
  await shareEvenly(a, b, c);
  a.child.kill('SIGINT');
  expect(await a.exit).toEqual([0, null]);
  isWriting = false;
  await Promise.all(writers);
  b.child.kill('SIGINT');
  await shareEvenly(c);
  const numbers = Array.from({ length: count }, (_, i) => String(i));
  expect(await Promise.all(numbers.map((i) => call(c.port, 'GET', `key${i}`)))).toEqual(numbers);

  needProgram('redis-cli', spawnSync('redis-cli', ['--version']).status === 0, context.skip);
  await shareEvenly(c, await start(c.port + 10_000));
  const input = 'SET a 1\nSET b 2\nGET a\nDEL b\nGET b\n';
  const output = execFileSync('redis-cli', ['-c', '-p', String(c.port)], {
    input,
    encoding: 'utf8',
  });
  expect(output.replace(/^-> Redirected.*\n/gm, '')).toBe('OK\nOK\n1\n1\n\n');
});
