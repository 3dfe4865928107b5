// Verifies guarantees about exports. Each becomes one line of a program, and the compiler checks that program against the built packages.

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { temporaryDirectory } from '../../testing/ports.ts';
import { namespaceOf, readEntries } from './entries.ts';
import type { Break, Recorded } from './guarantees.ts';

const MODULES = fileURLToPath(new URL('../../../node_modules', import.meta.url));

const HELPERS = [
  'declare function a<T>(): T;',
  'type Variant<T, K> = T extends { kind: infer Kind } ? (K extends Kind ? T : never) : never;',
  'type KeyOf<T> = T extends unknown ? keyof T : never;',
  // The compiler lets the parameters of a method widen unnoticed, but not those of a function.
  'type AsFunction<M> = M extends (...all: infer P) => infer R ? (...all: P) => R : M;',
  'type Strict<T> = { [K in keyof T]: AsFunction<T[K]> };',
  'type Exists<T> = [T] extends [never] ? "no such variant" : true;',
].join(' ');

/** `root`: a built checkout. */
export async function checkApi(root: string, guarantees: readonly Recorded[]): Promise<Break[]> {
  const entries = readEntries(root);
  const imports = [...entries.keys()].map(
    (entry) => `import * as ${namespaceOf(entry)} from '${entry}';`,
  );
  const compilerOptions = {
    module: 'nodenext',
    target: 'es2023',
    lib: ['es2023'],
    strict: true,
    exactOptionalPropertyTypes: true,
    skipLibCheck: true,
    noEmit: true,
    types: ['node'],
    typeRoots: [join(MODULES, '@types')],
    paths: Object.fromEntries([...entries].map(([entry, file]) => [entry, [file]])),
  };
  const lines = [`${imports.join(' ')} ${HELPERS}`, ...guarantees.map(statementOf)];
  const project = temporaryDirectory('slotmesh-released-');
  try {
    writeFileSync(join(project.path, 'uses.mts'), lines.join('\n'));
    writeFileSync(join(project.path, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
    const compiler = join(MODULES, 'typescript', 'bin', 'tsc');
    const options = { cwd: project.path, encoding: 'utf8', maxBuffer: 1 << 26 } as const;
    const run = spawnSync(process.execPath, [compiler, '--pretty', 'false'], options);
    if (run.status !== 0 && run.stdout === '') throw new Error(`tsc failed: ${run.stderr}`);
    return breaksIn(run.stdout, guarantees);
  } finally {
    await project.remove();
  }
}

/** The first error of each line. */
function breaksIn(output: string, guarantees: readonly Recorded[]): Break[] {
  const causes = new Map<Recorded, string>();
  for (const error of output.split(/\r?\n(?! )/).filter((text) => text !== '')) {
    const [, line, code, cause] = /^uses\.mts\((\d+),\d+\): error TS(\d+): (.*)/.exec(error) ?? [];
    const guarantee = guarantees[Number(line) - 2];
    // After a syntax error the compiler checks no types.
    const isSyntax = Number(code) < 1200;
    if (guarantee === undefined || isSyntax) throw new Error(`cannot check the records: ${error}`);
    if (!causes.has(guarantee)) causes.set(guarantee, cause);
  }
  return [...causes].map(([guarantee, cause]) => ({ guarantee, cause }));
}

/** Does what a program may do with the subject. */
function statementOf({ scope, subject, kind, text }: Recorded): string {
  const [, name, variant, access, member] = /^([^|.:]+)(?:\|([^.]+))?(\.|::)?(.*)$/.exec(subject)!;
  const exported = `${namespaceOf(scope)}.${name}`;
  const owner = variant === undefined ? exported : `Variant<${exported}, '${variant}'>`;
  const value = access === '.' ? `a<${owner}>().${member}` : `${exported}${member && `.${member}`}`;
  switch (kind) {
    case 'exists':
      return member ? `'${member}' satisfies KeyOf<${owner}>;` : `true satisfies Exists<${owner}>;`;
    case 'read':
      return `${value} satisfies ${text};`;
    case 'write':
      return `${value} = a<${text}>();`;
    case 'takes':
      if (/^(.* & )?{.*=>/.test(text)) return `a<${text}>() satisfies Strict<${owner}>;`;
      return `a<${text}>() satisfies ${owner}${member && `['${member}']`};`;
    case 'call':
      return `{ type F = ${text}; const _: F = (...all: Parameters<F>) => ${value}(...all); }`;
    case 'new':
      return `new ${value}(...a<Parameters<${text} => void>>());`;
    default:
      throw new Error(`${subject}: unknown kind of guarantee: ${kind}`);
  }
}
