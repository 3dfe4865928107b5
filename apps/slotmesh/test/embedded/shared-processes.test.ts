// Processes and threads that share a folder, with the built package.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { lateOptimization } from '../../../../scripts/testing/late-optimization.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { CommandError, DatabaseError, open } from '../../src/index.ts';
import { openApart } from '../support/open-apart.ts';

const BUILT = new URL('../../dist/program/index.js', import.meta.url).href;
const CONTAINER = ['unshare', '--pid', '--net', '--fork', '--mount-proc', '--kill-child'];
const hasContainers = spawnSync(CONTAINER[0], [...CONTAINER.slice(1), 'true']).status === 0;
const PATIENCE = { timeout: 120_000, interval: 10 };
/** More than fifty processes start one after the other, beside the other long tests. */
const KILLS_TIMEOUT_MS = 1_800_000;

const directory = useFolder();
const path = (name: string) => join(directory, name);

const script = (folder: string, body: string) => `
  import(${JSON.stringify(BUILT)}).then(async ({ open }) => {
    const db = await open(${JSON.stringify(folder)}, { shared: true, port: false });
    ${body}
  });`;

function start(folder: string, body: string, prefix: string[] = []) {
  const [file, ...args] = [
    ...prefix,
    process.execPath,
    ...lateOptimization(20),
    '-e',
    script(folder, body),
  ];
  const child = spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const program = { child, output: '', ended: once(child, 'close') };
  child.stdout.on('data', (text) => {
    program.output += text;
  });
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await program.ended;
  });
  return program;
}

/** It runs `rest` when its input ends. */
async function startHolder(folder: string, rest = '', prefix: string[] = []) {
  const body = `console.log('open'); process.stdin.resume().on('end', () => { ${rest} });`;
  const program = start(folder, body, prefix);
  await once(program.child.stdout, 'data');
  return program;
}

async function stop(child: ChildProcess) {
  child.kill('SIGSTOP');
  await expect.poll(() => readFileSync(`/proc/${child.pid}/stat`, 'latin1')).toContain(') T ');
}

it(
  'loses and repeats no increment of four processes while the holder is killed 50 times',
  async () => {
    const folder = path('counter');
    // Each increment also records its own name, so a repeated one shows even if it was never acknowledged.
    const body = `
    const { writeSync } = require('node:fs');
    const source = "redis.call('HINCRBY', 'runs', ARGV[1], 1) return redis.call('INCR', 'n')";
    let isOver = false;
    process.stdin.resume().on('end', () => { isOver = true; });
    for (let i = 0; !isOver; i++) {
      const name = process.pid + '-' + i;
      const outcome = await db.call('EVAL', source, 0, name).catch((error) => error.code);
      writeSync(1, name + ' ' + outcome + '\\n');
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    await db.close();`;
    const running = [1, 2, 3, 4].map(() => start(folder, body));
    const all = [...running];
    for (let kills = 0; kills < 50; kills++) {
      const marks = running.map(({ output }) => output.length);
      const allCount = () =>
        running.every(({ output }, i) => / \d+\n/.test(output.slice(marks[i])));
      await expect.poll(allCount, PATIENCE).toBe(true);
      const pid = Number(
        readFileSync(join(folder, 'slotmesh-shared.lock'), 'latin1').split(' ')[1],
      );
      const at = running.findIndex(({ child }) => child.pid === pid);
      running[at].child.kill('SIGKILL');
      await running[at].ended;
      running[at] = start(folder, body);
      all.push(running[at]);
    }
    for (const { child } of running) child.stdin.end();
    for (const { ended } of running) expect(await ended).toEqual([0, null]);

    const outcomes = all.flatMap(({ output }) =>
      output
        .split('\n')
        .slice(0, -1)
        .map((line) => line.split(' ')),
    );
    const acknowledged = outcomes.filter(([, outcome]) => outcome !== 'NO_REPLY');
    const db = await openApart(folder);
    const runs = new Set(await db.call<string[]>('HKEYS', 'runs'));
    expect(acknowledged.filter(([name, value]) => !runs.has(name) || !/^\d+$/.test(value))).toEqual(
      [],
    );
    expect(new Set(acknowledged.map(([, value]) => value)).size).toBe(acknowledged.length);
    expect(new Set(await db.call<string[]>('HVALS', 'runs'))).toEqual(new Set(['1']));
    expect(await db.call('GET', 'n')).toBe(String(runs.size));
  },
  KILLS_TIMEOUT_MS,
);

it('repeats reads after a crash, but no write and no EXEC, and keeps the connections', async () => {
  const { child } = await startHolder(path('crash'));
  const db = await openApart(path('crash'), { shared: true });
  const connection = db.connect();
  await connection.call('SELECT', 1);
  await stop(child);
  const calls = [db.call('GET', 'n'), db.call('INCR', 'n'), db.call('GET', 'n')];
  calls.push(connection.call('MULTI'), connection.call('INCR', 'n'), connection.call('EXEC'));
  child.kill('SIGKILL');
  expect(await Promise.all(calls.map((call) => call.catch((error) => error.code)))).toEqual([
    ...['NO_REPLY', 'NO_REPLY', null],
    ...['OK', 'QUEUED', 'NO_REPLY'],
  ]);
  expect(await connection.call('INCR', 'n')).toBe(1);
  expect(await db.call('GET', 'n')).toBeNull();
});

it.each([
  ['has nothing left to do', ''],
  ['calls process.exit', 'process.exit()'],
])('fails no write when the holder %s', async (name, rest) => {
  const holder = await startHolder(path(name), rest);
  const db = await openApart(path(name), { shared: true });
  const blocked = db.call('XREAD', 'BLOCK', 0, 'STREAMS', 's', 0);
  await db.call('PING');
  await stop(holder.child);
  await new Promise<void>((resolve) => holder.child.stdin.end(resolve));
  holder.child.kill('SIGCONT');
  // This thread does not look at its sockets until the holder is gone.
  while (!readFileSync(`/proc/${holder.child.pid}/stat`, 'latin1').includes(') Z '));
  expect(await db.call('XADD', 's', '1-1', 'a', 'b')).toBe('1-1');
  expect(await blocked).toHaveLength(1);
  expect(await holder.ended).toEqual([0, null]);
});

it('takes over from a worker thread that is terminated', async () => {
  const body = `await db.call('SET', 'a', 1);
    require('node:worker_threads').parentPort.on('message', () => {}).postMessage('open');`;
  const worker = new Worker(script(path('worker'), body), { eval: true });
  await once(worker, 'message');
  const db = await openApart(path('worker'), { shared: true });
  await worker.terminate();
  expect(await db.call('GET', 'a')).toBe('1');
});

it.runIf(hasContainers)('attaches to another container, under a long path', async () => {
  const folder = path('long'.repeat(40));
  // Its temporary folder is not ours.
  const holder = await startHolder(folder, 'db.close()', [
    'env',
    `TMPDIR=${directory}`,
    ...CONTAINER,
  ]);
  const db = await openApart(folder, { shared: true });
  expect(await db.call('INFO', 'server')).toContain('process_id:1\r');
  holder.child.stdin.end();
  await holder.ended;
  expect(await db.call('INFO', 'server')).toContain(`process_id:${process.pid}\r`);
  expect(readdirSync(folder).filter((name) => /sock|wanted/.test(name))).toEqual([]);
});

it('shares a folder with another copy of the package, whose errors it recognizes', async () => {
  const first = await (await import(BUILT)).open(path('copies'));
  const second = await open(path('copies'));
  await first.call('SET', 'a', 'text');
  await expect(second.call('INCR', 'a')).rejects.toBeInstanceOf(CommandError);
  await Promise.all([first.close(), second.close()]);
  await expect(second.call('PING')).rejects.toBeInstanceOf(DatabaseError);
});

it('repeats the reads of extensions and subcommands after a crash, and no guarded write of ioredis', async () => {
  const { child } = await startHolder(path('kinds'));
  const db = await openApart(path('kinds'), { shared: true });
  const [idle, busy] = [1, 2].map(() => new Redis({ Connector: db.Connector }));
  for (const redis of [idle, busy]) {
    onTestFinished(() => redis.disconnect());
    await redis.watch('n');
  }
  await stop(child);
  const lines =
    'JSON.GET a,BF.EXISTS a x,MEMORY USAGE a,CONFIG GET none,JSON.DEL a,XGROUP DESTROY a g';
  const calls = lines.split(',').map((line) =>
    db
      .connect()
      .call(...line.split(' '))
      .catch((error) => error.code),
  );
  const transaction = busy.multi().incr('n').exec();
  child.kill('SIGKILL');
  await expect(transaction).rejects.toThrow('may have run');
  expect(await Promise.all(calls)).toEqual([null, 0, null, [], 'NO_REPLY', 'NO_REPLY']);
  expect(await idle.multi().incr('n').exec()).toBeNull();
  expect(await busy.incr('n')).toBe(1);
});

it.runIf(process.getuid?.() === 0)(
  "admits only the owner to root's socket, and leaves all files to the owner",
  async () => {
    const [folder, owner] = [path('owned'), 54_321];
    chmodSync(directory, 0o755);
    mkdirSync(folder, 0o755);
    chownSync(folder, owner, owner);
    const incrementAs = (user: number) => {
      const code = `import(${JSON.stringify(BUILT)}).then(async ({ open }) => {
      process.setgroups([]); process.setgid(${owner}); process.setuid(${user});
      return (await open(${JSON.stringify(folder)}, { shared: true })).call('INCR', 'n');
    }).catch((error) => error.code).then(console.log);`;
      return spawnSync(process.execPath, ['-e', code], {
        encoding: 'utf8',
        env: { TMPDIR: directory },
      }).stdout.trim();
    };
    const root = await startHolder(
      folder,
      "db.call('SAVE').then(() => process.kill(process.pid, 9))",
      ['sh', '-c', 'umask 0; exec "$0" "$@"'],
    );
    expect([incrementAs(owner), incrementAs(owner + 1)]).toEqual(['1', 'NOT_OPENED']);
    root.child.stdin.end();
    await root.ended;
    const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    expect(names.filter((name) => statSync(join(folder, name)).uid !== owner)).toEqual([]);
    expect(incrementAs(owner)).toBe('2');
  },
);
