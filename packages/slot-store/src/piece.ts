// The format of a piece: one line of JSON, `[index, isLast, [[slot, key, valueBytes, partBytes, isBuffer], ...]]`, then the parts' bytes.
// JSON keeps every string as it is, also one with an unpaired surrogate. `isBuffer` is 0 or 1; releases up to 0.5.0 omit and ignore it.

import { allocateLike } from './buffer-class.ts';
import { StoreError } from './slot-store.ts';

/** A value, or a part of one that continues in the next piece. */
export interface Part {
  readonly slot: number;
  readonly key: string;
  /** The length of the whole value. */
  readonly valueBytes: number;
  readonly bytes: Uint8Array;
  readonly isBuffer: boolean;
}

export interface Piece {
  readonly index: number;
  readonly isLast: boolean;
  readonly parts: readonly Part[];
}

type Row = [slot: number, key: string, valueBytes: number, partBytes: number, isBuffer?: number];

const LINE_END = 10;

export function encodePiece({ index, isLast, parts }: Piece): Uint8Array {
  const rows = parts.map(
    (part): Row => [part.slot, part.key, part.valueBytes, part.bytes.length, Number(part.isBuffer)],
  );
  const head = new TextEncoder().encode(`${JSON.stringify([index, isLast, rows])}\n`);
  const length = parts.reduce((sum, part) => sum + part.bytes.length, head.length);
  const piece = allocateLike(parts.find((part) => part.isBuffer)?.bytes, length);
  piece.set(head);
  let at = head.length;
  for (const { bytes } of parts) {
    piece.set(bytes, at);
    at += bytes.length;
  }
  return piece;
}

/** The parts are views of `piece`. */
export function decodePiece(piece: Uint8Array): Piece {
  let at = piece.indexOf(LINE_END) + 1;
  const head = readHead(piece.subarray(0, at));
  if (head === null) throw new StoreError('BAD_PIECE', 'the bytes are not a piece of a SlotSender');
  const [index, isLast, rows] = head;
  const parts = rows.map(([slot, key, valueBytes, partBytes, isBuffer]) => {
    at += partBytes;
    return {
      slot,
      key,
      valueBytes,
      bytes: piece.subarray(at - partBytes, at),
      isBuffer: isBuffer === 1,
    };
  });
  if (at === piece.length) return { index, isLast, parts };
  throw new StoreError('BAD_PIECE', `the piece has ${piece.length} bytes instead of ${at}`);
}

function readHead(line: Uint8Array): [number, boolean, Row[]] | null {
  const isCount = (value: number): boolean => Number.isSafeInteger(value) && value >= 0;
  const isRow = ([slot, key, valueBytes, partBytes]: Row): boolean =>
    typeof key === 'string' && [slot, valueBytes, partBytes].every(isCount);
  try {
    const [index, isLast, rows] = JSON.parse(new TextDecoder().decode(line));
    return isCount(index) && rows.every(isRow) ? [index, isLast === true, rows] : null;
  } catch {
    return null;
  }
}
