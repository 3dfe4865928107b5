// What becomes of a request whose connection has broken. The caller gathers the facts first, and this file decides once.
// The specification has the same table, with its reasons.

import type { Hazard } from '../redirections/hazard.ts';
import type { ClusterNode } from '../slots/cluster-node.ts';

/**
 * A request fails when a node has closed a connection this often in a row on which it was the only request. A limit does that every time.
 * A node that crashes or loses its lead does it once, and then refuses the request or the connection.
 */
const CLOSINGS_MAX = 4;

/**
 * Whether the request may have kept its node from answering:
 *
 * - `none`: the node was not silent, has answered elsewhere, or was running another command.
 * - `shared`: the node was silent, and the connection had other requests that are as hazardous.
 * - `sole`: the node was silent, and the connection had no such request.
 * - `proven`: the node has named this request, or was still running it.
 */
export type Suspicion = 'none' | 'shared' | 'sole' | 'proven';

/** The facts about one attempt that got no reply. */
export interface Loss {
  readonly node: ClusterNode;
  /** `unsent`: no byte was written. `none`: the shard has said that it had no effect. Bytes: the reply in its receipt. */
  readonly effect: 'unsent' | 'none' | 'unknown' | Uint8Array;
  /** The node's shard has durable writes. */
  readonly isDurable: boolean;
  /** Set if the node has closed the connection. `alone`: it had answered on the connection, which had no other request. */
  readonly closing: 'none' | 'shared' | 'alone';
  readonly suspicion: Suspicion;
}

export interface LostRequestFacts {
  readonly isRead: boolean;
  readonly hazard: Hazard;
  /** Its client has gone. */
  readonly isAbandoned: boolean;
  /** Oldest first. The last one is the present loss. */
  readonly losses: readonly Loss[];
}

/** Where a request is repeated. */
export type Repetition =
  | 'repeat'
  /** On another connection, if it goes to a node that has closed one. */
  | 'repeatAside'
  /** On a connection that has one request at a time. */
  | 'repeatSingly'
  /** Only at the nodes that have fallen silent with it. */
  | 'repeatThere';

export type Verdict = 'reply' | Repetition | 'drop' | 'failUnknown' | 'failBlamed' | 'failAtLimit';

/** The first row that fits decides. */
export function verdictOf({ isRead, hazard, isAbandoned, losses }: LostRequestFacts): Verdict {
  const { effect, suspicion } = losses[losses.length - 1];
  if (effect instanceof Uint8Array) return 'reply';
  if (effect === 'unknown' && !isRead) return 'failUnknown';
  if (isAbandoned) return 'drop';
  if (suspicion === 'proven') return 'failBlamed';
  if (closingsInRow(losses) >= CLOSINGS_MAX) return 'failAtLimit';
  // The caller may not know yet that a successor is durable too.
  const isDurable = losses.some((loss) => loss.isDurable);
  // A durable shard replaces a node within seconds, and its nodes are also silent while they wait for each other.
  const allowed = isDurable || hazard === 'slow' ? 1 : 0;
  if (hazard === 'crash' && losses.filter(wasSent).length > allowed) return 'failBlamed';
  const silences = hazard === 'none' ? [] : losses.filter((loss) => loss.suspicion !== 'none');
  if (nodeCountOf(silences) > allowed) {
    const last = silences[silences.length - 1];
    if (!isDurable) return 'failBlamed';
    if (last.suspicion === 'shared') return 'repeatSingly';
    return hazard === 'slow' ? 'repeatThere' : 'failBlamed';
  }
  return losses.some(({ closing }) => closing !== 'none') ? 'repeatAside' : 'repeat';
}

export function wasSilentWith(losses: readonly Loss[], node: ClusterNode): boolean {
  return losses.some((loss) => loss.suspicion !== 'none' && loss.node.isSameAs(node));
}

export function hasClosedFor(losses: readonly Loss[], node: ClusterNode): boolean {
  return losses.some((loss) => loss.closing !== 'none' && loss.node === node);
}

/** The node has refused the request in words, so no limit makes it close connections at that request. */
export function withoutClosingsAlone(losses: readonly Loss[]): readonly Loss[] {
  return losses.map((loss) => (loss.closing === 'alone' ? { ...loss, closing: 'shared' } : loss));
}

function wasSent({ effect }: Loss): boolean {
  return effect !== 'unsent';
}

function closingsInRow(losses: readonly Loss[]): number {
  const { node } = losses[losses.length - 1];
  let count = 0;
  for (let i = losses.length - 1; losses[i]?.node === node && losses[i].closing !== 'none'; i--) {
    if (losses[i].closing === 'alone') count++;
  }
  return count;
}

function nodeCountOf(losses: readonly Loss[]): number {
  return losses.filter(({ node }, i) => !wasSilentWith(losses.slice(0, i), node)).length;
}
