// Writes calls, tables and functions: everything that may have several results or take them.

import type {
  CallExpression,
  Expression,
  FunctionBody,
  MethodExpression,
  TableField,
} from '../syntax/ast.ts';
import { isMultiple } from '../syntax/expression-parser.ts';
import { isFunction } from './chunk-parts.ts';
import { isConstant } from './function-writer.ts';
import { nameOf, quoted } from './names.ts';
import { OperatorWriter, textOf } from './operator-writer.ts';

export type Call = CallExpression | MethodExpression;

/** What is called: `setup` finds the function, and `text` stands for it. */
interface Callee {
  readonly setup: string;
  readonly text: string;
  /** The object of a method, which is the first argument. */
  readonly self: string | undefined;
  /** Functions of the host have no pausable form, unless they say so. */
  readonly isPausable: boolean;
}

export abstract class CallWriter extends OperatorWriter {
  #zero: number | undefined;

  protected abstract functionText(body: FunctionBody): string;

  protected override value(expression: Expression): string {
    switch (expression.kind) {
      case 'nil':
        return 'undefined';
      case 'true':
      case 'false':
        return expression.kind;
      case 'number':
        return this.parts.literal(this.#number(expression.value), numberText);
      case 'string':
        return this.parts.literal(expression.value, textOf);
      case 'varargs':
        return 'rest[0]';
      case 'local':
      case 'global':
      case 'index': {
        const known = this.known(expression);
        if (known !== undefined) return this.parts.constant(known);
        if (expression.kind === 'local') return this.variable(expression.variable);
        return expression.kind === 'global' ? this.global(expression) : this.index(expression);
      }
      case 'function':
        return this.functionText(expression.body);
      case 'call':
      case 'method':
        return this.keeping(() => {
          const result = this.temporary();
          return `(isArray(${result} = ${this.call(expression)}) ? ${this.first(result)} : ${result})`;
        });
      case 'first':
        return this.value(expression.inner);
      case 'and':
      case 'or':
        return this.choice(expression.kind, expression.left, expression.right);
      case 'not':
        return `!${this.condition(expression.operand)}`;
      case 'negate':
        return this.negation(expression.operand, expression.line);
      case 'length':
        return this.length(expression.operand, expression.line);
      case 'binary':
        return this.binary(expression);
      case 'table':
        return this.table(expression.fields);
    }
  }

  /** The C compiler keeps one constant for 0 and -0 in each function: the one that it has met first. */
  #number(value: number): number {
    if (value !== 0) return value;
    this.#zero ??= value;
    return this.#zero;
  }

  /** The first of several results. */
  protected first(results: string): string {
    return this.form === 'plain' ? `firstOf(${results})` : `firstOf(yield* settle(${results}))`;
  }

  /** All results of an expression, as an array that may be spread. */
  protected all(expression: Expression): string {
    if (expression.kind === 'varargs') return 'rest';
    return this.allOf(this.call(expression as Call));
  }

  /** The code that makes an array of what a call has returned. */
  protected allOf(results: string): string {
    return this.form === 'plain' ? `allOf(${results})` : `allOf(yield* settle(${results}))`;
  }

  /** Expressions as the elements of an array. The last one may have several values. */
  protected list(expressions: readonly Expression[]): string {
    return expressions
      .map((expression, i) =>
        i === expressions.length - 1 && isMultiple(expression)
          ? `...${this.all(expression)}`
          : this.value(expression),
      )
      .join(', ');
  }

  /** A call with all its results. */
  protected call(expression: Call, position: 'value' | 'tail' | 'statement' = 'value'): string {
    const isTail = position === 'tail';
    return this.keeping(() => {
      const { args, line } = expression;
      this.argumentsMax = Math.max(this.argumentsMax, args.length);
      const number = this.siteNumber(line, this.#calleeName(expression), undefined, isTail);
      const special = this.#specialized(expression, position !== 'statement');
      if (special !== undefined) return this.#direct(special, args.slice(1), number);
      const callee = this.#callee(expression, number);
      const last = args.at(-1);
      const needsAll = last !== undefined && isMultiple(last);
      if (needsAll || (callee.isPausable && (isTail || this.form === 'pausable'))) {
        return this.#prepared(callee, args, number, isTail);
      }
      return this.#direct(callee, args, number);
    });
  }

  /** Some functions of the host have a special form for a constant first argument. */
  #specialized(expression: Call, isResultUsed: boolean): Callee | undefined {
    const [first, ...others] = expression.args;
    if (expression.kind === 'method' || first?.kind !== 'string') return undefined;
    const last = others.at(-1);
    if (last !== undefined && isMultiple(last)) return undefined;
    const known = this.known(expression.callee);
    const special = isFunction(known) ? known.specialize?.(first.value, isResultUsed) : undefined;
    if (special === undefined) return undefined;
    return { setup: '', text: this.parts.constant(special), self: undefined, isPausable: false };
  }

  #calleeName(expression: Call): string | undefined {
    return expression.kind === 'method'
      ? quoted('method', expression.name)
      : nameOf(expression.callee);
  }

  #callee(expression: Call, number: number): Callee {
    if (expression.kind === 'method') return this.#method(expression, number);
    const { callee } = expression;
    const known = this.known(callee);
    if (isFunction(known)) {
      const isPausable = known.pausable !== undefined;
      return { setup: '', text: this.parts.constant(known), self: undefined, isPausable };
    }
    if (callee.kind === 'local' && callee.variable.type === 'function') {
      return { setup: '', text: this.value(callee), self: undefined, isPausable: true };
    }
    const code = this.value(callee);
    const text = this.temporary();
    const setup = `typeof (${text} = ${code}) === 'function' || (${text} = callable(${text}, s[${number}])), `;
    return { setup, text, self: undefined, isPausable: true };
  }

  #method({ object, name, nameLine }: MethodExpression, number: number): Callee {
    const { setup, texts } = this.copies([object]);
    const [self] = texts as [string];
    const text = this.temporary();
    const key: Expression = { kind: 'string', value: name };
    const found = this.access(self, key, textOf(name), this.site(nameLine, [object]));
    return {
      setup: `${setup}typeof (${text} = ${found}) === 'function' || (${text} = callable(${text}, s[${number}])), `,
      text,
      self,
      isPausable: true,
    };
  }

  /** A call whose arguments are written at their places. The site is noted after all of them, because they may call as well. */
  #direct({ setup, text, self }: Callee, args: readonly Expression[], number: number): string {
    const note = `S[E] = ${number}`;
    if (args.length === 0) return `(${setup}${note}, ${text})(${self ?? ''})`;
    const texts = args.map((arg) => this.value(arg));
    if (args.every(isSilent)) {
      if (self !== undefined) texts.unshift(self);
      return `(${setup}${note}, ${text})(${texts.join(', ')})`;
    }
    const last = this.temporary();
    texts.push(`(${last} = ${texts.pop()}, ${note}, ${last})`);
    if (self !== undefined) texts.unshift(self);
    return `(${setup}${text})(${texts.join(', ')})`;
  }

  /** A call whose arguments are calculated before, because they appear more than once. */
  #prepared(callee: Callee, args: readonly Expression[], number: number, isTail: boolean): string {
    const last = args.at(-1);
    const hasMore = last !== undefined && isMultiple(last);
    const operands = this.copies(hasMore ? args.slice(0, -1) : args);
    const texts = callee.self === undefined ? operands.texts : [callee.self, ...operands.texts];
    const before = `${callee.setup}${operands.setup}`;
    if (!hasMore) {
      return `(${before}S[E] = ${number}, ${this.#invocation(callee, texts.join(', '), isTail)})`;
    }
    if (last.kind === 'varargs') {
      const spread = this.#spreadInvocation(
        callee,
        [...texts, '...rest'].join(', '),
        'rest',
        isTail,
      );
      return `(${before}S[E] = ${number}, ${spread})`;
    }
    const results = this.temporary();
    const many = this.#spreadInvocation(
      callee,
      [...texts, `...${results}`].join(', '),
      results,
      isTail,
    );
    const one = this.#invocation(callee, [...texts, results].join(', '), isTail);
    return `(${before}${results} = ${this.call(last as Call)}, S[E] = ${number}, isArray(${results}) ? (${results} = ${this.allOf(results)}, ${many}) : ${one})`;
  }

  #invocation(callee: Callee, args: string, isTail: boolean): string {
    const { text, isPausable } = callee;
    const plain = `${text}(${args})`;
    if (!isPausable) return plain;
    if (this.form === 'plain') return this.#orTail(callee, args, isTail, plain);
    const pausable = `(${text}.pausable === undefined ? ${plain} : yield* ${text}.pausable(${args}))`;
    return this.#orTail(callee, args, isTail, pausable);
  }

  /** Calls with the elements of the array `count` as the last arguments. They may need much of JavaScript's stack, which generators do not. */
  #spreadInvocation(callee: Callee, args: string, count: string, isTail: boolean): string {
    if (this.form === 'pausable' && callee.isPausable)
      return this.#invocation(callee, args, isTail);
    const call = `(${count}.length > ARGUMENTS_MAX ? apply(${callee.text}, [${args}]) : ${callee.text}(${args}))`;
    return callee.isPausable ? this.#orTail(callee, args, isTail, call) : call;
  }

  /** Deep in the stack, calls in tail position end their function first. */
  #orTail({ text }: Callee, args: string, isTail: boolean, call: string): string {
    if (!isTail) return call;
    return `(E > TAIL_DEPTH ? tailCall(${args === '' ? text : `${text}, ${args}`}) : ${call})`;
  }

  protected table(fields: readonly TableField[]): string {
    const items = fields.filter(({ key }) => key === undefined).map(({ value }) => value);
    if (items.length === fields.length) return `new LuaTable([${this.list(items)}], l)`;
    const named = fields.filter(({ key }) => key !== undefined);
    const names = named.map(({ key }) => (key!.kind === 'string' ? key!.value : undefined));
    const areDifferentNames = !names.includes(undefined) && new Set(names).size === names.length;
    // Items come first in the code, so they must come first in the program, or their order must not matter.
    const inOrder = items.length === 0 || fields.every(({ value }) => isSilent(value));
    const isCut = items.at(-1)?.kind === 'varargs' && fields.at(-1)!.key !== undefined;
    if (!areDifferentNames || !inOrder || isCut) return this.#tableInOrder(fields);
    const keys = this.parts.keyList(names as string[]);
    const values = named.map(({ value }) => this.value(value)).join(', ');
    const itemsCode = items.length === 0 ? 'NO_ITEMS' : `[${this.list(items)}]`;
    return `new LuaTable(${itemsCode}, ${keys}, [${values}])`;
  }

  #tableInOrder(fields: readonly TableField[]): string {
    return this.keeping(() => {
      const table = this.temporary();
      const items = this.temporary();
      const steps = fields.map(({ key, value, line }, i) => {
        if (key === undefined) {
          const isLast = i === fields.length - 1;
          return `${items}.push(${isLast ? this.list([value]) : this.value(value)})`;
        }
        return this.keeping(() => {
          const { setup, texts } = this.copies([key, value]);
          return `${setup}setIndex(${table}, ${texts.join(', ')}, ${this.site(line)})`;
        });
      });
      const itemCount = fields.filter(({ key }) => key === undefined).length;
      const last = fields.at(-1)!;
      const isOpen = last.key === undefined && isMultiple(last.value);
      const sizes = `${isOpen ? itemCount - 1 : itemCount}, ${fields.length - itemCount}`;
      return `(${table} = new LuaTable([], l).reserve(${sizes}), ${items} = [], ${steps.join(', ')}, fill(${table}, ${items}))`;
    });
  }
}

/** Whether calculating the expression calls no function that the program names. */
function isSilent(expression: Expression): boolean {
  switch (expression.kind) {
    case 'local':
    case 'global':
    case 'function':
    case 'varargs':
      return true;
    case 'index':
      return isSilent(expression.object) && isSilent(expression.key);
    case 'binary':
    case 'and':
    case 'or':
      return isSilent(expression.left) && isSilent(expression.right);
    case 'not':
    case 'negate':
    case 'length':
      return isSilent(expression.operand);
    default:
      return isConstant(expression);
  }
}

function numberText(value: number): string {
  if (!Number.isFinite(value)) return value > 0 ? '(1 / 0)' : '(-1 / 0)';
  return Object.is(value, -0) ? '(-0)' : `(${value})`;
}
