// Writes statements, and whole functions.

import { weightOf } from '../runtime/stack.ts';
import type { Expression, FunctionBody, Statement, Target, Variable } from '../syntax/ast.ts';
import { isMultiple } from '../syntax/expression-parser.ts';
import { type Call, CallWriter } from './call-writer.ts';
import type { ChunkParts } from './chunk-parts.ts';
import type { Form } from './function-writer.ts';
import { isNumber, textOf } from './operator-writer.ts';

type StatementOf<Kind> = Extract<Statement, { kind: Kind }>;

/**
 * Functions with both forms appear twice in the code, and the functions inside them four times. From this depth on, functions have
 * the pausable form only, and calls from plain code run that one.
 */
const TWICE_DEPTH_MAX = 2;

/** What a generator takes on JavaScript's stack besides its values, in entries of the shadow stack. */
const GENERATOR_WEIGHT = 2;

/** Statements with more clauses than this one get code that does not lie in itself. */
const NESTED_CLAUSES_MAX = 100;
/** Rough sizes in bytes, for the limit of memory. */
const CLOSURE_BYTES = 128;
const VALUE_BYTES = 16;

/** The code of a function. With `isPausable`, the function has the pausable form besides the plain one. */
export function writeFunction(parts: ChunkParts, body: FunctionBody, isPausable: boolean): string {
  if (isPausable && body.depth > TWICE_DEPTH_MAX) {
    return `paused(${new StatementWriter(parts, body, 'pausable', isPausable).write()})`;
  }
  const plain = new StatementWriter(parts, body, 'plain', isPausable).write();
  if (!isPausable) return plain;
  return `withPausable(${plain}, ${new StatementWriter(parts, body, 'pausable', isPausable).write()})`;
}

/** The code of a main function that is only called plainly, while the functions inside it have both forms. */
export function writePlainMain(parts: ChunkParts, body: FunctionBody): string {
  return new StatementWriter(parts, body, 'plain', true).write();
}

class StatementWriter extends CallWriter {
  readonly #isPausable: boolean;
  #labels = 0;

  constructor(parts: ChunkParts, body: FunctionBody, form: Form, isPausable: boolean) {
    super(parts, body, form);
    this.#isPausable = isPausable;
  }

  write(): string {
    const { parameters, isVararg, block } = this.body;
    const statements = this.block(block);
    const names = parameters.map((parameter) => this.variable(parameter));
    if (isVararg && this.#usesRest()) names.push('...rest');
    const head =
      this.form === 'plain' ? `(${names.join(', ')}) => {` : `function* (${names.join(', ')}) {`;
    const stamps = this.#stamps(this.#argTable ? [...parameters, this.#argTable] : parameters);
    const end = endsWithReturn(block) ? '' : `${this.#leave()}return NOTHING;`;
    return `${head}\n${this.#prologue()}${stamps}${statements}${end}\n}`;
  }

  protected override functionText(body: FunctionBody): string {
    const bytes = CLOSURE_BYTES + body.upvalues.size * VALUE_BYTES;
    return `(charge(${bytes}), ${writeFunction(this.parts, body, this.#isPausable)})`;
  }

  #usesRest(): boolean {
    return this.body.usesVarargs || this.#argTable !== undefined;
  }

  /** The table `arg`, if the function names it. */
  get #argTable(): Variable | undefined {
    const { argTable } = this.body;
    return argTable !== undefined && argTable.uses > 0 ? argTable : undefined;
  }

  /** Takes a part of the shadow stack, and declares the intermediate values. */
  #prologue(): string {
    const { frame, temporariesMax } = this;
    // Arguments lie on the stack of the caller and, for the call, once more.
    const registers = temporariesMax + countVariables(this.body.block) + 2 * this.argumentsMax;
    frame.weight = weightOf(registers) + (this.form === 'pausable' ? GENERATOR_WEIGHT : 0);
    let code = '';
    if (frame.isPushed) {
      code = `const D = S[0], E = D + ${frame.weight};\n`;
      code +=
        this.form === 'plain'
          ? 'if (--S[1] < 0 || E > S[2] || F[E] !== s) enter(E, s);\nS[0] = E;\n'
          : 'if (E > S[2] || F[E] !== s) enter(E, s);\nS[0] = E;\nif (--S[1] < 0) yield;\n';
    }
    if (temporariesMax > 0) {
      code += `let ${Array.from({ length: temporariesMax }, (_, i) => `t${i + 1}`).join(', ')};\n`;
    }
    if (this.body.isVararg && this.#usesRest()) code += `charge(rest.length * ${VALUE_BYTES});\n`;
    const argTable = this.#argTable;
    if (argTable === undefined) return code;
    return `${code}let ${this.variable(argTable)} = ${this.body.usesVarargs ? 'undefined' : 'argTable(rest)'};\n`;
  }

  /** Declares the stamps of new variables. */
  #stamps(variables: readonly Variable[]): string {
    const stamped = variables.filter((variable) => this.parts.isStamped(variable));
    return stamped.map(({ id }) => `let u${id} = J.call;\n`).join('');
  }

  /** Precedes an assignment. The variable's own function has begun in the present call, or runs in a coroutine, which cannot be undone. */
  #save(target: Target): string {
    if (target.kind !== 'local' || !target.upvalue || !this.parts.isStamped(target.variable))
      return '';
    const [name, stamp] = [this.variable(target.variable), `u${target.variable.id}`];
    return `if (${stamp} !== J.call) ${stamp} = J.saveVariable(${name}, (old) => { ${name} = old; });\n`;
  }

  /** Gives back the part of the shadow stack. */
  #leave(): string {
    return this.frame.isPushed ? 'S[0] = D; ' : '';
  }

  protected block(statements: readonly Statement[]): string {
    return statements.map((statement) => this.keeping(() => this.#statement(statement))).join('');
  }

  #statement(statement: Statement): string {
    switch (statement.kind) {
      case 'local':
        return this.#stamps(statement.variables) + this.#local(statement);
      case 'localFunction':
        return this.#stamps([statement.variable]) + this.#localFunction(statement);
      case 'assign':
        return statement.targets.map((one) => this.#save(one)).join('') + this.#assign(statement);
      case 'call':
        return this.#callStatement(statement.call);
      case 'do':
        return `{\n${this.block(statement.block)}}\n`;
      case 'while':
        return `while (${this.condition(statement.condition)}) {\n${this.#step()}${this.block(statement.block)}}\n`;
      case 'repeat':
        return this.#repeat(statement);
      case 'if':
        return this.#if(statement);
      case 'for':
        return this.#for(statement);
      case 'forIn':
        return this.#forIn(statement);
      case 'return':
        return this.#return(statement.values);
      case 'break':
        return 'break;\n';
    }
  }

  /** Counts a step of a loop. */
  #step(): string {
    return this.form === 'plain' ? 'if (--S[1] < 0) pause();\n' : 'if (--S[1] < 0) yield;\n';
  }

  /**
   * A function that uses no variable of the running program is made once. The program only calls it, so it cannot notice that the function
   * is the same one each time.
   */
  #localFunction({ variable, body }: StatementOf<'localFunction'>): string {
    const name = this.variable(variable);
    // The other form of the function around it has written it already.
    if (variable.isConstant) return '';
    variable.isConstant =
      !variable.assigned &&
      variable.uses === variable.calls &&
      [...body.upvalues].every(
        (upvalue) => upvalue === variable || upvalue.isConstant || upvalue.known !== undefined,
      );
    const code = this.functionText(body);
    if (!variable.isConstant) return `let ${name}; ${name} = ${code};\n`;
    this.parts.functions.push(`${name} = ${code}`);
    return '';
  }

  #local({ variables, values }: StatementOf<'local'>): string {
    const names = variables.map((variable) => this.variable(variable));
    if (values.length === names.length) {
      const declarations = values.map((value, i) => `${names[i]} = ${this.value(value)}`);
      values.forEach((value, i) => {
        const variable = variables[i]!;
        if (variable.assigned) return;
        if (isNumber(value)) variable.type = 'number';
        variable.known = this.known(value);
      });
      return `let ${declarations.join(', ')};\n`;
    }
    return `let ${names.join(', ')};\n${this.#spread(names, values)}`;
  }

  /** Gives values to variables that have none yet. Missing values are nil, surplus ones are calculated all the same. */
  #spread(names: readonly string[], values: readonly Expression[]): string {
    const last = values.at(-1);
    const hasMore = last !== undefined && isMultiple(last) && names.length > values.length;
    const single = hasMore ? values.slice(0, -1) : values;
    let code = single
      .map((value, i) =>
        i < names.length ? `${names[i]} = ${this.value(value)};\n` : this.#unused(value),
      )
      .join('');
    if (!hasMore) return code;
    const open = names.slice(single.length);
    if (last.kind === 'varargs') {
      return code + open.map((name, i) => `${name} = rest[${i}];\n`).join('');
    }
    const results = this.temporary();
    code += `if (isArray(${results} = ${this.call(last as Call)})) {\n${results} = ${this.allOf(results)};\n`;
    code += open.map((name, i) => `${name} = ${results}[${i}];\n`).join('');
    return `${code}} else ${open[0]} = ${results};\n`;
  }

  #unused(value: Expression): string {
    return `${this.temporary()} = ${this.value(value)};\n`;
  }

  #callStatement(call: Call): string {
    const settle = this.form === 'plain' ? 'firstOf(TAIL_CALL)' : 'yield* settle(TAIL_CALL)';
    return `if (${this.call(call, 'statement')} === TAIL_CALL) ${settle};\n`;
  }

  #assign({ targets, values, line }: StatementOf<'assign'>): string {
    const [target] = targets;
    const [value] = values;
    if (targets.length === 1 && values.length === 1) return this.#assignOne(target!, value!, line);
    // Objects and keys are calculated first, then all values; the last variable gets its value first.
    let code = '';
    const stores = targets.map((one) => {
      if (one.kind !== 'index') return (text: string) => this.#store(one, [], text, line);
      const { setup, texts } = this.#copied([one.object, one.key]);
      code += setup;
      return (text: string) => this.#store(one, texts, text, line);
    });
    const names = targets.map(() => this.temporary());
    // Intermediate values keep what they had before.
    if (values.length < targets.length) code += `${names.join(' = ')} = undefined;\n`;
    code += this.#spread(names, values);
    return (
      code +
      stores
        .map((store, i) => store(names[i]!))
        .reverse()
        .join('')
    );
  }

  #copied(expressions: readonly Expression[]): { setup: string; texts: string[] } {
    let setup = '';
    const texts = expressions.map((expression) => {
      if (expression.kind === 'string') return textOf(expression.value);
      const code = this.value(expression);
      const name = this.temporary();
      setup += `${name} = ${code};\n`;
      return name;
    });
    return { setup, texts };
  }

  #assignOne(target: Target, value: Expression, line: number): string {
    if (target.kind === 'local')
      return `${this.variable(target.variable)} = ${this.value(value)};\n`;
    const operands = target.kind === 'global' ? [value] : [target.object, target.key, value];
    const { setup, texts } = this.operands(operands);
    const code = setup === '' ? '' : `${setup.slice(0, -2)};\n`;
    return code + this.#store(target, texts.slice(0, -1), texts.at(-1)!, line);
  }

  /** `value` stands for a value that is ready, and so do the texts of the object and its key. */
  #store(target: Target, [object, key]: readonly string[], value: string, line: number): string {
    if (target.kind === 'local') return `${this.variable(target.variable)} = ${value};\n`;
    if (target.kind === 'global') {
      const site = this.site(line);
      const name = this.parts.name(target.name);
      return `if (!globals.putField(${name}, ${value})) setIndex(globals, ${textOf(target.name)}, ${value}, ${site});\n`;
    }
    const site = this.site(line, [target.object]);
    const put =
      target.key.kind === 'string'
        ? `putField(${this.parts.name(target.key.value)}, ${value})`
        : `put(${key}, ${value})`;
    return `if (!(${object} instanceof LuaTable && ${object}.${put})) setIndex(${object}, ${key}, ${value}, ${site});\n`;
  }

  #repeat({ block, condition }: StatementOf<'repeat'>): string {
    const test = endsWithJump(block) ? '' : `if (${this.condition(condition)}) break;\n`;
    return `while (true) {\n${this.#step()}${this.block(block)}${test}}\n`;
  }

  #if({ clauses, otherwise }: StatementOf<'if'>): string {
    if (clauses.length > NESTED_CLAUSES_MAX) return this.#manyClauses(clauses, otherwise);
    const written = clauses.map(
      ({ condition, block }) => `if (${this.condition(condition)}) {\n${this.block(block)}}`,
    );
    if (otherwise !== undefined) written.push(`{\n${this.block(otherwise)}}`);
    return `${written.join(' else ')}\n`;
  }

  /** For JavaScript, each `else if` lies inside the one before, and its compiler has no room for thousands of them. */
  #manyClauses(
    clauses: StatementOf<'if'>['clauses'],
    otherwise: readonly Statement[] | undefined,
  ): string {
    const label = `clauses${++this.#labels}`;
    const written = clauses.map(
      ({ condition, block }) =>
        `if (${this.condition(condition)}) {\n${this.block(block)}break ${label};\n}\n`,
    );
    return `${label}: {\n${written.join('')}${this.block(otherwise ?? [])}}\n`;
  }

  /**
   * The C runtime subtracts the step from the start and adds it again, so that fractions come out as there. Values are numbers, or
   * strings that stand for one.
   */
  #for({ variable, start, limit, step, block, line }: StatementOf<'for'>): string {
    const { id } = variable;
    const by = step ?? ({ kind: 'number', value: 1 } as const);
    const isCounted = isInteger(start) && isInteger(by);
    let code = `let a${id} = ${this.value(start)}, b${id} = ${this.value(limit)}, d${id} = ${this.value(by)};\n`;
    const check = (name: string, value: Expression, what: string): void => {
      if (isNumber(value)) return;
      code += `if (typeof ${name}${id} !== 'number') ${name}${id} = loopNumber(${name}${id}, '${what}', ${this.site(line)});\n`;
    };
    check('a', start, 'initial value');
    check('b', limit, 'limit');
    check('d', by, 'step');
    const up = `i${id} <= b${id}`;
    const down = `i${id} >= b${id}`;
    let test = `d${id} > 0 ? ${up} : ${down}`;
    if (by.kind === 'number') test = by.value > 0 ? up : down;
    const first = isCounted ? `a${id}` : `a${id} - d${id} + d${id}`;
    if (!variable.assigned) variable.type = 'number';
    return `{\n${code}for (let i${id} = ${first}; ${test}; i${id} += d${id}) {\n${this.#step()}let ${this.variable(variable)} = i${id};\n${this.#stamps([variable])}${this.block(block)}}\n}\n`;
  }

  /** `pairs` and `ipairs` go through a table without calling their functions. */
  #forIn({ variables, values, block, line }: StatementOf<'forIn'>): string {
    const id = variables[0]!.id;
    const names = variables.map((variable) => this.variable(variable));
    const [first, second] = names;
    const results = this.temporary();
    const number = this.siteNumber(line);
    let code = `{\nlet f${id}, o${id}, j${id};\n${this.#spread([`f${id}`, `o${id}`, `j${id}`], values)}`;
    code += `if (typeof f${id} !== 'function') f${id} = callable(f${id}, s[${number}]);\n`;
    code += `const w${id} = traversal(f${id}, o${id}, j${id});\nlet i${id} = 0;\n`;
    code += `while (true) {\nlet ${names.join(', ')};\nif (w${id} !== 0) {\n`;
    code += `if ((i${id} = w${id} === 1 ? o${id}.advance(i${id}) : o${id}.advanceItem(i${id})) === 0) break;\n`;
    code += `${first} = o${id}.keyAt(i${id});\n`;
    if (second !== undefined) code += `${second} = o${id}.valueAt(i${id});\n`;
    code += `} else {\nS[E] = ${number};\nif (isArray(${results} = f${id}(o${id}, j${id}))) {\n${results} = ${this.allOf(results)};\n`;
    code += names.map((name, i) => `${name} = ${results}[${i}];\n`).join('');
    code += `} else ${first} = ${results};\nif (${first} === undefined) break;\nj${id} = ${first};\n}\n`;
    return `${code}${this.#step()}${this.#stamps(variables)}${this.block(block)}}\n}\n`;
  }

  #return(values: readonly Expression[]): string {
    const [value] = values;
    if (value === undefined) return `${this.#leave()}return NOTHING;\n`;
    const results = this.#results(values);
    if (!this.frame.isPushed) return `return ${results};\n`;
    const name = this.temporary();
    return `${name} = ${results}; S[0] = D; return ${name};\n`;
  }

  #results(values: readonly Expression[]): string {
    const [value] = values as [Expression];
    if (values.length > 1) return `[${this.list(values)}]`;
    if (value.kind === 'varargs') return 'rest';
    if (value.kind === 'call' || value.kind === 'method') return this.call(value, 'tail');
    return this.value(value);
  }
}

function isInteger(expression: Expression): boolean {
  return expression.kind === 'number' && Number.isInteger(expression.value);
}

function endsWithReturn(block: readonly Statement[]): boolean {
  return block.at(-1)?.kind === 'return';
}

function endsWithJump(block: readonly Statement[]): boolean {
  const last = block.at(-1)?.kind;
  return last === 'return' || last === 'break';
}

/** How many variables a function has, those of its blocks included. */
function countVariables(statements: readonly Statement[]): number {
  let count = 0;
  for (const statement of statements) {
    switch (statement.kind) {
      case 'local':
        count += statement.variables.length;
        break;
      case 'localFunction':
        count++;
        break;
      case 'if':
        for (const { block } of statement.clauses) count += countVariables(block);
        count += countVariables(statement.otherwise ?? []);
        break;
      case 'for':
      case 'forIn':
        count += 6 + countVariables(statement.block);
        break;
      case 'do':
      case 'while':
      case 'repeat':
        count += countVariables(statement.block);
        break;
    }
  }
  return count;
}
