// What commands see of the settings that a cluster stores: CLUSTER SETTINGS, and CONFIG SET for the whole cluster.

import type { ConfigSetOutcome } from '@slotmesh/commands';
import type { ClusterSettingsPort, SettingRow } from '@slotmesh/commands/internal';
import type { Config } from '../../config/config.ts';
import type { Directive } from '../../config/table/directive.ts';
import { DIRECTIVES, findDirective } from '../../config/table/index.ts';
import { isShared } from '../../config/table/shared.ts';
import {
  formatSetting,
  parseSetting,
  type SettingStore,
  type StoredSetting,
} from './setting-store.ts';
import type { SyncedDefinitions } from './synced-definitions.ts';

const NOT_STORED = "This cluster does not store its settings: run 'slotmesh config ADDRESS store'";
const SECRET = /^(requirepass|masterauth|.*-pass|.*-token)$/;
/** The cluster keeps this as a user. */
const PASSWORD = 'requirepass';
const USER = 'user';

export interface ClusterSettingsParts {
  readonly config: Config;
  readonly store: SettingStore;
  readonly wallMs: () => number;
  /** Null while the cluster does not store its settings. */
  readonly synced: () => SyncedDefinitions | null;
  /** Returns why the cluster cannot begin to store them, or null. */
  readonly begin: () => string | null;
}

export class ClusterSettings implements ClusterSettingsPort {
  /** The founders of the next cluster give one user different rules. */
  hasConflictingUsers = false;
  readonly #parts: ClusterSettingsParts;
  /** The values that flags, files and defaults have given at the start. */
  readonly #atStart: ReadonlyMap<string, string>;

  constructor(parts: ClusterSettingsParts) {
    this.#parts = parts;
    this.#atStart = new Map(DIRECTIVES.map(({ name }) => [name, parts.config.text(name)]));
  }

  get isStored(): boolean {
    return this.#parts.synced() !== null;
  }

  get refusal(): string | null {
    const synced = this.#parts.synced();
    return synced === null ? NOT_STORED : synced.refusal;
  }

  begin(names: readonly string[]): string | null {
    const { config } = this.#parts;
    const refusal = problemOf(names) ?? (this.isStored ? null : this.#parts.begin());
    if (refusal !== null) return refusal;
    for (const directive of sharedAmong(names)) {
      if (this.#storedOf(directive.name) !== null) continue;
      const value = config.textOf(directive);
      const origin = value === this.#atStart.get(directive.name) ? 'flag' : 'command';
      this.record(directive.name, value, origin);
    }
    return null;
  }

  /** An entry without a text says that each node keeps its own flag. Every release skips such an entry. */
  keepApart(names: readonly string[]): string | null {
    if (names.join() === USER) {
      this.hasConflictingUsers = true;
      return null;
    }
    const synced = this.#parts.synced();
    if (synced === null) return NOT_STORED;
    const unknown = sharedAmong(names).filter(({ name }) => !synced.knows(name));
    return problemOf(names) ?? synced.record(new Map(unknown.map(({ name }) => [name, null])));
  }

  set(pairs: readonly (readonly [string, string])[], isLocal: boolean): ConfigSetOutcome {
    const { config } = this.#parts;
    const outcome = config.set(pairs, isLocal);
    if (outcome.kind !== 'ok') return outcome;
    for (const directive of sharedAmong(pairs.map(([name]) => name))) {
      this.record(directive.name, config.textOf(directive), 'command');
    }
    return outcome;
  }

  problemOf(names: readonly string[]): string | null {
    return problemOf(names);
  }

  reset(names: readonly string[]): string | null {
    const { config } = this.#parts;
    const refusal = this.refusal ?? problemOf(names);
    if (refusal !== null) return refusal;
    const directives = sharedAmong(names);
    const outcome = config.set(directives.map((one) => [one.name, config.defaultOf(one)]));
    if (outcome.kind === 'failed') return `${outcome.name}: ${outcome.reason}`;
    for (const { name } of directives) this.record(name, null, 'command');
    return null;
  }

  /** Stores a value that this node has already. */
  record(name: string, value: string | null, origin: StoredSetting['origin']): void {
    const { store, synced, wallMs } = this.#parts;
    const text = formatSetting({ value, origin, atMs: Math.floor(wallMs()) });
    if (synced()?.record(new Map([[name, text]])) === null) store.applied.set(name, text);
  }

  list(): SettingRow[] {
    const { config } = this.#parts;
    return DIRECTIVES.flatMap((directive): SettingRow[] => {
      const { name } = directive;
      const origin = this.#originOf(directive);
      // The stored user `default` decides, whatever this directive says.
      if (origin === null || (name === PASSWORD && this.isStored)) return [];
      const value = SECRET.test(name) ? '(hidden)' : config.text(name);
      const atMs = origin.startsWith('cluster') ? (this.#storedOf(name)?.atMs ?? 0) : 0;
      return [{ name, value, origin, atMs, isShared: isShared(directive) }];
    });
  }

  /** Null for a directive that no command, flag or preset has set. */
  #originOf(directive: Directive): string | null {
    const { config } = this.#parts;
    const value = config.textOf(directive);
    if (value !== this.#afterRestart(directive)) return 'command';
    const stored = this.#storedOf(directive.name);
    if (stored !== null && stored.value !== null) return `cluster-${stored.origin}`;
    if (value !== config.defaultOf(directive)) return 'flag';
    return value === directive.standard ? null : 'preset';
  }

  unsaved(): string[] {
    const { config } = this.#parts;
    return DIRECTIVES.filter(
      (one) =>
        !one.fixed && one.name !== PASSWORD && config.textOf(one) !== this.#afterRestart(one),
    ).map(({ name }) => name);
  }

  /** The shared directives that have another value here than in the cluster. */
  get differing(): string[] {
    const { config } = this.#parts;
    return DIRECTIVES.filter(isShared)
      .filter((one) => config.textOf(one) !== this.#wantedOf(one))
      .map(({ name }) => name);
  }

  /** A node's own flag counts as a difference, unless the founding has left the directive to each node. */
  #wantedOf(directive: Directive): string | undefined {
    const { config, synced } = this.#parts;
    return synced()?.knows(directive.name)
      ? this.#afterRestart(directive)
      : config.defaultOf(directive);
  }

  #afterRestart(directive: Directive): string | undefined {
    const stored = this.#storedOf(directive.name);
    if (stored === null) return this.#atStart.get(directive.name);
    return stored.value ?? this.#parts.config.defaultOf(directive);
  }

  #storedOf(name: string): StoredSetting | null {
    const { synced, store } = this.#parts;
    const text = synced()?.table.get(name)?.text;
    const setting = typeof text === 'string' ? parseSetting(text) : null;
    return store.yieldsToFlag(name, setting) ? null : setting;
  }
}

function sharedAmong(names: readonly string[]): Directive[] {
  return [...new Set(names.flatMap((name) => findDirective(name) ?? []))].filter(isShared);
}

function problemOf(names: readonly string[]): string | null {
  const other = names.find((name) => sharedAmong([name]).length === 0);
  if (other === undefined) return null;
  if (findDirective(other)?.name === PASSWORD)
    return "the password belongs to a user: run 'slotmesh config ADDRESS add-password FILE'";
  return `'${other}' ${findDirective(other) ? 'belongs to each node: give it as a flag, or in the configuration file' : 'is no directive'}`;
}
