// The clients of a run with durable writes. They do not wait for replies, so commands pile up at a primary that is paused or cut off.
// No partition separates them from a node, and they often ask any node that claims a slot: that is how a stale read would get out.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Line } from '../applications/line.ts';
import { redirectionIn } from '../applications/line.ts';
import { type Connect, clientMachine } from '../applications/proxy.ts';
import { countUp, getOrAdd } from '../collections.ts';
import { timeouts } from '../faults/fault.ts';
import { isInDoubt, isRefusal, textOf } from '../judge/replies.ts';
import type { Dice } from '../random.ts';
import { isSamePlace, knows } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place, SimNode } from '../world/contract.ts';
import { APPLICATION_PREFIX } from '../world/keys.ts';
import { withMisses } from './cache.ts';
import { CrossSlotRefusals } from './cross-slot-refusals.ts';
import {
  ACROSS_SLOTS,
  appendByScript,
  CHANNEL,
  type DataType,
  drawTypes,
  LOGS,
  type Operation,
} from './data-types.ts';
import { describe, KeyHistory, type Sending } from './key-history.ts';
import { claimants, machineOf, primaryOf } from './shards.ts';

const CLIENTS = 4;
const READ_CHANCE = 0.35;
const PIPELINE_CHANCE = 0.15;
/** Probability that a client ignores what it knows, and asks any node that claims the slot. */
const STRAY_CHANCE = 0.3;
/** Probability that a client gives up on a reply after a while. */
const IMPATIENT_CHANCE = 0.1;
/** Probability that a write to a log is a slow script if there are any. */
const SLOW_CHANCE = 0.05;
const SUBSCRIBE_AGAIN_MS = 500;
/** Further errors of a write that was not executed. */
const REFUSES = /^(NOREPLICAS|MISCONF) /;

export interface TrafficParts {
  readonly world: ClusterWorld;
  /** Null if the run has none. */
  readonly proxy: Place | null;
  /** A write has got its reply, or a subscriber has learned of it. */
  readonly acknowledged: (history: KeyHistory, operation: Operation) => void;
  readonly proxyAnswered?: ProxyAnswered;
}

/** Gets the proxy's replies to commands for a slot. `what` describes the commands. */
export type ProxyAnswered = (
  slot: number,
  sentMs: number,
  what: () => string,
  replies: readonly Reply[],
) => void;

/** A command that waits for its reply. */
interface Waiting {
  readonly line: Line;
  readonly sending: Sending;
}

type Done = (isServed: boolean, reply: Reply | undefined) => void;

export class Traffic {
  /** How many operations have ended in each way. */
  readonly outcomes: Map<string, number> = new Map();
  readonly histories: KeyHistory[] = [];
  readonly waiting: Set<Waiting> = new Set();
  hasSlowScripts = false;
  readonly #parts: TrafficParts;
  readonly #dice: Dice;
  readonly #connect: Connect;
  /** The keys of each slot that are being written. */
  readonly #current = new Map<number, KeyHistory[]>();
  /** By client and address. */
  readonly #lines = new Map<string, Line>();
  readonly #owners = new Map<number, Place>();
  /** The writes of logs, by their values. */
  readonly #traces = new Map<string, readonly [KeyHistory, Sending]>();
  /** Null unless the cluster is a single shard. */
  readonly #refusals: CrossSlotRefusals | null;
  #values = 0;

  constructor(parts: TrafficParts) {
    this.#parts = parts;
    this.#dice = parts.world.dice('traffic');
    this.#connect = clientMachine(parts.world);
    this.#refusals = parts.world.options.singleShard
      ? new CrossSlotRefusals(parts.world, parts.proxy)
      : null;
    if (this.#refusals !== null) parts.world.observe(this.#refusals);
    parts.world.history.guarantees.race = (slot, primary) => this.#race(slot, primary);
  }

  /** One client sends an operation, or a few in a pipeline. */
  act(slot: number): void {
    const dice = this.#dice;
    const { proxy, world } = this.#parts;
    const client = dice.below(CLIENTS);
    const place = proxy !== null && client % 2 === 0 ? proxy : this.#placeFor(slot);
    // A node of another cluster would answer with its own data. So would one that has lost its nodes.conf, and starts a cluster of its own.
    const alone = world.nodes.filter(
      ({ isUp, topology }) => isUp && topology.size === 1 && world.nodes.length > 1,
    );
    const founders = world.nodes.slice(0, world.options.nodes);
    const apart = world
      .upNodes()
      .filter((node) => !founders.some((one) => one === node || knows(node, one)));
    // With `--join` such a node has to refuse.
    const shunned = world.options.recommended ? [] : [...alone, ...apart];
    if ([...world.strangers, ...shunned].some((node) => isSamePlace(node.place, place))) return;
    const isReadOnly = [...world.history.guarantees.readOnlyNodes].some((node) =>
      isSamePlace(node.place, place),
    );
    do {
      const isRead = isReadOnly || dice.chance(READ_CHANCE);
      const history = isRead ? this.#keyToRead(slot) : this.#keyToWrite(slot, dice.below(2));
      if (!history.takesReads) return;
      const operation = isRead ? history.type.read(history.key) : this.#drawFor(history);
      const waiting = this.#send(this.#lineTo(place, client), place, history, operation);
      if (!dice.chance(IMPATIENT_CHANCE)) continue;
      world.after(timeouts(world, dice, 0.01, 3), () => {
        if (this.waiting.has(waiting)) waiting.line.leave(dice.chance(0.5));
      });
    } while (dice.chance(PIPELINE_CHANCE));
  }

  #race(slot: number, primary: SimNode): void {
    const history = this.#keyToWrite(slot, 0);
    for (const node of claimants(this.#parts.world, slot)) {
      if (!machineOf(node).isLeading || !history.takesWrites) continue;
      const operation = node === primary ? history.type.read(history.key) : this.#drawFor(history);
      this.#send(this.#lineTo(node.place, CLIENTS), node.place, history, operation);
    }
  }

  /** Sends a write on a connection of its own. Calls `served` if it is acknowledged. */
  probe(slot: number, place: Place, served: () => void): void {
    const history = this.#keyToWrite(slot, 0);
    this.#sendAlone(place, history, this.#drawFor(history), served);
  }

  /** Sends a write on a connection that a client keeps. `done` gets the first error or the last reply, and none if the connection has closed. */
  write(slot: number, line: Line, place: Place, done: Done): void {
    const history = this.#keyToWrite(slot, 0);
    this.#send(line, place, history, this.#drawFor(history), done);
  }

  /** Sends a read of a whole key on a connection of its own. Calls `served` if it is answered. */
  read(history: KeyHistory, place: Place, served: () => void): void {
    if (history.takesReads) this.#sendAlone(place, history, history.type.read(history.key), served);
  }

  /** Reads these keys at their primaries, and takes each out of the set when it is served. Null once the set is empty. */
  readAll(unread: Set<KeyHistory>): string | null {
    for (const history of unread) {
      const place = primaryOf(this.#parts.world, history.slot)?.place;
      if (place !== undefined) this.read(history, place, () => unread.delete(history));
    }
    const [first] = unread;
    return first === undefined ? null : `no node serves ${first.key}`;
  }

  /** A client listens to what scripts publish, at one node after the other. */
  subscribe(): void {
    const { world, acknowledged } = this.#parts;
    const line = this.#connect(this.#dice.pick(world.nodes).place, {
      pushed: ({ kind, items }) => {
        const [history, sending] = this.#traces.get(String(items.at(-1))) ?? [];
        if (kind !== 'message' || history === undefined || sending === undefined) return;
        world.exchanged(null, 'announced', () => describe(sending.operation));
        countUp(this.outcomes, 'announced');
        history.announced(sending);
        acknowledged(history, sending.operation);
      },
      closed: () => world.after(SUBSCRIBE_AGAIN_MS, () => this.subscribe()),
    });
    line.send([['HELLO', '3']]);
    line.write([['SUBSCRIBE', CHANNEL]]);
  }

  #placeFor(slot: number): Place {
    const { world } = this.#parts;
    const known = this.#owners.get(slot);
    // After a wrong MEET a redirection may name a port of the bus, where no reply ever comes.
    const isNode =
      known !== undefined && world.nodes.some(({ place }) => isSamePlace(place, known));
    if (isNode && !this.#dice.chance(STRAY_CHANCE)) return known;
    const those = claimants(world, slot);
    return this.#dice.pick(those.length > 0 ? those : world.nodes).place;
  }

  #drawFor({ type, key }: KeyHistory): Operation {
    const { world } = this.#parts;
    const dice = this.#dice;
    const value = `${++this.#values};`;
    const maySlow = this.hasSlowScripts && type === LOGS;
    if (!maySlow || !dice.chance(SLOW_CHANCE)) return type.draw(key, value, dice);
    return appendByScript(key, value, Math.round(timeouts(world, dice, 0.05, 1.5)));
  }

  /** A key is replaced when too many of its writes are open, or when the promise has begun or ended. */
  #keyToWrite(slot: number, index: number): KeyHistory {
    const keys = getOrAdd(this.#current, slot, () => {
      return drawTypes(this.#dice).map((type) => this.#newKey(slot, type));
    });
    const { isCurrent, takesWrites, type } = keys[index];
    if (!isCurrent || !takesWrites) keys[index] = this.#newKey(slot, type);
    return keys[index];
  }

  /** Mostly one of the newest. */
  #keyToRead(slot: number): KeyHistory {
    const keys = this.histories.filter((one) => one.slot === slot && one.isCurrent);
    if (keys.length === 0) return this.#keyToWrite(slot, 0);
    return this.#dice.pick(this.#dice.chance(0.5) ? keys : (this.#current.get(slot) ?? keys));
  }

  #newKey(slot: number, type: DataType): KeyHistory {
    const end = this.#parts.world.options.singleShard ? ACROSS_SLOTS : '';
    const key = `${APPLICATION_PREFIX}k${this.histories.length}{${keyForSlot(slot)}}${end}`;
    const history = new KeyHistory(key, slot, type, this.#parts.world.history.guarantees);
    this.histories.push(history);
    return history;
  }

  #lineTo(place: Place, client: number): Line {
    const name = `${client} ${place.host}:${place.port}`;
    const known = this.#lines.get(name);
    const line = known?.isOpen ? known : this.#connect(place);
    this.#lines.set(name, line);
    return line;
  }

  #sendAlone(place: Place, history: KeyHistory, operation: Operation, served: () => void): void {
    const line = this.#connect(place);
    this.#send(line, place, history, operation, (isServed) => {
      line.leave();
      if (isServed) served();
    });
  }

  #send(line: Line, place: Place, history: KeyHistory, operation: Operation, done?: Done): Waiting {
    const { world } = this.#parts;
    const { cache } = world.options;
    const sending = history.sent(
      cache ? withMisses(operation) : operation,
      `to ${place.host} at ${world.nowMs} ms`,
    );
    const waiting = { line, sending };
    const sentMs = world.nowMs;
    this.waiting.add(waiting);
    if (operation.trace !== undefined) this.#traces.set(operation.trace, [history, sending]);
    const { trace } = operation;
    const traced =
      trace && !cache ? world.custody.trace(history.key, Number.parseInt(trace, 10)) : null;
    world.exchanged(null, 'sent', () => `to ${place.host}: ${describe(operation)}`);
    line.send(operation.commands, (replies) => {
      this.waiting.delete(waiting);
      const reply = replies?.at(-1);
      world.exchanged(null, 'received', () => {
        return `${describe(operation)}, sent ${sending.route}: ${replies?.map(textOf) ?? 'nothing'}`;
      });
      if (replies !== null && place === this.#parts.proxy)
        this.#parts.proxyAnswered?.(history.slot, sentMs, () => describe(operation), replies);
      const outcome = this.#record(history, sending, reply, () =>
        this.#isExcused(reply, place, sentMs),
      );
      countUp(this.outcomes, history.isJudged ? outcome : 'not promised');
      const isServed = outcome === 'acknowledged' || outcome === 'read';
      if (traced !== null) traced.isAcknowledged = isServed && !(reply instanceof ReplyError);
      if (isServed && history.type === LOGS) this.#refusals?.crossed(place, sentMs);
      const owner = isServed ? place : redirectionIn(replies ?? [])?.place;
      if (owner === undefined) this.#owners.delete(history.slot);
      else if (place !== this.#parts.proxy) this.#owners.set(history.slot, owner);
      done?.(isServed, replies?.find((one) => one instanceof ReplyError) ?? reply);
    });
    return waiting;
  }

  /** In a single shard, CROSSSLOT counts as a refusal only under an exemption. */
  #isExcused(reply: Reply | undefined, place: Place, sentMs: number): boolean {
    const isCrossSlot = reply instanceof ReplyError && reply.message.startsWith('CROSSSLOT ');
    const exemption = isCrossSlot ? this.#refusals?.exemptionOf(place, sentMs) : null;
    if (exemption) this.#parts.world.history.tally.excuse('N1', exemption);
    return Boolean(exemption);
  }

  #record(
    history: KeyHistory,
    sending: Sending,
    reply: Reply | undefined,
    isExcused: () => boolean,
  ) {
    const { operation } = sending;
    if (reply === undefined || isInDoubt(reply)) {
      history.abandoned(sending);
      return 'unknown';
    }
    const isAnnounced = Number.isFinite(sending.endedAt);
    const { cache, fill } = this.#parts.world.options;
    const isFull =
      (cache || fill === 'memory') && reply instanceof ReplyError && /\bOOM /.test(reply.message);
    const isRefused =
      isFull || isRefusal(reply) || (reply instanceof ReplyError && REFUSES.test(reply.message));
    if (!isAnnounced && (isRefused || isExcused())) {
      history.refused(sending);
      return 'refused';
    }
    history.answered(sending, textOf(reply));
    if (!operation.isWrite) return 'read';
    if (!(reply instanceof ReplyError)) this.#parts.acknowledged(history, operation);
    return 'acknowledged';
  }
}
