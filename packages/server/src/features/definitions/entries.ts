// A definition is a user, a library of functions or a setting. Each node keeps one entry for each name, and the greater version wins wherever
// two meet. So the order in which nodes compare their tables does not matter.
//
// A version begins with the time at which the definition was created or deleted. A change keeps that time. So a deletion also beats
// changes that an uninformed node makes later, and only a new creation beats a deletion. A new version is always greater than the
// one that it replaces, whatever the clock says: clocks only decide between nodes that did not know of each other's change.
//
// Definitions that a node had before it began to compare are adopted. They lose against every command. Among themselves the first
// adoption wins, so a node that joins does not overrule the cluster.
//
// A changed flag gets a version just above the one that it replaces, without a look at the clock. So it loses against every command
// that its node had missed.

import { TextMap, TextSet } from '@slotmesh/machine/internal';

export interface Entry {
  readonly name: string;
  /** A character per byte. Null marks a deletion. */
  readonly text: string | null;
  /** Unix time of the creation or the deletion; 0 for an adopted definition. */
  readonly bornMs: number;
  /** Unix time of the last change. Negative for a definition that has not changed since it was adopted at that time. */
  readonly changedMs: number;
  /** A random number of {@link ID_BYTES}. It names the entry, and decides between equal times. */
  readonly id: number;
  /** The values that it has held before: see replaced-values.ts. 0.7.0 passes this on, but makes entries without it. */
  readonly past?: string | undefined;
}

export type Version = Pick<Entry, 'bornMs' | 'changedMs' | 'id'>;

/** Gives the `past` of the entry that replaces `old`. */
export type PastOf = (
  name: string,
  old: Entry | undefined,
  text: string | null,
  cause: 'command' | 'flag',
) => string | undefined;

/** New texts by name; null deletes. */
export type Changes = ReadonlyMap<string, string | null>;

/** A state of a table. */
export interface TableMark {
  readonly digest: string;
  readonly revision: number;
}

export const ID_BYTES = 6;

/** One definition travels in one message, and the bus of every release takes 64 MiB. Sizes are those of the JSON text. */
export const DEFINITION_BYTES_MAX: number = 60 * 1024 * 1024;
/** For a cluster that only has `cluster-sync-users` or `cluster-sync-functions`: a PING may have to wait behind the message. */
export const SYNCED_BYTES_MAX: number = 1024 * 1024;
/** The file is read in one step. Both limits bind commands, not the union of two sides of a partition. */
export const TOTAL_BYTES_MAX: number = 128 * 1024 * 1024;
export const DEFINITIONS_MAX = 250_000;
/** A node that has missed more deletions than this can bring a definition back. One command can delete all definitions. */
export const DELETIONS_MAX: number = DEFINITIONS_MAX;

/** The log of changed names is as long as the table, and at least this long. A reader that is further behind walks the whole table. */
const LOGGED_NAMES_MIN = 4096;

const SPACE = 0x20;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const SHORT_ESCAPES = '\b\t\n\f\r';

const ADOPTED = 0;
/** `changedMs` on a node that is in no cluster yet. The time of the adoption is that of its joining. */
const UNJOINED = Number.MIN_SAFE_INTEGER;

/** What a changed flag adds to the id. That of a node without a majority loses against that of a node with one. */
const FLAG_STEP = { minority: 2 ** 26, majority: 2 ** 34, random: 2 ** 24 } as const;

/** Positive if `a` wins. */
export function compareEntries(a: Version, b: Version): number {
  return a.bornMs - b.bornMs || a.changedMs - b.changedMs || a.id - b.id;
}

function sizeOf(name: string, text: string | null | undefined): number {
  return typeof text === 'string' ? jsonBytesOf(name) + jsonBytesOf(text) : 0;
}

/** In UTF-8, without the quotes. */
function jsonBytesOf(text: string): number {
  let bytes = text.length;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0x80 || code === QUOTE || code === BACKSLASH) bytes++;
    else if (code < SPACE) bytes += SHORT_ESCAPES.includes(text[i]) ? 1 : 5;
  }
  return bytes;
}

export class EntryTable {
  /** Counts the changes of the table. */
  revision = 0;
  /** The last revision at which an entry got a weaker version or was taken out. Since then the table has only gained. */
  weakenedRevision = 0;
  readonly #entries = new TextMap<Entry>();
  readonly #newId: () => number;
  readonly #isNeverDeleted: boolean;
  readonly #pastOf: PastOf | undefined;
  #digest = 0n;
  #bytes = 0;
  #liveCount = 0;
  /** The name that each of the latest revisions has changed. */
  #changedNames: string[] = [];
  /** The deletions when they were last sorted, the oldest last, and the oldest one that has come since. */
  #sortedDeletions: Entry[] = [];
  #oldestUnsorted: Entry | null = null;

  /** With `isNeverDeleted` each change counts as a creation, so the latest one wins. */
  constructor(newId: () => number, isNeverDeleted = false, pastOf?: PastOf) {
    this.#pastOf = pastOf;
    this.#newId = newId;
    this.#isNeverDeleted = isNeverDeleted;
  }

  /** Equal for equal tables. It is made of the random ids, so it reveals nothing about passwords. */
  get digest(): string {
    return this.#digest.toString(16).padStart(2 * ID_BYTES, '0');
  }

  get mark(): TableMark {
    return { digest: this.digest, revision: this.revision };
  }

  /** Without deletions. */
  get liveCount(): number {
    return this.#liveCount;
  }

  get(name: string): Entry | undefined {
    return this.#entries.get(name);
  }

  all(): Entry[] {
    return [...this.#entries.values()];
  }

  /** The names that have changed after this revision. Null if that was too long ago. */
  namesSince(revision: number): TextSet | null {
    const start = this.#changedNames.length - (this.revision - revision);
    return revision < 0 || start < 0 ? null : new TextSet(this.#changedNames.slice(start));
  }

  /** The entries of those names that have one. */
  entriesOf(names: Iterable<string>): Entry[] {
    return [...names].flatMap((name) => this.get(name) ?? []);
  }

  /** Names the limit that these changes would exceed, or returns null. A change that adds nothing is always possible. */
  exceededLimit(changes: Changes, eachMax: number = DEFINITION_BYTES_MAX): string | null {
    let bytes = this.#bytes;
    let count = this.#liveCount;
    for (const [name, text] of changes) {
      const old = this.get(name)?.text ?? null;
      // The lower limit counts plain bytes.
      const isOver = text !== null && name.length + text.length > eachMax;
      if (isOver || sizeOf(name, text) > DEFINITION_BYTES_MAX) return `${eachMax} bytes each`;
      bytes += sizeOf(name, text) - sizeOf(name, old);
      count += Number(text !== null) - Number(old !== null);
    }
    if (count > Math.max(DEFINITIONS_MAX, this.#liveCount)) return `${DEFINITIONS_MAX} names`;
    return bytes > Math.max(TOTAL_BYTES_MAX, this.#bytes)
      ? `${TOTAL_BYTES_MAX} bytes in all`
      : null;
  }

  /** Records the changes of a command on a member of a cluster. */
  change(changes: Changes, nowMs: number): void {
    for (const [name, text] of changes) {
      const old = this.get(name);
      const isChange = text !== null && old !== undefined && old.text !== null;
      const past = this.#pastOf?.(name, old, text, 'command');
      if (isChange && !this.#isNeverDeleted)
        this.#create(name, text, old.bornMs, Math.max(nowMs, old.changedMs + 1), past);
      else this.#create(name, text, Math.max(nowMs, (old?.bornMs ?? ADOPTED) + 1), 0, past);
    }
    this.#dropOldDeletions();
  }

  /** Records what the changed flags of a member do. They beat every adoption. */
  changeByFlag(changes: Changes, hasMajority: boolean): void {
    for (const [name, text] of changes) {
      const old = this.get(name);
      const isAdopted = old === undefined || old.changedMs < 0;
      const { bornMs, changedMs, id } = isAdopted ? { bornMs: ADOPTED, changedMs: 0, id: 0 } : old;
      const step = FLAG_STEP[hasMajority ? 'majority' : 'minority'];
      const sum = id + step + (this.#newId() % FLAG_STEP.random);
      const carry = Math.floor(sum / 2 ** (8 * ID_BYTES));
      const version = { bornMs, changedMs: changedMs + carry, id: sum % 2 ** (8 * ID_BYTES) };
      this.#put({ name, text, ...version, past: this.#pastOf?.(name, old, text, 'flag') });
    }
    this.#dropOldDeletions();
  }

  /** Takes definitions with the weakest of all versions, until {@link join}. A deletion leaves no marker. */
  adopt(changes: Changes): void {
    for (const [name, text] of changes) {
      const isKnown = this.#entries.has(name);
      if (text === null) this.#remove(name);
      else this.#create(name, text, ADOPTED, UNJOINED);
      if (isKnown) this.weakenedRevision = this.revision;
    }
  }

  /** The node is a member of a cluster: dates what it has adopted. */
  join(nowMs: number): void {
    for (const { name, text, changedMs } of this.all()) {
      if (changedMs !== UNJOINED) continue;
      if (text === null) this.adopt(new TextMap([[name, null]]));
      else this.#create(name, text, ADOPTED, -nowMs);
    }
  }

  /**
   * The node is in no cluster. It keeps its definitions, but must not change or delete those of the next cluster that it joins.
   * With `keepsDeletions` their markers stay until {@link join}, so that the node's old flags bring nothing back meanwhile.
   */
  leave(keepsDeletions = false): void {
    const joined = this.all().filter(({ changedMs }) => changedMs !== UNJOINED);
    this.adopt(new TextMap(joined.map(({ name, text }) => [name, text])));
    if (!keepsDeletions) return;
    for (const { name, text } of joined) {
      if (text === null) this.#create(name, null, ADOPTED, UNJOINED);
    }
  }

  /** Takes the entries that win against those here. */
  merge(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const old = this.get(entry.name);
      if (old === undefined || compareEntries(entry, old) > 0)
        this.#put(this.#withPast(entry, old));
    }
    this.#dropOldDeletions();
  }

  /** Adds what this node knows to an entry of 0.7.0. What the node has only adopted may never have been the cluster's. */
  #withPast(entry: Entry, old: Entry | undefined): Entry {
    if (entry.past !== undefined || old === undefined) return entry;
    if (old.changedMs < 0 && entry.text !== null) return entry;
    return { ...entry, past: this.#pastOf?.(entry.name, old, entry.text, 'command') };
  }

  #create(
    name: string,
    text: string | null,
    bornMs: number,
    changedMs: number,
    past?: string,
  ): void {
    this.#put({ name, text, bornMs, changedMs, id: this.#newId(), past });
  }

  #put(entry: Entry): void {
    // A large Map gets slow for a key that is deleted and added again and again.
    const old = this.get(entry.name);
    if (old !== undefined) this.#count(old, -1);
    this.#entries.set(entry.name, entry);
    this.#count(entry, 1);
    if (entry.text === null && compareEntries(entry, this.#oldestUnsorted ?? entry) <= 0)
      this.#oldestUnsorted = entry;
  }

  #remove(name: string): void {
    const entry = this.get(name);
    if (entry === undefined) return;
    this.#entries.delete(name);
    this.#count(entry, -1);
  }

  #count({ name, text, id }: Entry, sign: 1 | -1): void {
    this.revision++;
    const keptCount = Math.max(LOGGED_NAMES_MIN, this.#entries.size);
    if (this.#changedNames.push(name) > 2 * keptCount)
      this.#changedNames = this.#changedNames.slice(-keptCount);
    this.#digest ^= BigInt(id);
    this.#bytes += sign * sizeOf(name, text);
    if (text !== null) this.#liveCount += sign;
  }

  /** All nodes drop the same ones, so their digests stay equal. */
  #dropOldDeletions(): void {
    while (this.#entries.size - this.#liveCount > DELETIONS_MAX) {
      const oldest = this.#sortedDeletions.pop();
      if (oldest === undefined || compareEntries(this.#oldestUnsorted ?? oldest, oldest) < 0) {
        const deletions = this.all().filter(({ text }) => text === null);
        this.#sortedDeletions = deletions.sort((a, b) => compareEntries(b, a));
        this.#oldestUnsorted = null;
      } else if (this.get(oldest.name) === oldest) this.#remove(oldest.name);
    }
  }
}
