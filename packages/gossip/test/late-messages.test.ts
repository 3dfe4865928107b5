import { type BusMessage, MessageFlag } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import type { LinkId } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { Bench, header, id, ping, sent } from './support.ts';

describe('messages that are late or unexpected', () => {
  it('are ignored and counted', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const empty = new Uint8Array(0);
    const cases: readonly [BusMessage, LinkId, string][] = [
      [{ kind: 'fail', header: header('x'), node: id('a') }, a.in, 'unknownSender'],
      [{ kind: 'fail', header: header('a'), node: id('x') }, a.in, 'unknownNode'],
      [
        { kind: 'update', header: header('a'), node: id('x'), configEpoch: 1, slots: SlotSet.ALL },
        a.in,
        'unknownNode',
      ],
      [
        { kind: 'update', header: header('a'), node: id('a'), configEpoch: 0, slots: SlotSet.ALL },
        a.in,
        'staleUpdate',
      ],
      [
        { kind: 'update', header: header('a'), node: id('m'), configEpoch: 9, slots: SlotSet.ALL },
        a.in,
        'staleUpdate',
      ],
      [
        {
          kind: 'update',
          header: header('a'),
          node: id('a'),
          configEpoch: 2 ** 52,
          slots: SlotSet.ALL,
        },
        a.in,
        'epochJump',
      ],
      [
        { kind: 'publish', header: header('x'), channel: empty, message: empty },
        a.in,
        'unknownSender',
      ],
      [
        { kind: 'failoverAuthNack', header: header('a'), epoch: 1, reason: 1 },
        a.in,
        'notForGossip',
      ],
      [
        { kind: 'module', header: header('a'), moduleId: empty, type: 0, payload: empty },
        a.in,
        'notForGossip',
      ],
      [{ kind: 'unknown', header: header('a'), type: 99, body: empty }, a.in, 'notForGossip'],
      [ping('ping', 'm'), a.in, 'ownId'],
      [ping('pong', 'a', { currentEpoch: 2 ** 52 }), a.in, 'epochJump'],
      [ping('ping', 'a'), 9999 as LinkId, 'closedLink'],
    ];
    const before = bench.gossip.describe();
    for (const [message, link, reason] of cases) {
      const count = bench.gossip.ignored.get(reason as 'ownId') ?? 0;
      bench.message(link, message);
      expect(`${reason} ${bench.gossip.ignored.get(reason as 'ownId')}`).toBe(
        `${reason} ${count + 1}`,
      );
    }
    expect(bench.gossip.describe()).toBe(before);
    expect(bench.topology.assignedSlotCount).toBe(0);
  });

  it('do not undo a newer message that arrived on the other link', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const b = bench.member('b');
    const slots = SlotSet.of(1, 2, 3);
    bench.message(a.out, ping('pong', 'a', { currentEpoch: 7, configEpoch: 7, slots }));
    expect(bench.topology.slotsOf(a.node).count).toBe(3);
    // Written before a was elected, when it was a replica of b.
    bench.message(a.in, ping('ping', 'a', { currentEpoch: 6, configEpoch: 3, replicaOf: id('b') }));
    expect(bench.topology.isPrimary(a.node)).toBe(true);
    expect(bench.topology.slotsOf(a.node).count).toBe(3);
    expect(bench.topology.relinquishedSlots.count).toBe(0);
    expect(bench.gossip.ignored.get('staleConfig')).toBe(1);
    expect(bench.topology.isPrimary(b.node)).toBe(true);
  });

  it.each([
    ['are ignored if they were written during the election', {}, 0, true],
    ['count a node timeout later', {}, 1.1, false],
    ['count if they name a successor', { currentEpoch: 8, configEpoch: 8 }, 0, false],
    ['count if they name another shard', { slots: SlotSet.of(9) }, 0, false],
  ])('in which an elected node calls itself a replica %s', (_, change, timeouts, isVoter) => {
    const bench = new Bench();
    const a = bench.member('a');
    bench.member('b');
    const won = { currentEpoch: 7, configEpoch: 7, slots: SlotSet.of(1, 2, 3) };
    const standing = { ...won, configEpoch: 3, replicaOf: id('b') };
    bench.message(a.in, ping('ping', 'a', standing));
    bench.message(a.in, ping('pong', 'a', won));
    bench.nowMs += timeouts * bench.gossip.options.nodeTimeoutMs;
    bench.message(a.out, ping('pong', 'a', { ...standing, ...change }));
    expect(bench.topology.isVoter(a.node)).toBe(isVoter);
  });

  it('do not undo a promotion with durable writes that was not saved when they were written', () => {
    const bench = new Bench();
    const a = bench.member('a');
    bench.member('b');
    const slots = SlotSet.of(1, 2, 3);
    const said = { currentEpoch: 7, slots, messageFlags: MessageFlag.durableWrites };
    bench.message(a.out, ping('pong', 'a', { ...said, configEpoch: 7 }));
    bench.message(a.in, ping('ping', 'a', { ...said, configEpoch: 3, replicaOf: id('b') }));
    expect(bench.topology.isVoter(a.node)).toBe(true);
    // Now b has replaced a.
    const later = { ...said, currentEpoch: 8, configEpoch: 8, replicaOf: id('b') };
    bench.message(a.in, ping('ping', 'a', later));
    expect(bench.topology.isReplica(a.node)).toBe(true);
  });

  it('take slots after a failed try, once the owner has another config epoch or is gone', () => {
    const { bench, a, b, said } = dispute();
    expect(`${bench.topology.slotsOf(a.node)}`).toBe('3');
    bench.topology.setConfigEpoch(b.node, 3);
    bench.message(a.out, ping('pong', 'a', said));
    expect(`${bench.topology.slotsOf(a.node)}`).toBe('2-3');
    // The table keeps the object from the message, so that the next comparison is fast.
    expect(bench.topology.slotsOf(a.node)).toBe(said.slots);
    const more = { ...said, slots: SlotSet.of(1, 2, 3), configEpoch: 3 };
    for (let i = 0; i < 3; i++) bench.message(a.out, ping('pong', 'a', more));
    expect(`${bench.topology.slotsOf(b.node)}`).toBe('1');
    bench.topology.unassignSlots(SlotSet.of(1));
    bench.message(a.out, ping('pong', 'a', more));
    expect(`${bench.topology.slotsOf(a.node)}`).toBe('1-3');
  });

  it('take a slot after a failed try, once the owner gives it up', () => {
    const { bench, a, b, said } = dispute();
    const given = { currentEpoch: 5, configEpoch: 5, slots: SlotSet.of(1) };
    for (let i = 0; i < 3; i++) bench.message(b.out, ping('pong', 'b', given));
    expect(`${bench.topology.relinquishedSlots}`).toBe('2');
    bench.message(a.out, ping('pong', 'a', said));
    expect(`${bench.topology.slotsOf(a.node)}`).toBe('2-3');
  });

  it('without slots do not change the config epoch of slots', () => {
    const bench = new Bench();
    const { topology } = bench;
    const a = bench.member('a', SlotSet.of(1));
    const b = bench.member('b');
    // a has lost slot 1 to b and has taken epoch 3. Its first message is an UPDATE about b.
    const moved = { currentEpoch: 3, configEpoch: 3 };
    const told = { kind: 'update', node: id('x'), configEpoch: 2, slots: SlotSet.of(1) } as const;
    bench.message(a.in, { ...told, header: header('a', moved) });
    expect(topology.configEpochOf(a.node)).toBe(0);
    expect(topology.currentEpoch).toBe(3);
    const claim = { currentEpoch: 3, configEpoch: 2, slots: SlotSet.of(1) };
    // b gets no UPDATE, because no owner has a greater config epoch.
    expect(sent(bench.message(b.out, ping('pong', 'b', claim)))).toEqual([]);
    expect(topology.ownerOf(1)).toBe(b.node);
    bench.message(a.out, ping('pong', 'a', moved));
    expect(topology.configEpochOf(a.node)).toBe(3);
    expect(topology.ownerOf(1)).toBe(b.node);
  });

  it('with a light header are accepted from members; other links with one are closed', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const channel = new Uint8Array([1]);
    const light: BusMessage = { kind: 'publish', header: null, channel, message: channel };
    expect(bench.message(a.in, light)).toEqual([
      { kind: 'deliver', sharded: false, channel, message: channel },
    ]);
    const stranger = bench.accept('10.0.0.5');
    expect(bench.message(stranger, light)).toEqual([{ kind: 'disconnect', link: stranger }]);
  });
});

/** b owns slots 1 and 2. a has claimed 2 and 3 three times with a smaller config epoch. */
function dispute() {
  const bench = new Bench();
  const a = bench.member('a');
  const b = bench.member('b', SlotSet.of(1, 2));
  bench.topology.setConfigEpoch(b.node, 5);
  const said = { currentEpoch: 5, configEpoch: 4, slots: SlotSet.of(2, 3) };
  for (let i = 0; i < 3; i++) bench.message(a.out, ping('pong', 'a', said));
  return { bench, a, b, said };
}
