// Stops the writes of a source by asking for more replicas than it can have. CLIENT PAUSE would not do: held writes run when it ends.
//
// The new value of `min-replicas-to-write` contains the former one, so any later run can lift the fence.

import { fieldsOf, textOf } from '@slotmesh/resp/internal';
import type { Server } from '../connection.ts';
import { all, Disruption } from '../errors.ts';
import { type Channel, nameOf } from '../servers.ts';
import type { Task } from '../tasks.ts';
import type { SourcePrimary } from './source.ts';

const REPLICAS = 'min-replicas-to-write';
/** At 0 it turns the other directive off. */
const LAG = 'min-replicas-max-lag';
/** Added to the former value: once, or twice if the lag was 0. */
const FENCE = 1_000_000;
/** A replica that is down must not prolong the stop of writes. */
const REPLICA_MS_MAX = 500;

export const READ_FENCE: readonly string[] = ['CONFIG', 'GET', REPLICAS, LAG];

type Change = (replicas: number, lag: number) => readonly (string | number)[] | null;

const raise: Change = (replicas, lag) => {
  if (isFence(replicas, lag)) return null;
  return lag > 0 ? [REPLICAS, FENCE + replicas] : [REPLICAS, 2 * FENCE + replicas, LAG, 10];
};

const lower: Change = (replicas) => {
  if (replicas < FENCE) return null;
  return [REPLICAS, replicas % FENCE, ...(replicas >= 2 * FENCE ? [LAG, 0] : [])];
};

function isFence(replicas: number, lag: number): boolean {
  return replicas >= FENCE && lag > 0;
}

function valuesOf(reply: unknown): [replicas: number, lag: number] {
  const fields = fieldsOf(reply);
  return [Number(textOf(fields.get(REPLICAS))), Number(textOf(fields.get(LAG)))];
}

/** Of the reply to {@link READ_FENCE}. */
export function showsFence(reply: unknown): boolean {
  return isFence(...valuesOf(reply));
}

export class Fence {
  readonly #channel: Channel;
  readonly #note: (text: string) => void;

  constructor(channel: Channel, note: (text: string) => void) {
    this.#channel = channel;
    this.#note = note;
  }

  /** This comes first, because one of them may be promoted. It stops no write yet. */
  raiseAtReplicas(primaries: readonly SourcePrimary[]): Task<void> {
    return this.#changeReplicas(primaries, raise, 'would take writes after a promotion');
  }

  *raise(primaries: readonly SourcePrimary[]): Task<void> {
    yield* all(primaries.map((primary) => this.#change(primary, raise)));
  }

  *lift(primaries: readonly SourcePrimary[]): Task<void> {
    yield* all(primaries.map((primary) => this.#change(primary, lower)));
    yield* this.#changeReplicas(primaries, lower, `may still have a high ${REPLICAS}`);
  }

  /** @throws Disruption if a primary takes writes, as after its restart */
  *check(primaries: readonly SourcePrimary[]): Task<void> {
    const channel = this.#channel;
    const check = function* (primary: Server): Task<void> {
      const [reply] = yield* channel.call(primary, [READ_FENCE]);
      if (!showsFence(reply)) throw new Disruption(`${nameOf(primary)} takes writes again`);
    };
    yield* all(primaries.map(check));
  }

  *#changeReplicas(primaries: readonly SourcePrimary[], change: Change, harm: string): Task<void> {
    const replicas = new Map(primaries.flatMap((one) => one.replicas).map((r) => [nameOf(r), r]));
    yield* all([...replicas.values()].map((one) => this.#changeReplica(one, change, harm)));
  }

  *#changeReplica(replica: Server, change: Change, harm: string): Task<void> {
    try {
      const [reply] = yield* this.#channel.exchange(replica, [READ_FENCE], REPLICA_MS_MAX);
      if (!Array.isArray(reply)) throw new Disruption('it does not answer CONFIG GET');
      yield* this.#change(replica, change);
    } catch (error) {
      this.#note(
        `Warning: the source's replica ${nameOf(replica)} ${harm}: ${(error as Error).message}.`,
      );
    }
  }

  *#change(server: Server, change: Change): Task<void> {
    const [reply] = yield* this.#channel.call(server, [READ_FENCE]);
    const words = change(...valuesOf(reply));
    if (words !== null)
      yield* this.#channel.call(server, [['CONFIG', 'SET', ...words.map(String)]]);
  }
}
