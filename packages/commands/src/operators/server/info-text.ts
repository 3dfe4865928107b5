// The text of a section of INFO. Few fields change between two calls, so only those are formatted again.

import type { InfoField } from '@slotmesh/metrics';

/** The result depends only on the fields given, so several servers can share a formatter. */
export class SectionFormatter {
  #fields: readonly InfoField[] = [];
  /** The heading, and a line for each of the fields. */
  readonly #lines: string[];
  #text: string;

  constructor(title: string) {
    this.#text = `# ${title}\r\n`;
    this.#lines = [this.#text];
  }

  /** Keeps `fields`, so they must not change afterwards. */
  format(fields: readonly InfoField[]): string {
    const before = this.#fields;
    let hasChanged = fields.length !== before.length;
    for (let i = 0; i < fields.length; i++) {
      const field = fields[i];
      if (i < before.length && isSame(field, before[i])) continue;
      this.#lines[i + 1] = `${field[0]}:${valueText(field)}\r\n`;
      hasChanged = true;
    }
    if (hasChanged) {
      this.#fields = fields;
      this.#lines.length = fields.length + 1;
      this.#text = this.#lines.join('');
    }
    return this.#text;
  }
}

function isSame(a: InfoField, b: InfoField): boolean {
  if (a[0] !== b[0] || a[2] !== b[2]) return false;
  if (typeof a[1] !== 'object' || typeof b[1] !== 'object') return a[1] === b[1];
  return areSame(a[1], b[1]);
}

function areSame(a: readonly InfoField[], b: readonly InfoField[]): boolean {
  return a.length === b.length && a.every((part, i) => isSame(part, b[i]));
}

function valueText(field: InfoField): string {
  const value = field[1];
  const decimals = field[2];
  if (typeof value === 'object') return value.map((one) => `${one[0]}=${valueText(one)}`).join(',');
  return typeof value === 'number' && decimals !== undefined ? value.toFixed(decimals) : `${value}`;
}
