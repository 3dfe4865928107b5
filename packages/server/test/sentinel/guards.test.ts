// What the Sentinel port refuses: data, control without a login, strangers, too much input, and settings that cannot work.

import { MemoryServers } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { SentinelShard, WHO } from '../support/sentinel-shard.ts';

const FAILOVER = 'SENTINEL failover mymaster';
const error = (start: string) => expect.stringMatching(new RegExp(`^-${start}`));

describe('the Sentinel port', () => {
  it('names the primary with and without the password, and gives no data with either', () => {
    const shard = new SentinelShard();
    shard.ask(1, 'CONFIG SET requirepass secret');
    expect(
      shard.askSentinel(1, WHO, FAILOVER, 'AUTH wrong', 'HELLO 2 AUTH default wrong', FAILOVER),
    ).toEqual([
      ...[shard.addressOf(0), error('NOAUTH'), error('WRONGPASS'), error('WRONGPASS')],
      error('NOAUTH'),
    ]);
    const others = [
      'GET a',
      'CONFIG GET *',
      'CLUSTER NODES',
      'PUBLISH a b',
      'SHUTDOWN',
      'client|id',
    ];
    expect(shard.askSentinel(1, 'AUTH secret', WHO, ...others, 'CLIENT KILL ID 1')).toEqual([
      ...['OK', shard.addressOf(0), ...others.map(() => error('ERR unknown command'))],
      error('ERR unknown subcommand'),
    ]);
    const operator = shard.client(1, 'AUTH secret');
    operator.send('ACL LOG');
    expect(JSON.stringify(operator.hear(10))).toContain(':26379');
  });

  it('fails over only for a user who may do that now', () => {
    const shard = new SentinelShard();
    const operator = shard.client(
      1,
      ...['ACL SETUSER app on >a +@all -@admin', 'ACL SETUSER ops on >o +cluster|failover'],
      ...['ACL SETUSER gone on >g +@all', 'CONFIG SET requirepass secret'],
    );
    expect(shard.askSentinel(1, 'AUTH app a', FAILOVER)).toEqual(['OK', error('NOPERM')]);
    const gone = shard.sentinel(1);
    gone.send('AUTH gone g');
    expect(gone.hear(10)).toEqual(['OK']);
    operator.send('ACL DELUSER gone');
    shard.advance(10);
    gone.send(FAILOVER);
    expect(gone.hear(10)).toEqual([error('NOPERM')]);
    expect(shard.askSentinel(1, 'AUTH ops o', FAILOVER)).toEqual(['OK', 'OK']);
  });

  it('follows protected mode', () => {
    const shard = new SentinelShard();
    shard.ask(1, 'CONFIG SET protected-mode yes');
    expect(shard.askSentinel(1, WHO)).toEqual([error('DENIED')]);
  });

  it('leaves half of maxclients to the data, and closes idle clients', () => {
    const shard = new SentinelShard();
    shard.ask(1, 'CONFIG SET maxclients 20 timeout 5');
    const clients = Array.from({ length: 12 }, () => shard.sentinel(1));
    clients[0].send('SUBSCRIBE a');
    const openCount = (): number => clients.filter(({ isClosed }) => !isClosed).length;
    expect(clients[11].hear(10)).toEqual(['-ERR max number of clients reached']);
    expect([openCount(), shard.ask(1, 'PING')]).toEqual([10, 'PONG']);
    shard.advance(7000);
    expect(openCount()).toBe(1);
  });

  it('bounds input, output and subscriptions', () => {
    const shard = new SentinelShard();
    const names = (count: number) => Array.from({ length: count }, (_, i) => `c${i}`).join(' ');
    const replies = shard.askSentinel(1, `SUBSCRIBE ${names(64)}`, 'PSUBSCRIBE *');
    expect(replies.at(-1)).toMatch(/may have 64 subscriptions/);
    expect(shard.askSentinel(1, `SUBSCRIBE ${'c'.repeat(257)}`)).toEqual([
      error('ERR .* 256 bytes'),
    ]);
    for (const command of [`PING ${'x'.repeat(20_000)}`, `SUBSCRIBE ${names(100)}`]) {
      expect(shard.askSentinel(1, command, 'PING')).toEqual([error('ERR Protocol error')]);
    }
    expect(shard.askSentinel(1, 'POST / HTTP/1.1', FAILOVER)).toEqual([]);

    const flood = new TextEncoder().encode('SENTINEL masters\r\n'.repeat(1000));
    let isClosed = false;
    const onClosed = (): void => {
      isClosed = true;
    };
    const target = { host: shard.nodes[1].address, port: 26_379 };
    shard.open(target, { onData: () => undefined, onClosed }).write(flood);
    shard.advance(10);
    expect([isClosed, shard.askSentinel(1, 'PING')]).toEqual([true, ['PONG']]);
  });

  it.each([
    [{ 'cluster-enabled': 'no' }, 'needs cluster-enabled yes'],
    [{ 'replica-read-only': 'no' }, 'needs replica-read-only yes'],
    [{ 'slotmesh-sentinel-tls': 'yes' }, 'needs tls-port'],
    [{ 'slotmesh-shards': '2', 'slotmesh-join': 'a:1,b:1' }, 'needs a single shard'],
    [{ 'slotmesh-sentinel-port': '7000', port: '7000' }, 'Failed listening on port 7000'],
  ])('does not start with %o', (more, reason) => {
    const servers = new MemoryServers(1);
    const [node] = servers.nodes;
    node.configure({ 'cluster-enabled': 'yes', 'slotmesh-sentinel-port': '26379', ...more });
    let message = '';
    node.start((failure) => {
      message = failure?.message ?? '';
    });
    servers.advance(100);
    expect(message).toContain(reason);
  });

  it('keeps replicas read-only', () => {
    expect(new SentinelShard().ask(1, 'CONFIG SET replica-read-only no')).toMatch(/sentinel-port/);
  });
});
