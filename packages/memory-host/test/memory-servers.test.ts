import type { Reply } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { MemoryServers } from '../src/index.ts';

const DAY_MS = 86_400_000;

function start(ports: readonly number[]): MemoryServers {
  const servers = new MemoryServers(ports.length, { ports });
  for (const node of servers.nodes) node.start();
  servers.advance(0);
  return servers;
}

it('runs servers without a cluster, each on its port of one address', () => {
  const servers = start([40_001, 10_001]);
  expect(servers.call(0, 'SET', 'a', '1')).toBe('OK');
  expect(servers.call(1, 'EXISTS', 'a')).toBe(0);
  expect(servers.call(1, 'REPLICAOF', '127.0.0.1', '40001')).toBe('OK');
  servers.advance(2000);
  expect(servers.call(1, 'EXISTS', 'a')).toBe(1);
});

it('reports the port that CONFIG SET has given a replica to its primary', () => {
  const servers = start([7000, 7001]);
  const replica = servers.connect(1);
  const send = (line: string): void => {
    replica.send(line.split(' '), () => undefined);
    servers.advance(2000);
  };
  const reportedPort = () =>
    /port=(\d+)/.exec(
      new TextDecoder().decode(servers.call(0, 'INFO', 'replication') as Uint8Array),
    )?.[1];
  send('CONFIG SET port 7002');
  send('REPLICAOF 127.0.0.1 7000');
  expect(reportedPort()).toBe('7002');
  send('CONFIG SET replica-announce-port 7003');
  servers.call(0, 'CLIENT', 'KILL', 'TYPE', 'replica');
  servers.advance(3000);
  expect(reportedPort()).toBe('7003');
});

it('leaps over a month: keys have expired, and a client that waited is answered', () => {
  const servers = start([7000]);
  servers.call(0, 'SET', 'a', '1', 'EX', String((30 * DAY_MS) / 1000));
  const replies: (Reply | undefined)[] = [];
  servers.connect(0).send(['BLPOP', 'nothing', '3600'], (reply) => replies.push(reply));
  servers.advance(0);
  servers.leap(30 * DAY_MS - 5000);
  servers.advance(1000);
  expect(replies).toEqual([null]);
  expect(servers.call(0, 'EXISTS', 'a')).toBe(1);
  servers.advance(4001);
  expect(servers.call(0, 'EXISTS', 'a')).toBe(0);
});

it('has slow machines', () => {
  const servers = start([7000, 7001]);
  servers.setDelay(0, 100);
  const { nowMs } = servers.time;
  servers.call(1, 'PING');
  expect(servers.time.nowMs).toBe(nowMs);
  servers.call(0, 'PING');
  expect(servers.time.nowMs).toBeGreaterThanOrEqual(nowMs + 200);
});

it('gives each of several hundred machines an address that CLUSTER MEET accepts', () => {
  const servers = new MemoryServers(600, { directives: { 'cluster-enabled': 'yes' } });
  const addresses = servers.nodes.map(({ address }) => address);
  expect(new Set(addresses).size).toBe(600);
  servers.nodes[0].start();
  servers.advance(100);
  for (const i of [254, 255, 256, 511]) {
    expect(servers.call(0, 'CLUSTER', 'MEET', addresses[i], '6379')).toBe('OK');
  }
});
