// Every command of Valkey 9.1 and Redis 8.8 is either built, or named in the manual.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { describeWithNewerServers } from '../../../scripts/testing/newer-servers.ts';
import { startRedis } from '../../../scripts/testing/real-redis.ts';
import { SERVED_COMMANDS } from '../src/served-commands.ts';
import { TestNode } from './support/test-node.ts';
import { realReplies } from './support/transcript.ts';

const PAGE = readFileSync(new URL('../../../docs/compatibility.md', import.meta.url), 'utf8');
const SECTION = /^## Commands that are not here$(.*?)^## /ms.exec(PAGE)?.[1] ?? '';
/** The first column of the section's table, as COMMAND LIST spells names. */
const NAMED = [...SECTION.matchAll(/^\| ([A-Z][^|]*) \|/gm)].flatMap(([, names]) =>
  names.split(', ').map((name) => name.toLowerCase().replace(' ', '|')),
);
const BUILT = SERVED_COMMANDS.table.all.map(({ fullName }) => fullName);

describeWithNewerServers('the commands of the real server', ({ command }) => {
  test('are built, or the manual names them', async () => {
    const server = await startRedis({ command });
    const [list] = await realReplies(server.port, [['COMMAND', 'LIST']]);
    const names = list.toLowerCase().match(/^[a-z].*(?=\r)/gm);
    expect(names.length).toBeGreaterThan(350);
    const isKnown = (name) => [name, name.split('|')[0]].some((one) => NAMED.includes(one));
    expect(names.filter((name) => !BUILT.includes(name) && !isKnown(name))).toEqual([]);
  });
});

test('a command that the manual names as missing is refused with a reason', () => {
  const client = new TestNode().connect();
  expect(NAMED.length).toBeGreaterThan(30);
  for (const name of NAMED) {
    expect(client.run(...name.split('|'), 'a', 'b'), name).toMatch(/^-ERR .*slotmesh/);
  }
});
