// The shared directives of this node as the cluster changes them. An entry is applied once, so CONFIG SET at this node holds until
// the node restarts, or until the cluster changes that directive again.

import type { DefinitionStore } from '@slotmesh/commands';
import type { Config } from '../../config/config.ts';
import { findDirective } from '../../config/table/index.ts';
import type { DirectiveName } from '../../config/table/names.ts';
import { isShared } from '../../config/table/shared.ts';

/** The text of an entry. */
export interface StoredSetting {
  /** Null: the default, which may be that of the preset. */
  readonly value: string | null;
  readonly origin: 'command' | 'flag' | 'preset';
  /** Unix time. It also makes a repeated change a new text. */
  readonly atMs: number;
}

export function formatSetting(setting: StoredSetting): string {
  return JSON.stringify(setting);
}

/** Null for a text that this release cannot read. */
export function parseSetting(text: string): StoredSetting | null {
  try {
    const setting = JSON.parse(text);
    return setting.value === null || typeof setting.value === 'string' ? setting : null;
  } catch {
    return null;
  }
}

export class SettingStore implements DefinitionStore {
  readonly isWritable = true;
  /** The text of each entry that has been applied. */
  readonly applied: Map<string, string> = new Map();
  readonly #config: Config;
  readonly #changed: () => void;

  constructor(config: Config, changed: () => void) {
    this.#config = config;
    this.#changed = changed;
  }

  list(): ReadonlyMap<string, string> {
    return new Map(this.applied);
  }

  apply(wanted: ReadonlyMap<string, string | null>): ReadonlyMap<string, string> {
    const refusals = new Map<string, string>();
    for (const [name, text] of wanted) {
      if (text === null || this.applied.get(name) === text) continue;
      const refusal = this.#set(name, parseSetting(text));
      if (refusal === null) this.applied.set(name, text);
      else refusals.set(name, refusal);
    }
    this.#changed();
    return refusals;
  }

  /** A preset only changes defaults, also if another node has stored one of them. */
  yieldsToFlag(name: string, setting: StoredSetting | null): boolean {
    return setting?.origin === 'preset' && this.#config.isGiven(name as DirectiveName);
  }

  #set(name: string, setting: StoredSetting | null): string | null {
    const directive = findDirective(name);
    if (setting === null || directive === undefined || !isShared(directive)) {
      return 'This release does not share that setting';
    }
    if (this.yieldsToFlag(name, setting)) return null;
    const outcome = this.#config.set([[name, setting.value ?? this.#config.defaultOf(directive)]]);
    return outcome.kind === 'failed' ? outcome.reason : null;
  }
}
