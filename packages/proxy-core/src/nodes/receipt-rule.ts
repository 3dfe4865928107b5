// What has become of the requests of a broken link, by the receipts that its shard has. The specification has this rule and its reasons.

import { refusalOf } from '@slotmesh/router';
import { startsWith } from '../runtime/bytes.ts';
import { causeOf } from './batch-replies.ts';

const MINUS = 0x2d;
const ARRAY_OF_ONE = '*1\r\n';

/** What a shard knows of a link. */
export interface Receipts {
  /** A command up to this number may have run although it has no receipt. */
  readonly doubtUpTo: number;
  /** By the number of their command. */
  readonly replies: ReadonlyMap<number, Uint8Array>;
}

/** A request that was sent and has no reply. */
export interface SentRequest {
  /** The number of its last command, and how many commands it has. */
  readonly number: number;
  readonly count: number;
  /** `read`: it changes nothing. `write`: it changes only what is replicated. `other`: it may change the node itself. */
  readonly effect: 'read' | 'write' | 'other';
  /** It is a script that the link has put between MULTI and EXEC. */
  readonly isWrapped: boolean;
  /** Requests with the same lane must take effect in their order. */
  readonly lane: object;
}

/** The request's reply; or `repeat`: it has had no effect; or `unknown`: it may have had one. */
export type Outcome = Uint8Array | 'repeat' | 'unknown';

/** `receipts` is null if no node knows the link. */
export function outcomesOf(sent: readonly SentRequest[], receipts: Receipts | null): Outcome[] {
  const outcomes = new Array<Outcome>(sent.length).fill('unknown');
  if (receipts === null) return outcomes;
  /** Lanes in which a later request has run, or may have. */
  const overtaken = new Set<object>();
  for (let i = sent.length - 1; i >= 0; i--) {
    const request = sent[i];
    if (request.effect === 'read') {
      outcomes[i] = (overtaken.has(request.lane) && replyOf(request, receipts)) || 'repeat';
      continue;
    }
    outcomes[i] =
      replyOf(request, receipts) ?? (mayHaveRun(request, receipts) ? 'unknown' : 'repeat');
    if (outcomes[i] !== 'repeat') overtaken.add(request.lane);
    else if (overtaken.has(request.lane)) outcomes[i] = abortOf(request, receipts) ?? 'repeat';
  }
  return outcomes;
}

/** Null without a receipt, and for a transaction that the node has discarded. */
function replyOf(
  { number, count, isWrapped }: SentRequest,
  { replies }: Receipts,
): Uint8Array | null {
  const reply = replies.get(number);
  if (reply === undefined || (count > 1 && reply[0] === MINUS)) return null;
  if (!isWrapped) return reply;
  return startsWith(reply, ARRAY_OF_ONE) ? reply.subarray(ARRAY_OF_ONE.length) : null;
}

/** The error of a transaction that the node has discarded; null without a receipt. */
function abortOf({ number, isWrapped }: SentRequest, { replies }: Receipts): Uint8Array | null {
  const reply = replies.get(number);
  if (reply?.[0] !== MINUS) return null;
  const cause = causeOf(reply);
  // Such an error passes, and a client of the proxy must not see a redirection.
  if (refusalOf(cause, 0, cause.length) !== null) return null;
  return isWrapped ? cause : reply;
}

function mayHaveRun({ number, count, effect }: SentRequest, receipts: Receipts): boolean {
  const first = number - count + 1;
  if (effect === 'other' || first <= receipts.doubtUpTo) return true;
  // A node that has refused MULTI has run the commands one by one.
  for (let one = first; one < number; one++) if (receipts.replies.has(one)) return true;
  return false;
}
