// A client's side of the tables from names to clients.

import { latin1 } from '../bytes/bytes.ts';
import { NONE } from './columns.ts';

/** There is one table for each kind. */
export type NameKind =
  | 'channels'
  | 'patterns'
  | 'shardChannels'
  | 'watched'
  | 'tracked'
  | 'awaited';

/** The table that has a client's names. */
export interface NameOwner {
  bytesOfOwn(own: OwnNames): Iterable<Uint8Array>;
}

/** The names of one kind that one client has. Changed by `ClientsByName` only. */
export class OwnNames {
  count = 0;
  /** Their memory, as if no other client had the same names. */
  bytes = 0;
  /** The client's number in the table, and the first of its pairs. They have a meaning while {@link table} is set. */
  owner: number = NONE;
  firstPair: number = NONE;
  table: NameOwner | null = null;

  /** The names, a character per byte. The table must not change meanwhile. */
  *texts(): Generator<string> {
    for (const bytes of this.table?.bytesOfOwn(this) ?? []) yield latin1(bytes);
  }
}

export function noNames(): Readonly<Record<NameKind, OwnNames>> {
  return {
    channels: new OwnNames(),
    patterns: new OwnNames(),
    shardChannels: new OwnNames(),
    watched: new OwnNames(),
    tracked: new OwnNames(),
    awaited: new OwnNames(),
  };
}
