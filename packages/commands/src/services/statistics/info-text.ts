// The text of a section of INFO. Few fields change between two calls, so only those are formatted again.

import type { InfoField } from '@slotmesh/metrics';

/** The result depends only on the fields given, so several servers can share a formatter. */
export class SectionFormatter {
  #fields: readonly InfoField[] = [];
  /** The length of each field's line in the text. */
  readonly #lengths: number[] = [];
  readonly #headingLength: number;
  #text: string;

  constructor(heading: string) {
    this.#text = heading;
    this.#headingLength = heading.length;
  }

  /** Keeps `fields`, so they must not change afterwards. */
  format(fields: readonly InfoField[]): string {
    const before = this.#fields;
    const pieces: string[] = [];
    // The run of unchanged lines in the old text.
    let start = 0;
    let end = this.#headingLength;
    for (let i = 0; i < fields.length; i++) {
      const lineStart = end;
      if (i < before.length) end += this.#lengths[i];
      if (i < before.length && isSame(fields[i], before[i])) continue;
      const line = `${fields[i][0]}:${valueText(fields[i])}\r\n`;
      pieces.push(this.#text.slice(start, lineStart), line);
      this.#lengths[i] = line.length;
      start = end;
    }
    pieces.push(this.#text.slice(start, end));
    this.#fields = fields;
    this.#text = pieces.join('');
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
