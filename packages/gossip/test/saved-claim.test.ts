// What a node says about itself while nodes.conf is being saved.

import type { BusHeader } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, test } from 'vitest';
import type { GossipEffect } from '../src/index.ts';
import { Bench, id, OPTIONS, ping, sent } from './support.ts';

const OWN = SlotSet.of(1, 2);

/** The headers of the messages among these effects. */
function headers(effects: readonly GossipEffect[]): BusHeader[] {
  return effects.flatMap((effect) =>
    effect.kind === 'send' && effect.message.header !== null ? [effect.message.header] : [],
  );
}

/** A primary with one peer, two slots and config epoch 3, all of it saved. */
function primary() {
  const bench = new Bench({}, { savesInBackground: true });
  const { topology } = bench;
  const peer = bench.member('a');
  topology.assignSlots(OWN, topology.self);
  topology.setConfigEpoch(topology.self, 3);
  bench.input({ kind: 'saving' });
  bench.input({ kind: 'saved' });
  const answer = () => headers(bench.message(peer.in, ping('ping', 'a')))[0];
  return { bench, topology, peer, answer };
}

/** A replica that has replaced its primary, and has not saved that. */
function winner() {
  const parts = primary();
  const { bench, topology, peer } = parts;
  topology.unassignSlots(OWN);
  topology.setReplicaOf(topology.self, peer.node);
  topology.assignSlots(OWN, peer.node);
  topology.setConfigEpoch(peer.node, 4);
  bench.input({ kind: 'saving' });
  bench.input({ kind: 'saved' });
  topology.setPrimary(topology.self);
  topology.assignSlots(OWN, topology.self);
  topology.setConfigEpoch(topology.self, 5);
  return parts;
}

describe('while a save is under way', () => {
  test('a PING is answered at once, with the saved slots and config epoch', () => {
    const { bench, topology, answer } = primary();
    expect(answer()).toMatchObject({ configEpoch: 3, slots: OWN });
    topology.assignSlots(SlotSet.of(7), topology.self);
    expect(answer()).toMatchObject({ configEpoch: 3, slots: OWN });
    topology.setConfigEpoch(topology.self, 9);
    bench.input({ kind: 'saving' });
    expect(answer()).toMatchObject({ configEpoch: 3, slots: OWN, currentEpoch: 9 });
    // Changed after the table was written.
    topology.setConfigEpoch(topology.self, 10);
    bench.input({ kind: 'saved' });
    expect(answer().configEpoch).toBe(9);
    expect([...answer().slots]).toEqual([1, 2, 7]);
    bench.input({ kind: 'saving' });
    bench.input({ kind: 'saved' });
    expect(answer().configEpoch).toBe(10);
  });

  test('news is announced when it is saved, not before', () => {
    const { bench, topology, peer } = primary();
    topology.setConfigEpoch(topology.self, 9);
    bench.gossip.noteOwnChange(true);
    const before = bench.input({ kind: 'saving' });
    expect(before).toContainEqual({ kind: 'persist', durable: true });
    expect(sent(before)).toEqual([]);
    const after = bench.input({ kind: 'saved' });
    expect(sent(after)).toEqual([`pong ${peer.out}`]);
    expect(headers(after)[0].configEpoch).toBe(9);
  });

  test('slots that were given up are no longer claimed', () => {
    const { topology, answer } = primary();
    topology.unassignSlots(SlotSet.of(2));
    expect([...answer().slots]).toEqual([1]);
  });

  test('a replica that has won replaces a link on which its PING is lost', () => {
    const { bench, peer } = winner();
    bench.message(peer.out, ping('pong', 'a'));
    const effects = bench.run(2 * OPTIONS.nodeTimeoutMs);
    expect(sent(effects)).toContain(`ping ${peer.out}`);
    expect(effects.map(({ kind }) => kind)).toContain('connect');
  });

  test('a replica that has won still calls itself a replica, and its PINGs extend no lease', () => {
    const { bench, topology, peer, answer } = winner();
    expect(answer()).toMatchObject({ replicaOf: id('a'), configEpoch: 4, slots: OWN });

    const answeredMs = () => {
      const pinged = bench.run(2000).filter((effect) => effect.kind === 'send');
      expect(pinged.length).toBeGreaterThan(0);
      bench.message(peer.out, ping('pong', 'a'));
      return topology.pingAnsweredMs(peer.node);
    };
    const before = answeredMs(); // the PING may have left before it won
    expect(answeredMs()).toBe(before);
    bench.input({ kind: 'saving' });
    bench.input({ kind: 'saved' });
    expect(answer()).toMatchObject({ replicaOf: null, configEpoch: 5, slots: OWN });
    expect(answeredMs()).toBeGreaterThan(before);
  });
});

test('without saves in the background everything in the table may be told', () => {
  const bench = new Bench();
  const { topology } = bench;
  const peer = bench.member('a');
  topology.setConfigEpoch(topology.self, 9);
  expect(headers(bench.message(peer.in, ping('ping', 'a')))[0].configEpoch).toBe(9);
});
