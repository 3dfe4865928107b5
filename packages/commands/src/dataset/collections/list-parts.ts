// Lists in an RDB file: nodes, each with a listpack. They are divided as Redis would divide a list to which the elements were appended one by
// one, so that payloads of DUMP are equal. An element that is written in slices is a plain node, without a listpack around it.

import { writeBytes } from '@slotmesh/arena';
import {
  type CollectionLimits,
  type Collections,
  List,
  type ValueCell,
} from '@slotmesh/collections';
import { RdbListNode } from '@slotmesh/rdb';
import { SLICE_ELEMENTS, type Slicer } from './slices.ts';

/** `list-max-listpack-size` -1 to -5. */
const NODE_BYTES: readonly number[] = [4096, 8192, 16_384, 32_768, 65_536];
/** The limit of nodes whose elements are counted. */
const COUNTED_NODE_BYTES = 8192;
/** What Redis expects an element to need beside its text. */
const OVERHEAD_BYTES = 8;
const HEADER_BYTES = 6;
/** Header and end mark. */
const EMPTY_BYTES = 7;
const END = 0xff;
const COUNT_MAX = 0xffff;
const FIRST_BYTES = 8192;

/** The size of the node that is being filled. */
class NodeSize {
  bytes = EMPTY_BYTES;
  count = 0;
  readonly #bytesMax: number;
  readonly #countMax: number;

  constructor({ listMaxListpackSize: size }: CollectionLimits) {
    const isCounted = size >= 0;
    this.#bytesMax = isCounted ? COUNTED_NODE_BYTES : NODE_BYTES[Math.min(-1 - size, 4)];
    this.#countMax = isCounted ? Math.max(1, size) : Number.POSITIVE_INFINITY;
  }

  /** Adds an element. Returns false if it begins another node. */
  add(textLength: number, encodedLength: number): boolean {
    const isFull =
      this.count > 0 &&
      (this.bytes + textLength + OVERHEAD_BYTES > this.#bytesMax || this.count >= this.#countMax);
    this.bytes = (isFull ? EMPTY_BYTES : this.bytes) + encodedLength;
    this.count = isFull ? 1 : this.count + 1;
    return !isFull;
  }
}

export class ListParts {
  readonly #list: List;
  readonly #limits: CollectionLimits;
  /** The listpack that is being filled: the first {@link #length} bytes. */
  #node: Uint8Array = new Uint8Array(FIRST_BYTES);
  #length = HEADER_BYTES;
  #count = 0;

  constructor({ blocks, limits }: Collections) {
    this.#list = new List(blocks, limits);
    this.#limits = limits;
  }

  *write(cell: ValueCell, out: Slicer): Generator<void> {
    const list = this.#list;
    list.open(cell);
    const { length } = list;
    // The number of nodes comes first.
    let nodes = 1;
    const [counted, size] = [new NodeSize(this.#limits), new NodeSize(this.#limits)];
    for (let from = 0; from < length; from += SLICE_ELEMENTS) {
      list.seek(from);
      for (let i = 0; i < SLICE_ELEMENTS && list.next(); i++) if (!this.#add(counted)) nodes++;
      yield;
    }
    out.encoder.length(nodes);
    for (let done = 0; done < length; yield) {
      list.seek(done);
      do {
        list.next();
        if (!this.#add(size)) this.#endNode(out);
        if (out.isLong(size.bytes)) {
          const { bytes, start, end } = list.element;
          out.encoder.length(RdbListNode.plain);
          yield* out.string(bytes, start, end) ?? [];
        } else this.#copyElement();
      } while (++done < length && !out.endsSlice());
    }
    this.#endNode(out);
  }

  #add(size: NodeSize): boolean {
    const { element, encodedStart, encodedEnd } = this.#list;
    return size.add(element.end - element.start, encodedEnd - encodedStart);
  }

  #copyElement(): void {
    const { encodedBytes, encodedStart, encodedEnd } = this.#list;
    const end = this.#length + encodedEnd - encodedStart;
    if (end >= this.#node.length) {
      const larger = new Uint8Array(2 * end);
      larger.set(this.#node.subarray(0, this.#length));
      this.#node = larger;
    }
    writeBytes(this.#node, this.#length, encodedBytes, encodedStart, encodedEnd);
    this.#length = end;
    this.#count++;
  }

  #endNode(out: Slicer): void {
    const count = this.#count;
    if (count === 0) return;
    const node = this.#node;
    const length = this.#length + 1;
    node[length - 1] = END;
    for (let i = 0; i < 4; i++) node[i] = length >>> (8 * i);
    node[4] = Math.min(count, COUNT_MAX);
    node[5] = Math.min(count, COUNT_MAX) >> 8;
    out.encoder.length(RdbListNode.packed);
    out.string(node, 0, length);
    this.#count = 0;
    this.#length = HEADER_BYTES;
    if (node.length > 2 * COUNTED_NODE_BYTES) this.#node = new Uint8Array(FIRST_BYTES);
  }
}
