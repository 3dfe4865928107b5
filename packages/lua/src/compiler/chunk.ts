// From the source of a chunk to a function.

import { LuaError } from '../errors.ts';
import { FieldName, KeyList } from '../keys.ts';
import { traversal } from '../libraries/traversal.ts';
import { index, indexField, setIndex } from '../runtime/access.ts';
import { journal } from '../runtime/journal.ts';
import { charge, memoryTaken, requireRoom } from '../runtime/memory.ts';
import * as operations from '../runtime/operations.ts';
import * as program from '../runtime/program.ts';
import { NESTED, owners, stack, TAIL_DEPTH } from '../runtime/stack.ts';
import { pause } from '../runtime/steps.ts';
import type { FunctionBody } from '../syntax/ast.ts';
import { parse } from '../syntax/parser.ts';
import { LuaTable, NO_ITEMS } from '../table.ts';
import {
  allOf,
  firstOf,
  type LuaFunction,
  NOTHING,
  settle,
  TAIL_CALL,
  tailCall,
} from '../values.ts';
import { ChunkParts, type ChunkSurroundings } from './chunk-parts.ts';
import { factoryOf } from './code-cache.ts';
import { textOf } from './operator-writer.ts';
import { writeFunction, writePlainMain } from './statement-writer.ts';

/** Everything of ours that generated code can name. */
const SURROUNDINGS: Readonly<Record<string, unknown>> = {
  S: stack,
  F: owners,
  J: journal,
  TAIL_DEPTH,
  TAIL_CALL,
  NOTHING,
  LuaTable,
  NO_ITEMS,
  charge,
  FieldName,
  isArray: Array.isArray,
  floor: Math.floor,
  allOf,
  firstOf,
  settle,
  tailCall,
  pause,
  traversal,
  index,
  indexField,
  setIndex,
  ...operations,
  ...program,
};
const NAMES = Object.keys(SURROUNDINGS).join(', ');

/** Rough sizes in bytes, for the limit of memory: of any chunk, of strings while they are read, and of what V8 makes of the code. */
const CHUNK_BYTES = 3000;
const BYTES_PER_CHARACTER = 16;
const BYTES_PER_CODE_CHARACTER = 4;
const KEPT_BYTES_PER_CODE_CHARACTER = 3;

export interface ChunkOptions extends ChunkSurroundings {
  /** How messages name the chunk. */
  readonly chunkName: string;
  /** Functions get the form that can be paused besides the plain one. */
  readonly isPausable: boolean;
  /** The main function does not need that form. */
  readonly isLibrary: boolean;
  readonly onGarbage?: ((bytes: number) => void) | undefined;
}

/** Throws a `LuaError` if the source is no Lua. */
export function compileChunk(source: string, options: ChunkOptions): LuaFunction {
  requireRoom(source.length * BYTES_PER_CHARACTER);
  charge(CHUNK_BYTES + source.length);
  const takenBefore = memoryTaken();
  // The C compiler counts the functions of the host that wait as levels too.
  const body = parse(source, options.chunkName, stack[NESTED]);
  try {
    return generate(body, memoryTaken() - takenBefore, options);
  } catch (error) {
    // Thousands of operators in a row lie in each other in the tree, and JavaScript's stack ends somewhere.
    if (!(error instanceof RangeError)) throw error;
    throw new LuaError(`${options.chunkName}:1: function or expression too complex`);
  }
}

function generate(body: FunctionBody, treeBytes: number, options: ChunkOptions): LuaFunction {
  const takenBefore = memoryTaken();
  const parts = new ChunkParts(options.chunkName, options);
  const { isPausable, isLibrary } = options;
  const main =
    isPausable && isLibrary ? writePlainMain(parts, body) : writeFunction(parts, body, isPausable);
  // As literals, equal names are the same string in memory, which makes comparisons fast.
  const names = parts.names.map((name, i) => `k${i} = new FieldName(${textOf(name)})`);
  const lists = parts.keyLists.map(
    (names, i) => `l${i} = l.with([${names.map(textOf).join(', ')}])`,
  );
  const constants = parts.constants.map((_, i) => `c${i} = constants[${i}]`);
  const surroundings = `{ ${NAMES} } = surroundings`;
  const declarations = [surroundings, ...names, ...lists, ...constants, ...parts.functions];
  const code = `'use strict';\nconst ${declarations.join(', ')};\nreturn ${main};`;
  requireRoom(code.length * BYTES_PER_CODE_CHARACTER);
  // The syntax tree is garbage from here on. Code with few sites, such as a table of literals, keeps more than its sites have counted.
  const uncountedBytes = Math.max(
    0,
    code.length * KEPT_BYTES_PER_CODE_CHARACTER - (memoryTaken() - takenBefore),
  );
  options.onGarbage?.(Math.max(0, treeBytes - uncountedBytes));
  const make = options.codeCache?.factoryOf(code) ?? factoryOf(code);
  return make(SURROUNDINGS, parts.sites, new KeyList([], true), options.globals, parts.constants);
}
