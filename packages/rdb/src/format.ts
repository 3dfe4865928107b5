// The constants of the format: types of values, opcodes, encodings of strings (rdb.h in Redis).

/** The oldest version that can be read. For a reader, versions before 9 differ only in the checksum. */
export const VERSION_MIN = 1;
/** A new version adds types and opcodes, and keeps the others. So every version below Valkey's is read, up to the first item that is unknown. */
export const VERSION_MAX = 79;
/** The version of Valkey 9, whose files begin with its own name. */
export const VALKEY_VERSION = 80;
/** The newest version of Valkey that can be read, as far as it has the types of version 80. */
export const VALKEY_VERSION_MAX = 89;
/** The newest versions that a reader takes by default, and that slotmesh 0.5.0 loads. */
export const DEFAULT_VERSION_MAX = 15;
export const DEFAULT_VALKEY_VERSION_MAX = 81;
/** The first version with a checksum. */
export const CHECKSUM_SINCE = 5;
/** The versions of Redis that can be written. */
export const WRITTEN_VERSION_MIN = 9;
export const WRITTEN_VERSION_MAX = 12;
/** The version that Redis 7.0 writes. */
export const DEFAULT_VERSION = 10;

/** The type byte of a value. */
export const Type = {
  string: 0,
  list: 1,
  set: 2,
  zset: 3,
  hash: 4,
  zset2: 5,
  modulePreGa: 6,
  module2: 7,
  hashZipmap: 9,
  listZiplist: 10,
  setIntset: 11,
  zsetZiplist: 12,
  hashZiplist: 13,
  listQuicklist: 14,
  streamListpacks: 15,
  hashListpack: 16,
  zsetListpack: 17,
  listQuicklist2: 18,
  streamListpacks2: 19,
  setListpack: 20,
  streamListpacks3: 21,
  hashMetadataPreGa: 22,
  hashListpackExPreGa: 23,
  hashMetadata: 24,
  hashListpackEx: 25,
  streamListpacks4: 26,
  streamListpacks5: 27,
  array: 28,
  hashTemplateListpack: 29,
  hashTemplateListpackRef: 30,
  hashTemplateArray: 31,
  hashTemplateArrayRef: 32,
  /** Valkey 9 writes it as 22 (0x16), its low byte. In Redis that is another type. */
  valkeyHash: 0x116,
} as const;

/** The opcodes of items that are not keys. */
export const Opcode = {
  /** Valkey 9 writes it as 243 (0xf3), its low byte. In Redis that is another opcode. */
  slotImport: 0x1f3,
  /** The next key is exempt from eviction. */
  bless: 241,
  hashTemplate: 242,
  keyMetadata: 243,
  slotInfo: 244,
  function2: 245,
  functionPreGa: 246,
  moduleAux: 247,
  idle: 248,
  frequency: 249,
  aux: 250,
  resizeDatabase: 251,
  expireTimeMs: 252,
  expireTimeS: 253,
  selectDatabase: 254,
  end: 255,
} as const;

/** Special encodings of strings, which replace the length if its two high bits are set. */
export const StringEncoding = { int8: 0, int16: 1, int32: 2, lzf: 3 } as const;

/** The types of parts in a module's value. */
export const ModulePart = { end: 0, sint: 1, uint: 2, float: 3, double: 4, string: 5 } as const;

/** The kinds of nodes in a quicklist of version 2: one large element, or a listpack. */
export const QuicklistNode = { plain: 1, packed: 2 } as const;

/** The value of an expiry that means "does not expire". */
export const NO_EXPIRY = -1;

/** Redis and Valkey give different meanings to these bytes. */
const FORKED_MIN = 22;
const FORKED_MAX = 243;
/** Added to such a byte of Valkey. */
export const OF_VALKEY = 0x100;
/** Added to a byte that Redis has used only since {@link TEMPLATES_SINCE}, in an older version. */
export const TOO_EARLY = 0x200;
const TEMPLATES_SINCE = 15;

export function isValkeyVersion(version: number): boolean {
  return version >= VALKEY_VERSION && version <= VALKEY_VERSION_MAX;
}

/** The type or opcode that a byte means in files and payloads of a version. */
export function typeOfByte(byte: number, version: number): number {
  if (byte < FORKED_MIN || byte > FORKED_MAX) return byte;
  if (version >= VALKEY_VERSION) return OF_VALKEY + byte;
  const isEarly = version < TEMPLATES_SINCE && byte > Type.array && byte <= Opcode.hashTemplate;
  return isEarly ? TOO_EARLY + byte : byte;
}

export function isTemplateHash(type: number): boolean {
  return type >= Type.hashTemplateListpack && type <= Type.hashTemplateArrayRef;
}
