// What is left of servers in a process. They run from the built package: `npm test` builds before it, on your own run `npm run build`.

import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { runTool } from '../../../../scripts/testing/real-redis.ts';

const built = {
  module: fileURLToPath(new URL('../../dist/program/testing.js', import.meta.url)),
  commonjs: fileURLToPath(new URL('../../dist/commonjs/testing/index.js', import.meta.url)),
};

/** Runs a program with `startServer` and `startCluster`. It has to end by itself, and to leave no file. */
async function run(kind: keyof typeof built, program: string): Promise<string> {
  const source = JSON.stringify(built[kind]);
  const load = kind === 'module' ? `await import(${source})` : `require(${source})`;
  const script = `(async () => {
    const { startServer, startCluster } = ${load};
    const { connect } = await import('node:net');
    const { once } = await import('node:events');
    ${program}
  })()`;
  const directory = testFolder();
  const env = { TMPDIR: directory };
  const options = { cwd: directory, env, timeoutMs: 30_000 };
  const { code, stdout, stderr } = await runTool(process.execPath, ['--eval', script], options);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(readdirSync(directory)).toEqual([]);
  return stdout;
}

describe.each(['module', 'commonjs'] as const)('as %s', (kind) => {
  it('a server and a cluster that were never stopped do not keep the process alive', async () => {
    const program = `
      const [server, cluster] = await Promise.all([startServer(), startCluster({ proxy: true })]);
      const client = connect(server.port);
      client.write('PING\\r\\n');
      console.log(String((await once(client, 'data'))[0]).trim());
      client.destroy();
      console.log(await cluster.nodes[0].call('PING'));`;
    expect(await run(kind, program)).toBe('+PONG\nPONG\n');
  });
});

it('nothing is open after stop(), whatever clients do', async () => {
  const program = `
    const server = await startServer();
    const cluster = await startCluster({ replicas: 0, proxy: true });
    const [node] = cluster.nodes;
    const clients = [connect(server.port), connect(node.port), server.connect(), node.connect()];
    clients.push(connect(cluster.proxy.port), cluster.proxy.connect());
    for (const client of clients) client.on('error', () => {}).write('BLPOP none 0\\r\\n');
    await server.call('PING');
    node.pause();
    const closed = clients.map((client) => new Promise((resolve) => client.resume().on('close', resolve)));
    await Promise.all([server.stop(), cluster.stop(), ...closed]);
    await new Promise(setImmediate);
    const open = process.getActiveResourcesInfo();
    console.log(open.filter((one) => /TCP|Timeout|Immediate/.test(one)).length);`;
  expect(await run('module', program)).toBe('0\n');
});
