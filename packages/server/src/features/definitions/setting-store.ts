// The shared directives of this node as the cluster changes them. An entry is applied once, so CONFIG SET at this node holds until
// the node restarts, or until the cluster changes that directive again.

import type { DefinitionStore } from '@slotmesh/commands';
import type { Config } from '../../config/config.ts';
import type { Directive } from '../../config/table/directive.ts';
import { findDirective } from '../../config/table/index.ts';
import { isShared } from '../../config/table/shared.ts';
import type { Declared } from './saved-flags.ts';
import { type ResolvedSetting, resolveSetting } from './setting-flags.ts';
import { parseSetting } from './stored-setting.ts';

export class SettingStore implements DefinitionStore {
  readonly isWritable = true;
  /** The text of each entry that has been applied. */
  readonly applied: Map<string, string> = new Map();
  readonly #config: Config;
  readonly #flags: Declared;
  readonly #changed: () => void;

  constructor(config: Config, flags: Declared, changed: () => void) {
    this.#config = config;
    this.#flags = flags;
    this.#changed = changed;
  }

  list(): ReadonlyMap<string, string> {
    return new Map(this.applied);
  }

  apply(wanted: ReadonlyMap<string, string | null>): ReadonlyMap<string, string> {
    const refusals = new Map<string, string>();
    for (const [name, text] of wanted) {
      if (text === null || this.applied.get(name) === text) continue;
      const refusal = this.#set(name, text);
      if (refusal === null) this.applied.set(name, text);
      else refusals.set(name, refusal);
    }
    this.#changed();
    return refusals;
  }

  /** What this node makes of an entry's text. */
  resolve(directive: Directive, text: string | null | undefined): ResolvedSetting {
    return resolveSetting(this.#config, directive, this.#flags.get(directive.name) ?? null, text);
  }

  #set(name: string, text: string): string | null {
    const directive = findDirective(name);
    if (parseSetting(text) === null || directive === undefined || !isShared(directive)) {
      return 'This release does not share that setting';
    }
    const outcome = this.#config.set([[name, this.resolve(directive, text).value]]);
    return outcome.kind === 'failed' ? outcome.reason : null;
  }
}
