// The text of a setting's entry, and what it chooses for each part of the directive.

import type { Config } from '../../config/config.ts';
import { foundingDefaultOf } from '../../config/presets.ts';
import type { Directive } from '../../config/table/directive.ts';
import { findDirective } from '../../config/table/index.ts';
import { partsOf } from './setting-parts.ts';

export interface StoredSetting {
  /** The whole value, which is all that 0.7.0 reads. Null: the default, which may be that of the preset. */
  readonly value: string | null;
  /** A value of a preset only changes the default, so a node's flag overrides it. */
  readonly origin: 'command' | 'flag' | 'preset';
  /** Unix time. It also makes a repeated change a new text. */
  readonly atMs: number;
  /** What was chosen, if that is less than `value`. See {@link Chosen}. */
  readonly parts?: readonly (readonly [part: string, text: string | null])[];
  /** The founders' flags differed, so a part that nothing has chosen stays with each node. */
  readonly isApart?: boolean;
}

/** By the name of the part. Null chooses the default. A part that is missing follows each node's flag. */
export type Chosen = ReadonlyMap<string, string | null>;

export function formatSetting(setting: StoredSetting): string {
  return JSON.stringify(setting);
}

/** Null for no text, and for one that this release cannot read. */
export function parseSetting(text: string | null | undefined): StoredSetting | null {
  const isValue = (value: unknown): boolean => value === null || typeof value === 'string';
  try {
    const setting = JSON.parse(text ?? '');
    const hasParts = (setting.parts ?? []).every(([, part]: unknown[]) => isValue(part));
    return isValue(setting.value) && hasParts ? setting : null;
  } catch {
    return null;
  }
}

/** What commands and flags have chosen. */
export function chosenBy(name: string, setting: StoredSetting | null): Chosen {
  if (setting === null || setting.origin === 'preset') return new Map();
  if (setting.parts !== undefined) return new Map(setting.parts);
  if (setting.value !== null) return partsOf(name, setting.value);
  const all = partsOf(name, findDirective(name)?.standard ?? '');
  return new Map([...all.keys()].map((part) => [part, null]));
}

/** An entry without a text leaves the whole directive to each node. */
export function isApart(text: string | null | undefined): boolean {
  return text === null || parseSetting(text)?.isApart === true;
}

export interface SettingChange {
  /** That of the present entry. */
  readonly text: string | null | undefined;
  readonly chosen: Chosen;
  readonly origin: 'command' | 'flag';
  readonly atMs: number;
}

/** The text of an entry after a change. The parts that the change does not name stay as they are. */
export function changedSetting(
  config: Config,
  directive: Directive,
  { text, chosen, origin, atMs }: SettingChange,
): string {
  const { name } = directive;
  const parts = new Map([...chosenBy(name, parseSetting(text)), ...chosen]);
  const fallback = foundingDefaultOf(config, directive);
  const defaults = [...partsOf(name, fallback)];
  const value = defaults.map(([part, standard]) => parts.get(part) ?? standard).join(' ');
  if (defaults.every(([part]) => typeof parts.get(part) === 'string')) {
    return formatSetting({ value, origin, atMs });
  }
  const isReset = defaults.every(([part]) => parts.get(part) === null);
  if (isReset && fallback === config.defaultOf(directive)) {
    return formatSetting({ value: null, origin, atMs });
  }
  const apart = isApart(text) && { isApart: true };
  return formatSetting({ value, origin, atMs, parts: [...parts], ...apart });
}
