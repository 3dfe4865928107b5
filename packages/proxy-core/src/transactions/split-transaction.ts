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
// A part that fails stops the sequence. Nothing is undone, and the reply says for each command what has become of it. If a node
// refuses a command for its slot, the reply is one error (`slot-refusal.ts`).

import type { Random } from '@slotmesh/machine';
import { encodeCommand } from '@slotmesh/resp';
import { refusalOf } from '@slotmesh/router';
import { ClusterLock } from '../cross-slot/cluster-lock.ts';
import type { SlotLocks, Ticket } from '../cross-slot/slot-locks.ts';
import { callBatch } from '../nodes/call-slot.ts';
import type { Cluster } from '../nodes/cluster.ts';
import { arrayOf, eachElement, errorOf, errorReply, nullArray } from '../protocol/merge-replies.ts';
import { ByteBuffer } from '../runtime/byte-buffer.ts';
import { concatBytes, startsWith, utf8Text } from '../runtime/bytes.ts';
import { all, startTask, type Task } from '../runtime/task.ts';
import type { Turn } from '../runtime/turn.ts';
import { SlotRefusal } from './slot-refusal.ts';
import { EXEC, hasRun, MULTI, type Sender, SlotTransaction } from './slot-transaction.ts';
import { StepFlag, Steps } from './steps.ts';
import type { Transaction } from './transaction.ts';
import { TransactionParts } from './transaction-parts.ts';
import type { Watch } from './watch.ts';

const LF = 0x0a;
const ABORTED = 'EXECABORT Transaction discarded because of: ';
/** The empty transaction ends the first one if the node refuses DISCARD. Other clients share the connection. */
const END_OF_REHEARSAL: readonly Uint8Array[] = [encodeCommand(['DISCARD']), MULTI, EXEC];
const DISCARD_DENIED = /NOPERM .*'discard'/;
const SKIPPED: Uint8Array = errorReply(
  'ERR not executed: the transaction was split by slot, and an earlier part has failed',
);
/** This many parts are rehearsed at a time. */
const REHEARSED_PARTS_MAX = 256;

/** What a split transaction needs of the proxy. */
interface TransactionHost {
  readonly cluster: Cluster;
  readonly locks: SlotLocks;
  readonly random: Random;
  readonly turn: Turn;
}

export class SplitTransaction {
  readonly #proxy: TransactionHost;
  readonly #sender: Sender;
  readonly #transaction: Transaction;
  readonly #watches: readonly Watch[];
  /** The watch under which the first part runs. */
  readonly #lead: Watch | null;
  readonly #parts: TransactionParts;

  /** Takes over the watches. */
  constructor(proxy: TransactionHost, sender: Sender, transaction: Transaction, watches: Watch[]) {
    this.#proxy = proxy;
    this.#sender = sender;
    this.#transaction = transaction;
    this.#watches = watches;
    this.#lead = leadOf(transaction, watches);
    this.#parts = new TransactionParts(transaction.steps, this.#lead?.slot ?? null);
  }

  /** Returns the client's reply to EXEC. */
  *run(): Task<Uint8Array> {
    try {
      const refusal = this.#parts.isSingle ? null : yield* this.#rehearse();
      return refusal ?? (yield* this.#runLocked());
    } finally {
      for (const watch of this.#watches) watch.release();
    }
  }

  *#runLocked(): Task<Uint8Array> {
    const proxy = this.#proxy;
    const slots = new Set([...this.#watches.map(({ slot }) => slot), ...this.#parts.slots]);
    const ticket = proxy.locks.enqueue(slots);
    if (this.#watches.length === 0 || slots.size === 1) {
      const reply = yield* this.#runParts(ticket);
      ticket.releaseAll();
      return reply;
    }
    // A holder of the cluster's lock must not wait in this process, or two processes could wait for each other.
    yield* ticket.untilFirst(slots);
    const lock = new ClusterLock(proxy.cluster, proxy.random, slots);
    const onlyReads = this.#transaction.steps.allHave(StepFlag.read);
    const reply = (yield* onlyReads ? lock.untilFree() : lock.acquire())
      ? ((yield* this.#checkWatches()) ?? (yield* this.#runParts(null)))
      : nullArray(this.#sender.access.protocol);
    startTask(proxy.turn, lock.release(), () => ticket.releaseAll());
    return reply;
  }

  /** Returns the error if a node would refuse its commands, or null. */
  *#rehearse(): Task<Uint8Array | null> {
    const { access } = this.#sender;
    // If the node refused MULTI, it would execute the commands.
    let error = access.mayRehearse
      ? null
      : errorOf([yield* this.#queue(this.#parts.slots[0], new Steps())]);
    if (error === null) {
      access.mayRehearse = true;
      error = yield* this.#queueAll();
    }
    return error === null || isRefusal(error) ? error : errorReply(ABORTED + textOf(error));
  }

  /** Returns the first error, or null. */
  *#queueAll(): Task<Uint8Array | null> {
    const tasks: Task<Uint8Array>[] = [];
    for (const { slot, steps } of this.#parts) {
      if (tasks.push(this.#queue(slot, steps)) < REHEARSED_PARTS_MAX) continue;
      const error = errorOf(yield* all(tasks.splice(0)));
      if (error !== null) return error;
    }
    return tasks.length === 0 ? null : errorOf(yield* all(tasks));
  }

  *#queue(slot: number, steps: Steps): Task<Uint8Array> {
    const bytes = concatBytes([MULTI, steps.bytes, ...END_OF_REHEARSAL]);
    const replyCount = 1 + steps.count + END_OF_REHEARSAL.length;
    const batch = { slot, bytes, replyCount, isRead: true, needsPrimary: true };
    const reply = yield* callBatch(this.#proxy.cluster, batch, this.#sender.caller);
    // The reply is the first error, so the client's own commands were accepted.
    return DISCARD_DENIED.test(textOf(reply)) ? arrayOf([]) : reply;
  }

  /** Returns the reply to EXEC if a key has changed or the check has failed, or null. */
  *#checkWatches(): Task<Uint8Array | null> {
    const others = this.#watches.filter((watch) => watch !== this.#lead);
    const checks = others.map((watch) => {
      const check = new SlotTransaction(this.#proxy.cluster, watch.slot, new Steps(), watch.keys);
      return check.run(this.#sender, watch);
    });
    return (yield* all(checks)).find((reply) => !hasRun(reply)) ?? null;
  }

  /** Takes and releases the slots of `ticket` part by part. Null if the caller holds them all. */
  *#runParts(ticket: Ticket | null): Task<Uint8Array> {
    // The replies to the steps of the first part, and to the others, each as the elements of an array of unknown length.
    const [first, later] = [new ByteBuffer(), new ByteBuffer()];
    for (const replies of [first, later]) replies.addText('*\r\n');
    // After its first part a transaction has to finish, also if its client leaves.
    const { access, caller, homeSlot, mode } = this.#sender;
    const lasting = { access, caller: caller.detached(), homeSlot, mode };
    let isFirst = true;
    const refusal = this.#parts.isSingle ? null : new SlotRefusal(this.#transaction);
    for (const part of this.#parts) {
      const { slot, steps, isLastOfSlot } = part;
      const watch = isFirst ? this.#lead : null;
      if (ticket !== null) yield* ticket.untilFirst([slot]);
      const running = new SlotTransaction(this.#proxy.cluster, slot, steps, watch?.unnamedKeys);
      const reply = yield* running.run(isFirst ? this.#sender : lasting, watch);
      if (isLastOfSlot) ticket?.release(slot);
      const replies = isFirst ? first : later;
      if (!hasRun(reply)) {
        // If nothing can have run, the client gets the reply of a transaction that was not split.
        if (isFirst && (this.#parts.isSingle || !mayHaveRun(reply))) return reply;
        const failure = failureOf(reply);
        for (let i = 0; i < steps.count; i++) replies.add(failure);
        break;
      }
      const error = refusal?.check(part, reply) ?? null;
      if (error !== null) return error;
      replies.add(reply, reply.indexOf(LF) + 1);
      isFirst = false;
    }
    return arrayOf(this.#transaction.merge(this.#inOrder(first.view(), later.view())));
  }

  /** The replies in the order of the steps. */
  *#inOrder(first: Uint8Array, later: Uint8Array): Generator<Uint8Array> {
    const [ofFirst, ofLater] = [eachElement(first), eachElement(later)];
    for (let at = 0; at < this.#transaction.steps.count; at++) {
      yield (this.#parts.isInFirst(at) ? ofFirst : ofLater).next().value ?? SKIPPED;
    }
  }
}

/** The first watched slot with a write. Without one, a watch that can run with the first commands, or null. */
function leadOf({ steps }: Transaction, watches: readonly Watch[]): Watch | null {
  const bySlot = new Map(watches.map((watch) => [watch.slot, watch]));
  let firstSlot = -1;
  for (let i = 0; i < steps.count; i++) {
    const watch = bySlot.get(steps.slotOf(i));
    if (watch !== undefined && !steps.has(i, StepFlag.read)) return watch;
    if (firstSlot < 0) firstSlot = steps.slotOf(i);
  }
  return firstSlot < 0 ? watches[0] : (bySlot.get(firstSlot) ?? null);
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
