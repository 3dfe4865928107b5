// Executes a transaction with keys in several slots as a sequence of transactions with one slot each.
//
// 1. Rehearsal. Each node queues its commands and discards them. So a shard that is down, out of memory, or closed to the user fails
//    the whole transaction before anything is written, and a failover is awaited without a lock.
// 2. The slots are locked against the other clients of this process (`slot-locks.ts`). With WATCH they are also locked against
//    such transactions of other processes (`cluster-lock.ts`).
// 3. The watched keys are checked. The first watched slot that the transaction writes is checked together with its commands, which
//    therefore run first: compare-and-set on that slot holds against every writer.
// 4. The other commands run in their order, each part after the reply to the one before. Job queues depend on that: they write a job,
//    and then push its id. Neighbours in one slot form one part.
//
// A part that fails stops the sequence. Nothing is undone, and the reply says for each command what has become of it.

import { encodeCommand } from '@slotmesh/resp';
import { refusalOf } from '@slotmesh/router';
import { concatBytes, startsWith, utf8Text } from '../bytes.ts';
import type { SessionHost } from '../clients/session-host.ts';
import {
  EXEC,
  hasRun,
  MULTI,
  type Sender,
  SlotTransaction,
  type Step,
} from '../clients/slot-transaction.ts';
import type { Transaction } from '../clients/transaction.ts';
import type { Watch } from '../clients/watch.ts';
import { arrayOf, elementsOf, errorOf, errorReply, nullArray } from '../commands/merge-replies.ts';
import { callBatch } from '../nodes/call-slot.ts';
import { all, startTask, type Task } from '../task.ts';
import { ClusterLock } from './cluster-lock.ts';
import type { Ticket } from './slot-locks.ts';

const ABORTED = 'EXECABORT Transaction discarded because of: ';
/** The empty transaction ends the first one if the node refuses DISCARD. Other clients share the connection. */
const END_OF_REHEARSAL: readonly Uint8Array[] = [encodeCommand(['DISCARD']), MULTI, EXEC];
const SKIPPED: Uint8Array = errorReply(
  'ERR not executed: the transaction was split by slot, and an earlier part has failed',
);

/** Steps that one node executes atomically. */
interface Part {
  slot: number;
  readonly steps: Step[];
}

export class SplitTransaction {
  readonly #proxy: SessionHost;
  readonly #sender: Sender;
  readonly #transaction: Transaction;
  readonly #watches: readonly Watch[];
  /** The watch under which the first part runs. */
  readonly #lead: Watch | null;
  readonly #parts: readonly Part[];

  /** Takes over the watches. */
  constructor(proxy: SessionHost, sender: Sender, transaction: Transaction, watches: Watch[]) {
    this.#proxy = proxy;
    this.#sender = sender;
    this.#transaction = transaction;
    this.#watches = watches;
    this.#lead = leadOf(transaction, watches);
    this.#parts = partsOf(transaction.steps, this.#lead);
  }

  /** Returns the client's reply to EXEC. */
  *run(): Task<Uint8Array> {
    try {
      const refusal = this.#parts.length > 1 ? yield* this.#rehearse() : null;
      return refusal ?? (yield* this.#runLocked());
    } finally {
      for (const watch of this.#watches) watch.release();
    }
  }

  *#runLocked(): Task<Uint8Array> {
    const proxy = this.#proxy;
    const slots = new Set([...this.#watches, ...this.#parts].map(({ slot }) => slot));
    const ticket = proxy.locks.enqueue(slots);
    if (this.#watches.length === 0 || slots.size === 1) {
      const reply = yield* this.#runParts(ticket);
      ticket.releaseAll();
      return reply;
    }
    // A holder of the cluster's lock must not wait in this process, or two processes could wait for each other.
    yield* ticket.untilFirst(slots);
    const lock = new ClusterLock(proxy.cluster, proxy.random, slots);
    const reply = (yield* lock.acquire())
      ? ((yield* this.#checkWatches()) ?? (yield* this.#runParts(null)))
      : nullArray(this.#sender.access.protocol);
    startTask(proxy.turn, lock.release(), () => ticket.releaseAll());
    return reply;
  }

  /** Returns the error if a node would refuse its commands, or null. */
  *#rehearse(): Task<Uint8Array | null> {
    const { access } = this.#sender;
    // If the node refused MULTI, it would execute the commands.
    let error = access.mayRehearse ? null : errorOf([yield* this.#queue(this.#parts[0].slot, [])]);
    if (error === null) {
      access.mayRehearse = true;
      error = errorOf(yield* all(this.#parts.map(({ slot, steps }) => this.#queue(slot, steps))));
    }
    return error === null || isRefusal(error) ? error : errorReply(ABORTED + textOf(error));
  }

  #queue(slot: number, steps: readonly Step[]): Task<Uint8Array> {
    const commands = [MULTI, ...steps.map(({ bytes }) => bytes), ...END_OF_REHEARSAL];
    const bytes = concatBytes(commands);
    const batch = { slot, bytes, replyCount: commands.length, isRead: true, needsPrimary: true };
    return callBatch(this.#proxy.cluster, batch, this.#sender.caller);
  }

  /** Returns the reply to EXEC if a key has changed or the check has failed, or null. */
  *#checkWatches(): Task<Uint8Array | null> {
    const others = this.#watches.filter((watch) => watch !== this.#lead);
    const checks = others.map((watch) => {
      const check = new SlotTransaction(
        this.#proxy.cluster,
        watch.slot,
        [],
        [...watch.keys.values()],
      );
      return check.run(this.#sender, watch);
    });
    return (yield* all(checks)).find((reply) => !hasRun(reply)) ?? null;
  }

  /** Takes and releases the slots of `ticket` part by part. Null if the caller holds them all. */
  *#runParts(ticket: Ticket | null): Task<Uint8Array> {
    const transaction = this.#transaction;
    const lastParts = new Map(this.#parts.map((part) => [part.slot, part]));
    const replies = new Map<Step, Uint8Array>();
    // After its first part a transaction has to finish, also if its client leaves.
    const { access, caller, homeSlot } = this.#sender;
    const lasting = { access, caller: caller.detached(), homeSlot };
    for (const [i, part] of this.#parts.entries()) {
      const { slot, steps } = part;
      const watch = i === 0 ? this.#lead : null;
      const unnamed = watch === null ? [] : transaction.unnamedKeysOf(watch);
      if (ticket !== null) yield* ticket.untilFirst([slot]);
      const running = new SlotTransaction(this.#proxy.cluster, slot, steps, unnamed);
      const reply = yield* running.run(i === 0 ? this.#sender : lasting, watch);
      if (lastParts.get(slot) === part) ticket?.release(slot);
      if (!hasRun(reply)) {
        // If nothing can have run, the client gets the reply of a transaction that was not split.
        if (i === 0 && (this.#parts.length === 1 || !mayHaveRun(reply))) return reply;
        for (const step of steps) replies.set(step, failureOf(reply));
        break;
      }
      for (const [k, element] of elementsOf(reply).entries()) replies.set(steps[k], element);
    }
    return arrayOf(
      transaction.merge(transaction.steps.map((step) => replies.get(step) ?? SKIPPED)),
    );
  }
}

/** The first watched slot with a write. Without one, a watch that can run with the first commands, or null. */
function leadOf({ steps }: Transaction, watches: readonly Watch[]): Watch | null {
  const bySlot = new Map(watches.map((watch) => [watch.slot, watch]));
  const first =
    steps.find(({ slot, isRead }) => !isRead && bySlot.has(slot)) ??
    steps.find(({ slot }) => slot >= 0);
  return first === undefined ? watches[0] : (bySlot.get(first.slot) ?? null);
}

/** A step without keys joins the part that precedes it, or else the one that follows. */
function partsOf(steps: readonly Step[], lead: Watch | null): Part[] {
  const parts: Part[] = [{ slot: lead?.slot ?? -1, steps: [] }];
  for (const step of steps) {
    let part = step.slot === lead?.slot ? parts[0] : parts[parts.length - 1];
    if (part.slot < 0) part.slot = step.slot;
    if (step.slot >= 0 && step.slot !== part.slot) {
      part = { slot: step.slot, steps: [] };
      parts.push(part);
    }
    part.steps.push(step);
  }
  return parts;
}

/** For a reply to EXEC without the replies of commands. */
function mayHaveRun(reply: Uint8Array): boolean {
  return errorOf([reply]) !== null && !isRefusal(reply) && !startsWith(reply, '-EXECABORT ');
}

/**
 * The reply for the commands of a part that has failed. It begins with ERR, because clients repeat the whole transaction after errors
 * such as LOADING.
 */
function failureOf(error: Uint8Array): Uint8Array {
  const outcome = mayHaveRun(error) ? 'may have been executed' : 'not executed';
  const cause = textOf(error).replace(ABORTED, '');
  return errorReply(
    `ERR ${outcome}: the transaction was split by slot, and this part has failed: ${cause}`,
  );
}

function isRefusal(error: Uint8Array): boolean {
  return refusalOf(error, 0, error.length) !== null;
}

function textOf(error: Uint8Array): string {
  return utf8Text(error.subarray(1, -2));
}
