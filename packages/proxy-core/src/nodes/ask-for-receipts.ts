// Asks the shard of a broken link what has run.

import { RECEIPTS_COMMAND } from '@slotmesh/command-table/internal';
import { encodeCommand, type Reply } from '@slotmesh/resp';
import type { NodeAddress } from '@slotmesh/router';
import { decodeReply } from '../protocol/merge-replies.ts';
import { startTask, type Task, waitFor } from '../runtime/task.ts';
import type { Turn } from '../runtime/turn.ts';
import { AskError, askNode } from './ask-node.ts';
import { callBatch, type Routing } from './call-slot.ts';
import type { Greeting } from './greeting.ts';
import type { Receipts } from './receipt-rule.ts';
import { SILENCE_MS } from './silence-limits.ts';

const STAR = 0x2a;
const COLON = 0x3a;

export interface ReceiptsAsker extends Routing {
  readonly turn: Turn;
  readonly accesses: { plainGreeting(login: null): Greeting };
  /** The lowest slot of each primary. */
  lowestSlots(): number[];
}

/**
 * Asks the primary of a slot of the link. If that one does not know the link, the slot may have moved, so all primaries are asked. The last
 * is the link's own node, whose shard may have given away all slots.
 */
export function* askForReceipts(
  host: ReceiptsAsker,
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
  // The router may be sending.
  yield* waitFor<void>((resume) => resume());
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

/** The node may be gone for good, and a client waits for its error meanwhile. */
function* askFormerOwner(
  { network, accesses }: ReceiptsAsker,
  ticket: string,
  node: NodeAddress,
): Task<Receipts | null> {
  const question = [[RECEIPTS_COMMAND, 'CLOSE', ticket]];
  const greeting = accesses.plainGreeting(null);
  try {
    const options = { strings: false };
    const [reply] = yield* askNode(network, node, greeting, question, SILENCE_MS.stuck, options);
    return receiptsIn(reply);
  } catch (error) {
    if (error instanceof AskError) return null;
    throw error;
  }
}

function receiptsIn(list: Reply): Receipts | null {
  if (!Array.isArray(list)) return null;
  const replies = new Map<number, Uint8Array>();
  for (let i = 1; i + 1 < list.length; i += 2)
    replies.set(Number(list[i]), list[i + 1] as Uint8Array);
  return { doubtUpTo: Number(list[0]), replies };
}
