// What W1 counts as the last copy of a write whose slot has just moved. The nodes are stand-ins with real tables and real keys.

import { SlotSet } from '@slotmesh/crc16-slots';
import { MemoryServers } from '@slotmesh/memory-host';
import { Topology } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { bytesOf } from '../../src/applications/line.ts';
import { Custody } from '../../src/custody/custody.ts';

const [SOURCE, TARGET, REPLICA] = [0, 1, 2];
const ids = ['a', 'b', 'c'].map((letter) => letter.repeat(40));
const address = { host: '127.0.0.1', port: 7000, altPort: 0, busPort: 17_000 };

/** All three nodes have the write. `ownerByTarget`: the owner of its slot in the target's table. The other tables name the source. */
function scene(ownerByTarget: number) {
  const servers = new MemoryServers(3);
  const send = (node: number, line: string): void => {
    servers.connect(node).send(line.split(' ').map(bytesOf), () => undefined);
    servers.advance(10);
  };
  const nodes = ids.map((id, i) => {
    servers.nodes[i].start();
    servers.advance(100);
    send(i, 'SET log 5');
    const topology = new Topology({ id, address, createdMs: 0 });
    const rows = ids.map((other) =>
      other === id ? topology.self : topology.addNode({ id: other, address, createdMs: 0 }),
    );
    topology.setReplicaOf(rows[REPLICA], rows[TARGET]);
    topology.setShardId(topology.self, ids[Math.min(i, TARGET)]);
    topology.assignSlots(SlotSet.ALL, rows[i === TARGET ? ownerByTarget : SOURCE]);
    const { server } = servers.nodes[i];
    const appendDisk = { list: () => [] };
    const isArriving = () => false;
    return { id, topology, server, appendDisk, isArriving, hasLoaded: true, isServing: true };
  });
  const custody = new Custody({ nodes, history: { writes: { isDeleted: () => false } } } as never);
  custody.trace('log', 5).isAcknowledged = true;
  return {
    stop(node: number): void {
      custody.stopped(nodes[node] as never);
      nodes[node].isServing = false;
    },
    startEmpty(node: number): void {
      send(node, 'FLUSHALL');
      nodes[node].isServing = true;
      custody.loaded(nodes[node] as never);
    },
    verdictAfterSourceDeletes() {
      send(SOURCE, 'FLUSHALL');
      return custody.verdict();
    },
  };
}

describe('the source of a move deletes its keys after the target has lost them', () => {
  const pairs = [
    [TARGET, REPLICA],
    [REPLICA, TARGET],
  ];
  const orders = pairs.flatMap((stops) => pairs.map((starts) => ({ stops, starts })));

  it.each(orders)(
    'is explained by the crash if the slot had arrived: stops $stops, starts $starts',
    (order) => {
      const { stop, startEmpty, verdictAfterSourceDeletes } = scene(TARGET);
      order.stops.forEach(stop);
      order.starts.forEach(startEmpty);
      expect(verdictAfterSourceDeletes()).toBeNull();
    },
  );

  it.each(orders)('is a silent loss if it had not: stops $stops, starts $starts', (order) => {
    const { stop, startEmpty, verdictAfterSourceDeletes } = scene(SOURCE);
    order.stops.forEach(stop);
    order.starts.forEach(startEmpty);
    expect(verdictAfterSourceDeletes()).toContain('neither served nor saved');
  });

  it('is a silent loss if the replica of the target still had the write', () => {
    const { stop, startEmpty, verdictAfterSourceDeletes } = scene(TARGET);
    stop(TARGET);
    startEmpty(TARGET);
    expect(verdictAfterSourceDeletes()).toContain('neither served nor saved');
  });
});
