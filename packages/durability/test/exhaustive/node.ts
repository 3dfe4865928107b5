// One node of the search: the real machine, and a caller that does what src/index.ts demands of it.
// Its fields are not private, because snapshot.ts has to reach them.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Durability, DurabilityEffect, DurabilityInput, Register } from '../../src/index.ts';
import { PROMISE_MS } from '../../src/limits.ts';
import { electionFactsOf, factsOf, OPTIONS, recordOf, registerOf } from '../fixtures.ts';
import { isFor, type Output } from './outputs.ts';

const AT_ONCE = Object.freeze({ ...OPTIONS, downAfterMs: 0 });

const LEASE_REQUEST = 'lease';

export const NAMES = ['a', 'b', 'c'] as const;
export type Name = (typeof NAMES)[number];

export type Event =
  | 'takes a write'
  /** By the cluster's votes, which may be wrong in any way. */
  | 'is promoted'
  | 'restarts with its data'
  | 'restarts empty'
  /** It learns which nodes run, so as a leader it makes them its keepers. */
  | 'finds new keepers'
  | 'waits a second'
  /** Once in a run, and before the leader's clock has moved. */
  | 'asks for a lease'
  | 'outlasts its lease'
  /** It believes that the other node is dead, rightly or not. */
  | `loses ${Name}`
  | `follows ${Name}`;

/** At the start `a` leads in term 1, the other members follow it, and no message is in flight. */
export interface Setup {
  /** A leader does not first wait for its own disk. That wait has a limit, so safety must not rest on it. */
  readonly proposesAtOnce?: boolean;
  /** One letter for each node. `x` is a node that is gone. */
  readonly members: string;
  readonly keepers: string;
  /** Each node has its events in this order, each at any moment. */
  readonly events: Partial<Record<Name, readonly Event[]>>;
  /** The nodes whose saves end at any later moment. The others save within the step. */
  readonly slowDisks?: string;
  /** The nodes that may stand in the keepers' election. */
  readonly candidates?: string;
  /** The nodes that take no step after the start. */
  readonly dead?: string;
}

export type Action = Output | 'event' | 'save';

export class Node {
  readonly name: Name;
  readonly setup: Setup;
  readonly Machine: typeof Durability;
  readonly effects: DurabilityEffect[] = [];
  machine: Durability;
  nowMs = 0;
  eventCount = 0;
  dataId: string;
  /** Each entry is a command with its mark, or a mark alone. */
  entries: readonly string[] = [];
  /** Its own name if it is a primary. */
  primary: string | null;
  /** The term in which this replica has connected to its primary; 0 without a connection. */
  linkTerm = 0;
  lost = '';
  knowsNodes = false;
  hasRead = false;
  hasGranted = false;
  held: { readonly kind: 'written' | 'stale'; entry: string; offset: number }[] = [];
  disk: readonly Register[];
  saving: readonly Register[] | null = null;
  isDirty = false;
  /** The stream or the acknowledgement that it has sent last. */
  published = '';
  outputs: Output[] = [];

  constructor(Machine: typeof Durability, setup: Setup, name: Name) {
    const { members, keepers } = setup;
    this.Machine = Machine;
    this.setup = Object.freeze({ ...setup });
    this.name = name;
    this.dataId = name;
    this.primary = members.includes(name) ? 'a' : null;
    this.disk = [registerOf(recordOf({ term: 0, members, keepers, slots: SlotSet.ALL }))];
    this.machine = this.#start();
  }

  get nextEvent(): Event | undefined {
    return this.setup.events[this.name]?.[this.eventCount];
  }

  /** A number that tends to rise in a run. It only orders the search. */
  get progress(): number {
    const ageOf = ({ chosen, accepted, promisedTerm }: Register): number =>
      promisedTerm + 3 * (chosen.term + accepted.term) + chosen.version + accepted.version;
    const [register] = this.machine.registers.values();
    return (
      ageOf(register) + ageOf(this.disk[0]) + this.eventCount + this.entries.length + this.linkTerm
    );
  }

  /** One batch of the machine. Returns all that the node sends or shows. */
  act(action?: Action): Output[] {
    if (action === 'event') this.#takeEvent();
    else if (action === 'save') this.#endSave();
    else if (action?.kind === 'message' || action?.kind === 'ack') this.#step(action);
    else if (action?.kind === 'stream') this.#replicate(action);
    else if (action?.kind === 'elapsed')
      this.nowMs = Math.max(this.nowMs, this.machine.promisedUntilMs);
    else if (action?.kind === 'written') this.#read(action.entry);
    this.#settle();
    this.#publish();
    return this.outputs.splice(0);
  }

  #start(): Durability {
    const { name } = this;
    const others = NAMES.filter((one) => one !== name);
    const facts = factsOf(name, {
      self: () => ({ node: name, dataId: this.dataId }),
      slots: () => SlotSet.ALL,
      isPrimary: () => this.primary === name,
      offset: () => this.entries.length,
      markOffset: () => this.entries.length,
      replicas: () => others,
      shardNodes: () => others,
      reachableNodes: () => (this.knowsNodes ? others : []),
      isGone: (node) => node === 'x',
    });
    const electionFacts = electionFactsOf({
      primary: () => (this.primary === name ? null : this.primary),
      lossOf: (node) => (this.lost.includes(node) ? 'refused' : null),
      mayStand: () => this.setup.candidates?.includes(name) === true,
    });
    return new this.Machine({
      facts: Object.freeze(facts),
      electionFacts: Object.freeze(electionFacts),
      options: this.setup.proposesAtOnce ? AT_ONCE : OPTIONS,
      saved: this.disk,
      nowMs: this.nowMs,
    });
  }

  #takeEvent(): void {
    const event = this.nextEvent!;
    this.eventCount++;
    if (event === 'takes a write') this.#hold('written', `write-${this.name}${this.eventCount}`);
    else if (event === 'asks for a lease') this.entries = [...this.entries, LEASE_REQUEST];
    else if (event === 'outlasts its lease') {
      this.nowMs += PROMISE_MS;
      this.outputs.push({ kind: 'elapsed', from: this.name });
    } else if (event === 'is promoted') this.#follow(this.name);
    else if (event === 'finds new keepers') {
      // A server looks at the other nodes just before a tick.
      this.knowsNodes = true;
      this.#step({ kind: 'tick' });
    } else if (event.startsWith('loses')) this.lost += event.slice(-1);
    else if (event.startsWith('follows')) this.#follow(event.slice(-1));
    else if (event.startsWith('restarts')) this.#restart(event === 'restarts empty');
    else {
      this.nowMs += 1000;
      this.#step({ kind: 'tick' });
    }
  }

  #restart(losesData: boolean): void {
    if (this.saving !== null) this.#note('crashes during a save');
    if (losesData) this.#dropData();
    this.knowsNodes = false;
    Object.assign(this, { held: [], saving: null, isDirty: false, linkTerm: 0, lost: '' });
    this.machine = this.#start();
    this.hasGranted = false;
    if (this.setup.events.a?.includes('asks for a lease')) this.machine.promise(this.nowMs);
  }

  #dropData(): void {
    this.entries = [];
    this.dataId += '+';
  }

  #follow(primary: string): void {
    this.primary = primary;
    this.linkTerm = 0;
  }

  /** An open connection outlasts the news of a later term. */
  #replicate({ from, term, entries }: Extract<Output, { kind: 'stream' }>): void {
    if (from !== this.primary || term < this.linkTerm) return;
    if (term > this.linkTerm) {
      if (term < this.machine.termMin) return;
      if (this.entries.some((entry, i) => entry !== entries[i])) this.#dropData();
      this.linkTerm = term;
    }
    if (entries.includes(LEASE_REQUEST, this.entries.length) && from === 'a') {
      this.machine.promise(this.nowMs);
      this.hasGranted = true;
    }
    if (entries.length > this.entries.length) this.entries = [...entries];
  }

  /** A client that knows of an acknowledged write reads here. Only a read that would be stale is of interest. */
  #read(entry: string): void {
    if (this.nowMs < this.machine.leaseEndMs && this.machine.awaited.length > 0) {
      if (this.entries.includes(entry)) this.#note('reads by its lease');
      else this.outputs.push({ kind: 'stale', from: this.name, entry });
    }
    if (this.hasRead || this.entries.includes(entry) || !this.#hold('stale', entry)) return;
    this.hasRead = true;
    this.#note('holds a stale read');
  }

  /** Executes a command and holds its reply back. False if the node refuses it. */
  #hold(kind: 'written' | 'stale', entry: string): boolean {
    if (!this.machine.holdsReplies || this.machine.isDown) return false;
    this.entries = [...this.entries, kind === 'written' ? entry : `mark-${this.name}`];
    this.held.push({ kind, entry, offset: this.entries.length });
    return true;
  }

  #step(input: DurabilityInput): void {
    this.machine.step(this.nowMs, input, this.effects);
  }

  #settle(): void {
    const { primary } = this;
    this.machine.settle(this.nowMs, this.effects);
    for (const effect of this.effects.splice(0)) this.#execute(effect);
    const beginsSave = this.isDirty && this.saving === null;
    if (beginsSave) {
      this.isDirty = false;
      this.saving = [...this.machine.registers.values()];
      this.#step({ kind: 'saving' });
      if (!this.setup.slowDisks?.includes(this.name)) this.#endSave();
    }
    if (beginsSave || primary !== this.primary) this.#settle();
  }

  #endSave(): void {
    this.disk = this.saving!;
    this.saving = null;
    this.#step({ kind: 'saved' });
  }

  #execute(effect: DurabilityEffect): void {
    const { kind } = effect;
    if (kind === 'persist') this.isDirty = true;
    else if (kind === 'abandon') this.held = [];
    else if (kind === 'mark') this.entries = [...this.entries, `mark-${this.name}`];
    else if (kind === 'chosen') this.outputs.push({ kind, record: effect.record });
    else if (kind === 'send') {
      const { to, message } = effect;
      this.outputs.push({ kind: 'message', from: this.name, to, message });
    } else if (kind === 'succeed') {
      this.#follow(this.name);
      this.#note('is elected by the keepers');
    } else throw new Error(`The search has no model of the effect ${kind}`);
  }

  /** Sends the replies that are safe, and the stream or its acknowledgement. */
  #publish(): void {
    const { name: from, entries, outputs } = this;
    const { safeOffset, isLeading } = this.machine;
    const record = this.machine.record!;
    const { term } = record;
    while (this.held.length > 0 && this.held[0].offset <= safeOffset) {
      const { kind, entry } = this.held.shift()!;
      outputs.push(kind === 'written' ? { kind, entry, record } : { kind, from, entry });
    }
    const published = [isLeading, term, entries.length, this.linkTerm, this.dataId].join();
    if (published === this.published) return;
    this.published = published;
    if (isLeading) outputs.push({ kind: 'stream', from, term, entries });
    if (this.linkTerm === 0) return;
    const member = { node: from, dataId: this.dataId };
    const grant = this.hasGranted && this.primary === 'a' && { askedMs: 0 };
    outputs.push({
      kind: 'ack',
      to: this.primary!,
      member,
      term,
      offset: entries.length,
      ...grant,
    });
  }

  #note(text: string): void {
    this.outputs.push({ kind: 'note', from: this.name, text });
  }
}

/** Runs three new nodes without faults until `a` leads and nothing more happens. */
export function startNodes(Machine: typeof Durability, setup: Setup): Node[] {
  const nodes = NAMES.map((name) => new Node(Machine, setup, name));
  let outputs = nodes.flatMap((node) => node.act());
  // Reading, promising and proposing take two rounds each. Then the news and the acknowledgements spread.
  for (let round = 0; round < 9; round++) {
    outputs = nodes.flatMap((node) => {
      const sent = outputs.filter((one) => isFor(one, node.name)).flatMap((one) => node.act(one));
      while (node.saving !== null) sent.push(...node.act('save'));
      return sent;
    });
  }
  if (!nodes[0].machine.isLeading) throw new Error('a does not lead at the start');
  // A replica that connects later needs the stream.
  nodes[0].published = '';
  return nodes;
}
