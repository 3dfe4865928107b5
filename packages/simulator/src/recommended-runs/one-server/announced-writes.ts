// The part of S10 for pipelines. In a single shard, some messages of messages.ts follow a write in one pipeline, among other commands.
// A subscriber that gets such a message reads the key on another connection, and has to find the write. So has a KEYS in the pipeline.

import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Commands, Line } from '../../applications/line.ts';
import { countUp } from '../../collections.ts';
import type { ExemptionName } from '../../history/exemptions.ts';
import { demand } from '../../join-runs/rules.ts';
import { stateOf } from '../../judge/key-state.ts';
import type { Dice } from '../../random.ts';
import { APPLICATION_PREFIX, tagOf } from '../../world/keys.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import type { Scene } from '../scene.ts';
import { logIn } from './log-in.ts';
import type { Outages } from './outages.ts';

const ANNOUNCED_CHANCE = 0.6;
const WRITING_SCRIPT = "return redis.call('APPEND', KEYS[1], 'x')";
const PUBLISHING_SCRIPT = "return redis.call('PUBLISH', ARGV[1], ARGV[2])";
const WITHOUT_KEYS: Commands = [
  ['PING'],
  ['TIME'],
  ['EVAL_RO', 'return 1', '0'],
  ['DBSIZE'],
  ['SCAN', '0'],
];

/** A write that is not judged yet. */
interface Write {
  readonly key: string;
  readonly lossOf: () => ExemptionName | null;
  isAcknowledged: boolean;
  /** What the subscriber has read after the message. Undefined if it has no answer. */
  found: Reply | undefined;
  /** A KEYS behind it in the pipeline has not listed its key. */
  isUnlisted: boolean;
}

export class AnnouncedWrites {
  /** The reads of the subscriber that have no reply yet. */
  openCount = 0;
  readonly #scene: Scene;
  readonly #outages: Outages;
  readonly #slot: number;
  readonly #dice: Dice;
  readonly #writes = new Map<number, Write>();
  #reader: Line | null = null;

  constructor(scene: Scene, outages: Outages, slot: number) {
    this.#scene = scene;
    this.#outages = outages;
    this.#slot = slot;
    this.#dice = scene.world.dice(`announced writes ${slot}`);
  }

  /** May send a write ahead of a message, and does not wait for the reply. Returns the commands that publish the message. */
  precede(publisher: Line, number: number, publish: readonly string[]): Commands {
    const dice = this.#dice;
    if (!this.#scene.world.options.singleShard || !dice.chance(ANNOUNCED_CHANCE)) return [publish];
    const key = `${APPLICATION_PREFIX}announced${number}{${tagOf(this.#slot)}}`;
    const lossOf = this.#outages.watchLoss(this.#slot);
    const write: Write = {
      key,
      lossOf,
      isAcknowledged: false,
      found: undefined,
      isUnlisted: false,
    };
    this.#writes.set(number, write);
    if (dice.chance(0.2)) this.#send(publisher, [['GET', key]]);
    const commands = this.#inAnyWay(['APPEND', key, 'x'], ['EVAL', WRITING_SCRIPT, '1', key]);
    this.#send(publisher, commands, (reply) => {
      write.isAcknowledged = isCount(reply);
    });
    const others = [...WITHOUT_KEYS, ['GET', key], ['PERSIST', key], ['KEYS', key]];
    for (const other of dice.sample(others, dice.pick([0, 0, 1, 2]))) {
      this.#send(publisher, [other], (reply) => {
        write.isUnlisted ||= other[0] === 'KEYS' && Array.isArray(reply) && reply.length === 0;
      });
    }
    return this.#inAnyWay(publish, ['EVAL', PUBLISHING_SCRIPT, '0', ...publish.slice(1)]);
  }

  #inAnyWay(plain: readonly string[], script: readonly string[]): Commands {
    const words = this.#dice.chance(0.25) ? script : plain;
    return this.#dice.chance(0.2) ? [['MULTI'], words, ['EXEC']] : [words];
  }

  #send(line: Line, commands: Commands, answered?: (last: Reply | undefined) => void): void {
    const judge = this.#outages.awaitReplies(this.#slot, commands);
    line.send(commands, (replies) => {
      judge(replies);
      answered?.(replies?.at(-1));
    });
  }

  /** The subscriber has got a message. */
  heard(number: number): void {
    const write = this.#writes.get(number);
    if (write === undefined) return;
    if (!this.#reader?.isOpen) this.#reader = logIn(this.#scene.world, this.#outages, this.#slot);
    this.openCount++;
    this.#send(this.#reader, [['GET', write.key]], (reply) => {
      this.openCount--;
      if (!(reply instanceof ReplyError)) write.found = reply;
    });
  }

  /** In a cluster at rest. One server also publishes after a write that has failed, so only acknowledged writes count. */
  judge(): void {
    const { world, outcomes } = this.#scene;
    for (const [number, { key, lossOf, isAcknowledged, found, isUnlisted }] of this.#writes) {
      if (!isAcknowledged || found === undefined) continue;
      countUp(outcomes, 'announced writes');
      if (found === 'x' && !isUnlisted) continue;
      const loss = found === null || found === 'x' ? lossOf() : null;
      const state = found === 'x' ? 'missing in KEYS' : `'${found}'`;
      if (loss === null) demand('S10', `after message ${number}, its write ${key} is ${state}`);
      else world.history.tally.excuse('S9', loss);
    }
    this.#writes.clear();
  }

  /** For S3: whether a node has one of these writes that another node lacks. */
  isAhead(node: SimulatedNode, other: SimulatedNode): boolean {
    const writes = [...this.#writes.values()];
    return writes.some(({ key }) => this.#has(node, key) && !this.#has(other, key));
  }

  #has({ server: { keyspace } }: SimulatedNode, key: string): boolean {
    return stateOf({ keyspace, database: 0, slot: this.#slot }, key, 0).value.endsWith(' x');
  }
}

/** Whether a command has answered with a number, by itself or as a transaction. */
export function isCount(reply: Reply | undefined): boolean {
  return typeof (Array.isArray(reply) ? reply[0] : reply) === 'number';
}
