// Hot path: commands that change numbers, booleans and strings.

import { arg, type Command, CommandError, defineCommand } from '@slotmesh/extension';
import { asciiBytes, Output } from '../buffers.ts';
import { appendString, replace } from '../storage/edit.ts';
import { formatNumber, isInt64, type JsonNumber, readNumber } from '../text/numbers.ts';
import { CLOSE_ARRAY, COMMA, isDigit, OPEN_ARRAY, QUOTE } from '../text/syntax.ts';
import { OPTIONAL, operandOf, REST, writePathOf } from './arguments.ts';
import { missingPath, wrongKind } from './errors.ts';
import { budgetOf, editDocument } from './keys.ts';
import { editedReply, editMatches } from './matches.ts';
import { listReply, numberReply } from './replies.ts';

interface Arithmetic {
  readonly name: string;
  readonly summary: string;
  integers(a: bigint, b: bigint): bigint;
  doubles(a: number, b: number): number;
}

const toggle = defineCommand({
  name: 'json.toggle',
  summary: 'Negates the booleans at a path.',
  args: { key: arg.writableKey(), path: arg.bytes() },
  isDeterministic: true,
  run({ key, path: source }, call) {
    const document = editDocument(key, budgetOf(call));
    const path = writePathOf(source, document.budget, call);
    const { results, last } = editMatches(document, path, {
      kind: 'boolean',
      apply(node) {
        const value = !node.isTrue;
        replace(node, asciiBytes(String(value)));
        return Number(value);
      },
    });
    return path.isLegacy ? String((last ?? missingPath('not a bool')) === 1) : results;
  },
});

const strappend = defineCommand({
  name: 'json.strappend',
  summary: 'Appends to the strings at a path.',
  args: { key: arg.writableKey(), pathOrValue: arg.bytes(), value: OPTIONAL, ignored: REST },
  isDeterministic: true,
  run({ key, pathOrValue, value }, call) {
    const document = editDocument(key, budgetOf(call));
    const path = writePathOf(value && pathOrValue, document.budget, call);
    let text: Uint8Array | undefined;
    const edited = editMatches(document, path, {
      kind: 'string',
      work: (value ?? pathOrValue).length,
      apply(node) {
        text ??= operandOf(value ?? pathOrValue);
        return text[0] === QUOTE ? appendString(node, text) : wrongKind('string');
      },
    });
    if (edited.last !== undefined) document.touch();
    return editedReply(path, edited, 'not a string');
  },
});

export const scalarCommands: readonly Command[] = [
  toggle,
  strappend,
  arithmetic({
    name: 'json.numincrby',
    summary: 'Adds to the numbers at a path.',
    integers: (a, b) => a + b,
    doubles: (a, b) => a + b,
  }),
  arithmetic({
    name: 'json.nummultby',
    summary: 'Multiplies the numbers at a path.',
    integers: (a, b) => a * b,
    doubles: (a, b) => a * b,
  }),
  arithmetic({
    name: 'json.numpowby',
    summary: 'Raises the numbers at a path to a power.',
    // From an exponent of 64 on, only -1, 0 and 1 do not overflow. For them its parity is enough.
    integers: (a, b) =>
      BigInt.asUintN(32, b) === b ? a ** (b > 64n ? 64n + (b & 1n) : b) : overflow(),
    doubles: (a, b) => a ** b,
  }),
];

function arithmetic(operation: Arithmetic): Command {
  return defineCommand({
    name: operation.name,
    summary: operation.summary,
    args: { key: arg.writableKey(), path: arg.bytes(), value: arg.bytes() },
    isDeterministic: true,
    run({ key, path: source, value }, call) {
      const document = editDocument(key, budgetOf(call));
      const path = writePathOf(source, document.budget, call);
      let operand: JsonNumber | undefined;
      const { results, last } = editMatches(document, path, {
        kind: 'number',
        apply(node) {
          operand ??= numberOf(value);
          const result = calculate(
            operation,
            node.number(),
            operand,
            node.parent?.kind === 'array',
          );
          replace(node, asciiBytes(formatNumber(result)));
          return result;
        },
      });
      if (call.protocol === 3) {
        return listReply(results.length, (i) =>
          results[i] === null ? null : numberReply(results[i]),
        );
      }
      if (path.isLegacy) return formatNumber(last ?? missingPath('does not contains a number'));
      return arrayText(results);
    },
  });
}

/** Integers stay integers. As in RedisJSON's arrays of integers, an item may also use the unsigned range. */
function calculate(
  operation: Arithmetic,
  a: JsonNumber,
  b: JsonNumber,
  isItem: boolean,
): JsonNumber {
  if (typeof a === 'bigint' && typeof b === 'bigint' && (isItem || (isInt64(a) && isInt64(b)))) {
    const result = operation.integers(a, b);
    return (isItem && BigInt.asUintN(64, result) === result) || isInt64(result)
      ? result
      : overflow();
  }
  const result = operation.doubles(Number(a), Number(b));
  if (Number.isFinite(result)) return result;
  if (isItem) overflow();
  throw new CommandError('ERR result is not a number');
}

function numberOf(bytes: Uint8Array): JsonNumber {
  const text = operandOf(bytes);
  if (!isDigit(text[text.length - 1])) throw new CommandError('bad input number');
  return readNumber(text, 0, text.length);
}

function arrayText(numbers: readonly (JsonNumber | null)[]): Uint8Array {
  const out = new Output(32);
  out.byte(OPEN_ARRAY);
  for (const number of numbers) {
    if (out.length > 1) out.byte(COMMA);
    out.ascii(number === null ? 'null' : formatNumber(number));
  }
  out.byte(CLOSE_ARRAY);
  return out.view();
}

function overflow(): never {
  throw new CommandError('ERR numeric overflow');
}
