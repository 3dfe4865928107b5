// What the server keeps for a client counts against the memory budget: its transaction, its names, and its entries in the tables
// of `names/`, which hold their part themselves.

import type { MemoryBudget } from '@slotmesh/machine';
import type { Session } from './session.ts';

/** This share of the budget is left to clients that hold little, so that one large client does not stop all others. */
const RESERVE_SHARE: number = 1 / 8;
const LITTLE_BYTES = 64 * 1024;
/** CLIENT LIST makes a copy of a client's names. */
export const NAME_COPIES = 2;

export class ClientBudget {
  readonly #budget: MemoryBudget;

  constructor(budget: MemoryBudget) {
    this.#budget = budget;
  }

  /** The error for a client that may not hold `bytes` more; null if it may. The primary and the append-only file are never refused. */
  refusal(session: Session, bytes: number, purpose: string): string | null {
    const budget = this.#budget;
    const { leftBytes } = budget;
    if (bytes <= 0 || bytes + budget.limitBytes * RESERVE_SHARE <= leftBytes) return null;
    if (session.isPrimaryLink) return null;
    const isLittle = session.heldBytes + tableBytes(session) + bytes <= LITTLE_BYTES;
    return isLittle && bytes <= leftBytes ? null : budget.refuse(purpose).message;
  }

  /** To be called when the client's transaction, prefixes or names have changed, and when it is gone. */
  count(session: Session): void {
    const bytes = session.closed || session.isPrimaryLink ? 0 : ownBytes(session);
    if (bytes > session.heldBytes) this.#budget.hold(bytes - session.heldBytes);
    else this.#budget.release(session.heldBytes - bytes);
    session.heldBytes = bytes;
  }
}

function ownBytes({ transaction, tracking, name, libraryName, libraryVersion }: Session): number {
  return (
    (transaction?.heldBytes ?? 0) +
    (tracking?.prefixes.heldBytes ?? 0) +
    NAME_COPIES * (name.length + libraryName.length + libraryVersion.length)
  );
}

/** Without tracked keys: the server may drop those, so they never cause a refusal. */
export function tableBytes({ names }: Session): number {
  const { channels, patterns, shardChannels, watched, awaited } = names;
  return channels.bytes + patterns.bytes + shardChannels.bytes + watched.bytes + awaited.bytes;
}
