// Values of modules, in their second version. Each part has a type, so the end of a value can be found without the
// module.

import type { RdbModuleAux } from '../events.ts';
import { ModulePart } from '../format.ts';
import type { RdbModule } from '../value.ts';
import type { Cursor } from './cursor.ts';

/** The characters of a module's name, which are encoded with six bits each. */
const NAME_CHARACTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
const NAME_LENGTH = 9;
const VERSION_BITS = 10n;

export function decodeModule(cursor: Cursor): RdbModule {
  const id = cursor.readUint64();
  const start = cursor.at;
  skipModuleParts(cursor);
  const { name, encodingVersion } = moduleName(id);
  return { type: 'module', id, name, encodingVersion, bytes: cursor.bytes, start, end: cursor.at };
}

/** Skips all parts of a module's value, including the end mark. */
export function skipModuleParts(cursor: Cursor): void {
  for (;;) {
    const { at } = cursor;
    const part = cursor.readLength();
    switch (part) {
      case ModulePart.end:
        return;
      case ModulePart.sint:
      case ModulePart.uint:
        cursor.readUint64();
        break;
      case ModulePart.float:
        cursor.skip(4);
        break;
      case ModulePart.double:
        cursor.skip(8);
        break;
      case ModulePart.string:
        cursor.readString();
        break;
      default:
        cursor.fail('UNKNOWN_OPCODE', `no part of a module's value is ${part}`, at);
    }
    cursor.countElements(1);
  }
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
