// One setting as the command line and the file have it, and the readers of its value.

/** A setting that is wrong. The message is the line to print. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';
  readonly code = 'SETTINGS';
}

export interface Row<Settings> {
  readonly name: string;
  /** What the value looks like. */
  readonly value: string;
  readonly help: string;
  /** @throws SettingsError */
  readonly read: (text: string, name: string) => Partial<Settings>;
}

export function numberOf(name: string, text: string, least: number, most: number): number {
  const value = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
  if (value >= least && value <= most) return value;
  throw new SettingsError(`${name} must be a number from ${least} to ${most}, not ${text}`);
}

export function oneOf<T extends string>(name: string, text: string, words: readonly T[]): T {
  const word = words.find((one) => one.toLowerCase() === text.toLowerCase());
  if (word !== undefined) return word;
  throw new SettingsError(`${name} must be one of ${words.join(', ')}, not ${text}`);
}
