// The type of strings. Bitmaps and HyperLogLogs are strings too.

import { ValueKind } from '@slotmesh/keyspace';
import { RdbType } from '@slotmesh/rdb';
import { parseInteger } from '../../bytes/bytes.ts';
import type { StringType } from '../../data/registry/data-type.ts';
import { BITMAPS } from './bitmaps/index.ts';
import { HYPERLOGLOG } from './hyperloglog/index.ts';
import { STRINGS } from './index.ts';

/** Valkey keeps a string beside its key if both fit in this many bytes, with their headers and the expiry. */
const EMBEDDED_BYTES_MAX = 128;
const HEADER_BYTES = 15;
/** A longer key has a header of two more bytes. */
const SHORT_KEY_BYTES_MAX = 31;
const EXPIRY_BYTES = 8;

export const STRING_TYPE: StringType = {
  name: 'string',
  kind: ValueKind.string,
  commands: { ...STRINGS, ...BITMAPS, ...HYPERLOGLOG },
  encoding({ bytes, start, end }, key) {
    if (parseInteger(bytes, start, end) !== null) return 'int';
    const headerBytes =
      HEADER_BYTES + (key.length > SHORT_KEY_BYTES_MAX ? 2 : 0) + (key.expires ? EXPIRY_BYTES : 0);
    return headerBytes + key.length + end - start <= EMBEDDED_BYTES_MAX ? 'embstr' : 'raw';
  },
  size: (_bytes, start, end) => end - start,
  digest: ({ bytes, start, end }, digest) => digest.mixNumber(0).mix(bytes, start, end),
  rdbType: () => RdbType.string,
  save: ({ bytes, start, end }, out) => out.string(bytes, start, end),
};
