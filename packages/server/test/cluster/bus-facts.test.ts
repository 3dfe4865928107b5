// What a node shows of its bus, in CLUSTER INFO and in the log, and the switches that tests have for it.

import { expect, it } from 'vitest';
import { Machines, NODE_TIMEOUT_MS } from '../support/machines.ts';

it('counts the bytes of published messages on both sides, until CONFIG RESETSTAT', () => {
  const machines = new Machines(['', ''], 2);
  machines.call(0, `PUBLISH channel ${'x'.repeat(10_000)}`);
  const sent = machines.counter(0, 'pubsub_bytes_sent');
  expect(sent).toBeGreaterThan(10_000);
  expect(machines.counter(1, 'pubsub_bytes_received')).toBe(sent);
  expect(machines.counter(1, 'bytes_received')).toBeGreaterThan(sent);
  machines.call(0, 'CONFIG RESETSTAT');
  expect(machines.counter(0, 'pubsub_bytes_sent')).toBe(0);
  expect(machines.counter(0, 'messages_publish_sent')).toBe(0);
});

it('counts published messages as memory of the links until they have left', () => {
  const machines = new Machines(['', ''], 2);
  const bytesIn = (info: unknown) => Number(/mem_cluster_links:(\d+)/.exec(String(info))?.[1]);
  const script = "redis.call('PUBLISH', 'c', ARGV[1]); return redis.call('INFO', 'memory')";
  expect(bytesIn(machines.call(0, ['EVAL', script, '0', 'x'.repeat(9000)]))).toBeGreaterThan(9000);
  expect(bytesIn(machines.call(0, 'INFO memory'))).toBe(0);
});

it('pings more often with cluster-ping-interval', () => {
  const machines = new Machines(['cluster-ping-interval 100', ''], 2);
  const [eager, usual] = [0, 1].map((i) => machines.counter(i, 'messages_ping_sent'));
  expect(eager).toBeGreaterThan(usual);
});

it('opens no link while reconnection is disabled', () => {
  const machines = new Machines(Array(2).fill('enable-debug-command yes'), 2);
  machines.call(0, 'DEBUG DISABLE-CLUSTER-RECONNECTION 1');
  machines.call(0, `DEBUG CLUSTERLINK KILL to ${machines.call(1, 'CLUSTER MYID')}`);
  machines.call(0, 'CONFIG SET cluster-migration-barrier 2');
  machines.time.advance(1000);
  expect(machines.call(0, 'CLUSTER LINKS')).toHaveLength(1);
  machines.call(0, 'DEBUG DISABLE-CLUSTER-RECONNECTION 0');
  machines.time.advance(1000);
  expect(machines.call(0, 'CLUSTER LINKS')).toHaveLength(2);
});

it('logs nodes with their names or addresses, and why the cluster is down', () => {
  const machines = new Machines(['', '', 'cluster-announce-human-nodename two\u0007'], 3);
  const [one, two] = [1, 2].map((i) => machines.call(i, 'CLUSTER MYID'));
  for (const i of [2, 1]) {
    machines.stop(i);
    machines.time.advance(3 * NODE_TIMEOUT_MS);
  }
  const log = machines.log(0).join('\n');
  // The node that suspects it first reports to the other one, which then announces the failure.
  expect(log).toContain(`FAIL message received from ${one} (10.0.0.1:6379) about ${two} (two?)`);
  expect(machines.log(1).join()).toContain(
    `(10.0.0.0:6379) reported node ${two} (two?) as not reachable`,
  );
  expect(log).toMatch(
    /slot is not served[^\n]*\n.*NODE.*possibly failing\n.*minority partition\.$/ms,
  );
});

it('shows cluster-replica-no-failover in the line of the node, also its own', () => {
  const machines = new Machines(['', ''], 2);
  const flagged = () =>
    [0, 1].map((i) => String(machines.call(i, 'CLUSTER NODES')).match(/nofailover/g)?.length ?? 0);
  for (const [value, count] of [
    ['yes', 1],
    ['no', 0],
  ]) {
    machines.call(0, `CONFIG SET cluster-replica-no-failover ${value}`);
    machines.time.advance(NODE_TIMEOUT_MS);
    expect(flagged()).toEqual([count, count]);
  }
});

it('lists a replica that was reset as a shard of its own', () => {
  const machines = new Machines(['', '', ''], 2);
  expect(machines.call(0, 'CLUSTER SHARDS')).toHaveLength(2);
  machines.call(2, 'CLUSTER RESET');
  machines.time.advance(NODE_TIMEOUT_MS);
  for (const i of [0, 1]) expect(machines.call(i, 'CLUSTER SHARDS')).toHaveLength(3);
});
