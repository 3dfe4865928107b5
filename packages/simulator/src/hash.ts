// Hot path: the running hash of a run, over times, nodes, and what they hear and say. Two runs with the same hash are the same run.
// Equal values have equal hashes, whatever the order of their fields. Node ids occur in nearly every message, so their hashes are cached.

import type { BusHeader, BusMessage, GossipEntry } from '@slotmesh/cluster-bus';
import type { ClusterInput } from '@slotmesh/cluster-core';
import { SlotSet } from '@slotmesh/crc16-slots';
import { getOrAdd } from './collections.ts';

/** Adds a word to a hash. */
export function combine(hash: number, word: number): number {
  const mixed = Math.imul(hash ^ word, 0x9e3779b1);
  return mixed ^ (mixed >>> 15);
}

const scratch = new DataView(new ArrayBuffer(8));

export function combineNumber(hash: number, value: number): number {
  const word = value | 0;
  if (word === value) return combine(hash, word);
  scratch.setFloat64(0, value);
  return combine(combine(hash, scratch.getInt32(0)), scratch.getInt32(4));
}

/** Hashes of texts; a run has a few thousand. */
const texts = new Map<string, number>();
const TEXTS_MAX = 100_000;

/** The hash of a text that occurs often, such as an id, a host or the name of a field. */
export function hashText(text: string): number {
  let hash = texts.get(text);
  if (hash === undefined) {
    if (texts.size >= TEXTS_MAX) texts.clear();
    hash = hashFreshText(text);
    texts.set(text, hash);
  }
  return hash;
}

/** As {@link hashText}, without caching. */
export function hashFreshText(text: string): number {
  let hash = combine(0x517cc1b7, text.length);
  for (let i = 0; i < text.length; i++) hash = combine(hash, text.charCodeAt(i));
  return hash;
}

/** Slot sets are immutable, and consecutive headers usually share theirs. */
const slotSets = new WeakMap<SlotSet, number>();

function hashSlots(slots: SlotSet): number {
  return slotSets.get(slots) ?? getOrAdd(slotSets, slots, () => hashBytes(slots.bitmap));
}

function hashBytes(bytes: Uint8Array): number {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let hash = bytes.length;
  let i = 0;
  for (; i + 4 <= bytes.length; i += 4) hash = combine(hash, words.getInt32(i));
  for (; i < bytes.length; i++) hash = combine(hash, bytes[i]);
  return hash;
}

/** The hash of a message. Nearly all messages are PINGs and PONGs, so these have a fast path. */
export function hashMessage(message: BusMessage): number {
  if (message.kind !== 'ping' && message.kind !== 'pong') return hashValue(message);
  const { header, gossip, extensions } = message;
  let hash = combine(hashHeader(header), message.kind === 'ping' ? 1 : 2);
  hash = combine(hash, gossip.length);
  for (let i = 0; i < gossip.length; i++) hash = combine(hash, hashEntry(gossip[i]));
  for (let i = 0; i < extensions.length; i++) hash = combine(hash, hashValue(extensions[i]));
  return hash;
}

function hashHeader(header: BusHeader): number {
  let hash = hashText(header.sender);
  hash = combineNumber(hash, header.currentEpoch);
  hash = combineNumber(hash, header.configEpoch);
  hash = combineNumber(hash, header.offset);
  hash = combine(hash, hashSlots(header.slots));
  hash = combine(hash, header.replicaOf === null ? 0 : hashText(header.replicaOf));
  hash = combine(hash, hashText(header.host));
  hash = combine(hash, header.port);
  hash = combine(hash, header.altPort);
  hash = combine(hash, header.busPort);
  hash = combine(hash, header.flags);
  hash = combine(hash, header.messageFlags);
  return combine(hash, header.clusterState === 'ok' ? 1 : 0);
}

function hashEntry(entry: GossipEntry): number {
  let hash = hashText(entry.node);
  hash = combineNumber(hash, entry.pingSentS);
  hash = combineNumber(hash, entry.pongReceivedS);
  hash = combine(hash, hashText(entry.host));
  hash = combine(hash, entry.port);
  hash = combine(hash, entry.altPort);
  hash = combine(hash, entry.busPort);
  return combine(hash, entry.flags);
}

/** The hash of plain data of any shape. */
export function hashValue(value: unknown): number {
  switch (typeof value) {
    case 'number':
      return combineNumber(1, value);
    case 'string':
      return combine(2, hashText(value));
    case 'boolean':
      return value ? 3 : 4;
    case 'object':
      return value === null ? 5 : hashObject(value);
    default:
      return 6;
  }
}

type Fields = { readonly [name: string]: unknown };

function hashObject(value: object): number {
  if (value instanceof SlotSet) return combine(7, hashSlots(value));
  if (value instanceof Uint8Array) return combine(8, hashBytes(value));
  if (Array.isArray(value)) {
    let hash = combine(9, value.length);
    for (const item of value) hash = combine(hash, hashValue(item));
    return hash;
  }
  // A sum does not depend on the order of the fields.
  let sum = 10;
  // `for in` is safe for plain data and does not allocate, as Object.entries does.
  for (const name in value) {
    sum = (sum + combine(hashText(name), hashValue((value as Fields)[name]))) | 0;
  }
  return sum;
}

export class RunHash {
  #a = 0x243f6a88;
  #b = 0x13198a2e;
  #message: BusMessage | null = null;
  #messageHash = 0;

  #take(word: number): void {
    this.#a = combine(this.#a, word);
    this.#b = combine(this.#b ^ (word >>> 7), word + this.#a);
  }

  /** Something happened to a node (-1: to none), told by one word. */
  event(atMs: number, node: number, word: number): void {
    // Node and time are hashed separately: node 1 at 5 ms must differ from node 2 at 6 ms.
    this.#take(combineNumber(combine(0, node), atMs));
    this.#take(word);
  }

  /** An event reaches the rules of a node. A message was hashed when it was sent. */
  input(atMs: number, node: number, input: ClusterInput): void {
    if (input.kind === 'message') this.event(atMs, node, input.link);
    else this.event(atMs, node, input.kind === 'tick' ? 1 : hashValue(input));
  }

  /** A node sends a message. Several links in a row may get the same one. */
  message(node: number, link: number, message: BusMessage): void {
    if (message !== this.#message) {
      this.#message = message;
      this.#messageHash = hashMessage(message);
    }
    this.#take(combine(combineNumber(this.#messageHash, link), node));
  }

  /** Plain data about a node. */
  value(node: number, value: unknown): void {
    this.#take(combine(hashValue(value), node));
  }

  text(text: string): void {
    this.#take(hashFreshText(text));
  }

  /** 16 hex digits. */
  digest(): string {
    const hex = (word: number): string => (word >>> 0).toString(16).padStart(8, '0');
    return hex(this.#a) + hex(this.#b);
  }
}
