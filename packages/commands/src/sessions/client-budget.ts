// What the server keeps for a client counts against the memory budget: its transaction, its names, and its entries in the tables
// of `names/`, which hold their part themselves.

import type { MemoryBudget } from '@slotmesh/machine';
import type { Session } from './session.ts';

/** This share of the budget is left to clients that hold little, so that one large client does not stop all others. */
const RESERVE_SHARE: number = 1 / 8;
const LITTLE_BYTES = 64 * 1024;
/** CLIENT LIST makes two copies of a client's names. */
const NAME_COPIES = 3;

export class ClientBudget {
  readonly #budget: MemoryBudget;
  readonly #queueWeight: number;

  constructor(budget: MemoryBudget, queueWeight = 1) {
    this.#budget = budget;
    this.#queueWeight = queueWeight;
  }

  /** The error for a client that may not hold `bytes` more; null if it may. The primary and the append-only file are never refused. */
  refusal(session: Session, bytes: number, purpose: string): string | null {
    if (this.#leavesReserve(bytes) || session.isPrimaryLink) return null;
    const isLittle = session.heldBytes + tableBytes(session) + bytes <= LITTLE_BYTES;
    return isLittle && bytes <= this.#budget.leftBytes
      ? null
      : this.#budget.refuse(purpose).message;
  }

  /** As {@link refusal}, for memory that stays when its client leaves. */
  sharedRefusal(bytes: number, purpose: string): string | null {
    return this.#leavesReserve(bytes) ? null : this.#budget.refuse(purpose).message;
  }

  #leavesReserve(bytes: number): boolean {
    const { leftBytes, limitBytes } = this.#budget;
    return bytes <= 0 || bytes + limitBytes * RESERVE_SHARE <= leftBytes;
  }

  /** As {@link refusal}, for a name of `length` bytes in place of `old`. */
  nameRefusal(session: Session, old: string, length: number): string | null {
    return this.refusal(session, NAME_COPIES * (length - old.length), 'this name');
  }

  /** As {@link refusal}, for a command that joins the client's transaction. */
  queueRefusal(session: Session, bytes: number): string | null {
    return this.refusal(session, bytes * this.#queueWeight, 'this transaction');
  }

  /** To be called when the client's transaction, prefixes or names have changed, and when it is gone. */
  count(session: Session): void {
    const bytes =
      session.closed || session.isPrimaryLink ? 0 : ownBytes(session, this.#queueWeight);
    if (bytes > session.heldBytes) this.#budget.hold(bytes - session.heldBytes);
    else this.#budget.release(session.heldBytes - bytes);
    session.heldBytes = bytes;
  }
}

/** What a client holds outside of the tables. */
export function ownBytes(session: Session, queueWeight = 1): number {
  const { transaction, tracking, name, libraryName, libraryVersion } = session;
  return (
    Math.ceil((transaction?.heldBytes ?? 0) * queueWeight) +
    (tracking?.prefixes.heldBytes ?? 0) +
    NAME_COPIES * (name.length + libraryName.length + libraryVersion.length)
  );
}

/** Without tracked keys: the server may drop those, so they never cause a refusal. */
export function tableBytes({ names }: Session): number {
  const { channels, patterns, shardChannels, watched, awaited } = names;
  return channels.bytes + patterns.bytes + shardChannels.bytes + watched.bytes + awaited.bytes;
}
