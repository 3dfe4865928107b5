// A local cluster with durable writes, and the tool that switches them.

import { afterEach, expect, it } from 'vitest';
import { ask } from '../../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { freePorts } from '../support/free-ports.ts';
import { endAll, Program } from '../support/program.ts';

const directory = useFolder();
afterEach(endAll);

const start = (line: string) => new Program(directory, ...line.split(' '));

it('with --durable keeps its mode and its writes over a restart', async () => {
  const [port] = await freePorts(3);
  const line = `cluster --primaries 3 --replicas 0 --port ${port} --proxy-port no --dashboard-port no`;
  const first = start(`${line} --durable`);
  await first.printed('The cluster is ready');
  expect(await ask(port, 'SET', 'b', 'kept')).toBe('OK');
  await first.end();

  await start(line).printed('The cluster is ready');
  expect(await ask(port, 'GET', 'b')).toBe('kept');
  const check = async () => (await start(`check 127.0.0.1:${port} --replicas 0`).ended).stdout;
  expect(await check()).toMatch(
    /replicas +durable +members +waiting.*\n\S+ +5461 +1 +0 +on +1 +0 /,
  );
  expect((await start(`durable 127.0.0.1:${port} off --yes`).ended).code).toBe(0);
  expect(await check()).not.toContain('durable');
}, 300_000);

it('refuses --durable with too few nodes', async () => {
  const { stderr } = await start('cluster --dir few --primaries 1 --durable').ended;
  expect(stderr).toContain('--durable needs 3 nodes');
});

it('with --sentinel-port names the primary of a single shard on each port', async () => {
  const ports = await freePorts(6);
  const line = `cluster --dir sentinel --port ${ports[0]} --sentinel-port ${ports[3]} --proxy-port no --dashboard-port no`;
  expect((await start(line).ended).stderr).toContain('--sentinel-port needs --single-shard');
  const launcher = start(`${line} --single-shard`);
  await launcher.printed(`at the ports ${ports.slice(3).join(', ')}`);
  for (const port of ports.slice(3)) {
    const who = () => ask(port, 'SENTINEL', 'get-master-addr-by-name', 'mymaster');
    await eventually('it names the primary', async () =>
      expect(await who()).toBe(`127.0.0.1,${ports[0]}`),
    );
  }
  await launcher.end();
}, 300_000);
