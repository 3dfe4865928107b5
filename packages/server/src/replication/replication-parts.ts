// What replication needs of its server.

import type { AppendOnlyPort } from '@slotmesh/commands';
import type { Random } from '@slotmesh/machine';
import type { GivenUp } from '@slotmesh/replication/internal';
import type { Config } from '../config/config.ts';
import type { Persistence } from '../persistence/persistence.ts';
import type { Clocks } from '../runtime/clocks.ts';
import type { Guard } from '../runtime/guard.ts';
import type { Heartbeat } from '../runtime/heartbeat.ts';
import type { Host, HostTime, Log } from '../runtime/host.ts';
import type { DataWatcher } from '../runtime/instruments.ts';
import type { Turn } from '../runtime/turn.ts';
import type { Members } from '../security/peer-check.ts';
import type { ReplicationSurroundings } from './replication-options.ts';

export interface NodeReplicationParts extends ReplicationSurroundings {
  readonly host: Host;
  readonly config: Config;
  readonly log: Log;
  readonly turn: Turn;
  readonly heartbeat: Heartbeat;
  readonly clocks: Clocks;
  readonly random: Random;
  readonly guard: Guard;
  /** Null outside of a cluster. */
  readonly members: () => Members | null;
  readonly persistence: Persistence;
  readonly appendOnly: AppendOnlyPort;
  readonly keyspace: { readonly changeCount: number; readonly expiredCount: number };
  /** See `ClusterCore`. */
  readonly withholdsData: () => boolean;
  /** This node has neither keys nor function libraries. */
  readonly isBlank: () => boolean;
  /** Grows with each change of the function libraries. */
  readonly libraryChanges: () => number;
  /** See `LostWrites.keep`. */
  readonly keepWrites: (
    writes: GivenUp & { readonly wantsCopy: boolean },
    done: (isKept: boolean) => void,
  ) => { cancel(): void };
  /** The data are about to be deleted for those of the primary. */
  readonly dataReplaced: () => void;
  /** The data file, absolute. */
  readonly dataPath: () => string;
  /** An id for the session of the primary's stream, among those of the clients. */
  readonly nextClientId: () => number;
  readonly watcher: DataWatcher | null;
  /** See `Instruments`. */
  readonly snapshotTime: HostTime;
  readonly streamBlockBytes?: number | undefined;
}
