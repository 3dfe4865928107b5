// Programs that use the built package.

import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { ask } from '../../../../scripts/testing/clients/resp-connection.ts';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { runTool } from '../../../../scripts/testing/real-redis.ts';
import { openApart } from '../support/open-apart.ts';
import { endAll, Program } from '../support/program.ts';

const app = fileURLToPath(new URL('../..', import.meta.url));
const directory = useFolder();

beforeAll(() => {
  const modules = join(directory, 'node_modules');
  mkdirSync(modules);
  symlinkSync(app, join(modules, 'slotmesh'), 'junction');
  symlinkSync(join(app, 'node_modules/bullmq'), join(modules, 'bullmq'), 'junction');
});
afterEach(endAll);

function write(name: string, code: string): string {
  const file = join(directory, `${name}.mjs`);
  writeFileSync(file, `import { open } from 'slotmesh';\n${code}`);
  return file;
}

const start = (name: string, code: string) => new Program({ directory, bin: write(name, code) });

it("keeps BullMQ's jobs and every acknowledged write through kill -9, and shares its folder with the command", async () => {
  const head = `
    import { Queue, Worker } from 'bullmq';
    const db = await open('jobs');
    const connection = { host: db.host, port: db.port };`;
  const producer = start(
    'producer',
    `${head}
    const queue = new Queue('mail', { connection });
    for (let i = 1; i <= 100; i++) await queue.add('send', i);
    await db.call('SET', 'last', 'kept');
    process.kill(process.pid, 'SIGKILL');`,
  );
  expect((await producer.ended).stderr).toBe('');

  const port = await freePort();
  const server = new Program(
    directory,
    '--dir',
    'jobs',
    '--port',
    `${port}`,
    '--bind',
    '127.0.0.1',
  );
  await server.printed('Ready to accept');
  expect(await ask(port, 'SET', 'last', 'changed', 'GET')).toBe('kept');
  const second = await start('second', "await open('jobs');").ended;
  expect(second.stderr).toContain(`in use by process ${server.child.pid}`);
  await server.end();

  const consumer = start(
    'consumer',
    `${head}
    let sum = 0;
    const worker = new Worker('mail', async (job) => { sum += job.data; }, { connection });
    await new Promise((resolve) => worker.on('drained', resolve));
    await worker.close();
    console.log(sum, await db.call('GET', 'last'));
    await db.close();`,
  );
  expect(await consumer.ended).toMatchObject({ code: 0, stdout: '5050 changed\n', stderr: '' });
});

it('sets no flag or handler, prints nothing, and leaves nothing running', async () => {
  const guest = start(
    'guest',
    `
    import { syncBuiltinESMExports } from 'node:module';
    import { connect } from 'node:net';
    import { once } from 'node:events';
    import v8 from 'node:v8';
    const traces = [];
    v8.setFlagsFromString = process.exit = (what) => traces.push(what);
    syncBuiltinESMExports();
    process.on('newListener', (name) => traces.push(name));
    const db = await open('guest', { config: { maxmemory: '2mb' } });
    const socket = connect(db.port, db.host).resume();
    await db.call('MEMORY', 'PURGE');
    await db.call('BLPOP', 'nothing', 0.2);
    await Promise.all([db.close(), once(socket, 'close')]);
    for (let i = 0; i < 2; i++) await new Promise(setImmediate);
    const left = process.getActiveResourcesInfo().filter((kind) => !/Immediate|Pipe/.test(kind));
    console.log([...traces, ...left]);
    // A database that is left open does not keep the program running.
    await (await open('guest')).call('SET', 'a', 1);`,
  );
  expect(await guest.ended).toMatchObject({ code: 0, stdout: '[]\n', stderr: '' });
});

it("ends a script that would fill the heap, and does not count the program's objects against others", async () => {
  const file = write(
    'heap',
    `
    const own = Array.from({ length: 100 }, () => new Array(131072).fill(0.5));
    const db = await open();
    const fill = (n) => db.call('EVAL', 'local t = {} for i = 1, tonumber(ARGV[1]) do t[i] = {i} end return #t', 0, n);
    console.log(await fill(1e5), await fill(1e9).catch((error) => error.code), own.length);
    while (await fill(1e5).then(() => false, () => true));`,
  );
  // With a heap at its limit, Node.js can deadlock with its background compiler as it exits (nodejs/node#54918).
  const flags = ['--max-old-space-size=256', '--no-concurrent-recompilation'];
  const ended = await runTool(process.execPath, [...flags, file], {
    timeoutMs: 100_000,
  });
  expect(ended).toMatchObject({ code: 0, stdout: '100000 OOM 100\n' });
});

it("runs under Deno's narrow permissions, or names the missing one", async ({ skip }) => {
  needProgram('deno', spawnSync('deno', ['--version']).status === 0, skip);
  const run = (options: string, ...flags: string[]): string => {
    const file = write(
      'deno',
      `try {
        const db = await open('narrow', ${options});
        await db.call('INFO');
        console.log(String(await db.call('INCR', 'n')));
        await db.close();
      } catch (error) { console.log(error.code, error.message); }`,
    );
    const { stdout, stderr } = spawnSync(
      'deno',
      ['run', '--node-modules-dir=manual', ...flags, file],
      { cwd: directory, encoding: 'utf8' },
    );
    return stdout.trim() || stderr;
  };
  const files = ['--allow-read=narrow', '--allow-write=narrow'];
  expect(run('{ port: false }', ...files)).toBe('1');
  expect(run('{}', ...files, '--allow-net=127.0.0.1')).toBe('2');
  expect(run('{ port: false }', files[0])).toMatch(/^NOT_OPENED .*--allow-write/);
  expect(run('{}', ...files)).toMatch(/^NOT_OPENED .*--allow-net=127.0.0.1/);
  expect(run('{ shared: true }', ...files)).toMatch(/^NOT_OPENED .*--allow-net$/);
  expect(run('{ shared: true }', ...files, '--allow-net')).toBe('3');
  await openApart(join(directory, 'narrow'));
  expect(run('{ port: false }', ...files)).toContain(`in use by process ${process.pid}`);
});
