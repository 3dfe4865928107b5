// Whether this node's cluster stores its users, functions and settings, and what the node's own flags mean for them.
//
// A founding with a preset begins that, or an operator. Every other node learns it from the first message about settings that a
// member sends it. A node that is reset forgets it.

import type { Config } from '../../config/config.ts';
import type { Host, Log } from '../../runtime/host.ts';
import { type Edits, opensDefault, settingEdits, sharedValues, userEdits } from './flag-edits.ts';
import { type Declared, type FlagKind, SavedFlags } from './saved-flags.ts';
import type { UserStore } from './user-store.ts';

export interface StoredStateParts {
  readonly host: Host;
  readonly log: Log;
  readonly config: Config;
  readonly users: UserStore;
  readonly path: string;
}

export class StoredState {
  /** What changed flags do to the cluster's definitions. */
  readonly edits: { [Kind in FlagKind]?: Edits } = {};
  /** What flags and files have said at the start. */
  readonly declared: Readonly<Record<FlagKind, Declared>>;
  readonly #parts: StoredStateParts;
  readonly #flags: SavedFlags;
  /** The changes of flags are not in the saved tables yet. Until then a restart has to find them again. */
  #hasOpenChanges = false;
  #keptUsers: readonly string[] = [];

  constructor(parts: StoredStateParts) {
    const { host, log, config, users, path } = parts;
    this.#parts = parts;
    this.#flags = new SavedFlags(host, log, path);
    this.declared = { users: users.list(), settings: sharedValues(config, true) };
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
    const { host, log, users } = this.#parts;
    const flags = this.#flags;
    flags.load();
    if (!this.isOn) {
      this.#noteStart();
      return;
    }
    const ofUsers = flags.changes('users', this.declared.users);
    this.#keptUsers = ofUsers.filter(opensDefault).map(({ name }) => name);
    if (this.#keptUsers.length > 0) {
      log.warning(
        "This node was started without a password. The cluster's password stays; only ACL SETUSER default nopass removes it.",
      );
    }
    this.edits.users = userEdits(
      ofUsers.filter((change) => !opensDefault(change)),
      (name, rules) => users.normalize(name, rules),
    );
    this.edits.settings = settingEdits(
      flags.changes('settings', this.declared.settings),
      Math.floor(host.time.wallMs()),
    );
    this.#hasOpenChanges = true;
  }

  #noteStart(): void {
    this.#flags.started('users', this.declared.users, this.#keptUsers);
    this.#flags.started('settings', this.declared.settings);
  }

  /** To be called regularly. `areTablesSaved`: they have the edits, and are on the disk. */
  tick(areTablesSaved: boolean): void {
    if (this.#hasOpenChanges && areTablesSaved) this.#closeChanges();
    else this.#flags.catchUp();
  }

  #closeChanges(): void {
    this.#hasOpenChanges = false;
    this.#noteStart();
    this.#flags.save();
  }

  save(): void {
    this.#flags.save();
  }

  /** Null ends it. Returns why that cannot be saved, or null. */
  setMark(mark: SavedFlags['mark']): string | null {
    if (mark === this.#flags.mark) return null;
    this.#flags.mark = mark;
    return this.#flags.save();
  }

  /** The node has written its present users or settings to the files that its next start reads, or has read them from there. */
  written(kinds: readonly FlagKind[]): void {
    const { config, users } = this.#parts;
    if (this.#hasOpenChanges) this.#closeChanges();
    for (const kind of kinds) {
      this.#flags.written(kind, kind === 'users' ? users.list() : sharedValues(config, false));
    }
    if (this.isOn) this.#flags.save();
  }
}
