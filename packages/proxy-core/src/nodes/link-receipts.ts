// Hot path: per command. The proxy's side of the receipts of one connection: see docs/internals/receipts.md.
//
// Both ends count the commands after OPEN, so a request carries no number. A link opens before its first write, and again when the node
// has refused a write for lack of receipts.

import { CommandFlag } from '@slotmesh/command-table';
import { RECEIPTS_CLOSED, RECEIPTS_COMMAND } from '@slotmesh/command-table/internal';
import { encodeCommand, latin1 } from '@slotmesh/resp';
import type { RoutedRequest } from '@slotmesh/router';
import type { PendingRequest } from '@slotmesh/router/internal';
import { startsWith } from '../runtime/bytes.ts';
import { isTransaction } from './batch-replies.ts';

const PLUS = 0x2b;
/**
 * Beyond one of these the link acknowledges at once, because the node's commands may wait for that. Below them only a write does, so
 * that its note repeats no reply.
 */
const UNACKNOWLEDGED_COUNT_MAX = 256;
const UNACKNOWLEDGED_BYTES_MAX = 16 * 1024;
/** The name by which the nodes know that links belong to one proxy: its first ticket. */
const PROXY_NAMES = new WeakMap<object, string>();
const CLOSED = `-${RECEIPTS_CLOSED}\r\n`;

/** The last command on a link whose receipts nobody will ask for. It has no reply. */
export const END_RECEIPTS: Uint8Array = encodeCommand([RECEIPTS_COMMAND, 'END']);

/** The node keeps the link's receipts for this long after the connection has ended. */
export function encodeOpen(keepSeconds: number): Uint8Array {
  return encodeCommand([RECEIPTS_COMMAND, 'OPEN', String(Math.ceil(keepSeconds))]);
}

/** Whether a node has refused a write because its link has to be opened again. */
export function lacksReceipts(bytes: Uint8Array, start: number): boolean {
  return startsWith(bytes, CLOSED, start);
}

function isUnit(request: RoutedRequest): boolean {
  const { command } = request;
  return command === null ? isTransaction(request) : (command.flags & CommandFlag.script) !== 0;
}

/** A script or a transaction that may write. If it has only read, the node replicates its reply only on request. */
interface SentUnit {
  readonly number: number;
  /** A script that follows a refused MULTI runs by itself, so its reply has the number before that of EXEC. */
  readonly isWrapped: boolean;
}

export class LinkReceipts {
  /** Names the receipts of the commands in flight. Null if there are none. */
  ticket: string | null = null;
  /** The node has refused the last OPEN, so it refuses all writes that follow it. */
  refusesWrites = false;
  /** `new`: OPEN was never sent. `answered`: with or without a ticket. `closed`, `refused`: the node has refused OPEN, or a request. */
  #state: 'new' | 'opening' | 'answered' | 'closed' | 'refused' = 'new';
  #sent = 0;
  #answered = 0;
  #acknowledged = 0;
  #recalled = 0;
  /** Since `#urgentUpTo` was set. */
  #receivedBytes = 0;
  /** The replies up to this number are acknowledged at once. Their notes may have long replies to earlier commands. */
  #urgentUpTo = 0;
  #owesName = false;
  /** For each client: its last request in flight that may write, if that is a script or a transaction. */
  readonly #lastUnits = new Map<object, SentUnit>();
  readonly #proxy: object;

  /** All links of one proxy get the same `proxy`. */
  constructor(proxy: object) {
    this.#proxy = proxy;
  }

  /** Whether the node has answered OPEN as one with durable writes does. */
  get isDurable(): boolean {
    return this.ticket !== null || this.refusesWrites;
  }

  /** Whether OPEN has to precede the request. A script or a transaction that only reads is included: receipts allow it a second attempt. */
  mustOpen(request: RoutedRequest): boolean {
    const state = this.#state;
    if (state === 'answered' || state === 'opening') return false;
    if (request.isRead && state !== 'refused' && !(state === 'new' && isUnit(request)))
      return false;
    this.#state = 'opening';
    return true;
  }

  /** The reply to OPEN. All earlier commands are answered by then. */
  opened(bytes: Uint8Array, start: number, end: number): void {
    this.ticket = bytes[start] === PLUS ? latin1(bytes, start + 1, end - 2) : null;
    this.refusesWrites = lacksReceipts(bytes, start);
    this.#state = this.refusesWrites ? 'closed' : 'answered';
    this.#sent = 0;
    this.#answered = 0;
    this.#acknowledged = 0;
    this.#recalled = 0;
    this.#urgentUpTo = 0;
    this.#lastUnits.clear();
    this.#owesName = this.ticket !== null;
    if (this.ticket !== null && !PROXY_NAMES.has(this.#proxy))
      PROXY_NAMES.set(this.#proxy, this.ticket);
  }

  /** The node has refused a write for lack of receipts. */
  refused(): void {
    if (this.#state !== 'opening') this.#state = 'refused';
  }

  /** The link writes a command of its own. Returns the ACK to write before it, or null. After OPEN, an ACK would miss the former receipts. */
  writesOwn(): Uint8Array | null {
    this.#sent++;
    return this.#dueAcknowledgement();
  }

  /** The link writes a request, which has this many commands. Returns the ACK to write before it, or null. */
  writes(request: RoutedRequest, count: number): Uint8Array | null {
    const pending = request as PendingRequest;
    this.#sent += count;
    pending.linkNumber = this.#sent;
    pending.isFenced = this.ticket !== null;
    if (this.ticket === null) return null;
    const mayOnlyRead = count > 1 || ((pending.command?.flags ?? 0) & CommandFlag.script) !== 0;
    const unit = pending.isRead ? undefined : this.#replaceUnit(pending, count, mayOnlyRead);
    if (this.#owesName) {
      this.#owesName = false;
      // Nothing is in flight before the first request, so it wants no receipts. A node of 0.7.0 ignores the last two words.
      return encodeCommand([RECEIPTS_COMMAND, 'ACK', '0', 'FROM', PROXY_NAMES.get(this.#proxy)!]);
    }
    if (pending.isRead) return this.urgentAcknowledgement();
    const earlier = pending.previousInLane;
    if (this.#answered === this.#acknowledged && !earlier?.isRead && !unit) return null;
    const words = this.#acknowledge();
    // A node of 0.7.0 ignores a number that the link has not reached.
    if (mayOnlyRead && (unit || earlier?.isRead)) words.push(String(this.#sent));
    // The client's reads cannot run again after this write, so they need receipts too.
    for (let read = earlier; read?.isRead; read = read.previousInLane) {
      words.push(String(read.linkNumber));
    }
    // Nor can a script or a transaction that has only read: it might write the next time.
    if (unit?.isWrapped) words.push(String(unit.number - 1));
    if (unit) words.push(String(unit.number));
    return encodeCommand(words);
  }

  /** Returns the client's last unit in flight, which this request follows. */
  #replaceUnit(request: PendingRequest, count: number, mayOnlyRead: boolean): SentUnit | undefined {
    const units = this.#lastUnits;
    const { client, linkNumber: number, replyCount } = request;
    const unit = units.size === 0 ? undefined : units.get(client);
    if (mayOnlyRead) units.set(client, { number, isWrapped: count > replyCount });
    else if (unit) units.delete(client);
    return unit;
  }

  /** The ACK that cannot wait for the next write, or null. To be called after the replies that have arrived together. */
  urgentAcknowledgement(): Uint8Array | null {
    return this.#state === 'opening' ? null : this.#dueAcknowledgement();
  }

  /** The ACK that makes the node refuse the writes that wait at its bound. Null if none can wait there since the last one. */
  recall(): Uint8Array | null {
    const isInFlight = this.#sent > Math.max(this.#answered, this.#recalled);
    if (this.ticket === null || this.#state === 'opening' || !isInFlight) return null;
    this.#recalled = this.#sent;
    // A node of 0.7.0 ignores the last word.
    return encodeCommand([...this.#acknowledge(), 'RECALL']);
  }

  #dueAcknowledgement(): Uint8Array | null {
    const behind = this.#answered - this.#acknowledged;
    if (behind === 0 || this.ticket === null) return null;
    const isDue = behind > UNACKNOWLEDGED_COUNT_MAX || this.#acknowledged < this.#urgentUpTo;
    return isDue ? encodeCommand(this.#acknowledge()) : null;
  }

  #acknowledge(): string[] {
    this.#acknowledged = this.#answered;
    return [RECEIPTS_COMMAND, 'ACK', String(this.#answered)];
  }

  /** A request has its whole reply, which has this many bytes. */
  answered(request: RoutedRequest, size: number): void {
    this.#answered = (request as PendingRequest).linkNumber;
    const units = this.#lastUnits;
    if (units.size > 0 && units.get(request.client)?.number === this.#answered)
      units.delete(request.client);
    this.#receivedBytes += size;
    if (this.#receivedBytes <= UNACKNOWLEDGED_BYTES_MAX) return;
    this.#receivedBytes = 0;
    this.#urgentUpTo = this.#sent;
  }
}
