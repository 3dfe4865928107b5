// Hot path: turns the arguments of a call into the values that its handler has declared; bench in apps/node/bench/bloom.bench.ts.

import { type Argument, CommandError, type NamedArguments } from '@slotmesh/extension';
import { TextMap } from '@slotmesh/machine/internal';
import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of, sameBytes } from '../bytes/bytes.ts';
import { parseDouble } from '../bytes/doubles.ts';
import { NOT_A_FLOAT, NOT_AN_INTEGER, SYNTAX_ERROR } from '../data/errors.ts';
import { requireWorkingMemory } from '../data/results/working-memory.ts';
import type { CallScope } from './call-scope.ts';
import { widthOf } from './command-rows.ts';
import { OpenKey } from './open-key.ts';
import { utf8Text } from './utf8.ts';

const TEXT_BYTES_MAX = 16 * 1024 * 1024;
/** Estimates of the JavaScript heap that an argument takes. */
const ARGUMENT_BYTES = 100;
const KEY_BYTES = 600;
/** More keys are found by a map. */
const COMPARED_KEYS_MAX = 8;

/** The position in the arguments of one call, and the keys that were met. */
export class ArgumentCursor {
  readonly scope: CallScope;
  at: number;
  /** A key that is named twice is here once, so the handler sees its own changes. */
  readonly keys: OpenKey[] = [];
  #keysByName: TextMap<OpenKey> | null = null;
  #heapBytes = 0;

  constructor(scope: CallScope, at: number) {
    this.scope = scope;
    this.at = at;
  }

  get left(): number {
    return this.scope.args.count - this.at;
  }

  /** Skips the next argument if it is this word in upper case. */
  skip(word: string): boolean {
    const isNext = this.isNext(word);
    if (isNext) this.at++;
    return isNext;
  }

  isNext(word: string): boolean {
    return isWord(this.scope.args, this.at, word);
  }

  countHeap(bytes: number): void {
    this.#heapBytes += bytes;
    requireWorkingMemory(this.scope.context, this.#heapBytes);
  }

  key(isWritable: boolean): OpenKey {
    const { scope, keys } = this;
    const key = new OpenKey(scope, this.at++, isWritable);
    const known = keys.length === 0 ? undefined : this.keyNamed(scope.args, key.argument);
    if (known !== undefined) {
      known.isWritable ||= isWritable;
      return known;
    }
    if (keys.length >= COMPARED_KEYS_MAX) {
      const name = latin1Of(scope.args, key.argument);
      this.countHeap(KEY_BYTES + name.length);
      this.#keysByName ??= new TextMap(
        keys.map((one) => [latin1Of(scope.args, one.argument), one]),
      );
      this.#keysByName.set(name, key);
    }
    keys.push(key);
    return key;
  }

  /** The key of this call that argument `i` of a command names. */
  keyNamed(args: Arguments, i: number): OpenKey | undefined {
    if (this.#keysByName !== null) return this.#keysByName.get(latin1Of(args, i));
    const { buffer, starts, ends } = this.scope.args;
    const start = args.starts[i];
    const end = args.ends[i];
    for (const key of this.keys) {
      const at = starts[key.argument];
      const isAsLong = ends[key.argument] - at === end - start;
      if (isAsLong && sameBytes(buffer, at, args.buffer, start, end)) return key;
    }
    return undefined;
  }

  /** Not `subarray`, which returns a Buffer if the input is one. */
  bytes(): Uint8Array {
    const { buffer, starts, ends } = this.scope.args;
    const i = this.at++;
    return new Uint8Array(buffer.buffer, buffer.byteOffset + starts[i], ends[i] - starts[i]);
  }

  arityError(): CommandError {
    const { fullName } = this.scope.context.command;
    return new CommandError(`ERR wrong number of arguments for '${fullName}' command`);
  }
}

type Parser<T = unknown> = (cursor: ArgumentCursor) => T;

/** What follows an argument of varying length. */
interface Following {
  readonly width: number;
  readonly optionWords: readonly string[];
}

const NOTHING: Following = { width: 0, optionWords: [] };

/** The parser for all arguments of a command. It throws a `CommandError`. The arity has been checked before. */
export function parserOf(declared: NamedArguments): Parser<Record<string, unknown>> {
  const options = Object.entries(declared).flatMap(([name, one]) => {
    if (one.kind !== 'option') return [];
    const parse = one.of === null ? () => true : argumentParser(name, one.of, NOTHING);
    return { name, word: one.word.toUpperCase(), width: one.of ? widthOf(one.of) : 0, parse };
  });
  const parseInOrder = groupParser(
    declared,
    options.map(({ word }) => word),
  );
  return (cursor) => {
    const values = parseInOrder(cursor);
    while (cursor.left > 0) {
      if (options.length === 0) throw cursor.arityError();
      const option = options.find(({ word }) => cursor.skip(word));
      if (option === undefined || cursor.left < option.width) throw new CommandError(SYNTAX_ERROR);
      values[option.name] = option.parse(cursor);
    }
    return values;
  };
}

function groupParser(
  declared: NamedArguments,
  optionWords: readonly string[],
): Parser<Record<string, unknown>> {
  const names = Object.keys(declared);
  let width = widthOf({ kind: 'group', args: declared });
  const parsers = names.map((name) => {
    width -= widthOf(declared[name]);
    return argumentParser(name, declared[name], { width, optionWords });
  });
  return (cursor) => {
    const values: Record<string, unknown> = {};
    for (let i = 0; i < names.length; i++) values[names[i]] = parsers[i](cursor);
    return values;
  };
}

function argumentParser(name: string, argument: Argument, following: Following): Parser {
  switch (argument.kind) {
    case 'key':
      return (cursor) => cursor.key(argument.isWritable);
    case 'bytes':
      return (cursor) => cursor.bytes();
    case 'text':
      return (cursor) => parseText(name, cursor);
    case 'integer':
      return (cursor) => {
        const value = integerOf(cursor.scope.args, cursor.at++);
        if (typeof value !== 'number') throw new CommandError(NOT_AN_INTEGER);
        return bounded(name, value, argument);
      };
    case 'number':
      return (cursor) => {
        const { buffer, starts, ends } = cursor.scope.args;
        const value = parseDouble(buffer, starts[cursor.at], ends[cursor.at++], false);
        if (value === null || !Number.isFinite(value)) throw new CommandError(NOT_A_FLOAT);
        return bounded(name, value, argument);
      };
    case 'oneOf': {
      const words = argument.words.map((word) => word.toUpperCase());
      return (cursor) => {
        const index = words.findIndex((word) => cursor.skip(word));
        if (index < 0) throw new CommandError(SYNTAX_ERROR);
        return argument.words[index];
      };
    }
    case 'group':
      return groupParser(argument.args, []);
    case 'optional': {
      const parse = argumentParser(name, argument.of, following);
      const needed = widthOf(argument.of) + following.width;
      return (cursor) =>
        cursor.left < needed || following.optionWords.some((word) => cursor.isNext(word))
          ? undefined
          : parse(cursor);
    }
    case 'many': {
      const parse = argumentParser(name, argument.of, NOTHING);
      const width = widthOf(argument.of);
      return (cursor) => {
        const count = cursor.left - following.width;
        if (count % width !== 0) throw cursor.arityError();
        cursor.countHeap(count * ARGUMENT_BYTES);
        const values: unknown[] = [];
        while (cursor.left > following.width) values.push(parse(cursor));
        return values;
      };
    }
    case 'option':
      // The value of an option that the client leaves out.
      return () => (argument.of === null ? false : undefined);
    default:
      return argument satisfies never;
  }
}

function parseText(name: string, cursor: ArgumentCursor): string {
  const { buffer, starts, ends } = cursor.scope.args;
  const i = cursor.at++;
  const length = ends[i] - starts[i];
  if (length > TEXT_BYTES_MAX) {
    throw new CommandError(`ERR ${name} is longer than ${TEXT_BYTES_MAX} bytes`);
  }
  cursor.countHeap(2 * length);
  const text = utf8Text(buffer, starts[i], ends[i]);
  if (text === null) throw new CommandError(`ERR ${name} is not valid UTF-8`);
  return text;
}

function bounded(
  name: string,
  value: number,
  { min, max }: { min?: number; max?: number },
): number {
  if (min !== undefined && value < min)
    throw new CommandError(`ERR ${name} must be at least ${min}`);
  if (max !== undefined && value > max)
    throw new CommandError(`ERR ${name} must be at most ${max}`);
  return value;
}
