import { MemoryCluster } from '@slotmesh/memory-host';
import type { Reply } from '@slotmesh/resp';
import { expect, it } from 'vitest';

/** The first of three primaries serves `b`. */
const SLOT = '3300';
const SET_BYTES = '*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$5\r\nvalue\r\n'.length;
const OK_BYTES = '+OK\r\n'.length;
const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

it('counts by slot from the start, on a primary and its replica, and anew after a failover', () => {
  const directives = { 'cluster-slot-stats-enabled': 'yes' };
  const cluster = new MemoryCluster({ replicas: 1, directives });
  /** Bytes in and out. */
  const traffic = (node: number): Reply[] => {
    const reply = cluster.call(node, 'CLUSTER', 'SLOT-STATS', 'SLOTSRANGE', SLOT, SLOT);
    const [[, figures]] = reply as [[number, Reply[]]];
    const figure = (name: string) =>
      figures[figures.findIndex((one) => one instanceof Uint8Array && text(one) === name) + 1];
    return [figure('network-bytes-in'), figure('network-bytes-out')];
  };
  // The stream begins with a SELECT, which does not count.
  cluster.call(0, 'SET', 'b', 'value');
  cluster.advance(100);
  expect(traffic(0)).toEqual([SET_BYTES, OK_BYTES + SET_BYTES]);
  expect(traffic(3)).toEqual([SET_BYTES, 0]);
  cluster.nodes[0].kill();
  cluster.agree();
  expect(traffic(3)).toEqual([0, 0]);
  cluster.call(3, 'SET', 'b', 'value');
  expect(traffic(3)).toEqual([SET_BYTES, OK_BYTES]);
});
