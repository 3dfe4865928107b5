// A small world around the machine: three nodes with data, four that only keep records, and a network that loses, repeats and reorders.
// There is no election: any node may become a primary at any time. Each step checks the promise.

import assert from 'node:assert/strict';
import { SlotSet } from '@slotmesh/crc16-slots';
import { type Random, seededRandom } from '@slotmesh/machine';
import {
  Durability,
  type DurabilityEffect,
  type DurabilityInput,
  formatMessage,
  formatRegister,
  parseMessage,
  parseRegister,
  type ShardRecord,
} from '../src/index.ts';
import { hasQuorum, isNewer } from '../src/record.ts';

/** Each breaks one rule, in the world or in what the machine is told. */
export const FAULTS = [
  'no data id',
  'data id kept in a full synchronization',
  'waiting ends before the save',
  'waiting begins after the save',
  'a replica added before it has caught up',
  'reads not held',
  'reads without a mark',
  'keepers changed at once',
  'a promise not stored',
] as const;
type Fault = (typeof FAULTS)[number];

const OPTIONS = { memberTimeoutMs: 300, downAfterMs: 3000, replicasMin: 0 };
const DATA_NODES = 3;
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];

/** An entry of a stream: a write, or a mark if it is negative. Each occurs once. */
type Entry = number;

class Node {
  machine!: Durability;
  dataId = '';
  stream: Entry[] = [];
  markOffset = 0;
  isPrimary = false;
  /** The primary whose stream this replica reads. */
  source: Node | null = null;
  disk: string[] = [];
  saving: string[] | null = null;
  isDirty = false;
  /** The greatest promise in any of its answers. */
  promisedTerm = 0;
  held: { readonly offset: number; readonly release: () => void }[] = [];
  /** By term and data id, for the faults that wait for the wrong members. */
  readonly acks = new Map<string, number>();
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }
}

export class World {
  readonly counts = { writes: 0, reads: 0, leaders: 0, changes: 0, keeperChanges: 0 };
  readonly #random: Random;
  readonly #fault: Fault | null;
  readonly #nodes: Node[];
  readonly #data: Node[];
  readonly #flying: { from: Node; to: Node; input: () => DurabilityInput }[] = [];
  readonly #acknowledged: Entry[] = [];
  readonly #chosen: ShardRecord[] = [];
  #cutOff = new Set<Node>();
  #gone = new Set<string>();
  #nowMs = 0;
  #serial = 0;

  constructor(seed: number, fault: Fault | null = null, nodeCount = NAMES.length) {
    this.#nodes = NAMES.slice(0, nodeCount).map((name) => new Node(name));
    this.#data = this.#nodes.slice(0, DATA_NODES);
    this.#random = seededRandom(seed);
    this.#fault = fault;
    for (const node of this.#nodes) this.#start(node);
    const [first, ...others] = this.#nodes;
    first.isPrimary = true;
    first.machine.begin('0123456789abcdef');
    for (let i = 0; !others.every(({ machine }) => machine.liveRecords[0]?.phase === 'on'); i++) {
      assert(i < 5000, 'the mode does not start');
      this.#work();
    }
  }

  run(steps: number): void {
    for (let i = 0; i < steps; i++) {
      if (this.#random.below(80) === 0) this.#disturb();
      else if (this.#random.below(8) === 0) this.#command();
      else this.#work();
      const promiser = this.#nodes.find(isBetweenPromiseAndRecord);
      if (promiser !== undefined && this.#random.below(100) === 0) this.#crash(promiser);
      if (i % 5 === 0) this.#checkMembers();
    }
  }

  /** Ends all faults. Returns false if no member has its data; otherwise a member has to serve again. */
  heal(): boolean {
    this.#cutOff.clear();
    this.#gone.clear();
    const { writes } = this.counts;
    for (let i = 0; this.counts.writes === writes; i++) {
      if (i === 20_000) return false;
      // A primary that is no member steps down.
      const primary = this.#data[Math.floor(i / 1500) % this.#data.length];
      if (i % 1500 === 0) for (const node of this.#data) this.#setRole(node, node === primary);
      if (i % 50 === 0) this.#command();
      this.#work();
    }
    return true;
  }

  /** Whether some node is a member of every record that a new leader could find. */
  get hasMember(): boolean {
    const records = this.#nodes.flatMap(({ machine }) => [...machine.registers.values()]);
    const newest = this.#newest;
    const possible = [newest, ...records.map(({ accepted }) => accepted)].filter(
      ({ term, version }) => term >= newest.term && version >= newest.version,
    );
    return this.#data.some((node) => possible.every((record) => isMember(record, node)));
  }

  // ---- the world -----------------------------------------------------------------------------------------------------

  get #newest(): ShardRecord {
    return this.#chosen.at(-1) as ShardRecord;
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)];
  }

  #work(): void {
    const dice = this.#random.below(100);
    if (dice < 55) for (let i = 0; i < 3; i++) this.#deliver();
    else if (dice < 72) for (const node of this.#nodes) this.#save(node);
    else if (dice < 93) this.#replicate(this.#pick(this.#data));
    else {
      this.#nowMs += 100;
      for (const node of this.#data) this.#step(node, { kind: 'tick' });
    }
  }

  #disturb(): void {
    const dice = this.#random.below(10);
    const node = this.#pick(this.#data);
    const some = () => this.#nodes.filter(() => this.#random.below(3) === 0);
    if (dice < 1) this.#setRole(node, true);
    else if (dice < 3) this.#failOver(node);
    else if (dice < 5)
      this.#setRole(
        node,
        this.#data.every((one) => one === node || !one.isPrimary),
      );
    else if (dice < 7) this.#cutOff = new Set(this.#cutOff.size > 0 ? [] : some());
    else if (dice < 8) this.#gone = new Set([...some(), ...some()].map(({ name }) => name));
    else if (dice < 9) this.#crash(this.#pick(this.#nodes));
    else node.source = null;
  }

  /** The leader is cut off, and does not learn that it is replaced. */
  #failOver(successor: Node): void {
    if (successor.name === this.#newest.leader) return;
    this.#cutOff = new Set(this.#data.filter(({ name }) => name === this.#newest.leader));
    for (const node of this.#data)
      if (!this.#cutOff.has(node)) this.#setRole(node, node === successor);
  }

  /** The last member is mostly spared: nothing happens any more without it. */
  #crash(node: Node): void {
    const newest = this.#newest;
    const isLast = this.#data.every((one) => one === node || !isMember(newest, one));
    if (!isLast || this.#random.below(8) === 0) this.#start(node);
  }

  /** A crash keeps any prefix of the data. */
  #start(node: Node): void {
    const others = (nodes: Node[]) => nodes.filter((one) => one !== node).map(({ name }) => name);
    const replicas = () => others(this.#data);
    const saved = node.disk.map((text) => parseRegister(text) ?? assert.fail(text));
    const forgetful = saved.map((one) => ({ ...one, promisedTerm: one.accepted.term }));
    node.machine = new Durability({
      saved: this.#fault === 'a promise not stored' ? forgetful : saved,
      options: OPTIONS,
      nowMs: this.#nowMs,
      facts: {
        self: () => ({ node: node.name, dataId: node.dataId }),
        slots: () => (this.#data.includes(node) ? SlotSet.ALL : SlotSet.EMPTY),
        isPrimary: () => node.isPrimary,
        mayLead: () => true,
        mayAcknowledge: () => true,
        isPrimaryFailing: () => false,
        offset: () =>
          this.#fault === 'a replica added before it has caught up' ? 0 : node.stream.length,
        markOffset: () => node.markOffset,
        isStreamHeld: () => false,
        replicas,
        shardNodes: replicas,
        isOfShard: (name) =>
          name === node.name ||
          [name, node.name].every((one) => this.#data.some((it) => it.name === one)),
        reachableNodes: () => others(this.#nodes).filter((name) => !this.#gone.has(name)),
        isGone: (name) => this.#gone.has(name),
      },
    });
    const [kept] = node.machine.registers.values();
    assert((kept?.promisedTerm ?? 0) >= node.promisedTerm, `${node.name} has broken a promise`);
    if (this.#fault !== 'no data id' || node.dataId === '') node.dataId = `${++this.#serial}`;
    node.stream = node.stream.slice(0, this.#random.below(node.stream.length + 1));
    Object.assign(node, { held: [], saving: null, isDirty: false, markOffset: 0, source: null });
    for (const other of this.#data) if (other.source === node) other.source = null;
    this.#settle(node, []);
  }

  #setRole(node: Node, isPrimary: boolean): void {
    if (node.isPrimary === isPrimary) return;
    Object.assign(node, { isPrimary, source: null, markOffset: 0 });
    for (const other of this.#data) if (other.source === node) other.source = null;
    this.#settle(node, []);
  }

  #isCut(a: Node, b: Node): boolean {
    return this.#cutOff.has(a) !== this.#cutOff.has(b);
  }

  #deliver(): void {
    const flying = this.#flying;
    if (flying.length === 0) return;
    const at = this.#random.below(flying.length);
    const fate = this.#random.below(30);
    const { from, to, input } = fate === 0 ? flying[at] : flying.splice(at, 1)[0];
    if (fate !== 1 && !this.#isCut(from, to)) this.#step(to, input());
  }

  #save(node: Node): void {
    if (this.#random.below(3) === 0) return;
    if (node.saving !== null) {
      node.disk = node.saving;
      node.saving = null;
      this.#step(node, { kind: 'saved' });
    } else if (node.isDirty) {
      node.isDirty = false;
      node.saving = [...node.machine.registers.values()].map(formatRegister);
      this.#step(node, { kind: 'saving' });
    }
  }

  #replicate(node: Node): void {
    if (node.isPrimary) return;
    const source = node.source ?? this.#connect(node);
    if (source === null || this.#isCut(node, source)) return;
    const { length } = node.stream;
    node.stream.push(...source.stream.slice(length, length + 1 + this.#random.below(8)));
    const member = { node: node.name, dataId: node.dataId };
    const [term, offset] = [node.machine.record?.term ?? 0, node.stream.length];
    this.#flying.push({
      from: node,
      to: source,
      input: () => ({ kind: 'ack', member, term, offset }),
    });
  }

  #connect(node: Node): Node | null {
    const source = this.#pick(this.#data);
    const { isLeading, record } = source.machine;
    if (!isLeading || this.#isCut(node, source)) return null;
    source.machine.noteTerm(node.machine.termMin);
    if ((record?.term ?? 0) < node.machine.termMin) return null;
    const isPrefix = node.stream.every((entry, i) => entry === source.stream[i]);
    if (!isPrefix || this.#random.below(8) === 0) {
      // The old data are gone before the new ones arrive.
      node.stream = [];
      const isKept = this.#fault === 'no data id' || this.#fault?.startsWith('data id kept');
      if (!isKept) node.dataId = `${++this.#serial}`;
      return null;
    }
    if (node.stream.length === 0) node.stream = source.stream.slice(0, -this.#random.below(8) - 1);
    node.source = source;
    return source;
  }

  // ---- clients -------------------------------------------------------------------------------------------------------

  #command(): void {
    const node = this.#pick(this.#data);
    if (!node.machine.holdsReplies || node.machine.isDown) return;
    // A write would hold up the later reads of a deposed leader.
    const isWrite = this.#random.below(node.name === this.#newest.leader ? 2 : 8) === 0;
    const entry = ++this.#serial;
    const isFresh = this.#hasAll(node);
    if (isWrite) node.stream.push(entry);
    const release = (): void => {
      assert(isFresh, `${node.name} has answered from stale data`);
      if (isWrite) this.#acknowledged.push(entry);
      this.counts[isWrite ? 'writes' : 'reads']++;
    };
    if (!isWrite && this.#fault === 'reads not held') release();
    const isUnmarked = !isWrite && this.#fault === 'reads without a mark';
    const writtenOffset = node.stream.findLastIndex((one) => one > 0) + 1;
    node.held.push({ offset: isUnmarked ? writtenOffset : node.stream.length + 1, release });
    this.#settle(node, isUnmarked ? [] : [{ kind: 'mark' }]);
  }

  #hasAll(node: Node): boolean {
    const entries = new Set(node.stream);
    return this.#acknowledged.every((entry) => entries.has(entry));
  }

  #safeOffset({ machine, name, acks }: Node): number {
    const { record, proposal, isLeading, safeOffset } = machine;
    if (!this.#fault?.startsWith('waiting') || !isLeading || record === null) return safeOffset;
    const { members } =
      this.#fault === 'waiting ends before the save' ? (proposal ?? record) : record;
    const replicas = members.filter(({ node }) => node !== name);
    const offsets = replicas.map(({ dataId }) => acks.get(`${record.term}/${dataId}`) ?? -1);
    const isShrinking = members.length < record.members.length;
    return this.#fault === 'waiting ends before the save' && !isShrinking
      ? safeOffset
      : Math.min(...offsets);
  }

  // ---- the machine ---------------------------------------------------------------------------------------------------

  #step(node: Node, input: DurabilityInput): void {
    const effects: DurabilityEffect[] = [];
    if (input.kind === 'ack') node.acks.set(`${input.term}/${input.member.dataId}`, input.offset);
    node.machine.step(this.#nowMs, input, effects);
    this.#settle(node, effects);
  }

  #settle(node: Node, effects: DurabilityEffect[]): void {
    const { machine } = node;
    machine.settle(this.#nowMs, effects);
    if (this.#fault === 'keepers changed at once' && machine.proposal !== null) {
      Object.assign(machine.proposal, { formerKeepers: [] });
    }
    for (const effect of effects) {
      if (effect.kind === 'persist') node.isDirty = true;
      else if (effect.kind === 'abandon') node.held = [];
      else if (effect.kind === 'mark') node.markOffset = node.stream.push(-++this.#serial);
      else if (effect.kind === 'chosen') this.#noteChosen(effect.record, effect.previous);
      else if (effect.kind === 'send') {
        if (effect.message.kind === 'answer') {
          const { promisedTerm } = effect.message;
          assert(promisedTerm >= node.promisedTerm, `${node.name} has broken a promise`);
          node.promisedTerm = promisedTerm;
        }
        // The format takes most of the time.
        const text = this.#random.below(20) === 0 ? formatMessage(effect.message) : null;
        const message = text === null ? effect.message : (parseMessage(text) ?? assert.fail(text));
        this.#flying.push({
          from: node,
          to: this.#nodes[NAMES.indexOf(effect.to)],
          input: () => ({ kind: 'message', from: node.name, message }),
        });
      }
    }
    const safeOffset = this.#safeOffset(node);
    for (const { offset, release } of node.held) if (offset <= safeOffset) release();
    node.held = node.held.filter(({ offset }) => offset > safeOffset);
  }

  // ---- the promise ---------------------------------------------------------------------------------------------------

  /** The chosen records form one line: each term has one leader, and starts where the earlier ones end. No quorum can miss a change. */
  #noteChosen(record: ShardRecord, previous: ShardRecord | null): void {
    for (const { term, version } of this.#chosen) {
      assert(previous !== null || term !== record.term, `term ${term} has two leaders`);
      const isAgreed = term < record.term ? version <= record.version : version >= record.version;
      assert(isAgreed || term === record.term, `the terms ${term} and ${record.term} disagree`);
    }
    const isUnaware = (name: string): boolean =>
      [...this.#nodes[NAMES.indexOf(name)].machine.savedRegisters.values()].every(({ accepted }) =>
        isNewer(record, accepted),
      );
    assert(previous === null || !hasQuorum(previous, isUnaware), 'the keepers disagree');
    this.#chosen.push(record);
    this.#chosen.sort((a, b) => a.term - b.term || a.version - b.version);
    this.counts[previous === null ? 'leaders' : 'changes']++;
    if (record.formerKeepers.length > 0) this.counts.keeperChanges++;
  }

  #checkMembers(): void {
    const newest = this.#newest;
    for (const node of this.#data) {
      assert(
        !isMember(newest, node) || this.#hasAll(node),
        `the member ${node.name} lacks a write`,
      );
    }
  }
}

function isBetweenPromiseAndRecord({ machine }: Node): boolean {
  const [saved] = machine.savedRegisters.values();
  return saved !== undefined && saved.promisedTerm > saved.accepted.term;
}

function isMember({ members }: ShardRecord, { name, dataId }: Node): boolean {
  return members.some((member) => member.node === name && member.dataId === dataId);
}
