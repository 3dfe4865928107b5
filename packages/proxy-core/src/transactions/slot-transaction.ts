// Commands that one node executes between MULTI and EXEC: a whole transaction, or a part of one that was split. The proxy may add
// commands of its own, whose replies the client does not get.

import { encodeCommand } from '@slotmesh/resp';
import type { RequestBatch } from '@slotmesh/router';
import { lacksDisk, lacksReplicas } from '../nodes/batch-replies.ts';
import { callBatch, callSlot } from '../nodes/call-slot.ts';
import type { SharedCaller } from '../nodes/caller.ts';
import type { Cluster } from '../nodes/cluster.ts';
import type { NodeAccess } from '../nodes/node-access.ts';
import { arrayOf, eachElement, errorReply, nextOf } from '../protocol/merge-replies.ts';
import { COUNT_COMMANDS, problemOfCounts } from '../protocol/whole-keyspace.ts';
import { ByteBuffer, encodeTexts } from '../runtime/byte-buffer.ts';
import { concatBytes, latin1Bytes } from '../runtime/bytes.ts';
import { all, type Task } from '../runtime/task.ts';
import type { Mode } from '../single-shard/mode.ts';
import { StepFlag, type Steps } from './steps.ts';
import { noteDeniedExists, type Watch } from './watch.ts';

export const MULTI: Uint8Array = encodeCommand(['MULTI']);
export const EXEC: Uint8Array = encodeCommand(['EXEC']);
const DISCARD: Uint8Array = encodeCommand(['DISCARD']);
const NUMSUB: readonly Uint8Array[] = ['PUBSUB', 'NUMSUB'].map(latin1Bytes);
const STAR = 0x2a;
const MINUS = 0x2d;

/** Whose connections and rights a transaction uses. */
export interface Sender {
  readonly access: NodeAccess;
  readonly caller: SharedCaller;
  /** A transaction without keys goes to the node of this slot. */
  readonly homeSlot: number;
  readonly mode: Mode;
}

/** Whether a reply to EXEC has the replies of commands: it is neither an error nor null. */
export function hasRun(reply: Uint8Array): boolean {
  return reply[0] === STAR && reply[1] !== MINUS;
}

export class SlotTransaction {
  readonly #cluster: Cluster;
  readonly #slot: number;
  readonly #steps: Steps;
  #unnamedKeys: readonly string[];
  readonly #hasKeylessScript: boolean;
  readonly #publishes: boolean;
  /** Whether scripts without keys are checked: see `whole-keyspace.ts`. */
  countsCommands = false;

  /** `slot` is -1 without keys. `unnamedKeys` are watched, and named by no step. */
  constructor(cluster: Cluster, slot: number, steps: Steps, unnamedKeys: readonly string[] = []) {
    this.#cluster = cluster;
    this.#slot = slot;
    this.#steps = steps;
    this.#unnamedKeys = unnamedKeys;
    this.#hasKeylessScript = steps.anyHas(StepFlag.keylessScript);
    this.#publishes = steps.anyHas(StepFlag.publish);
  }

  /** Whether a script without keys could miss the keys of other nodes. */
  needsCounts({ mode }: Sender): boolean {
    return this.#hasKeylessScript && !mode.isSingleShard && this.#cluster.isSharded;
  }

  /** Whether it has a PUBLISH, and its node has no subscribers to count. */
  get publishesAwayFromHub(): boolean {
    if (this.#slot < 0 || !this.#publishes) return false;
    const { table, primaries } = this.#cluster;
    return table.shardOf(this.#slot)?.primary !== primaries.hub;
  }

  /** Executes it, under the watch if there is one. Returns the client's reply to EXEC. */
  *run(sender: Sender, watch: Watch | null): Task<Uint8Array> {
    yield* this.prepare(sender);
    if (
      watch !== null &&
      this.#unnamedKeys.length > 0 &&
      !(yield* watch.mayRunExists(sender.access))
    ) {
      // A second WATCH also shows whether the keys are still on the node, although a moment before EXEC.
      const error = yield* watch.add(this.#unnamedKeys);
      this.#unnamedKeys = [];
      if (error !== null) {
        watch.release();
        return watch.changedReply;
      }
    }
    const batch = { ...this.toBatch(sender), needsPrimary: true };
    return yield* this.review(
      watch === null
        ? callBatch(this.#cluster, batch, sender.caller)
        : this.#runWatched(sender, watch, batch),
    );
  }

  /**
   * A refusal ends the watch, so the transaction cannot wait for writes to resume. A copy that ends with DISCARD waits in its place.
   * The client then starts again, as after a changed key.
   */
  *#runWatched({ access, caller }: Sender, watch: Watch, batch: RequestBatch): Task<Uint8Array> {
    const reply = yield* watch.exec(batch, caller);
    // The user has just lost the right. The client starts again, and its next transaction does without EXISTS.
    if (this.#unnamedKeys.length > 0 && noteDeniedExists(access, reply)) return watch.changedReply;
    if (!lacksReplicas(reply, 0, true) && !lacksDisk(reply, 0, true)) return reply;
    const bytes = concatBytes([batch.bytes.subarray(0, -EXEC.length), DISCARD]);
    const last = yield* callBatch(this.#cluster, { ...batch, bytes }, caller);
    return last[0] === MINUS ? reply : watch.changedReply;
  }

  /** Decides whether its scripts are checked. */
  *prepare(sender: Sender): Task<void> {
    const { access, caller } = sender;
    if (!this.needsCounts(sender)) return;
    if (!access.mayCountCommands) {
      const bytes = concatBytes([MULTI, COUNT_COMMANDS, EXEC]);
      const slot = this.#cluster.primaries.hubSlot();
      const probe = { slot, bytes, replyCount: 3, isRead: true, needsPrimary: true };
      access.mayCountCommands = hasRun(yield* callBatch(this.#cluster, probe, caller));
    }
    this.countsCommands = access.mayCountCommands;
  }

  /** Everything from MULTI to EXEC. */
  toBatch({ homeSlot, mode }: Sender): RequestBatch {
    const steps = this.#steps;
    const needsHub = !mode.isSingleShard && (this.#publishes || this.#hasKeylessScript);
    const anySlot = needsHub ? this.#cluster.primaries.hubSlot() : homeSlot;
    const pieces = [MULTI, this.countsCommands ? this.#withCounts() : steps.bytes];
    let replyCount = steps.count + 2;
    if (this.countsCommands) {
      for (let i = 0; i < steps.count; i++) if (this.#isCounted(i)) replyCount += 2;
    }
    // A node does not notice changes of a watched key that is on another node by now. It refuses a command with that key.
    if (this.#unnamedKeys.length > 0) {
      pieces.push(encodeTexts('EXISTS', this.#unnamedKeys));
      replyCount++;
    }
    pieces.push(EXEC);
    return {
      slot: this.#slot < 0 ? anySlot : this.#slot,
      bytes: concatBytes(pieces),
      replyCount,
      isRead: steps.allHave(StepFlag.read),
      needsPrimary: steps.anyHas(StepFlag.forPrimary),
      hazard: steps.hazard,
    };
  }

  #withCounts(): Uint8Array {
    const commands = new ByteBuffer();
    for (let i = 0; i < this.#steps.count; i++) {
      if (this.#isCounted(i)) commands.add(COUNT_COMMANDS);
      commands.add(this.#steps.bytesOf(i));
      if (this.#isCounted(i)) commands.add(COUNT_COMMANDS);
    }
    return commands.view();
  }

  /** Runs `sending`, and makes the client's reply of the reply to EXEC. */
  *review(sending: Task<Uint8Array>): Task<Uint8Array> {
    const cluster = this.#cluster;
    const tasks = [sending];
    // The hub counts only the subscribers of channels, not those of patterns.
    if (this.publishesAwayFromHub) {
      tasks.push(callSlot(cluster, cluster.primaries.hubSlot(), this.#encodeNumSub()));
    }
    const [reply, subscribers] = yield* all(tasks);
    const hasCounts = subscribers?.[0] === STAR;
    const isAsSent = !hasCounts && !this.countsCommands && this.#unnamedKeys.length === 0;
    if (isAsSent || !hasRun(reply)) return reply;
    const replies = this.repliesIn(reply);
    return arrayOf(hasCounts ? this.#withSubscribers(replies, subscribers) : replies);
  }

  #encodeNumSub(): Uint8Array {
    const command = new ByteBuffer();
    let count = 0;
    for (const words of [NUMSUB, this.#steps.channels()]) {
      for (const word of words) {
        command.addString(word);
        count++;
      }
    }
    return concatBytes([latin1Bytes(`*${count}\r\n`), command.view()]);
  }

  /** Replaces the replies to PUBLISH by the numbers in the reply to PUBSUB NUMSUB. */
  *#withSubscribers(replies: Iterable<Uint8Array>, subscribers: Uint8Array): Generator<Uint8Array> {
    const namesAndCounts = eachElement(subscribers);
    let i = 0;
    for (const reply of replies) {
      if (!this.#steps.has(i++, StepFlag.publish)) {
        yield reply;
        continue;
      }
      namesAndCounts.next();
      const count = namesAndCounts.next().value;
      yield reply[0] === MINUS ? reply : (count ?? reply);
    }
  }

  /** The replies to the steps in the array that EXEC has returned. */
  *repliesIn(array: Uint8Array): Generator<Uint8Array> {
    const elements = eachElement(array);
    for (let i = 0; i < this.#steps.count; i++) {
      if (!this.#isCounted(i)) {
        yield nextOf(elements);
        continue;
      }
      const [before, reply, after] = [nextOf(elements), nextOf(elements), nextOf(elements)];
      const problem = problemOfCounts(before, after);
      yield problem === null ? reply : errorReply(problem);
    }
  }

  #isCounted(i: number): boolean {
    return this.countsCommands && this.#steps.has(i, StepFlag.keylessScript);
  }
}
