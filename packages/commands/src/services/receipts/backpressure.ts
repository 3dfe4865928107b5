// Hot path: per command on a link with receipts. Bounds the replies that a proxy has not acknowledged, so that none has to be forgotten.
//
// The size of a reply is known only after its command has run. So the links of a proxy run commands while the proxy is within its bound,
// and then wait for its ACK. Each proxy has a bound of its own, so a frozen proxy stops only itself.
//
// The ACK arrives behind the commands that wait. So a waiting link is still read: its commands are kept on the session, and an ACK among
// them counts at once.
//
// A wait is short, because the client of a waiting write may leave. After it the link is turned away, and the proxy repeats the refused
// writes. A proxy that sees such a client give up ends the wait at once, with RECALL.
//
// A transaction with WATCH cannot be repeated, so its link is never turned away. That link has one client and one request in flight.
// Only its EXEC waits, until its turn comes or the proxy recalls it.
//
// A proxy that does not name itself sends no ACK without a command. Its links never wait, and only the table's limits bound them.

import { RECEIPTS_COMMAND } from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import { integerOf } from '../../bytes/bytes.ts';
import type { KeptArguments } from '../../bytes/kept-arguments.ts';
import { ProxyShare, type ReceiptState } from '../../sessions/receipt-state.ts';
import type { Session } from '../../sessions/session.ts';
import type { WaitingClients } from '../blocking/waiting-clients.ts';
import { PROXY_BYTES_MAX } from './limits.ts';

/** A link with fewer unacknowledged bytes does not count, because its proxy acknowledges those only with a later command. */
const UNCOUNTED_BYTES_MAX = 48 * 1024;
/** Shorter than the usual timeouts of clients. */
const WAIT_US_MAX = 600_000;
/** For the commands that wait on one link, with {@link KEPT_OVERHEAD_BYTES} for the objects of each. */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;
const KEPT_OVERHEAD_BYTES = 512;

export class Backpressure {
  readonly #parts: { readonly waiting: WaitingClients };
  /** By the name of their proxy. */
  readonly #shares = new Map<string, ProxyShare>();
  /** The shares that are past their bound, or have a waiting link. */
  readonly #watched = new Set<ProxyShare>();
  /** The connections of links, by id. */
  readonly #sessions: ReadonlyMap<string, Session>;

  constructor(parts: { readonly waiting: WaitingClients }, sessions: ReadonlyMap<string, Session>) {
    this.#parts = parts;
    this.#sessions = sessions;
  }

  get needsTicks(): boolean {
    return this.#watched.size > 0;
  }

  /** The proxy of a new link has named itself. */
  join(state: ReceiptState, name: string): void {
    if (state.share !== null) return;
    const share = this.#shares.get(name) ?? new ProxyShare(name);
    this.#shares.set(name, share);
    share.links.add(state);
    state.share = share;
    if (share.isStuck) this.#writeOff(share);
  }

  /** The links that owe an ACK may have broken unnoticed. They must not stop the proxy's other links. */
  #writeOff(share: ProxyShare): void {
    for (const link of share.links) {
      if (link.countedBytes === 0) continue;
      link.isTurnedAway = true;
      this.#endWait(link, share);
      this.count(link, 0);
    }
  }

  /** The link no longer counts for its proxy. */
  leave(state: ReceiptState): void {
    const { share } = state;
    if (share === null) return;
    this.#endWait(state, share);
    this.count(state, 0);
    state.share = null;
    share.links.delete(state);
    if (share.links.size === 0) this.#shares.delete(share.name);
  }

  /** The node keeps this many bytes of the link that the proxy has not acknowledged. */
  count(state: ReceiptState, bytes: number): void {
    const { share } = state;
    const counted = bytes > UNCOUNTED_BYTES_MAX ? bytes : 0;
    state.unacknowledgedBytes = bytes;
    if (share === null || counted === state.countedBytes) return;
    share.bytes += counted - state.countedBytes;
    state.countedBytes = counted;
    const wasFull = share.isFull;
    share.isFull = share.bytes > PROXY_BYTES_MAX;
    if (share.isFull) this.#watched.add(share);
    else if (wasFull) {
      share.fullSinceUs = null;
      share.isStuck = false;
      this.#parts.waiting.awaitedKeys.resumePostponed();
      this.#resumeFirst(share);
    }
  }

  /** Whether the link's next command has to wait. Waiting links take turns, so that a long pipeline does not starve the others. */
  holds(session: Session, state: ReceiptState, args: Arguments): boolean {
    const { share } = state;
    const passes = isWatching(session) ? !isWord(args, 0, 'EXEC') : state.isTurnedAway;
    if (share === null || state.isFenced || passes) state.isWaiting = false;
    else state.isWaiting = share.isFull || (share.queue.has(state) && firstOf(share) !== state);
    if (share === null) return false;
    if (state.isWaiting) share.queue.add(state);
    else if (share.queue.delete(state)) this.#resumeFirst(share);
    return state.isWaiting;
  }

  /** Keeps a command of a link for later. Returns its number if it is an ACK, and otherwise 0. */
  keep(session: Session, state: ReceiptState, args: Arguments): number {
    this.#parts.waiting.keep(session, args);
    const { kept } = session;
    // The first command may have any size.
    state.keptBytes = kept.length === 1 ? 0 : state.keptBytes + weightOf(kept[kept.length - 1]);
    if (state.isWaiting && state.keptBytes > KEPT_BYTES_MAX) state.isFenced = true;
    const isAck = args.count >= 3 && isWord(args, 0, RECEIPTS_COMMAND) && isWord(args, 1, 'ACK');
    if (isAck && args.count === 4 && isWord(args, 3, 'RECALL')) state.isFenced = true;
    const number = isAck ? integerOf(args, 2) : 0;
    return typeof number === 'number' ? number : 0;
  }

  /** Whether the first kept command of the link may run now. The caller then removes it. */
  releases(session: Session, state: ReceiptState): boolean {
    if (this.holds(session, state, session.kept[0])) return false;
    if (session.kept.length > 1) state.keptBytes -= weightOf(session.kept[1]);
    return true;
  }

  /** To be called from a timer. Ends the waits that have lasted too long. */
  tick(nowUs: number): void {
    for (const share of this.#watched) {
      if (share.isFull) share.fullSinceUs ??= nowUs;
      else if (share.queue.size === 0) this.#watched.delete(share);
      if (!share.isStuck && nowUs - (share.fullSinceUs ?? nowUs) >= WAIT_US_MAX) {
        share.isStuck = true;
        this.#parts.waiting.awaitedKeys.resumePostponed();
      }
      for (const state of share.queue) {
        const session = this.#sessions.get(state.id);
        const kept = session?.kept ?? [];
        for (let i = kept.length - 1; kept[i]?.waitsSinceUs === null; i--)
          kept[i].waitsSinceUs = nowUs;
        if (nowUs - (kept[0]?.waitsSinceUs ?? nowUs) < WAIT_US_MAX) continue;
        if (session === undefined || !isWatching(session)) {
          state.isTurnedAway = true;
          this.#endWait(state, share);
        } else if (share.isStuck) this.#writeOff(share);
      }
    }
  }

  #endWait(state: ReceiptState, share: ProxyShare): void {
    if (!share.queue.delete(state)) return;
    this.#resume(state);
    this.#resumeFirst(share);
  }

  #resumeFirst(share: ProxyShare): void {
    const first = share.isFull ? undefined : firstOf(share);
    if (first !== undefined) this.#resume(first);
  }

  #resume({ id }: ReceiptState): void {
    const session = this.#sessions.get(id);
    if (session === undefined || session.closed) return;
    if (session.transport.resume === undefined) this.#parts.waiting.unresumed.push(session);
    else session.transport.resume();
  }
}

export function isWatching({ names }: Session): boolean {
  return names.watched.count > 0;
}

function firstOf({ queue }: ProxyShare): ReceiptState | undefined {
  return queue.values().next().value;
}

function weightOf({ buffer }: KeptArguments): number {
  return buffer.length + KEPT_OVERHEAD_BYTES;
}
