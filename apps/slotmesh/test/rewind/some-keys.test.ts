// The command line of a rewind of some keys, and what `check` says about a killed one.

import { afterEach, expect, it } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { Fleet, formCluster } from '../../../../scripts/testing/servers/fleet.ts';
import { slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { endAll, Program } from '../support/program.ts';

const DIRECTIVES = '--appendonly yes --slotmesh-aof-history-seconds 86400 --cluster-databases 2';

const folder = useFolder();
const fleet = new Fleet();
afterEach(() => Promise.all([endAll(), fleet.dispose()]));

/** A node with one key, and a time after that write. */
async function nodeWithPast() {
  const [node] = await fleet.start([slotmeshNode], DIRECTIVES.split(' '));
  await formCluster([node]);
  await node.call('SET', 'first', 'old');
  const atMs = Date.now() + 1;
  await until('that time has passed', () => Date.now() > atMs + 1);
  return { node, rewind: ['rewind', node.address, '--until', String(atMs)] };
}

it('counts more later keys than its heap could name', async () => {
  const { node, rewind } = await nodeWithPast();
  const fill = "for i = 1, 20000 do redis.call('SET', KEYS[1] .. i, 1) end";
  for (let i = 0; i < 20; i++) await node.call('EVAL', fill, '1', `{${i}}${'n'.repeat(100)}`);
  const env = { ...process.env, NODE_OPTIONS: '--max-old-space-size=64' };
  const words = [...rewind, '--match', '*', '--dry-run'];
  const { code, stdout, stderr } = await new Program({ directory: folder, env }, ...words).ended;
  expect([code, stdout], stderr).toEqual([0, expect.stringContaining('0 change and 400000 go')]);
});

it('takes one database, and removes what check has named', async () => {
  const { node, rewind } = await nodeWithPast();
  const run = (...words: string[]) => new Program(folder, ...words).ended;
  await node.call('SET', 'first', 'new');
  expect((await run(...rewind, '--database', 'one')).code).toBe(2);
  expect((await run(...rewind, '--database', '1', '--yes')).stdout).toContain('Nothing to do');

  const description = { scope: '--database 0', command: 'rewind ADDRESS --database 0' };
  await node.call('HSET', 'slotmesh:restore:runs:{1C1}', 'ab-1-2', JSON.stringify(description));
  await node.call('RPUSH', 'slotmesh:restore:ab-1-2:{abc}', 'piece');
  const { stdout } = await run('check', node.address);
  expect(stdout).toMatch(/^note: .* temporary keys: rewind ADDRESS --database 0$/m);
  expect((await run(...rewind, '--database', '0', '--yes')).code).toBe(0);
  expect([await node.text('KEYS', '*'), await node.text('GET', 'first')]).toEqual(['first', 'old']);
});

it('gives programs the very names of the keys that it skips', async () => {
  const { node, rewind } = await nodeWithPast();
  await node.call('SET', 'first', 'new');
  const { stdout } = await new Program(folder, ...rewind, '--missing-only', '--json').ended;
  expect(stdout).toContain('"skippedKeys":[{"database":0,"key":"first"}]');
});

it('takes a pattern that is not UTF-8 in quotes, and fails on one that has lost its bytes', async () => {
  const { node, rewind } = await nodeWithPast();
  const run = (...words: string[]) => new Program(folder, ...rewind, '--yes', ...words).ended;
  const script = (body: string) => node.call('EVAL', body, '1', '{a}');
  await script(String.raw`redis.call('MSET', '{a}\254', 1, '{a}\255', 2)`);
  const lost = await run('--match', '{a}\ufffd');
  expect([lost.code, lost.stderr]).toEqual([1, expect.stringContaining('--quoted-input')]);
  expect((await run('--match', '"open', '--quoted-input')).code).toBe(2);
  const { stdout } = await run('--match', String.raw`"{a}\xff"`, '--quoted-input');
  expect(stdout).toContain(String.raw`match "{a}\xff": 0 keys would return, 0 change and 1 go`);
  expect(await script(String.raw`return redis.call('EXISTS', '{a}\254', '{a}\255')`)).toBe(1);
});
