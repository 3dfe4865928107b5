// A layer is a plain Bloom filter. Its record has the same bytes in a stored value and in BF.SCANDUMP.

export interface Layer {
  readonly bytes: number;
  readonly bits: number;
  readonly items: number;
  readonly errorRate: number;
  readonly bitsPerItem: number;
  readonly probes: number;
  readonly capacity: number;
  /** Unless it is 0, only 2^exponent of the bits are used. */
  readonly exponent: number;
}

/** Positions in a record. */
export const Field = {
  bytes: 0,
  bits: 8,
  items: 16,
  errorRate: 24,
  bitsPerItem: 32,
  probes: 40,
  capacity: 44,
  exponent: 52,
} as const;
export const RECORD_BYTES = 53;

/** A view of a new array would cost more than the copy to this one. */
const RECORD = new Uint8Array(RECORD_BYTES);
const VIEW = new DataView(RECORD.buffer);

export function decodeLayer(record: Uint8Array): Layer {
  RECORD.set(record);
  const integerAt = (at: number) => Number(VIEW.getBigUint64(at, true));
  return {
    bytes: integerAt(Field.bytes),
    bits: integerAt(Field.bits),
    items: integerAt(Field.items),
    errorRate: VIEW.getFloat64(Field.errorRate, true),
    bitsPerItem: VIEW.getFloat64(Field.bitsPerItem, true),
    probes: VIEW.getUint32(Field.probes, true),
    capacity: integerAt(Field.capacity),
    exponent: VIEW.getUint8(Field.exponent),
  };
}

export function encodeLayer(layer: Layer): Uint8Array {
  for (const field of ['bytes', 'bits', 'items', 'capacity'] as const) {
    VIEW.setBigUint64(Field[field], BigInt(layer[field]), true);
  }
  VIEW.setFloat64(Field.errorRate, layer.errorRate, true);
  VIEW.setFloat64(Field.bitsPerItem, layer.bitsPerItem, true);
  VIEW.setUint32(Field.probes, layer.probes, true);
  VIEW.setUint8(Field.exponent, layer.exponent);
  return RECORD.slice();
}

/** The sum of a field. */
export function totalOf(layers: readonly Layer[], field: keyof Layer): number {
  return layers.reduce((sum, layer) => sum + layer[field], 0);
}
