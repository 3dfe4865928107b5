// Small full synchronizations: they replace the data of a replica between two commands of its clients, and contain only
// what was asked for.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RdbReader } from '@slotmesh/rdb';
import { expect, it } from 'vitest';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { describeWithRedis, runRedisCli } from '../../../../scripts/testing/real-redis.ts';
import type { Node } from '../../src/index.ts';
import { startInProcess } from '../support/test-nodes.ts';

async function start(...lines: string[]): Promise<{ node: Node; client: TestClient }> {
  const node = await startInProcess(testFolder(), ['repl-diskless-sync-delay 0', ...lines]);
  return { node, client: await TestClient.open(node.port) };
}

it.each(['disabled', 'on-empty-db'])(
  'clients of a replica never see it loading, with repl-diskless-load %s',
  async (load) => {
    const primary = await start();
    await primary.client.call('SET', 'k', 'of the primary');
    const replica = await start(`repl-diskless-load ${load}`);
    for (let round = 0; round < 5; round++) {
      await replica.client.call('REPLICAOF', 'NO', 'ONE');
      await replica.client.call('SET', 'k', 'of the replica');
      await replica.client.call('REPLICAOF', '127.0.0.1', String(primary.node.port));
      let value = '';
      while (value !== 'of the primary') {
        value = await replica.client.text('GET', 'k');
        expect(value).toMatch(/^of the (primary|replica)$/);
      }
    }
    expect(await primary.client.text('INFO', 'stats')).toContain('sync_full:5');
  },
);

describeWithRedis('redis-cli', () => {
  it('gets a file without keys where it asks for functions', async () => {
    const { node, client } = await start();
    await client.call('SET', 'secret', 'value');
    for (const [option, keys] of [
      ['--functions-rdb', 0],
      ['--rdb', 1],
    ] as const) {
      const path = join(testFolder(), 'fetched.rdb');
      await runRedisCli(['-p', String(node.port), option, path]);
      const reader = new RdbReader();
      reader.push(readFileSync(path));
      const kinds: string[] = [];
      for (let event = reader.next(); event !== null; event = reader.next()) kinds.push(event.kind);
      expect(reader.isDone).toBe(true);
      expect(kinds.filter((kind) => kind === 'entry')).toHaveLength(keys);
    }
  });
});
