// `slotmesh-http-port` of a node with real sockets. packages/server/test/cluster/monitoring.test.ts has the cases of a cluster.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Clients } from '../../../../packages/server/src/clients/clients.ts';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { describeWithPromtool, promtoolFindings } from '../../../../scripts/testing/promtool.ts';
import { NodeFiles } from '../../src/host/files.ts';
import type { NodeOptions } from '../../src/index.ts';
import { NodeProcess } from '../support/node-process.ts';
import { startInProcess } from '../support/test-nodes.ts';

let directory: string;
let httpPort: number;
beforeEach(async () => {
  directory = testFolder();
  httpPort = await freePort();
});
afterEach(() => vi.restoreAllMocks());

async function start(lines = '', options: Partial<NodeOptions> = {}) {
  const node = await startInProcess(directory, [`slotmesh-http-port ${httpPort}`, lines], options);
  return { node, client: await TestClient.open(node.port) };
}

/** The status and the body, or the code of the connection's error. */
async function get(path: string, login = '', place = `127.0.0.1:${httpPort}`): Promise<string> {
  const headers =
    login === '' ? {} : { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
  try {
    const response = await fetch(`http://${place}${path}`, { headers });
    return `${response.status} ${await response.text()}`;
  } catch (error) {
    return (error as { cause: { code: string } }).cause.code;
  }
}

describeWithPromtool('without cluster mode', () => {
  it('serves metrics that promtool accepts, until the node stops', async () => {
    const { node, client } = await start();
    await client.call('SET', 'a', '1');
    expect(await get('/ready')).toBe('200 ready\n');
    const text = (await get('/metrics')).slice('200 '.length);
    expect(text).toContain('\nredis_commands_total{cmd="set"} 1\n');
    expect(text).toContain('\nredis_connected_clients 1\n');
    expect(text).not.toContain('slotmesh_slots');
    expect(promtoolFindings(text)).toBe('');
    expect(await client.text('CLUSTER', 'EVENTS')).toContain('cluster support disabled');
    await node.stop();
    expect(await get('/ready')).toBe('ECONNREFUSED');
  });
});

it('asks for the password at /metrics, and not at /ready', async () => {
  const { client } = await start('requirepass "a:ü"');
  expect(await get('/ready')).toBe('200 ready\n');
  for (const login of ['', 'default', 'default:a', 'other:a:ü']) {
    expect(await get('/metrics', login)).toMatch(/^401 /);
  }
  expect(await get('/metrics', 'default:a:ü')).toMatch(/^200 # HELP/);
  await client.call('AUTH', 'a:ü');
  await client.call('ACL', 'SETUSER', 'scraper', 'on', '>b');
  expect(await get('/metrics', 'scraper:b')).toMatch(/^401 /);
  await client.call('ACL', 'SETUSER', 'scraper', '+info');
  expect(await get('/metrics', 'scraper:b')).toMatch(/^200 /);
  await client.call('CONFIG', 'SET', 'requirepass', '');
  expect(await get('/metrics')).toMatch(/^200 /);
});

it('refuses the addresses that protected mode keeps from the port for clients', async () => {
  const { client } = await start();
  // Tests stay on the loopback interface, so the rule is asked about another address.
  const { admits } = Clients.prototype;
  vi.spyOn(Clients.prototype, 'admits').mockImplementation(function (this: Clients) {
    return admits.call(this, '192.0.2.1');
  });
  expect(await get('/metrics')).toMatch(/^403 protected mode/);
  await client.call('CONFIG', 'SET', 'protected-mode', 'no');
  expect(await get('/metrics')).toMatch(/^200 /);
});

it('does not start if the port is taken, and leaves the other node its port', async () => {
  await start();
  await expect(start()).rejects.toThrow(
    `Failed listening on port ${httpPort} (slotmesh-http-port)`,
  );
  expect(await get('/ready')).toBe('200 ready\n');
});

it('follows CONFIG SET, and CONFIG REWRITE keeps it', async () => {
  const configFile = join(directory, 'redis.conf');
  writeFileSync(configFile, '');
  const { node, client } = await start('slotmesh-http-port 0', { configFile });
  const set = (...args: unknown[]) => client.text('CONFIG', 'SET', ...args.map(String));
  expect(await get('/ready')).toBe('ECONNREFUSED');
  expect(await set('slotmesh-http-port', httpPort)).toBe('OK');
  expect(await set('slotmesh-http-port', node.port)).toContain('Unable to listen on slotmesh-http');
  expect(await get('/ready')).toBe('200 ready\n');
  await client.call('CONFIG', 'REWRITE');
  expect(readFileSync(configFile, 'utf8')).toContain(`\nslotmesh-http-port ${httpPort}\n`);
  expect(await set('slotmesh-http-port', 0)).toBe('OK');
  expect(await get('/ready')).toBe('ECONNREFUSED');
});

it.runIf(process.platform === 'linux')('moves with bind', async () => {
  const { client } = await start();
  expect(await client.text('CONFIG', 'SET', 'bind', '127.0.0.2')).toBe('OK');
  expect(await get('/ready')).toBe('ECONNREFUSED');
  expect(await get('/ready', '', `127.0.0.2:${httpPort}`)).toBe('200 ready\n');
});

it('is not ready while it loads, and has metrics', async () => {
  const { node, client } = await start();
  await client.call('SET', 'a', '1');
  await node.stop({ save: 'save', now: true, force: false });
  // The file arrives when the test has asked.
  const { open } = NodeFiles.prototype;
  const answers = new Promise<string[]>((resolve) => {
    vi.spyOn(NodeFiles.prototype, 'open').mockImplementationOnce(function (this: NodeFiles, path) {
      const reader = open.call(this, path)!;
      const asked = new Promise(setImmediate).then(() =>
        Promise.all([get('/ready'), get('/metrics')]),
      );
      resolve(asked);
      return {
        ...{ sizeBytes: 2e6, close: () => reader.close() },
        next: (take) => void asked.then(() => reader.next(take)),
      };
    });
  });
  await start();
  const [ready, metrics] = await answers;
  expect(ready).toBe('503 not ready: the data are being loaded\n');
  expect(metrics).toContain('\nredis_loading_dump_file 1\n');
  expect(await get('/ready')).toBe('200 ready\n');
});

it('is not ready during a slow script', async () => {
  const { node, client } = await start('busy-reply-threshold 10');
  const running = client.text('EVAL', 'while true do end', '0');
  await expect.poll(() => get('/ready'), { timeout: 60_000 }).toContain('a slow script');
  expect(await get('/metrics')).toContain('\nslotmesh_ready 0\n');
  await (await TestClient.open(node.port)).call('SCRIPT', 'KILL');
  expect(await running).toContain('Script killed');
});

it('the program loads node:http only when the port is used', async () => {
  const report = join(directory, 'report.cjs');
  const isLoaded = "process.moduleLoadList.includes('NativeModule http')";
  writeFileSync(report, `process.on('exit', () => console.log('http:', ${isLoaded}))`);
  for (const isUsed of [false, true]) {
    const args = isUsed ? ['--slotmesh-http-port', `${httpPort}`] : [];
    const program = await NodeProcess.start(args, {
      nodeArgs: ['-r', report],
      dir: directory,
    });
    const answer = await get('/ready');
    const { stdout } = await program.end();
    expect(answer).toBe(isUsed ? '503 not ready: the cluster is down\n' : 'ECONNREFUSED');
    expect(stdout).toContain(`http: ${isUsed}`);
  }
});
