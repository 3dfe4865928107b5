// Presets and passwords on the command line.

import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { ask, RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { testFolder, useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { ROOT } from '../runbooks/files.ts';
import { freePorts } from '../support/free-ports.ts';
import { endAll, Program } from '../support/program.ts';

const directory = useFolder();
afterEach(endAll);

const start = (line: string) => new Program(directory, ...line.split(' '));
const write = (name: string, text: string) => writeFileSync(join(directory, name), text);

it('--print-config shows the result without passwords, and starts nothing', async () => {
  const line =
    '--join a,b,c --preset store --print-config --memory-limit 1792mb --pass-env PATH --masterauth s3cret';
  const { code, stdout } = await start(line).ended;
  expect(code).toBe(0);
  expect(stdout.split('\n')).toEqual(
    expect.arrayContaining([
      'maxmemory 1gb',
      'appendfsync always',
      '# requirepass is set, and not shown.',
    ]),
  );
  expect(stdout).not.toMatch(/s3cret|Warning/);
});

it.each([
  ['--preset store --memory-limit 256mb', 'a preset needs 384 MiB'],
  ['--join a --preset store --shards 3 --single-shard', 'contradicts'],
  ['--pass-env NO_SUCH_VARIABLE', 'no variable'],
  ['--pass-file missing', "can't read the password file"],
  ['--pass-file empty', 'one line with the password'],
  ['--pass-file latin1', 'save it as UTF-8'],
])('refuses %s', async (line, cause) => {
  write('empty', '\n');
  writeFileSync(join(directory, 'latin1'), 'päss', 'latin1');
  const ended = await start(`${line} --print-config`).ended;
  expect(ended).toMatchObject({ code: 1, stderr: expect.stringContaining(cause) });
});

it('takes the password of a file at each start, also after CONFIG REWRITE', async () => {
  const [port] = await freePorts(1);
  write(
    'redis.conf',
    `port ${port}\nbind 127.0.0.1\nslotmesh-password-file password\nrequirepass ""\n`,
  );
  for (const [password, other] of [
    ['first word', 'second'],
    ['second', 'first word'],
  ]) {
    write('password', `\ufeff${password}\r\n`);
    const server = start('redis.conf');
    await server.printed('Ready to accept connections');
    await expect(ask(port, 'AUTH', other)).rejects.toThrow('WRONGPASS');
    await RespConnection.with(port, (one) =>
      one.pipeline([
        ['AUTH', password],
        ['CONFIG', 'REWRITE'],
      ]),
    );
    expect(readFileSync(join(directory, 'redis.conf'), 'utf8')).not.toContain(password);
    await server.end();
  }
});

it('the folder of a store is refused without its preset, and a cache loads no file', async () => {
  const [port] = await freePorts(1);
  mkdirSync(join(directory, 'one'));
  const line = `--dir one --bind 127.0.0.1 --port ${port}`;
  const run = async (flags: string, ...command: string[]) => {
    const server = start(`${line} ${flags}`);
    await server.printed('Ready to accept connections');
    const reply = await ask(port, ...command);
    await ask(port, 'SAVE');
    await server.end();
    return { reply, ...(await server.ended) };
  };
  await run('--preset store', 'SET', 'a', 'kept');
  for (const other of [line, `${line} --preset cache`]) {
    const ended = await start(other).ended;
    expect(ended).toMatchObject({ code: 1, stdout: expect.stringContaining('belongs to a store') });
  }
  expect((await run('--appendonly no', 'GET', 'a')).reply).toBe('kept');
  const cache = await run('--preset cache --appenddirname other', 'EXISTS', 'a');
  expect(`${cache.reply}`).toBe('0');
  expect(cache.stdout).toContain('dump.rdb is not loaded');
});

it('a store marks its folder again if that was deleted and made anew', async () => {
  const [port] = await freePorts(1);
  const folder = join(directory, 'remade');
  mkdirSync(folder);
  const line = `--dir remade --bind 127.0.0.1 --port ${port}`;
  const server = start(`${line} --preset store`);
  await server.printed('Ready to accept connections');
  await ask(port, 'SET', 'a', 'kept');
  // The server may create a file at any time, which would fail a deletion in place.
  renameSync(folder, `${folder}-old`);
  rmSync(`${folder}-old`, { recursive: true });
  mkdirSync(folder, { recursive: true });
  await server.end();
  expect((await start(line).ended).stdout).toContain('belongs to a store');
});

it.each([
  ['store', 'cache', '1,2'],
  ['cache', 'store', ','],
])('a local cluster keeps the preset %s', async (preset, other, values) => {
  const [port] = await freePorts(3);
  const line = `cluster --dir ${preset} --port ${port} --proxy-port no --dashboard-port no`;
  const first = start(`${line} --preset ${preset}`);
  await first.printed('The cluster is ready');
  expect(await ask(port, 'MSET', 'a', 1, 'b', 2)).toBe('OK');
  expect(await ask(port, 'INFO', 'slotmesh')).toContain('durable_member_count:3');
  await first.end();
  expect((await start(`${line} --preset ${other}`).ended).stderr).toContain('was made without');
  await start(line).printed('The cluster is ready');
  expect(await Promise.any([0, 1, 2].map((i) => ask(port + i, 'MGET', 'a', 'b')))).toBe(values);
});

it.each([
  ['--preset store --cluster-enabled yes', null, true],
  ['--preset cache --cluster-enabled yes', null, true],
  ['--preset store', null, false],
  ['--preset store --join 127.0.0.1', null, false],
  ['--preset store --cluster-enabled yes', 'store/0', false],
  ['--preset store --cluster-enabled yes', 'store/1', false],
])('%s with the durable folder %s warns of a failover: %s', async (flags, stored, warns) => {
  const [[port, closed], dir] = [await freePorts(2), testFolder()];
  if (stored !== null) {
    cpSync(`${ROOT}scripts/test/released/0.6.0/${stored}`, dir, { recursive: true });
    const table = readFileSync(`${dir}/nodes.conf`, 'utf8');
    writeFileSync(`${dir}/nodes.conf`, table.replace(/:\d+@\d+/g, `:${closed}@${closed}`));
  }
  const server = start(`${flags} --dir ${dir} --bind 127.0.0.1 --port ${port}`);
  await server.printed('Ready to accept connections');
  expect(server.stdout.includes('a failover can lose acknowledged writes')).toBe(warns);
  await server.end('SIGKILL');
});
