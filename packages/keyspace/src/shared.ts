import type { ArenaCapacity, KeyProbe } from '@slotmesh/arena';
import type { Blocks, Collections } from '@slotmesh/collections';
import type { EmptiedStores } from './emptied-stores.ts';
import type { AccessClock } from './entries/access-clock.ts';
import type { ExpiredKeys, FieldExpirer, RemovalListener } from './keyspace.ts';

/** State that the databases of one keyspace share. */
export interface Shared {
  readonly blocks: Blocks;
  readonly capacity: ArenaCapacity;
  readonly clock: AccessClock;
  readonly collections: Collections;
  readonly emptied: EmptiedStores;
  readonly probe: KeyProbe;
  readonly typeNames: readonly string[];
  expired: number;
  evicted: number;
  changes: number;
  expiredKeys: ExpiredKeys;
  onRemoval: RemovalListener | null;
  onFieldsDue: FieldExpirer | null;
}
