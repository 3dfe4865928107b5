// When a member that leaves may close.
//
// 1. It offers its strays. If it was evicted, it joins again for that.
// 2. It asks the voters to remove it, and they move its slots and its seat.
// 3. It lets its handlers finish, and says bye, so that callers can send their unanswered requests elsewhere.
// 4. It waits for the answers to its own requests, and for the receipts of its letters.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import type { Custody } from './data/custody.ts';
import { MemberError } from './errors.ts';
import { FAREWELL_TIMEOUTS, type Post } from './messaging/post.ts';
import type { Requests } from './messaging/requests.ts';
import type { Responder } from './messaging/responder.ts';
import type { Agreement } from './roster/agreement.ts';
import { type Entry, entryOf, type Profile, sessionOf } from './roster/roster.ts';

/** Node timeouts without progress after which leaving fails. A failed copy has been tried again by then. */
const LEAVE_TIMEOUTS = 5;

export interface DepartureParts {
  readonly self: Profile;
  readonly agreement: Agreement;
  readonly custody: Custody;
  readonly post: Post;
  readonly requests: Requests;
  readonly responder: Responder;
  readonly close: (error: MemberError | null) => void;
}

export class Departure {
  readonly #parts: DepartureParts;
  readonly #sinceMs: Millis;
  #farewell: { readonly untilMs: Millis; readonly error: MemberError | null } | null = null;
  #hasSaidBye = false;

  constructor(parts: DepartureParts, nowMs: Millis) {
    this.#parts = parts;
    this.#sinceMs = nowMs;
  }

  /** From step 2 on. */
  get asksForRemoval(): boolean {
    return this.isFinishing || this.#parts.custody.offered().count === 0;
  }

  /** From step 3 on. */
  get isFinishing(): boolean {
    return this.#farewell !== null;
  }

  /** `last` is the latest entry of this process. */
  settle(nowMs: Millis, last: Entry | undefined): void {
    const { post, requests, responder, close } = this.#parts;
    if (this.#farewell === null) this.#awaitRemoval(nowMs, last);
    if (this.#farewell === null) return;
    if (!this.#hasSaidBye && !responder.isBusy(SlotSet.ALL)) {
      this.#hasSaidBye = true;
      post.sayBye();
    }
    const isDone = this.#hasSaidBye && (requests.isIdle || !last) && post.isDrained();
    if (isDone || nowMs > this.#farewell.untilMs) close(this.#farewell.error);
  }

  #awaitRemoval(nowMs: Millis, last: Entry | undefined): void {
    const { self, agreement, custody, close } = this.#parts;
    const { roster, lease } = agreement;
    const finish = (error: MemberError | null): void => {
      this.#farewell = { untilMs: nowMs + self.timeoutMs * FAREWELL_TIMEOUTS, error };
    };
    if (roster === null || !entryOf(roster, self.id)) {
      if (!this.asksForRemoval) return;
      if (last?.slots.count && !roster?.left.includes(sessionOf(last)))
        close(leaveFailed('the others have declared it failed'));
      else if (last && custody.strays.count > 0)
        finish(leaveFailed('its store has data that the owners have not taken'));
      else finish(null);
    } else if (roster.members.every(({ isLeaving }) => isLeaving)) {
      // The last members keep their slots and seats for the next start.
      finish(null);
    } else if (
      nowMs - Math.max(this.#sinceMs, custody.progressMs) >
      self.timeoutMs * LEAVE_TIMEOUTS
    ) {
      close(
        leaveFailed(
          lease.isConnected(nowMs) ? 'no other member took over' : 'too few voters answer',
        ),
      );
    }
  }
}

function leaveFailed(reason: string): MemberError {
  return new MemberError(
    'LEAVE_FAILED',
    `This member has closed without leaving, because ${reason}.`,
  );
}
