// Makes the tests of a release run against today's packages. Each source module of the release is replaced by one that takes its
// public names from today's entries. A test that needs any other name is no test of public names.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseSource, type SyntaxNode } from '../source.ts';
import { isInternal, readEntries } from './entries.ts';

/** A value that a module imports or re-exports. */
interface Use {
  /** An absolute path, or the specifier of a package. */
  readonly from: string;
  /** `*` for the whole module. */
  readonly name: string;
  readonly exportedAs?: string | undefined;
}

interface Module {
  readonly uses: readonly Use[];
  /** Without its imports. */
  readonly code: string;
}

const isSource = (file: string): boolean => /\/(packages|apps)\/[\w-]+\/src\//.test(file);
const isTool = (file: string): boolean => /\/(packages|apps)\/[\w-]+\/(bench|mutants)\//.test(file);
const nameOf = (node: unknown) => (node as { name?: string } | undefined)?.name;
const isType = (node: SyntaxNode): boolean => (node.importKind ?? node.exportKind) === 'type';

function readModule(file: string): Module {
  const { program, imports, text } = parseSource(file, readFileSync(file, 'utf8'));
  const resolve = (path: string) => (path.startsWith('.') ? join(dirname(file), path) : path);
  const uses: Use[] = imports
    .filter(({ dynamic }) => dynamic)
    .map(({ specifier }) => ({ from: resolve(specifier), name: '*' }));
  let code = '';
  for (const node of program.body as SyntaxNode[]) {
    if (!node.source) code += text.slice(node.start, node.end);
    if (!node.source || isType(node)) continue;
    const from = resolve((node.source as { value: string }).value);
    const specifiers = (node.specifiers ?? []) as SyntaxNode[];
    if (specifiers.length === 0) uses.push({ from, name: '*' });
    for (const { imported, exported, local } of specifiers.filter((one) => !isType(one))) {
      const name = nameOf(exported ? local : imported) ?? '*';
      uses.push({ from, name, exportedAs: nameOf(exported) });
    }
  }
  return { uses, code };
}

/** For each source module and each of its public names, the statement that exports the name from its entry. */
function publicNames(checkout: string): Map<string, Map<string, string>> {
  const modules = new Map<string, Map<string, string>>();
  for (const [entry, types] of readEntries(checkout)) {
    if (isInternal(entry)) continue;
    const index = types.replace(/(.*)\/dist\/(.*)\.d\.ts$/, '$1/src/$2.ts');
    modules.set(index, new Map([['*', `export * from '${entry}';`]]));
    for (const { from, name, exportedAs } of readModule(index).uses) {
      if (exportedAs === undefined || !isSource(from)) continue;
      const statement = `export { ${exportedAs} as ${name} } from '${entry}';`;
      modules.set(from, (modules.get(from) ?? new Map()).set(name, statement));
    }
  }
  return modules;
}

/** The tests of one checkout, as users of its public names. */
export class PublicTests {
  readonly #checkout: string;
  readonly #sources: ReadonlyMap<string, ReadonlyMap<string, string>>;
  readonly #modules = new Map<string, Module>();

  constructor(checkout: string) {
    this.#checkout = checkout;
    this.#sources = publicNames(checkout);
  }

  /**
   * The code of a test and of its helpers, with public names in the place of imports. So a moved source file does not change it.
   * Null if the test is missing, tests benchmarks or mutants, needs a name that is not public, or uses no public one.
   */
  contentOf(test: string): string | null {
    const path = join(this.#checkout, test);
    if (!existsSync(path)) return null;
    const files = new Set([path]);
    const names = new Set<string>();
    for (const file of files) {
      for (const { from, name } of this.#read(file).uses) {
        if (isInternal(from) || (file === path && isTool(from))) return null;
        if (isSource(from)) {
          const statements = this.#sources.get(from);
          const statement = statements?.get(name) ?? statements?.get('*');
          if (statement === undefined) return null;
          names.add(statement);
        } else if (from.startsWith(this.#checkout) && from.endsWith('.ts')) files.add(from);
        else if (/^@?slotmesh\b/.test(from)) names.add(`${name} of ${from}`);
      }
    }
    if (names.size === 0) return null;
    // The shared tools start servers and clients. A change of them changes no expectation.
    const own = [...files].filter((file) => !file.startsWith(join(this.#checkout, 'scripts')));
    const code = own.map((file) => this.#read(file).code);
    return [...names, ...code].sort().join('\n');
  }

  /** Overwrites each source module that has public names. Only for a copy of a release. */
  replaceSources(): void {
    for (const [file, names] of this.#sources) writeFileSync(file, [...names.values()].join('\n'));
  }

  #read(file: string): Module {
    const module = this.#modules.get(file) ?? readModule(file);
    this.#modules.set(file, module);
    return module;
  }
}
