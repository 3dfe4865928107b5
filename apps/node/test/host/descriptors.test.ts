// A node under a low `ulimit -n`: strangers who open connections take no descriptor that it needs to live.

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { asPairs } from '../../../../scripts/testing/clients/test-client.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import type { NodeProcess, StartOptions } from '../support/node-process.ts';
import { start as startNode } from '../support/test-nodes.ts';

/** Node.js needs many descriptors at once while it loads its modules. */
const LIMIT = 384;
const launcher = ['prlimit', `--nofile=${LIMIT}:${LIMIT}`];
const canLimit = existsSync('/proc/self/fd') && spawnSync('prlimit', ['--version']).status === 0;

const sockets: Socket[] = [];
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

function start(args: string[] = [], options: StartOptions = {}): Promise<NodeProcess> {
  return startNode(args, { launcher, ...options });
}

/** Opens idle connections, and waits until the node has taken or refused each of them. */
async function flood(port: number, count: number): Promise<void> {
  const opened = Array.from({ length: count }, async () => {
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    sockets.push(socket);
    socket.on('error', () => undefined);
    await new Promise<void>((resolve) => socket.once('connect', resolve).once('close', resolve));
  });
  await Promise.all(opened);
}

function descriptors(node: NodeProcess): number {
  return readdirSync(`/proc/${node.pid}/fd`).length;
}

describeIfInstalled('prlimit', canLimit, 'with few file descriptors', () => {
  it('lowers maxclients as redis-server does, and refuses to raise it again', async () => {
    const node = await start([], { cluster: false });
    const client = forTest(await node.client());
    const possible = String(LIMIT - 32);
    expect(asPairs(await client.call('config', 'get', 'maxclients')).get('maxclients')).toBe(
      possible,
    );
    expect(node.log).toContain(
      `# Current maximum open files is ${LIMIT}. maxclients has been reduced to ${possible} to compensate for low ulimit.`,
    );
    expect(await client.text('config', 'set', 'timeout', '7', 'maxclients', '353')).toBe(
      "ERR CONFIG SET failed (possibly related to argument 'maxclients') - " +
        `The operating system is not able to handle the specified number of clients, try with ${possible}`,
    );
    expect(asPairs(await client.call('config', 'get', 'timeout')).get('timeout')).toBe('0');
    expect(await client.text('config', 'set', 'maxclients', '40')).toBe('OK');
    expect(await client.text('config', 'set', 'maxclients', possible)).toBe('OK');
  });

  it('keeps descriptors for the HTTP port, and opens it only if they are free', async () => {
    const node = await start([], { cluster: false });
    const client = forTest(await node.client());
    const port = await freePort();
    const open = ['config', 'set', 'slotmesh-http-port', `${port}`];
    const possible = `${LIMIT - 32 - 33}`;
    expect(await client.text(...open)).toContain(`number of clients, try with ${possible}`);
    expect(await client.text(...open, 'maxclients', possible)).toBe('OK');
    await flood(node.port, LIMIT);
    await flood(port, 100);
    expect((await fetch(`http://127.0.0.1:${port}/ready`)).status).toBe(200);
    expect(await client.text('save')).toBe('OK');
  });

  it.each([
    ['the client port', 0, ['--requirepass', 'secret']],
    ['the client port, with a lower maxclients', 0, ['--maxclients', '20']],
    ['the bus port', 10_000, []],
  ] as const)(
    'serves and saves while strangers hold connections at %s',
    async (_, offset, args) => {
      const node = await start([...args]);
      const client = forTest(await node.client());
      if (args.length > 0 && args[0] === '--requirepass') await client.text('auth', 'secret');
      await flood(node.port + offset, 2 * LIMIT);
      expect(descriptors(node)).toBeLessThan(LIMIT - 4);
      expect(await client.text('cluster', 'addslotsrange', '0', '16383')).toBe('OK');
      expect(await client.text('save')).toBe('OK');
      expect(existsSync(join(node.dir, 'dump.rdb'))).toBe(true);
      expect(await client.text('info', 'memory')).toContain('used_memory_rss:');
      for (const socket of sockets.splice(0)) socket.destroy();
      await expect.poll(() => descriptors(node)).toBeLessThan(30);
    },
  );
});
