// One slot in the model, with every state that it has had.
//
// As long as nothing may have lost writes, the model never looks at a node. After such a fault the slot is "disturbed": before each
// command all keys of the executing node must be as its shard had them at the node's replication offset, and the model goes back to that
// state. So replies are checked also while a replaced primary and its successor both answer, or while two shards each have some of the keys.

import type { ExemptionName, Tally } from '../history/exemptions.ts';
import { owns } from '../tables.ts';
import type { SlotKeys } from '../workload/slot-keys.ts';
import type { Position, SimNode } from '../world/contract.ts';
import { databaseOf } from '../world/keys.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { type KeyPlace, type KeyState, liveValue, stateOf } from './key-state.ts';
import { ARCHIVE, type PlainServer } from './plain-server.ts';
import type { Fail } from './rules.ts';

/** The value of a key in the archive of the model. */
interface Copy {
  readonly name: string;
  readonly atMs: number;
}

/** The slot after a command, a script or a transaction. Keys that were never written are not in it. */
type Version = ReadonlyMap<string, Copy>;

/** What one primary had of the slot after a change. */
interface Holding {
  readonly copies: Version;
  /** Keys that it has sent with MIGRATE, and deletes when the answer arrives. */
  readonly leaving: readonly string[];
  /** In its replication stream: no node has the change before `from`, and every node has it at `position`. Null = not known. */
  readonly from: Position | null;
  position: Position | null;
}

type States = ReadonlyMap<string, KeyState>;

export interface SlotModelParts {
  readonly keys: SlotKeys;
  readonly model: PlainServer;
  readonly fail: Fail;
  /** Keys of all slots that may be at two nodes, because a MIGRATE has failed. */
  readonly doubledKeys: Set<string>;
  readonly tally: Tally;
  /** Whether the data of a node contain everything up to a position. */
  hasReached(node: SimNode, position: Position): boolean;
}

const NEVER_WRITTEN: Copy = { name: 'nothing', atMs: 0 };

export class SlotModel {
  readonly keys: SlotKeys;
  /** Why writes may be lost now; null = none may. */
  disturbance: ExemptionName | null = null;
  /** How often the model was changed by anything but a command of a client. */
  corrections = 0;
  /** How often it went back to an earlier state. */
  rollbacks = 0;
  /** How often the node had neither a known replication offset nor a known state then, so that any earlier state of the whole slot was accepted. */
  unplacedRollbacks = 0;
  readonly #parts: SlotModelParts;
  readonly #versions: Version[] = [new Map()];
  readonly #holdings: Holding[] = [{ copies: new Map(), leaving: [], from: null, position: null }];
  readonly #leaving = new Map<SimNode, readonly string[]>();
  /** The last change of each node, until it is in the replication stream. */
  readonly #unplaced = new Map<SimNode, Holding>();
  /** What a node has started with, has copied or has written last. It counts where no offset is known. */
  readonly #own = new Map<SimNode, Holding>();

  constructor(parts: SlotModelParts) {
    this.#parts = parts;
    this.keys = parts.keys;
  }

  /** A command, a script or a transaction has changed these keys in the model. */
  record(changed: readonly string[], nowMs: number): void {
    const copies = new Map(this.#versions[this.version]);
    for (const key of changed) {
      const name = `${this.#versions.length}:${key}`;
      this.#parts.model.archive(key, name, nowMs);
      copies.set(key, { name, atMs: nowMs });
    }
    this.#versions.push(copies);
  }

  /** The keys of a primary have changed. `isOpen`: other keys of the slot may be at another node. */
  changedAt(node: SimulatedNode, isOpen: boolean, nowMs: number): void {
    const copies = new Map(this.#versions[this.version]);
    for (const [key, state] of isOpen ? this.#statesAt(node, nowMs) : []) {
      const copy = state.value === '' ? NEVER_WRITTEN : this.#copyLike(key, state, nowMs);
      if (copy !== undefined) copies.set(key, copy);
    }
    const sent = isOpen ? (this.#leaving.get(node) ?? []) : [];
    const leaving = sent.filter((key) => copies.get(key) !== NEVER_WRITTEN);
    const holding = { copies, leaving, from: node.position, position: null };
    this.#leaving.set(node, leaving);
    this.#holdings.push(holding);
    this.#own.set(node, holding);
    if (node.replication.savedHistory() !== null) this.#unplaced.set(node, holding);
  }

  /** A primary is about to send these keys with MIGRATE. */
  migrating(node: SimulatedNode, keys: readonly string[], nowMs: number): void {
    this.prepare(node, [], true, nowMs);
    this.#leaving.set(node, [...(this.#leaving.get(node) ?? []), ...keys]);
    this.changedAt(node, true, nowMs);
  }

  /** The writes of a node are in its replication stream now. */
  wrote(node: SimNode, position: Position): void {
    const holding = this.#unplaced.get(node);
    if (holding?.from?.id === position.id) holding.position = position;
    this.#unplaced.delete(node);
  }

  /** A node takes the slot from another shard, which deletes its keys. */
  taken(node: SimulatedNode, nowMs: number): void {
    for (const one of this.#holdings)
      if (!this.#hasReached(node, one.position)) one.position = null;
    for (const other of this.#unplaced.keys()) if (other !== node) this.#unplaced.delete(other);
    const states = this.#statesAt(node, nowMs);
    const same = this.#holdings.findLast((one) => this.#isLike(one, states, nowMs));
    const position = node.replication.savedHistory() && node.position;
    const isKnown = [...this.#own].some(([holder, own]) => {
      const isSource = holder === node ? own.from !== null : owns(holder, this.keys.slot);
      return isSource && this.#isLike(own, states, nowMs);
    });
    this.#own.clear();
    if (same === undefined) return;
    const holding = { ...same, from: node.position, position };
    this.#holdings.push(holding);
    if (isKnown) this.#own.set(node, holding);
  }

  /** A node has started from files with this text. If they name no key of the slot, it must have none. */
  started(node: SimNode, files: string): void {
    if (!this.keys.all.some((key) => files.includes(key))) this.#own.set(node, this.#holdings[0]);
  }

  /** A replica has all that its primary wrote before their replication history began. */
  synchronized(node: SimNode): void {
    const { source, position } = node;
    this.forget(node);
    if (source?.position.id !== position.id || this.#unplaced.has(source)) return;
    const own = this.#own.get(source);
    if (own?.position === null) this.#own.set(node, own);
  }

  /** A node stops, or drops its data. */
  forget(node: SimNode): void {
    this.#unplaced.delete(node);
    this.#own.delete(node);
  }

  /** Whether the data of a node may differ from the model. */
  get isExempt(): boolean {
    const { doubledKeys } = this.#parts;
    return this.disturbance !== null || this.keys.all.some((key) => doubledKeys.has(key));
  }

  /** One node has all keys, and the model agrees with it. */
  endExemptions(): void {
    this.disturbance = null;
    for (const key of this.keys.all) this.#parts.doubledKeys.delete(key);
  }

  /** A node is about to execute a command with these keys. */
  prepare(node: SimulatedNode, used: readonly string[], isOpen: boolean, nowMs: number): void {
    if (this.isExempt) this.#follow(node, isOpen ? used : this.keys.all, nowMs);
    for (const key of used) this.#adoptEmptyHash(this.#placeOf(node, key), key, nowMs);
  }

  /** The number of the present state, for {@link returnTo}. */
  get version(): number {
    return this.#versions.length - 1;
  }

  /** A slow script ends that began in this version. If its node was replaced meanwhile, it has not seen the writes of the successor. */
  returnTo(version: number, used: readonly string[], isOpen: boolean, nowMs: number): void {
    if (this.disturbance === null) return;
    const then = this.#versions[version];
    const now = this.#versions[this.version];
    const changed = (isOpen ? used : this.keys.all).filter((key) => then.get(key) !== now.get(key));
    if (changed.length === 0) return;
    for (const key of changed) this.#restore(key, then.get(key), nowMs);
    this.record(changed, nowMs);
    this.corrections++;
  }

  #restore(key: string, copy: Copy | undefined, nowMs: number): void {
    const { name, atMs } = copy ?? NEVER_WRITTEN;
    this.#parts.model.restore(key, name, atMs || nowMs);
  }

  /** As in Redis, a hash whose fields have all expired exists until the server deletes it, at a moment of its own choice. */
  #adoptEmptyHash(place: KeyPlace, key: string, nowMs: number): void {
    const { model } = this.#parts;
    const type = model.typeOf(key);
    if (type !== 'hash' && type !== 'none') return;
    const isThere = liveValue(stateOf(place, key, 0), nowMs) !== '';
    if (isThere === (type === 'hash')) return;
    if (model.stateOf(0, key, nowMs).value !== '' || stateOf(place, key, nowMs).value !== '')
      return;
    if (isThere) model.call(['HSETEX', key, 'PX', '1', 'FIELDS', '1', 'a', 'a'], nowMs - 2);
    else model.call(['DEL', key], nowMs);
    this.corrections++;
  }

  #placeOf({ server: { keyspace } }: SimulatedNode, key: string): KeyPlace {
    return { keyspace, database: databaseOf(key), slot: this.keys.slot };
  }

  #statesAt(node: SimulatedNode, nowMs: number): States {
    return new Map(
      this.keys.all.map((key) => [key, stateOf(this.#placeOf(node, key), key, nowMs)]),
    );
  }

  #archived(version: Version, key: string, nowMs: number): KeyState {
    return this.#parts.model.stateOf(ARCHIVE, (version.get(key) ?? NEVER_WRITTEN).name, nowMs);
  }

  #copyLike(key: string, state: KeyState, nowMs: number): Copy | undefined {
    const isSame = (one: Version): boolean =>
      matches(state, this.#archived(one, key, nowMs), nowMs);
    return this.#versions.findLast(isSame)?.get(key);
  }

  #isLike({ copies, leaving }: Holding, states: States, nowMs: number): boolean {
    return [...states].every(([key, state]) => {
      const hasLeft = state.value === '' && leaving.includes(key);
      return hasLeft || matches(state, this.#archived(copies, key, nowMs), nowMs);
    });
  }

  #hasReached(node: SimNode, position: Position | null): boolean {
    return position !== null && this.#parts.hasReached(node, position);
  }

  /** Checks all keys of a node, and sets these keys of the model to what the node has. */
  #follow(node: SimulatedNode, keys: readonly string[], nowMs: number): void {
    const { model, fail, doubledKeys, tally } = this.#parts;
    const exemption = this.disturbance ?? 'doubled-key';
    const states = this.#statesAt(node, nowMs);
    const reached = this.#holdings.findLastIndex(({ position }) =>
      this.#hasReached(node, position),
    );
    const own = this.#own.get(node);
    const last = reached < 0 && own ? this.#holdings.indexOf(own) : reached;
    const possible = this.#holdings.filter(({ from }, i) => {
      return last < 0 || i === last || (i > last && this.#hasReached(node, from));
    });
    if (possible.findLast((one) => this.#isLike(one, states, nowMs)) === undefined) {
      const { copies } = possible[possible.length - 1];
      const differences = [...states].flatMap(([key, state]) => {
        const had = this.#archived(copies, key, nowMs);
        return matches(state, had, nowMs) ? [] : `${key} is ${textOf(state)}, not ${textOf(had)}`;
      });
      const what = last < 0 ? 'in a state that it never had' : 'not as it was at this offset';
      fail('C1', `slot ${this.keys.slot} (${exemption}) is ${what}: ${differences}`, node.index);
      return;
    }
    const lost = keys.filter((key) => {
      if (this.disturbance === null && !doubledKeys.has(key)) return false;
      return !matches(states.get(key) as KeyState, model.stateOf(0, key, nowMs), nowMs);
    });
    if (lost.length === 0) return;
    for (const key of lost) {
      this.#restore(key, this.#copyLike(key, states.get(key) as KeyState, nowMs), nowMs);
    }
    this.record(lost, nowMs);
    this.corrections++;
    this.rollbacks++;
    if (last < 0) this.unplacedRollbacks++;
    tally.excuse('C1', exemption);
  }
}

function matches(actual: KeyState, modelled: KeyState, nowMs: number): boolean {
  if (liveValue(actual, nowMs) === '') return liveValue(modelled, nowMs) === '';
  return actual.value === modelled.value && actual.expireAtMs === modelled.expireAtMs;
}

function textOf({ value, expireAtMs }: KeyState): string {
  return `<${value}> until ${expireAtMs}`;
}
