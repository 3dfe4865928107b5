// Collects the consumer groups of a stream in arrays, for callers that want them as a whole.

import { TextMap, TextSet } from '@slotmesh/machine/internal';
import type {
  RdbPendingEntry,
  RdbStreamConsumer,
  RdbStreamGroup,
  RdbStreamId,
  RdbTime,
} from '../value.ts';
import type { RdbGroupVisitor } from '../visitor.ts';
import { textKey } from './find-duplicate.ts';

export class GroupCollector implements RdbGroupVisitor {
  readonly groups: RdbStreamGroup[] = [];
  readonly #names = new TextSet();
  /** Of the current group: its entries, its consumers, their indexes by name, and the index of the current one. */
  #pending: RdbPendingEntry[] = [];
  #consumers: RdbStreamConsumer[] = [];
  readonly #indexes = new TextMap<number>();
  #consumer = 0;

  group(name: Uint8Array, lastId: RdbStreamId, entriesRead: bigint | null): boolean {
    this.#pending = [];
    this.#consumers = [];
    this.#indexes.clear();
    const [pending, consumers] = [this.#pending, this.#consumers];
    this.groups.push({ name, lastId, entriesRead, pending, consumers });
    return this.#names.add(textKey(name)).size === this.groups.length;
  }

  consumer(name: Uint8Array, seenAtMs: RdbTime, activeAtMs: RdbTime | null): boolean {
    const key = textKey(name);
    const known = this.#indexes.get(key);
    this.#consumer = known ?? this.#consumers.push({ name, seenAtMs, activeAtMs }) - 1;
    this.#indexes.set(key, this.#consumer);
    return known === undefined;
  }

  pending(id: RdbStreamId, deliveredAtMs: RdbTime, count: bigint, index: number): void {
    const exact = count > Number.MAX_SAFE_INTEGER ? { exactDeliveryCount: count } : null;
    const consumer = this.#consumer;
    this.#pending[index] = { id, deliveredAtMs, deliveryCount: Number(count), ...exact, consumer };
  }
}
