// The clients of a year. They overwrite a fixed set of keys, so the data have the same size on every day.
// Each write returns the value before it, so it cannot hide the loss of that value.

import { keyForSlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Line } from '../applications/line.ts';
import { type Connect, clientMachine } from '../applications/proxy.ts';
import { countUp } from '../collections.ts';
import { claimants } from '../durable-writes/shards.ts';
import { InvariantError, type Verdict } from '../invariants/invariant.ts';
import { isInDoubt } from '../judge/replies.ts';
import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { APPLICATION_PREFIX } from '../world/keys.ts';
import { READY_MS_MAX } from './platform.ts';
import { CACHE_BYTES } from './settings.ts';

const KEY_COUNT = 12;
/** These keys are only written while they are missing, so their values get a year old. */
const COLD_COUNT = 3;
const VALUE_BYTES = 100;
const FLOOD_VALUE_BYTES = 64 * 1024;
const REPLY_TIMEOUT_MS = 10_000;

/** It has one command in flight at most. */
interface Key {
  readonly name: string;
  readonly slot: number;
  readonly isCold: boolean;
  /** What was last acknowledged or read. */
  value: string | null;
  /** Writes without a certain outcome. Each may take effect once. */
  readonly doubtful: Set<string>;
  isBusy: boolean;
}

export class Clients {
  /** Set while a cache may drop keys. */
  mayMiss = false;
  readonly #world: ClusterWorld;
  readonly #outcomes: Map<string, number>;
  readonly #dice: Dice;
  readonly #connect: Connect;
  readonly #keys: readonly Key[];
  /** By host. */
  readonly #lines = new Map<string, Line>();
  #count = 0;

  constructor(world: ClusterWorld, outcomes: Map<string, number>) {
    this.#world = world;
    this.#outcomes = outcomes;
    this.#dice = world.dice('clients');
    this.#connect = clientMachine(world);
    this.#keys = Array.from({ length: KEY_COUNT }, (_, i) => {
      const slot = Math.floor(((i + 0.5) * SLOT_COUNT) / KEY_COUNT);
      const name = `${APPLICATION_PREFIX}{${keyForSlot(slot)}}`;
      const isCold = i % (KEY_COUNT / COLD_COUNT) === 0;
      return { name, slot, isCold, value: null, doubtful: new Set(), isBusy: false };
    });
  }

  /** Sends one command. */
  act(): void {
    const key = this.#dice.pick(this.#keys);
    if (this.#dice.chance(0.1)) this.#addSession(key, VALUE_BYTES);
    else this.#use(key, this.#dice.chance(0.75));
  }

  /** Writes more than a cache can hold. */
  *flood(): Story {
    const key = this.#dice.pick(this.#keys);
    for (let bytes = 0; bytes < 1.25 * CACHE_BYTES; bytes += FLOOD_VALUE_BYTES) {
      yield (resume) => this.#addSession(key, FLOOD_VALUE_BYTES, resume);
    }
  }

  /** Waits until every key has been served, and then closes the connections. */
  *checkAll(): Story {
    const left = new Set(this.#keys);
    const ask = (): Verdict => {
      for (const key of left) this.#use(key, true, () => left.delete(key));
      const [first] = left;
      return first === undefined ? null : `no node serves slot ${first.slot}`;
    };
    yield { rule: 'Y1', withinMs: READY_MS_MAX, ask };
    for (const line of this.#lines.values()) line.leave();
    this.#lines.clear();
    for (const { doubtful } of this.#keys) doubtful.clear();
  }

  /** A new key that is never read, and expires in the night. */
  #addSession({ name, slot }: Key, bytes: number, done = (): void => {}): void {
    this.#send(slot, ['SET', `${name}${++this.#count}`, 'x'.repeat(bytes), 'EX', '3600'], done);
  }

  #use(key: Key, mayWrite: boolean, served?: () => void): void {
    if (key.isBusy) return;
    key.isBusy = true;
    const isWrite = mayWrite && (!key.isCold || key.value === null);
    const value = `${++this.#count}`.padEnd(VALUE_BYTES);
    this.#send(key.slot, isWrite ? ['SET', key.name, value, 'GET'] : ['GET', key.name], (reply) => {
      key.isBusy = false;
      if (reply === undefined || isInDoubt(reply)) {
        if (isWrite) key.doubtful.add(value);
        countUp(this.#outcomes, 'unknown');
      } else if (reply instanceof ReplyError) countUp(this.#outcomes, 'refused');
      else {
        this.#judge(key, reply as string | null);
        key.value = isWrite ? value : (reply as string | null);
        countUp(this.#outcomes, isWrite ? 'acknowledged' : 'read');
        served?.();
      }
    });
  }

  #judge({ slot, value, doubtful }: Key, found: string | null): void {
    if (found === value || (found !== null && doubtful.delete(found))) return;
    if (found === null && this.mayMiss) countUp(this.#outcomes, 'missed');
    else {
      const [is, was] = [found, value].map((one) => (one ? `write ${one.trim()}` : 'no value'));
      this.#world.fail(new InvariantError('Y2', -1, `slot ${slot} has ${is} after ${was}`));
    }
  }

  /** Asks any node that claims the slot, because a replaced primary could return an old value. */
  #send(slot: number, words: string[], done: (reply: Reply | undefined) => void): void {
    const world = this.#world;
    const those = claimants(world, slot);
    const { place } = this.#dice.pick(those.length > 0 ? those : world.nodes);
    const known = this.#lines.get(place.host);
    const line = known?.isOpen ? known : this.#connect(place);
    this.#lines.set(place.host, line);
    let isAnswered = false;
    world.after(REPLY_TIMEOUT_MS, () => isAnswered || line.leave());
    line.send([words], (replies) => {
      isAnswered = true;
      world.exchanged(null, 'received', () => {
        const command = words.map((word) => word.slice(0, 20).trim()).join(' ');
        return `${command} at ${place.host}: ${String(replies?.[0]).trim()}`;
      });
      done(replies?.[0]);
    });
  }
}
