// The HTTP gateway of a proxy with the manual's line, while the shard is down.

import { afterEach, expect, it } from 'vitest';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { endAll } from '../support/program.ts';
import { askAt, RecommendedSetup } from '../support/recommended-setup.ts';

const TOKEN = 'a-token-for-this-test-only';

afterEach(endAll);

it('drops the write of a request that gives up, and gives a patient one its error', async () => {
  const setup = new RecommendedSetup(testFolder(), 'store');
  const port = await freePort();
  await setup.start('--rest-port', `${port}`, '--rest-token', TOKEN, '--retry-seconds', '10');
  const request = async (path: string, signal: AbortSignal | null = null) => {
    const headers = { authorization: `Bearer ${TOKEN}` };
    return (await fetch(`http://127.0.0.1:${port}/${path}`, { headers, signal })).json();
  };
  const killAll = () => Promise.all(setup.nodes.map((node) => node.end('SIGKILL')));
  expect(await request('set/key/first')).toEqual({ result: 'OK' });

  const primary = await setup.leader();
  setup.nodes[primary].child.kill('SIGSTOP');
  await expect(request('set/key/abandoned', AbortSignal.timeout(1000))).rejects.toThrow();
  expect(await request('incr/later')).toEqual({ result: 1 });
  setup.nodes[primary].child.kill('SIGCONT');
  await setup.leader();
  expect(await askAt(setup.proxyPort, 'GET', 'key')).toBe('first');

  await killAll();
  expect(await request('get/key')).toEqual({ error: expect.stringMatching(/^CLUSTERDOWN /) });
}, 180_000);
