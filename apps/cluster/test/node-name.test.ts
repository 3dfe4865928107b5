// Which names of nodes are looked up as hosts.

import dns from 'node:dns/promises';
import { syncBuiltinESMExports } from 'node:module';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { resolveNodeName } from '../src/node-name.ts';

function useLookup(lookup) {
  dns.lookup = lookup;
  syncBuiltinESMExports();
}

const { lookup } = dns;
beforeAll(() => useLookup(async () => [{ address: '192.0.2.7' }]));
afterAll(() => useLookup(lookup));

it.each([
  ['db2', ['db2', '192.0.2.7']],
  ['cache-1', ['cache-1', '192.0.2.7']],
  ['db29d8e6', ['db29d8e6']],
  ['154', ['154']],
])('%s stands for the hosts %j', async (text, hosts) => {
  expect(await resolveNodeName(text)).toEqual({ text, hosts, port: null });
});
