// The requests of a link that has broken. With receipts, those of clients that had a write in flight wait until the shard has said what has
// run. They are then answered from the receipts, or sent again.

import { CommandFlag } from '@slotmesh/command-table';
import { RECEIPTS_COMMAND } from '@slotmesh/command-table/internal';
import { encodeCommand, type Reply } from '@slotmesh/resp';
import type { ClusterNode, NodeAddress, RoutedRequest } from '@slotmesh/router';
import type { PendingRequest } from '@slotmesh/router/internal';
import { decodeReply } from '../protocol/merge-replies.ts';
import { startTask, type Task, waitFor } from '../runtime/task.ts';
import type { Turn } from '../runtime/turn.ts';
import { AskError, askNode } from './ask-node.ts';
import { callBatch, type Routing } from './call-slot.ts';
import type { Greeting } from './greeting.ts';
import { type Outcome, outcomesOf, type Receipts, type SentRequest } from './receipt-rule.ts';
import { type BrokenLink, type LostRequest, STALL_MS } from './request-link.ts';

const STAR = 0x2a;
const COLON = 0x3a;
/** The node may be gone for good, and a client waits for its error meanwhile. */
const FORMER_OWNER_MS = 2000;
/** Commands that act on the node itself have neither flag. */
const REPLICATED = CommandFlag.write | CommandFlag.mayReplicate;

interface BrokenLinkHost extends Routing {
  readonly turn: Turn;
  readonly accesses: { plainGreeting(login: null): Greeting };
  readonly hasDurableWrites: boolean;
  /** The reads that a silent node has lost, while the proxy asks whether that node is alive. */
  readonly suspectedReads: Map<ClusterNode, RoutedRequest[]>;
  /** The lowest slot of each primary. */
  lowestSlots(): number[];
}

export function settleBrokenLink(host: BrokenLinkHost, link: BrokenLink): void {
  const { ticket, report } = link;
  if (link.hasStalled) noteSuspects(host, link);
  const requests = link.refusesWrites ? link.requests.map(asRefused) : link.requests;
  const writers = new Set<object>();
  for (const { request, wasSent } of ticket === null ? [] : requests) {
    if (wasSent && !request.isRead) writers.add(laneOf(request));
  }
  const waiting = requests.filter(({ request }) => writers.has(laneOf(request)));
  for (const { request } of waiting) host.router.suspend(request);
  // A link that has only read has not asked for receipts, so it does not know the kind of its shard.
  const isDurable = ticket !== null || link.refusesWrites || host.hasDurableWrites;
  for (const lost of requests) {
    if (writers.has(laneOf(lost.request))) continue;
    if (isDurable && lost.wasSent && lost.request.isRead) host.router.clear(lost.request);
    report(lost);
  }
  if (ticket === null || waiting.length === 0) return;
  // The router may be sending.
  host.turn.defer(() =>
    startTask(host.turn, askFor(host, ticket, waiting[0].request.slot, link.node), (receipts) =>
      resume(host, waiting, receipts, report),
    ),
  );
}

/** One question serves all links of a node. Each blocked client has a link of its own, and they all break together. */
function noteSuspects(host: BrokenLinkHost, { node, requests }: BrokenLink): void {
  const reads = requests.filter(({ request, wasSent }) => wasSent && request.isRead);
  if (reads.length === 0) return;
  const suspects = host.suspectedReads.get(node) ?? [];
  if (suspects.length === 0) {
    host.suspectedReads.set(node, suspects);
    host.turn.defer(() => startTask(host.turn, excuseIfAlive(host, node, suspects)));
  }
  for (const { request } of reads) suspects.push(request);
}

/** A node that answers at once was holding the replies, as a replaced primary does. No request has stopped it. */
function* excuseIfAlive(
  host: BrokenLinkHost,
  node: ClusterNode,
  suspects: readonly RoutedRequest[],
): Task<void> {
  const reply = yield* askOnce(host, node, ['PING'], STALL_MS);
  host.suspectedReads.delete(node);
  if (reply === 'PONG') for (const request of suspects) host.router.excuse(request, node);
}

/** Null if the node does not answer in time. */
function* askOnce(
  { network, accesses }: BrokenLinkHost,
  node: NodeAddress,
  command: readonly string[],
  timeoutMs: number,
): Task<Reply> {
  try {
    const greeting = accesses.plainGreeting(null);
    return (yield* askNode(network, node, greeting, [command], timeoutMs, { strings: false }))[0];
  } catch (error) {
    if (error instanceof AskError) return null;
    throw error;
  }
}

function asRefused(lost: LostRequest): LostRequest {
  return effectOf(lost.request as PendingRequest) === 'write' ? { ...lost, wasSent: false } : lost;
}

function resume(
  { router, time }: Routing,
  waiting: readonly LostRequest[],
  receipts: Receipts | null,
  report: BrokenLink['report'],
): void {
  const outcomes = outcomesOf(waiting.filter(({ wasSent }) => wasSent).map(describe), receipts);
  for (const [i, lost] of waiting.entries()) {
    // Requests that were not sent are the last ones.
    const outcome: Outcome = outcomes[i] ?? 'repeat';
    if (outcome instanceof Uint8Array) {
      router.executed(time.monotonicMs(), lost.request, outcome, 0, outcome.length);
      continue;
    }
    if (outcome === 'repeat' && lost.wasSent) router.clear(lost.request);
    report(lost);
  }
}

/**
 * Asks the primary of a slot of the link. If that one does not know the link, the slot may have moved, so all primaries are asked. The last
 * is the link's own node, whose shard may have given away all slots.
 */
function* askFor(
  host: BrokenLinkHost,
  ticket: string,
  slot: number,
  node: NodeAddress,
): Task<Receipts | null> {
  const close = (one: number): Uint8Array =>
    encodeCommand([RECEIPTS_COMMAND, 'CLOSE', ticket, String(one)]);
  const ask = (one: number): Task<Uint8Array> =>
    callBatch(
      host,
      { slot: one, bytes: close(one), replyCount: 1, isRead: true, needsPrimary: true },
      host.ownCaller,
    );
  const reply = yield* ask(slot);
  if (reply[0] !== COLON) return receiptsIn(decodeReply(reply));
  const slots = host.lowestSlots();
  if (slots.length === 1) return yield* askFormerOwner(host, ticket, node);
  const moved = yield* waitFor<Receipts | null>((done) => {
    let missing = slots.length;
    for (const one of slots) {
      startTask(host.turn, ask(one), (other) => {
        if (--missing === 0 || other[0] === STAR) done(receiptsIn(decodeReply(other)));
      });
    }
  });
  return moved ?? (yield* askFormerOwner(host, ticket, node));
}

function* askFormerOwner(
  host: BrokenLinkHost,
  ticket: string,
  node: NodeAddress,
): Task<Receipts | null> {
  return receiptsIn(
    yield* askOnce(host, node, [RECEIPTS_COMMAND, 'CLOSE', ticket], FORMER_OWNER_MS),
  );
}

function receiptsIn(list: Reply): Receipts | null {
  if (!Array.isArray(list)) return null;
  const replies = new Map<number, Uint8Array>();
  for (let i = 1; i + 1 < list.length; i += 2)
    replies.set(Number(list[i]), list[i + 1] as Uint8Array);
  return { doubtUpTo: Number(list[0]), replies };
}

function laneOf(request: RoutedRequest): object {
  return (request as PendingRequest).lane;
}

function describe({ request, isWrapped }: LostRequest): SentRequest {
  const { linkNumber, replyCount, lane } = request as PendingRequest;
  const count = isWrapped ? 3 : replyCount;
  return {
    number: linkNumber,
    count,
    effect: effectOf(request as PendingRequest),
    isWrapped,
    lane,
  };
}

function effectOf({ isRead, command, replyCount, wait }: PendingRequest): SentRequest['effect'] {
  if (isRead) return 'read';
  if (command === null) return replyCount > 1 || wait !== null ? 'write' : 'other';
  return (command.flags & REPLICATED) !== 0 ? 'write' : 'other';
}
