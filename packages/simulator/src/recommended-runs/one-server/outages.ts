// The exemptions of S8 to S10 and N16: when a client of the proxy may get an error. A probe at each primary shows when its shard has served,
// so the proxy's own view decides nothing.

import type { OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Commands, Line } from '../../applications/line.ts';
import { machineOf, primaryOf } from '../../durable-writes/shards.ts';
import type { ExemptionName } from '../../history/exemptions.ts';
import { InvariantError } from '../../invariants/invariant.ts';
import { isInDoubt, textOf } from '../../judge/replies.ts';
import { isLive } from '../../operators/operator.ts';
import type { Timers } from '../../story.ts';
import type { Observer, SimNode } from '../../world/contract.ts';
import { APPLICATION_PREFIX, tagOf } from '../../world/keys.ts';
import type { Scene } from '../scene.ts';
import { hasDeadLinks } from './link-faults.ts';

/** The proxy's default of `retry-seconds`. */
export const RETRY_MS = 20_000;
/** The proxy's default of `node-timeout-seconds`. */
export const NODE_TIMEOUT_MS = 15_000;
/** The default of `busy-reply-threshold`, less what the clocks of the nodes may drift. */
const BUSY_MS = 4950;
/** A node that has not worked for this long has ended its script. */
const SCRIPT_GAP_MS = 1000;
/** The event log shows this much of a word or a reply. */
const TEXT_MAX = 200;
const PROBE_EVERY_MS = 500;
/** The proxy pauses for up to a second between two attempts. So a shard has returned only when it has served for this long. */
const STEADY_MS = 2000;
/**
 * The proxy follows a cluster with new ids after 10 seconds of silence. Four steps of up to a second each add to that: the refresh that
 * notices the cluster, the pause between two censuses, the wait for a silent node, and the pause of a command.
 */
const OTHER_CLUSTER_MS = 14_000;
/** The proxy's error for a command that has been at two silent primaries, and a node's error for a script that does not end. */
export const BLAMED: RegExp = /may have stopped the node|The script has run for too long/;

interface Shard {
  /** Since when all probes were answered before the next one; null if the last probe was not. */
  servingSinceMs: number | null;
  isProbeAnswered: boolean;
  /** When the shard was last known to have served for {@link STEADY_MS}. */
  steadyMs: number;
  /** When it last had been away for about {@link RETRY_MS}. */
  outageMs: number;
  /** When it last was new. */
  newMs: number;
  term: number;
  /** When each term has begun. */
  readonly termsMs: number[];
  emptyStarts: number;
  /** It has started empty, and has not served steadily since, or the proxy may still write to a process from before. */
  isNew: boolean;
  /** At the last probe it was new, and a proxy had a connection to a dead process. */
  hadDeadLinks: boolean;
}

export class Outages implements Observer {
  /** An endless script runs, so no other command may be blamed. */
  hasCulprit = false;
  readonly #scene: Scene;
  /** By the slot that clients use. */
  readonly #shards = new Map<number, Shard>();
  /** The nodes that have deleted all their keys, and have neither led nor copied a primary since. */
  readonly #emptied = new Set<SimNode>();
  #hasServed = false;
  #wasFounded = false;
  #isRefounded = false;
  #isClientLeaving = false;
  /** The last slow script of any node. */
  #script = { startMs: 0, endMs: Number.NEGATIVE_INFINITY };
  /** Until this time, a script has run for longer than {@link BUSY_MS}. */
  #busyMs = Number.NEGATIVE_INFINITY;
  /** Until this time, the proxy may wait for a cluster whose founding was given up. */
  #refoundedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(scene: Scene) {
    this.#scene = scene;
    for (const slot of scene.slots) {
      this.#shards.set(slot, {
        ...{ servingSinceMs: null, isProbeAnswered: false, steadyMs: 0 },
        ...{
          outageMs: Number.NEGATIVE_INFINITY,
          newMs: Number.NEGATIVE_INFINITY,
          term: 0,
          termsMs: [],
          emptyStarts: 0,
          isNew: false,
          hadDeadLinks: false,
        },
      });
    }
  }

  /** Probes the shards until the timers stop. */
  watch(timers: Timers): void {
    for (const [slot, shard] of this.#shards) {
      shard.steadyMs = this.#scene.world.nowMs;
      timers.repeat(
        () => PROBE_EVERY_MS,
        () => this.#probe(slot, shard),
      );
    }
  }

  deleting(node: SimNode, slots: readonly number[] | 'all'): void {
    if (slots === 'all') this.#emptied.add(node);
  }

  dataReplaced(node: SimNode): void {
    this.#emptied.delete(node);
  }

  /** A slow script takes another step. */
  scriptWorked(forMs: number): void {
    const { nowMs } = this.#scene.world;
    if (nowMs > this.#script.endMs + SCRIPT_GAP_MS) this.#script = { startMs: nowMs, endMs: nowMs };
    const script = this.#script;
    script.endMs = Math.max(script.endMs, nowMs) + forMs;
    if (script.endMs - script.startMs >= BUSY_MS) this.#busyMs = script.endMs + SCRIPT_GAP_MS;
  }

  /** A cache has started empty if its leader has deleted its keys for that term. A stale survivor keeps its data id, so members show nothing. */
  noted(what: string, _detail: string, leader: SimNode | null): void {
    const { world } = this.#scene;
    if (leader === null || what !== 'chosen') return;
    const { record } = machineOf(leader);
    const isEmpty = this.#emptied.delete(leader);
    for (const [slot, shard] of this.#shards) {
      if (record?.slots.has(slot) && record.term !== shard.term) {
        shard.termsMs.push(world.nowMs);
        shard.term = record.term;
      }
      // A target takes the slots of its note although it has lost their keys, because the source may have given them already.
      const hasKeys = record?.slots.has(slot) || record?.move?.slots.has(slot);
      if (!world.options.cache || !isEmpty || !hasKeys || record?.term === 1) continue;
      shard.emptyStarts++;
      shard.isNew = true;
      shard.servingSinceMs = null;
      shard.newMs = world.nowMs;
    }
  }

  /** Nodes that give a founding up, or lose their volumes during it, take new ids and found another cluster. */
  executed(_node: SimNode, command: OperatorCommand, { ok }: OperatorOutcome): void {
    if (!ok || this.#hasServed) return;
    const isFounding = command.kind === 'addSlots' && [...command.slots].includes(0);
    this.#isRefounded ||=
      (command.kind === 'reset' && command.hard) || (isFounding && this.#wasFounded);
    this.#wasFounded ||= isFounding;
  }

  /** How often the cache of this slot has started empty. */
  emptyStartsOf(slot: number): number {
    return this.#shardOf(slot).emptyStarts;
  }

  /** Returns a function that says why the slot may have lost keys between now and its call. Null if it must have kept them. */
  watchLoss(slot: number): () => ExemptionName | null {
    const before = this.emptyStartsOf(slot);
    return () => {
      if (this.emptyStartsOf(slot) > before) return 'empty-start';
      return this.#scene.world.options.cache && this.#mayBeFull ? 'evicted' : null;
    };
  }

  get #mayBeFull(): boolean {
    const { fill, faults } = this.#scene.world.options;
    return fill === 'memory' || faults.some(({ name }) => name === 'short-memory');
  }

  /** A premise that has failed at some moment since that time, or null. */
  failedPremise(slot: number, sinceMs: number): ExemptionName | null {
    const { isNew, newMs, outageMs } = this.#shardOf(slot);
    if (isNew || newMs >= sinceMs) return 'empty-start';
    if (outageMs >= sinceMs) return 'long-outage';
    return this.#refoundedUntilMs - RETRY_MS >= sinceMs ? 'new-founding' : null;
  }

  /** A client closes its connection. That its commands get no reply then is not the proxy's doing. */
  leave(line: Pick<Line, 'leave'>, gently = false): void {
    const wasLeaving = this.#isClientLeaving;
    this.#isClientLeaving = true;
    line.leave(gently);
    this.#isClientLeaving = wasLeaving;
  }

  /** Logs commands. Returns a function that logs and judges their replies. `isHuge`: the reply is too long for a receipt. */
  awaitReplies(
    slot: number,
    commands: Commands,
    isHuge = false,
  ): (replies: readonly Reply[] | null) => void {
    const { world } = this.#scene;
    const sentMs = world.nowMs;
    const short = (text: string): string => text.slice(0, TEXT_MAX);
    const what = (): string => commands.map((words) => words.map(short).join(' ')).join('; ');
    world.exchanged(null, 'sent', what);
    return (replies) => {
      world.exchanged(
        null,
        'received',
        () => `${what()}: ${replies?.map(textOf).map(short) ?? 'nothing'}`,
      );
      const isBlocking = commands[0][0] === 'BLPOP';
      const isLost = isBlocking ? replies === null : replies?.every(isInDoubt);
      if (isHuge && isLost) world.history.tally.excuse('S8', 'huge-reply');
      else if (isBlocking) this.judgeWait(slot, sentMs, what, replies);
      else this.judge(slot, sentMs, what, replies);
    };
  }

  /** S14 and S8, for a login or a blocking command. Where another command may get an error, these may only be disconnected. */
  judgeWait(
    slot: number,
    sentMs: number,
    what: () => string,
    replies: readonly Reply[] | null,
  ): void {
    const [reply] = replies ?? [];
    if (reply instanceof ReplyError && !this.#isTrue(reply.message, sentMs))
      this.#fail('S14', `${what()}, sent at ${sentMs} ms, gets '${reply.message}'`);
    else this.judge(slot, sentMs, what, replies);
  }

  /** S8, for the replies to commands that were sent at that time. Null stands for a connection that the proxy has closed. */
  judge(slot: number, sentMs: number, what: () => string, replies: readonly Reply[] | null): void {
    const { world } = this.#scene;
    const errors = replies?.flat().filter((reply) => reply instanceof ReplyError);
    for (const error of errors?.map(({ message }) => message) ?? [null]) {
      if (error !== null && this.#isTrue(error, sentMs)) continue;
      const isBystander = this.hasCulprit && BLAMED.test(error ?? '');
      const exemption = isBystander ? null : this.#exemptionOf(slot, sentMs, error);
      if (exemption !== null) {
        world.history.tally.excuse('S8', exemption);
        continue;
      }
      const served = `its shard has last served at ${this.#shardOf(slot).steadyMs} ms`;
      const verdict = `${what()}, sent at ${sentMs} ms, gets '${error ?? 'a closed connection'}', and ${served}`;
      this.#fail(isBystander ? 'S15' : 'S8', verdict);
      return;
    }
  }

  #fail(rule: string, verdict: string): void {
    this.#scene.world.fail(new InvariantError(rule, -1, verdict));
  }

  /** One server gives these errors too. */
  #isTrue(error: string, sentMs: number): boolean {
    if (/\bBUSY /.test(error)) return this.#busyMs >= sentMs;
    return /\bWRONGTYPE /.test(error) || (/\bOOM /.test(error) && this.#mayBeFull);
  }

  #exemptionOf(slot: number, sentMs: number, error: string | null): ExemptionName | null {
    if (this.#isClientLeaving) return 'left-client';
    const hasStoppedTwo = (this.#shardOf(slot).termsMs.at(-2) ?? -1) >= sentMs;
    if (BLAMED.test(error ?? '')) return hasStoppedTwo ? 'stopped-primaries' : null;
    return this.failedPremise(slot, sentMs);
  }

  #shardOf(slot: number): Shard {
    return this.#shards.get(slot) as Shard;
  }

  /** A DEL of a missing key is refused and held like any write, and also works in a full store. */
  #probe(slot: number, shard: Shard): void {
    const { world } = this.#scene;
    const { nowMs } = world;
    shard.servingSinceMs = shard.isProbeAnswered ? (shard.servingSinceMs ?? nowMs) : null;
    shard.isProbeAnswered = false;
    // The proxy's wait begins when it sees the new cluster, and a fault may hide that cluster until it serves.
    if (this.#isRefounded && !this.#hasServed)
      this.#refoundedUntilMs = (shard.servingSinceMs ?? nowMs) + OTHER_CLUSTER_MS;
    // The write that has ended the last dead link was sent between two probes.
    if (shard.hadDeadLinks) shard.newMs = nowMs;
    shard.hadDeadLinks = shard.isNew && hasDeadLinks(world);
    if (nowMs - (shard.servingSinceMs ?? nowMs) >= STEADY_MS) {
      shard.steadyMs = nowMs;
      this.#hasServed = true;
      shard.isNew = shard.hadDeadLinks;
    }
    if (shard.isNew) shard.newMs = nowMs;
    if (nowMs - shard.steadyMs >= RETRY_MS - PROBE_EVERY_MS) shard.outageMs = nowMs;
    const primary = primaryOf(world, slot);
    if (primary === undefined || !isLive(primary)) return;
    primary.send([['DEL', `${APPLICATION_PREFIX}probe{${tagOf(slot)}}`]], (reply) => {
      if (reply === 0 && world.nowMs - nowMs < PROBE_EVERY_MS) shard.isProbeAnswered = true;
    });
  }
}
