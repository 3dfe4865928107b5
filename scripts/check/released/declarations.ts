// The declaration files of a built checkout: what a name refers to, and how a type is written in a record.

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseSync } from 'vite';
import { isNode, type SyntaxNode, walk } from '../source.ts';
import { isInternal, namespaceOf } from './entries.ts';

/** A name at the top of a file. */
export interface Declaration {
  readonly file: DeclarationFile;
  /** Several for the overloads of a function, and for a value and a type of one name. */
  readonly nodes: SyntaxNode[];
}

export interface DeclarationFile {
  readonly path: string;
  readonly text: string;
  readonly declared: Map<string, Declaration>;
  /** Imports and re-exports, by their names in this file. */
  readonly links: Map<string, { readonly from: string; readonly name: string }>;
  readonly exported: Map<string, { readonly isTypeOnly: boolean }>;
}

/** The node in a field, if there is one. */
export function child(node: SyntaxNode | undefined, field: string): SyntaxNode | undefined {
  const value = node?.[field];
  return isNode(value) ? value : undefined;
}

/** The nodes in a field that holds a list. */
export function children(node: SyntaxNode | undefined, field: string): SyntaxNode[] {
  return (node?.[field] ?? []) as SyntaxNode[];
}

/** The field with the name, in each kind of node that refers to a declaration. */
const NAME_FIELDS = new Map([
  ['TSTypeReference', 'typeName'],
  ['TSTypeQuery', 'exprName'],
  ['TSInterfaceHeritage', 'expression'],
]);

/** The name of the declaration that a node refers to, if it does. One of an imported namespace is `namespace.Name`. */
export function referenceOf(node: SyntaxNode): string | undefined {
  const name = child(node, NAME_FIELDS.get(node.type) ?? '');
  const left = (child(name, 'left') ?? child(name, 'object'))?.name;
  const right = (child(name, 'right') ?? child(name, 'property'))?.name;
  return (left === undefined ? name?.name : `${left}.${right}`) as string | undefined;
}

export class Declarations {
  readonly #entries: ReadonlyMap<string, string>;
  readonly #files = new Map<string, DeclarationFile>();
  readonly #publicNames = new Map<Declaration, string>();

  /** `entries`: declaration files by the names that programs import. */
  constructor(entries: ReadonlyMap<string, string>) {
    this.#entries = entries;
    // A record prefers a public name, also for a class from the entry `internal` of another package.
    const sorted = [...entries].sort(([a], [b]) => Number(isInternal(a)) - Number(isInternal(b)));
    for (const [entry, path] of sorted) {
      for (const { name, declaration } of this.exportsOf(entry)) {
        const isOwn = declaration.file.path.startsWith(join(dirname(path), '/'));
        if (!isOwn && this.isPublic(declaration)) continue;
        this.#publicNames.set(declaration, `${namespaceOf(entry)}.${name}`);
      }
    }
  }

  exportsOf(entry: string): { name: string; isTypeOnly: boolean; declaration: Declaration }[] {
    const file = this.#read(this.#entries.get(entry)!);
    return [...file.exported].map(([name, { isTypeOnly }]) => {
      const declaration = this.find(file, name);
      if (declaration === undefined) throw new Error(`${file.path}: ${name} is not declared`);
      return { name, isTypeOnly, declaration };
    });
  }

  isPublic(declaration: Declaration): boolean {
    return this.#publicNames.has(declaration);
  }

  /** Undefined for globals, type parameters, and names of other projects. */
  find(file: DeclarationFile, name: string | undefined): Declaration | undefined {
    if (name === undefined) return undefined;
    const [first, member] = name.split('.');
    const link = file.links.get(first);
    if (link === undefined) return file.declared.get(name);
    const path = link.from.startsWith('.')
      ? join(dirname(file.path), link.from.replace(/\.[jt]s$/, '.d.ts'))
      : this.#entries.get(link.from);
    return path === undefined ? undefined : this.find(this.#read(path), member ?? link.name);
  }

  /**
   * A type on one line, valid outside its file. Public types are written by their names. Others are written out if they are plain data, and
   * are `any` otherwise, as type parameters are.
   */
  print(file: DeclarationFile, type: SyntaxNode | undefined, open: Declaration[] = []): string {
    if (type === undefined) return 'any';
    let text = '';
    let at = type.start;
    walk(type, (node) => {
      const name = referenceOf(node);
      if (name === undefined || node.start < at) return;
      const replacement = this.#printReference(file, name, node, open);
      if (replacement === null) return;
      text += file.text.slice(at, node.start) + replacement;
      at = node.end;
    });
    return (text + file.text.slice(at, type.end))
      .replace(/\/\*[\s\S]*?\*\/|\breadonly (?=\w+\??:)/g, '')
      .replace(/Parameters<any\['\w+'\]>\[\d\]/g, 'any')
      .replace(/\s+/g, ' ')
      .replace(/; }/g, ' }');
  }

  /** Null for a global. */
  #printReference(
    file: DeclarationFile,
    name: string,
    node: SyntaxNode,
    open: Declaration[],
  ): string | null {
    const declaration = this.find(file, name);
    const given = children(child(node, 'typeArguments'), 'params');
    const list = given.map((one) => this.print(file, one, open)).join(', ');
    const named = (path: string): string =>
      `${node.type === 'TSTypeQuery' ? 'typeof ' : ''}${path}${list && `<${list}>`}`;
    if (declaration === undefined) {
      const link = file.links.get(name);
      if (link !== undefined) return named(`import('${link.from}').${link.name}`);
      return isTypeParameter(file, name) ? 'any' : null;
    }
    const publicName = this.#publicNames.get(declaration);
    if (publicName !== undefined) return named(publicName);
    const body = open.includes(declaration) ? undefined : plainDataOf(declaration.nodes[0]);
    const text = this.print(declaration.file, body, [...open, declaration]);
    return /^\w+$/.test(text) || body?.type === 'TSInterfaceBody' ? text : `(${text})`;
  }

  #read(path: string): DeclarationFile {
    const file = this.#files.get(path) ?? parseDeclarations(path);
    this.#files.set(path, file);
    return file;
  }
}

function isTypeParameter(file: DeclarationFile, name: string): boolean {
  return file.declared.has(`<${name}>`);
}

/** The body of an alias, or of an interface without methods and bases. */
function plainDataOf(node: SyntaxNode): SyntaxNode | undefined {
  if (node.type === 'TSTypeAliasDeclaration') return child(node, 'typeAnnotation');
  if (node.type !== 'TSInterfaceDeclaration' || children(node, 'extends').length > 0) return;
  const body = child(node, 'body');
  const isPlain = children(body, 'body').every(({ type }) => type === 'TSPropertySignature');
  return isPlain ? body : undefined;
}

function parseDeclarations(path: string): DeclarationFile {
  const text = readFileSync(path, 'utf8');
  const program = parseSync(path, text, { sourceType: 'module' }).program as unknown as SyntaxNode;
  const file: DeclarationFile = {
    path,
    text,
    declared: new Map(),
    links: new Map(),
    exported: new Map(),
  };
  const declare = (name: string, node: SyntaxNode): void => {
    file.declared.set(name, { file, nodes: [...(file.declared.get(name)?.nodes ?? []), node] });
  };
  const nameIn = (node: SyntaxNode, field: string) => child(node, field)?.name as string;
  for (const statement of children(program, 'body')) {
    const from = child(statement, 'source')?.value as string | undefined;
    for (const one of children(statement, 'specifiers')) {
      const isExport = one.type === 'ExportSpecifier';
      const here = nameIn(one, isExport ? 'exported' : 'local');
      const name = nameIn(one, isExport ? 'local' : 'imported');
      if (from !== undefined) file.links.set(here, { from, name });
      const isTypeOnly = one.exportKind === 'type' || statement.exportKind === 'type';
      if (isExport) file.exported.set(here, { isTypeOnly });
    }
    const inner = child(statement, 'declaration') ?? statement;
    for (const node of [inner, ...children(inner, 'declarations')]) {
      const name = nameIn(node, 'id');
      if (name === undefined) continue;
      declare(name, node);
      if (inner !== statement) file.exported.set(name, { isTypeOnly: false });
    }
  }
  walk(program, (node) => {
    if (node.type === 'TSTypeParameter') declare(`<${nameIn(node, 'name')}>`, node);
  });
  return file;
}
