// All that a member does with its store: the moves of the roster, the offers of strays, and dropping what other members have.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import type { SlotStore } from '@slotmesh/slot-store';
import type { MemberError } from '../errors.ts';
import type { Requests } from '../messaging/requests.ts';
import type { Handler } from '../messaging/responder.ts';
import type { SavedState } from '../roster/messages.ts';
import type { Roster } from '../roster/roster.ts';
import { Holdings } from './holdings.ts';
import { type Merge, Offers, offerTaker } from './offers.ts';
import { Transfers, type TransfersParts } from './transfers.ts';

export interface CustodyParts extends Pick<TransfersParts, 'host' | 'self' | 'send' | 'isBusy'> {
  readonly saved: SavedState;
  readonly store: SlotStore | undefined;
  readonly merge: Merge | undefined;
  readonly requests: Requests;
  readonly nowMs: () => Millis;
  readonly warn: (code: MemberError['code'], message: string, cause?: unknown) => void;
}

export class Custody {
  readonly transfers: Transfers;
  /** Takes the offers of other members; undefined without a store. */
  readonly takeOffer: Handler | undefined;
  readonly #holdings: Holdings;
  readonly #offers: Offers | undefined;

  constructor(parts: CustodyParts) {
    const { host, self, saved, store, merge, requests, nowMs, send, isBusy, warn } = parts;
    const storeFailed = (error: unknown): void =>
      warn('STORE_FAILED', 'The store has failed', error);
    const holdings = new Holdings({ self, saved, store, storeFailed });
    this.#holdings = holdings;
    this.transfers = new Transfers({
      ...{ host, self, store, send, isBusy, storeFailed },
      strays: () => holdings.strays,
      offered: () => this.offered(),
    });
    if (store === undefined) return;
    this.#offers = new Offers({
      ...{ host, timeoutMs: self.timeoutMs, store, holdings, requests, nowMs, storeFailed },
      incoming: (hasBegun) => this.transfers.incoming(hasBegun),
      refused: (error) =>
        warn('DATA_KEPT', 'This member keeps data of other members until they take it', error),
    });
    this.takeOffer = offerTaker({
      ...{ host, self: self.id, store, merge, storeFailed },
      conflicted: (from) =>
        warn(
          'DATA_CONFLICT',
          `${from} has offered keys of which this member has other values. It keeps its own. The option merge can decide otherwise.`,
        ),
    });
  }

  /** The slots of other members of which the store may have the only copy. */
  get strays(): SlotSet {
    return this.#holdings.strays;
  }

  /** When another member last took data. */
  get progressMs(): Millis {
    return Math.max(this.transfers.progressMs, this.#offers?.progressMs ?? 0);
  }

  /** The strays that their owners are taking. */
  offered(): SlotSet {
    return this.#offers?.underway() ?? SlotSet.EMPTY;
  }

  follow(nowMs: Millis, roster: Roster): void {
    this.#holdings.follow(roster);
    this.transfers.follow(nowMs, roster);
  }

  /** Reads and drops data. To be called after the application has been notified of the slots that it has lost. */
  settle(nowMs: Millis): void {
    this.transfers.settle(nowMs);
    this.#holdings.settle();
    this.#offers?.settle();
  }
}
