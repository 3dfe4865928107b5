// Small full synchronizations: they replace the data of a replica between two commands of its clients, and contain only
// what was asked for.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RdbReader } from '@slotmesh/rdb';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import {
  describeWithRedis,
  freePort,
  runRedisCli,
  type TemporaryDirectory,
  temporaryDirectory,
} from '../../../../scripts/testing/real-redis.ts';
import { Config, loadConfigText, Node } from '../../src/index.ts';

let directory: TemporaryDirectory;
let nodes: Node[];
beforeEach(() => {
  directory = temporaryDirectory('slotmesh-small-');
  nodes = [];
});
afterEach(async () => {
  await Promise.all(nodes.map((node) => node.kill()));
  await directory.remove();
});

async function start(...lines: string[]): Promise<{ node: Node; client: TestClient }> {
  const config = new Config();
  const port = await freePort();
  const all = [`port ${port}`, 'bind 127.0.0.1', `dir ${directory.path}`, 'save ""'];
  const text = [...all, `dbfilename ${port}.rdb`, 'repl-diskless-sync-delay 0', ...lines];
  loadConfigText(config, text.join('\n'));
  const node = await Node.start({ config, writeLog: () => undefined });
  nodes.push(node);
  return { node, client: await TestClient.open(port) };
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
      const path = join(directory.path, 'fetched.rdb');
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
