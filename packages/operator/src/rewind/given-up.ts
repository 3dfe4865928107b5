// A node's files can hold writes that its shard has given up, such as those of a replaced primary. Clients never had those data.

import { HISTORY_PREFIX, type Seal } from '@slotmesh/aof/internal';
import { type CopyPosition, compareCopies, positionAt } from '@slotmesh/replication/internal';
import { latin1 } from '@slotmesh/resp';

const FIRST_LETTER = HISTORY_PREFIX.charCodeAt(1);

/** Follows the comments of a node's files, and compares their place in the stream with the present primaries. */
export class ForkWatch {
  readonly #present: readonly CopyPosition[];
  #described = { id: '', line: '' };
  /** The stream of the present history counts up to this offset. */
  #endOffset = Number.POSITIVE_INFINITY;

  constructor(present: readonly CopyPosition[]) {
    this.#present = present;
  }

  /** Takes a comment that is no seal. */
  comment(bytes: Uint8Array): void {
    if (bytes[1] !== FIRST_LETTER) return;
    const [id, line = ''] = latin1(bytes).trimEnd().slice(HISTORY_PREFIX.length).split(' ');
    this.#described = { id, line };
  }

  /** Whether the shard has given up what this seal covers. It must get every seal. */
  isGivenUp({ historyId, offset }: Seal): boolean {
    if (historyId !== undefined) this.#endOffset = this.#endOf(historyId);
    return offset !== undefined && offset > this.#endOffset;
  }

  /** Infinite for the history of a present primary, and for one that is related to none: it is too old, or its shard has left. */
  #endOf(id: string): number {
    const line = this.#described.id === id ? this.#described.line : '';
    const whole = { ...positionAt(id, Number.POSITIVE_INFINITY), line };
    const ends = this.#present.flatMap((position) => {
      if (position.id === id) return [Number.POSITIVE_INFINITY];
      const { fork } = compareCopies(whole, position);
      return fork === null ? [] : [fork.id === id ? fork.offset : -1];
    });
    return ends.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...ends);
  }
}
