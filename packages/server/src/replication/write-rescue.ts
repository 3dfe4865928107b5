// Before a full synchronization replaces the data, the writes that its snapshot lacks go to the files of lost writes.

import { decideKeys, type KeyFacts, type KeyFate } from '@slotmesh/commands/internal';
import type { GivenUp, WriteSaver } from '@slotmesh/replication/internal';
import type { NodeReplicationParts } from './replication-parts.ts';

/** A question or an answer about this copy counts this long. Later the node with the other copy may be gone. */
const VALID_MS = 2000;
const LEAVING = { role: 'replica', owner: 'other', record: 'off', move: 'leaving' } as const;

/** `released`: an operator has seen that the primary runs. That counts only for a reset. */
type OtherCopy = KeyFacts['copy'] | 'released';

interface Attempt {
  /** Names the writes. The link may break, and its successor ask for the same ones. */
  readonly key: string;
  outcome: ReturnType<WriteSaver>;
  cancel?: () => void;
}

export class WriteRescue {
  /** The node whose stream this process had last. Empty: its own. Null: it has only loaded the files of a replica. */
  sourceId: string | null = null;
  readonly #parts: NodeReplicationParts;
  readonly #primaryId: () => string | undefined;
  #attempt: Attempt | null = null;
  /** The key of the last attempt that has failed. */
  #failedKey: string | null = null;
  #other = { copy: 'none' as OtherCopy, untilMs: 0 };

  constructor(parts: NodeReplicationParts, primaryId: () => string | undefined) {
    this.#primaryId = primaryId;
    this.#parts = parts;
  }

  readonly save: WriteSaver = (writes) => {
    const fate = this.fateIn('sync');
    if (fate === 'delete' || (writes.forkOffset === null && this.#parts.isBlank())) return 'saved';
    if (fate === 'keep') return 'saving';
    const key = `${writes.historyId}/${writes.offset}/${writes.forkOffset}`;
    const { outcome } = this.#attempt?.key === key ? this.#attempt : this.#begin(key, writes);
    if (outcome === 'failed') {
      this.#attempt = null;
      this.#failedKey = key;
    }
    return outcome;
  };

  #begin(key: string, writes: GivenUp): Attempt {
    this.#cancel();
    const attempt: Attempt = { key, outcome: 'saving' };
    this.#attempt = attempt;
    const primaryId = this.#primaryId();
    const wantsCopy = !!primaryId && (this.sourceId ?? primaryId) === primaryId;
    const keeping = this.#parts.keepWrites({ ...writes, wantsCopy }, (isKept) => {
      attempt.outcome = isKept ? 'saved' : 'failed';
    });
    attempt.cancel = () => keeping.cancel();
    return attempt;
  }

  /** An operator wants this replica to synchronize, although it has failed to save its writes. Returns false if it has not. */
  waive(): boolean {
    if (this.#failedKey === null || this.#attempt?.outcome === 'saved') return false;
    this.#cancel();
    this.#attempt = { key: this.#failedKey, outcome: 'saved' };
    return true;
  }

  /** Notes whether other nodes have all writes of this copy. */
  note(copy: OtherCopy, expires = false): void {
    const validMs = expires ? VALID_MS : Number.POSITIVE_INFINITY;
    this.#other = { copy, untilMs: this.#parts.host.time.monotonicMs() + validMs };
  }

  /** What becomes of this copy if a full synchronization or a reset replaces it now. */
  fateIn(cause: 'sync' | 'reset'): KeyFate {
    let copy =
      this.#parts.host.time.monotonicMs() > this.#other.untilMs ? 'none' : this.#other.copy;
    if (copy === 'released') copy = cause === 'reset' ? 'confirmed' : 'none';
    return decideKeys({ ...LEAVING, origin: 'shard', copy });
  }

  /** The data stay, or have been replaced. */
  end(): void {
    this.sourceId = this.#primaryId() ?? '';
    this.#cancel();
    this.#failedKey = null;
    this.note('none');
  }

  #cancel(): void {
    if (this.#attempt?.outcome === 'saving') this.#attempt.cancel?.();
    this.#attempt = null;
  }
}
