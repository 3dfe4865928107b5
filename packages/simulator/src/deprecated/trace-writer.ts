// Writes the records of a run as a trace. Made for runs that are to be kept; a search runs without it.

import { encode } from '@msgpack/msgpack';
import { SlotSet } from '@slotmesh/crc16-slots';
import { assert } from '@slotmesh/machine';
import { getOrAdd } from '../collections.ts';
import { VERSION } from '../process/version.ts';
import { Item, TRACE_MAGIC, TRACE_VERSION } from './trace-format.ts';
import type { TraceRecord, TraceSink } from './trace-sink.ts';

/** @deprecated Use `RunRecorder`, whose recordings any MessagePack decoder reads. */
export interface TraceWriterParts {
  /** The run's options, plain data; given back by the reader as they are. */
  readonly options: unknown;
  /** Takes the bytes, in order; they are the taker's own. */
  readonly write: (bytes: Uint8Array) => void;
}

/** @deprecated Use `RunRecorder`, whose recordings any MessagePack decoder reads. */
export class TraceWriter implements TraceSink {
  readonly #write: (bytes: Uint8Array) => void;
  /** The numbers of sets of slots and of shapes, by their text. */
  readonly #slots = new Map<string, number>();
  readonly #shapes = new Map<string, number>();
  #records = 0;
  #isOver = false;

  constructor(parts: TraceWriterParts) {
    this.#write = parts.write;
    this.#put(TRACE_MAGIC);
    this.#put([TRACE_VERSION, parts.options, VERSION]);
  }

  record(record: TraceRecord): void {
    assert(!this.#isOver, 'a record after the end of the trace');
    this.#put([Item.record, this.#pack(record)]);
    this.#records++;
  }

  /** The run is over: `hash` is its hash. */
  end(hash: string): void {
    assert(!this.#isOver, 'a trace ends once');
    this.#isOver = true;
    this.#put([Item.end, this.#records, hash]);
  }

  /** Has nothing to do: each record is written at once. */
  flush(): void {}

  #pack(value: unknown): unknown {
    if (value instanceof SlotSet)
      return [-1 - this.#numberOf(this.#slots, [Item.slots, `${value}`])];
    if (Array.isArray(value)) return [0, ...value.map((item) => this.#pack(item))];
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) {
      assert(
        /string|number|boolean|object/.test(typeof value),
        `a trace cannot hold ${typeof value}`,
      );
      return value;
    }
    const fields = Object.entries(value).filter(([, field]) => field !== undefined);
    const shape = this.#numberOf(this.#shapes, [Item.shape, null, ...fields.map(([name]) => name)]);
    return [shape + 1, ...fields.map(([, field]) => this.#pack(field))];
  }

  /** Writes an item unless it was written before. Returns its number among its kind, from 0. */
  #numberOf(known: Map<string, number>, item: readonly unknown[]): number {
    return getOrAdd(known, item.join('\n'), () => {
      this.#put(item);
      return known.size;
    });
  }

  #put(value: unknown): void {
    this.#write(encode(value).slice());
  }
}
