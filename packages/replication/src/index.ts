/**
 * ## What the caller does
 *
 * - **Every input through `step`, every 100 ms a `tick`, and `settle` once per batch** of inputs and writes; `settle` is what
 *   sends replicas their stream. Effects are carried out in their order, outside of `step`, before the next batch.
 * - **Writes.** After executing a write: `appendCommand(db, args)`, or `append(db, bytes)` with whole commands as RESP arrays,
 *   a transaction from MULTI to EXEC as one. What they mean must not depend on when they are executed (`PEXPIREAT`, not
 *   `EXPIRE`). `isWriting` tells whether any replica or backlog needs them. `offset` afterwards is what the client's WAIT waits
 *   for.
 * - **Clients.** REPLCONF, SYNC and PSYNC go in as `command` with the client's number; `reply` and `send` go to its socket in
 *   their order. When bytes of `send` have left, say `sent`; never more than about 1 MiB is under way to one replica, the rest
 *   waits in the log, once for all. For each chunk from a client that `isReplicaClient`: `clientActive`. When it is gone, or
 *   was closed by `close`: `clientClosed`.
 * - **Snapshots.** On `startSnapshot` freeze the data set, put `savedHistory()` into the file, and say `snapshotStarted` before
 *   the next write is executed. With `eof` feed `snapshotChunk`s as they are made; with `length` write them to a file first,
 *   say `snapshotLength`, then feed them. Ask `wantsSnapshot` before each; after a no, wait for `snapshotResume`. Then
 *   `snapshotEnd`, or `snapshotFailed`.
 * - **The link.** `connect`, `linkSend`, `linkClose`, `linkPause`, `linkResume` and the inputs of the same names. Numbers are
 *   never used twice; what comes about an old link is ignored.
 * - **Loading.** `loadBegin`, `loadChunk`, `loadEnd`. With `replaces: 'now'` empty the data set first; with `'atEnd'` keep the
 *   chunks aside until `loadEnd`. Answer `loaded` with the file's `repl-stream-db`, or `loadFailed` with an empty data set, or
 *   with the old one and `isUntouched`. `loadAbort`: nothing half-loaded stays.
 * - **The stream.** On `streamBegin` a new `PrimaryStream`, and its database selected; on `apply` push, execute while `next()`,
 *   then `applied(takeApplied(), db)`; on `streamEnd` forget the rest and an open MULTI. No replies. For `REPLCONF GETACK` say
 *   `getack`. If a command fails or `next` throws: `applied(takeApplied(false), db)`, then say `applyFailed`.
 * - **An append-only file.** A replica gives `fileProgress` before each `settle`, and settles when more is synced. Its ACKs then
 *   have FACK, which a primary's `countSynced` counts for WAITAOF.
 * - **A restart.** Hand over what the loaded file says as `saved`; a replica says `startsAsReplica`, and `follow` first of all.
 * - **INFO, ROLE, failover** read `facts(nowMs)`. A rank by offset counts only where `link.isSynced`; `link.dataAgeMs` bounds
 *   how old the data may be. `pause` while clients are paused for a failover.
 *
 * ## Where it differs from Redis 7.0, on the same wire
 *
 * | what | why |
 * |---|---|
 * | a replica that cannot apply a command or load a snapshot stalls, and tries again after 1 s, 2 s, 4 s... up to 60 s: first from the same offset, then with a snapshot | it must not acknowledge a write that it does not have |
 * | clients of SYNC and `rdb-only` count neither for WAIT nor as good replicas, and no shutdown waits for them | they acknowledge nothing |
 * | a snapshot that has all arrived is loaded even if its link breaks meanwhile; the next link goes on from there | the transfer need not be repeated |
 * | a replica that has begun to load a snapshot has no history until it is done: a new id, offset 0 | a half-loaded replica that is promoted must not look like a good one |
 * | after SYNC the history has an id of this node's own | replicas of it could go on with other data |
 * | a primary that never counted its writes asks for a full synchronization when it becomes a replica | its offset says nothing |
 * | `+CONTINUE` that was not asked for, and a malformed `+FULLRESYNC`, end the link | they cannot be followed |
 * | a demoted primary goes on in the database that its own stream had selected | it need not be 0 |
 * | a replica that comes before the first byte of a snapshot with a length, or before a snapshot is taken, shares it | one snapshot instead of two |
 * | a replica that stalls in a snapshot of either kind for `repl-timeout` is dropped | it would hold up the others |
 *
 * While a replica has lost its own primary, its replicas hear nothing from it, as in Redis: a line of its own would move their
 * offset.
 *
 * @packageDocumentation
 */

export type {
  FileProgress,
  LinkDrop,
  Membership,
  ParkedBlock,
  PartialRefusal,
  PrimaryAddress,
  ReplicaDrop,
  ReplicationEffect,
  ReplicationInput,
  ReplicationNotice,
  ReplicationOptions,
  SavedHistory,
  SnapshotContent,
} from './contract.ts';
export {
  PublicReplication as Replication,
  type WaitEnd,
} from './deprecated/replication.ts';
export type { LinkFacts, ReplicaFacts, ReplicationFacts } from './facts.ts';
export { DEFAULT_REPLICATION_OPTIONS } from './limits.ts';
export { PrimaryStream } from './primary-stream.ts';
export type { ReplicationParts } from './replication.ts';
export { SyncedOffset } from './synced-offset.ts';
