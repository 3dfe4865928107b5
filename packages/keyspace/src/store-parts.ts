import type { ArenaCapacity, KeyProbe } from '@slotmesh/arena';
import type { Blocks } from '@slotmesh/collections';
import type { AccessClock } from './entries/access-clock.ts';
import type { FieldTimers } from './entries/field-timers.ts';

/** What the stores of a database share. */
export interface StoreParts {
  readonly blocks: Blocks;
  readonly capacity: ArenaCapacity;
  readonly clock: AccessClock;
  readonly probe: KeyProbe;
  readonly typeNames: readonly string[];
  readonly fieldTimers: FieldTimers;
}
