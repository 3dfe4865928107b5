// Which keys a run of a restore, or of a rewind of some keys, may write, and how that relates to the keys of another run.

import { GlobPattern } from '@slotmesh/glob';
import { latin1 } from '@slotmesh/resp';
import { losslessBytesOf } from '@slotmesh/resp/internal';

/** A class, an escaped byte, or any other byte. */
const PART = /\[\^?(?:\\.|[^\]]-.|[^\]])*\]?|\\.|./gs;
const STAR = -1n;

/** Without any of these, the run may write every key. */
export interface KeyChoice {
  readonly match?: string | undefined;
  readonly missingOnly?: boolean | undefined;
  readonly database?: number | undefined;
}

/** False only if no key can belong to both. */
export function mayOverlap(a: KeyChoice, b: KeyChoice): boolean {
  if (a.database !== undefined && b.database !== undefined && a.database !== b.database)
    return false;
  const [one, other] = [partsOf(a.match ?? '*'), partsOf(b.match ?? '*')];
  // Cell j of row i: some text matches both the first i parts of one pattern and the first j parts of the other.
  let row: boolean[] = [];
  for (let i = 0; i <= one.length; i++) {
    const above = row;
    row = [];
    for (let j = 0; j <= other.length; j++) {
      const [x, y] = [one[i - 1], other[j - 1]];
      row[j] =
        i + j === 0 ||
        (above[j] && (x === STAR || other[j] === STAR)) ||
        (row[j - 1] && (y === STAR || one[i] === STAR)) ||
        (above[j - 1] && (x & y) !== 0n);
    }
  }
  return row[other.length] === true;
}

/** True only if the `later` rewind decides each key that the `earlier` one may have left undone. */
export function covers(later: KeyChoice, earlier: KeyChoice): boolean {
  if (later.missingOnly && !earlier.missingOnly) return false;
  if (later.database !== undefined && later.database !== earlier.database) return false;
  const [wide, narrow] = [later.match ?? '*', earlier.match ?? '*'];
  if (prefixOf(narrow) === narrow) return matches(wide, narrow);
  const prefix = prefixOf(wide);
  return wide === narrow || (wide === `${prefix}*` && prefixOf(narrow).startsWith(prefix));
}

/** For each part of a pattern, the bytes that it matches as a set of bits, or {@link STAR}. */
function partsOf(pattern: string): bigint[] {
  return (latin1(losslessBytesOf(pattern)).match(PART) ?? []).map((part) => {
    if (part === '*') return STAR;
    const glob = new GlobPattern(Uint8Array.from(part, (letter) => letter.charCodeAt(0)));
    let bytes = 0n;
    for (let byte = 0; byte < 256; byte++)
      if (glob.matches(Uint8Array.of(byte))) bytes |= 1n << BigInt(byte);
    return bytes;
  });
}

/** Each key that matches begins with this text. */
function prefixOf(pattern: string): string {
  return pattern.split(/[*?[\\]/, 1)[0];
}

function matches(pattern: string, key: string): boolean {
  return new GlobPattern(losslessBytesOf(pattern)).matches(losslessBytesOf(key));
}
