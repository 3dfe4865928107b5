// Derives the guarantees of a release's exports from its declaration files.

import type { SyntaxNode } from '../source.ts';
import {
  child,
  children,
  type Declaration,
  type DeclarationFile,
  Declarations,
  referenceOf,
} from './declarations.ts';
import { findDirections } from './directions.ts';
import { isInternal, readEntries } from './entries.ts';
import type { ApiKind, Guarantee } from './guarantees.ts';

/** A member of a class or an interface, which may be inherited from another file. */
interface Member {
  readonly file: DeclarationFile;
  readonly node: SyntaxNode;
}

/** How programs use a type. One that nothing refers to counts as received. */
interface Use {
  readonly isPassed: boolean;
  readonly isReceived: boolean;
}

const RECEIVED: Use = { isPassed: false, isReceived: true };
const TYPES = new Set(['TSInterfaceDeclaration', 'TSTypeAliasDeclaration']);

/** `root`: a built checkout. `opaque`: interfaces that only the packages implement, as `entry Name`. */
export function recordApi(root: string, opaque: readonly string[] = []): Guarantee[] {
  const entries = readEntries(root);
  const declarations = new Declarations(entries);
  const scopes = [...entries.keys()].filter((entry) => !isInternal(entry));
  const exports = scopes.flatMap((scope) =>
    declarations.exportsOf(scope).map((one) => ({ scope, ...one })),
  );
  const where = (test: (one: (typeof exports)[number]) => boolean): Declaration[] =>
    exports.filter(test).map(({ declaration }) => declaration);
  const { passed, received } = findDirections(
    declarations,
    where(({ declaration }) => declaration.nodes.some(({ type }) => !TYPES.has(type))),
    new Set(where(({ scope, name }) => opaque.includes(`${scope} ${name}`))),
  );
  return exports.flatMap(({ scope, name, isTypeOnly, declaration }) => {
    const isPassed = passed.has(declaration);
    const use = { isPassed, isReceived: !isPassed || received.has(declaration) };
    const recorder = new Recorder(declarations, scope);
    for (const node of declaration.nodes) {
      recorder.declaration(name, { file: declaration.file, node }, use, isTypeOnly);
    }
    return recorder.guarantees;
  });
}

class Recorder {
  readonly guarantees: Guarantee[] = [];
  readonly #declarations: Declarations;
  readonly #scope: string;

  constructor(declarations: Declarations, scope: string) {
    this.#declarations = declarations;
    this.#scope = scope;
  }

  declaration(name: string, { file, node }: Member, use: Use, isTypeOnly: boolean): void {
    const parameters = children(child(node, 'typeParameters'), 'params').map(() => 'any');
    const type = parameters.length === 0 ? name : `${name}<${parameters.join()}>`;
    if (node.type === 'TSDeclareFunction') {
      this.#add(name, 'call', this.#signature(file, node));
    } else if (node.type === 'VariableDeclarator') {
      // The value of a constant may change, so only the kind of a literal is kept.
      const literal = child(node, 'init');
      const value = (child(literal, 'argument') ?? literal)?.value;
      this.#add(name, 'read', literal ? typeof value : this.#typeOf(file, child(node, 'id')));
    } else if (node.type === 'TSTypeAliasDeclaration') {
      this.#add(type, 'exists');
      this.#alias(type, file, child(node, 'typeAnnotation')!, use);
    } else if (node.type === 'TSInterfaceDeclaration') {
      this.#add(type, 'exists');
      // Bases such as `Pick<Other, 'name'>` have no members to list.
      const computed = children(node, 'extends')
        .filter((base) => this.#baseOf(file, base) === undefined)
        .map((base) => `${this.#declarations.print(file, base)} & `);
      this.#shape(type, this.#membersOf(file, node), use, computed.join(''));
    } else {
      this.#add(type, 'exists');
      if (!isTypeOnly) this.#add(name, 'read', 'object');
      this.#class(name, type, this.#membersOf(file, node), isTypeOnly);
    }
  }

  #class(name: string, type: string, members: readonly Member[], isTypeOnly: boolean): void {
    for (const member of members) {
      const { file, node } = member;
      if (node.accessibility === 'private' || node.accessibility === 'protected') continue;
      if (node.kind === 'constructor') {
        if (!isTypeOnly) this.#add(name, 'new', this.#parameters(file, child(node, 'value')!));
      } else if (!node.static || !isTypeOnly) {
        this.#member(node.static ? `${name}::` : `${type}.`, member, RECEIVED);
      }
    }
    if (isTypeOnly || members.some(({ node }) => node.kind === 'constructor')) return;
    this.#add(name, 'new', '()');
  }

  #alias(name: string, file: DeclarationFile, body: SyntaxNode, use: Use): void {
    const variants = body.type === 'TSUnionType' ? children(body, 'types') : [body];
    const kinds = variants.map(kindOf);
    for (const [i, variant] of variants.entries()) {
      const members = children(variant, 'members').map((node) => ({ file, node }));
      const kind = kinds[i];
      if (variants.length === 1 && members.length > 0) this.#shape(name, members, use);
      else if (kind !== undefined && kinds.indexOf(kind) === kinds.lastIndexOf(kind)) {
        const others = members.filter(({ node }) => nameOf(node) !== 'kind');
        this.#add(`${name}|${kind}`, 'exists');
        if (use.isPassed) this.#add(name, 'takes', this.#declarations.print(file, variant));
        for (const member of others) this.#member(`${name}|${kind}.`, member, use);
      } else {
        // A received object may get more members, so an old one need not be a value of the type.
        const text = this.#declarations.print(file, variant);
        // With `any` for its parameter, the body of a recursive conditional type is no value of that type.
        const isRecursive = variant.type === 'TSConditionalType' && text.includes(`.${name}`);
        if (text === 'keyof any' || isRecursive) continue;
        if (use.isPassed || members.length === 0) this.#add(name, 'takes', text);
        else for (const { node } of members) this.#add(`${name}.${nameOf(node)}`, 'exists');
      }
    }
  }

  #shape(name: string, members: readonly Member[], use: Use, bases = ''): void {
    for (const member of members) this.#member(`${name}.`, member, use);
    if (!use.isPassed) return;
    const texts = members.map(({ file, node }) => {
      if (node.type !== 'TSMethodSignature') return this.#declarations.print(file, node);
      const result = this.#typeOf(file, node, 'returnType');
      const head = `${nameOf(node)}${node.optional ? '?' : ''}`;
      if (node.kind === 'get') return `${head}: ${result}`;
      return `${head}: ${this.#parameters(file, node)} => ${result}`;
    });
    this.#add(
      name,
      'takes',
      `${bases}{ ${texts.map((text) => text.replace(/;$/, '')).join('; ')} }`,
    );
  }

  #member(prefix: string, { file, node }: Member, use: Use): void {
    const name = nameOf(node);
    if (name === undefined) return;
    const subject = prefix + name;
    const method = child(node, 'value') ?? node;
    if (!use.isReceived) {
      // `takes` covers the type, but not that an optional member is gone.
      this.#add(subject, 'exists');
    } else if (node.kind === 'get') {
      this.#add(subject, 'read', this.#typeOf(file, method, 'returnType'));
    } else if (node.kind === 'set') {
      this.#add(subject, 'write', this.#typeOf(file, children(method, 'params')[0]));
    } else if (node.kind === 'method') {
      if (node.optional) this.#add(subject, 'exists');
      else this.#add(subject, 'call', this.#signature(file, method));
    } else if (child(node, 'value') !== undefined) {
      this.#add(subject, 'read', typeof method.value);
    } else {
      const type = this.#typeOf(file, node);
      // A list of words may grow, but no word may go.
      if (/^'[\w-]+'( \| '[\w-]+')+$/.test(type)) this.#add(subject, 'takes', type);
      else this.#add(subject, 'read', node.optional ? `(${type}) | undefined` : type);
      if (!node.readonly) this.#add(subject, 'write', type);
    }
  }

  /** An adapter such as `Lenient<current.Port, Defaults>` has the members of the interface that it adapts. */
  #baseOf(file: DeclarationFile, base: SyntaxNode): Declaration | undefined {
    return this.#declarations.find(file, adaptedName(base) ?? referenceOf(base));
  }

  /** With those of its bases in this project. */
  #membersOf(file: DeclarationFile, node: SyntaxNode): Member[] {
    const own = children(child(node, 'body'), 'body').map((one) => ({ file, node: one }));
    const superClass = child(node, 'superClass')?.name as string | undefined;
    const bases = children(node, 'extends').map((base) => this.#baseOf(file, base));
    const inherited = [this.#declarations.find(file, superClass), ...bases].flatMap((base) =>
      base === undefined ? [] : this.#membersOf(base.file, base.nodes[0]),
    );
    // The first class or interface that has a name decides, with all its overloads.
    const all = [...own, ...inherited];
    const isFirst = (one: Member): boolean => {
      const first = all.find((other) => nameOf(other.node) === nameOf(one.node))!;
      return first === one || (own.includes(first) ? own.includes(one) : isOverload(first, one));
    };
    return all.filter(isFirst);
  }

  #signature(file: DeclarationFile, node: SyntaxNode): string {
    const returned = child(child(node, 'returnType'), 'typeAnnotation');
    const isOpen = returned?.type === 'TSTypePredicate' || returned?.type === 'TSThisType';
    const result = isOpen ? 'unknown' : this.#declarations.print(file, returned);
    return `${this.#parameters(file, node)} => ${result}`;
  }

  /** Their names are no part of a guarantee. */
  #parameters(file: DeclarationFile, node: SyntaxNode): string {
    const texts = children(node, 'params').map((one, i) => {
      const name = `${one.type === 'RestElement' ? '...' : ''}${String.fromCharCode(97 + i)}`;
      const type = this.#typeOf(file, one);
      // `Parameters` does not match a readonly rest.
      if (one.type === 'RestElement') return `${name}: ${type.replace(/^readonly /, '')}`;
      return `${name}${one.optional ? '?' : ''}: ${type}`;
    });
    return `(${texts.join(', ')})`;
  }

  #typeOf(file: DeclarationFile, node: SyntaxNode | undefined, field = 'typeAnnotation'): string {
    return this.#declarations.print(file, child(child(node, field), 'typeAnnotation'));
  }

  #add(subject: string, kind: ApiKind, text = ''): void {
    this.guarantees.push({ scope: this.#scope, subject, kind, text });
  }
}

/** The name from an imported namespace at which the first type arguments end, if they do. */
function adaptedName(type: SyntaxNode): string | undefined {
  const [first] = children(child(type, 'typeArguments'), 'params');
  if (first !== undefined) return adaptedName(first);
  return referenceOf(type)?.includes('.') ? referenceOf(type) : undefined;
}

function isOverload(first: Member, other: Member): boolean {
  return first.file === other.file && first.node.type === 'MethodDefinition';
}

/** Undefined for private and computed members, and for those without a name. */
function nameOf(member: SyntaxNode): string | undefined {
  const key = child(member, 'key');
  return key?.type === 'Identifier' && !member.computed ? String(key.name) : undefined;
}

/** The word in the `kind` of an object type. */
function kindOf(type: SyntaxNode): string | undefined {
  const member = children(type, 'members').find((one) => nameOf(one) === 'kind');
  const annotation = child(child(member, 'typeAnnotation'), 'typeAnnotation');
  return child(annotation, 'literal')?.value as string | undefined;
}
