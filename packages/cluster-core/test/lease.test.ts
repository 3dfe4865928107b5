// When a primary may take writes. The races behind the rule are told by the scripts lease-*.txt of the simulator.

import type { BusHeader } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { StatusBit } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import type { ClusterEffect, ClusterOptions } from '../src/index.ts';
import { id, NODE_TIMEOUT_MS, TestNode } from './support.ts';

/** A primary, and two others that answer each PING after `delayMs`. */
class AnsweredNode extends TestNode {
  readonly answered = [];
  readonly #answers: { readonly atMs: number; readonly effect: ClusterEffect }[] = [];
  readonly #peerOf = new Map<number, string>();
  readonly #delayMs: number;

  constructor(delayMs: number, options: Partial<ClusterOptions> = {}) {
    super(options);
    this.#delayMs = delayMs;
    const { topology } = this;
    topology.assignSlots(SlotSet.of(1), topology.self);
    ['a', 'b'].forEach((letter, i) => {
      topology.assignSlots(SlotSet.of(2 + i), this.add(letter));
    });
  }

  /** Ticks until `forMs` have passed. `each` is called after every tick. */
  run(forMs: number, each: () => void = () => {}): void {
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs; ) {
      this.nowMs += 100;
      while (this.#answers[0]?.atMs <= this.nowMs) this.#answer(this.#answers.shift()?.effect);
      for (const effect of this.input({ kind: 'tick' })) {
        this.#answers.push({ atMs: this.nowMs + this.#delayMs, effect });
      }
      each();
    }
  }

  #answer(effect: ClusterEffect | undefined): void {
    if (effect?.kind === 'connect') {
      const { link, address } = effect;
      this.#peerOf.set(link, String.fromCharCode(Number(address.host.split('.')[3])));
      const hosts = { remoteHost: address.host, localHost: '10.0.0.1' };
      const sent = this.input({ kind: 'linkUp', link, ...hosts });
      for (const one of sent) this.#answers.push({ atMs: this.nowMs + this.#delayMs, effect: one });
    }
    if (effect?.kind !== 'send' || effect.message.kind !== 'ping') return;
    const peer = id(this.#peerOf.get(effect.link) as string);
    const slots = this.topology.slotsOf(this.topology.find(peer));
    const header = { ...(effect.message.header as BusHeader), sender: peer, slots, host: '' };
    const message = { kind: 'pong' as const, header, gossip: [], extensions: [] };
    this.answered.push({ link: effect.link, message });
    this.input({ kind: 'message', link: effect.link, message });
  }
}

describe('the lease', () => {
  it('stays open while the other voters answer', () => {
    const node = new AnsweredNode(100);
    node.run(1000);
    node.run(60_000, () => expect(node.core.mayWrite(node.nowMs)).toBe(true));
  });

  it('closes within a node timeout after the last answer', () => {
    const node = new AnsweredNode(100);
    node.run(1000);
    expect(node.core.mayWrite(node.nowMs + NODE_TIMEOUT_MS)).toBe(false);
  });

  it('closes before the batch ends if a message brings a voter that has not answered', () => {
    const node = new AnsweredNode(100);
    const { core, topology } = node;
    const heir = node.add('c');
    node.run(1000);
    topology.setPingAnswered(heir, 0);
    expect(core.mayWrite(node.nowMs)).toBe(true);
    // It takes the slots of both voters that did answer.
    const { link, message } = node.answered.find((one) => one.message.header.sender === id('c'));
    const claim = { slots: SlotSet.of(2, 3), currentEpoch: 9, configEpoch: 9 };
    const ping = { ...message, kind: 'ping', header: { ...message.header, ...claim } };
    core.step(node.nowMs, { kind: 'message', link, message: ping }, []);
    expect(topology.ownerOf(3)).toBe(heir);
    expect(core.mayWrite(node.nowMs)).toBe(false);
  });

  it.each([0, 500])('is closed until a majority has answered, also at Unix time %i', (startMs) => {
    const node = new TestNode({}, startMs);
    const { core, topology } = node;
    const other = node.add('a');
    topology.assignSlots(SlotSet.of(1), topology.self);
    topology.assignSlots(SlotSet.of(2), other);
    expect(core.mayWrite(startMs + 100)).toBe(false);
    topology.setPingAnswered(other, startMs + 150);
    expect(core.mayWrite(startMs + 200)).toBe(true);
  });

  it('is waived and needed again at once, before the batch ends', () => {
    const { core, nowMs } = new AnsweredNode(Number.POSITIVE_INFINITY);
    expect(core.takesWrites(nowMs)).toBe(false);
    for (const isWaived of [true, false]) {
      core.followKeepers(isWaived, false);
      expect(core.takesWrites(nowMs)).toBe(isWaived);
    }
    for (const lease of [false, true]) {
      core.options = { ...core.options, lease };
      expect(core.takesWrites(nowMs)).toBe(!lease);
    }
  });

  it('is always open if the option is off, or if there is no other voter', () => {
    const off = new AnsweredNode(Number.POSITIVE_INFINITY, { lease: false });
    off.run(5 * NODE_TIMEOUT_MS);
    expect(off.core.mayWrite(off.nowMs)).toBe(true);
    const single = new TestNode();
    single.topology.assignSlots(SlotSet.of(1), single.topology.self);
    single.add('a');
    expect(single.core.mayWrite(single.nowMs)).toBe(true);
    // Also right after a pause of the process.
    expect(single.core.mayWrite(single.nowMs + 5 * NODE_TIMEOUT_MS)).toBe(true);
  });
});

describe('the only primary, which has voted for its replica', () => {
  function afterStepDown() {
    const node = new TestNode();
    const { topology } = node;
    const { self } = topology;
    const replica = node.add('a');
    const tick = (ms = 100) => {
      node.nowMs += ms;
      node.input({ kind: 'tick' });
      return node.core.mayWrite(node.nowMs);
    };
    topology.assignSlots(SlotSet.of(1), self);
    topology.setReplicaOf(replica, self);
    expect(tick()).toBe(true);
    topology.setStatus(self, StatusBit.steppedDown, true);
    topology.setVoted(self, node.nowMs, 7);
    tick();
    topology.setStatus(self, StatusBit.steppedDown, false);
    expect(tick()).toBe(false);
    return { node, topology, replica, tick };
  }

  it('takes writes when the replica has answered, and later drops the vote', () => {
    const { node, topology, replica, tick } = afterStepDown();
    topology.setPingAnswered(replica, node.nowMs);
    expect([tick(), topology.votedEpoch(topology.self)]).toEqual([true, 7]);
    tick(3 * NODE_TIMEOUT_MS);
    topology.setPingAnswered(replica, node.nowMs);
    expect([tick(), topology.votedEpoch(topology.self)]).toEqual([true, 0]);
  });

  it('waits for a silent replica until it is forgotten', () => {
    const { node, tick } = afterStepDown();
    expect(tick(10 * NODE_TIMEOUT_MS)).toBe(false);
    expect(node.core.execute(node.nowMs, { kind: 'forget', id: id('a') }, []).ok).toBe(true);
    expect(tick()).toBe(true);
  });
});
