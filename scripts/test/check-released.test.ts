import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { withMainPackage } from '../check/changesets.ts';
import { checkDeprecated } from '../check/deprecated.ts';
import { checkApi } from '../check/released/check-api.ts';
import { checkDirectives, recordDirectives } from '../check/released/directives.ts';
import {
  type Break,
  formatRecord,
  type Guarantee,
  parseRecord,
} from '../check/released/guarantees.ts';
import { checkNewNames } from '../check/released/new-names.ts';
import { checkPrograms, recordPrograms } from '../check/released/programs.ts';
import { recordApi } from '../check/released/record-api.ts';
import { findingsOf } from '../check/released/released.ts';
import { parseSource } from '../check/source.ts';
import { buildVersion } from '../check/versions.ts';
import type { Package } from '../check/workspace.ts';
import { testFolder, useFolder } from '../testing/lifetimes.ts';

const directory = useFolder();

let checkouts = 0;
function checkout(files: Record<string, string | object>): string {
  const root = join(directory, String(checkouts++));
  for (const [path, content] of Object.entries({ 'package.json': { type: 'module' }, ...files })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(
      join(root, path),
      typeof content === 'string' ? content : JSON.stringify(content),
    );
  }
  return root;
}

const stored = (guarantees: Guarantee[]) => parseRecord('v1', formatRecord(guarantees));
const subjectsOf = (breaks: Break[]) => [...new Set(breaks.map((one) => one.guarantee.subject))];

describe('exports', () => {
  const RELEASED = `
    interface Hidden { size: number | string }
    declare class Base { inherited(): void }
    export interface Port { now(): number; log(text: string): void; close?(): void }
    export interface Options { name: string; limit?: number }
    export interface Facts { readonly count: number; readonly state: 'up' | 'down' }
    export type Input = { kind: 'tick' } | { kind: 'data'; length: number };
    export type Effect = { kind: 'send'; to: number } | { kind: 'save' };
    export type Mode = 'fast' | 'safe';
    export declare const LIMIT = 10;
    export declare function parse(text: string | Uint8Array, mode?: Mode): number;
    export declare function measure(what: Hidden): void;
    export declare class Machine extends Base {
      #private;
      label: string;
      constructor(port: Port, options: Options);
      static create(): Machine;
      get facts(): Facts;
      step(input: Input): Effect[];
      pause(untilMs: number | null): void;
    }
    export {};`;

  /** Changes that break a program, with the subject that has to be reported. */
  const BREAKS: [string, string, string, string][] = [
    ['a function is gone', 'export declare function parse', 'declare function parse', 'parse'],
    ['a type is gone', 'export type Mode', 'type Mode', 'Mode'],
    ['a constant has another type', 'LIMIT = 10', "LIMIT = '10'", 'LIMIT'],
    ['a method is gone', 'pause(', 'hold(', 'Machine.pause'],
    ['an inherited method is gone', 'inherited()', 'other()', 'Machine.inherited'],
    ['a static method is gone', 'static create', 'create', 'Machine::create'],
    ['a field is read-only', 'label:', 'readonly label:', 'Machine.label'],
    ['a parameter is narrower', 'string | Uint8Array', 'string', 'parse'],
    ['a parameter of a method is narrower', 'number | null', 'number', 'Machine.pause'],
    ['a parameter is required', 'mode?:', 'mode:', 'parse'],
    ['a parameter is gone', ', mode?: Mode', '', 'parse'],
    ['a result is wider', 'Mode): number', 'Mode): number | bigint', 'parse'],
    ['a constructor needs more', 'options: Options', 'options: Options, id: number', 'Machine'],
    ['an option is gone', '; limit?: number', '', 'Options.limit'],
    ['an option is required', 'limit?:', 'limit:', 'Options'],
    ['a port needs a new member', 'now(): number;', 'now(): number; later(): void;', 'Port'],
    ['a port is given more', 'log(text: string)', 'log(text: string | null)', 'Port'],
    ['a fact may be missing', 'count:', 'count?:', 'Facts.count'],
    ['a word is gone', "'up' | 'down'", "'up'", 'Facts.state'],
    ['a mode is gone', "'fast' | 'safe'", "'fast'", 'Mode'],
    ['an input needs more', 'length: number', 'length: number; link: number', 'Input'],
    ['an effect is gone', " | { kind: 'save' }", '', 'Effect|save'],
    ['an effect lacks a member', '; to: number', '', 'Effect|send.to'],
    ['a type without a public name is narrower', 'number | string', 'number', 'measure'],
  ];

  const ADDITIONS: [string, string, string][] = [
    ['a name', 'export {};', 'export declare const MORE: string; export {};'],
    ['another value of a constant', 'LIMIT = 10', 'LIMIT = 20'],
    ['a method', '#private;', '#private; resume(): void;'],
    ['an overload', '#private;', "#private; pause(why: 'failover', untilMs: number): void;"],
    ['an optional parameter', 'mode?: Mode', 'mode?: Mode, strict?: boolean'],
    ['a wider parameter', 'string | Uint8Array', 'string | Uint8Array | null'],
    ['a wider option', 'name: string', 'name?: string | number'],
    ['an optional member of a port', 'now(): number;', 'now(): number; later?(): void;'],
    ['a fact', 'readonly count', 'readonly size: number; readonly count'],
    ['a word', "'up' | 'down'", "'up' | 'down' | 'paused'"],
    ['an input', "{ kind: 'tick' }", "{ kind: 'tick' } | { kind: 'stop' }"],
    ['an effect', "{ kind: 'save' }", "{ kind: 'save' } | { kind: 'close' }"],
    ['a member of an effect', 'to: number', 'to: number; bytes: Uint8Array'],
  ];

  // Each case is a package of its own, so that one run of the compiler judges all.
  const cases = [...BREAKS, ...ADDITIONS];
  const packageOf = (name: string, text: string, entries = ['.']) => ({
    [`packages/${name}/index.d.ts`]: text,
    [`packages/${name}/package.json`]: {
      name,
      type: 'module',
      exports: Object.fromEntries(entries.map((entry) => [entry, { types: './index.d.ts' }])),
    },
  });
  let breaks: Break[];
  const brokenIn = (scope: string) => subjectsOf(breaks.filter((b) => b.guarantee.scope === scope));
  const scopeOf = (title: string) => `p${cases.findIndex(([other]) => other === title)}`;

  beforeAll(async () => {
    const before = packageOf('sub', RELEASED, ['.', './testing']);
    const after = packageOf('sub', RELEASED);
    for (const [i, [, from, to]] of cases.entries()) {
      expect(RELEASED).toContain(from);
      Object.assign(before, packageOf(`p${i}`, RELEASED));
      Object.assign(after, packageOf(`p${i}`, RELEASED.replace(from, to)));
    }
    breaks = await checkApi(checkout(after), stored(recordApi(checkout(before))));
  });

  it.each(BREAKS)('reports that %s', (title, _from, _to, subject) => {
    expect(brokenIn(scopeOf(title))).toContain(subject);
  });

  it.each(ADDITIONS)('permits %s', (title) => {
    expect(brokenIn(scopeOf(title))).toEqual([]);
  });

  it('reports that a subpath is gone', () => {
    expect(brokenIn('sub/testing')).toContain('parse');
  });

  it('records the members of an interface that an adapter extends', async () => {
    const adapted = (members: string) =>
      checkout({
        ...packageOf(
          'lib',
          `import type * as current from './port.ts';
          export interface Port extends Omit<current.Port, 'none'> {}
          export declare function open(port: Port): void;`,
        ),
        'packages/lib/port.d.ts': `export interface Port { ${members} }`,
      });
    const record = stored(recordApi(adapted('now(): number')));
    expect(await checkApi(adapted('now(): number; more?(): void'), record)).toEqual([]);
    const broken = await checkApi(adapted('now(): number; more(): void'), record);
    expect(subjectsOf(broken)).toContain('Port');
  });
});

it('reports commands and flags that are gone, and permits new ones', async () => {
  const programs = (commands: string[], flags: string) =>
    checkout({
      'apps/a/package.json': { name: 'a', bin: Object.fromEntries(commands.map((c) => [c, 'b'])) },
      'apps/a/b': `console.log('Usage: a [options]\\n\\n${flags}')`,
    });
  const record = stored(await recordPrograms(programs(['a', 'b'], '  -p, --port N  the port')));
  const causes = async (root: string) =>
    (await checkPrograms(root, record)).map(({ guarantee, cause }) => [guarantee.subject, cause]);
  expect(await causes(programs(['a', 'b', 'c'], '  -p, --port N\\n  --host'))).toEqual([]);
  expect(await causes(programs(['a'], '  -p, --port-number N'))).toEqual([
    ['a:a', '--help lacks --port'],
    ['a:b', 'there is no such command'],
    ['a:b', 'there is no such command'],
  ]);
});

it('lets subcommands divide the help text that they shared, but lose no flag', async () => {
  const program = (flags: object) =>
    checkout({
      'apps/a/package.json': { name: 'slotmesh', bin: { slotmesh: 'b' } },
      'apps/a/b': `console.log(${JSON.stringify(flags)}[process.argv[2]] ?? '  a\\n  b\\n  c')`,
    });
  const record = stored(await recordPrograms(program({ a: '--x --y', b: '--x --y', c: '--y' })));
  expect(await checkPrograms(program({ a: '--x', b: '--y', c: '--y' }), record)).toEqual([]);
  expect(await checkPrograms(program({ a: '--x', b: '--x', c: '--y' }), record)).toMatchObject([
    { cause: '--help lacks --y' },
  ]);
});

it('reports directives that are gone or accept less, and permits more', () => {
  const node = (defaults: object, levels: string[], hzMax: number) =>
    checkout({
      'apps/node/dist/index.js': `
        export class Config { entries = () => Object.entries(${JSON.stringify(defaults)}); }
        export function loadConfigText(_, line) {
          const [name, value] = line.split(' ');
          if (name === 'hz' && !(value >= 1 && value <= ${hzMax}))
            throw new Error('argument must be between 1 and ${hzMax} inclusive');
          if (name === 'level' && !${JSON.stringify(levels)}.includes(value))
            throw new Error('argument(s) must be one of the following: ${levels.join(', ')}');
        }`,
    });
  const kept = { hz: '10', level: 'low' };
  const record = stored(recordDirectives(node({ ...kept, name: '' }, ['low', 'high'], 500)));
  const wider = node({ ...kept, name: '', more: '' }, ['low', 'high', 'top'], 1000);
  expect(checkDirectives(wider, record)).toEqual([]);
  const narrower = node(kept, ['low'], 499);
  expect(subjectsOf(checkDirectives(narrower, record))).toEqual(['hz', 'level', 'name']);
});

it('lets an exception excuse one subject of one release, and only while it is broken', () => {
  const [v1, v2] = ['v1', 'v2'].map((release) => parseRecord(release, '[a]\nf call () => void')[0]);
  const breaks = [v1, v2].map((guarantee) => ({ guarantee, cause: 'gone' }));
  const findings = findingsOf(breaks, [{ release: 'v1', scope: 'a', subjects: ['f', 'g'] }]);
  expect(findings).toMatchObject([
    { file: expect.stringContaining('v2.txt'), line: 2 },
    { message: 'v1 a g needs no exception' },
  ]);
});

const sourcesOf = (name: string, files: Record<string, string>) =>
  ({
    name,
    sources: Object.entries(files).map(([path, text]) => parseSource(`${name}/src/${path}`, text)),
  }) as unknown as Package;

it('keeps current code away from adapters, and has them documented', () => {
  const packages = [
    sourcesOf('a', {
      'index.ts': "export { old, both } from './deprecated/old.ts';",
      'uses.ts': "import { both } from './deprecated/old.ts';",
      'deprecated/other.ts': "import { old } from './old.ts';",
      'deprecated/old.ts': `/** @deprecated */ export const old = 1;
        export function both(): void; /** @deprecated */ export function both(n?: 1) {}`,
    }),
    sourcesOf('b', { 'uses.ts': "import { both, old as renamed } from 'a';" }),
  ];
  expect(checkDeprecated(packages, '`older`').map(({ message }) => message)).toEqual([
    "current code imports './deprecated/old.ts'",
    'both of a is an adapter',
    'old of a is deprecated',
    'does not list the deprecated old of a',
  ]);
});

it('sees an adapter that is exported under the name of the real class', () => {
  const packages = [
    sourcesOf('a', {
      'index.ts': `export { PublicCore as Core } from './deprecated/core.ts';
        export { other } from './core.ts';`,
      'testing/index.ts': "export { old as start } from '../deprecated/core.ts';",
      'internal/index.ts': `export { Core } from '../core.ts';
        export { old } from '../deprecated/core.ts';`,
      'deprecated/core.ts': `export class PublicCore extends Core {}
        /** @deprecated */ export const old = 1;`,
    }),
    sourcesOf('b', {
      'right.ts': "import { other } from 'a'; import { Core } from 'a/internal';",
      'wrong.ts': "import type { Core as Mine } from 'a'; export { start } from 'a/testing';",
    }),
  ];
  expect(checkDeprecated(packages, 'old').map(({ file, message }) => [file, message])).toEqual([
    ['a/src/internal/index.ts', "current code imports '../deprecated/core.ts'"],
    ['b/src/wrong.ts', 'Core of a is an adapter'],
    ['b/src/wrong.ts', 'start of a/testing is deprecated'],
  ]);
});

it('refuses a new public name that no example and no public signature uses', () => {
  const exports = { '.': { types: './dist/index.d.ts' }, './internal': { types: './inner.d.ts' } };
  const root = checkout({
    'packages/a/package.json': { name: 'a', exports },
    'packages/a/inner.d.ts': 'export declare function shared(): void;',
    'packages/a/dist/index.d.ts': `
      export declare class Old<T> {
        /** @internal */
        probe(): Probe;
        run(options: Options): T;
      }
      export interface Options { mode: Mode }
      export type Mode = 'fast';
      export type Probe = number;
      export declare function shown(): Result;
      export type Result = number;
      export declare function leaked(): Detail;
      export type Detail = number;`,
  });
  const examples = ["import { shown as run } from 'a';", "`leaked`\nimport { leaked } from 'b';"];
  const findings = checkNewNames(root, parseRecord('v1', '[a]\nOld<any> exists'), examples);
  expect(findings.map(({ message }) => message.split(' ')[0])).toEqual([
    'Probe',
    'leaked',
    'Detail',
  ]);
});

it('puts every changeset into the changelog of slotmesh, once', () => {
  const rest = "'@slotmesh/a': patch\n'@slotmesh/b': minor\n---\n\nNote: major news.\n";
  const complete = `---\n'slotmesh': minor\n${rest}`;
  expect(withMainPackage(`---\n${rest}`)).toBe(complete);
  expect(withMainPackage(complete)).toBe(complete);
});

it('gives a build a later version than the release while a changeset is pending', () => {
  const root = testFolder();
  mkdirSync(join(root, '.changeset'));
  writeFileSync(join(root, '.changeset/README.md'), '');
  expect(buildVersion('1.2.9', root)).toBe('1.2.9');
  writeFileSync(join(root, '.changeset/feature.md'), '');
  expect(buildVersion('1.2.9', root)).toBe('1.2.10-dev');
  const versions = ['patch', 'minor', 'major'].map((bump) => {
    const text = `---\n'@slotmesh/a': ${bump}\n---\n\nNote: major news.\n`;
    writeFileSync(join(root, `.changeset/${bump}.md`), text);
    return buildVersion('1.2.9', root);
  });
  expect(versions).toEqual(['1.2.10-dev', '1.3.0-dev', '2.0.0-dev']);
});
