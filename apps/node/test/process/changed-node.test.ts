import { expect, it, onTestFinished } from 'vitest';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { freeClusterPort } from '../../../../scripts/testing/ports.ts';
import { NodeProcess } from '../support/node-process.ts';

const CHANGED_NODE = new URL('changed-node.mjs', import.meta.url).href;

it('serves clients with the public API of a Node.js whose private parts have changed', async () => {
  const node = await NodeProcess.start([], {
    cluster: false,
    nodeArgs: ['--import', CHANGED_NODE],
  });
  onTestFinished(() => node.discard());
  const port = await freeClusterPort();
  const first = forTest(await node.client());
  const value = 'v'.repeat(3_000_000);
  expect(await first.text('SET', 'k', value)).toBe('OK');
  expect(await first.text('CONFIG', 'SET', 'port', String(port))).toBe('OK');
  // Without the private handles, the new port opens one tick after the reply.
  await first.text('PING');
  const second = forTest(await TestClient.open(port));
  expect((await second.text('GET', 'k')) === value).toBe(true);
  node.child.kill('SIGTERM');
  expect(await node.exit).toMatchObject({ code: 0, stderr: '' });
});
