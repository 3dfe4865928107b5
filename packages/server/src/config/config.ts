// The configuration of one server: the value of each directive, and what has to happen when one changes.

import type { Users } from '@slotmesh/acl';
import type { ConfigSetOutcome } from '@slotmesh/commands';
import { splitArguments } from '@slotmesh/conf-file';
import type { Extension } from '@slotmesh/extension';
import { DeclaredUsers } from './declared-users.ts';
import { DefaultUser } from './default-user.ts';
import {
  BUNDLED_EXTENSIONS,
  changesExtensions,
  Extensions,
  extensionOf,
  type ImportModule,
} from './extensions.ts';
import { type Defaults, presetDefaults } from './presets.ts';
import { RenamedCommands } from './renamed-commands.ts';
import { type Directive, DirectiveError, type FileContext } from './table/directive.ts';
import { DIRECTIVES, findDirective } from './table/index.ts';
import type { DirectiveName } from './table/names.ts';
import { failoverWarningsOf, warningsOf } from './warnings.ts';

/** Carries a change out. Gives why that is not possible, or null. After a failure it is called again with the old values. */
export type Apply = () => string | null;

/** Finds the directory that `dir` names. Paths are absolute. */
export interface Directories {
  /** The value of `dir` while none is given. */
  readonly initial: string;
  /** Gives an existing directory as an absolute path. Throws a {@link DirectiveError}. */
  find(path: string, current: string): string;
  /** Missing: `loadmodule` is refused. @internal */
  readonly importModule?: ImportModule;
  /** Missing: {@link PASSWORD_SOURCES} are refused. Throws a {@link DirectiveError}. @internal */
  readonly readPassword?: (from: 'file' | 'variable', name: string) => string;
  /** Whether a path may be read again. A pipe may not. @internal */
  readonly isRegularFile?: (path: string) => boolean;
  /** The memory of the container, or else of the machine. @internal */
  readonly memoryBytes?: () => number;
}

const PASSWORD_SOURCES = new Map<DirectiveName, 'file' | 'variable'>([
  ['slotmesh-password-file', 'file'],
  ['slotmesh-password-env', 'variable'],
]);

/** Where there are no real directories, every path names one. */
const ANY_DIRECTORY: Directories = {
  initial: '/',
  find: (path, current) => (path.startsWith('/') ? path : `${current.replace(/\/$/, '')}/${path}`),
};

/** A directive that takes several words accepts them as one argument too, as a shell hands over what stood in quotes. */
function unpacked(words: readonly string[]): readonly string[] {
  if (words.length !== 1 || words[0] === '') return words;
  const args = splitArguments(words[0]);
  if (args === null) throw new DirectiveError('Unbalanced quotes in configuration line');
  return args;
}

/** The configuration of one server: the value of each directive. */
export class Config {
  readonly #values = new Map<string, string>();
  /** The arguments of each line that has set a directive. */
  readonly #given = new Map<string, (readonly string[])[]>();
  #password = '';
  /** The directive that has given the password, which then overrides `requirepass`. @internal */
  passwordSource: string | null = null;
  /** @internal */
  presetDefaults: Defaults = {};
  readonly #appliers = new Map<string, Set<Apply>>();
  /** Set while {@link follow} finds out which directives this depends on. */
  #follower: Apply | null = null;
  readonly #directories: Directories;
  /** @internal */
  readonly extensions: Extensions = new Extensions(this);
  /** The lines for modules of Redis that this server lacks, without their values. @internal */
  readonly skipped: Set<string> = new Set();
  /** What `user` lines and `requirepass` say of the users. */
  readonly declaredUsers: DeclaredUsers = new DeclaredUsers(this);
  /** The login of the user `default`. */
  readonly defaultUser: DefaultUser = new DefaultUser(() => this.users);
  /** What `rename-command` has changed. A server reads it when it is created. */
  readonly renamedCommands: RenamedCommands = new RenamedCommands(
    () => this.extensions.served.table,
  );

  constructor(directories: Directories = ANY_DIRECTORY) {
    this.#directories = directories;
    for (const directive of DIRECTIVES) this.#values.set(directive.name, directive.standard);
    this.#values.set('dir', directories.initial);
  }

  // ---- reading -----------------------------------------------------------------------------------------------------

  /** The users of the server. Those of `aclfile` are added when it starts. */
  get users(): Users {
    return this.declaredUsers.users;
  }

  /** The value as CONFIG GET prints it, by the directive's main name. */
  text(name: DirectiveName): string {
    const value = this.#values.get(name);
    if (value === undefined) throw new Error(`no directive ${name}`);
    if (this.#follower !== null) this.onChange([name], this.#follower);
    return value;
  }

  /** Like {@link text}, for a directive that was looked up. @internal */
  textOf({ name }: Directive): string {
    return this.text(name as DirectiveName);
  }

  /** Whether a file or the command line has set it. */
  isGiven(name: DirectiveName): boolean {
    return this.#given.has(name);
  }

  /** @internal */
  linesOf(name: DirectiveName): readonly (readonly string[])[] {
    return this.#given.get(name) ?? [];
  }

  /** The value that a start gives a directive without a line. @internal */
  defaultOf({ name, standard }: Directive): string {
    return this.presetDefaults[name as DirectiveName] ?? standard;
  }

  /** What a preset may use; 0 if that is unknown. @internal */
  get memoryLimitBytes(): number {
    const bytes = this.number('slotmesh-memory-limit') || (this.#directories.memoryBytes?.() ?? 0);
    return Number.isFinite(bytes) ? bytes : 0;
  }

  /** @internal */
  warnings(): string[] {
    return warningsOf(this);
  }

  /** @internal */
  failoverWarnings(): string[] {
    return failoverWarningsOf(this);
  }

  isOn(name: DirectiveName<'boolean'>): boolean {
    return this.text(name) === 'yes';
  }

  /** Whole numbers and sizes; above 2^53 the nearest number. */
  number(name: DirectiveName<'number'>): number {
    return Number(this.text(name));
  }

  /** Space-separated values. */
  words(name: DirectiveName<'words'>): string[] {
    const value = this.text(name);
    return value === '' ? [] : value.split(' ');
  }

  /** Every directive with its value, in the table's order: aliases included, hidden ones left out. */
  *entries(): Generator<readonly [name: string, value: string]> {
    for (const { name, alias, hidden } of DIRECTIVES) {
      if (hidden) continue;
      yield [name, this.text(name)];
      if (alias !== null) yield [alias, this.text(name)];
    }
  }

  /** The value of a hidden directive, by its name or alias. */
  hiddenValue(name: string): string | undefined {
    const directive = findDirective(name);
    return directive?.hidden ? this.textOf(directive) : undefined;
  }

  /** The directives that differ from their default and have no effect. */
  ignored(): string[] {
    const isIgnored = (one: Directive) => !one.used && this.textOf(one) !== one.standard;
    return [...DIRECTIVES.filter(isIgnored).map(({ name }) => name), ...this.skipped];
  }

  // ---- setting -----------------------------------------------------------------------------------------------------

  /** Sets a directive from a file or the command line. Throws a {@link DirectiveError}. */
  load(directive: Directive, words: readonly string[]): void {
    const args = directive.kind.takesMany ? unpacked(words) : words;
    if (!directive.kind.takesMany && args.length !== 1) {
      throw new DirectiveError('wrong number of arguments');
    }
    const lines = this.#given.get(directive.name) ?? [];
    this.#values.set(directive.name, this.#parse(directive, args, { first: lines.length === 0 }));
    lines.push(args);
    this.#given.set(directive.name, lines);
    if (this.isGiven('slotmesh-preset')) this.#applyPreset();
    this.#applyPassword(directive.name as DirectiveName);
    if (changesExtensions(directive.name)) this.#commandsChanged();
    this.declaredUsers.directiveLoaded(directive.name);
  }

  /** Repeats the lines on top of each default that has changed, because a line may set only a part of a value. */
  #applyPreset(): void {
    const before = this.presetDefaults;
    this.presetDefaults = presetDefaults(
      (name) => (this.isGiven(name) ? this.text(name) : undefined),
      this.memoryLimitBytes,
    );
    for (const directive of DIRECTIVES) {
      const { name } = directive;
      if (before[name] === this.presetDefaults[name]) continue;
      this.#values.set(name, this.defaultOf(directive));
      for (const [i, args] of this.linesOf(name).entries()) {
        this.#values.set(name, this.#parse(directive, args, { first: i === 0 }));
      }
      this.declaredUsers.directiveLoaded(name);
    }
  }

  #applyPassword(loaded: DirectiveName): void {
    const from = PASSWORD_SOURCES.get(loaded);
    if (from !== undefined) {
      const { readPassword } = this.#directories;
      if (readPassword === undefined) throw new DirectiveError(`${loaded} is not supported here`);
      if ((this.passwordSource ?? loaded) !== loaded) {
        throw new DirectiveError(`${this.passwordSource} gives the password already`);
      }
      this.#password = readPassword(from, this.text(loaded));
      this.passwordSource = loaded;
    }
    if (this.passwordSource === null) return;
    this.#values.set('requirepass', this.#password);
    this.declaredUsers.directiveLoaded('requirepass');
  }

  /** What `slotmesh-password-file` has now; null without such a file, or if it cannot be read. @internal */
  passwordInFile(): string | null {
    if (this.passwordSource !== 'slotmesh-password-file') return null;
    const { readPassword, isRegularFile } = this.#directories;
    const path = this.text(this.passwordSource);
    try {
      return isRegularFile?.(path) && readPassword ? readPassword('file', path) : null;
    } catch (error) {
      if (!(error instanceof DirectiveError)) throw error;
      return null;
    }
  }

  /** Adds commands and data types, before a server is created. Throws a {@link DirectiveError}. */
  addExtension(extension: Extension): void {
    this.extensions.add(extension);
    this.#commandsChanged();
  }

  /** Takes what follows `loadmodule` in a line. Throws a {@link DirectiveError}. @internal */
  loadModule([path, ...args]: readonly string[]): void {
    const file = this.#directories.importModule?.(path, this.text('dir'));
    if (file === undefined) throw new DirectiveError('loadmodule is not supported here');
    // CONFIG REWRITE repeats the lines of included files and of the command line.
    if (this.extensions.files.get(file.absolutePath)?.join('\n') === args.join('\n')) return;
    this.addExtension(extensionOf(file.exported, args));
    this.extensions.files.set(file.absolutePath, args);
  }

  /** A configuration with the same extensions, and the defaults otherwise. @internal */
  blankCopy(): Config {
    const copy = new Config({ ...ANY_DIRECTORY, readPassword: () => this.#password });
    for (const name of BUNDLED_EXTENSIONS.keys()) copy.note(name, this.text(name));
    for (const extension of this.extensions.added) copy.addExtension(extension);
    return copy;
  }

  #commandsChanged(): void {
    this.renamedCommands.check();
    this.declaredUsers.commandsChanged();
  }

  #parse(directive: Directive, args: readonly string[], fromFile: FileContext | null): string {
    const current = this.textOf(directive);
    const value = directive.kind.parse(args, current, fromFile);
    return directive.name === 'dir' ? this.#findDirectory(value, current, fromFile) : value;
  }

  /** CONFIG REWRITE writes the full path of `--dir data` into the file. At the next start that flag still means the same folder. */
  #findDirectory(path: string, current: string, fromFile: FileContext | null): string {
    const directories = this.#directories;
    try {
      return directories.find(path, current);
    } catch (error) {
      if (fromFile === null || directories.find(path, directories.initial) !== current) throw error;
      return current;
    }
  }

  /** Has `apply` called after {@link set} has changed one of these directives. */
  onChange(names: readonly DirectiveName[], apply: Apply): void {
    for (const name of names) {
      this.#appliers.set(name, (this.#appliers.get(name) ?? new Set()).add(apply));
    }
  }

  /**
   * Gives `use` a new result of `read` after {@link set} has changed a directive that `read` has looked at.
   * @internal
   */
  follow<Options>(read: () => Options, use: (options: Options) => void): void {
    const apply = (): null => {
      use(track());
      return null;
    };
    // Which directives are read may depend on the values of others.
    const track = (): Options => {
      this.#follower = apply;
      const options = read();
      this.#follower = null;
      return options;
    };
    track();
  }

  /** Notes what a command has decided, so that CONFIG GET shows it and CONFIG REWRITE writes it. `value` as {@link text} gives it. */
  note(name: DirectiveName, value: string): void {
    if (!this.#values.has(name)) throw new Error(`no directive ${name}`);
    this.#values.set(name, value);
  }

  /** CONFIG SET: sets all pairs or none. `isLocal`: the client is on this machine. */
  set(
    pairs: readonly (readonly [name: string, value: string])[],
    isLocal = false,
  ): ConfigSetOutcome {
    const found: Directive[] = [];
    // A name and its alias may come together, the same name twice may not.
    const names: string[] = [];
    for (const [name] of pairs) {
      const directive = findDirective(name);
      if (directive === undefined) return { kind: 'unknown', name };
      const refusal = this.#refusal(directive, isLocal);
      if (refusal !== null) return { kind: 'failed', name, reason: refusal };
      if (names.includes(name.toLowerCase())) {
        return { kind: 'failed', name, reason: 'duplicate parameter' };
      }
      names.push(name.toLowerCase());
      found.push(directive);
    }
    const before = found.map((one) => this.textOf(one));
    const restore = () => {
      for (const [i, { name }] of found.entries()) this.#values.set(name, before[i]);
    };
    for (const [i, directive] of found.entries()) {
      try {
        this.#values.set(directive.name, this.#parseText(directive, pairs[i][1]));
      } catch (error) {
        if (!(error instanceof DirectiveError)) throw error;
        restore();
        return { kind: 'failed', name: names[i], reason: error.message };
      }
    }
    return this.#applyAll(found, names, before, restore);
  }

  #refusal(directive: Directive, isLocal: boolean): string | null {
    if (directive.fixed) return "can't set immutable config";
    const allowed = this.text('enable-protected-configs');
    const isAllowed = allowed === 'yes' || (allowed === 'local' && isLocal);
    return directive.guarded && !isAllowed ? "can't set protected config" : null;
  }

  /** The value that {@link set} would give a directive. Null if it would refuse the text. @internal */
  preview(directive: Directive, text: string): string | null {
    try {
      return this.#parseText(directive, text);
    } catch (error) {
      if (!(error instanceof DirectiveError)) throw error;
      return null;
    }
  }

  #parseText(directive: Directive, value: string): string {
    const words = value === '' ? [] : value.split(' ');
    return this.#parse(directive, directive.kind.takesMany ? words : [value], null);
  }

  #applyAll(
    directives: readonly Directive[],
    names: readonly string[],
    before: readonly string[],
    restore: () => void,
  ): ConfigSetOutcome {
    const done = new Set<Apply>();
    const undo = (name: string, reason: string): ConfigSetOutcome => {
      restore();
      for (const again of done) again();
      return { kind: 'failed', name, reason };
    };
    for (const [i, directive] of directives.entries()) {
      if (this.textOf(directive) === before[i] && !directive.reloads) continue;
      for (const apply of this.#appliers.get(directive.name) ?? []) {
        if (done.has(apply)) continue;
        done.add(apply);
        const reason = apply();
        if (reason !== null) return undo(names[i], reason);
      }
    }
    // This comes last, because the passwords that it replaces cannot be restored.
    const reason = names.includes('requirepass') ? this.declaredUsers.applyRequirepass() : null;
    if (reason !== null) return undo('requirepass', reason);
    return { kind: 'ok' };
  }
}
