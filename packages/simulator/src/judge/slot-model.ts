// One slot in the model, with every state that it has had.
//
// As long as nothing may have lost writes, the model never looks at a node. After such a fault the slot is "disturbed": before each
// command the data of the executing node are compared with the model. Where they differ they must equal an earlier state, and the model
// goes back to it. So replies are checked also while a replaced primary and its successor both answer.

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

/** The slot after a command, a script or a transaction. */
interface Version {
  /** Keys that were never written are not among them. */
  readonly copies: ReadonlyMap<string, Copy>;
  /** In the replication stream of the node that wrote it; null = not known. */
  position: Position | null;
}

export interface SlotModelParts {
  readonly keys: SlotKeys;
  readonly model: PlainServer;
  readonly fail: Fail;
  /** Keys of all slots that may be at two nodes, because a MIGRATE has failed. */
  readonly doubledKeys: ReadonlySet<string>;
  /** Whether the data of a node contain everything up to a position. */
  hasReached(node: SimNode, position: Position): boolean;
}

const NEVER_WRITTEN: Copy = { name: 'nothing', atMs: 0 };

export class SlotModel {
  readonly keys: SlotKeys;
  /** Why writes may be lost now; null = none may. */
  disturbance: string | null = null;
  /** Keys have moved one by one. A file or a replica may have any part of them, so each key may go back by itself. */
  isSplit = false;
  /** How often the model was changed by anything but a command of a client. */
  corrections = 0;
  /** How often it went back to an earlier state. */
  rollbacks = 0;
  readonly #parts: SlotModelParts;
  readonly #versions: Version[] = [{ copies: new Map(), position: null }];
  /** MIGRATE sends the time that a key has left, so the key expires later by the time that it was in flight. */
  readonly #lateMs = new Map<string, number>();
  #unplaced: { readonly node: SimNode; readonly version: Version } | null = null;

  constructor(parts: SlotModelParts) {
    this.#parts = parts;
    this.keys = parts.keys;
  }

  /** A command, a script or a transaction has changed these keys. `node` is about to send that to its replicas, unless it is null. */
  record(changed: readonly string[], nowMs: number, node: SimNode | null): void {
    const versions = this.#versions;
    const copies = new Map(versions[versions.length - 1].copies);
    for (const key of changed) {
      const name = `${versions.length}:${key}`;
      this.#parts.model.archive(key, name, nowMs);
      copies.set(key, { name, atMs: nowMs });
    }
    const version = { copies, position: null };
    versions.push(version);
    this.#unplaced = node && { node, version };
  }

  /** The writes of a node are in its replication stream now. */
  wrote(node: SimNode, position: Position): void {
    if (this.#unplaced?.node !== node) return;
    this.#unplaced.version.position = position;
    this.#unplaced = null;
  }

  /** Another shard takes the slot. What the streams of earlier owners have carried says nothing about its replicas. */
  taken(): void {
    for (const version of this.#versions) version.position = null;
    this.#unplaced = null;
  }

  stopped(node: SimNode): void {
    if (this.#unplaced?.node === node) this.#unplaced = null;
  }

  migrated(key: string, inFlightMs: number): void {
    // A key with less than a millisecond left gets one.
    this.#lateMs.set(key, (this.#lateMs.get(key) ?? 0) + inFlightMs + 1);
  }

  /** A node is about to execute a command with these keys. `isOpen`: other keys of the slot may be at another node. */
  prepare(node: SimulatedNode, used: readonly string[], isOpen: boolean, nowMs: number): void {
    const isDisturbed = this.disturbance !== null;
    const suspects = isDisturbed && !isOpen ? this.keys.all : used;
    const { keyspace } = node.server;
    const placeOf = (key: string) => ({
      keyspace,
      database: databaseOf(key),
      slot: this.keys.slot,
    });
    const states = new Map<string, KeyState>();
    for (const key of suspects) {
      if (isDisturbed || this.#parts.doubledKeys.has(key) || this.#lateMs.has(key)) {
        states.set(key, stateOf(placeOf(key), key, nowMs));
      }
    }
    const differing = [...states].filter(([key, state]) => {
      const mayDiffer = isDisturbed || this.#parts.doubledKeys.has(key);
      return mayDiffer && !this.#matches(key, state, this.#stateOf(0, key, nowMs), nowMs);
    });
    if (differing.length > 0) this.#rollBack(node, states, new Map(differing), nowMs);
    for (const [key, state] of states) this.#adoptExpiry(key, state, nowMs);
    for (const key of used) this.#adoptEmptyHash(placeOf(key), key, nowMs);
  }

  /** The number of the present state, for {@link returnTo}. */
  get version(): number {
    return this.#versions.length - 1;
  }

  /** A slow script ends that began in this version. If its node was replaced meanwhile, it has not seen the writes of the successor. */
  returnTo(version: number, used: readonly string[], isOpen: boolean, nowMs: number): void {
    if (this.disturbance === null) return;
    const then = this.#versions[version].copies;
    const now = this.#versions[this.version].copies;
    const changed = (isOpen ? used : this.keys.all).filter((key) => then.get(key) !== now.get(key));
    if (changed.length === 0) return;
    for (const key of changed) this.#restore(key, version, nowMs);
    this.record(changed, nowMs, null);
    this.corrections++;
  }

  #restore(key: string, version: number, nowMs: number): void {
    const { name, atMs } = this.#versions[version].copies.get(key) ?? NEVER_WRITTEN;
    this.#parts.model.restore(key, name, atMs || nowMs);
  }

  /** As in Redis, a hash whose fields have all expired exists until the server deletes it, at a moment of its own choice. */
  #adoptEmptyHash(place: KeyPlace, key: string, nowMs: number): void {
    const { model } = this.#parts;
    const type = model.typeOf(key);
    if (type !== 'hash' && type !== 'none') return;
    const isThere = liveValue(stateOf(place, key, 0), nowMs) !== '';
    if (isThere === (type === 'hash')) return;
    if (this.#stateOf(0, key, nowMs).value !== '' || stateOf(place, key, nowMs).value !== '')
      return;
    if (isThere) model.call(['HSETEX', key, 'PX', '1', 'FIELDS', '1', 'a', 'a'], nowMs - 2);
    else model.call(['DEL', key], nowMs);
    this.corrections++;
  }

  #stateOf(database: number, key: string, nowMs: number): KeyState {
    return stateOf({ keyspace: this.#parts.model.keyspace, database, slot: 0 }, key, nowMs);
  }

  #matches(key: string, actual: KeyState, modelled: KeyState, nowMs: number): boolean {
    if (liveValue(actual, nowMs) === '') return liveValue(modelled, nowMs) === '';
    const { value, expireAtMs } = modelled;
    const latestMs = expireAtMs + (this.#lateMs.get(key) ?? 0);
    return (
      actual.value === value && actual.expireAtMs >= expireAtMs && actual.expireAtMs <= latestMs
    );
  }

  #adoptExpiry(key: string, actual: KeyState, nowMs: number): void {
    if (!this.#lateMs.has(key) || liveValue(actual, nowMs) === '') return;
    const modelled = this.#stateOf(0, key, nowMs);
    if (actual.expireAtMs === modelled.expireAtMs) return;
    if (!this.#matches(key, actual, modelled, nowMs)) return;
    const beforeMs = Math.min(nowMs, modelled.expireAtMs) - 1;
    this.#parts.model.call(['PEXPIREAT', key, `${actual.expireAtMs}`], beforeMs);
    this.corrections++;
  }

  /** The number of the latest version in which all these keys were like this; -1 = there is none. */
  #latestLike(states: ReadonlyMap<string, KeyState>, nowMs: number): number {
    return this.#versions.findLastIndex(({ copies }) => {
      return [...states].every(([key, state]) => {
        const { name } = copies.get(key) ?? NEVER_WRITTEN;
        return this.#matches(key, state, this.#stateOf(ARCHIVE, name, nowMs), nowMs);
      });
    });
  }

  #rollBack(
    node: SimNode,
    states: ReadonlyMap<string, KeyState>,
    differing: ReadonlyMap<string, KeyState>,
    nowMs: number,
  ): void {
    const { fail, hasReached, doubledKeys } = this.#parts;
    const isWhole =
      this.disturbance !== null &&
      !this.isSplit &&
      !this.keys.all.some((key) => doubledKeys.has(key));
    const cause = `after ${this.disturbance ?? 'a failed MIGRATE'}, slot ${this.keys.slot}`;
    for (const [key, state] of differing) {
      const number = this.#latestLike(isWhole ? states : new Map([[key, state]]), nowMs);
      const found = `${key} is <${liveValue(state, nowMs)}> until ${state.expireAtMs}`;
      const before = `the model has <${liveValue(this.#stateOf(0, key, nowMs), nowMs)}>`;
      if (number < 0) {
        fail('C1', `${cause} is in a state that it never had: ${found}, ${before}`, node.index);
        return;
      }
      const isHeld = ({ position }: Version): boolean =>
        position !== null && hasReached(node, position);
      if (isWhole && this.#versions.slice(number + 1).some(isHeld)) {
        fail('C1', `${cause} lacks a write that the node had: ${found}, ${before}`, node.index);
      }
      this.#restore(key, number, nowMs);
    }
    for (const [key, state] of differing) this.#adoptExpiry(key, state, nowMs);
    this.record([...differing.keys()], nowMs, null);
    this.corrections++;
    this.rollbacks++;
  }
}
