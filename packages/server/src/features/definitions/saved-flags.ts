// What a node remembers of its own flags and files, so that it can tell at a start whether the operator has changed them. The same
// file says whether the node's cluster stores its users, functions and settings.
//
// A name has up to two values: that of the last start, and that which CONFIG REWRITE or ACL SAVE has written since. The next start
// brings one of them, because a flag overrides a file. Neither is a change.
//
// What the node writes is no edit of the operator, and configuration management may put the original file back at any time. So the
// value that the node has overwritten stays known as well, until the operator edits that value or the original is back.
//
// The file also has the version that each entry with a past had at the last start: see replaced-values.ts.

import { TextMap, TextSet } from '@slotmesh/machine/internal';
import { fileFailureText } from '../../runtime/error-text.ts';
import type { Host, Log } from '../../runtime/host.ts';
import { StartError } from '../../runtime/start-error.ts';
import type { Entry, Version } from './entries.ts';
import { formatFile, parseFile } from './formats.ts';
import { partsOf } from './setting-parts.ts';

/** The kinds of definitions that flags and files declare. */
export type FlagKind = 'users' | 'settings';
export const FLAG_KINDS: readonly FlagKind[] = ['users', 'settings'];

/** Null: no flag or file names it. */
export type Declared = ReadonlyMap<string, string | null>;

/** `stored`: the cluster stores its definitions. `history`: it was founded as a store that cannot, because its bus was open. */
type Mark = 'stored' | 'history';
const MARK = 'mark';
const SEEN = 'seen ';
const ORIGINAL = 'original ';

/** What the flags and files of this start say of one name, and what the node remembers of its previous start. */
export interface StartFlag {
  readonly kind: FlagKind;
  readonly name: string;
  readonly flag: string | null;
  /** That of the previous start comes first. */
  readonly saved: readonly (string | null)[];
  readonly seen: Version | undefined;
}

/** CONFIG REWRITE writes only some classes of a limit, so each part may come from another saved value. */
function isAmong(saved: StartFlag['saved'], name: string, value: string | null): boolean {
  const [given, ...known] = [value, ...saved].map((one) => partsOf(name, one));
  const parts = [given, ...known].flatMap((one) => [...one.keys()]);
  return parts.every((part) => known.some((one) => one.get(part) === given.get(part)));
}

export class SavedFlags {
  mark: Mark | null = null;
  readonly #host: Host;
  readonly #log: Log;
  readonly #path: string;
  /** By `KIND NAME`, and by `original KIND NAME` the one value that the node has overwritten. */
  readonly #values = new TextMap<(string | null)[]>();
  /** By `seen KIND NAME`. */
  readonly #seen = new TextMap<Version>();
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
      else if (name.startsWith(SEEN)) this.#seen.set(name, JSON.parse(text ?? '{}'));
      else this.#values.set(name, JSON.parse(text ?? '[null]'));
    }
  }

  compare(kind: FlagKind, declared: Declared): StartFlag[] {
    return this.#names(kind, declared).map((name) => {
      const flag = declared.get(name) ?? null;
      // A setting without a line has become shared with this release.
      const saved = this.#savedOf(`${kind} ${name}`, kind === 'users' ? null : flag);
      return { kind, name, flag, saved, seen: this.#seen.get(`${SEEN}${kind} ${name}`) };
    });
  }

  #savedOf(key: string, atStart: string | null = null): (string | null)[] {
    return [...(this.#values.get(key) ?? [atStart]), ...(this.#values.get(ORIGINAL + key) ?? [])];
  }

  noteSeen(kind: FlagKind, name: string, { bornMs, changedMs, id }: Version): void {
    this.#seen.set(`${SEEN}${kind} ${name}`, { bornMs, changedMs, id });
  }

  forgetSeen(): void {
    this.#seen.clear();
  }

  /** Takes the values of this start. Those of `keptNames` stay as they are. */
  started(kind: FlagKind, declared: Declared, keptNames: readonly string[] = []): void {
    for (const name of this.#names(kind, declared)) {
      if (keptNames.includes(name)) continue;
      const value = declared.get(name) ?? null;
      const key = `${kind} ${name}`;
      this.#noteRead(kind, name, value);
      if (value === null && kind === 'users' && !this.#values.has(ORIGINAL + key))
        this.#values.delete(key);
      else this.#values.set(key, [value]);
    }
  }

  /** Forgets the original if the node has read the original itself, or an edit of the operator. */
  #noteRead(kind: FlagKind, name: string, value: string | null): void {
    const key = `${kind} ${name}`;
    const original = this.#values.get(ORIGINAL + key);
    if (original === undefined) return;
    const saved = this.#savedOf(key);
    const isKnown = kind === 'users' ? saved.includes(value) : isAmong(saved, name, value);
    if (original.includes(value) || !isKnown) this.#values.delete(ORIGINAL + key);
  }

  /** Takes the values that the node itself has written to a file of its configuration, or with `isLoaded` has read from there. */
  written(kind: FlagKind, values: Declared, isLoaded: boolean): void {
    for (const name of this.#names(kind, values)) {
      const key = `${kind} ${name}`;
      const value = values.get(name) ?? null;
      const [atStart, inFile = atStart] = this.#values.get(key) ?? [null];
      if (isLoaded) this.#noteRead(kind, name, value);
      else if (value !== inFile && !this.#values.has(ORIGINAL + key))
        this.#values.set(ORIGINAL + key, [inFile]);
      this.#values.set(key, [atStart, value]);
    }
  }

  #names(kind: FlagKind, declared: Declared): string[] {
    const saved = [...this.#values.keys()].filter((key) => key.startsWith(`${kind} `));
    return [
      ...new TextSet([...declared.keys(), ...saved.map((key) => key.slice(kind.length + 1))]),
    ];
  }

  /** Holds the server up, which these rare and small saves may. Returns why it has failed, or null. */
  save(): string | null {
    const lines = [...this.#values, ...this.#seen].map(([name, values]) => [
      name,
      JSON.stringify(values),
    ]);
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
