// Hot path: the fields that the entries of a node have in common, as replies have them; bench in apps/node/bench/all-commands.
//
// An entry is answered as `*2 id *4 field value field value`. What stands between the values is the same for most entries of a stream. It is
// composed once, and then copied word by word.

import type { NodeReader } from '@slotmesh/collections';
import { ReplyWriter } from '@slotmesh/resp';

const FIRST_BYTES = 256;
const WORD_BYTES = 4;

export class FieldFrames {
  /** Frame i is `bytes[ends[i - 1], ends[i])`. It may be read up to the next multiple of four. */
  view: DataView = new DataView(new ArrayBuffer(FIRST_BYTES));
  ends: Int32Array = new Int32Array(0);

  /** The fields of the node, as its listpack has them. */
  #source: Uint8Array = new Uint8Array(0);
  /** 0: no node yet. */
  #openNumber = 0;

  /** Composes the frames for the node of an entry, unless they are there already. */
  use(entry: NodeReader): void {
    if (entry.openNumber === this.#openNumber) return;
    this.#openNumber = entry.openNumber;
    const { bytes, nodeFields, nodeFieldsEnd } = entry;
    const source = this.#source;
    let i = nodeFieldsEnd - nodeFields === source.length ? 0 : source.length + 1;
    while (i < source.length && bytes[nodeFields + i] === source[i]) i++;
    if (i !== source.length) this.#compose(entry);
  }

  #compose(entry: NodeReader): void {
    const { field, nodeFieldCount } = entry;
    this.#source = entry.bytes.slice(entry.nodeFields, entry.nodeFieldsEnd);
    this.ends = new Int32Array(nodeFieldCount);
    const frames = new ReplyWriter();
    frames.array(2 * nodeFieldCount);
    for (let i = 0, at = 0; i < nodeFieldCount; i++) {
      at = field.read(this.#source, at);
      frames.bulk(field.bytes, field.start, field.end);
      this.ends[i] = frames.length;
    }
    const padded = new Uint8Array(frames.length + WORD_BYTES);
    frames.read((bytes, start, end) => padded.set(bytes.subarray(start, end)));
    this.view = new DataView(padded.buffer);
  }
}
