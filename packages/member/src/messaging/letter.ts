// What travels in a stream between two members. All kinds have one layout: a header of 20 bytes, the name, and the data.

export const LetterKind = {
  /** `name` is the channel. */
  message: 1,
  /** `tag` is the slot, and `name` the key. */
  request: 2,
  /** A key of a stray slot for its owner. `tag` is the slot, and `name` the key as JSON, with a space behind it if the value is a Buffer. */
  offer: 3,
  /** `tag` is an {@link Outcome}. */
  reply: 4,
  /** The sender has answered each request that it has run, and runs no more. */
  bye: 5,
  /** Precedes the request with the same `id`. `data` has the slots of the handlers that wait for it, in two bytes each. */
  waiters: 6,
} as const;

export const Outcome = { answered: 0, failed: 1, noHandler: 2, notOwner: 3 } as const;

export interface Letter {
  readonly kind: number;
  readonly tag: number;
  /** Pairs a request or an offer with its reply. */
  readonly id: number;
  readonly name: Uint8Array;
  readonly data: Uint8Array;
}

export const HEADER_BYTES = 20;
export const NO_BYTES: Uint8Array = new Uint8Array(0);

const header = new DataView(new ArrayBuffer(HEADER_BYTES));
const headerBytes = new Uint8Array(header.buffer);

export function encodeLetter(letter: Partial<Letter> & Pick<Letter, 'kind'>): Uint8Array {
  const { kind, tag = 0, id = 0, name = NO_BYTES, data = NO_BYTES } = letter;
  const bytes = new Uint8Array(HEADER_BYTES + name.length + data.length);
  header.setUint16(0, kind);
  header.setUint16(2, tag);
  header.setFloat64(4, id);
  header.setUint32(12, name.length);
  header.setUint32(16, data.length);
  bytes.set(headerBytes);
  bytes.set(name, HEADER_BYTES);
  bytes.set(data, HEADER_BYTES + name.length);
  return bytes;
}

export function encodeWaiters(id: number, slots: readonly number[]): Uint8Array {
  const data = Uint8Array.from(slots.flatMap((slot) => [slot >> 8, slot & 0xff]));
  return encodeLetter({ kind: LetterKind.waiters, id, data });
}

export function decodeWaiters({ data }: Letter): number[] {
  return Array.from({ length: data.length >> 1 }, (_, i) => (data[2 * i] << 8) | data[2 * i + 1]);
}

/** The size of the letter whose header is at the start of `bytes`. */
export function sizeOfLetter(bytes: Uint8Array): number {
  headerBytes.set(bytes.subarray(0, HEADER_BYTES));
  return HEADER_BYTES + header.getUint32(12) + header.getUint32(16);
}

/** The name and the data are views of `bytes`. */
export function decodeLetter(bytes: Uint8Array): Letter {
  headerBytes.set(bytes.subarray(0, HEADER_BYTES));
  const dataStart = HEADER_BYTES + header.getUint32(12);
  return {
    kind: header.getUint16(0),
    tag: header.getUint16(2),
    id: header.getFloat64(4),
    name: bytes.subarray(HEADER_BYTES, dataStart),
    data: bytes.subarray(dataStart),
  };
}
