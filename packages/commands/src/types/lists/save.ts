// Lists in an RDB file: nodes, each with a listpack. They are divided as Redis would divide a list to which the elements were appended one by
// one, so that payloads of DUMP are equal. An element that is written in slices is a plain node, without a listpack around it.

import { writeBytes } from '@slotmesh/arena';
import type {
  BufferCell,
  CollectionLimits,
  Collections,
  List,
  ValueCell,
} from '@slotmesh/collections';
import { RdbListNode } from '@slotmesh/rdb';
import { SLICE_ELEMENTS, type Slicer } from '../../data/registry/slices.ts';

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
/** The buffer of a node grows by this much. */
const GROWTH_BYTES = 512;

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

  /** Adds the current element. Returns false if it begins another node. */
  add({ element, encodedStart, encodedEnd }: List): boolean {
    const textLength = element.end - element.start;
    const isFull =
      this.count > 0 &&
      (this.bytes + textLength + OVERHEAD_BYTES > this.#bytesMax || this.count >= this.#countMax);
    this.bytes = (isFull ? EMPTY_BYTES : this.bytes) + encodedEnd - encodedStart;
    this.count = isFull ? 1 : this.count + 1;
    return !isFull;
  }
}

/** The listpack that is being filled. */
class Node {
  readonly #buffer: BufferCell;
  #length = HEADER_BYTES;
  #count = 0;

  constructor(buffer: BufferCell) {
    this.#buffer = buffer;
  }

  /** Adds the current element. */
  add({ encodedBytes, encodedStart, encodedEnd }: List): void {
    const end = this.#length + encodedEnd - encodedStart;
    if (end >= this.#buffer.end) this.#buffer.resize(end + GROWTH_BYTES);
    writeBytes(this.#buffer.bytes, this.#length, encodedBytes, encodedStart, encodedEnd);
    this.#length = end;
    this.#count++;
  }

  /** Writes the node, and begins the next one. */
  end(out: Slicer): void {
    const count = this.#count;
    if (count === 0) return;
    const { bytes } = this.#buffer;
    const length = this.#length + 1;
    bytes[length - 1] = END;
    for (let i = 0; i < 4; i++) bytes[i] = length >>> (8 * i);
    bytes[4] = Math.min(count, COUNT_MAX);
    bytes[5] = Math.min(count, COUNT_MAX) >> 8;
    out.encoder.length(RdbListNode.packed);
    out.string(bytes, 0, length);
    this.#count = 0;
    this.#length = HEADER_BYTES;
  }
}

export function* saveList(
  value: ValueCell,
  out: Slicer,
  collections: Collections,
): Generator<void> {
  const { list, limits, draft } = collections;
  list.open(value);
  const { length, element } = list;
  // The number of nodes comes first.
  let nodes = 1;
  const [counted, size, node] = [new NodeSize(limits), new NodeSize(limits), new Node(draft)];
  for (let from = 0; from < length; from += SLICE_ELEMENTS) {
    list.seek(from);
    for (let i = 0; i < SLICE_ELEMENTS && list.next(); i++) if (!counted.add(list)) nodes++;
    yield;
  }
  out.encoder.length(nodes);
  for (let done = 0; done < length; yield) {
    list.seek(done);
    do {
      list.next();
      if (!size.add(list)) node.end(out);
      if (out.isLong(size.bytes)) {
        out.encoder.length(RdbListNode.plain);
        yield* out.string(element.bytes, element.start, element.end) ?? [];
      } else node.add(list);
    } while (++done < length && !out.endsSlice());
  }
  node.end(out);
  draft.clear();
}
