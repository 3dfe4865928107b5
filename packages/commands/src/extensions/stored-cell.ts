// Hot path: the stored value of one of several keys that a handler has open; bench in apps/node/bench/bloom.bench.ts.

import type { ValueCell } from '@slotmesh/collections';
import { findForWrite } from '../data/lookup.ts';
import type { CallScope } from './call-scope.ts';

/** Makes the `found` fields of the database describe an existing key. The database shows only the key that it has found last. */
export function findAgain(scope: CallScope, argument: number): void {
  if (scope.foundArgument === argument) return;
  findForWrite(scope.context, scope.args, argument);
  scope.foundArgument = argument;
}

export class StoredCell implements ValueCell {
  bytes: Uint8Array;
  start: number;
  end: number;
  readonly #scope: CallScope;
  readonly #argument: number;
  /** Open snapshots have read the old value. */
  #isChanged = false;

  constructor(scope: CallScope, argument: number) {
    findAgain(scope, argument);
    const { database } = scope.context;
    this.bytes = database.foundBytes;
    this.start = database.foundStart;
    this.end = database.foundEnd;
    this.#scope = scope;
    this.#argument = argument;
  }

  resize(length: number): void {
    if (this.#isChanged && length === this.end - this.start) return;
    this.#isChanged = true;
    findAgain(this.#scope, this.#argument);
    const { database } = this.#scope.context;
    database.reshapeFound(length);
    this.bytes = database.foundBytes;
    this.start = database.foundStart;
    this.end = database.foundEnd;
  }

  treesGrew(bytes: number): void {
    this.#scope.context.database.foundCell.treesGrew?.(bytes);
  }
}
