// Faults of the append-only file that no system call reports.

import { expect, it } from 'vitest';
import { appending, FOLDER, holding, incremental, kill, MANIFEST } from '../support/appending.ts';

it.each([FOLDER, MANIFEST, incremental(1), `${FOLDER}/appendonly.aof.1.base.rdb`])(
  'writes new files after %s was deleted',
  (deleted) => {
    const node = appending();
    node.run('SET before 1');
    node.time.advance(5000);
    const { files } = node.files.disk;
    for (const path of [...files.keys()]) if (path.startsWith(deleted)) files.delete(path);
    node.run('SET after 1');
    node.time.advance(5000);
    expect(node.lines.filter((line) => line.includes('was deleted'))).toHaveLength(1);
    expect(appending('', kill(node)).run('EXISTS before after')).toBe(':2\r\n');
  },
);

it.each([FOLDER, MANIFEST, incremental(1)])(
  'an idle node replaces %s at its shutdown',
  (deleted) => {
    const node = appending();
    node.run('SET before 1');
    node.time.advance(5000);
    const { files } = node.files.disk;
    for (const path of [...files.keys()]) if (path.startsWith(deleted)) files.delete(path);
    node.run('SHUTDOWN NOSAVE');
    node.time.advance(5000);
    expect(appending('', kill(node)).run('EXISTS before')).toBe(':1\r\n');
  },
);

it.each(['write', 'sync'])('logs a %s that hangs, once', (step) => {
  const node = appending('appendfsync always');
  holding(node, step);
  node.run('SET a 1');
  node.time.advance(20_000);
  expect(node.lines.filter((line) => line.includes('has not answered'))).toHaveLength(1);
});

it.each(['SADD s a', 'MULTI\r\nSADD s a\r\nEXEC', `EVAL "return redis.call('SADD', 's', 'a')" 0`])(
  'does not answer "done already" to a repeated write before the first one is in the file: %j',
  (repeat) => {
    const node = appending();
    const disk = holding(node, 'write');
    node.run('SADD s a');
    const client = node.connect();
    client.write(`${repeat}\r\n`);
    node.settle();
    expect([client.received, node.run('SCARD s')]).toEqual(['', ':1\r\n']);
    disk.open();
    expect(client.received).toMatch(/:0\r\n$/);
  },
);
