// The commands that restore one stream. A small stream is gathered and travels as one RESTORE, which keeps everything. A larger one
// becomes commands while it is read. These cannot set when a consumer was last seen, or create a pending entry whose message was deleted.

import {
  dumpPayload,
  type RdbGroupVisitor,
  type RdbPendingEntry,
  type RdbStreamConsumer,
  type RdbStreamEntry,
  type RdbStreamFacts,
  type RdbStreamGroup,
  type RdbStreamId,
  type RdbTime,
  RELEASED_CONSUMER,
} from '@slotmesh/rdb';
import { type CommandArgument, latin1 } from '@slotmesh/resp';
import type { Command } from '@slotmesh/slot-migration/internal';

const GATHERED_BYTES_MAX = 8 * 1024 * 1024;
/** Fields, values, groups, consumers and pending entries. Each is an object of some hundred bytes on the JavaScript heap. */
const GATHERED_ITEMS_MAX = 200_000;
const CLAIMED_IDS_MAX = 500;
const NO_NAME: Uint8Array = new Uint8Array(0);

interface GatheredGroup extends RdbStreamGroup {
  readonly consumers: RdbStreamConsumer[];
  readonly pending: RdbPendingEntry[];
}

interface Gathered {
  readonly entries: RdbStreamEntry[];
  facts: RdbStreamFacts | null;
  readonly groups: GatheredGroup[];
  bytes: number;
  items: number;
}

export class RestoredStream implements RdbGroupVisitor {
  readonly #key: Uint8Array;
  readonly #emit: (command: Command) => void;
  /** Null once the stream is too large. */
  #gathered: Gathered | null = { entries: [], facts: null, groups: [], bytes: 0, items: 0 };
  #hasEntries = false;
  /** The names of the current group and consumer. */
  #group = NO_NAME;
  #consumer = NO_NAME;
  /** The place of the current consumer in its gathered group. */
  #consumerIndex = 0;
  /** Pending entries of the current consumer that were delivered together. They are one XCLAIM. */
  #claim: { readonly ids: string[]; readonly atMs: RdbTime; readonly count: bigint } | null = null;

  /** The key must not exist. */
  constructor(key: Uint8Array, emit: (command: Command) => void) {
    this.#key = key;
    this.#emit = emit;
  }

  entry(id: RdbStreamId, fields: readonly Uint8Array[]): void {
    const copies = fields.map((field) => new Uint8Array(field));
    this.#hasEntries = true;
    if (this.#gathered === null) this.#emit(['XADD', this.#key, idText(id), ...copies]);
    else this.#gathered.entries.push({ id, fields: copies });
    for (const { length } of copies) this.#count(length + 1);
  }

  facts(facts: RdbStreamFacts): void {
    if (this.#gathered !== null) {
      this.#gathered.facts = facts;
      return;
    }
    const { lastId, history } = facts;
    // XSETID needs a stream. Only a group creates one without an entry.
    if (!this.#hasEntries) {
      this.#emit(['XGROUP', 'CREATE', this.#key, 'temporary', '0', 'MKSTREAM']);
      this.#emit(['XGROUP', 'DESTROY', this.#key, 'temporary']);
    }
    const counts = history
      ? ['ENTRIESADDED', String(history.entriesAdded), 'MAXDELETEDID', idText(history.maxDeletedId)]
      : [];
    this.#emit(['XSETID', this.#key, idText(lastId), ...counts]);
  }

  group(name: Uint8Array, lastId: RdbStreamId, entriesRead: bigint | null): boolean {
    this.#endClaim();
    this.#group = new Uint8Array(name);
    if (this.#gathered === null) {
      const read = ['ENTRIESREAD', String(entriesRead ?? -1)];
      this.#emit(['XGROUP', 'CREATE', this.#key, this.#group, idText(lastId), ...read]);
    } else {
      const group = { name: this.#group, lastId, entriesRead, consumers: [], pending: [] };
      this.#gathered.groups.push(group);
    }
    this.#count(name.length);
    return true;
  }

  consumer(name: Uint8Array, seenAtMs: RdbTime, activeAtMs: RdbTime | null): boolean {
    this.#endClaim();
    this.#consumer = new Uint8Array(name);
    const consumers = this.#gathered?.groups.at(-1)?.consumers;
    if (consumers === undefined) {
      this.#emit(['XGROUP', 'CREATECONSUMER', this.#key, this.#group, this.#consumer]);
    } else {
      const known = isReleased(name) ? consumers.findIndex((one) => isReleased(one.name)) : -1;
      this.#consumerIndex = known >= 0 ? known : consumers.length;
      if (known < 0) consumers.push({ name: this.#consumer, seenAtMs, activeAtMs });
    }
    this.#count(name.length);
    return true;
  }

  pending(id: RdbStreamId, deliveredAtMs: RdbTime, count: bigint, index: number): void {
    const group = this.#gathered?.groups.at(-1);
    if (group !== undefined) {
      const counts = { deliveryCount: Number(count), exactDeliveryCount: count };
      group.pending[index] = { id, deliveredAtMs, ...counts, consumer: this.#consumerIndex };
      this.#count(0);
      return;
    }
    const claim = this.#claim;
    const isAlike = claim?.atMs === deliveredAtMs && claim.count === count;
    if (!isAlike || claim.ids.length === CLAIMED_IDS_MAX) this.#endClaim();
    this.#claim ??= { ids: [], atMs: deliveredAtMs, count };
    this.#claim.ids.push(idText(id));
  }

  /** The stream is complete. `version` is that of RDB for the payload of RESTORE. */
  end(version: number): void {
    this.#endClaim();
    if (this.#gathered?.facts == null) return;
    const { facts, entries, groups } = this.#gathered;
    const payload = dumpPayload({ ...facts, type: 'stream', entries, groups }, { version });
    this.#emit(['RESTORE', this.#key, '0', payload, 'REPLACE']);
  }

  #endClaim(): void {
    if (this.#claim === null) return;
    const { ids, atMs, count } = this.#claim;
    this.#claim = null;
    const head: CommandArgument[] = ['XCLAIM', this.#key, this.#group, this.#consumer, '0'];
    const delivery = ['TIME', String(atMs), 'RETRYCOUNT', String(count), 'FORCE', 'JUSTID'];
    this.#emit([...head, ...ids, ...delivery]);
  }

  /** Counts a gathered item. When there are too many, all become commands. */
  #count(bytes: number): void {
    const gathered = this.#gathered;
    if (gathered === null) return;
    gathered.bytes += bytes;
    if (++gathered.items <= GATHERED_ITEMS_MAX && gathered.bytes <= GATHERED_BYTES_MAX) return;
    this.#gathered = null;
    const current = this.#consumer;
    for (const { id, fields } of gathered.entries) {
      this.#emit(['XADD', this.#key, idText(id), ...fields]);
    }
    if (gathered.facts !== null) this.facts(gathered.facts);
    for (const group of gathered.groups) this.#emitGroup(group);
    this.#consumer = current;
  }

  #emitGroup({ name, lastId, entriesRead, consumers, pending }: GatheredGroup): void {
    this.group(name, lastId, entriesRead);
    for (const one of consumers) this.consumer(one.name, one.seenAtMs, one.activeAtMs);
    // The entries of consumers that were not read yet are holes, which `forEach` skips.
    pending.forEach(({ id, deliveredAtMs, exactDeliveryCount, consumer }, index) => {
      if (consumers[consumer].name !== this.#consumer) this.#endClaim();
      this.#consumer = consumers[consumer].name;
      this.pending(id, deliveredAtMs, exactDeliveryCount as bigint, index);
    });
    this.#endClaim();
  }
}

function isReleased(name: Uint8Array): boolean {
  return name.length === RELEASED_CONSUMER.length && latin1(name) === RELEASED_CONSUMER;
}

function idText({ ms, sequence }: RdbStreamId): string {
  return `${ms}-${sequence}`;
}
