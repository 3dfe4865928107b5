// The interface of a member for applications.

import type { EventEmitter } from 'node:events';
import type { SlotSet } from '@slotmesh/crc16-slots';
import type { MemberError } from '../errors.ts';
import type { MemberInfo, SlotsChange } from '../view.ts';

/** The events of a {@link Member}, with their arguments. */
export interface MemberEvents {
  /** A member is in `members` now. That includes this one, and those that were there before it. */
  join: [MemberInfo];
  /** A member does not answer this one. It keeps its slots until the voters agree. */
  suspect: [MemberInfo];
  /** A suspect answers again. */
  alive: [MemberInfo];
  /** A member was silent for its node timeout, or has restarted. */
  fail: [MemberInfo];
  leave: [MemberInfo];
  /** It may come late in a busy process. Only `owns` and `epochOf` are exact. */
  slots: [SlotsChange];
  message: [{ readonly channel: string; readonly data: Buffer; readonly from: MemberInfo }];
  /** Without a listener it becomes a warning of the process. */
  warning: [MemberError];
}

/** This process as a member of a cluster. Keys map to slots as in Redis Cluster, so `{tags}` keep keys together. */
export interface Member extends EventEmitter<MemberEvents> {
  readonly self: MemberInfo;
  /** All members that are alive, oldest first, as this one last learned it. Empty until it has joined. */
  readonly members: readonly MemberInfo[];
  /** The slots that this member owns at this instant. */
  readonly slots: SlotSet;
  /** Whether this member owns the key's slot at this instant. No other member does then. */
  owns(key: string | Uint8Array): boolean;
  /** The key's fencing token, which is greater than that of every earlier owner. Undefined unless this member owns the key. */
  epochOf(key: string | Uint8Array): number | undefined;
  /** Where to send work for a key. It may be out of date, so the receiver has to ask `owns`. */
  ownerOf(key: string | Uint8Array): MemberInfo | undefined;
  /**
   * Sends up to 16 MiB to all members including this one, or only to `to`. Messages arrive once and in order, unless either member fails.
   * Await the result for backpressure: it resolves when there is room for more, and never rejects.
   */
  publish(channel: string, data: string | Uint8Array, to?: MemberInfo): Promise<void>;
  /**
   * Sends up to 16 MiB to the key's owner, and resolves with the answer of its `onRequest`. It waits while the key has no owner, and never
   * runs twice. `timeoutMs` is four node timeouts by default. Rejects with `HANDLER_FAILED`; with `NO_OWNER`, `NO_HANDLER` or `CLOSED` if
   * the request has not run; and with `OUTCOME_UNKNOWN` if it may have.
   */
  request(
    key: string | Uint8Array,
    data: string | Uint8Array,
    options?: { readonly timeoutMs?: number | undefined },
  ): Promise<Buffer>;
  /** Resolves when this member has joined and the votes have moved, so that an older member may stop. Its share of slots follows. Rejects with `CLOSED` if it closes before. */
  ready(): Promise<void>;
  /** Gives its slots, their data and its vote to the others, then closes. Rejects with `LEAVE_FAILED` if it had to close without that. */
  leave(): Promise<void>;
  /** Closes at once. For the others that is a failure. */
  close(): Promise<void>;
}
