// Keys that a proxy has stored in emulated databases, before the nodes got databases of their own.
//
// A client of such a database would find it empty, and FLUSHDB in database 0 would delete its keys. So before the first command of either
// kind, the proxy scans database 0 for the prefixes. These commands are refused while it finds one.
//
// A long scan does not hold up a read that names its keys. The read can miss only the prefixed forms of these keys, so the proxy asks for
// those. A write always waits: its key would be out of view if the operator chose to keep the prefixes.

import { CommandFlag } from '@slotmesh/command-table';
import { keySlot } from '@slotmesh/crc16-slots';
import { type Arguments, encodeCommand } from '@slotmesh/resp';
import type { Route } from '@slotmesh/router';
import { DATABASE_COUNT, databaseOfKey, prefixOf } from '../cross-slot/databases.ts';
import { callSlot } from '../nodes/call-slot.ts';
import type { Cluster } from '../nodes/cluster.ts';
import { eachElement, elementsOf, stringIn } from '../protocol/merge-replies.ts';
import { concatBytes, latin1Bytes, startsWith, utf8Text } from '../runtime/bytes.ts';
import { all, startTask, type Task, waitFor } from '../runtime/task.ts';

const MINUS = 0x2d;
const SCAN_OPTIONS: readonly string[] = ['MATCH', '__db[1-9]*__:*', 'COUNT', '5000'];
/** A refusal is repeated for this long without another scan. */
const REFUSAL_VALID_MS = 1_000;
/** Each key costs a command, so a read of more keys waits for the scan. */
const READ_KEYS_MAX = 1_000;

/** The keys of a read as an emulated database would have stored them. Null if the command writes, or may read other keys too. */
export function prefixedKeysOfRead(
  database: number,
  { buffer, starts, ends }: Arguments,
  { command, keys }: Route,
): Uint8Array[] | null {
  const kind = (command?.flags ?? 0) & (CommandFlag.readonly | CommandFlag.script);
  if (kind !== CommandFlag.readonly || command?.fullName === 'sort_ro') return null;
  if (keys.count === 0 || keys.count > READ_KEYS_MAX || database >= DATABASE_COUNT) return null;
  const prefix = latin1Bytes(prefixOf(database));
  return Array.from(keys.positions.subarray(0, keys.count), (at) =>
    concatBytes([prefix, buffer.subarray(starts[at], ends[at])]),
  );
}

export class PrefixedKeys {
  /** Whether a whole scan has found none. */
  areAbsent = false;
  readonly #cluster: Cluster;
  #refusal: { readonly error: string; readonly atMs: number } | null = null;
  /** The callers that wait for the running scan. */
  #waiting: ((error: string | null) => void)[] = [];
  /** The reads that wait for the first step of the running scan. */
  #reads: (() => void)[] = [];
  #scanState: 'none' | 'firstStep' | 'long' = 'none';
  #hasEmulated = false;
  /** Whether the running scan may have missed a key. */
  #isOutdated = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** A client of this proxy may have stored such a key just now. */
  suspect(): void {
    this.areAbsent = false;
    this.#isOutdated = true;
    this.#hasEmulated = true;
  }

  /** Ends with null if there are none, and otherwise with the error for the client. */
  *check(): Task<string | null> {
    if (this.areAbsent) return null;
    const { time } = this.#cluster;
    const refusal = this.#refusal;
    if (refusal !== null && time.monotonicMs() - refusal.atMs < REFUSAL_VALID_MS) {
      return refusal.error;
    }
    return yield* waitFor<string | null>((resume) => {
      this.#waiting.push(resume);
      this.#startScan();
    });
  }

  /** Like {@link check}, for a command that only reads. `prefixed` are its keys as an emulated database would have stored them. */
  *checkRead(prefixed: readonly Uint8Array[]): Task<string | null> {
    if (this.#isUnsuspected && this.#scanState !== 'long') {
      yield* waitFor<void>((resume) => {
        this.#reads.push(resume);
        this.#startScan();
      });
    }
    if (this.#isUnsuspected && this.#scanState === 'long') {
      const replies = yield* all(
        prefixed.map((key) =>
          callSlot(this.#cluster, keySlot(key), encodeCommand(['EXISTS', key])),
        ),
      );
      if (this.#isUnsuspected && replies.every((reply) => startsWith(reply, ':0'))) return null;
    }
    return yield* this.check();
  }

  get #isUnsuspected(): boolean {
    return !this.#hasEmulated && this.#refusal === null;
  }

  #startScan(): void {
    if (this.#scanState !== 'none') return;
    this.#scanState = 'firstStep';
    const { time, turn } = this.#cluster;
    startTask(turn, this.#scanAll(), (error) => {
      this.#scanState = 'none';
      this.areAbsent = error === null;
      this.#refusal = error === null ? null : { error, atMs: time.monotonicMs() };
      for (const one of [...this.#waiting.splice(0), ...this.#reads.splice(0)]) one(error);
    });
  }

  *#scanAll(): Task<string | null> {
    do {
      this.#isOutdated = false;
      yield* this.#cluster.primaries.update();
      for (const slot of this.#cluster.lowestSlots()) {
        const error = yield* this.#scan(slot);
        if (error !== null) return error;
      }
    } while (this.#isOutdated);
    return null;
  }

  *#scan(slot: number): Task<string | null> {
    const cluster = this.#cluster;
    const primary = cluster.table.shardOf(slot)?.primary;
    let cursor = '0';
    do {
      const reply = yield* callSlot(
        cluster,
        slot,
        encodeCommand(['SCAN', cursor, ...SCAN_OPTIONS]),
      );
      if (reply[0] === MINUS) return errorOfScan(reply);
      const [next, keys] = elementsOf(reply);
      for (const key of eachElement(keys)) {
        const database = databaseOfKey(stringIn(key));
        if (database > 0) return errorOfPrefix(database);
      }
      cursor = utf8Text(stringIn(next));
      if (cursor !== '0') {
        this.#scanState = 'long';
        for (const resume of this.#reads.splice(0)) resume();
      }
    } while (cursor !== '0');
    // A cursor is valid on one node only.
    if (cluster.table.shardOf(slot)?.primary !== primary) this.#isOutdated = true;
    return null;
  }
}

function errorOfPrefix(database: number): string {
  return (
    `ERR database 0 has keys with the prefix __db${database}__: of an emulated database, but the nodes have databases of their own now. ` +
    'Move these keys as docs/proxy.md shows, or start the proxy with --cross-slot yes --prefix-databases always'
  );
}

function errorOfScan(reply: Uint8Array): string {
  const error = utf8Text(reply.subarray(1, -2));
  return startsWith(reply, '-NOPERM ')
    ? `ERR the proxy cannot look for keys of emulated databases. Give its --node-user SCAN, or start it with --prefix-databases no: ${error}`
    : error;
}
