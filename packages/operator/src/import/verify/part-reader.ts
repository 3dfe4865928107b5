// Reads one primary of the source at a limited rate, and holds the cluster at the replication offset of the reply.

import { keySlot } from '@slotmesh/crc16-slots';
import { type Reply, ReplyError } from '@slotmesh/resp';
import { infoOf } from '@slotmesh/resp/internal';
import { type ClusterReply, NoReply } from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';
import type { Server } from '../connection.ts';
import { errorOf, ImportError } from '../errors.ts';
import type { KeyName, Side } from '../key-states.ts';
import { type Channel, nameOf } from '../servers.ts';
import type { Follower } from '../source/follower.ts';
import { Pace } from '../source/pace.ts';
import type { SourcePrimary } from '../source/source.ts';
import { now, sleep, type Task } from '../tasks.ts';

/** What the source has answered. */
export interface Reading {
  readonly replies: readonly Reply[];
  /** Of its stream, after the last command. */
  readonly offset: number;
  /** No write came between the commands. */
  readonly isAtomic: boolean;
}

/** The source lacks a command, or its user may not run it. */
export class Forbidden extends ImportError {}

/** Reading a key does not count as its use. Redis has this from 7.2 on. */
const NO_TOUCH = ['CLIENT', 'NO-TOUCH', 'ON'];
const PLACE = ['INFO', 'replication'];
/** These say something about a value, and count as null. */
const NO_SUCH_VALUE = /^(WRONGTYPE|NOGROUP|ERR no such key)/;

export class PartReader {
  readonly primary: SourcePrimary;
  readonly follower: Follower;
  readonly pace: Pace;
  /** Behind the fence, clients wait for the tool. */
  pauses = true;
  readonly #channel: Channel;
  readonly #check: () => void;
  #greeting = [NO_TOUCH];

  /** `check` throws if the readings do not count any more. */
  constructor(channel: Channel, primary: SourcePrimary, follower: Follower, check: () => void) {
    this.primary = primary;
    this.follower = follower;
    this.pace = new Pace(primary.info);
    this.#channel = channel;
    this.#check = check;
  }

  /** @throws Disruption, Forbidden, ImportError */
  *ask(database: number, commands: readonly Command[]): Task<Reading> {
    this.#check();
    const greeting = this.#greeting;
    const sent = [
      ['SELECT', `${database}`],
      ['INFO', 'memory'],
      ['INFO', 'stats'],
      PLACE,
      ...commands,
      PLACE,
    ];
    const startMs = yield* now();
    const received = yield* this.#channel.exchange(this.primary, [...greeting, ...sent]);
    const tookMs = (yield* now()) - startMs;
    if (received[0] instanceof ReplyError) this.#greeting = [];
    const replies = valuesOf(this.primary, sent, received.slice(greeting.length));
    const [before, offset] = [replies[3], replies.at(-1)].map((one) =>
      this.follower.offsetIn(infoOf(one)),
    );
    const pauseMs = this.pace.answered(infoOf(replies[1]), infoOf(replies[2]), tookMs);
    if (pauseMs > 0 && this.pauses) yield* sleep(pauseMs);
    return { replies: replies.slice(4, -1), offset, isAtomic: before === offset };
  }

  /** While `use` runs, the cluster has executed the stream exactly up to the reading. */
  *inStep<T>(
    database: number,
    commands: readonly Command[],
    use: (reading: Reading) => Task<T>,
  ): Task<T> {
    const { follower } = this;
    follower.hold();
    try {
      const reading = yield* this.ask(database, commands);
      yield* follower.advanceTo(reading.offset);
      this.#check();
      return yield* use(reading);
    } finally {
      follower.release();
    }
  }
}

/** The cluster's replies to commands on one key. */
export function* askCluster(
  { channel, owners, greeting }: Side,
  { database, key }: KeyName,
  commands: readonly Command[],
): Task<Reply[]> {
  const owner = owners.find(({ slots }) => slots.has(keySlot(key)))!;
  const sent = [greeting, ['SELECT', `${database}`], ...commands];
  return valuesOf(owner, sent, yield* channel.exchange(owner, sent)).slice(2);
}

function valuesOf(
  server: Server,
  commands: readonly Command[],
  replies: readonly ClusterReply[],
): Reply[] {
  return replies.map((reply, i) => {
    if (!(reply instanceof ReplyError || reply instanceof NoReply)) return reply;
    const text = reply instanceof ReplyError ? reply.message : '';
    if (NO_SUCH_VALUE.test(text)) return null;
    const error = errorOf(reply, nameOf(server), String(commands[i][0]))!;
    throw /^(NOPERM|ERR unknown)/i.test(text)
      ? new Forbidden('IMPORT_FAILED', error.message)
      : error;
  });
}
