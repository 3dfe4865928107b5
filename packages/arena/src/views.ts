// Hot path: views through which bytes are read as words; bench in keyspace/bench/keyspace.bench.ts.
//
// To create a view takes as long as a small command. Keys and values come from few buffers: the input of the connections, and the arguments
// of scripts. So the views of the latest buffers are kept.

const NO_BYTES: Uint8Array = new Uint8Array(0);
const NO_VIEW: DataView = new DataView(NO_BYTES.buffer);

class KeptView {
  bytes: Uint8Array = NO_BYTES;
  view: DataView = NO_VIEW;
  /** The value of {@link misses} when the view was used last. */
  usedAt = 0;
}

const FIRST = new KeptView();
const SECOND = new KeptView();
const THIRD = new KeptView();
/** Loading an RDB file takes turns between four buffers: its chunk, unpacked strings, and the key and the value of a collection. */
const FOURTH = new KeptView();
let misses = 0;

/** A view of the same memory, to read and write unaligned words. The buffer is not freed before others follow, or `forgetViews`. */
export function viewOf(bytes: Uint8Array): DataView {
  const kept = bytes === FIRST.bytes ? FIRST : bytes === SECOND.bytes ? SECOND : otherView(bytes);
  kept.usedAt = misses;
  return kept.view;
}

/** Replaces the least recently used view, unless the third or the fourth one fits. */
function otherView(bytes: Uint8Array): KeptView {
  if (bytes === THIRD.bytes) return THIRD;
  if (bytes === FOURTH.bytes) return FOURTH;
  let oldest = FIRST.usedAt <= SECOND.usedAt ? FIRST : SECOND;
  if (THIRD.usedAt < oldest.usedAt) oldest = THIRD;
  if (FOURTH.usedAt < oldest.usedAt) oldest = FOURTH;
  oldest.bytes = bytes;
  oldest.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  misses++;
  return oldest;
}

/** Drops the references to the buffers that {@link viewOf} was given, so that their memory can be freed. */
export function forgetViews(): void {
  for (const kept of [FIRST, SECOND, THIRD, FOURTH]) {
    kept.bytes = NO_BYTES;
    kept.view = NO_VIEW;
  }
}
