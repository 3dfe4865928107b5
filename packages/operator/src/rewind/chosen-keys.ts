// The keys of a rewind of some keys, and what happens to each.

import { keySlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { GlobPattern } from '@slotmesh/glob';
import { losslessBytesOf } from '@slotmesh/resp/internal';
import type { Fate } from '../backup/change-plan.ts';
import type { KeyCommand } from '../backup/key-commands.ts';
import { commandOn, type KeyName } from '../backup/key-scan.ts';
import type { Place } from '../backup/shared-staging.ts';
import { KeyTable } from './key-table.ts';
import type { RewindCommand } from './ports.ts';

/** Which keys a rewind concerns. Without any of these, it concerns the whole cluster. */
export type Scope = Pick<RewindCommand, 'match' | 'missingOnly' | 'database'>;

/** The marks of the table. `makesRoom`: the key changes, and is deleted first. */
export const Mark = { none: 0, stays: 1, returns: 2, changes: 3, makesRoom: 4, goes: 5 } as const;

const MARKS: Readonly<Record<Fate, number>> = {
  ...{ returns: Mark.returns, changes: Mark.changes, goes: Mark.goes },
  ...{ stays: Mark.stays, skipped: Mark.stays, expired: Mark.none },
};
const KEYS_PER_BATCH = 1000;

export function isWhole({ match, missingOnly, database }: Scope): boolean {
  return match === undefined && !missingOnly && database === undefined;
}

/** A command for each of some rows. `end` is the row behind them. */
export interface RowBatch {
  readonly rows: readonly number[];
  readonly commands: readonly KeyCommand[];
  readonly end: number;
}

export class ChosenKeys {
  readonly scope: Scope;
  /** The keys of the past, with their memory at that time, and the later ones. */
  readonly table: KeyTable = new KeyTable();
  readonly #pattern: GlobPattern | null;

  constructor(scope: Scope) {
    const { match } = scope;
    this.scope = scope;
    this.#pattern = match === undefined ? null : new GlobPattern(losslessBytesOf(match));
  }

  /** Gets each key of the past. */
  readonly offer = (database: number, key: Uint8Array, memoryBytes: number): void => {
    if (database !== (this.scope.database ?? database)) return;
    if (this.#pattern === null || this.#pattern.matches(key))
      this.table.setBytes(this.table.add(database, key), memoryBytes);
  };

  /** Before a comparison. */
  forgetFates(): void {
    for (let row = 0; row < this.table.size; row++) this.table.setMark(row, Mark.none);
  }

  decide({ database, key }: KeyName, fate: Fate): void {
    this.table.setMark(this.table.add(database, key), MARKS[fate]);
  }

  /** Gets each matching key of the present, after the comparison. Returns true the first time for one that the past lacks. */
  isLater({ database, key }: KeyName): boolean {
    const row = this.table.add(database, key);
    if (this.table.markOf(row) !== Mark.none) return false;
    this.table.setMark(row, Mark.goes);
    return true;
  }

  readonly isWritten = (database: number, key: Uint8Array): boolean => {
    const row = this.table.find(database, key);
    const mark = row < 0 ? Mark.none : this.table.markOf(row);
    return mark === Mark.returns || mark === Mark.changes || mark === Mark.makesRoom;
  };

  /** Each slot that has one of the keys, once for each database. */
  places(): Place[] {
    const places = new Map<number, Place>();
    for (let row = 0; row < this.table.size; row++) {
      const { database, key } = this.table.nameOf(row);
      const slot = keySlot(key);
      places.set(database * SLOT_COUNT + slot, { database, slot });
    }
    return [...places.values()];
  }

  /** `words` followed by the key, for each row from `start` on that has one of the marks. */
  *commands(words: readonly string[], marks: readonly number[], start = 0): Generator<RowBatch> {
    const { table } = this;
    for (let end = start; end < table.size; ) {
      const rows: number[] = [];
      for (; end < table.size && rows.length < KEYS_PER_BATCH; end++) {
        if (marks.includes(table.markOf(end))) rows.push(end);
      }
      const commands = rows.map((row) => commandOn(words, table.nameOf(row)));
      if (rows.length > 0) yield { rows, commands, end };
    }
  }
}
