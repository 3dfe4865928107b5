// Writes operators, conditions, and access to globals and fields. The usual types are handled in place, all others by a function of
// the runtime.

import { requireRoom } from '../runtime/memory.ts';
import type {
  BinaryOperator,
  Expression,
  GlobalExpression,
  IndexExpression,
} from '../syntax/ast.ts';
import type { LuaValue } from '../values.ts';
import { knownField } from './chunk-parts.ts';
import { FunctionWriter, isConstant } from './function-writer.ts';

type Binary = Extract<Expression, { kind: 'binary' }>;

/** The functions of the runtime for operators on numbers. */
const ARITHMETIC: ReadonlyMap<BinaryOperator, string> = new Map([
  ['+', 'add'],
  ['-', 'subtract'],
  ['*', 'multiply'],
  ['/', 'divide'],
  ['%', 'modulo'],
  ['^', 'power'],
]);

const INTERMEDIATE: Expression = { kind: 'nil' };

/** Longer chains of operators get code that does not lie in itself. */
const CHAIN_MAX = 50;
const LITERAL_BYTES_PER_CHARACTER = 16;

export abstract class OperatorWriter extends FunctionWriter {
  /** The right operands of `..`. */
  readonly #concatenated = new Set<Expression>();

  /** The code of a condition: true or false in JavaScript. */
  protected condition(expression: Expression): string {
    switch (expression.kind) {
      case 'nil':
      case 'false':
        return 'false';
      case 'true':
      case 'number':
      case 'string':
        return 'true';
      case 'not':
        return `!${this.condition(expression.operand)}`;
      case 'and':
      case 'or': {
        const parts = alternativesOf(expression).map((part) => this.condition(part));
        return `(${parts.join(expression.kind === 'and' ? ' && ' : ' || ')})`;
      }
      default:
        if (isBoolean(expression)) return this.value(expression);
        return this.keeping(() => {
          const { setup, texts } = this.operands([expression]);
          return `(${setup}${texts[0]} !== undefined && ${texts[0]} !== false)`;
        });
    }
  }

  /** `and` and `or` as values. */
  protected choice(kind: 'and' | 'or', left: Expression, right: Expression): string {
    if (isBoolean(left)) {
      return `(${this.condition(left)} ${kind === 'and' ? '&&' : '||'} ${this.value(right)})`;
    }
    return this.keeping(() => {
      const { setup, texts } = this.operands([left]);
      const test =
        kind === 'and'
          ? `${texts[0]} === undefined || ${texts[0]} === false`
          : `${texts[0]} !== undefined && ${texts[0]} !== false`;
      return `(${setup}${test} ? ${texts[0]} : ${this.value(right)})`;
    });
  }

  protected binary(expression: Binary): string {
    const { operator, left, right, line } = expression;
    const chain = chainOf(expression);
    if (chain.length > CHAIN_MAX) return this.#chain(chain[0]!.left, chain);
    const isPart = this.#concatenated.delete(expression);
    if (operator === '..' && right.kind === 'binary') this.#concatenated.add(right);
    return this.keeping(() => {
      const { setup, texts } = this.operands([left, right]);
      const [a, b] = texts as [string, string];
      const site = (): string => this.site(line, [left, right]);
      switch (operator) {
        case '..':
          return `(${setup}concat(${a}, ${b}, ${site()}, ${isPart}))`;
        case '==':
          return `(${setup}${this.#equal(expression, a, b)})`;
        case '~=':
          return `(${setup}!(${this.#equal(expression, a, b)}))`;
        case '<':
        case '<=':
          return `(${setup}${this.#compare(expression, a, b, `${a}, ${b}`)})`;
        case '>':
        case '>=':
          return `(${setup}${this.#compare(expression, a, b, `${b}, ${a}`)})`;
        default:
          return `(${setup}${this.#arithmetic(expression, a, b)})`;
      }
    });
  }

  #arithmetic({ operator, left, right, line }: Binary, a: string, b: string): string {
    const fast = arithmetic(operator, a, b);
    const test = areNumbers([left, right], [a, b]);
    if (test === '') return fast;
    const slow = `${ARITHMETIC.get(operator)}(${a}, ${b}, ${this.site(line, [left, right])})`;
    return `${test} ? ${fast} : ${slow}`;
  }

  /** A sum of many parts, one after the other, because thousands of operators cannot lie in each other. */
  #chain(first: Expression, others: readonly Binary[]): string {
    return this.keeping(() => {
      const result = this.temporary();
      const operand = this.temporary();
      const steps = others.map((one, i) => {
        // Of the results in between, neither the type nor a name is known.
        const step = i === 0 ? one : { ...one, left: INTERMEDIATE };
        const right = this.value(one.right);
        return `${operand} = ${right}, ${result} = ${this.#arithmetic(step, result, operand)}`;
      });
      return `(${result} = ${this.value(first)}, ${steps.join(', ')})`;
    });
  }

  #equal({ left, right, line }: Binary, a: string, b: string): string {
    const isPlain = [left, right].some((operand) => isConstant(operand) || isNumber(operand));
    if (isPlain) return `${a} === ${b}`;
    const site = this.site(line);
    return `${a} === ${b} || (typeof ${a} === 'object' && typeof ${b} === 'object' && equalTables(${a}, ${b}, ${site}))`;
  }

  #compare({ operator, left, right, line }: Binary, a: string, b: string, ordered: string): string {
    const test = areNumbers([left, right], [a, b]);
    const fast = `${a} ${operator} ${b}`;
    if (test === '') return fast;
    const slow = operator === '<' || operator === '>' ? 'lessThan' : 'lessOrEqual';
    return `${test} ? ${fast} : ${slow}(${ordered}, ${this.site(line)})`;
  }

  protected negation(operand: Expression, line: number): string {
    return this.keeping(() => {
      const { setup, texts } = this.operands([operand]);
      const [a] = texts;
      if (isNumber(operand)) return `(${setup}-${a})`;
      return `(${setup}typeof ${a} === 'number' ? -${a} : negate(${a}, ${this.site(line, [operand])}))`;
    });
  }

  protected length(operand: Expression, line: number): string {
    return this.keeping(() => {
      const { setup, texts } = this.operands([operand]);
      const [a] = texts;
      return `(${setup}${a} instanceof LuaTable ? ${a}.length : lengthOf(${a}, ${this.site(line, [operand])}))`;
    });
  }

  /** A value that no program can change, as `redis.call` where the globals are protected. */
  protected known(expression: Expression): LuaValue {
    if (expression.kind === 'global') return this.parts.knownGlobal(expression.name);
    if (expression.kind === 'local') return expression.variable.known;
    if (expression.kind !== 'index' || expression.key.kind !== 'string') return undefined;
    return knownField(this.known(expression.object), expression.key.value);
  }

  protected global({ name, line }: GlobalExpression): string {
    return this.keeping(() => {
      const result = this.temporary();
      const site = this.site(line);
      return `((${result} = globals.field(${this.parts.name(name)})) !== undefined ? ${result} : indexField(globals, ${this.parts.name(name)}, ${site}))`;
    });
  }

  protected index({ object, key, line }: IndexExpression): string {
    return this.keeping(() => {
      const { setup, texts } = this.operands([object, key]);
      return `(${setup}${this.access(texts[0]!, key, texts[1]!, this.site(line, [object]))})`;
    });
  }

  /** The code for a key of a table. `object` and `keyText` stand for values that are ready. */
  protected access(object: string, key: Expression, keyText: string, site: string): string {
    const result = this.temporary();
    let isItem = '';
    let read = `get(${keyText})`;
    let search = `index(${object}, ${keyText}, ${site})`;
    if (key.kind === 'string') {
      const name = this.parts.name(key.value);
      read = `field(${name})`;
      search = `indexField(${object}, ${name}, ${site})`;
    } else if (isNumber(key)) {
      // Other numbers than items have no value in an array of JavaScript.
      isItem = `${keyText} > 0 && `;
      read = `items[${keyText} - 1]`;
    }
    return `${object} instanceof LuaTable && ${isItem}(${result} = ${object}.${read}) !== undefined ? ${result} : ${search}`;
  }
}

/** The operators of `a + b - c`, the first one first. */
function chainOf(expression: Binary): Binary[] {
  const chain: Binary[] = [];
  let next: Expression = expression;
  while (next.kind === 'binary' && ARITHMETIC.has(next.operator)) {
    chain.push(next);
    next = next.left;
  }
  return chain.reverse();
}

/** The operands of `a or b or c`. */
function alternativesOf(expression: Extract<Expression, { kind: 'and' | 'or' }>): Expression[] {
  const operands: Expression[] = [];
  let next: Expression = expression;
  while (next.kind === expression.kind) {
    operands.push(next.right);
    next = next.left;
  }
  return [...operands, next].reverse();
}

function arithmetic(operator: BinaryOperator, a: string, b: string): string {
  if (operator === '%') return `${a} - floor(${a} / ${b}) * ${b}`;
  return operator === '^' ? `pow(${a}, ${b})` : `${a} ${operator} ${b}`;
}

/** The code that tests whether the operands are numbers; nothing if that is certain. */
function areNumbers(expressions: readonly Expression[], texts: readonly string[]): string {
  return texts
    .filter((_, i) => !isNumber(expressions[i]!))
    .map((text) => `typeof ${text} === 'number'`)
    .join(' && ');
}

/** Whether the value is a number for certain. */
export function isNumber(expression: Expression): boolean {
  switch (expression.kind) {
    case 'number':
    case 'length':
      return true;
    case 'local':
      return expression.variable.type === 'number';
    case 'negate':
      return isNumber(expression.operand);
    case 'binary':
      return (
        ARITHMETIC.has(expression.operator) &&
        isNumber(expression.left) &&
        isNumber(expression.right)
      );
    default:
      return false;
  }
}

/** Whether the value is true or false for certain. */
function isBoolean(expression: Expression): boolean {
  switch (expression.kind) {
    case 'true':
    case 'false':
    case 'not':
      return true;
    case 'and':
    case 'or':
      return isBoolean(expression.left) && isBoolean(expression.right);
    case 'binary':
      return !ARITHMETIC.has(expression.operator) && expression.operator !== '..';
    default:
      return false;
  }
}

/** A string of Lua as a string of JavaScript. */
export function textOf(value: string): string {
  // The text is copied several times on its way into the code.
  requireRoom(value.length * LITERAL_BYTES_PER_CHARACTER);
  return JSON.stringify(value);
}
