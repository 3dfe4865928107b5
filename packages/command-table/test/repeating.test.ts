// The facts by which the proxy and the embedded store repeat a command. A new command fails here until it has them.

import { expect, it } from 'vitest';
import { COMMANDS, CommandFlag, CommandTable } from '../src/index.ts';
import {
  BLOCKING_NAMES,
  canBlock,
  disclosureOf,
  isHarmless,
  remainingTimeout,
} from '../src/internal/index.ts';

const { all } = new CommandTable(COMMANDS);
const blocking = all.filter(({ facts }) => facts.flags?.split(' ').includes('blocking'));

/** Commands without the flag `write` that can change a server or a connection, or that keep a server busy. */
const NOT_HARMLESS = `multi exec discard unwatch publish spublish subscribe unsubscribe psubscribe punsubscribe ssubscribe sunsubscribe
  eval evalsha fcall function|kill script|debug script|flush script|kill script|load
  hello auth select quit reset monitor asking readonly readwrite pfselftest
  client|caching client|capa client|import-source client|kill client|no-evict client|no-touch client|pause client|reply
  client|setinfo client|setname client|tracking client|unblock client|unpause
  acl|deluser acl|load acl|log acl|save acl|setuser config|resetstat config|rewrite config|set
  shutdown debug module|load module|loadex module|unload replicaof slaveof failover psync sync replconf
  save bgsave bgrewriteaof lostwrites commandlog|reset slowlog|reset latency|reset
  cluster|addslots cluster|addslotsrange cluster|automation cluster|bumpepoch cluster|cancelslotmigrations cluster|delslots
  cluster|delslotsrange cluster|durable cluster|failover cluster|flushslots cluster|forget cluster|meet cluster|migrateslots
  cluster|pauseslotmigrations cluster|replicate cluster|reset cluster|resumeslotmigrations cluster|saveconfig
  cluster|set-config-epoch cluster|setslot cluster|settings cluster|single-shard cluster|syncslots`;

function wordsOf(line: string) {
  const words = line.split(' ');
  return { count: words.length, wordAt: (at: number) => words[at] };
}

it('every command is a write, is harmless, or is known to be neither', () => {
  const others = all.filter(
    (one) => one.subcommands === null && !(one.flags & CommandFlag.write) && !isHarmless(one),
  );
  expect(others.map(({ fullName }) => fullName).sort()).toEqual(NOT_HARMLESS.split(/\s+/).sort());
});

it('a read-only HTTP token and the dashboard get no users, settings or commands of others', () => {
  const showNothing = all.filter(({ fullName }) => disclosureOf(fullName) === 'nothing');
  expect(showNothing.map(({ fullName }) => fullName).sort()).toEqual(['echo', 'ping', 'time']);
  for (const name of ['acl|list', 'acl|getuser', 'config|get', 'slowlog|get', 'client|list']) {
    expect(disclosureOf(name), name).toBe('private');
  }
});

it('names exactly the commands with the flag `blocking`', () => {
  expect(BLOCKING_NAMES.toSorted()).toEqual(blocking.map(({ fullName }) => fullName).sort());
});

it.each(blocking)('finds the timeout of $fullName where its syntax has it', ({ facts }) => {
  const syntax = facts.arguments ?? [];
  const timeout = syntax.find(({ name, token }) => name === 'timeout' || token === 'BLOCK');
  const words = syntax.flatMap((one) => {
    if (one === timeout) return one.token === undefined ? ['9000'] : ['block', '9000'];
    return one.flags?.includes('multiple') ? ['x', 'x'] : ['x'];
  });
  const line = wordsOf([facts.name, ...words].join(' '));
  expect(canBlock(line)).toBe(true);
  expect(remainingTimeout(line, 2000)).toEqual({
    at: words.indexOf('9000') + 1,
    text: timeout?.type === 'double' ? '8998.0005' : '7000',
  });
});

it.each([
  'blpop k 0',
  'blpop k soon',
  'blpop k 1e30',
  'blmovem a b',
  'xread streams block 5',
  'xreadgroup group block 5 streams k >',
  'incrby k 5',
])('leaves %s as it is', (line) => {
  expect(remainingTimeout(wordsOf(line), 1000)).toBeNull();
});
