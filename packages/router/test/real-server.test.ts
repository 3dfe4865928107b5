// Compares with a cluster of two nodes, and with a plain server.

import { COMMANDS, CommandTable } from '@slotmesh/command-table';
import { encodeCommand } from '@slotmesh/resp';
import fc from 'fast-check';
import { beforeAll, expect, it } from 'vitest';
import { askRaw } from '../../../scripts/testing/clients/raw-client.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import {
  describeWithRedis,
  type RedisServer,
  startRedis,
} from '../../../scripts/testing/real-redis.ts';
import { readCommands } from '../src/commands/learned-commands.ts';
import {
  ReplyMerger,
  readClusterView,
  readRedirection,
  refusalOf,
  SlotFinder,
  SlotTable,
  splitCommand,
} from '../src/index.ts';
import { SocketHost } from './socket-host.ts';
import { ask, bytesOf, decoded, textOf, valueIn } from './support.ts';

const HALF = 8192;
/** `b` is in slot 3300, `a` in slot 15495. */
const LOW_KEY = 'b';

const meaningOf = (reply: string) => refusalOf(bytesOf(reply), 0, reply.length);
const redirectionOf = (reply: string) => readRedirection(bytesOf(reply), 0, reply.length);

/** The node id, from a reply such as `$40`, the id. */
const idOf = async ({ port }: RedisServer) => (await ask(port, 'CLUSTER', 'MYID')).split('\r\n')[1];

describeWithRedis('beside redis-server', () => {
  let low: RedisServer;
  let high: RedisServer;
  let plain: RedisServer;
  let orphan: RedisServer;

  beforeAll(async () => {
    [low, high, plain, orphan] = await Promise.all([
      startRedis({ cluster: true }),
      startRedis({ cluster: true }),
      startRedis(),
      // A replica that cannot reach its primary.
      startRedis(['--replicaof', '127.0.0.1', '1']),
    ]);
    await ask(low.port, 'CLUSTER', 'ADDSLOTSRANGE', '0', String(HALF - 1));
    await ask(high.port, 'CLUSTER', 'ADDSLOTSRANGE', String(HALF), '16383');
    expect(meaningOf(await ask(low.port, 'GET', LOW_KEY))).toBe('clusterDown');
    await ask(low.port, 'CLUSTER', 'MEET', '127.0.0.1', String(high.port));
    for (const { port } of [low, high]) {
      await eventually('the node serves', async () => {
        expect(await ask(port, 'CLUSTER', 'INFO')).toContain('cluster_state:ok');
      });
    }
  });

  it('reads CLUSTER SLOTS and CLUSTER SHARDS, whatever endpoints the nodes announce', async () => {
    for (const type of ['hostname', 'unknown-endpoint', 'ip']) {
      await ask(low.port, 'CONFIG', 'SET', 'cluster-preferred-endpoint-type', type);
      for (const protocol of ['2', '3']) {
        for (const view of ['SLOTS', 'SHARDS']) {
          const commands = [
            ['HELLO', protocol],
            ['CLUSTER', view],
          ].map(encodeCommand);
          const [, reply] = await askRaw(low.port, ...commands);
          const table = new SlotTable();
          table.update([readClusterView(valueIn(reply), { host: '127.0.0.1' })]);
          const owners = [0, HALF - 1, HALF, 16383].map((slot) => table.shardOf(slot)?.primary);
          const found = owners.map((node) => `${node?.host}:${node?.port}`);
          const expected = [low, low, high, high].map(({ port }) => `127.0.0.1:${port}`);
          expect(found, `${type} ${view}`).toEqual(expected);
        }
      }
      const host = { hostname: null, 'unknown-endpoint': '', ip: '127.0.0.1' }[type];
      expect(redirectionOf(await ask(low.port, 'GET', 'a'))).toEqual({
        ...{ kind: 'moved', slot: 15495, host, port: high.port },
      });
    }
  });

  it('understands every refusal', async () => {
    const setSlot = (port: number, ...args: string[]) =>
      ask(port, 'CLUSTER', 'SETSLOT', '3300', ...args);
    await setSlot(high.port, 'IMPORTING', await idOf(low));
    await setSlot(low.port, 'MIGRATING', await idOf(high));
    const asked = redirectionOf(await ask(low.port, 'GET', LOW_KEY));
    expect(asked).toEqual({ kind: 'ask', slot: 3300, host: '127.0.0.1', port: high.port });
    const commands = [['ASKING'], ['MGET', '{b}1', '{b}2']].map(encodeCommand);
    expect(meaningOf((await askRaw(high.port, ...commands))[1])).toBe('tryAgain');
    await setSlot(low.port, 'STABLE');
    await setSlot(high.port, 'STABLE');
    expect(meaningOf(await ask(orphan.port, 'SET', 'a', '1'))).toBe('readonly');
    await ask(orphan.port, 'CONFIG', 'SET', 'replica-serve-stale-data', 'no');
    expect(meaningOf(await ask(orphan.port, 'GET', 'a'))).toBe('masterDown');
  });

  it('learns the same key positions from COMMAND that the command table has', async () => {
    const known = new CommandTable(COMMANDS);
    for (const protocol of ['2', '3']) {
      const [, reply] = await askRaw(
        plain.port,
        ...[['HELLO', protocol], ['COMMAND']].map(encodeCommand),
      );
      const learned = readCommands(valueIn(reply));
      expect(learned.all.length).toBeGreaterThan(300);
      const unknown: string[] = [];
      for (const { fullName, keys, arity, flags } of learned.all) {
        const name = bytesOf(fullName);
        const command = known.findFullName(name, 0, name.length);
        // The table has the arities of Valkey 9.1, which takes more forms of these.
        const isChanged =
          /^(z(rev)?rank|cluster\|replicate|command\|getkeys.*|script\|debug)$/.test(fullName);
        if (!isChanged) expect(arity, fullName).toBe(command?.arity);
        if (keys[0]?.kind === 'unspecified') unknown.push(fullName);
        else expect(keys, fullName).toEqual(command?.keys.map(({ notes, ...spec }) => spec));
        expect(flags & 3, fullName).toBe((command?.flags ?? 0) & 3);
      }
      expect(unknown.toSorted()).toEqual(['migrate', 'sort', 'sort_ro']);
    }
  });

  it('merges the replies of the parts to what one server replies', async () => {
    const finder = new SlotFinder();
    const key = fc.constantFrom('a', 'b', 'c', '{a}2', '{b}2', 'd');
    const name = fc.constantFrom('MGET', 'MSET', 'DEL', 'UNLINK', 'EXISTS', 'TOUCH', 'MGET');
    const command = fc.tuple(name, fc.array(key, { minLength: 2, maxLength: 8 }));
    const lines = fc
      .sample(command, { numRuns: 200, seed: 1 })
      .map(([name, keys], i) => [
        name,
        ...(name === 'MSET' ? keys.flatMap((key, j) => [key, `${i} ${j}`]) : keys),
      ]);
    const expected = await askRaw(plain.port, ...lines.map(encodeCommand));
    const splits = lines.map((line) => {
      const args = decoded(...line);
      finder.find(args);
      return splitCommand(finder, args);
    });
    // All parts for a node are sent in one pipeline.
    const parts = splits.flatMap(
      (split) => split?.parts.map((part, index) => ({ split, part, index })) ?? [],
    );
    const mergers = new Map(splits.map((split) => [split, split && new ReplyMerger(split)]));
    for (const { port } of [low, high]) {
      const own = parts.filter(({ part }) => part.slot < HALF === (port === low.port));
      const replies = await askRaw(
        port,
        ...own.map(({ split, part }) => split.bytes.subarray(part.start, part.end)),
      );
      own.forEach(({ split, index }, i) => {
        mergers.get(split)?.add(index, bytesOf(replies[i]), 0, replies[i].length);
      });
    }
    const merged = splits.map((split) => textOf(mergers.get(split)?.merge() ?? bytesOf('')));
    expect(merged).toEqual(expected);
  });

  it('hides the migration of a slot from a client that does not wait for replies', async () => {
    const table = new SlotTable();
    const slots = valueIn(await ask(low.port, 'CLUSTER', 'SLOTS'));
    table.update([readClusterView(slots, { host: '127.0.0.1' })]);
    const host = new SocketHost(table);
    const keys = Array.from({ length: 20 }, (_, i) => `{${LOW_KEY}}${i}`);
    const expected: string[] = [];
    let round = 0;
    /** Sends a round of commands without waiting for them. */
    const sendRound = () => {
      round++;
      for (const key of keys) host.send('INCR', key);
      // Only one key of the slot: a command with more of them may get an error, because later ones were executed before it.
      host.send('MGET', keys[0], 'a');
      expected.push(...keys.map(() => `:${round}\r\n`));
      const value = `$${String(round).length}\r\n${round}\r\n`;
      expected.push(`*2\r\n${value}$-1\r\n`);
    };
    await ask(high.port, 'DEL', 'a');
    sendRound();
    await migrate(low, high, '3300', keys, sendRound);
    sendRound();
    await host.answered();
    host.close();
    expect(host.replies).toEqual(expected);
    expect(host.askingCount).toBeGreaterThan(0);
    expect(table.shardOf(3300)?.primary.port).toBe(high.port);
  });
});

/** Moves a slot as redis-cli does. Calls `between` before each step. */
async function migrate(
  from: RedisServer,
  to: RedisServer,
  slot: string,
  keys: readonly string[],
  between: () => void,
): Promise<void> {
  const [fromId, toId] = [await idOf(from), await idOf(to)];
  const steps: [RedisServer, ...string[]][] = [
    [to, 'CLUSTER', 'SETSLOT', slot, 'IMPORTING', fromId],
    [from, 'CLUSTER', 'SETSLOT', slot, 'MIGRATING', toId],
    ...keys.map((key): [RedisServer, ...string[]] => [
      ...([from, 'MIGRATE', '127.0.0.1', String(to.port), key, '0', '5000'] as const),
    ]),
    [to, 'CLUSTER', 'SETSLOT', slot, 'NODE', toId],
    [from, 'CLUSTER', 'SETSLOT', slot, 'NODE', toId],
  ];
  for (const [{ port }, ...command] of steps) {
    between();
    expect(await ask(port, ...command)).toBe('+OK\r\n');
  }
}
