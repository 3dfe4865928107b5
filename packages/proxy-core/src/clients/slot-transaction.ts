// Commands that one node executes between MULTI and EXEC: a whole transaction, or a part of one that was split. The proxy may add
// commands of its own, whose replies the client does not get.

import { encodeCommand } from '@slotmesh/resp';
import type { RequestBatch } from '@slotmesh/router';
import { concatBytes } from '../bytes.ts';
import { arrayOf, elementsOf, errorReply } from '../commands/merge-replies.ts';
import { COUNT_COMMANDS, problemOfCounts } from '../commands/whole-keyspace.ts';
import { callBatch, callSlot } from '../nodes/call-slot.ts';
import type { SharedCaller } from '../nodes/caller.ts';
import type { Cluster } from '../nodes/cluster.ts';
import type { NodeAccess } from '../nodes/node-access.ts';
import { all, type Task } from '../task.ts';
import type { Watch } from './watch.ts';

export const MULTI: Uint8Array = encodeCommand(['MULTI']);
export const EXEC: Uint8Array = encodeCommand(['EXEC']);
const STAR = 0x2a;
const MINUS = 0x2d;

/** An encoded command with keys in one slot, or without keys. */
export interface Step {
  readonly bytes: Uint8Array;
  /** -1 without keys. */
  readonly slot: number;
  readonly isRead: boolean;
  readonly isKeylessScript: boolean;
  /** The channel of PUBLISH. */
  readonly channel: Uint8Array | null;
}

/** Whose connections and rights a transaction uses. */
export interface Sender {
  readonly access: NodeAccess;
  readonly caller: SharedCaller;
  /** A transaction without keys goes to the node of this slot. */
  readonly homeSlot: number;
}

/** Whether a reply to EXEC has the replies of commands: it is neither an error nor null. */
export function hasRun(reply: Uint8Array): boolean {
  return reply[0] === STAR && reply[1] !== MINUS;
}

export class SlotTransaction {
  readonly #cluster: Cluster;
  readonly #slot: number;
  readonly #steps: readonly Step[];
  readonly #unnamedKeys: readonly Uint8Array[];
  readonly #hasKeylessScript: boolean;
  readonly #publishes: boolean;
  /** Whether scripts without keys are checked: see `whole-keyspace.ts`. */
  countsCommands = false;

  /** `slot` is -1 without keys. `unnamedKeys` are watched, and named by no step. */
  constructor(
    cluster: Cluster,
    slot: number,
    steps: readonly Step[],
    unnamedKeys: readonly Uint8Array[] = [],
  ) {
    this.#cluster = cluster;
    this.#slot = slot;
    this.#steps = steps;
    this.#unnamedKeys = unnamedKeys;
    this.#hasKeylessScript = steps.some(({ isKeylessScript }) => isKeylessScript);
    this.#publishes = steps.some(({ channel }) => channel !== null);
  }

  /** Whether a script without keys could miss the keys of other nodes. */
  get needsCounts(): boolean {
    return this.#hasKeylessScript && this.#cluster.isSharded;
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
    const batch = { ...this.toBatch(sender), needsPrimary: true };
    return yield* this.review(watch?.exec(batch) ?? callBatch(this.#cluster, batch, sender.caller));
  }

  /** Decides whether its scripts are checked. */
  *prepare(sender: Sender): Task<void> {
    const { access, caller } = sender;
    if (!this.needsCounts) return;
    if (!access.mayCountCommands) {
      const bytes = concatBytes([MULTI, COUNT_COMMANDS, EXEC]);
      const slot = this.#cluster.primaries.hubSlot();
      const probe = { slot, bytes, replyCount: 3, isRead: true, needsPrimary: true };
      access.mayCountCommands = hasRun(yield* callBatch(this.#cluster, probe, caller));
    }
    this.countsCommands = access.mayCountCommands;
  }

  /** Everything from MULTI to EXEC. */
  toBatch({ homeSlot }: Sender): RequestBatch {
    const steps = this.#steps;
    const needsHub = this.#publishes || this.#hasKeylessScript;
    const anySlot = needsHub ? this.#cluster.primaries.hubSlot() : homeSlot;
    const commands = [MULTI];
    for (const step of steps) {
      if (this.#isCounted(step)) commands.push(COUNT_COMMANDS, step.bytes, COUNT_COMMANDS);
      else commands.push(step.bytes);
    }
    // A node does not notice changes of a watched key that is on another node by now. It refuses a command with that key.
    if (this.#unnamedKeys.length > 0)
      commands.push(encodeCommand(['EXISTS', ...this.#unnamedKeys]));
    commands.push(EXEC);
    return {
      slot: this.#slot < 0 ? anySlot : this.#slot,
      bytes: concatBytes(commands),
      replyCount: commands.length,
      isRead: steps.every(({ isRead }) => isRead),
    };
  }

  /** Runs `sending`, and makes the client's reply of the reply to EXEC. */
  *review(sending: Task<Uint8Array>): Task<Uint8Array> {
    const cluster = this.#cluster;
    const channels = this.#steps.flatMap(({ channel }, at) => (channel ? [{ channel, at }] : []));
    const tasks = [sending];
    // The hub counts only the subscribers of channels, not those of patterns.
    if (this.publishesAwayFromHub) {
      const question = encodeCommand(['PUBSUB', 'NUMSUB', ...channels.map((one) => one.channel)]);
      tasks.push(callSlot(cluster, cluster.primaries.hubSlot(), question));
    }
    const [reply, subscribers] = yield* all(tasks);
    if (!hasRun(reply)) return reply;
    const replies = this.repliesIn(reply);
    const counts = subscribers?.[0] === STAR ? elementsOf(subscribers) : [];
    for (const [i, { at }] of channels.entries()) {
      if (replies[at][0] !== MINUS) replies[at] = counts[2 * i + 1] ?? replies[at];
    }
    return arrayOf(replies);
  }

  /** The replies to the steps in the array that EXEC has returned. */
  repliesIn(array: Uint8Array): Uint8Array[] {
    const elements = elementsOf(array);
    let at = 0;
    return this.#steps.map((step) => {
      if (!this.#isCounted(step)) return elements[at++];
      const [before, reply, after] = elements.slice(at, at + 3);
      at += 3;
      const problem = problemOfCounts(before, after);
      return problem === null ? reply : errorReply(problem);
    });
  }

  #isCounted(step: Step): boolean {
    return this.countsCommands && step.isKeylessScript;
  }
}
