// What a node remembers of its own flags and files, so that it can tell at a start whether the operator has changed them. The same
// file says whether the node's cluster stores its users, functions and settings.
//
// A name has up to two values: that of the last start, and that which CONFIG REWRITE or ACL SAVE has written since. The next start
// brings one of them, because a flag overrides a file. Neither is a change.

import { fileFailureText } from '../../runtime/error-text.ts';
import type { Host, Log } from '../../runtime/host.ts';
import { StartError } from '../../runtime/start-error.ts';
import type { Entry } from './entries.ts';
import { formatFile, parseFile } from './formats.ts';

/** The kinds of definitions that flags and files declare. */
export type FlagKind = 'users' | 'settings';

/** Null: no flag or file names it. */
export type Declared = ReadonlyMap<string, string | null>;

/** `stored`: the cluster stores its definitions. `history`: it was founded as a store that cannot, because its bus was open. */
type Mark = 'stored' | 'history';
const MARK = 'mark';

/** A declared value that is new to the node. */
export interface FlagChange {
  readonly name: string;
  readonly value: string | null;
  readonly before: readonly (string | null)[];
}

export class SavedFlags {
  mark: Mark | null = null;
  readonly #host: Host;
  readonly #log: Log;
  readonly #path: string;
  /** By `KIND NAME`. */
  readonly #values = new Map<string, (string | null)[]>();
  /** The last save has failed. */
  #isBehind = false;

  constructor(host: Host, log: Log, path: string) {
    this.#host = host;
    this.#log = log;
    this.#path = path;
  }

  /** @throws StartError */
  load(): void {
    let entries: readonly Entry[] | string;
    try {
      this.#host.files.removeLeftovers(this.#path);
      const bytes = this.#host.files.read(this.#path);
      entries = bytes === null ? [] : parseFile(bytes);
    } catch (error) {
      entries = fileFailureText(error);
    }
    if (typeof entries === 'string') {
      throw new StartError(
        `Can't load ${this.#path}: ${entries}. Without this file the node takes the users and settings of the other nodes.`,
      );
    }
    for (const { name, text } of entries) {
      if (name === MARK) this.mark = text === 'history' ? text : 'stored';
      else this.#values.set(name, JSON.parse(text ?? '[null]'));
    }
  }

  changes(kind: FlagKind, declared: Declared): FlagChange[] {
    return this.#names(kind, declared).flatMap((name) => {
      const value = declared.get(name) ?? null;
      // A setting without a line has become shared with this release.
      const before = this.#values.get(`${kind} ${name}`) ?? [kind === 'users' ? null : value];
      return before.includes(value) ? [] : [{ name, value, before }];
    });
  }

  /** Takes the values of this start. Those of `keptNames` stay as they are. */
  started(kind: FlagKind, declared: Declared, keptNames: readonly string[] = []): void {
    for (const name of this.#names(kind, declared)) {
      if (keptNames.includes(name)) continue;
      const value = declared.get(name) ?? null;
      if (value === null && kind === 'users') this.#values.delete(`${kind} ${name}`);
      else this.#values.set(`${kind} ${name}`, [value]);
    }
  }

  /** Takes the values that the node itself has written to a file of its configuration. */
  written(kind: FlagKind, values: Declared): void {
    for (const name of this.#names(kind, values)) {
      const [atStart] = this.#values.get(`${kind} ${name}`) ?? [null];
      this.#values.set(`${kind} ${name}`, [atStart, values.get(name) ?? null]);
    }
  }

  #names(kind: FlagKind, declared: Declared): string[] {
    const saved = [...this.#values.keys()].filter((key) => key.startsWith(`${kind} `));
    return [...new Set([...declared.keys(), ...saved.map((key) => key.slice(kind.length + 1))])];
  }

  /** Holds the server up, which these rare and small saves may. Returns why it has failed, or null. */
  save(): string | null {
    const lines = [...this.#values].map(([name, values]) => [name, JSON.stringify(values)]);
    const all = this.mark === null ? [] : [[MARK, this.mark], ...lines];
    const entries = all.map(([name, text]) => ({ name, text, bornMs: 0, changedMs: 0, id: 0 }));
    try {
      this.#host.files.replaceNow(this.#path, formatFile(entries));
      this.#isBehind = false;
      return null;
    } catch (error) {
      const problem = `Can't save ${this.#path}: ${fileFailureText(error)}`;
      if (!this.#isBehind) this.#log.warning(problem);
      this.#isBehind = true;
      return problem;
    }
  }

  /** Repeats a save that has failed. */
  catchUp(): void {
    if (this.#isBehind) this.save();
  }
}
