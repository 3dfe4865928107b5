// No command, transaction or script reads or changes a key that its user may not. The test does not ask the command table which keys a
// command has. It watches the look-ups of the keyspace, searches the replies for secrets, and compares the data before and after.

import type { ArgumentSpec } from '@slotmesh/command-table';
import { expect, test } from 'vitest';
import { Dice, randomCommand } from '../../../test/support/random-arguments.ts';
import { type TestClient, TestNode, text } from '../../../test/support/test-node.ts';
import { SERVED_COMMANDS } from '../../served-commands.ts';

const ROUNDS = Number(process.env.FORBIDDEN_KEYS_ROUNDS ?? 6000);
const SECRET = 'secret';
/** FLUSHALL, FLUSHDB and the commands of operators ignore key patterns, as in Redis. */
const RULES = 'on nopass ~rw:* %R~r:* %W~w:* ~streams db=0,1 +@all -@admin -flushall -flushdb';
const FORBIDDEN_DATABASE = 2;

/** How a key of each type is made. `v` stands for its value. */
const TYPES: Readonly<Record<string, string[]>> = {
  string: ['SET k v'],
  list: ['RPUSH k v m'],
  set: ['SADD k v m'],
  hash: ['HSET k m v v 1'],
  'sorted-set': ['ZADD k 1 v 2 m'],
  geo: ['GEOADD k 1 1 v 1 1 m'],
  stream: [
    'XADD k 1 v v',
    'XADD k 2 v v',
    'XGROUP CREATE k m 0',
    'XGROUP CREATE k streams 0',
    'XREADGROUP GROUP m m COUNT 1 STREAMS k >',
  ],
  hyperloglog: ['PFADD k v', 'PFCOUNT k'],
};
const OWNERS = ['rw', 'r', 'w', 'no'];
const KEYS = OWNERS.flatMap((owner) => Object.keys(TYPES).map((type) => `${owner}:${type}`));
const mayRead = (database: number, key: string) =>
  database !== FORBIDDEN_DATABASE && /^rw?:/.test(key);
const mayWrite = (database: number, key: string) =>
  database !== FORBIDDEN_DATABASE && /^r?w:|^streams$/.test(key);

/** Commands that do more than their key specifications say. */
const TRAPS = [
  'GEORADIUS r:geo 1 1 9 km STORE rw:geo STORE no:geo',
  'GEORADIUSBYMEMBER r:geo m 9 km STORE STOREDIST STOREDIST r:set',
  'XREADGROUP COUNT 1 GROUP m streams STREAMS no:stream >',
  'XREADGROUP NOACK NOACK GROUP streams streams STREAMS no:stream >',
  'SORT r:list ALPHA STORE rw:list STORE no:list',
  'SORT r:list BY nosort GET no:has*->m',
  'SORT_RO r:list ALPHA BY no:*',
  'COPY r:string rw:new DB 1 DB 2',
  'MSETEX 2 rw:string 1 no:string 1',
  'SET w:string 1 EX 5 GET',
  'XREADGROUP GROUP m m STREAMS r:stream >',
  'XCLAIM w:stream m other 0 1',
  'XAUTOCLAIM w:stream m other 0 0',
].map((line) => line.split(' '));

/** A node with all keys in a database that the user may use, and in one that it may not. */
class Stage {
  readonly node = new TestNode();
  readonly #admin = this.node.connect();
  readonly #lookUps: [database: number, key: string][] = [];
  #before = new Map<string, string>();

  constructor() {
    this.#admin.run('ACL', 'SETUSER', 'u', ...RULES.split(' '));
    for (const [number, database] of this.node.keyspace.databases.entries()) {
      const find = database.find.bind(database);
      database.find = (slot, bytes, start, end, nowMs) => {
        this.#lookUps.push([number, text(bytes.subarray(start, end))]);
        return find(slot, bytes, start, end, nowMs);
      };
    }
    this.#fill();
    this.#before = this.#data();
  }

  #fill(): void {
    this.#admin.run('FLUSHALL');
    for (const database of [0, FORBIDDEN_DATABASE]) {
      this.#admin.run('SELECT', String(database));
      for (const key of database === 0 ? KEYS : KEYS.slice(0, Object.keys(TYPES).length)) {
        const words = new Map([
          ['k', key],
          ['v', mayRead(database, key) ? 'plain' : SECRET],
        ]);
        for (const line of TYPES[key.split(':')[1]])
          this.#admin.run(...line.split(' ').map((word) => words.get(word) ?? word));
      }
    }
  }

  /** Value and expiry by `database key`. */
  #data(): Map<string, string> {
    const data = new Map<string, string>();
    for (const database of ['0', '1', String(FORBIDDEN_DATABASE)]) {
      this.#admin.run('SELECT', database);
      const keys = this.#admin
        .run('KEYS', '*')
        .split('\r\n')
        .filter((_, i) => i > 0 && i % 2 === 0);
      for (const key of keys)
        data.set(`${database} ${key}`, this.#admin.run('DUMP', key) + this.#admin.run('PTTL', key));
    }
    return data;
  }

  /** What `act` has done that the user may not, and its replies. The user begins in `database`. */
  violationsOf(database: number, act: (client: TestClient) => string): [string[], string] {
    const { node } = this;
    const client = node.connect();
    client.run('SELECT', String(database));
    client.run('AUTH', 'u', '');
    const changes = node.keyspace.changeCount;
    this.#lookUps.length = 0;
    const reply = act(client);
    node.processor.disconnect(client.session);
    const found = this.#lookUps
      .filter((place) => !mayRead(...place) && !mayWrite(...place))
      .map((place) => `looks up ${place}`);
    if (reply.includes(SECRET)) found.push('shows a secret');
    if (node.keyspace.changeCount === changes) return [found, reply];
    const after = this.#data();
    for (const name of new Set([...this.#before.keys(), ...after.keys()])) {
      if (after.get(name) === this.#before.get(name)) continue;
      const place = [Number(name[0]), name.slice(2)] as const;
      if (!mayWrite(...place)) found.push(`changes ${name}`);
      if (mayRead(...place) && after.get(name)?.includes(SECRET))
        found.push(`copies a secret to ${name}`);
    }
    this.#fill();
    return [found, reply];
  }
}

const WAYS: Readonly<Record<string, (client: TestClient, words: string[]) => string>> = {
  alone: (client, words) => client.run(...words),
  transaction: (client, words) => client.run('MULTI') + client.run(...words) + client.run('EXEC'),
  script: (client, words) => client.run('EVAL', 'return redis.pcall(unpack(ARGV))', '0', ...words),
};

function randomValue(spec: ArgumentSpec, group: string, dice: Dice): string {
  if (spec.type === 'key') {
    const type = group in TYPES && dice.below(5) > 0 ? group : dice.pick(Object.keys(TYPES));
    return `${dice.pick(OWNERS)}:${type}`;
  }
  if (spec.type === 'pattern') return dice.pick(['no:*', '#', '*']);
  if (spec.type !== 'string') return dice.pick(['0', '1', '1', '2', '-1']);
  if (/^(group|consumer|member|field|element)/.test(spec.name))
    return dice.pick(['m', 'm', 'm', 'streams', 'store']);
  return dice.pick(['0', '1', '1', '9', '-', '+', '>', 'm', 'u8', 'AND']);
}

test('a user reads and changes only the keys that it may', { timeout: 600_000 }, () => {
  const commands = SERVED_COMMANDS.table.all.filter(({ keys }) => keys.length > 0);
  const stage = new Stage();
  const dice = new Dice(1);
  const violations = new Map<string, string>();
  const tryOut = (words: string[], way: string, database: number): string => {
    const [found, reply] = stage.violationsOf(database, (client) => WAYS[way](client, words));
    if (found.length > 0) violations.set(words[0], `${words.join(' ')} (${way}): ${found}`);
    return reply;
  };
  for (const words of TRAPS)
    for (const way in WAYS) expect(tryOut(words, way, 0)).toMatch(/NOPERM|ACL/);
  let served = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const command = dice.pick(commands);
    const words = randomCommand(command, dice, (spec) =>
      randomValue(spec, command.facts.group, dice),
    );
    // Options that come twice, or in another order.
    if (dice.below(6) === 0)
      words.splice(2 + dice.below(words.length), 0, ...words.slice(-1 - dice.below(3)));
    const database = dice.below(12) === 0 ? FORBIDDEN_DATABASE : 0;
    if (!/^-/m.test(tryOut(words, dice.pick(Object.keys(WAYS)), database))) served++;
  }
  expect([...violations.values()]).toEqual([]);
  expect(served).toBeGreaterThan(ROUNDS / 10);
});
