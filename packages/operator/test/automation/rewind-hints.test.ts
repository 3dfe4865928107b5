// What a rewind says about limits and about the writes of clients.

import { expect, it } from 'vitest';
import { range } from './joined.ts';
import { protectedStore } from './protected.ts';
import { rewind } from './rewind-tool.ts';

function changed() {
  const site = protectedStore();
  for (const i of range(20)) site.ask('SET', `k${i}`, 'x'.repeat(10_000));
  site.servers.advance(20);
  const until = { atMs: Math.floor(site.servers.nodes[0].wallMs) };
  site.servers.advance(20);
  site.ask('DEL', 'k1');
  return { site, until };
}

it('names the output limit if a node closes the connection at each read of its history', () => {
  const { site, until } = changed();
  for (const node of range(3))
    site.call(node, 'CONFIG', 'SET', 'client-output-buffer-limit', 'normal 40000 0 0');
  expect(() => rewind(site, { until, match: 'k*' })).toThrow('client-output-buffer-limit');
});

it.each([false, true])('says whether later writes are undone; missingOnly: %s', (missingOnly) => {
  const { site, until } = changed();
  rewind(site, { until, match: 'k*', missingOnly });
  expect(site.lines.join().includes('before you confirm')).toBe(!missingOnly);
});
