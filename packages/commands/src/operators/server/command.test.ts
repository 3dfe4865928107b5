// COMMAND INFO and COMMAND DOCS against the real server: the facts must be equal, the words of the docs are our own.

import { Push, type Reply, ReplyError } from '@slotmesh/resp';
import { expect, test } from 'vitest';
import { askInResp3 } from '../../../../../scripts/testing/clients/test-client.ts';
import { describeWithNewerServers } from '../../../../../scripts/testing/newer-servers.ts';
import {
  describeOnRedis,
  describeWithReference,
  startRedis,
  startReference,
} from '../../../../../scripts/testing/real-redis.ts';
import { repliesIn } from '../../../../../scripts/testing/resp.ts';
import { TestNode } from '../../../test/support/test-node.ts';
import { ourReplies, realReplies, type TestCommand } from '../../../test/support/transcript.ts';
import { SERVED_COMMANDS } from '../../served-commands.ts';

/** Later than 7.0.15, so that it does not know them. */
const LATER = new Set(
  SERVED_COMMANDS.table.all
    .filter(({ facts }) => facts.since > '7.0.15')
    .map(({ fullName }) => fullName),
);
/** Commands whose arguments differ from those of 7.0.15 by more than added options. Their words are compared with the newer servers. */
const RESHAPED = [
  'script',
  'script|debug',
  'cluster',
  'cluster|replicate',
  'shutdown',
  'bitop',
  'geosearch',
  'geosearchstore',
  'hscan',
  'zscan',
  'bgsave',
  'client',
  'client|kill',
  'client|list',
];
/** Fields that hold sentences. */
const PROSE = new Set(['summary', 'complexity', 'history', 'notes', 'display_text']);

/** A reply as plain data: maps and sets in the order of their text, so that order does not count. */
function plain(reply: Reply): unknown {
  if (reply instanceof Map) {
    const entries = [...reply].map(([name, value]) => [plain(name), plain(value)]);
    return { map: entries.filter(([name]) => !isDropped(name)).sort(byText) };
  }
  if (reply instanceof Set) return { set: [...reply].map(plain).sort(byText) };
  if (Array.isArray(reply)) {
    const items = reply.filter((item) => !isLaterArgument(item)).map(plain);
    // Subcommands are listed in the order of a hash table.
    return items.every(isCommandEntry)
      ? items.filter((item) => !isDropped(item[0])).sort(byText)
      : items;
  }
  if (reply instanceof Uint8Array) return Buffer.from(reply).toString('latin1');
  if (reply instanceof ReplyError || reply instanceof Push) throw new Error('unexpected reply');
  return reply;
}

function isLaterArgument(reply: Reply): boolean {
  if (!(reply instanceof Map)) return false;
  return [...reply].some(
    ([name, value]) => plain(name) === 'since' && String(plain(value)) > '7.0.15',
  );
}

function isDropped(name: unknown): boolean {
  return typeof name === 'string' && (PROSE.has(name) || LATER.has(name));
}

function isCommandEntry(item: unknown): item is [string] {
  return Array.isArray(item) && item.length === 10 && typeof item[0] === 'string';
}

function byText(a: unknown, b: unknown): number {
  return JSON.stringify(a) < JSON.stringify(b) ? -1 : 1;
}

describeOnRedis('the command table', (server) => {
  async function theirs(command: TestCommand): Promise<Reply> {
    return (await askInResp3(server.port, [command]))[0];
  }

  function ours(command: TestCommand): Reply {
    const client = new TestNode().connect();
    client.run('HELLO', '3');
    const [reply] = repliesIn(Buffer.from(client.run(...command), 'latin1'));
    return reply;
  }

  const names = SERVED_COMMANDS.table.all
    .map(({ fullName }) => fullName)
    .filter((name) => !LATER.has(name));

  test('gives the structure of the real COMMAND DOCS', async () => {
    for (const name of names.filter((one) => !RESHAPED.includes(one))) {
      const command = ['COMMAND', 'DOCS', name];
      expect(plain(ours(command)), name).toEqual(plain(await theirs(command)));
    }
  });
});

describeWithReference('COMMAND INFO', () => {
  // The tests of command-table compare the facts of all commands. These have each form of a key specification.
  test('has the form of Valkey', async () => {
    const names = 'get mset lmpop xread georadius multi spublish client|kill nothing'.split(' ');
    const commands = [
      ['HELLO', '3'],
      ['COMMAND', 'INFO', ...names],
    ];
    const server = await startReference();
    const [, theirs] = await realReplies(server.port, commands);
    await server.stop();
    expect(ourReplies(new TestNode(), commands)[1]).toBe(theirs);
  });
});

describeWithNewerServers('the command table', ({ command }) => {
  /** Options that we refuse. */
  const LACKING = ['IDMP', 'IDMPAUTO'];
  const GROUPS = [
    'string',
    'bitmap',
    'list',
    'hash',
    'set',
    'sorted-set',
    'stream',
    'geo',
    'hyperloglog',
    'connection',
    'pubsub',
    'transactions',
  ];
  const tokensIn = (docs: string): string[] =>
    [...docs.matchAll(/\ntoken\r\n\$\d+\r\n([^\r]+)/g)].map(([, word]) => word.toUpperCase());

  test('has every command of the classic types and of connections, with every option', async () => {
    const server = await startRedis({ command });
    const [list] = await realReplies(server.port, [['COMMAND', 'LIST']]);
    const asked = list
      .split('\r\n')
      .filter((line) => /^[a-z]/.test(line))
      .map((name) => ['COMMAND', 'DOCS', name]);
    const docs = await realReplies(server.port, asked);
    await server.stop();
    const client = new TestNode().connect();
    const missing = asked.flatMap((question, i) => {
      if (!GROUPS.includes(/\ngroup\r\n\$\d+\r\n([^\r]+)/.exec(docs[i])?.[1] ?? '')) return [];
      const ours = client.run(...question);
      if (ours === '*0\r\n') return [question[2]];
      const known = [...tokensIn(ours), ...LACKING];
      return tokensIn(docs[i])
        .filter((word) => !known.includes(word))
        .map((word) => `${question[2]} ${word}`);
    });
    expect(asked.length).toBeGreaterThan(300);
    expect(missing).toEqual([]);
  });
});

test('every command has documentation and a handler', () => {
  for (const { id, fullName, facts } of SERVED_COMMANDS.table.all) {
    expect(facts.summary, fullName).toMatch(/^[A-Z].*[^.]$/);
    expect(SERVED_COMMANDS.handlers[id] !== null || facts.subcommands !== undefined, fullName).toBe(
      true,
    );
  }
});

test('COMMAND without arguments, COUNT and LIST agree', () => {
  const client = new TestNode().connect();
  const [all] = repliesIn(Buffer.from(client.run('COMMAND'), 'latin1'));
  expect(all).toHaveLength(SERVED_COMMANDS.table.index.commands.length);
  expect(client.run('COMMAND', 'COUNT')).toBe(
    `:${SERVED_COMMANDS.table.index.commands.length}\r\n`,
  );
  const [list] = repliesIn(Buffer.from(client.run('COMMAND', 'LIST'), 'latin1'));
  expect((list as Reply[]).map(plain).sort()).toEqual(
    SERVED_COMMANDS.table.all.map(({ fullName }) => fullName).sort(),
  );
  const [admin] = repliesIn(
    Buffer.from(client.run('COMMAND', 'LIST', 'FILTERBY', 'ACLCAT', 'ADMIN'), 'latin1'),
  );
  expect((admin as Reply[]).map(plain)).toContain('client|kill');
  expect((admin as Reply[]).map(plain)).not.toContain('get');
});
