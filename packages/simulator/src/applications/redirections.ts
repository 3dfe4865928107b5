// MOVED and ASK, as a client reads them.

import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Place } from '../world/contract.ts';

export interface Redirection {
  readonly isAsk: boolean;
  readonly place: Place;
}

const REDIRECTION = /^(MOVED|ASK) \d+ (.*):(\d+)$/;

/** The first redirection among some replies. */
export function redirectionIn(replies: readonly Reply[]): Redirection | null {
  for (const reply of replies) {
    const match = reply instanceof ReplyError ? REDIRECTION.exec(reply.message) : null;
    if (match === null) continue;
    const [, kind, host, port] = match;
    return { isAsk: kind === 'ASK', place: { host, port: Number(port) } };
  }
  return null;
}
