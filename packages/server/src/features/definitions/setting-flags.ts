// The rule of flag-rule.ts for a shared directive, one part at a time.

import type { Config } from '../../config/config.ts';
import { foundingDefaultOf } from '../../config/presets.ts';
import type { Directive } from '../../config/table/directive.ts';
import { DIRECTIVES } from '../../config/table/index.ts';
import { isShared } from '../../config/table/shared.ts';
import type { Entry, PastOf } from './entries.ts';
import { type Decision, decide, type Replaced } from './flag-rule.ts';
import { pastAfter, STEPS_MAX, whenReplaced } from './replaced-values.ts';
import type { Declared, StartFlag } from './saved-flags.ts';
import { namedParts, partsOf, textOfParts } from './setting-parts.ts';
import {
  changedSetting,
  chosenBy,
  formatSetting,
  isApart,
  parseSetting,
} from './stored-setting.ts';

/** What flags and files say of each shared directive. To be called before the cluster has changed one. */
export function declaredSettings(config: Config): Declared {
  return new Map(
    DIRECTIVES.filter(isShared).map(({ name }) => {
      const parts = namedParts(name, config.text(name), config.linesOf(name).flat());
      return [name, config.isGiven(name) ? textOfParts(parts) : null];
    }),
  );
}

export function presentSettings(config: Config): Declared {
  return new Map(DIRECTIVES.filter(isShared).map(({ name }) => [name, config.text(name)]));
}

/** Names a value in the past of an entry. Null: the default. */
function nameOf(part: string, value: string | null): string {
  return value === null ? `default ${part}` : `value ${value}`;
}

/** A founding stores what its nodes have already, so it replaces no default. */
export const settingPastOf: PastOf = (name, old, text, cause) => {
  const setting = parseSetting(text);
  const before = chosenBy(name, parseSetting(old?.text));
  const isFounding = cause !== 'flag' && setting?.origin !== 'command';
  const lost = [...chosenBy(name, setting)]
    .filter(([part, value]) => (before.get(part) ?? null) !== value)
    .filter(([part]) => before.has(part) || !isFounding)
    .map(([part]) => nameOf(part, before.get(part) ?? null));
  return pastAfter(old, lost, STEPS_MAX);
};

function decideParts(
  { name, standard }: Directive,
  { flag, saved }: Pick<StartFlag, 'flag' | 'saved'>,
  text: string | null | undefined,
  replacedOf: (part: string, value: string | null) => Replaced,
): Map<string, Decision> {
  const setting = parseSetting(text);
  const takesPreset = setting?.origin === 'preset' && flag === null;
  const stored = takesPreset ? partsOf(name, setting.value) : chosenBy(name, setting);
  const decisions = new Map<string, Decision>();
  for (const part of partsOf(name, standard).keys()) {
    const partOf = (value: string | null): string | null => partsOf(name, value).get(part) ?? null;
    const decision = decide({
      flag: partOf(flag),
      saved: saved.map(partOf),
      stored: stored.get(part),
      isApart: isApart(text),
      replaced: replacedOf(part, partOf(flag)),
    });
    decisions.set(part, decision);
  }
  return decisions;
}

/** A directive at one node. */
export interface ResolvedSetting {
  readonly value: string;
  /** The names of the parts that are not left to the default. */
  readonly chosenParts: readonly string[];
}

/** What a node with this flag has, once the cluster stores the entry `text`. */
export function resolveSetting(
  config: Config,
  directive: Directive,
  flag: string | null,
  text: string | null | undefined,
): ResolvedSetting {
  const decisions = decideParts(directive, { flag, saved: [flag] }, text, () => 'never');
  // A default that only a founding gives is in the entry. That of a class depends on the node's memory.
  const founded = decisions.size === 1 ? parseSetting(text)?.value : null;
  const defaults = partsOf(directive.name, founded ?? config.defaultOf(directive));
  return {
    value: [...decisions].map(([part, { value }]) => value ?? defaults.get(part)).join(' '),
    chosenParts: [...decisions].flatMap(([part, { value }]) => (value === null ? [] : [part])),
  };
}

/** What a flag does to its entry. */
export interface FlagVerdict {
  /** The entry's text afterwards. Undefined: it has none. */
  readonly text: string | null | undefined;
  readonly isOutdated: boolean;
}

export function judgeSetting(
  config: Config,
  directive: Directive,
  start: StartFlag,
  entry: Entry | undefined,
  atMs: number,
): FlagVerdict {
  const fallback = foundingDefaultOf(config, directive);
  const defaults = partsOf(directive.name, fallback);
  const decisions = decideParts(directive, start, entry?.text, (part, value) => {
    const standard = defaults.get(part) ?? null;
    const forms = (value ?? standard) === standard ? [null, standard] : [value];
    const names = forms.map((form) => nameOf(part, form));
    return whenReplaced(entry, start.seen, names);
  });
  const isOutdated = [...decisions.values()].some((decision) => decision.isOutdated);
  const chosen = new Map(
    [...decisions].filter(([, { isNew }]) => isNew).map(([part, { value }]) => [part, value]),
  );
  if (chosen.size > 0) {
    const change = { text: entry?.text, chosen, origin: 'flag', atMs } as const;
    return { text: changedSetting(config, directive, change), isOutdated };
  }
  // A store that was founded without a history has no entry that could take the place of a removed flag.
  const isRemoved = start.flag === null && !start.saved.includes(null);
  if (entry === undefined && isRemoved && fallback !== config.defaultOf(directive)) {
    return { text: formatSetting({ value: fallback, origin: 'preset', atMs }), isOutdated };
  }
  return { text: entry?.text, isOutdated };
}
