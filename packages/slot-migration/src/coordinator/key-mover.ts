// Moves the keys of one open slot with CLUSTER GETKEYSINSLOT and MIGRATE, one database after the other.
//
// The source serves a key until it has deleted it, and clients use the target's copy only if the source has none. So if
// both nodes have a key, one of two things has happened:
//
// - MIGRATE has ended with IOERR after the target had stored the key. The source's copy is the newer one: it is sent
//   again with REPLACE.
// - Anything else, such as a failover to a replica that had not deleted the key yet. If the values are the same, the
//   source's copy replaces the other one. If not, the operator has to decide.
//
// MIGRATE names its target only by an address, and a node of another cluster would take the keys. So the target has to answer on a
// checked connection just before each MIGRATE. A command for it goes along with each request to the source, which saves a round trip.

import { SlotSet } from '@slotmesh/crc16-slots';
import { TextSet } from '@slotmesh/machine/internal';
import { latin1 } from '@slotmesh/resp';
import { type ClusterAccess, type Command, select } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import type { MigrationLimits } from './limits.ts';
import type { ProgressMeter } from './progress.ts';
import { isFailure, textOf } from './replies.ts';
import { errorOf, isBusyKey } from './reply-errors.ts';
import { migratePortOf } from './shards.ts';
import type { ClusterReply, ClusterTask } from './task.ts';

/** The nodes between which the keys of a slot move. */
export interface KeyRoute {
  readonly slot: number;
  readonly from: string;
  readonly to: string;
}

interface DatabaseRoute extends KeyRoute {
  readonly database: number;
}

/** If keys move more slowly than `keysPerSecond`, this much of the time is made up for. */
const CATCH_UP_MAX_MS = 1000;

/** A DUMP payload ends with the version of the format and a checksum, which differ between servers. */
const PAYLOAD_FOOTER_BYTES = 10;

/** A target may take this long to store a megabyte: a hash whose fields expire is slowest. */
const STORING_MS_PER_MB = 1000;

/** An answer of the target counts for this long. No other process takes over its address that quickly. */
const TARGET_SEEN_MS_MAX = 50;

export class KeyMover {
  /** The slot of the latest {@link move}. */
  lastSlot: number | null = null;
  readonly #cluster: ClusterAccess;
  readonly #limits: MigrationLimits;
  readonly #meter: ProgressMeter;
  /** The keys of the last MIGRATE, if it has ended with IOERR. */
  #uncertain: (DatabaseRoute & { readonly keys: readonly Uint8Array[] }) | null = null;
  /** When `keysPerSecond` allows the next MIGRATE. Null before the first one. */
  #nextMs: number | null = null;
  /** Of MIGRATE. It grows when one has failed with a large value. */
  #timeoutMs: number;
  /** The target that has answered last, and when it was asked. */
  #seen: { readonly node: string; readonly atMs: number } | null = null;
  /** See `migratePortOf`. It holds for one pair of nodes, until the next look at the cluster. */
  #port: { readonly pair: string; readonly views: unknown; readonly value: number | null } | null =
    null;

  constructor(cluster: ClusterAccess, limits: MigrationLimits, meter: ProgressMeter) {
    this.#cluster = cluster;
    this.#limits = limits;
    this.#meter = meter;
    this.#timeoutMs = limits.migrateTimeoutMs;
  }

  /** Moves keys until the source has none, or until `isStopped` returns true. The source's keys must have been counted just before. */
  *move({ slot, from, to }: KeyRoute, isStopped: () => boolean): ClusterTask<void> {
    const cluster = this.#cluster;
    this.lastSlot = slot;
    const [pair, views] = [`${from} ${to}`, cluster.views];
    if (this.#port?.pair !== pair || this.#port.views !== views) {
      this.#port = { pair, views, value: yield* migratePortOf(cluster, from, to) };
    }
    for (const database of cluster.databasesWith(from, slot)) {
      yield* this.#moveDatabase({ slot, from, to, database }, isStopped);
      if (database > 0) yield* cluster.command(from, [select(0)]);
    }
  }

  /**
   * Deletes the target's copy of each key that the source has too. Clients do not see that copy, but would after a reversal.
   * @throws MigrationError `KEY_CONFLICT` as a move does
   */
  *deleteHiddenCopies({ slot, from, to }: KeyRoute): ClusterTask<void> {
    const cluster = this.#cluster;
    const nameOf = (key: Uint8Array | string) => (typeof key === 'string' ? key : latin1(key));
    const listing = [['CLUSTER', 'GETKEYSINSLOT', String(slot), String(2 ** 31 - 1)]];
    const atSource = yield* cluster.countByDatabase(from, SlotSet.of(slot));
    for (const database of (yield* cluster.countByDatabase(to, SlotSet.of(slot))).keys()) {
      if (!atSource.has(database)) continue;
      const [hidden] = (yield* cluster.commandIn(to, database, listing)) as Uint8Array[][];
      const [shown] = (yield* cluster.commandIn(from, database, listing)) as Uint8Array[][];
      const names = new TextSet(shown.map(nameOf));
      for (const key of hidden.filter((one) => names.has(nameOf(one)))) {
        if (!this.#limits.replaceKeys)
          yield* this.#requireSameValue({ slot, from, to, database }, key);
        yield* cluster.commandIn(to, database, [['ASKING'], ['DEL', key]]);
      }
      if (database > 0) yield* cluster.command(from, [select(0)]);
    }
  }

  *#moveDatabase(route: DatabaseRoute, isStopped: () => boolean): ClusterTask<void> {
    // MIGRATE must not run before the database is known to be selected.
    if (route.database > 0) yield* this.#cluster.command(route.from, [select(route.database)]);
    yield* this.#repeatUncertain(route);
    let keys = yield* this.#list(route);
    while (keys.length > 0 && !isStopped()) {
      // The list after this batch comes with the same request, which saves a round trip.
      const commands = [this.#migrate(route, keys), this.#listCommand(route)];
      const [moved, rest] = yield* this.#exchange(route, commands);
      const count = keys.length;
      if (isBusyKey(moved)) {
        yield* this.#moveOneByOne(route, keys);
        keys = yield* this.#list(route);
      } else {
        this.#check(route, keys, moved);
        keys = this.#keysOf(route, rest);
      }
      yield* this.#slowDown(count, isStopped);
    }
  }

  *#list(route: DatabaseRoute): ClusterTask<Uint8Array[]> {
    const [reply] = yield* this.#exchange(route, [this.#listCommand(route)]);
    return this.#keysOf(route, reply);
  }

  /** The keys in a reply to GETKEYSINSLOT. An error must not look like an empty slot, or its keys would be lost. */
  #keysOf(route: DatabaseRoute, reply: ClusterReply): Uint8Array[] {
    const name = this.#cluster.nameOf(route.from);
    const error = errorOf(reply, name, this.#listCommand(route));
    if (error !== null) throw error;
    return reply as Uint8Array[];
  }

  *#repeatUncertain(route: DatabaseRoute): ClusterTask<void> {
    const last = this.#uncertain;
    // The keys of an earlier database may come first.
    if (last?.slot === route.slot && last.database > route.database) return;
    this.#uncertain = null;
    if (last === null || last.slot !== route.slot || last.database !== route.database) return;
    // After a failover, the copy of the new primary may be older than the target's.
    if (last.from !== route.from || last.to !== route.to) return;
    const [reply] = yield* this.#exchange(route, [this.#migrate(route, last.keys, true)]);
    this.#check(route, last.keys, reply);
  }

  *#moveOneByOne(route: DatabaseRoute, keys: readonly Uint8Array[]): ClusterTask<void> {
    for (const key of keys) {
      let [reply] = yield* this.#exchange(route, [this.#migrate(route, [key])]);
      if (isBusyKey(reply)) {
        yield* this.#requireSameValue(route, key);
        [reply] = yield* this.#exchange(route, [this.#migrate(route, [key], true)]);
      }
      this.#check(route, [key], reply);
    }
  }

  *#requireSameValue(route: DatabaseRoute, key: Uint8Array): ClusterTask<void> {
    const { slot, from, to, database } = route;
    const [source] = yield* this.#exchange(route, [['DUMP', key]]);
    const error = errorOf(source, this.#cluster.nameOf(from), ['DUMP']);
    if (error !== null) throw error;
    const [, target] = yield* this.#cluster.commandIn(to, database, [['ASKING'], ['DUMP', key]]);
    // One of the copies may have expired.
    if (source === null || target === null) return;
    if (!ArrayBuffer.isView(source) || !ArrayBuffer.isView(target)) throw needsBytes('DUMP');
    if (isSamePayload(source, target)) return;
    const place = database === 0 ? '' : ` in database ${database}`;
    const name = JSON.stringify(textOf(key)) + place;
    const [here, there] = [from, to].map((id) => this.#cluster.nameOf(id));
    throw new MigrationError(
      'KEY_CONFLICT',
      `key ${name} of slot ${slot} has different values on ${here} and ${there}. Delete the wrong ` +
        `one, or migrate with replaceKeys to keep the values of ${here}`,
    );
  }

  /** Throws the error of a reply to MIGRATE, or counts the keys. */
  #check(route: DatabaseRoute, keys: readonly Uint8Array[], reply: ClusterReply): void {
    const error = errorOf(reply, this.#cluster.nameOf(route.from), ['MIGRATE']);
    if (error?.code === 'TARGET_UNREACHABLE') {
      this.#uncertain = { ...route, keys };
      const bytes = Number(/A value takes (\d+) bytes/.exec(error.message)?.[1] ?? 0);
      const neededMs = this.#limits.migrateTimeoutMs + Math.ceil(bytes / 1e6) * STORING_MS_PER_MB;
      this.#timeoutMs = Math.max(this.#timeoutMs, neededMs);
    }
    if (error !== null) throw error;
    // The source would list such a key for ever.
    if (textOf(reply) === 'NOKEY' && keys.some(hasLostBytes)) throw needsBytes('GETKEYSINSLOT');
    this.#meter.keysMoved(route.slot, keys.length);
  }

  /** Keeps `keysPerSecond`. */
  *#slowDown(keys: number, isStopped: () => boolean): ClusterTask<void> {
    const cluster = this.#cluster;
    const earliestMs = Math.max(this.#nextMs ?? cluster.nowMs, cluster.nowMs - CATCH_UP_MAX_MS);
    const nextMs = earliestMs + (1000 * keys) / this.#limits.keysPerSecond;
    this.#nextMs = nextMs;
    while (cluster.nowMs < nextMs && !isStopped()) yield* cluster.wait(nextMs - cluster.nowMs);
  }

  /** Sends commands to the source. SELECT is repeated, because the connection may be a new one. */
  *#exchange(
    { from, to, database }: DatabaseRoute,
    commands: readonly Command[],
  ): ClusterTask<readonly ClusterReply[]> {
    const cluster = this.#cluster;
    if (commands[0][0] === 'MIGRATE') yield* this.#requireTarget(to);
    const selection = database === 0 ? [] : [select(database)];
    const orders = [
      { node: to, commands: [select(0)] },
      { node: from, commands: [...selection, ...commands] },
    ];
    const atMs = cluster.nowMs;
    const [sign, ...replies] = yield* cluster.exchange(orders, this.#timeoutMs);
    this.#seen = isFailure(sign) ? null : { node: to, atMs };
    if (database === 0) return replies;
    const error = errorOf(replies[0], cluster.nameOf(from), select(database));
    if (error !== null) throw error;
    return replies.slice(1);
  }

  /** @throws MigrationError if the target does not answer at its address */
  *#requireTarget(node: string): ClusterTask<void> {
    const cluster = this.#cluster;
    if (this.#seen?.node === node && cluster.nowMs - this.#seen.atMs <= TARGET_SEEN_MS_MAX) return;
    const [reply] = yield* cluster.exchange([{ node, commands: [select(0)] }]);
    const error = errorOf(reply, cluster.nameOf(node), select(0));
    // Any other refusal, such as that of a user without SELECT, comes from the right node.
    if (error?.isPassing || error?.code === 'NOT_A_CLUSTER') throw error;
  }

  #listCommand({ slot }: DatabaseRoute): Command {
    return ['CLUSTER', 'GETKEYSINSLOT', String(slot), String(this.#limits.keysPerMigrate)];
  }

  #migrate(
    { from, to, database }: DatabaseRoute,
    keys: readonly Uint8Array[],
    replace = false,
  ): Command {
    const { replaceKeys, credentials } = this.#limits;
    const { host, port: listed } = this.#cluster.addressFor(from, to);
    const port = this.#port?.value ?? listed;
    return [
      ...['MIGRATE', host, String(port), '', String(database), String(this.#timeoutMs)],
      ...(replace || replaceKeys ? ['REPLACE'] : []),
      ...credentials,
      'KEYS',
      ...keys,
    ];
  }
}

function hasLostBytes(key: unknown): boolean {
  return typeof key === 'string' && key.includes('\ufffd');
}

function needsBytes(command: string): MigrationError {
  const message = `the reply to ${command} is binary: let the client return bytes instead of text`;
  return new MigrationError('COMMAND_REFUSED', message);
}

function isSamePayload(a: Uint8Array, b: Uint8Array): boolean {
  const length = a.length - PAYLOAD_FOOTER_BYTES;
  if (b.length !== a.length) return false;
  for (let i = 0; i < length; i++) if (a[i] !== b[i]) return false;
  return true;
}
