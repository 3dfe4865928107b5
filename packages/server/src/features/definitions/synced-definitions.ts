// One kind of definitions while the cluster keeps it equal: joins the table, its file, the exchange with the members, and what this node
// has loaded. The table is the truth. A command records its change there first, and the store follows the table whenever it may.

import type { DefinitionKind, DefinitionStore, SharedDefinitions } from '@slotmesh/commands';
import { TextMap, TextSet } from '@slotmesh/machine/internal';
import type { HeldReplies } from '../../replies/position-waits.ts';
import { fileFailureText } from '../../runtime/error-text.ts';
import type { FileFailure, Host, Log } from '../../runtime/host.ts';
import type { ReplacedFile } from '../../runtime/replaced-file.ts';
import {
  type Changes,
  compareEntries,
  type Entry,
  EntryTable,
  ID_BYTES,
  type PastOf,
  type TableMark,
} from './entries.ts';
import { Exchange, type Send } from './exchange.ts';
import type { DefinitionMessage } from './formats.ts';
import { TableFile } from './table-file.ts';

export type SyncedKind = DefinitionKind | 'settings';

/** By name, the text that a changed flag gives an entry. Undefined: there is still none. */
export type Edits = ReadonlyMap<string, (entry: Entry | undefined) => string | null | undefined>;

/** The reply to a change waits this long at most for members that answer but have not confirmed. */
const CONFIRM_MS_MAX = 1000;
/** A definition that could not be loaded is tried again after this time. */
const RETRY_MS = 10_000;
/** The first adoption wins. That of a latecomer is dated a thousand years ahead, so that no wrong clock makes it the first. */
const LATECOMER_MS: number = 2 ** 45;
const LOGGED_NAMES_MAX = 10;

export interface SyncedStore extends DefinitionStore {
  /** The part of `list` with these names. A store that has this method gets only the changed definitions in `apply`. */
  listOf?(names: Iterable<string>): ReadonlyMap<string, string>;
}

/** What this node knows of its cluster. */
export interface Membership {
  /** It has no slots and knows no other node: it is new, or has been reset. */
  readonly isAlone: boolean;
  /** It has started, and has not compared its definitions yet. */
  readonly isComparing: boolean;
  /** Its cluster stores its definitions, and that has not begun at this node during this run. */
  readonly isLatecomer?: boolean;
  /** The ids of the other members. */
  members(): readonly string[];
  isReachable(member: string): boolean;
}

export interface SyncedDefinitionsParts {
  readonly kind: SyncedKind;
  readonly host: Host;
  readonly log: Log;
  readonly file: ReplacedFile;
  /** The content of the file. */
  readonly entries: readonly Entry[];
  readonly store: SyncedStore;
  /** What changed flags do. The store follows them at once, and the table when it is up to date: see `recordEdits`. */
  readonly edits?: Edits | undefined;
  readonly pastOf?: PastOf | undefined;
  /** The limit for one definition that a command makes. */
  readonly bytesMax: () => number;
  /** Whether the cluster's rules let this node change the store now. */
  readonly mayApply: () => boolean;
  readonly membership: Membership;
  readonly send: Send;
  /** Has {@link SyncedDefinitions.update} called after this turn. */
  readonly wake: () => void;
}

interface Held {
  readonly replies: HeldReplies;
  readonly position: number;
  readonly revision: number;
  readonly untilMs: number;
}

export class SyncedDefinitions implements SharedDefinitions {
  readonly table: EntryTable;
  readonly exchange: Exchange;
  readonly tableFile: TableFile;
  /** Why definitions are not the same here as in the table, by their names. */
  refusals: ReadonlyMap<string, string> = new Map();
  readonly #parts: SyncedDefinitionsParts;
  #held: Held[] = [];
  #edits: Edits;
  /** The revisions of the table that the file was asked to save, and that the store has followed. */
  #savingRevision: number;
  #appliedRevision = -1;
  #appliedMs = 0;
  #wasAlone: boolean | null = null;
  #hasFailedToSave = false;

  constructor(parts: SyncedDefinitionsParts) {
    const { host, file, entries, send } = parts;
    this.#parts = parts;
    this.table = new EntryTable(
      () => host.randomBytes(ID_BYTES).reduce((id, b) => 256 * id + b),
      parts.kind === 'settings',
      parts.pastOf,
    );
    this.#edits = parts.edits ?? new Map();
    this.table.merge(entries);
    this.#savingRevision = this.table.revision;
    this.exchange = new Exchange(this.table, send);
    this.tableFile = new TableFile({
      ...{ files: host.files, path: file.path, table: this.table },
      saved: (mark) => this.#saved(mark),
      failed: (failure) => this.#saveFailed(failure),
    });
    file.attach(this.tableFile);
  }

  get saveError(): string | null {
    const { failure } = this.#parts.file;
    return failure === null ? null : fileFailureText(failure);
  }

  // ---- what commands ask -------------------------------------------------------------------------------------------

  get names(): readonly string[] {
    return this.table.all().flatMap(({ name, text }) => (text === null ? [] : [name]));
  }

  knows(name: string): boolean {
    return this.table.get(name) !== undefined;
  }

  formerText(name: string): string | null {
    return this.#parts.store.formerText?.(name) ?? null;
  }

  /** Why no change can be recorded now; null if one can. */
  get refusal(): string | null {
    const { kind, membership } = this.#parts;
    const { saveError } = this;
    if (membership.isComparing)
      return `This node has not compared its ${kind} with the cluster yet`;
    return saveError && `This node cannot save the ${kind} of the cluster: ${saveError}`;
  }

  /** Why these changes cannot be recorded now; null if they can. */
  refusalOf(changes: Changes): string | null {
    const { kind, bytesMax } = this.#parts;
    const limit = this.table.exceededLimit(changes, bytesMax());
    const subject = kind === 'settings' ? 'Storing settings' : `cluster-sync-${kind}`;
    return this.refusal ?? (limit && `${subject} allows at most ${limit}`);
  }

  record(changes: Changes): string | null {
    const refusal = this.refusalOf(changes);
    if (refusal === null) this.#change(changes);
    return refusal;
  }

  /** Makes the changed flags changes of the cluster. Returns the names that this has changed. */
  recordEdits(edits: Edits): string[] {
    const changes = this.#edited(edits);
    if (edits.size > 0) this.distrustStore();
    this.#edits = new Map();
    if (changes.size > 0) this.#change(changes, 'flag');
    return [...changes.keys()];
  }

  /** Whether the table is on the disk. */
  get isSaved(): boolean {
    const { file } = this.#parts;
    return this.table.revision === this.#savingRevision && file.position <= file.savedPosition;
  }

  #edited(edits: Edits = this.#edits): Changes {
    const changes = new TextMap<string | null>();
    for (const [name, edit] of edits) {
      const entry = this.table.get(name);
      const text = edit(entry);
      if (text !== undefined && text !== entry?.text) changes.set(name, text);
    }
    return changes;
  }

  #change(changes: Changes, cause: 'command' | 'flag' = 'command'): void {
    const { host, membership, wake } = this.#parts;
    const { table } = this;
    this.followMembership();
    if (membership.isAlone) table.adopt(changes);
    else if (cause === 'flag') table.changeByFlag(changes, this.exchange.hasCompared);
    else table.change(changes, Math.floor(host.time.wallMs()));
    this.#save();
    wake();
  }

  /** Has the replies to a change wait until it is saved here, and on the members that answer. */
  hold(replies: HeldReplies): void {
    const { file, host, wake } = this.#parts;
    const untilMs = host.time.monotonicMs() + CONFIRM_MS_MAX;
    const position = file.position + Number(this.table.revision !== this.#savingRevision);
    this.#held.push({ replies, position, revision: this.table.revision, untilMs });
    wake();
  }

  // ---- events ------------------------------------------------------------------------------------------------------

  receive(member: string, message: DefinitionMessage): void {
    const { host, wake } = this.#parts;
    this.followMembership();
    this.exchange.receive(host.time.monotonicMs(), member, message);
    if (this.table.revision !== this.#savingRevision) this.update();
    else if (this.#held.length > 0) wake();
  }

  /** Does whatever is due. */
  update(): void {
    const { host, membership } = this.#parts;
    const nowMs = host.time.monotonicMs();
    this.followMembership();
    this.#apply(nowMs);
    this.#save();
    this.exchange.tick(nowMs, membership.members(), (member) => membership.isReachable(member));
    if (this.#held.length > 0) this.#release(nowMs);
  }

  /** To be called when the node may have joined or left a cluster. */
  followMembership(): void {
    const { kind, membership } = this.#parts;
    const { isAlone, isLatecomer } = membership;
    if (isAlone === this.#wasAlone) return;
    // A member that starts alone has lost its nodes.conf. Nobody has reset it, so its revocations hold.
    const hasLostTable = this.#wasAlone === null && isLatecomer === true;
    this.#wasAlone = isAlone;
    if (isAlone) this.table.leave(hasLostTable && kind === 'users');
    else this.table.join(this.#adoptionMs());
  }

  #adoptionMs(): number {
    const { host, membership } = this.#parts;
    return Math.floor(host.time.wallMs()) + (membership.isLatecomer ? LATECOMER_MS : 0);
  }

  /** Something other than the table may have changed the store, such as the stream of a primary. */
  distrustStore(): void {
    this.#appliedRevision = -1;
  }

  /** The kind is not kept equal any more. Replies that waited are true as they are: their change is made on this node. */
  end(): void {
    for (const { replies } of this.#held.splice(0)) replies.release();
  }

  // ---- the store ---------------------------------------------------------------------------------------------------

  #apply(nowMs: number): void {
    const { store, mayApply } = this.#parts;
    const { table } = this;
    if (!store.isWritable || !mayApply()) {
      this.distrustStore();
      this.refusals = new Map();
      return;
    }
    const retries = this.refusals.size > 0 && nowMs - this.#appliedMs >= RETRY_MS;
    if (table.revision === this.#appliedRevision && !retries) return;
    const names = this.#namesToApply();
    const list = (): ReadonlyMap<string, string> =>
      (names && store.listOf?.(names)) ?? store.list();
    const before = list();
    const tooLarge = this.#adopt(before);
    const entries = names === null ? table.all() : table.entriesOf(names);
    const newestFirst = entries.sort((a, b) => compareEntries(b, a));
    const texts = newestFirst.map(({ name, text }) => [name, text] as const);
    const refusals = store.apply(new TextMap([...texts, ...this.#edited()]));
    this.#report(before, list(), new TextMap([...tooLarge, ...refusals]));
    this.#appliedRevision = table.revision;
    this.#appliedMs = nowMs;
  }

  /** Those for which the store may differ from the table. Null: all. */
  #namesToApply(): string[] | null {
    const changed = this.#parts.store.listOf && this.table.namesSince(this.#appliedRevision);
    return changed ? [...new TextSet([...changed, ...this.refusals.keys()])] : null;
  }

  /** Gives entries to the definitions that have none. Returns the reason for each that cannot have one. */
  #adopt(own: ReadonlyMap<string, string>): TextMap<string> {
    const { store, membership } = this.#parts;
    const refusals = new TextMap<string>();
    const { revision } = this.table;
    for (const [name, text] of own) {
      if (this.knows(name) || store.isBuiltIn?.(name, text)) continue;
      const change = new TextMap([[name, text]]);
      const limit = this.table.exceededLimit(change);
      if (limit === null) this.table.adopt(change);
      else refusals.set(name, `The limit is ${limit}`);
    }
    if (this.table.revision !== revision && !membership.isAlone)
      this.table.join(this.#adoptionMs());
    return refusals;
  }

  #report(
    before: ReadonlyMap<string, string>,
    after: ReadonlyMap<string, string>,
    refusals: ReadonlyMap<string, string>,
  ): void {
    const { kind, log } = this.#parts;
    const subject = kind === 'settings' ? 'The cluster' : `cluster-sync-${kind}`;
    const groups = {
      added: [...after.keys()].filter((name) => !before.has(name)),
      replaced: [...after.keys()].filter(
        (name) => (before.get(name) ?? after.get(name)) !== after.get(name),
      ),
      deleted: [...before.keys()].filter((name) => !after.has(name)),
    };
    for (const [verb, names] of Object.entries(groups)) {
      if (names.length > 0) log.notice(`${subject} has ${verb} ${listed(names)}`);
    }
    for (const [name, reason] of refusals) {
      if (this.refusals.has(name)) continue;
      log.warning(`${subject} leaves ${listed([name])} out: ${JSON.stringify(reason)}`);
    }
    this.refusals = refusals;
  }

  // ---- the file ----------------------------------------------------------------------------------------------------

  #save(): void {
    if (this.table.revision === this.#savingRevision) return;
    this.#savingRevision = this.table.revision;
    this.#parts.file.save();
  }

  #saved({ digest, revision }: TableMark): void {
    const { file, log, wake } = this.#parts;
    if (this.#hasFailedToSave) log.warning(`${file.path} can be saved again`);
    this.#hasFailedToSave = false;
    this.exchange.saved(digest, revision);
    wake();
  }

  #saveFailed(failure: FileFailure): void {
    const { kind, file, log, wake } = this.#parts;
    wake();
    if (this.#hasFailedToSave) return;
    this.#hasFailedToSave = true;
    log.warning(
      `Can't save ${file.path}: ${fileFailureText(failure)}. ` +
        `Until it can be saved this node refuses changes of ${kind}, and confirms none of other nodes.`,
    );
  }

  #release(nowMs: number): void {
    const { file, membership } = this.#parts;
    const confirmed = this.exchange.confirmedRevision((member) => membership.isReachable(member));
    for (const held of this.#held.splice(0)) {
      const isSaved = held.position <= file.savedPosition;
      if (!isSaved && file.failure !== null) held.replies.refuse();
      else if (isSaved && (held.revision <= confirmed || nowMs >= held.untilMs))
        held.replies.release();
      else this.#held.push(held);
    }
  }
}

/** Names come from clients, so they are quoted. */
function listed(names: readonly string[]): string {
  const shown = names.slice(0, LOGGED_NAMES_MAX).map((name) => JSON.stringify(name));
  const more = names.length - shown.length;
  return shown.join(', ') + (more > 0 ? ` and ${more} more` : '');
}
