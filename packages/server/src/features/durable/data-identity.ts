// The data id of this node: it names data that have everything which the node has acknowledged under that id.
//
// Files can be copied, so each process acknowledges only under an id that it has drawn itself. It inherits the former ids of its data,
// and is a member by them until the record lists the new one. nodes.conf keeps ids for the next process in two cases:
//
// - After a clean stop, with the offset that the data file must have. The start erases it before anything is acknowledged.
// - Under `appendfsync always`. The node acknowledges only what it has synced for as long as the id is in nodes.conf.
//
// A primary also keeps its id when an operator has rolled its data back. It stays a member, and its replicas take the older data.

import type { Member } from '@slotmesh/durability';
import type { LoadedData } from '../../persistence/persistence.ts';
import { newId } from '../../runtime/random.ts';
import type { DurableParts } from './parts.ts';
import type { KeptId } from './saved-state.ts';

/** Each start adds an id, until the node has joined its shard again. */
const FORMER_IDS_MAX = 64;

/** What this node may acknowledge. `nothing`: nodes.conf does not match the settings yet. */
export type Acknowledges = 'applied' | 'synced' | 'nothing';

export class DataIdentity {
  /** What the next save of nodes.conf writes. */
  kept: KeptId | null;
  /** The id names data that were rolled back, and this node has not led with them yet. */
  isRolledBack = false;
  /** The inherited ids that a record may still list, the oldest first. */
  formerIds: readonly string[];
  readonly #parts: DurableParts;
  /** Drawn when it is first needed, so a node without the mode draws none. */
  #id: string | null;
  #saving: KeptId | null;
  #saved: KeptId | null;
  /** The id is kept when the append-only file has synced this position, which covers all earlier acknowledgements. */
  #awaited: { readonly position: number; readonly offset: number } | null = null;
  /** Nothing beyond this offset was acknowledged. */
  #usedOffset = 0;

  constructor(parts: DurableParts, saved: KeptId | null) {
    const ids = saved === null ? [] : [saved.dataId, ...parts.file.loadedLaterDataIds];
    this.#parts = parts;
    this.#id = ids.pop() ?? null;
    this.formerIds = ids;
    this.kept = saved;
    this.#saving = saved;
    this.#saved = saved;
  }

  get id(): string {
    this.#id ??= newDataId(this.#parts);
    return this.#id;
  }

  /** The id that the record lists, as far as this node knows. */
  get oldestId(): string {
    return this.formerIds[0] ?? this.id;
  }

  get acknowledges(): Acknowledges {
    const { kept } = this;
    if (this.#saved !== kept || this.#saving !== kept) return 'nothing';
    if (this.#syncsAlways) return kept?.historyId === null ? 'synced' : 'nothing';
    return kept === null ? 'applied' : 'nothing';
  }

  /** A crash now would bring a former id back. The append-only file has to keep the data of that id. */
  get isFormerIdSaved(): boolean {
    return [this.#saved, this.#saving].some(
      (kept) =>
        kept?.historyId === null &&
        kept.dataId !== this.#id &&
        !this.formerIds.includes(kept.dataId),
    );
  }

  get #syncsAlways(): boolean {
    const { server, appendOnly } = this.#parts;
    if (!appendOnly.feed.isPromised) return false;
    const { config } = server;
    return config.text('appendfsync') === 'always' && !config.isOn('no-appendfsync-on-rewrite');
  }

  /** The data that the server starts with are loaded. */
  loaded(data: LoadedData | null): void {
    const { kept } = this;
    if (kept === null) return;
    const isSameHistory =
      kept.historyId === null ? data?.isAppended === true : kept.historyId === data?.history?.id;
    if (!isSameHistory || (data?.history?.offset ?? -1) < kept.offset) this.renew();
    else {
      if (kept.historyId !== null) this.#keep(null);
      this.branch();
    }
  }

  /** Continues under a new id, which no copy of this node's files has. */
  branch(): void {
    const ids = [...this.formerIds, this.id];
    // The record most likely lists an id from before a crash loop, or from its end.
    if (ids.length > FORMER_IDS_MAX) ids.splice(FORMER_IDS_MAX / 2, 1);
    this.formerIds = ids;
    this.#id = null;
    if (this.kept !== null) this.#keep({ ...this.kept, dataId: this.id });
  }

  /** Forgets the ids before the one that a chosen record lists. */
  noteMembers(members: readonly Member[]): void {
    if (this.formerIds.length === 0 || this.#saved !== this.kept) return;
    const isListed = (id: string): boolean => members.some(({ dataId }) => dataId === id);
    const index = [...this.formerIds, this.id].findIndex(isListed);
    if (index <= 0) return;
    this.formerIds = this.formerIds.slice(index);
    if (this.kept !== null) this.#parts.cluster.save();
  }

  /** Instead of {@link loaded}: the operator wants the loaded data to replace those that had this id. */
  rolledBack(id: string): void {
    this.isRolledBack = true;
    this.#keep(null);
    this.branch();
    if (!this.formerIds.includes(id)) this.formerIds = [id, ...this.formerIds];
  }

  /** The data are about to lose something that may have been acknowledged. */
  renew(): void {
    this.#id = null;
    this.formerIds = [];
    this.isRolledBack = false;
    this.#keep(null);
  }

  /** Brings nodes.conf in line with the settings. To be called often, and before each acknowledgement. */
  update(isInMode: boolean): void {
    const { feed } = this.#parts.appendOnly;
    const { replication, persistence } = this.#parts.server;
    if (!persistence.isEnding || replication.role === 'primary') {
      this.#usedOffset = replication.offset;
    }
    if (!isInMode || !this.#syncsAlways) this.#keep(null);
    else if (this.#lacksOffset && feed.syncedPosition >= 0 && feed.appender !== null) {
      this.#awaited ??= { position: feed.position, offset: feed.appender.sealedOffset };
      if (feed.syncedPosition < this.#awaited.position) return;
      this.#keep({ dataId: this.id, offset: this.#awaited.offset, historyId: null });
    }
  }

  /** A file that was repaired or cut has no history, which only shows if nodes.conf has an offset. */
  get #lacksOffset(): boolean {
    const { kept } = this;
    const sealedOffset = this.#parts.appendOnly.feed.appender?.sealedOffset ?? -1;
    return kept === null || (kept.offset < 0 && sealedOffset >= 0);
  }

  /** The server has stopped in good order, and is about to save nodes.conf for the last time. */
  stopped(): void {
    const { replication, persistence, config } = this.#parts.server;
    const inFile = (config.isOn('appendonly') ? this.#parts.appendOnly : persistence).finalHistory;
    const history = inFile ?? replication.savedHistory();
    if (this.kept !== null || history === null) return;
    const offset = replication.role === 'primary' ? history.offset : this.#usedOffset;
    this.kept = { dataId: this.id, offset, historyId: history.id };
  }

  beginSave(): void {
    // A save that has failed may have reached the disk all the same.
    if (this.#saving !== null && this.#saving !== this.kept) this.#saved = this.#saving;
    this.#saving = this.kept;
  }

  endSave(): void {
    this.#saved = this.#saving;
  }

  #keep(kept: KeptId | null): void {
    this.#awaited = null;
    if (kept === this.kept) return;
    this.kept = kept;
    this.#parts.cluster.save();
  }
}

/** 64 random bits. */
export function newDataId({ host }: DurableParts): string {
  return newId(host).slice(0, 16);
}
