// Values of modules, in their second version. Each part has a type, so the end of a value can be found without the
// module.

import type { RdbModuleAux } from '../events.ts';
import { ModulePart } from '../format.ts';
import type { RdbModule } from '../value.ts';
import { Cursor } from './cursor.ts';

/** The characters of a module's name, which are encoded with six bits each. */
const NAME_CHARACTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
const NAME_LENGTH = 9;
const VERSION_BITS = 10n;

export function decodeModule(cursor: Cursor): RdbModule {
  const id = cursor.readUint64();
  const start = cursor.at;
  skipModuleParts(cursor);
  const { name, encodingVersion } = moduleName(id);
  const { bytes, at: end } = cursor;
  const value: RdbModule = { type: 'module', id, name, encodingVersion, bytes, start, end };
  // The key may be a long string too.
  const long = [...cursor.longStrings].filter(([at]) => at > start);
  return long.length === 0 ? value : { ...value, longStrings: new Map(long) };
}

/** A part of a module's value: an integer of 64 bits, a float or a double, or a string. */
export type ModuleValue = bigint | number | Uint8Array;

/** Skips all parts of a module's value, including the end mark. */
export function skipModuleParts(cursor: Cursor): void {
  while (readPart(cursor) !== null) cursor.countElements(1);
}

/** The parts of a value that has been decoded, and so is within its limits. Strings are valid as long as its bytes. */
export function* moduleParts({
  bytes,
  start,
  end,
  longStrings,
}: Pick<RdbModule, 'bytes' | 'start' | 'end' | 'longStrings'>): Generator<ModuleValue> {
  const max = Number.POSITIVE_INFINITY;
  const cursor = new Cursor({ stringBytesMax: max, valueBytesMax: max, elementsMax: max });
  cursor.open(bytes, start, end, 0);
  for (const [at, string] of longStrings ?? []) cursor.longStrings.set(at, string);
  for (let part = readPart(cursor); part !== null; part = readPart(cursor)) yield part;
}

/** Null at the end mark. */
function readPart(cursor: Cursor): ModuleValue | null {
  const { at, bytes } = cursor;
  const part = cursor.readLength();
  switch (part) {
    case ModulePart.end:
      return null;
    case ModulePart.sint:
      return BigInt.asIntN(64, cursor.readUint64());
    case ModulePart.uint:
      return cursor.readUint64();
    case ModulePart.float:
      return new DataView(bytes.buffer, bytes.byteOffset + cursor.skip(4)).getFloat32(0, true);
    case ModulePart.double:
      return cursor.readDouble();
    case ModulePart.string:
      return cursor.readBytes();
    default:
      return cursor.fail('UNKNOWN_OPCODE', `no part of a module's value is ${part}`, at);
  }
}

/** The reverse of {@link moduleName}. */
export function moduleId(name: string, encodingVersion: number): bigint {
  let bits = 0n;
  for (const character of name) bits = (bits << 6n) | BigInt(NAME_CHARACTERS.indexOf(character));
  const id = (bits << VERSION_BITS) | BigInt(encodingVersion);
  const read = moduleName(id);
  if (read.name === name && read.encodingVersion === encodingVersion) return id;
  throw new RangeError(
    `${name} needs a name of nine letters, digits, - or _, and a version below 1024`,
  );
}

/** Splits the 64-bit id of a module into its name and, in the last ten bits, the version of its encoding. */
export function moduleName(id: bigint): { name: string; encodingVersion: number } {
  let name = '';
  let bits = id >> VERSION_BITS;
  for (let i = 0; i < NAME_LENGTH; i++, bits >>= 6n) {
    name = NAME_CHARACTERS[Number(bits & 63n)] + name;
  }
  return { name, encodingVersion: Number(id & ((1n << VERSION_BITS) - 1n)) };
}

/** The opcode before the number that says when a module's data were stored. It means an unsigned integer. */
const WHEN_OPCODE = 2;

/** Decodes data that a module stores beside the keys. */
export function decodeModuleAux(cursor: Cursor): RdbModuleAux {
  const id = cursor.readUint64();
  const whenOpcode = cursor.readLength();
  if (whenOpcode !== WHEN_OPCODE)
    cursor.fail('BAD_VALUE', 'data of a module do not say when they were stored');
  const when = cursor.readLength();
  const { at } = cursor;
  skipModuleParts(cursor);
  const bytes = cursor.bytes.subarray(at, cursor.at);
  return { kind: 'moduleAux', id, ...moduleName(id), when, bytes };
}

/** The search module of Redis 8 leaves a record in every file. Without an index, it has no parts or only a zero. */
export function isEmptyModuleAux({ bytes }: RdbModuleAux): boolean {
  return (
    bytes.length === 1 || (bytes.length === 3 && bytes[0] === ModulePart.uint && bytes[1] === 0)
  );
}
