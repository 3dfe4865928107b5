// What other nodes say about a node that this process has not heard itself.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { NodeIndex } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { Bench, connect, entry, header, id, OPTIONS, ping } from './support.ts';

describe('an address that was not confirmed since the start', () => {
  it('is gossiped about without the time of a PONG', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const { topology } = bench;
    const address = { host: '10.0.0.1', port: 7000, altPort: 0, busPort: 17000 };
    const b = topology.addNode({ id: id('b'), address, createdMs: bench.nowMs });
    topology.assignSlots(SlotSet.of(1), b);
    topology.setPongReceived(b, bench.nowMs);
    const told = (): number | undefined => {
      const [pong] = bench.message(a.in, ping('ping', 'a')).filter(({ kind }) => kind === 'send');
      if (pong?.kind !== 'send' || pong.message.kind !== 'pong') throw new Error('no answer');
      return pong.message.gossip.find(({ node }) => node === id('b'))?.pongReceivedS;
    };
    expect(told()).toBe(0);
    topology.setDataReceived(b, bench.nowMs);
    expect(told()).toBe(Math.floor(bench.nowMs / 1000));
  });
});

describe('an UPDATE about an owner that was never heard', () => {
  const UPDATE = { kind: 'update', configEpoch: 5, slots: SlotSet.of(1, 2) } as const;

  /** m owns slots 1 to 3. It has just learned of x, and a tells it that x owns two of the slots. */
  function told(): { bench: Bench; a: ReturnType<Bench['member']>; x: NodeIndex } {
    const bench = new Bench();
    bench.topology.assignSlots(SlotSet.of(1, 2, 3), bench.topology.self);
    const a = bench.member('a');
    bench.message(a.in, ping('ping', 'a', {}, { gossip: [entry('x')] }));
    bench.message(a.in, { ...UPDATE, header: header('a'), node: id('x') });
    return { bench, a, x: bench.topology.find(id('x')) };
  }

  it('takes no slots of this node, which serves nothing meanwhile', () => {
    const { bench, x } = told();
    expect(bench.topology.slotsOf(bench.topology.self).count).toBe(3);
    expect(bench.topology.configEpochOf(x)).toBe(0);
    expect(bench.gossip.ignored.get('unconfirmedUpdate')).toBe(1);
    expect(bench.gossip.mayServe(bench.nowMs)).toBe(false);
  });

  it('no longer matters when the owner announces its slots', () => {
    const { bench, a, x } = told();
    const link = connect(bench);
    const claim = { currentEpoch: 5, configEpoch: 5, slots: SlotSet.of(2) };
    bench.message(link, ping('pong', 'x', claim));
    expect(bench.gossip.mayServe(bench.nowMs)).toBe(true);
    expect(bench.topology.ownerOf(1)).toBe(bench.topology.self);
    expect(bench.topology.ownerOf(2)).toBe(x);
    // A repetition by a changes nothing.
    bench.message(a.in, { ...UPDATE, header: header('a'), node: id('x') });
    expect(bench.topology.ownerOf(1)).toBe(bench.topology.self);
  });

  it('is accepted when the owner was not heard for a node timeout', () => {
    const { bench, a, x } = told();
    bench.run(OPTIONS.nodeTimeoutMs + 100);
    expect(bench.gossip.mayServe(bench.nowMs)).toBe(true);
    bench.message(a.in, { ...UPDATE, header: header('a'), node: id('x') });
    expect([...bench.topology.slotsOf(x)]).toEqual([1, 2]);
  });

  it('no longer matters when the owner is forgotten', () => {
    const { bench, x } = told();
    bench.gossip.forget(bench.nowMs, x, { push: () => 0 });
    expect(bench.gossip.mayServe(bench.nowMs)).toBe(true);
  });

  it('is accepted for slots of other nodes, and refused for slots that this node has with a greater epoch', () => {
    const bench = new Bench();
    const { topology } = bench;
    topology.assignSlots(SlotSet.of(1), topology.self);
    topology.setConfigEpoch(topology.self, 6);
    const a = bench.member('a');
    bench.message(a.in, ping('ping', 'a', {}, { gossip: [entry('x')] }));
    bench.message(a.in, { ...UPDATE, header: header('a'), node: id('x') });
    expect(topology.ownerOf(1)).toBe(topology.self);
    expect(topology.ownerOf(2)).toBe(topology.find(id('x')));
    expect(bench.gossip.mayServe(bench.nowMs)).toBe(true);
  });

  it('counts less than what the owner says in its handshake, even if gossip added the owner before', () => {
    const bench = new Bench();
    const { topology } = bench;
    topology.assignSlots(SlotSet.of(1, 2, 3), topology.self);
    const a = bench.member('a');
    const address = { host: '10.0.0.120', port: 7000, altPort: 0, busPort: 17000 };
    bench.gossip.meet(bench.nowMs, address);
    const link = connect(bench);
    bench.message(a.in, ping('ping', 'a', {}, { gossip: [entry('x')] }));
    bench.message(link, ping('pong', 'x', { currentEpoch: 5, configEpoch: 5 }));
    expect(topology.configEpochOf(topology.find(id('x')))).toBe(5);
    bench.message(a.in, { ...UPDATE, header: header('a'), node: id('x') });
    expect(topology.slotsOf(topology.self).count).toBe(3);
  });
});
