// The one plan of a restore and of both kinds of rewind: what happens to each key of the files, if they are written to this cluster.
// It keeps counts and no names, except for a few to show. Clients may work meanwhile, so the numbers are those of about now.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { losslessTextOf } from '@slotmesh/resp/internal';
import {
  type ClusterReply,
  type ClusterTask,
  keyCountOf,
  MigrationError,
} from '@slotmesh/slot-migration';
import { type ClusterAccess, count } from '@slotmesh/slot-migration/internal';
import type { LiveNode } from '../admin/survey.ts';
import type { KeyName } from './key-scan.ts';
import { writerOf } from './slot-writer.ts';

/** A key of a file. */
export interface SourceKey extends KeyName {
  readonly slot: number;
  /** Unix time at which the key expires, or the last of its fields. Infinite if it stays. */
  readonly goneAtMs: number;
  /** The memory that it takes in a node, as far as that is known. */
  readonly bytes: number;
  /** Gets the replies to PEXPIRETIME and DUMP. Without it, a key that exists counts as different. */
  readonly isSame?: (expiry: string, payload: Uint8Array) => boolean;
}

/** `goes`: the key of the file has expired, and the cluster has another one of that name. `skipped`: with `missingOnly`. */
export type Fate = 'returns' | 'changes' | 'stays' | 'skipped' | 'expired' | 'goes';

type Writer = ReturnType<typeof writerOf>;

const NAMES_SHOWN = 10;
const NAMES_KEPT = 1000;
const NAME_BYTES_SHOWN = 200;
const NAME_BYTES_KEPT = 4096;

export function timeMsOf({ report }: LiveNode): number {
  return Number(report.info.get('server_time_usec') ?? 0) / 1000;
}

export function keysAt(primaries: readonly LiveNode[]): number {
  return primaries.reduce((sum, { report }) => sum + keyCountOf(report.info), 0);
}

export class ChangePlan {
  returning = 0;
  changing = 0;
  /** The caller adds the keys that the files lack, if it deletes them. */
  going = 0;
  /** The tools' own keys that the caller deletes. They are work, but no data. */
  toolKeysGoing = 0;
  staying = 0;
  /** With `missingOnly`: keys that exist with another value. */
  skipped = 0;
  expired = 0;
  /** The first of the skipped keys, for people. */
  readonly #skippedTexts: string[] = [];
  /** More of them, for programs. Each name is whole, as `losslessTextOf` gives it. */
  readonly #skippedKeys: { readonly database: number; readonly key: string }[] = [];
  /** By slot: the memory of the keys that return or change. */
  readonly addedBytes: Float64Array = new Float64Array(SLOT_COUNT);
  /** The part of it for the keys that return. */
  readonly returningBytes: Float64Array = new Float64Array(SLOT_COUNT);
  /** By slot: the keys of the files whose names the cluster has. */
  readonly existingKeys: Uint32Array = new Uint32Array(SLOT_COUNT);
  readonly #missingOnly: boolean;
  /** Null if the cluster is empty, so that no key has to be looked up. */
  readonly #send: Writer | null;
  /** By slot: the time of its owner. */
  readonly #clocks = new Float64Array(SLOT_COUNT);

  /** @throws MigrationError if a slot has no owner */
  constructor(cluster: ClusterAccess, primaries: readonly LiveNode[], missingOnly: boolean) {
    this.#missingOnly = missingOnly;
    this.#send = keysAt(primaries) === 0 ? null : writerOf(cluster, primaries);
    for (const primary of primaries) {
      const nowMs = timeMsOf(primary);
      for (const slot of primary.slots) this.#clocks[slot] = nowMs;
    }
  }

  get isEmpty(): boolean {
    return this.returning + this.changing + this.going + this.toolKeysGoing === 0;
  }

  /** For programs. */
  get facts(): object {
    const { returning, changing, going, expired, skipped } = this;
    const skippedKeys = this.#skippedKeys;
    return { returning, changing, going, expired, ...(skipped > 0 && { skipped, skippedKeys }) };
  }

  get summary(): string {
    return `${count(this.returning, 'key')} would return, ${this.changing} change and ${this.going} go.`;
  }

  /** Sentences about the keys that are left out. `origin` says where they are from, such as `of the backup`. `isResumed`: an earlier run has written some. */
  omissions(origin: string, isResumed = false): string[] {
    const { expired, skipped } = this;
    const lines: string[] = [];
    if (expired > 0)
      lines.push(`${count(expired, 'key')} ${origin} expired since, and will not return.`);
    if (skipped > 0 && isResumed)
      lines.push(
        `--missing-only skips ${count(skipped, 'key')} ${origin} that the interrupted run or a client has written.`,
      );
    else if (skipped > 0) {
      const more = skipped > NAMES_SHOWN ? `, and ${skipped - NAMES_SHOWN} more` : '';
      const names = this.#skippedTexts.join(', ') + more;
      const reason = skipped === 1 ? 'it exists' : 'they exist';
      lines.push(
        `--missing-only skips ${count(skipped, 'key')} ${origin}, because ${reason} again with newer writes: ${names}.`,
      );
    }
    return lines;
  }

  /** Counts the next keys of the files. @throws MigrationError */
  *add(
    keys: readonly SourceKey[],
    decided?: (key: SourceKey, fate: Fate) => void,
  ): ClusterTask<void> {
    const states = this.#send && (yield* this.#lookUp(this.#send, keys));
    for (let i = 0; i < keys.length; i++) {
      const fate = this.#count(keys[i], states?.[i] ?? 'missing');
      decided?.(keys[i], fate);
    }
  }

  /** Counts keys that are known to return. `slotBytes`: their memory by slot. */
  addReturning(keys: number, slotBytes: Float64Array): void {
    this.returning += keys;
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      this.addedBytes[slot] += slotBytes[slot];
      this.returningBytes[slot] += slotBytes[slot];
    }
  }

  *#lookUp(send: Writer, keys: readonly SourceKey[]): ClusterTask<State[]> {
    const ask = (name: string, some: readonly SourceKey[]) =>
      send(some.map(({ slot, database, key }) => ({ slot, database, command: [name, key] })));
    if (keys[0]?.isSame === undefined)
      return (yield* ask('EXISTS', keys)).map((reply) => (reply === 0 ? 'missing' : 'other'));
    const expiries = (yield* ask('PEXPIRETIME', keys)).map(String);
    const present = keys.filter((_, i) => expiries[i] !== '-2');
    let payloads: ClusterReply[] = [];
    try {
      payloads = yield* ask('DUMP', present);
    } catch (error) {
      // These values stay in any case. They only decide which keys the plan names.
      if (!(this.#missingOnly && error instanceof MigrationError) || error.isPassing) throw error;
    }
    let next = 0;
    return keys.map(({ isSame }, i) => {
      const payload = expiries[i] === '-2' ? null : payloads[next++];
      if (payload === null) return 'missing';
      return payload instanceof Uint8Array && isSame?.(expiries[i], payload) ? 'same' : 'other';
    });
  }

  #count(key: SourceKey, state: State): Fate {
    if (state !== 'missing') this.existingKeys[key.slot]++;
    if (key.goneAtMs <= this.#clocks[key.slot]) {
      this.expired++;
      if (state === 'missing' || this.#missingOnly) return 'expired';
      this.going++;
      return 'goes';
    }
    if (state === 'same') {
      this.staying++;
      return 'stays';
    }
    if (state === 'other' && this.#missingOnly) {
      if (++this.skipped <= NAMES_SHOWN) this.#skippedTexts.push(nameText(key));
      if (this.#skippedKeys.length < NAMES_KEPT && key.key.length <= NAME_BYTES_KEPT)
        this.#skippedKeys.push({ database: key.database, key: losslessTextOf(key.key) });
      return 'skipped';
    }
    this.addedBytes[key.slot] += key.bytes;
    if (state === 'other') {
      this.changing++;
      return 'changes';
    }
    this.returningBytes[key.slot] += key.bytes;
    this.returning++;
    return 'returns';
  }
}

/** What the cluster has under the name of a key. */
type State = 'missing' | 'same' | 'other';

/** As redis-cli shows and reads it, so that two names never look alike. */
export function quotedBytes(bytes: Uint8Array): string {
  const characters = [...bytes].map((byte) => {
    if (byte < 0x20 || byte > 0x7e) return `\\x${byte.toString(16).padStart(2, '0')}`;
    return (byte === 0x22 || byte === 0x5c ? '\\' : '') + String.fromCharCode(byte);
  });
  return `"${characters.join('')}"`;
}

function nameText({ database, key }: KeyName): string {
  const rest = key.length > NAME_BYTES_SHOWN ? '...' : '';
  return `${quotedBytes(key.subarray(0, NAME_BYTES_SHOWN))}${rest}${database === 0 ? '' : ` in database ${database}`}`;
}
