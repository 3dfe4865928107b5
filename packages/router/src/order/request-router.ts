// Hot path: per command. Sends the commands of many clients to the nodes of a cluster, and keeps their order.
//
// The order is kept for each client and slot (see `Lane`). Requests are sent without waiting for earlier replies, all on one
// connection. If the node refuses one, those behind it wait. Some of them may be in flight, so their replies are awaited
// first. Usually they were refused too, and all are sent again in their order.
//
// A node may also refuse a request and then execute a later one, for example because it has just finished loading. The refused
// one must not be executed after that, so the client gets an error. The same is true if the later one is a write whose
// connection broke. There are three exceptions:
// - Both requests only read.
// - The later one has had no effect: it only reads, or has found no memory. Its reply is dropped, and both are sent again.
// - ASK for a command with one key. The node does not have this key, but it has executed the later one, which therefore
//   concerns other keys.
//
// A node closes a connection that exceeds one of its limits, and all requests on it are lost. So a large request, and a read that was
// lost in this way, go alone in their lane. The caller can then give them another connection without changing the order.
//
// A caller that can find out whether a lost write has run suspends its lane meanwhile, and then reports its reply or clears it.
//
// A command that may have stopped its node is not repeated: see `hazard.ts`.
//
// Inputs are methods and effects are calls, because objects for them would be allocated for each command.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import type { Arguments } from '@slotmesh/resp';
import { concatBytes } from '@slotmesh/resp/internal';
import { ReplyMerger } from '../commands/reply-merger.ts';
import type { Route } from '../commands/slot-finder.ts';
import type { SplitCommand } from '../commands/split-command.ts';
import { RouterError } from '../errors.ts';
import { hazardOf, mayHaveStoppedNode, mayHaveStoppedTwo } from '../redirections/hazard.ts';
import { beginsWith, type Refusal, readRedirection, refusalOf } from '../redirections/refusal.ts';
import { isRepeatable, type RetryPolicy, type RetryReason } from '../redirections/retry-policy.ts';
import type { ClusterNode } from '../slots/cluster-node.ts';
import { type ReadPolicy, readerOf } from '../slots/shard.ts';
import type { SlotTable } from '../slots/slot-table.ts';
import { Alarms } from './alarms.ts';
import { CommandMemory } from './command-memory.ts';
import type {
  Obstacle,
  RequestBatch,
  RoutedRequest,
  RouterEffects,
  RouterOptions,
} from './contract.ts';
import { type Lane, PendingRequest, type RoutedClient } from './lane.ts';

const MINUS = 0x2d;
/** A blocking command that is refused later than this has waited in the node, so its earlier attempts no longer count. */
const BLOCKED_MS_MIN = 250;
/**
 * A read fails when a node has closed a connection this often in a row on which it was the only request. A limit does that every time.
 * A node that crashes or loses its lead does it once, and then refuses the read or the connection.
 */
const BLAMES_MAX = 4;
/** The error for a write whose connection broke. */
export const LOST = 'ERR connection to the node lost, the command may have been executed';
const BLAMED = `${LOST}. It is not repeated, because it may have stopped the node`;
/** The cursor of one node means something else at another. */
const HAS_CURSOR: ReadonlySet<string | undefined> = new Set(['hscan', 'sscan', 'zscan']);
const encoder = new TextEncoder();

const RULES: OptionRules<RouterOptions> = {
  table: option.object,
  retries: option.object,
  reads: option.oneOf(['primary', 'preferReplica', 'roundRobin', 'nearest']),
  zone: option.text,
  aloneBytesMin: option.amount,
};

/** Sends the commands of many clients. See the README for the order that it keeps. */
export class RequestRouter {
  readonly #table: SlotTable;
  readonly #retries: RetryPolicy;
  readonly #reads: ReadPolicy;
  readonly #zone: string;
  readonly #aloneBytesMin: number;
  readonly #effects: RouterEffects;
  readonly #memory: CommandMemory = new CommandMemory();
  /** Lanes that wait before they send a request again. */
  readonly #alarms: Alarms<Lane> = new Alarms();

  constructor(options: RouterOptions, effects: RouterEffects) {
    const {
      table,
      retries,
      reads = 'primary',
      zone = '',
      aloneBytesMin = Number.POSITIVE_INFINITY,
    } = readOptions(RULES, options);
    this.#table = table;
    this.#retries = retries;
    this.#reads = reads;
    this.#zone = zone;
    this.#aloneBytesMin = aloneBytesMin;
    this.#effects = effects;
  }

  /**
   * Sends a command with keys in one slot, `route.slot`. The arguments may change after the call. With `needsPrimary` no replica
   * executes it, also if it only reads.
   * @throws RouterError `NOT_ONE_SLOT`
   */
  send(
    nowMs: number,
    client: RoutedClient,
    args: Arguments,
    route: Route,
    needsPrimary: boolean = false,
  ): void {
    if (route.slot < 0) throw notOneSlot(route);
    this.#memory.store(args);
    const { bytes, start, end } = this.#memory;
    const request = new PendingRequest(client.laneOf(route.slot), bytes);
    request.start = start;
    request.end = end;
    request.command = route.command;
    request.isRead = route.command !== null && isRepeatable(route.command);
    request.needsPrimary = needsPrimary || !isForReplicas(route.command);
    request.hasOneKey = route.keys.count === 1;
    request.sinceMs = nowMs;
    client.add(request);
    request.lane.add(request);
    this.#advance(nowMs, request.lane);
  }

  /** Sends several commands as one. If the node refuses them, all are sent again. */
  sendBatch(
    nowMs: number,
    client: RoutedClient,
    {
      slot,
      bytes,
      replyCount,
      isRead,
      hazard = 'none',
      needsPrimary = false,
      blocking,
      askNode,
      onReply,
    }: RequestBatch,
  ): void {
    const request = new PendingRequest(client.laneOf(slot), bytes);
    request.end = bytes.length;
    request.replyCount = replyCount;
    request.isRead = isRead;
    request.hazard = hazard;
    request.needsPrimary = needsPrimary;
    request.askNode = askNode ?? null;
    request.wait = blocking === undefined ? null : { blocking, sentMs: null };
    request.onReply = onReply ?? null;
    request.sinceMs = nowMs;
    if (onReply === undefined) client.add(request);
    request.lane.add(request);
    this.#advance(nowMs, request.lane);
  }

  /** Sends the parts of a command that was split by slot. The client gets one reply. */
  sendParts(nowMs: number, client: RoutedClient, split: SplitCommand): void {
    const place = client.reserve();
    const merger = new ReplyMerger(split);
    split.parts.forEach(({ slot, keyCount, start, end }, part) => {
      const request = new PendingRequest(client.laneOf(slot), split.bytes);
      request.start = start;
      request.end = end;
      request.command = split.command;
      request.isRead = isRepeatable(split.command);
      request.hasOneKey = keyCount === 1;
      request.sinceMs = nowMs;
      request.onReply = (bytes, from, to) => {
        if (merger.add(part, bytes, from, to)) place.answer(merger.merge());
      };
      request.lane.add(request);
      this.#advance(nowMs, request.lane);
    });
  }

  /** A node has replied to a request with `bytes[start, end)`. The bytes may change after the call. */
  replied(
    nowMs: number,
    request: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const refusal = bytes[start] === MINUS ? refusalOf(bytes, start, end) : null;
    const pending = request as PendingRequest;
    const isRepeated = overtakesAny(pending) && hasNotRun(pending, bytes, start, end);
    if (refusal === null && !isRepeated) {
      this.executed(nowMs, request, bytes, start, end);
      return;
    }
    pending.lane.inFlight--;
    pending.blameCount = 0;
    if (refusal !== null) this.#refused(nowMs, pending, refusal, bytes, start, end);
    this.#advance(nowMs, pending.lane);
  }

  /** Like {@link replied}, for an error such as NOREPLICAS: the node serves reads, but no writes for now. The write waits. */
  writeRefused(
    nowMs: number,
    request: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const pending = request as PendingRequest;
    const { lane } = pending;
    lane.inFlight--;
    // The reads of a pipeline succeed, which must not renew the patience of the writes between them.
    if (pending.wait === null) lane.stuckSinceMs ??= pending.sinceMs;
    this.#refused(nowMs, pending, 'clusterDown', bytes, start, end);
    this.#advance(nowMs, lane);
  }

  /**
   * Like {@link replied}, but the client gets the reply even if it looks like a refusal. Use it for a script that has run: its
   * errors can have any text.
   */
  executed(
    nowMs: number,
    request: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const pending = request as PendingRequest;
    if (this.#noteExecuted(pending)) this.#answer(pending, bytes, start, end);
    this.#advance(nowMs, pending.lane);
  }

  /** Like {@link executed}, for a long reply in parts that never change. */
  executedInParts(nowMs: number, request: RoutedRequest, parts: readonly Uint8Array[]): void {
    const pending = request as PendingRequest;
    if (pending.onReply !== null) {
      const bytes = concatBytes(parts);
      this.executed(nowMs, request, bytes, 0, bytes.length);
      return;
    }
    if (this.#noteExecuted(pending)) {
      pending.lane.remove(pending);
      pending.client.answerInParts(pending, parts);
    }
    this.#advance(nowMs, pending.lane);
  }

  /** Returns whether the reply counts. */
  #noteExecuted(request: PendingRequest): boolean {
    const { lane } = request;
    lane.inFlight--;
    if (request.isRead && overtakesAny(request)) return false;
    if (!request.isAsking) lane.isCareful = false;
    if (request === lane.first) lane.stuckSinceMs = null;
    this.#failOvertaken(lane, request);
    return true;
  }

  /**
   * Like {@link lost} for a request that was sent, if the node has closed the connection. A read is sent to that node again with
   * `isAlone`. Set `isToBlame` if the node had answered on the connection, and no other request was on it. If that keeps happening, the read fails.
   */
  dropped(
    nowMs: number,
    request: RoutedRequest,
    isToBlame: boolean,
    hasStalled: boolean = false,
  ): void {
    const pending = request as PendingRequest;
    const { lane } = pending;
    if (pending.droppedBy !== lane.node) pending.blameCount = 0;
    pending.droppedBy = lane.node;
    if (!isToBlame || ++pending.blameCount < BLAMES_MAX) {
      this.#lose(nowMs, pending, true, hasStalled);
      return;
    }
    lane.inFlight--;
    this.#fail(
      pending,
      `ERR the node of slot ${lane.slot} closes the connection at this command: check its client-output-buffer-limit, client-query-buffer-limit and maxmemory-clients`,
    );
    this.#advance(nowMs, lane);
  }

  /**
   * The connection of a request broke before the reply. `wasSent` is false if no byte of the request was written. Report all
   * requests of the connection, in the order in which they were sent.
   *
   * Set `hasStalled` if the node had fallen silent before. Any request that it had may be the cause, so a read can fail: see `Hazard`.
   */
  lost(nowMs: number, request: RoutedRequest, wasSent: boolean, hasStalled: boolean = false): void {
    const pending = request as PendingRequest;
    pending.blameCount = 0;
    this.#lose(nowMs, pending, wasSent, hasStalled);
  }

  /** The connection of a request broke, and its outcome is reported later. Its lane sends nothing until then. @internal */
  suspend(request: RoutedRequest): void {
    (request as PendingRequest).lane.isInterrupted = true;
  }

  /** The request has had no effect, so it may be repeated like a read. Call {@link lost} or {@link dropped} next. @internal */
  clear(request: RoutedRequest): void {
    const pending = request as PendingRequest;
    pending.isCleared = true;
    pending.clearedCount++;
  }

  /** The node has turned out to be alive, so its silence does not count against a read. @internal */
  excuse(request: RoutedRequest, node: ClusterNode): void {
    const pending = request as PendingRequest;
    if (!pending.isRead) return;
    pending.silentNodes = pending.silentNodes.filter((one) => !one.isSameAs(node));
    pending.isBound &&= mayHaveStoppedNode('slow', pending.silentNodes.length);
  }

  #lose(nowMs: number, pending: PendingRequest, wasSent: boolean, hasStalled: boolean): void {
    const { lane, isRead, command, isCleared } = pending;
    pending.isCleared = false;
    lane.inFlight--;
    this.#effects.refresh(lane.node ?? undefined);
    if (wasSent) forgetAttemptsIfBlocked(nowMs, pending);
    const hazard = command === null ? pending.hazard : hazardOf(command);
    if (wasSent && hasStalled) this.#noteSilence(pending, isCleared);
    const stallCount = pending.silentNodes.length;
    const isSuspect =
      isCleared || (pending.clearedCount > 0 && hazard !== 'crash')
        ? mayHaveStoppedTwo(hazard, stallCount, pending.clearedCount)
        : mayHaveStoppedNode(hazard, stallCount);
    // A second silent node of a durable shard may only have waited for its replicas. Repeating a read there endangers no successor.
    const mayStay = hazard === 'slow' && pending.clearedCount > 0;
    if (isSuspect && mayStay) pending.isBound = true;
    if (wasSent && !isRead && !isCleared) {
      this.#failOvertaken(lane, pending);
      this.#fail(pending, LOST);
    } else if (wasSent && isSuspect && !mayStay) {
      this.#fail(pending, BLAMED);
    } else if (!this.#postpone(nowMs, pending, 'noReply')) {
      const cause = causeOf(this.#effects.obstacle?.(lane.node));
      this.#fail(pending, `CLUSTERDOWN the node of slot ${lane.slot} cannot be reached${cause}`);
    }
    this.#advance(nowMs, lane);
  }

  /** A write is cleared only after its shard has answered. So a node that is still the primary then has survived that write. */
  #noteSilence(request: PendingRequest, isCleared: boolean): void {
    const { node } = request.lane;
    if (node === null || wasSilentWith(request, node)) return;
    const primary = this.#table.shardOf(request.slot)?.primary;
    if (isCleared && !request.isRead && primary?.isSameAs(node)) return;
    request.silentNodes = [...request.silentNodes, node];
  }

  /** The time of the last `wake` effect has come. */
  wake(nowMs: number): void {
    const lanes = this.#alarms.take(nowMs);
    if (this.#alarms.nextMs < Number.POSITIVE_INFINITY) this.#effects.wake(this.#alarms.nextMs);
    for (const lane of lanes) this.#advance(nowMs, lane);
  }

  /** The table no longer has this node as a primary. The requests that wait to try it again go to its successor now. */
  replaced(nowMs: number, node: ClusterNode): void {
    for (const lane of this.#alarms.takeEarly((one) => one.node === node)) {
      lane.retryMs = nowMs;
      // An early attempt is not counted. A table that alternates between two nodes would use up all attempts before their time.
      if (lane.first !== null) lane.first.attempts--;
      this.#advance(nowMs, lane);
    }
  }

  /** Sends what may be sent now. */
  #advance(nowMs: number, lane: Lane): void {
    if (lane.isInterrupted) {
      if (lane.inFlight > 0 || nowMs < lane.retryMs) return;
      lane.isInterrupted = false;
      lane.isOrderAtRisk = false;
      lane.isCareful = true;
      lane.next = lane.first;
      if (lane.client.hasLeft && lane.isDelayed) {
        while (lane.first !== null) this.#fail(lane.first, 'TRYAGAIN the client has left');
      }
    }
    while (lane.next !== null && !lane.isInterrupted && !(lane.isCareful && lane.inFlight > 0)) {
      const request = lane.next;
      const node = request.askNode ?? this.#nodeFor(request);
      const isAlone =
        request.end - request.start >= this.#aloneBytesMin || request.droppedBy === node;
      // Requests in flight on two connections could be executed in any order.
      if (node !== null && lane.inFlight > 0 && (isAlone || node !== lane.node)) return;
      lane.next = request.nextInLane;
      request.attempts++;
      if (node === null) {
        this.#effects.refresh();
        const obstacle = this.#effects.obstacle?.(null);
        if (obstacle?.isLasting || !this.#postpone(nowMs, request, 'clusterDown')) {
          const cause = causeOf(obstacle);
          this.#fail(request, `CLUSTERDOWN no node is known for slot ${lane.slot}${cause}`);
        }
      } else if (request.isBound && !wasSilentWith(request, node)) {
        this.#fail(request, BLAMED);
      } else if (request.wait !== null && !prepareBlocking(nowMs, request)) {
        this.#fail(
          request,
          `ERR the node of slot ${lane.slot} has changed while the command waited`,
        );
      } else {
        lane.node = node;
        lane.inFlight++;
        lane.isCareful ||= isAlone;
        request.isAlone = isAlone;
        request.isAsking = request.askNode !== null;
        request.askNode = null;
        this.#effects.send(request, node, request.isAsking);
      }
    }
    if (lane.first === null) lane.client.removeLane(lane);
  }

  /** The node for a request without ASK. Null if the slot has no known owner. */
  #nodeFor({ lane, slot, isRead, needsPrimary, command }: PendingRequest): ClusterNode | null {
    const shard = this.#table.shardOf(slot);
    if (shard === null) return null;
    if (this.#reads === 'primary' || !isRead || needsPrimary) return shard.primary;
    if (lane.client.needsPrimary || HAS_CURSOR.has(command?.fullName)) return shard.primary;
    // A read need not wait for requests that are in flight to another node of the shard.
    return lane.inFlight > 0 ? lane.node : readerOf(shard, this.#reads, this.#zone);
  }

  #refused(
    nowMs: number,
    request: PendingRequest,
    refusal: Refusal,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const { lane } = request;
    const { node } = lane;
    const redirection = readRedirection(bytes, start, end);
    const target = redirection && node && this.#table.follow(redirection, node);
    if (target !== null && refusal === 'ask') request.askNode = target;
    if (redirection !== null && node !== null && redirection.slot !== request.slot) {
      // A replica takes over all slots of its primary, so the requests behind this one must follow it.
      const isFailover =
        target !== null && this.#table.shardOf(lane.slot)?.replicas.includes(target);
      if (isFailover) this.#table.follow({ ...redirection, slot: lane.slot }, node);
      request.slot = redirection.slot;
    }
    if (refusal !== 'ask' && refusal !== 'tryAgain') this.#effects.refresh(node ?? undefined);
    forgetAttemptsIfBlocked(nowMs, request);
    if (this.#postpone(nowMs, request, refusal)) return;
    // Clients that know nothing of the cluster must not see MOVED or ASK.
    if (redirection === null) this.#answer(request, bytes, start, end);
    else this.#fail(request, `CLUSTERDOWN slot ${lane.slot} was redirected too often`);
    if (node !== null && target === node) this.#effects.misconnected?.(node);
  }

  /** Interrupts the lane until the request can be sent again. Returns false if it should not be. */
  #postpone(nowMs: number, request: PendingRequest, reason: RetryReason): boolean {
    const { lane, attempts, sinceMs } = request;
    // Requests that queue behind a refused one share its patience. Otherwise each would wait for the whole time.
    lane.stuckSinceMs ??= nowMs;
    const isRedirection = reason === 'moved' || reason === 'ask';
    // A redirection that ends an outage names the node that serves the slot now. It is followed however late it comes.
    const isRecovery = isRedirection && request.wasUnserved;
    request.wasUnserved = !isRedirection;
    const waitedMs = isRecovery ? 0 : nowMs - Math.max(sinceMs, lane.stuckSinceMs);
    const delayMs = this.#retries.delayMs(reason, attempts, waitedMs);
    if (delayMs === null) return false;
    request.needsPrimary = true;
    lane.isInterrupted = true;
    if (!isForOtherKeys(request)) lane.isOrderAtRisk = true;
    if (request !== lane.first) return true;
    lane.retryMs = nowMs + delayMs;
    lane.isDelayed = delayMs > 0;
    const { nextMs } = this.#alarms;
    if (delayMs > 0) this.#alarms.add(lane.retryMs, lane);
    if (this.#alarms.nextMs < nextMs) this.#effects.wake(this.#alarms.nextMs);
    return true;
  }

  /** Answers requests that were refused, and must not be executed after `executed`. */
  #failOvertaken(lane: Lane, executed: PendingRequest): void {
    if (!lane.isOrderAtRisk) return;
    for (let one = lane.first; one !== executed && one !== null; one = one.nextInLane) {
      if (mustPrecede(one, executed)) {
        this.#fail(
          one,
          `TRYAGAIN slot ${lane.slot} refused this command, and a later one was executed first`,
        );
      }
    }
  }

  #fail(request: PendingRequest, text: string): void {
    const reply = encoder.encode(`-${text}\r\n`);
    this.#answer(request, reply, 0, reply.length);
  }

  #answer(request: PendingRequest, bytes: Uint8Array, start: number, end: number): void {
    request.lane.remove(request);
    if (request.onReply === null) request.answer(bytes, start, end);
    else request.onReply(bytes, start, end);
  }
}

function wasSilentWith({ silentNodes }: PendingRequest, node: ClusterNode): boolean {
  return silentNodes.some((one) => one.isSameAs(node));
}

/** Whether a refused request may not be executed after a later one. */
function mustPrecede(refused: PendingRequest, later: PendingRequest): boolean {
  return !isForOtherKeys(refused) && !(refused.isRead && later.isRead);
}

/** Whether the node has refused a request that must precede this one. */
function overtakesAny(request: PendingRequest): boolean {
  const { lane } = request;
  if (!lane.isOrderAtRisk) return false;
  for (let one = lane.first; one !== request && one !== null; one = one.nextInLane) {
    if (mustPrecede(one, request)) return true;
  }
  return false;
}

/** Whether an error that is no refusal shows that the request has had no effect. A script can return any error after it has written. */
function hasNotRun(
  { command, replyCount }: PendingRequest,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  if (replyCount > 1) return beginsWith(bytes, start, end, '-EXECABORT ');
  const isPlain = command !== null && (command.flags & CommandFlag.script) === 0;
  return isPlain && beginsWith(bytes, start, end, '-OOM ');
}

/** Gives a blocking request the bytes of its next attempt. Returns false if it cannot be repeated. */
function prepareBlocking(nowMs: number, request: PendingRequest): boolean {
  const { wait } = request;
  if (wait === null) return true;
  const bytes = wait.sentMs === null ? request.bytes : wait.blocking.encodeAgain(nowMs);
  if (bytes === null) return false;
  request.bytes = bytes;
  request.end = bytes.length;
  wait.sentMs = nowMs;
  return true;
}

/** A worker may wait for days, through any number of migrations and failovers. */
function forgetAttemptsIfBlocked(nowMs: number, request: PendingRequest): void {
  if (nowMs - (request.wait?.sentMs ?? nowMs) < BLOCKED_MS_MIN) return;
  request.attempts = 1;
  request.lane.stuckSinceMs = null;
}

/** Whether a refused request concerns other keys than everything that the same node executes now: see the head of this file. */
function isForOtherKeys({ askNode, hasOneKey }: PendingRequest): boolean {
  return askNode !== null && hasOneKey;
}

/** Other commands can be repeated as well, but tell something about the node itself. */
function isForReplicas(command: Command | null): boolean {
  return command !== null && (command.flags & CommandFlag.readonly) !== 0;
}

function causeOf(obstacle: Obstacle | null | undefined): string {
  return obstacle ? `: ${obstacle.cause}` : '';
}

function notOneSlot({ command, slot }: Route): RouterError {
  const name = command?.fullName ?? 'an unknown command';
  return new RouterError('NOT_ONE_SLOT', `${name} does not belong to one slot (${slot})`);
}
