// Whether this node's cluster stores its users, functions and settings, and what the node's own flags mean for them.
//
// A founding with a preset begins that, or an operator. Every other node learns it from the first message about settings that a
// member sends it. A node that is reset forgets it.

import { DEFAULT_USER } from '@slotmesh/acl';
import { passwordSourceOf } from '../../config/acl-file.ts';
import type { Config } from '../../config/config.ts';
import { bytesOfText } from '../../config/declared-users.ts';
import { findDirective } from '../../config/table/index.ts';
import type { Host, Log } from '../../runtime/host.ts';
import type { Entry, Version } from './entries.ts';
import {
  type Declared,
  FLAG_KINDS,
  type FlagKind,
  SavedFlags,
  type StartFlag,
} from './saved-flags.ts';
import { declaredSettings, judgeSetting, presentSettings } from './setting-flags.ts';
import type { Edits, SyncedDefinitions } from './synced-definitions.ts';
import { judgeUser, opensDefault, type UserVerdict } from './user-flags.ts';
import type { UserStore } from './user-store.ts';

const NAMED_FLAGS_MAX = 10;

/** With how many members the node has compared its tables since it started. */
const Reach = { comparing: 0, minority: 1, majority: 2, all: 3 } as const;

export interface StoredStateParts {
  readonly host: Host;
  readonly log: Log;
  readonly config: Config;
  readonly users: UserStore;
  readonly path: string;
  readonly synced: (kind: FlagKind) => SyncedDefinitions | null;
}

export class StoredState {
  /** What flags and files have said at the start. */
  readonly declared: Readonly<Record<FlagKind, Declared>>;
  readonly #parts: StoredStateParts;
  readonly #flags: SavedFlags;
  #startFlags: readonly StartFlag[] = [];
  #outdated: readonly StartFlag[] = [];
  #reach: number = Reach.comparing;
  /** The node has started as a member of a cluster that stores its definitions. */
  #hasRestarted = false;
  /** The changes of flags are not in the saved tables yet. Until then a restart has to find them again. */
  #hasOpenChanges = false;
  /** The entries as this start has left them. Their versions are saved after the tables. */
  readonly #unsavedSeen: [kind: FlagKind, name: string, version: Version][] = [];
  #keptUsers: readonly string[] = [];

  constructor(parts: StoredStateParts) {
    const { host, log, config, users, path } = parts;
    this.#parts = parts;
    this.#flags = new SavedFlags(host, log, path);
    this.declared = { users: users.list(), settings: declaredSettings(config) };
  }

  get isOn(): boolean {
    return this.#flags.mark === 'stored';
  }

  /** It was founded as a store, and cannot store that. */
  get keepsHistoryAlone(): boolean {
    return this.#flags.mark === 'history';
  }

  /** @throws StartError */
  open(): void {
    const flags = this.#flags;
    flags.load();
    this.#hasRestarted = this.isOn;
    this.#hasOpenChanges = this.isOn;
    if (!this.isOn) this.#noteStart();
    const all = FLAG_KINDS.flatMap((kind) => flags.compare(kind, this.declared[kind]));
    const opening = all.find((start) => start.kind === 'users' && opensDefault(start));
    this.#startFlags = all.filter((start) => start !== opening);
    if (opening === undefined) return;
    this.#keptUsers = [opening.name];
    this.#parts.log.warning(
      "This node was started without a password. The cluster's password stays; only ACL SETUSER default nopass removes it.",
    );
  }

  #noteStart(): void {
    this.#flags.started('users', this.declared.users, this.#keptUsers);
    this.#flags.started('settings', this.declared.settings);
  }

  // ---- changed flags -----------------------------------------------------------------------------------------------

  /** What the changed flags do to the cluster's definitions. */
  editsOf(kind: FlagKind): Edits {
    const changed = this.#startFlags.filter(
      (start) => start.kind === kind && !start.saved.includes(start.flag),
    );
    return new Map(changed.map((start) => [start.name, (entry) => this.#judge(start, entry).text]));
  }

  #judge(start: StartFlag, entry: Entry | undefined): UserVerdict {
    const { host, config, users } = this.#parts;
    if (start.kind === 'users') return judgeUser(users, start, entry);
    const directive = findDirective(start.name);
    if (directive === undefined) return { text: entry?.text, isOutdated: false };
    return judgeSetting(config, directive, start, entry, Math.floor(host.time.wallMs()));
  }

  /**
   * To be called regularly once the node has stopped waiting for the comparison. A node without a majority judges its flags by its own
   * tables, and once more when it has a majority, because what it has stored until then loses against every change that it has missed.
   */
  advance(): void {
    if (!this.isOn || this.#reach === Reach.all) return;
    const exchanges = FLAG_KINDS.flatMap((kind) => this.#parts.synced(kind)?.exchange ?? []);
    const isConfirmed = exchanges.every(({ unconfirmed }) => unconfirmed.length === 0);
    const hasCompared = exchanges.every((exchange) => exchange.hasCompared);
    const reach = !hasCompared ? Reach.minority : isConfirmed ? Reach.all : Reach.majority;
    if (reach <= this.#reach) return;
    if (this.#reach < Reach.majority) for (const kind of FLAG_KINDS) this.#record(kind);
    this.#reach = reach;
    this.#findOutdated();
  }

  #record(kind: FlagKind): void {
    const synced = this.#parts.synced(kind);
    if (synced === null) return;
    const { table } = synced;
    const edited = synced.recordEdits(this.editsOf(kind));
    // What a node learns after it has begun to serve has happened since its start. A new node has no start in the cluster yet.
    const isStart = this.#reach === Reach.comparing || !this.#hasRestarted;
    for (const entry of isStart ? table.all() : table.entriesOf(edited)) {
      if (entry.past) this.#unsavedSeen.push([kind, entry.name, entry]);
    }
  }

  /** `areTablesSaved`: they have the edits, and are on the disk. */
  tick(areTablesSaved: boolean): void {
    const isDue = this.#hasOpenChanges || this.#unsavedSeen.length > 0;
    if (isDue && areTablesSaved) this.#closeChanges();
    else this.#flags.catchUp();
  }

  #closeChanges(): void {
    if (this.#hasOpenChanges) this.#noteStart();
    this.#hasOpenChanges = false;
    for (const seen of this.#unsavedSeen.splice(0)) this.#flags.noteSeen(...seen);
    this.#flags.save();
  }

  // ---- outdated flags ----------------------------------------------------------------------------------------------

  #findOutdated(): void {
    const known = new Set(this.#outdated);
    const found = this.#startFlags.filter(
      (start) => !known.has(start) && this.#outdatedName(start) !== null,
    );
    this.#outdated = [...known, ...found];
    const names = this.#namesOf(found);
    if (names === '') return;
    this.#parts.log.warning(
      `Outdated in the flags or files of this node: ${names}. The cluster has replaced that, and keeps what it has stored.`,
    );
  }

  /** The names of the flags that this start has found outdated, and that still are. It has no values, which may be secret. */
  get outdated(): string {
    return this.#namesOf(this.#outdated);
  }

  #namesOf(flags: readonly StartFlag[]): string {
    const names: string[] = [];
    for (const start of flags) {
      const name = this.#outdatedName(start);
      if (name === null) continue;
      if (names.length === NAMED_FLAGS_MAX) return `${names.join(', ')} and more`;
      names.push(name);
    }
    return names.join(', ');
  }

  /** Null if the flag is not outdated. A change that is still to be made has lost against one that the node had missed. */
  #outdatedName(start: StartFlag): string | null {
    const { config, synced } = this.#parts;
    const { kind, name, flag } = start;
    const entry = synced(kind)?.table.get(name);
    const { text, isOutdated, isPasswordOutdated } = this.#judge(start, entry);
    if (!isOutdated && text === entry?.text) return null;
    const source = passwordSourceOf(config);
    if (isPasswordOutdated && name === DEFAULT_USER && source !== null) {
      const inFile = config.passwordInFile();
      const isMended = inFile !== null && config.users.authenticate(name, bytesOfText(inFile));
      return isMended ? null : source;
    }
    const subject = kind === 'users' ? `user ${JSON.stringify(name)}` : name;
    return flag === null ? `the removal of ${subject}` : subject;
  }

  // ---- the file ----------------------------------------------------------------------------------------------------

  save(): void {
    this.#flags.save();
  }

  /** Null ends it. Returns why that cannot be saved, or null. */
  setMark(mark: SavedFlags['mark']): string | null {
    if (mark === this.#flags.mark) return null;
    if (mark === null) this.#leaveCluster();
    this.#flags.mark = mark;
    return this.#flags.save();
  }

  /** The versions of one cluster mean nothing in the next, and the node's flags are no changes there. */
  #leaveCluster(): void {
    this.#flags.forgetSeen();
    this.#unsavedSeen.length = 0;
    this.#startFlags = this.#startFlags.map((start) => ({
      ...start,
      saved: [start.flag],
      seen: undefined,
    }));
    this.#outdated = [];
    this.#reach = Reach.comparing;
    this.#hasRestarted = false;
  }

  /** The node has written its present users or settings to the files that its next start reads, or with `isLoaded` has read them from there. */
  written(kinds: readonly FlagKind[], isLoaded: boolean): void {
    const { config, users } = this.#parts;
    if (this.#hasOpenChanges) this.#closeChanges();
    for (const kind of kinds) {
      this.#flags.written(
        kind,
        kind === 'users' ? users.list() : presentSettings(config),
        isLoaded,
      );
    }
    if (this.isOn) this.#flags.save();
  }
}
