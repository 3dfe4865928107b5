// Large amounts against small limits: the proxy's budget, and the limits of the nodes.

import { encodeCommands, type Reply } from '@slotmesh/resp';
import { describe, expect, it, vi } from 'vitest';
import type { ProxyCoreSettings } from '../src/index.ts';
import { SubscriptionLink } from '../src/pubsub/subscription-link.ts';
import { failOver, moveSlotOf, shown } from './support/operator.ts';
import { VirtualProxy } from './support/virtual-proxy.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const BUDGET_BYTES = 256 * KIB;
const names = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, i) => prefix + i);
const text = (reply: Reply) => new TextDecoder().decode(reply as Uint8Array);

/** Three primaries behind a proxy with a small budget. */
function withBudget(settings: Partial<ProxyCoreSettings> = {}, memoryBudgetBytes = BUDGET_BYTES) {
  const scene = new VirtualProxy({}, { replicas: 0 });
  const proxy = scene.cluster.startProxy({ settings, memoryBudgetBytes });
  const [client, other] = [scene.connect(proxy), scene.connect(proxy)];
  const field = (name: string) =>
    Number(new RegExp(`\\n${name}:(\\d+)`).exec(String(other.call('INFO', 'memory')))?.[1]);
  const replies = (count: number) => {
    scene.cluster.time.advanceUntil(() => client.received.length >= count, 60_000);
    return client.received.splice(0).map(shown);
  };
  const usedAfterLeaving = () => {
    client.connection.destroy();
    scene.cluster.advance(100);
    return field('memory_budget_used');
  };
  return { scene, proxy, client, other, field, replies, usedAfterLeaving };
}

describe('past the budget', () => {
  const keys = names(5000, '{a}');
  it.each([
    ['these subscriptions', ['SUBSCRIBE', ...keys]],
    ['these watched keys', ['WATCH', ...keys]],
    ['the arguments of this command', ['BLPOP', ...keys, '0']],
    ['the arguments of this command', ['CLIENT', 'SETNAME', 'n'.repeat(100 * KIB)]],
  ])('%s are refused, and nothing stays', (purpose, command) => {
    const { proxy, client, field } = withBudget();
    expect(shown(client.call(...command))).toBe(
      `-OOM not enough working memory for ${purpose}: the budget is ${BUDGET_BYTES} bytes`,
    );
    expect(client.call('GET', 'a')).toBeNull();
    const fields = ['memory_budget', 'memory_budget_used', 'memory_budget_refusals'];
    expect(fields.map(field)).toEqual([BUDGET_BYTES, 0, 1]);
    expect(proxy.core.report().metrics).toContain('proxy_memory_budget_refusals_total 1\n');
  });

  it('a transaction writes nothing', () => {
    const { client, field, replies } = withBudget();
    const sets = names(2000, '{a}').map((key) => ['SET', key, 'v'.repeat(300)]);
    client.connection.write(encodeCommands([['MULTI'], ...sets, ['EXEC']]));
    const errors = replies(2002).filter((reply) => String(reply).startsWith('-'));
    expect(errors).toEqual([
      expect.stringMatching(/^-OOM .* this transaction/),
      expect.stringMatching(/^-EXECABORT/),
    ]);
    expect([client.call('DBSIZE'), field('memory_budget_used')]).toEqual([0, 0]);
  });

  it('other clients still subscribe, run transactions and send pipelines', () => {
    const { scene, client, other } = withBudget();
    for (const name of names(300, 'c'.repeat(KIB))) client.send('SUBSCRIBE', name);
    scene.cluster.advance(2000);
    expect(shown(client.received[299])).toMatch(/^-OOM/);
    for (const command of [['WATCH', 'a'], ['MULTI'], ['INCR', 'a']]) other.call(...command);
    expect(other.call('EXEC')).toEqual([1]);
    other.connection.write(encodeCommands(names(500, 'k').map((key) => ['INCR', key])));
    scene.cluster.advance(1000);
    expect(other.received.splice(0)).toEqual(new Array(500).fill(1));
    expect(other.call('SUBSCRIBE', 'c'.repeat(KIB))).toEqual(['subscribe', 'c'.repeat(KIB), 1]);
  });
});

it.each<[string, string[][]]>([
  [
    'subscriptions',
    [
      ['SUBSCRIBE', ...names(100, 'c')],
      ['SSUBSCRIBE', 'a'],
      ['PSUBSCRIBE', '*'],
    ],
  ],
  ['a transaction', [['WATCH', 'a', 'b'], ['MULTI'], ['MSET', 'a', '1', 'b', '2']]],
  [
    'a blocked command and what follows',
    [['BLPOP', ...names(100, '{a}'), '0'], ['PING'], ['PING']],
  ],
  ['a name', [['CLIENT', 'SETNAME', 'worker']]],
])('the budget counts %s until the client leaves', (_what, commands) => {
  const { scene, client, field, usedAfterLeaving } = withBudget({ crossSlot: true });
  for (const command of commands) {
    client.send(...command);
    scene.cluster.advance(50);
  }
  expect(field('memory_budget_used')).toBeGreaterThan(0);
  expect(usedAfterLeaving()).toBe(0);
});

it('the budget is free again after EXEC and UNSUBSCRIBE', () => {
  const { client, field, replies } = withBudget({ crossSlot: true });
  const sets = names(600, 'k').map((key) => ['SET', key, key]);
  const commands = [['WATCH', 'k7', 'other'], ['MULTI'], ...sets, ['MGET', 'k1', 'k599'], ['EXEC']];
  client.connection.write(encodeCommands([...commands, ['SUBSCRIBE', 'a'], ['UNSUBSCRIBE']]));
  expect(replies(606)[603]).toEqual([...new Array(600).fill('OK'), ['k1', 'k599']]);
  expect(field('memory_budget_used')).toBe(0);
});

it('commands for a node that stalls wait as bytes, and all are answered', () => {
  const { scene, proxy, client, replies } = withBudget();
  const node = scene.cluster.nodes[scene.ownerOf('a')];
  const increments = (count: number) => encodeCommands(new Array(count).fill(['INCR', 'a']));
  client.connection.write(increments(1000));
  replies(1000);
  node.pause();
  client.connection.write(increments(3000));
  scene.cluster.advance(100);
  const waiting = /waiting_commands (\d+)/.exec(proxy.core.report().metrics)?.[1];
  expect(Number(waiting)).toBeLessThan(200);
  node.resume();
  expect(replies(3000).at(-1)).toBe(4000);
});

describe('a client that writes its pipeline before it reads', () => {
  const value = 'v'.repeat(200 * KIB);
  function writeBlindly(budgetBytes: number) {
    const stage = withBudget({}, budgetBytes);
    const { scene, client } = stage;
    client.call('SET', 'a', value);
    client.connection.pause();
    const gets = new Array(200).fill(['GET', 'a']);
    const sets = names(40, 'k').map((key) => ['SET', key, value]);
    for (const command of [...gets, ...sets]) client.send(...command);
    scene.cluster.advance(12_000);
    return stage;
  }

  it('gets rid of it, and then has all replies', () => {
    const { client, replies, field } = writeBlindly(16 * MIB);
    expect(client.connection.unsentBytes).toBe(0);
    client.connection.resume();
    const all = replies(240);
    expect([all.filter((one) => one === value).length, all.at(-1)]).toEqual([200, 'OK']);
    expect(field('memory_budget_used')).toBe(0);
  });

  it('gets an error after its replies if the pipeline does not fit', () => {
    const { scene, client, other, field } = writeBlindly(BUDGET_BYTES);
    expect(other.call('PING')).toBe('PONG');
    client.connection.resume();
    scene.cluster.advance(2000);
    expect(shown(client.received.at(-1) ?? null)).toMatch(/^-OOM .* reads no replies/);
    expect([client.isClosed, field('memory_budget_used')]).toEqual([true, 0]);
  });
});

describe('a limit of the node', () => {
  /** Sends a command, and writes for another client until its reply. */
  function beside(setting: string[], command: string[]) {
    const { scene, client, other } = withBudget({}, 64 * MIB);
    for (let i = 0; i < 20; i++) client.call('RPUSH', '{a}log', 'x'.repeat(400 * KIB));
    other.call('CONFIG', 'SET', ...setting);
    client.send(...command);
    let failures = 0;
    for (let i = 0; i < 2000 && client.received.length === 0; i++) {
      if (typeof other.call('INCR', 'a') !== 'number') failures++;
      scene.cluster.advance(1);
    }
    const reply = shown(client.next());
    expect(client.call('LLEN', '{a}log')).toBe(20);
    return { reply, failures };
  }

  it('on replies fails the read, and disturbs others at most once', () => {
    const limit = ['client-output-buffer-limit', 'normal 1mb 0 0'];
    const { reply, failures } = beside(limit, ['LRANGE', '{a}log', '0', '-1']);
    expect(reply).toMatch(/^-ERR .* client-output-buffer-limit/);
    expect(failures).toBeLessThanOrEqual(1);
  });

  it.each(['proto-max-bulk-len', 'client-query-buffer-limit'])(
    '%s fails only the write',
    (name) => {
      const { reply, failures } = beside([name, '1mb'], ['SET', '{a}large', 'x'.repeat(3 * MIB)]);
      expect([String(reply).slice(0, 4), failures]).toEqual(['-ERR', 0]);
    },
  );
});

it('large commands and replies keep their order among small ones, also when the slot has moved', () => {
  const { scene, client, replies } = withBudget({}, 64 * MIB);
  const value = 'v'.repeat(MIB);
  client.call('SET', 'a', 'first');
  moveSlotOf(scene, 'a');
  const commands = [
    ['GET', 'a'],
    ['SET', 'a', value],
    ['APPEND', 'a', '!'],
    ['GET', 'b'],
    ['GET', 'a'],
    ['PING'],
  ];
  client.connection.write(encodeCommands(commands));
  const expected = ['first', 'OK', MIB + 1, null, `${value}!`, 'PONG'];
  expect(replies(6).map((reply, i) => reply === expected[i])).toEqual(new Array(6).fill(true));
});

it('a change of subscriptions looks only at those that it touches, and a failover moves them all', () => {
  const scene = new VirtualProxy();
  const { cluster } = scene;
  const [listener, client] = [scene.connect(), scene.connect()];
  listener.send('SUBSCRIBE', ...names(2500, 'c'));
  listener.send('SSUBSCRIBE', ...names(1500, '{a}'));
  cluster.advance(200);
  expect(listener.received.splice(0)).toHaveLength(4000);

  const pings = vi.spyOn(SubscriptionLink.prototype, 'ping');
  cluster.advance(5000);
  const [link] = pings.mock.contexts as SubscriptionLink[];
  pings.mockRestore();
  const lookUps = vi.spyOn(link.subscriptions, 'has');
  expect(listener.call('SUBSCRIBE', 'more')).toEqual(['subscribe', 'more', 2501]);
  expect(listener.call('UNSUBSCRIBE', 'c0')).toEqual(['unsubscribe', 'c0', 2500]);
  cluster.advance(6000);
  expect(lookUps).toHaveBeenCalledTimes(2);

  failOver(scene, 'a');
  cluster.advance(12_000);
  const stats = text(cluster.call(scene.ownerOf('a'), 'INFO', 'stats'));
  expect(stats).toMatch(/pubsub_channels:2500\b.*pubsubshard_channels:1500\b/s);
  expect([client.call('PUBLISH', 'c2499', 'x'), client.call('SPUBLISH', '{a}1499', 'y')]).toEqual([
    1, 1,
  ]);
  expect(client.call('PUBSUB', 'CHANNELS')).toHaveLength(2500);
});

describe('a pipeline of SUBSCRIBE', () => {
  function subscribeAll(scene, channels) {
    const client = scene.connect();
    client.connection.write(encodeCommands(channels.map((name) => ['SUBSCRIBE', name])));
    scene.cluster.time.advanceUntil(() => client.received.length >= channels.length, 60_000);
    return client.received.splice(0).map(shown);
  }
  const subscribeCalls = ({ cluster }) =>
    cluster.nodes
      .map((_, i) => /cmdstat_subscribe:calls=(\d+)/.exec(cluster.call(i, 'INFO', 'commandstats')))
      .reduce((sum, found) => sum + Number(found?.[1] ?? 0), 0);

  it('takes few round trips, and each command gets its own reply', () => {
    const scene = new VirtualProxy({}, { replicas: 0 });
    const channels = names(2000, 'c');
    const replies = subscribeAll(scene, channels);
    expect(replies).toEqual(channels.map((name, i) => ['subscribe', name, i + 1]));
    expect(subscribeCalls(scene)).toBeLessThan(100);
  });

  it('with a channel that a node refuses subscribes to all others', () => {
    const scene = new VirtualProxy({}, { replicas: 0 });
    for (const i of scene.cluster.nodes.keys()) {
      scene.cluster.call(i, 'ACL', 'SETUSER', 'default', 'resetchannels', '&c*');
    }
    const channels = names(30, 'c');
    const replies = subscribeAll(scene, channels.toSpliced(10, 0, 'forbidden'));
    expect(replies.splice(10, 1)[0]).toMatch(/^-NOPERM/);
    expect(replies).toEqual(channels.map((name, i) => ['subscribe', name, i + 1]));
  });
});
