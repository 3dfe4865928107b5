// The machines of several processes, with connections that take no time.

import type { BusMessage } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { seededRandom } from '@slotmesh/machine';
import { type LinkId, type NodeAddress, Topology } from '@slotmesh/topology';
import type { GossipEffect, GossipInput, GossipNotice } from '../src/index.ts';
import { Gossip } from '../src/internal/index.ts';
import { id, OPTIONS, START_MS } from './support.ts';

export function addressOf(host: string): NodeAddress {
  return { host, port: 7000, altPort: 0, busPort: 17000 };
}

/** One process. */
export class Process {
  readonly gossip: Gossip;
  readonly host: string;
  readonly serial = processes++;
  readonly notices: GossipNotice[] = [];
  effects: GossipEffect[] = [];

  constructor(host: string, seed: number, nowMs: number, letter = 'm') {
    this.host = host;
    const topology = new Topology({ id: id(letter), address: addressOf(host), createdMs: nowMs });
    topology.assignSlots(SlotSet.of(letter.charCodeAt(0)), topology.self);
    this.gossip = new Gossip({
      topology,
      options: OPTIONS,
      random: seededRandom(seed),
      nowMs,
      facts: { keyCountInSlot: () => 0, replicationOffset: () => 0 },
    });
  }

  knows(letter: string, host: string, nowMs: number): void {
    const { topology } = this.gossip;
    const node = topology.addNode({ id: id(letter), address: addressOf(host), createdMs: nowMs });
    topology.assignSlots(SlotSet.of(letter.charCodeAt(0)), node);
  }

  input(nowMs: number, input: GossipInput): void {
    const effects: GossipEffect[] = [];
    this.gossip.step(nowMs, input, effects);
    this.gossip.settle(nowMs, effects);
    this.gossip.invariants();
    for (const effect of effects) {
      if (effect.kind === 'notice') this.notices.push(effect.notice);
      else this.effects.push(effect);
    }
  }
}

let processes = 0;

/** Link numbers are unique per process, not per host. */
function keyOf({ serial }: Process, link: LinkId): string {
  return `${serial} ${link}`;
}

/** Connects processes by their hosts. */
export class Wires {
  nowMs = START_MS;
  readonly processes: Process[];
  readonly #peers = new Map<string, readonly [Process, LinkId]>();
  #nextInbound = 1;

  constructor(...processes: Process[]) {
    this.processes = processes;
  }

  run(forMs: number): void {
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs; ) {
      this.nowMs += 100;
      for (const process of this.processes) process.input(this.nowMs, { kind: 'tick' });
      this.#settle();
    }
  }

  #carryOut(process: Process): void {
    const effects = process.effects;
    process.effects = [];
    for (const effect of effects) {
      if (effect.kind === 'connect') this.#connect(process, effect.link, effect.address.host);
      if (effect.kind === 'disconnect') this.#disconnect(process, effect.link);
      if (effect.kind === 'send') this.#send(process, effect.link, effect.message);
    }
  }

  #connect(from: Process, link: LinkId, host: string): void {
    const to = this.processes.find((process) => process.host === host);
    if (to === undefined) {
      from.input(this.nowMs, { kind: 'linkDown', link });
      return;
    }
    const inbound = this.#nextInbound as LinkId;
    this.#nextInbound += 2;
    this.#peers.set(keyOf(from, link), [to, inbound]);
    this.#peers.set(keyOf(to, inbound), [from, link]);
    const hosts = { remoteHost: from.host, localHost: host };
    to.input(this.nowMs, { kind: 'linkUp', link: inbound, ...hosts });
    from.input(this.nowMs, { kind: 'linkUp', link, remoteHost: host, localHost: from.host });
  }

  /**
   * Opens a connection from any host. Returns a function that sends a message on it and returns the
   * effects.
   */
  stranger(to: Process, host: string): { say(message: BusMessage): GossipEffect[]; link: LinkId } {
    const link = this.#nextInbound as LinkId;
    this.#nextInbound += 2;
    to.input(this.nowMs, { kind: 'linkUp', link, remoteHost: host, localHost: to.host });
    return {
      link,
      say: (message) => {
        to.input(this.nowMs, { kind: 'message', link, message });
        const effects = to.effects;
        this.#settle();
        return effects;
      },
    };
  }

  #settle(): void {
    while (this.processes.some((process) => process.effects.length > 0)) {
      for (const process of this.processes) this.#carryOut(process);
    }
  }

  #disconnect(from: Process, link: LinkId): void {
    const peer = this.#peers.get(keyOf(from, link));
    if (peer === undefined) return;
    this.#peers.delete(keyOf(from, link));
    this.#peers.delete(keyOf(...peer));
    peer[0].input(this.nowMs, { kind: 'linkDown', link: peer[1] });
  }

  #send(from: Process, link: LinkId, message: BusMessage): void {
    const peer = this.#peers.get(keyOf(from, link));
    if (peer === undefined) return;
    if (!this.processes.includes(peer[0])) {
      // A process that was started in its place does not know the connection. If there is no
      // process, there is no answer.
      if (this.processes.some(({ host }) => host === peer[0].host)) {
        from.input(this.nowMs, { kind: 'linkDown', link });
      }
      return;
    }
    peer[0].input(this.nowMs, { kind: 'message', link: peer[1], message });
  }
}
