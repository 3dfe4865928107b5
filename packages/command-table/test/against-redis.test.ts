// The table against the real server: the facts of COMMAND INFO, and the keys that COMMAND GETKEYSANDFLAGS finds.

import { isDeepStrictEqual } from 'node:util';
import { CommandDecoder, encodeCommand, type Reply } from '@slotmesh/resp';
import { expect, test } from 'vitest';
import { askInResp3 as ask } from '../../../scripts/testing/clients/test-client.ts';
import { describeWithNewerServers, REDIS_8 } from '../../../scripts/testing/newer-servers.ts';
import {
  describeOnRedis,
  describeWithReference,
  type RedisServer,
  startRedis,
  startReference,
} from '../../../scripts/testing/real-redis.ts';
import {
  COMMANDS,
  type Command,
  CommandTable,
  categoriesOf,
  FoundKeys,
  findKeys,
  type KeySpec,
} from '../src/index.ts';

const table = new CommandTable(COMMANDS);
/** Commands of later servers. */
const LATER = new Set(
  table.all.filter(({ facts }) => facts.since > '7.0.15').map(({ fullName }) => fullName),
);
/** Since Redis 7.2 they take more arguments, or scripts may call them. */
const CHANGED_IN_REDIS =
  'zrank zrevrank wait blpop brpop blmove brpoplpush bzpopmin bzpopmax'.split(' ');
const CHANGED_IN_VALKEY = [
  ...['script|debug', 'script|exists', 'script|flush'],
  ...['info', 'myid', 'nodes', 'shards', 'slots'].map((name) => `cluster|${name}`),
];
const CHANGED = [...CHANGED_IN_REDIS, ...CHANGED_IN_VALKEY];
/** Compared with the newer server that has them. */
const OF_REDIS_8 = [
  ...CHANGED_IN_REDIS,
  ...[
    'delex',
    'digest',
    'msetex',
    'increx',
    'xdelex',
    'xackdel',
    'xnack',
    'xcfgset',
    'xidmprecord',
    'waitaof',
  ],
];
/** Their facts are those of Redis, or say what CLUSTER does here. */
const OTHER_FACTS = /^(cluster\|.*|msetnx|hp?ttl|h[gs]etex|sinterstore)$/;
const OF_VALKEY_9 = ['delifeq', 'msetex', 'script|show', ...CHANGED_IN_VALKEY];
const NEWER_LINES = [
  'msetex 2 a 1 b 2 ex 5',
  'delex k',
  'delex k ifeq v',
  'set k v ifdne d',
  'set k v ifeq v get',
];

const LINES = [
  'sort k store d',
  'sort k limit 0 store get by store x store y',
  'sort k store',
  'sort k by foo get #',
  'sort_ro k by w',
  'georadius k 1 2 3 km',
  'georadius k 1 2 3 km store d',
  'georadius k 1 2 3 km storedist e store d',
  'georadius k 1 2 3 km store',
  'migrate h p k 0 100',
  'migrate h p "" 0 100 keys a b c',
  'migrate h p "" 0 100 auth keys keys a b',
  'migrate h p "" 0 100 auth2 keys u keys a b',
  'migrate h p "" 0 100 keys',
  'migrate h p "" 0 100 keys a keys b',
  'migrate h p "" 0 100 auth2 keys keys keys a',
  'migrate h p "" 0 100 nothing keys a',
  'migrate h p k 0 100 keys',
  'migrate h p k 0 100 auth keys',
  'set k v',
  'set k v get',
  'set k v ex GET',
  'set k get',
  'bitfield k',
  'bitfield k get u8 0',
  'bitfield k get u8 0 set u8 0 1',
  'bitfield k overflow sat get u8 0',
  'bitfield k foo',
  'eval s 2 a b c',
  'eval s 0',
  'eval s 5 a',
  'eval s -1 a',
  'eval s 99999999999999 a',
  'zunionstore d 2 a b weights 1 2',
  'zunionstore d 3 a b',
  'zunionstore d x a',
  'xread streams a b 0 0',
  'xread count 2 STREAMS a 0',
  'xread block 0 foo',
  'xreadgroup group streams c streams a >',
  'xreadgroup group g c count streams streams a',
];

const text = (bytes: unknown): string => new TextDecoder('latin1').decode(bytes as Uint8Array);
const words = (line = ''): string[] => line.split(' ').filter((word) => word !== '');

/** A key specification in the words of COMMAND INFO. */
function wireSpec(spec: KeySpec): unknown {
  const flags = words(spec.flags);
  const range = (lastkey: number, keystep = 1, limit = 0) => ({
    type: 'range',
    lastkey,
    keystep,
    limit,
  });
  switch (spec.kind) {
    case 'range': {
      const last = spec.last < 0 ? spec.last : spec.last - spec.first;
      return { flags, begin: { type: 'index', index: spec.first }, find: range(last, spec.step) };
    }
    case 'counted':
      return {
        flags,
        begin: { type: 'index', index: spec.countAt },
        find: { type: 'keynum', keynumidx: 0, firstkey: 1, keystep: spec.step ?? 1 },
      };
    case 'afterWord': {
      const find =
        spec.extent === 'one' ? range(0) : range(-1, 1, spec.extent === 'firstHalf' ? 2 : 0);
      return { flags, begin: { type: 'keyword', keyword: spec.word, startfrom: spec.from }, find };
    }
    case 'unspecified':
      return { flags, begin: { type: 'unknown' }, find: { type: 'unknown' } };
  }
}

/** A reply as plain data: bytes as text, maps as objects. */
function plain(reply: Reply): unknown {
  if (reply instanceof Uint8Array) return text(reply);
  if (reply instanceof Set) return [...reply].map(plain);
  if (Array.isArray(reply)) return reply.map(plain);
  if (reply instanceof Map)
    return Object.fromEntries([...reply].map(([name, value]) => [plain(name), plain(value)]));
  return reply;
}

interface WireSpec {
  readonly flags: readonly string[];
  readonly begin_search: { readonly type: string; readonly spec: object };
  readonly find_keys: { readonly type: string; readonly spec: object };
}
type WireCommand = [
  string,
  number,
  string[],
  number,
  number,
  number,
  string[],
  string[],
  WireSpec[],
  WireCommand[],
];

/** What COMMAND says of all commands and subcommands, by their full names. */
async function commandsOf(server: RedisServer): Promise<Map<string, WireCommand>> {
  const [reply] = await ask(server.port, [['COMMAND']]);
  const commands = new Map<string, WireCommand>();
  const note = (command: WireCommand) => {
    commands.set(command[0], command);
    command[9].forEach(note);
  };
  (plain(reply) as WireCommand[]).forEach(note);
  return commands;
}

describeWithReference('the table', () => {
  test('has the facts of COMMAND INFO', async () => {
    const server = await startReference();
    const theirs = await commandsOf(server);
    await server.stop();
    const differing = table.all.filter((command) => {
      const their = theirs.get(command.fullName);
      return their !== undefined && !isDeepStrictEqual(ourFacts(command), theirFacts(their));
    });
    const names = differing.map(({ fullName }) => fullName);
    expect(names.filter((name) => !OTHER_FACTS.test(name))).toEqual([]);
  });
});

describeOnRedis('the table', (server) => {
  test('has every command of Redis 7.0', async () => {
    const names = table.all.map(({ fullName }) => fullName).filter((name) => !LATER.has(name));
    expect(names.sort()).toEqual([...(await commandsOf(server)).keys()].sort());
  });

  /** What COMMAND GETKEYSANDFLAGS says of each line. */
  async function compareKeys(lines: readonly (readonly string[])[]): Promise<void> {
    const asked = lines.map((args) => ['COMMAND', 'GETKEYSANDFLAGS', ...args]);
    const replies = await ask(server.port, asked);
    replies.forEach((reply, i) => {
      const theirs = Array.isArray(reply) ? plain(reply) : null;
      expect(ourKeys(lines[i]), lines[i].join(' ')).toEqual(theirs);
    });
  }

  test('finds the keys that options, counts and words decide', () =>
    compareKeys(LINES.map((line) => line.split(' ').map((word) => (word === '""' ? '' : word)))));

  test('reads counts with other characters as atoi does', async () => {
    const lines = ['+1 a b', '1x a b', '  2 a b', 'x a b', '-1 a b', '4294967297 a b'].map(
      (words) => ['ZINTERCARD', ...words.split(/(?<=\S) /)],
    );
    const replies = await ask(
      server.port,
      lines.map((args) => ['COMMAND', 'GETKEYS', ...args]),
    );
    const ours = lines.map((args) =>
      (ourKeys(args) as [string, unknown][] | null)?.map(([name]) => name),
    );
    expect(ours).toEqual(replies.map((reply) => (Array.isArray(reply) ? plain(reply) : undefined)));
  });

  test('finds the keys of every command that has some', () =>
    compareKeys(
      table.all
        .filter(({ keys }) => keys.length > 0 && !keys.some(({ flags }) => flags === 'not_key'))
        .filter(({ fullName }) => !LATER.has(fullName) && !CHANGED.includes(fullName))
        .flatMap((command) =>
          [0, 1, 2, 3].map((more) => {
            const name = command.fullName.split('|');
            const count = Math.abs(command.arity) - name.length + (command.arity < 0 ? more : 0);
            return [...name, ...Array.from({ length: count }, (_, i) => `${i + 1}`)];
          }),
        )
        // A range without an argument makes the server find no key at all; PFMERGE writes the first one all the same.
        .filter((args) => args.join(' ') !== 'pfmerge 1'),
    ));
});

describeWithNewerServers('the table', (newer) => {
  test('has its facts of newer commands, and finds their keys', async () => {
    const names = newer === REDIS_8 ? OF_REDIS_8 : OF_VALKEY_9;
    const lines = (newer === REDIS_8 ? NEWER_LINES : ['delifeq k v']).map((line) => words(line));
    const server = await startRedis({ command: newer.command });
    const [info, ...keys] = await ask(server.port, [
      ['COMMAND', 'INFO', ...names],
      ...lines.map((args) => ['COMMAND', 'GETKEYSANDFLAGS', ...args]),
    ]);
    await server.stop();
    const ours = names.map((name) =>
      ourFacts(table.all.find(({ fullName }) => fullName === name)!),
    );
    expect(ours).toEqual((plain(info) as WireCommand[]).map(theirFacts));
    expect(lines.map(ourKeys)).toEqual(keys.map(plain));
  });
});

function ourFacts(command: Command): unknown {
  const { facts, keyRange } = command;
  return {
    arity: facts.arity,
    flags: words(facts.flags),
    range: keyRange === null ? [0, 0, 0] : [keyRange.first, keyRange.last, keyRange.step],
    categories: categoriesOf(facts),
    tips: words(facts.tips),
    keys: command.keys.map(wireSpec),
  };
}

function theirFacts(command: WireCommand): unknown {
  const [, arity, flags, first, last, step, categories, tips, keys] = command;
  return {
    arity,
    flags,
    range: [first, last, step],
    categories: categories.map((name) => name.slice(1)),
    tips,
    keys: keys.map(({ flags: keyFlags, begin_search: begin, find_keys: find }) => ({
      flags: keyFlags,
      begin: { type: begin.type, ...begin.spec },
      find: { type: find.type, ...find.spec },
    })),
  };
}

/** As COMMAND GETKEYSANDFLAGS answers; null for an error. */
function ourKeys(args: readonly string[]): unknown {
  const decoder = new CommandDecoder();
  decoder.push(encodeCommand(['COMMAND', 'GETKEYSANDFLAGS', ...args]));
  if (!decoder.next()) throw new Error('no command');
  const command = table.resolve(decoder, 2);
  const found = new FoundKeys();
  if (command === null) return null;
  if (!findKeys(command, decoder, found, 2)) {
    return words(command.facts.flags).includes('no_mandatory_keys') ? [] : null;
  }
  return Array.from({ length: found.count }, (_, i) => {
    const at = found.positions[i] + 2;
    return [
      text(decoder.buffer.subarray(decoder.starts[at], decoder.ends[at])),
      words(found.flags[i]),
    ];
  });
}
