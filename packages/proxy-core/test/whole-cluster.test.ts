// Where one node does not know the answer, the client gets that of the whole cluster, or an error that says why not.

import { COMMANDS, CommandTable } from '@slotmesh/command-table';
import { describe, expect, it } from 'vitest';
import { RuleTable } from '../src/commands/rule-table.ts';
import { ScanOrder } from '../src/commands/scan.ts';
import { durableShard } from './support/durable-shard.ts';
import { addEmptyPrimary, failOver, moveSlotOf, SlotMove, shown } from './support/operator.ts';
import { type VirtualClient, VirtualProxy } from './support/virtual-proxy.ts';

const KEYS = Array.from({ length: 90 }, (_, i) => `key:${i}`);
const fill = (client: VirtualClient) => client.call('MSET', ...KEYS.flatMap((key) => [key, '1']));

describe('a command for all primaries', () => {
  it('reaches all of them when it is the first command', () => {
    const scene = new VirtualProxy({}, { replicas: 0 });
    scene
      .connect()
      .call('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function() end)");
    for (const node of [0, 1, 2])
      expect(scene.cluster.call(node, 'FUNCTION', 'LIST')).toHaveLength(1);
  });

  it('reaches a new primary to which no command was redirected yet', () => {
    const scene = new VirtualProxy();
    const client = scene.connect();
    fill(client);
    moveSlotOf(scene, KEYS[0], addEmptyPrimary(scene));
    expect(client.call('DBSIZE')).toBe(KEYS.length);
  });

  it('follows the tips of commands that only the nodes know', () => {
    const kindOf = (tips: string) => {
      const table = new CommandTable([{ name: 'new', arity: 1, tips, since: '', group: 'server' }]);
      return new RuleTable().ruleOf(table.all[0])?.kind;
    };
    expect(kindOf('request_policy:all_shards response_policy:agg_sum')).toBe('nodes');
    expect(kindOf('request_policy:all_nodes response_policy:all_succeeded')).toBe('nodes');
    expect(kindOf('request_policy:all_shards response_policy:special')).toBe('refused');
    expect(kindOf('request_policy:special')).toBe('refused');
    expect(kindOf('nondeterministic_output')).toBeUndefined();
  });

  it('leaves to any node only the commands that every node answers alike', () => {
    const rules = new RuleTable();
    const names = new CommandTable(COMMANDS).all
      .filter((one) => one.keys.length === 0 && one.subcommands === null)
      .filter((one) => rules.ruleOf(one) === null && !one.fullName.endsWith('|help'))
      .map(({ fullName }) => fullName)
      .filter((name) => !name.startsWith('command|'));
    expect(names.sort()).toEqual(['function|dump', 'function|list', 'lolwut', 'time']);
  });
});

describe('a script that looks at all keys', () => {
  const CLEAR = "for _, key in pairs(redis.call('KEYS', '*')) do redis.call('DEL', key) end";

  it('is refused if its text shows that', () => {
    const client = new VirtualProxy({}, { replicas: 0 }).connect();
    fill(client);
    for (const keys of [['0'], ['1', 'key:*']]) {
      expect(shown(client.call('EVAL', CLEAR, ...keys))).toMatch(/^-ERR KEYS is not available/);
    }
    client.call('MULTI');
    expect(shown(client.call('EVAL', CLEAR, '0'))).toMatch(/^-ERR KEYS is not available/);
    client.call('DISCARD');
    expect(client.call('DBSIZE')).toBe(KEYS.length);
    client.call('SET', '{a}1', '1');
    const find = "return redis.call('KEYS', KEYS[1])";
    expect(client.call('EVAL', find, '1', '{a}*')).toEqual(['{a}1']);
  });

  it('gets an error if only running it shows that', () => {
    const client = new VirtualProxy({}, { replicas: 0 }).connect();
    const sha = String(client.call('SCRIPT', 'LOAD', 'return redis.call(ARGV[1])'));
    client.call(
      'FUNCTION',
      'LOAD',
      "#!lua name=l\nredis.register_function('f', function(_, a) return redis.call(a[1]) end)",
    );
    const error = 'ERR the script was executed, but its DBSIZE saw the keys of one node only';
    for (const call of [
      ['EVALSHA', sha],
      ['FCALL', 'f'],
    ]) {
      expect(shown(client.call(...call, '0', 'DBSIZE'))).toBe(`-${error}`);
      expect(client.call(...call, '0', 'TIME')).toHaveLength(2);
      client.call('MULTI');
      client.call(...call, '0', 'PING');
      client.call('SET', 'a', '1');
      client.call(...call, '0', 'DBSIZE');
      expect(client.call('EXEC')).toMatchObject(['PONG', 'OK', { message: error }]);
    }
  });

  it('runs if there is one primary', () => {
    const client = new VirtualProxy({}, { primaries: 1, replicas: 0 }).connect();
    fill(client);
    expect(client.call('EVAL', CLEAR, '0')).toBeNull();
    expect(client.call('DBSIZE')).toBe(0);
  });
});

describe('WATCH', () => {
  const attempt = (
    client: VirtualClient,
    watched: string[],
    written: string,
    between = () => {},
  ) => {
    for (const key of watched) client.call('WATCH', key);
    between();
    client.call('MULTI');
    return [shown(client.call('SET', written, '1')), shown(client.call('EXEC'))];
  };

  it('refuses a transaction in another slot', () => {
    const [queued, result] = attempt(new VirtualProxy().connect(), ['a'], 'b');
    expect(queued).toMatch(/^-CROSSSLOT .*'a' is in slot 15495, 'b' is in slot 3300/);
    expect(result).toMatch(/^-EXECABORT /);
  });

  it('succeeds on keys that have moved while their slot is open', () => {
    const scene = new VirtualProxy();
    const client = scene.connect();
    client.call('MSET', 'a', '1', '{a}b', '1');
    new SlotMove(scene, 'a').moveKeys();
    expect(attempt(client, ['a', '{a}b'], 'a')).toEqual(['QUEUED', ['OK']]);
  });

  it('notices a watched key that is created on the target of a migration', () => {
    const scene = new VirtualProxy();
    const client = scene.connect();
    client.call('SET', 'a', '1');
    const createLock = () => {
      new SlotMove(scene, 'a');
      scene.connect().call('SET', '{a}lock', '1');
    };
    expect(attempt(client, ['{a}lock'], 'a', createLock)).toEqual(['QUEUED', null]);
  });
});

describe('SCAN', () => {
  /** Scans like a client that keeps the cursor in a number of Lua or cjson. */
  function scanAll(client: VirtualClient, afterStep: (step: number) => void = () => {}): string[] {
    const found: string[] = [];
    let cursor = 0;
    for (let step = 0; step === 0 || cursor !== 0; step++) {
      const [next, keys] = client.call('SCAN', String(cursor), 'COUNT', '5') as [string, string[]];
      cursor = Number(Number(next).toPrecision(14));
      expect(Number.isSafeInteger(cursor) && step < 200).toBe(true);
      found.push(...keys);
      afterStep(step);
    }
    return found.sort();
  }

  it('has cursors of 14 digits, also in a slot that a node imports', () => {
    const scene = new VirtualProxy({}, { replicas: 0 });
    const client = scene.connect();
    fill(client);
    const tagged = KEYS.slice(0, 30).map((key) => `{a}${key}`);
    for (const key of tagged) client.call('SET', key, '1');
    new SlotMove(scene, 'a').moveKeys();
    expect(scanAll(client)).toEqual([...KEYS, ...tagged].sort());
  });

  it.each([
    ['a failover', (scene: VirtualProxy) => failOver(scene, 'c')],
    // The key is in slot 0.
    [
      'a move of the lowest slot to the last primary',
      (scene: VirtualProxy) => moveSlotOf(scene, '06S', 2),
    ],
  ])('finds all keys after %s', (_name, change) => {
    const scene = new VirtualProxy();
    const client = scene.connect();
    fill(client);
    const found = scanAll(client, (step) => {
      if (step !== 8) return;
      change(scene);
      client.call('GET', '06S');
    });
    expect([...new Set(found)]).toEqual([...KEYS].sort());
  });

  it('holds the cursors of all servers, or none', () => {
    const slots = Array.from({ length: 1024 }, (_, i) => i * 16);
    const order = new ScanOrder({
      slots,
      primaryOf: (slot) => ({ host: 'h', port: 7000 + (slot >> 4) }),
    });
    for (const nodeCursor of [0n, 2n ** 35n - 1n, 2n ** 46n - 1n]) {
      const cursor = order.encode({ index: 1023, nodeCursor }, 0n) ?? 0n;
      expect(cursor).toBeLessThan(2n ** 53n);
      expect(order.decode(cursor)).toEqual({ index: 1023, nodeCursor });
    }
    expect(order.encode({ index: 1, nodeCursor: 2n ** 46n - 1n }, 0n)).toBeNull();
    expect(order.encode({ index: 1, nodeCursor: 2n ** 63n }, 0n)).toBeNull();
  });

  it('continues with a cursor of release 0.7.0, and keeps its form', () => {
    const order = new ScanOrder({ slots: [0], primaryOf: () => ({ host: 'h', port: 7000 }) });
    const mark = (order.encode({ index: 0, nodeCursor: 0n }, 0n) ?? 0n) % 64n;
    const released = (nodeCursor: bigint) => (nodeCursor << 7n) | 64n | mark;
    const [first, last] = [(9000n << 32n) | 0x1234n, 2n ** 46n - 256n];
    expect(order.decode(released(first))).toEqual({ index: 0, nodeCursor: first });
    expect(order.encode({ index: 0, nodeCursor: last }, released(first))).toBe(released(last));
    expect(order.encode({ index: 0, nodeCursor: last }, 0n)).toBeLessThan(10n ** 14n);
  });

  it('has cursors of 14 digits in a transaction of a single shard', () => {
    const client = durableShard().connect();
    fill(client);
    const found: string[] = [];
    let cursor = '0';
    do {
      client.call('MULTI');
      client.call('SCAN', cursor, 'COUNT', '5');
      const [[next, keys]] = client.call('EXEC') as [[string, string[]]];
      expect(next).toMatch(/^\d{1,14}$/);
      found.push(...keys);
      cursor = next;
    } while (cursor !== '0');
    expect(found.sort()).toEqual([...KEYS].sort());
  });

  it.each([
    ['HSCAN', (i: number) => ['HSET', 'c', `${i}`, 'x'], 2],
    ['SSCAN', (i: number) => ['SADD', 'c', `m${i}`], 1],
    ['ZSCAN', (i: number) => ['ZADD', 'c', '0', `${i}`], 2],
    ['SCAN', (i: number) => ['SET', `{c}${i}`, 'x'], 1],
  ])('a script keeps the cursor of %s in cjson and in a number', (name, add, width) => {
    const client = durableShard().connect();
    for (let i = 0; i < 600; i++) client.send(...add(i));
    for (let i = 0; i < 600; i++) client.next();
    const script = `local cursor, count = 0, 0
      repeat
        local page = redis.call('${name}', ${name === 'SCAN' ? '' : 'KEYS[1],'} tostring(cursor))
        cursor, count = cjson.decode(cjson.encode(tonumber(page[1]))), count + #page[2]
      until cursor == 0
      return count`;
    expect(client.call('EVAL', script, '1', 'c')).toBe(600 * width);
  });
});
