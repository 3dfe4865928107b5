// Writes the JavaScript of one Lua function: what all kinds of expressions need.
//
// Generated code has these names, none of which comes from the program:
//
// | name | meaning |
// |---|---|
// | `v1` | a local variable |
// | `u1`, `J` | the stamp of a variable, and the journal that reads it |
// | `t1` | an intermediate value |
// | `k1`, `c1` | the name of a field, a constant |
// | `a1`, `i1` and others | the state of a loop, by the number of its variable |
// | `rest` | the variable arguments |
// | `S`, `F`, `s` | the shadow stack, the owners of its entries, the sites of the chunk |
// | `D`, `E` | where the caller's and the function's own part of the shadow stack end |

import type { Frame } from '../runtime/stack.ts';
import type { Expression, FunctionBody, Variable } from '../syntax/ast.ts';
import type { ChunkParts } from './chunk-parts.ts';
import { nameOf } from './names.ts';

/** Functions in the pausable form are generators. */
export type Form = 'plain' | 'pausable';

/** Values that are ready for use: `setup` calculates those that need it, and `texts` stand for them. */
export interface Operands {
  readonly setup: string;
  readonly texts: readonly string[];
}

export abstract class FunctionWriter {
  protected readonly parts: ChunkParts;
  protected readonly body: FunctionBody;
  protected readonly form: Form;
  protected readonly frame: Frame;
  #temporaries = 0;
  #temporariesMax = 0;
  /** The most arguments that a call of this function has. */
  protected argumentsMax = 0;

  constructor(parts: ChunkParts, body: FunctionBody, form: Form) {
    this.parts = parts;
    this.body = body;
    this.form = form;
    this.frame = { weight: 0, isPushed: body.makesCalls };
  }

  /** The code of an expression with one value. It may stand at any place, as an operand too. */
  protected abstract value(expression: Expression): string;

  /** The most intermediate values that are in use at one time. */
  protected get temporariesMax(): number {
    return this.#temporariesMax;
  }

  /** A name for an intermediate value, until the call of {@link keeping} around it ends. */
  protected temporary(): string {
    this.#temporaries++;
    this.#temporariesMax = Math.max(this.#temporariesMax, this.#temporaries);
    return `t${this.#temporaries}`;
  }

  /** Gives back the names of the intermediate values that `write` takes. */
  protected keeping<T>(write: () => T): T {
    const before = this.#temporaries;
    const written = write();
    this.#temporaries = before;
    return written;
  }

  protected site(line: number, operands: readonly Expression[] = []): string {
    const [first, second] = operands;
    return `s[${this.siteNumber(line, first && nameOf(first), second && nameOf(second))}]`;
  }

  protected siteNumber(line: number, first?: string, second?: string, isTail = false): number {
    return this.parts.site({ line, first, second, isTail }, this.frame);
  }

  protected variable(variable: Variable): string {
    return `v${variable.id}`;
  }

  /**
   * Prepares the operands of an operator. Like the C runtime, operators read a local variable after all operands have been
   * calculated, and everything else before the next operand.
   */
  protected operands(expressions: readonly Expression[]): Operands {
    return this.#prepare(expressions, (expression, later) => {
      if (expression.kind !== 'local') return isConstant(expression);
      return !expression.upvalue || later.every(isQuiet);
    });
  }

  /** Prepares the arguments of a call, each of which is read before the next one is calculated. */
  protected copies(expressions: readonly Expression[]): Operands {
    return this.#prepare(expressions, (expression) => {
      if (expression.kind !== 'local') return isConstant(expression);
      return !expression.variable.assigned || !expression.variable.captured;
    });
  }

  #prepare(
    expressions: readonly Expression[],
    isReady: (expression: Expression, later: readonly Expression[]) => boolean,
  ): Operands {
    let setup = '';
    const texts = expressions.map((expression, i) => {
      if (isReady(expression, expressions.slice(i + 1))) return this.value(expression);
      const code = this.value(expression);
      const name = this.temporary();
      setup += `${name} = ${code}, `;
      return name;
    });
    return { setup, texts };
  }
}

export function isConstant(expression: Expression): boolean {
  switch (expression.kind) {
    case 'nil':
    case 'true':
    case 'false':
    case 'number':
    case 'string':
      return true;
    default:
      return false;
  }
}

/** Whether calculating the expression changes no variable. */
function isQuiet(expression: Expression): boolean {
  return isConstant(expression) || expression.kind === 'local' || expression.kind === 'function';
}
