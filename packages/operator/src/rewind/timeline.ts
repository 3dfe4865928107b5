// Follows the states of one node in their order. It finds the jumps of the shard's clock, and gives each state a name.
//
// A name is the time of the state's note with a tag. A time can recur only after the clock was set back, so the tag is a checksum of
// the next set-back, or else of the previous one. Both are in the stream. So every node of the shard gives a state the same name,
// and the name outlasts rewrites and the deletion of older files.

import { crc32 } from '@slotmesh/aof/internal';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { POSITION_TAG_DIGITS } from '@slotmesh/slot-migration/internal';
import type { State } from './states.ts';

/** A state, and the number of jumps before it. */
export interface Position {
  readonly state: State;
  readonly jumpCount: number;
}

/** The clock of a shard has gone from one time to another. A new primary with a slower clock counts too. */
export interface Jump {
  readonly fromMs: number;
  readonly toMs: number;
  /** The primary has measured it. Otherwise a successor has estimated it, or two notes are out of order, and the jump may have been larger. */
  readonly isMeasured: boolean;
  /** The data at the jump. */
  readonly position: Position;
}

/** The time of the note in the name of a position. */
export function noteMsOf(name: string): number {
  return Number.parseInt(name, 10);
}

export class Timeline {
  readonly jumps: Jump[] = [];
  #last: Position | null = null;

  /** It must get the states in their order. It may miss those of files in which the clock was steady. */
  take(state: State): Position {
    const last = this.#last;
    // The files have a gap there. A node that has moved to another shard has got that shard's notes.
    if (
      last !== null &&
      state.noteMs < last.state.nextMs &&
      state.slots.intersects(last.state.slots) &&
      !state.isGuess
    ) {
      this.jumps.push({
        fromMs: last.state.nextMs,
        toMs: state.noteMs,
        isMeasured: false,
        position: last,
      });
    }
    const position = { state, jumpCount: this.jumps.length };
    const isMeasured = state.ending === 'jump';
    const isNoted = isMeasured || (state.ending === 'takeover' && state.nextMs < state.toMs);
    if (isNoted || state.nextMs < state.noteMs) {
      const fromMs = isNoted ? state.toMs : state.noteMs;
      this.jumps.push({ fromMs, toMs: state.nextMs, isMeasured, position });
    }
    this.#last = position;
    return position;
  }

  jumpsAfter({ jumpCount }: Position): Jump[] {
    return this.jumps.slice(jumpCount);
  }

  /** The set-backs on both sides of a position. Complete only after the last state. */
  setBacksAround({ jumpCount }: Position): { previous: Jump | undefined; next: Jump | undefined } {
    // A clock that is behind the last note has left no trace in the stream yet.
    const isBack = ({ fromMs, toMs, position }: Jump): boolean =>
      toMs < fromMs && position.state.ending !== 'end';
    return {
      previous: this.jumps.findLast((jump, i) => i < jumpCount && isBack(jump)),
      next: this.jumps.find((jump, i) => i >= jumpCount && isBack(jump)),
    };
  }

  /** The first name is the one to show. The other one was shown before the next set-back, and stays valid. */
  namesOf(position: Position): string[] {
    const { noteMs, slots, ending } = position.state;
    const { previous, next } = this.setBacksAround(position);
    const sides = [...(next ? [`before ${next.fromMs}`] : []), `after ${previous?.fromMs ?? ''}`];
    return sides.map((side) => {
      const checksum =
        crc32(0, latin1Bytes(`${noteMs} ${slots} ${ending === 'flush'} ${side}`)) >>> 0;
      const tag = String(checksum % 10 ** POSITION_TAG_DIGITS).padStart(POSITION_TAG_DIGITS, '0');
      return `${noteMs}-${tag}`;
    });
  }
}
