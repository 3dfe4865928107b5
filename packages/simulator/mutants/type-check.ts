// The `replace` of an edit is text, which no build compiles. This check gives it to the compiler, in a copy of the sources. A mutant
// that uses a name which has gone would throw, or do nothing, and only a long search would show that.

import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ACTIVE, withMutants } from './edit.ts';
import type { Mutant } from './mutant.ts';

const PACKAGES = fileURLToPath(new URL('../../', import.meta.url));
const TYPESCRIPT = dirname(createRequire(import.meta.url).resolve('typescript/package.json'));

/** Mutants are JavaScript, so only these errors count: syntax, unknown names and members, a use before the declaration, and calls that do not fit. */
const ERROR =
  /^(.+?)\((\d+),\d+\): error TS(1[01]\d\d|2304|2448|2552|2339|2551|18016|2349|2554|2345): (.*)/gm;
const COPY = new RegExp(`${ACTIVE} === "(.+?)"`, 'g');

const COMPILER_OPTIONS = {
  ...{ target: 'ES2023', module: 'NodeNext', types: [], strict: true, noEmit: true },
  allowImportingTsExtensions: true,
  paths: {
    '@slotmesh/*/internal': ['./*/src/internal/index.ts'],
    '@slotmesh/*': ['./*/src/index.ts'],
  },
};

/** What the compiler refuses in these mutants, one line each. */
export function typeErrors(mutants: readonly Mutant[]): string[] {
  const directory = mkdtempSync(join(tmpdir(), 'slotmesh-mutant-'));
  const write = (path: string, text: string): void => writeFileSync(join(directory, path), text);
  try {
    for (const name of readdirSync(PACKAGES)) {
      if (!existsSync(join(PACKAGES, name, 'src'))) continue;
      cpSync(join(PACKAGES, name, 'src'), join(directory, name, 'src'), { recursive: true });
    }
    const texts = new Map<string, string>();
    for (const file of new Set(mutants.flatMap(({ edits }) => edits.map((edit) => edit.file)))) {
      texts.set(file, withMutants(file, readFileSync(join(PACKAGES, file), 'utf8'), mutants));
    }
    for (const [file, text] of texts) write(file, text);
    write('package.json', '{ "type": "module" }');
    write('global.d.ts', `declare const ${ACTIVE}: string;`);
    const files = ['global.d.ts', ...texts.keys()];
    write('tsconfig.json', JSON.stringify({ compilerOptions: COMPILER_OPTIONS, files }));
    const tsc = [join(TYPESCRIPT, 'bin', 'tsc'), '--pretty', 'false'];
    const { stdout } = spawnSync(process.execPath, tsc, { cwd: directory, encoding: 'utf8' });
    return [...stdout.matchAll(ERROR)].flatMap(([, file, line, , message]) => {
      const above = texts.get(file)?.split('\n', Number(line)).join('\n') ?? '';
      const name = [...above.matchAll(COPY)].at(-1)?.[1];
      const mutant = mutants.find((one) => one.name === name);
      return mutant === undefined || isExpected(mutant, message) ? [] : [`${name}: ${message}`];
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** A mutant may keep a state in a member that it assigns, and may make code unreachable. */
function isExpected({ edits }: Mutant, message: string): boolean {
  const [, member] = /^Property '(\w+)' does not exist/.exec(message) ?? [];
  const assignment = new RegExp(`\\.${member} (\\|\\||\\?\\?)?= `);
  return message.includes("type 'never'") || edits.some(({ replace }) => assignment.test(replace));
}
