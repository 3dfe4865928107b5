// What commands see of the settings that a cluster stores: CLUSTER SETTINGS, and CONFIG SET for the whole cluster.

import type { ConfigSetOutcome } from '@slotmesh/commands';
import type { ClusterSettingsPort, SettingRow } from '@slotmesh/commands/internal';
import type { Config } from '../../config/config.ts';
import { foundingDefaultOf } from '../../config/presets.ts';
import type { Directive } from '../../config/table/directive.ts';
import { DIRECTIVES, findDirective } from '../../config/table/index.ts';
import type { DirectiveName } from '../../config/table/names.ts';
import { isShared } from '../../config/table/shared.ts';
import type { ResolvedSetting } from './setting-flags.ts';
import { namedParts, type Parts, partsOf, textOfParts } from './setting-parts.ts';
import type { SettingStore } from './setting-store.ts';
import { type Chosen, changedSetting, formatSetting, parseSetting } from './stored-setting.ts';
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
      if (this.#isStoredHere(directive)) continue;
      const isOfFlag = config.textOf(directive) === this.#atStart.get(directive.name);
      const chosen = this.#setParts(directive);
      this.#record(new Map([this.#changed(directive, chosen, isOfFlag ? 'flag' : 'command')]));
    }
    return null;
  }

  /** Stores what a founding gives the nodes that have no flag for it. This node has applied that already. */
  storePreset(pairs: readonly (readonly [name: string, value: string])[]): void {
    const atMs = Math.floor(this.#parts.wallMs());
    for (const [name, value] of pairs) {
      this.#record(new Map([[name, formatSetting({ value, origin: 'preset', atMs })]]));
    }
  }

  /** An entry without a text says that each node keeps its own flag. Every release skips such an entry. */
  keepApart(names: readonly string[]): string | null {
    if (names.join() === USER) {
      this.hasConflictingUsers = true;
      return null;
    }
    const synced = this.#parts.synced();
    if (synced === null) return NOT_STORED;
    const changes = new Map<string, string | null>();
    for (const { name } of sharedAmong(names)) {
      const setting = parseSetting(this.#textOf(name));
      if (!synced.knows(name)) changes.set(name, null);
      else if (setting?.origin === 'preset')
        changes.set(name, formatSetting({ ...setting, isApart: true }));
    }
    return problemOf(names) ?? synced.record(changes);
  }

  set(pairs: readonly (readonly [string, string])[], isLocal: boolean): ConfigSetOutcome {
    const { config, synced } = this.#parts;
    const changes = new Map<string, string>();
    for (const [name, given] of pairs) {
      for (const directive of sharedAmong([name])) {
        // A text past the limit is refused before it is parsed, which would take long.
        let reason = synced()?.refusalOf(new Map([[directive.name, given]]));
        const value = reason ? null : config.preview(directive, given);
        if (value !== null) {
          const chosen = namedParts(directive.name, value, given.split(' '));
          changes.set(...this.#changed(directive, chosen, 'command'));
          reason = synced()?.refusalOf(changes);
        }
        if (reason) return { kind: 'failed', name, reason };
      }
    }
    const outcome = config.set(pairs, isLocal);
    if (outcome.kind === 'ok' && changes.size > 0) this.#record(changes);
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
    const outcome = config.set(directives.map((one) => [one.name, foundingDefaultOf(config, one)]));
    if (outcome.kind === 'failed') return `${outcome.name}: ${outcome.reason}`;
    const changes = directives.map((directive) => {
      const parts = [...partsOf(directive.name, directive.standard).keys()];
      return this.#changed(directive, new Map(parts.map((part) => [part, null])), 'command');
    });
    this.#record(new Map(changes));
    return null;
  }

  defaultsOf(names: readonly string[]): string[] {
    const directives = names.flatMap((name) => findDirective(name) ?? []);
    return directives.map((one) => foundingDefaultOf(this.#parts.config, one));
  }

  #changed(
    directive: Directive,
    chosen: Chosen,
    origin: 'command' | 'flag',
  ): [name: string, text: string] {
    const { config, wallMs } = this.#parts;
    const change = {
      text: this.#textOf(directive.name),
      chosen,
      origin,
      atMs: Math.floor(wallMs()),
    };
    return [directive.name, changedSetting(config, directive, change)];
  }

  /** Stores the entries of values that this node has already. */
  #record(changes: ReadonlyMap<string, string>): void {
    const { store, synced } = this.#parts;
    if (synced()?.record(changes) !== null) return;
    for (const [name, text] of changes) store.applied.set(name, text);
  }

  list(): SettingRow[] {
    const { config } = this.#parts;
    return DIRECTIVES.flatMap((directive): SettingRow[] => {
      const { name } = directive;
      const origin = this.#originOf(directive);
      // The stored user `default` decides, whatever this directive says.
      if (origin === null || (name === PASSWORD && this.isStored)) return [];
      const shown = textOfParts(this.#setParts(directive)) || config.text(name);
      const value = SECRET.test(name) ? '(hidden)' : shown;
      const atMs = origin.startsWith('cluster') ? (parseSetting(this.#textOf(name))?.atMs ?? 0) : 0;
      return [{ name, value, origin, atMs, isShared: isShared(directive) }];
    });
  }

  /** Null for a directive that no command, flag or preset has set. */
  #originOf(directive: Directive): string | null {
    const { config } = this.#parts;
    const value = config.textOf(directive);
    if (value !== this.#afterRestart(directive)) return 'command';
    const stored = parseSetting(this.#textOf(directive.name));
    const hasChoice = this.#resolve(directive).chosenParts.length > 0;
    if (this.#isStoredHere(directive) && hasChoice) return `cluster-${stored?.origin}`;
    const isDefault = value === config.defaultOf(directive) || (stored !== null && !hasChoice);
    if (!isDefault) return 'flag';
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
    const hasEntry = parseSetting(this.#textOf(directive.name)) !== null;
    return hasEntry ? this.#resolve(directive).value : this.#atStart.get(directive.name);
  }

  /** The parts of the present value that a command or a flag has set. */
  #setParts(directive: Directive): Parts {
    const { name } = directive;
    const { value, chosenParts } = this.#resolve(directive);
    const resolved = partsOf(name, value);
    const present = [...partsOf(name, this.#parts.config.textOf(directive))];
    return new Map(
      present.filter(([part, text]) => chosenParts.includes(part) || text !== resolved.get(part)),
    );
  }

  /** Whether an entry decides the directive at this node. That of a preset yields to a flag. */
  #isStoredHere({ name }: Directive): boolean {
    const setting = parseSetting(this.#textOf(name));
    const isGiven = this.#parts.config.isGiven(name as DirectiveName);
    return setting !== null && !(setting.origin === 'preset' && isGiven);
  }

  #resolve(directive: Directive): ResolvedSetting {
    return this.#parts.store.resolve(directive, this.#textOf(directive.name));
  }

  #textOf(name: string): string | null | undefined {
    return this.#parts.synced()?.table.get(name)?.text;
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
