// What whole nodes send each other on the bus, with `slotmesh-short-messages` and without it. All times are virtual.

import { MessageFlag } from '@slotmesh/cluster-bus';
import { ShortEncoder } from '@slotmesh/cluster-bus/internal';
import { majorityAnsweredMs } from '@slotmesh/gossip';
import { VirtualProcess } from '@slotmesh/memory-host';
import { encodeCommand, ReplyDecoder } from '@slotmesh/resp';
import type { Topology } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { bareHeader } from '../../../cluster-bus/test/frames.ts';
import { Machines, NODE_TIMEOUT_MS } from '../support/machines.ts';

const FULL = 'slotmesh-short-messages no';

function cluster(size: number, primaries = size, config = ''): Machines {
  const machines = new Machines(Array(size).fill(config), primaries);
  machines.time.advance(NODE_TIMEOUT_MS);
  return machines;
}

/** What these nodes send in five node timeouts. */
function idleTraffic(machines: Machines, nodes: number[]): { bytes: number; messages: number } {
  for (const i of nodes) machines.call(i, 'CONFIG RESETSTAT');
  machines.time.advance(5 * NODE_TIMEOUT_MS);
  const sum = (name: string) => nodes.reduce((all, i) => all + machines.counter(i, name), 0);
  return { bytes: sum('bytes_sent'), messages: sum('messages_sent') };
}

function bytesPerMessage(machines: Machines, nodes: number[]): number {
  const { bytes, messages } = idleTraffic(machines, nodes);
  return bytes / messages;
}

function flagsOf(machines: Machines, viewer: number, id: unknown): string {
  const lines = String(machines.call(viewer, 'CLUSTER NODES')).split('\n');
  return lines.find((line) => line.startsWith(String(id)))?.split(' ')[2] ?? 'unknown';
}

const upTo = (count: number) => [...Array(count).keys()];

describe('an idle cluster', () => {
  it('sends heartbeats of 16 bytes, about half as many', () => {
    const [short, full] = ['', FULL].map((config) =>
      idleTraffic(cluster(24, 24, config), upTo(24)),
    );
    expect(short.bytes).toBe(16 * short.messages);
    expect(short.messages / full.messages).toBeLessThan(0.55);
  });

  it('keeps the lease of each primary recent, although it takes turns', () => {
    const machines = cluster(5, 5, 'enable-debug-command yes');
    // In a small cluster these PINGs alone would do.
    for (const i of upTo(5)) machines.call(i, 'DEBUG DISABLE-CLUSTER-RANDOM-PING 1');
    for (let k = 0; k < 200; k++) {
      machines.time.advance(100);
      for (const { cluster: node, clocks } of upTo(5).map((i) => machines.server(i))) {
        const answeredMs = majorityAnsweredMs(node?.topology as Topology);
        expect(clocks.clusterNow() - answeredMs).toBeLessThan(0.45 * NODE_TIMEOUT_MS);
      }
    }
  });

  it('sends no storm of warnings when all answers are late', () => {
    const machines = cluster(16);
    const usual = idleTraffic(machines, upTo(16)).messages;
    let count = 0;
    machines.delayMs = () => 150 + ((count++ * 37) % 150);
    machines.time.advance(NODE_TIMEOUT_MS);
    // Such answers are too old for turns, so each primary sends its own PINGs.
    expect(idleTraffic(machines, upTo(16)).messages).toBeLessThan(2.5 * usual);
  });

  it('does not repeat the records of durable writes', () => {
    const machines = cluster(6, 3, 'appendonly yes');
    for (const i of upTo(3)) expect(machines.call(i, 'CLUSTER DURABLE ON')).toBe('OK');
    machines.time.advance(2 * NODE_TIMEOUT_MS);
    expect(bytesPerMessage(machines, upTo(6))).toBeLessThanOrEqual(24);
    expect(machines.counter(0, 'messages_module_sent')).toBe(0);
  });

  it('is quiet beside a dead replica, also with a node that joins later', () => {
    const machines = cluster(4, 3);
    machines.crash(3);
    machines.time.advance(2 * NODE_TIMEOUT_MS);
    // After a restart a node does not gossip about one that it has not heard.
    for (const i of upTo(3)) {
      machines.stop(i);
      machines.start(i, `10.0.0.${i}`);
      machines.time.advance(NODE_TIMEOUT_MS);
    }
    const added = machines.add('', '10.0.0.9');
    machines.call(added, 'CLUSTER MEET 10.0.0.0 6379');
    machines.time.advance(3 * NODE_TIMEOUT_MS);
    expect(String(machines.call(added, 'CLUSTER INFO'))).toContain('cluster_known_nodes:4');
    expect(bytesPerMessage(machines, [0, 1, 2, added])).toBeLessThanOrEqual(24);
  });

  it('follows CONFIG SET at one node on the links of that node', () => {
    const machines = cluster(3);
    machines.call(2, 'CONFIG SET slotmesh-short-messages no');
    machines.time.advance(NODE_TIMEOUT_MS);
    expect(bytesPerMessage(machines, [2])).toBeGreaterThan(2256);
    expect(bytesPerMessage(machines, [0])).toBeLessThan(2000);
    machines.call(2, 'CONFIG SET slotmesh-short-messages yes');
    machines.time.advance(NODE_TIMEOUT_MS);
    expect(bytesPerMessage(machines, upTo(3))).toBe(16);
  });
});

it('closes the link of an unknown node that sends short PINGs and reads no answers', () => {
  const machines = cluster(6);
  const encoder = new ShortEncoder();
  const header = { ...bareHeader, messageFlags: MessageFlag.shortFrames };
  const ping = () => encoder.encode({ kind: 'ping', header, gossip: [], extensions: [] });
  let isClosed = false;
  const onClosed = (): void => {
    isClosed = true;
  };
  const target = { host: '10.0.0.0', port: 16_379 };
  const process = new VirtualProcess(machines.time);
  const link = machines.network.connect(process, '10.9.0.2', target, {
    onData: () => {},
    onClosed,
  });
  machines.time.advance(10);
  link.pause();
  link.write(Buffer.concat(Array.from({ length: 1000 }, ping)));
  machines.time.advance(10);
  expect(isClosed).toBe(false);
  link.write(Buffer.concat(Array.from({ length: 10_000 }, ping)));
  machines.time.advance(10);
  expect(isClosed).toBe(true);
});

describe('a failure', () => {
  it('of a machine is known everywhere soon after the node timeout', () => {
    const machines = cluster(12, 6);
    const ids = [1, 8].map((i) => machines.call(i, 'CLUSTER MYID'));
    for (const i of [1, 8]) machines.stop(i);
    machines.time.advance(NODE_TIMEOUT_MS - 100);
    expect(ids.map((id) => flagsOf(machines, 0, id))).toEqual(['master', 'slave']);
    machines.time.advance(NODE_TIMEOUT_MS / 3);
    for (const i of [0, 5, 6, 11]) expect(flagsOf(machines, i, ids[0])).toBe('master,fail');
    // A voter gets a PING within a third of the node timeout, and a replica within half of it.
    machines.time.advance(NODE_TIMEOUT_MS / 6);
    for (const i of [0, 5, 6, 11]) expect(flagsOf(machines, i, ids[1])).toBe('slave,fail');
  });

  it('reaches a node that was away', () => {
    const machines = cluster(5, 5, 'cluster-require-full-coverage no');
    const id = machines.call(4, 'CLUSTER MYID');
    machines.stop(0);
    machines.crash(4);
    machines.time.advance(4 * NODE_TIMEOUT_MS);
    machines.start(0, '10.0.0.0');
    machines.time.advance(2 * NODE_TIMEOUT_MS);
    expect(flagsOf(machines, 0, id)).toBe('master,fail');
  });

  it('that ends is no longer reported', () => {
    const machines = cluster(4);
    const id = machines.call(3, 'CLUSTER MYID');
    const reports = () => machines.call(0, `CLUSTER COUNT-FAILURE-REPORTS ${id}`);
    // Two of four voters are no majority.
    for (const i of [2, 3]) machines.process(i).pause();
    machines.time.advance(1.5 * NODE_TIMEOUT_MS);
    expect(reports()).toBe(1);
    for (const i of [2, 3]) machines.process(i).resume();
    machines.time.advance(0.75 * NODE_TIMEOUT_MS);
    expect(reports()).toBe(0);
  });
});

describe('published messages', () => {
  function subscribe(machines: Machines, i: number): { count: number } {
    const received = { count: -1 };
    const decoder = new ReplyDecoder();
    const onData = (chunk: Uint8Array): void => {
      decoder.push(chunk);
      while (decoder.next() !== undefined) received.count++;
    };
    machines
      .open(i, { onData, onClosed: () => undefined })
      .write(encodeCommand(['SUBSCRIBE', 'news']));
    machines.time.advance(10);
    return received;
  }

  /** Publishes through a pipeline without end. */
  function flood(
    machines: Machines,
    i: number,
    message: string,
  ): { count: number; isOver: boolean } {
    const client = machines.client(i);
    const state = { count: 0, isOver: false };
    const send = (): void =>
      client.send(['PUBLISH', 'news', message], () => {
        state.count++;
        if (!state.isOver) send();
      });
    for (let k = 0; k < 10; k++) send();
    return state;
  }

  it('have the light header for nodes that ask for it', () => {
    const machines = new Machines(['', '', FULL], 3);
    const received = [1, 2].map((i) => subscribe(machines, i));
    machines.call(0, 'PUBLISH news hello');
    machines.time.advance(10);
    expect([1, 2].map((i) => machines.counter(i, 'pubsub_bytes_received'))).toEqual([33, 2273]);
    expect(received.map(({ count }) => count)).toEqual([1, 1]);
  });

  it.each(['', FULL])('of a flood cost no lease, and none is lost (%s)', (config) => {
    const machines = cluster(4, 2, config);
    const received = subscribe(machines, 1);
    machines.process(1).messageReadMs = 20;
    const published = flood(machines, 0, 'x'.repeat(16_000));
    for (let k = 0; k < 12; k++) {
      machines.time.advance(NODE_TIMEOUT_MS / 4);
      expect(machines.call(0, 'SET b 1')).toBe('OK');
      expect(machines.server(0).cluster?.linkBytes).toBeLessThan(6e6);
    }
    published.isOver = true;
    machines.time.advance(3 * NODE_TIMEOUT_MS);
    expect(published.count).toBeGreaterThan(500);
    expect(received.count).toBe(published.count);
  });

  it('wait for a node that has stopped, up to a limit, while the publishers continue', () => {
    const machines = cluster(3, 3, 'cluster-node-timeout 60000');
    const received = subscribe(machines, 1);
    machines.process(2).pause();
    const published = flood(machines, 0, 'x'.repeat(500_000));
    const isFreed = () => machines.log(0).some((line) => line.includes('the node takes none'));
    expect(machines.time.advanceUntil(isFreed, 5000)).toBe(true);
    published.isOver = true;
    machines.process(2).resume();
    machines.time.advance(2000);
    expect(published.count).toBeGreaterThan(130);
    expect(received.count).toBe(published.count);
  });
});
