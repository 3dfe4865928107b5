// A node that is told to end while it loads its data ends at once, as redis-server does, and the file stays as it is.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { Config, loadConfigText, Node } from '../../src/index.ts';

const SILENT = { writeLog: () => undefined };

let directory: string;
let config: Config;
beforeEach(() => {
  directory = testFolder();
  config = new Config();
  loadConfigText(
    config,
    `port 0\nunixsocket ${join(directory, 'socket')}\ndir ${directory}\nsave 3600 1\nrdbcompression no`,
  );
});

it('ends, and does not save what it has loaded so far', async () => {
  const first = await Node.start({ config, ...SILENT });
  const client = await TestClient.open(join(directory, 'socket'));
  for (let i = 0; i < 200; i++) await client.call('SET', `key:${i}`, 'x'.repeat(10_000));
  expect(await first.stop()).toBe(true);
  const file = readFileSync(join(directory, 'dump.rdb'));

  const stopped: Promise<boolean>[] = [];
  const onListening = (node: Node): void => void stopped.push(node.stop());
  await expect(Node.start({ config, ...SILENT, onListening })).rejects.toThrow(
    'Stopped before the data were loaded.',
  );
  expect(await Promise.all(stopped)).toEqual([true]);
  expect(readFileSync(join(directory, 'dump.rdb')).equals(file)).toBe(true);

  const third = await Node.start({ config, ...SILENT });
  const again = await TestClient.open(join(directory, 'socket'));
  expect(await again.call('DBSIZE')).toBe(200);
  await third.stop();
});
