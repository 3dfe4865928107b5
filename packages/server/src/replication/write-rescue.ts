// Before a full synchronization replaces the data, the writes that its snapshot lacks go to the files of lost writes.

import type { GivenUp, WriteSaver } from '@slotmesh/replication/internal';
import type { NodeReplicationParts } from './replication-parts.ts';

/** The reset follows a release at once. Later the primary may be gone. */
const RELEASE_MS = 2000;

interface Attempt {
  /** Names the writes. The link may break, and its successor ask for the same ones. */
  readonly key: string;
  outcome: ReturnType<WriteSaver>;
  cancel?: () => void;
}

export class WriteRescue {
  /** This node joins another shard, and the owners of its keys have them. Null: that is not known yet. */
  isLeavingShard: boolean | null = false;
  /** The node whose stream this process had last. Empty: its own. Null: it has only loaded the files of a replica. */
  sourceId: string | null = null;
  readonly #parts: NodeReplicationParts;
  readonly #primaryId: () => string | undefined;
  #attempt: Attempt | null = null;
  /** The key of the last attempt that has failed. */
  #failedKey: string | null = null;
  #released = { historyId: '', untilMs: 0 };

  constructor(parts: NodeReplicationParts, primaryId: () => string | undefined) {
    this.#primaryId = primaryId;
    this.#parts = parts;
  }

  readonly save: WriteSaver = (writes) => {
    if (this.isLeavingShard || (writes.forkOffset === null && this.#parts.isBlank()))
      return 'saved';
    if (this.isLeavingShard === null) return 'saving';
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

  /** An operator has seen that the primary which writes this history is running. */
  release(historyId: string): void {
    this.#released = { historyId, untilMs: this.#parts.host.time.monotonicMs() + RELEASE_MS };
  }

  /** Whether other nodes are known to have all writes of this replica, which is in that history. */
  isRedundant(historyId: string): boolean {
    const isReleased =
      historyId === this.#released.historyId &&
      this.#parts.host.time.monotonicMs() <= this.#released.untilMs;
    return isReleased || this.isLeavingShard === true;
  }

  /** The data stay, or have been replaced. */
  end(): void {
    this.sourceId = this.#primaryId() ?? '';
    this.#cancel();
    this.#failedKey = null;
    this.isLeavingShard = false;
  }

  #cancel(): void {
    if (this.#attempt?.outcome === 'saving') this.#attempt.cancel?.();
    this.#attempt = null;
  }
}
