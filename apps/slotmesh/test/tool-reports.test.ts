// What the cluster tool and the cli print for a proxy, for restricted users, and for users' control characters.

import { ReplyError, VerbatimText } from '@slotmesh/resp';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { execute } from '../../cluster/src/main.ts';
import { formatReply } from '../src/cli/format.ts';
import { startCluster, type TestCluster } from '../src/testing/index.ts';

const RED = 'name:\x1b[31m\x9bred';
const CONTROL = /(?!\n)\p{Cc}/u;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ primaries: 1, replicas: 0, proxy: true });
});
afterAll(() => cluster.stop());

async function tool(name: string, port: number, ...args: string[]) {
  let text = '';
  const write = (part: string) => {
    text += part;
  };
  const streams = { stdout: { write }, stderr: { write }, env: {} };
  return { code: await execute([name, `127.0.0.1:${port}`, ...args], streams), text };
}

it.each([['check'], ['call', 'PING'], ['rebalance', '--dry-run'], ['fix', '--dry-run']])(
  '%s refuses a proxy',
  async (name, ...args) => {
    const { code, text } = await tool(name, cluster.proxy!.port, ...args);
    expect([code, text]).toEqual([1, expect.stringContaining('is a proxy')]);
  },
);

it('check names what a user was refused', async () => {
  const [node] = cluster.nodes;
  const check = async (password: string, ...rules: string[]) => {
    await node.call('ACL', 'SETUSER', 'limited', 'on', '>secret', '+@all', ...rules);
    return (await tool('check', node.port, '--user', 'limited', '--pass', password)).text;
  };
  expect(await check('secret', '-info')).toMatch(/refuses INFO .*allow the user this command/);
  expect(await check('secret', '-acl|list')).toContain('Users were not compared');
  expect(await check('secret', '-function|list')).toContain('libraries were not compared');
  expect(await check('secret')).not.toContain('not compared');
  expect(await check('wrong')).toContain('refuses the login');
});

it('check notes a shard on one machine, and keeps its exit code', async () => {
  const shard = forTest(await startCluster({ primaries: 1, replicas: 1 }));
  for (const node of shard.nodes)
    await node.call('CONFIG', 'SET', 'cluster-announce-machine', 'm1');
  const { code, text } = await tool('check', shard.nodes[0].port);
  expect([code, text]).toEqual([0, expect.stringContaining('note: The loss of machine m1')]);
});

it.each([['ECHO'], ['--json', 'ECHO'], ['NOSUCH']])('call %s escapes controls', async (...args) => {
  const { text } = await tool('call', cluster.nodes[0].port, ...args, RED);
  expect(text).toContain('[31m');
  expect(text).not.toMatch(CONTROL);
});

it('the cli escapes controls, except in raw output', () => {
  const bytes = Buffer.from(RED);
  for (const reply of [RED, [RED], bytes, new ReplyError(RED), new VerbatimText('txt', RED)]) {
    for (const kind of ['typed', 'json', 'csv'] as const) {
      const text = String(formatReply(reply, ['CLIENT', 'LIST'], { kind }));
      expect(text).toContain('[31m');
      expect(text).not.toMatch(CONTROL);
    }
  }
  const raw = { kind: 'raw', delimiter: '', end: '' } as const;
  expect(formatReply(bytes, ['GET', 'key'], raw)).toEqual(bytes);
});
