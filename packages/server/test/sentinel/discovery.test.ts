// Which primary the Sentinel ports name, and what they publish, through failovers, partitions and restarts.

import { describe, expect, it } from 'vitest';
import { ALWAYS } from '../support/durable-cluster.ts';
import { fieldsOf, SentinelShard, WHO } from '../support/sentinel-shard.ts';

/** Only a connection that closes without a reply makes every library ask another Sentinel. */
function expectHangUp(shard: SentinelShard, node: number, question = WHO): void {
  const talk = shard.sentinel(node);
  talk.send('PING', question);
  expect([talk.hear(10), talk.isClosed]).toEqual([['PONG'], true]);
}
const listOf = (shard: SentinelShard, node: number, what: string) =>
  (shard.askSentinel(node, `SENTINEL ${what}`)[0] as unknown[]).map(fieldsOf);

describe('the Sentinel port', () => {
  it('names the primary, its replicas and the ports of the other nodes', () => {
    const shard = new SentinelShard();
    shard.ask(2, 'CONFIG SET slotmesh-sentinel-announce-port 5000 replica-priority 7');
    shard.advance(1000);
    for (const node of shard.shard) {
      expect(shard.askSentinel(node, WHO)).toEqual([shard.addressOf(0)]);
    }
    expect(listOf(shard, 1, 'masters')).toMatchObject([
      { name: 'mymaster', flags: 'master', 'num-slaves': '2', 'num-other-sentinels': '2' },
    ]);
    expect(listOf(shard, 1, 'replicas mymaster')).toMatchObject([
      { ip: shard.nodes[1].address, flags: 'slave', 'master-link-status': 'ok' },
      { ip: shard.nodes[2].address, flags: 'slave', 'slave-priority': '7' },
    ]);
    expect(listOf(shard, 1, 'sentinels mymaster')).toMatchObject([
      { runid: shard.idOf(0), port: '26379', flags: 'sentinel' },
      { runid: shard.idOf(2), port: '5000' },
    ]);
    shard.ask(2, 'CONFIG SET replica-announced no');
    shard.advance(1000);
    expect(listOf(shard, 0, 'slaves mymaster')).toHaveLength(1);
  });

  it('uses the configured name, and the endpoints of the cluster', () => {
    const shard = new SentinelShard({
      'slotmesh-sentinel-name': 'jobs',
      'cluster-preferred-endpoint-type': 'hostname',
    });
    const who = 'SENTINEL get-primary-addr-by-name jobs';
    expect(shard.askSentinel(1, WHO, who)).toEqual([null, shard.addressOf(0)]);
    shard.ask(0, 'CONFIG SET cluster-announce-hostname a.example cluster-announce-client-port 99');
    shard.advance(2000);
    expect(shard.askSentinel(1, who)).toEqual([['a.example', '99']]);
  });

  it('holds a question until the successor serves, and publishes the switch once', () => {
    const shard = new SentinelShard(ALWAYS);
    const [ioredis, nodeRedis, asker] = [1, 2, 1].map((node) => shard.sentinel(node));
    ioredis.send('SUBSCRIBE +switch-master');
    nodeRedis.send('PSUBSCRIBE [-+]sdown +slave');
    for (const talk of [ioredis, nodeRedis]) talk.hear(10);
    const releases = [1, 2].map((node) => shard.holdBack(node));
    shard.kill(0);
    shard.advance(10);
    asker.send(WHO, 'PING');
    expect(asker.hear(300)).toEqual([]);
    releases[1]();
    const [former, successor] = [0, shard.settled(2)].map((node) =>
      shard.addressOf(node).join(' '),
    );
    expect(asker.hear(10)).toEqual([successor.split(' '), 'PONG']);
    expect(ioredis.hear(5000)).toEqual([
      ['message', '+switch-master', `mymaster ${former} ${successor}`],
    ]);
    const events = (): string[] =>
      nodeRedis.hear(0).map((one) => (one as string[]).slice(2).join(' '));
    const asReplica = `slave ${former.replace(' ', ':')} ${former} @ mymaster ${successor}`;
    expect(events()).toEqual(
      expect.arrayContaining([`+sdown master mymaster ${former}`, `+slave ${asReplica}`]),
    );
    shard.start(0);
    shard.advance(5000);
    expect(events()).toContain(`-sdown ${asReplica}`);
  });

  it('ends the wait if no successor comes', () => {
    const shard = new SentinelShard();
    for (const node of [1, 2]) shard.holdBack(node);
    shard.kill(0);
    shard.advance(10);
    const asker = shard.sentinel(1);
    asker.send(WHO, 'SENTINEL master mymaster');
    const [address, primary] = asker.hear(2000);
    expect([address, fieldsOf(primary).flags]).toEqual([null, 's_down,master,disconnected']);
  });

  it.each([0, 1])('names no primary at node %i while that is cut off', (node) => {
    const shard = new SentinelShard();
    shard.isolate(node);
    if (node !== 0) shard.ask(2, 'CLUSTER FAILOVER');
    else shard.successorOf(0);
    shard.advance(4000);
    const [primary, all, quorum] = shard.askSentinel(
      node,
      ...['SENTINEL master mymaster', 'SENTINEL masters', 'SENTINEL ckquorum mymaster'],
    );
    expectHangUp(shard, node);
    expect(primary).toMatch(/^-NOQUORUM /);
    expect(fieldsOf((all as unknown[])[0]).flags).toMatch(/^s_down,master/);
    expect(quorum).toMatch(/^-NOQUORUM 1 usable/);
  });

  it('never names a former primary that is cut off, once its successor serves', () => {
    const shard = new SentinelShard();
    shard.isolate(0);
    shard.until(() => [1, 2].some((node) => shard.status(node).role === 'leader'));
    expect(shard.askSentinel(0, WHO)).not.toEqual([shard.addressOf(0)]);
  });

  it('names no primary after a start, until that has reported', () => {
    const shard = new SentinelShard(ALWAYS);
    shard.kill(0);
    const leader = shard.settled(2);
    shard.isolate(0);
    shard.start(0);
    for (let i = 0; i < 50; i++) {
      expectHangUp(shard, 0);
      shard.advance(100);
    }
    for (const other of [1, 2]) shard.setCut(0, other, false);
    shard.settled(3);
    shard.advance(1000);
    expect(shard.askSentinel(0, WHO)).toEqual([shard.addressOf(leader)]);
  });

  it('sends clients to another Sentinel after the restart of a replica, also without its folder', () => {
    const shard = new SentinelShard(ALWAYS);
    shard.kill(1, 2);
    shard.isolate(1);
    shard.nodes[2].disk.files.clear();
    shard.start(1, 2);
    expectHangUp(shard, 1);
    expectHangUp(shard, 2);
    expectHangUp(shard, 2, 'SENTINEL slaves mymaster');
  });

  it('names a primary that has no such port itself', () => {
    const shard = new SentinelShard(ALWAYS);
    shard.kill(2);
    shard.nodes[2].configure({ 'slotmesh-sentinel-port': '0' });
    shard.start(2);
    shard.advance(5000);
    shard.promote(2);
    expect(shard.askSentinel(1, WHO)).toEqual([shard.addressOf(2)]);
    expect(listOf(shard, 1, 'sentinels mymaster')).toMatchObject([{ runid: shard.idOf(0) }]);
  });

  it('says so if the cluster is no single shard', () => {
    const shard = new SentinelShard();
    shard.ask(0, 'CLUSTER SINGLE-SHARD OFF');
    shard.advance(100);
    const error = expect.stringMatching(/^-ERR This node is in no single shard/);
    expect(shard.askSentinel(1, WHO, 'SENTINEL masters', 'ROLE')).toEqual([
      ...[error, [], ['sentinel', []]],
    ]);
    expect(shard.ask(1, 'GET a')).toMatch(/^-MOVED /);
  });
});

describe('SENTINEL FAILOVER', () => {
  it.each([0, 2])('hands over when node %i is asked, and back again', (node) => {
    const shard = new SentinelShard();
    shard.ask(0, 'SET a 1');
    let former = 0;
    for (const asked of [node, 0, 0]) {
      expect(shard.askSentinel(asked, 'SENTINEL failover mymaster')).toEqual(['OK']);
      shard.until(() => (shard.leader ?? former) !== former);
      former = shard.settled(3);
      shard.advance(20_000);
      expect(shard.askSentinel(1, WHO)).toEqual([shard.addressOf(former)]);
    }
    expect(shard.ask(former, 'GET a')).toBe('1');
  });

  it('is refused without a replica that is in sync', () => {
    const shard = new SentinelShard();
    shard.kill(1, 2);
    shard.advance(10);
    expect(shard.askSentinel(0, 'SENTINEL failover mymaster')[0]).toMatch(/^-NOGOODSLAVE /);
  });
});
