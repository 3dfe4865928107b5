// The words by which proxies, nodes, the replication stream and files recognize receipts. docs/internals/receipts.md has the protocol.

import type { Arguments } from '@slotmesh/resp';
import { foldedNameOf, fourBytesAt, latin1Bytes } from '@slotmesh/resp/internal';

/** The command with which a proxy asks for receipts. It is in no command table, so it needs no permission. */
export const RECEIPTS_COMMAND = 'SLOTMESH.RECEIPTS';

/** The error for a write on a link that has to send OPEN again. The write has not run. */
export const RECEIPTS_CLOSED = 'TRYAGAIN this node keeps no receipts for the proxy at the moment';

/** Names a command of a link in the reply to OVERDUE. Any client may ask, so the name has only the last digits of the ticket. */
export function linkCommandName(ticket: string, number: number): string {
  return `${ticket.slice(-4)}/${number}`;
}

/** A note is an ECHO whose message begins with this text, because every server skips an ECHO. */
export const RECEIPT_NOTE_HEAD = 'slotmesh-receipt';

const ECHO = fourBytesAt(latin1Bytes('echo'), 0);
const [HEAD_0, HEAD_4, HEAD_8, HEAD_12] = [0, 4, 8, 12].map((at) =>
  fourBytesAt(latin1Bytes(RECEIPT_NOTE_HEAD), at),
);

/** Hot path. Whether a command of the replication stream or of an append-only file is a note about receipts. */
export function isReceiptNote(args: Arguments): boolean {
  if (args.count !== 2 || foldedNameOf(args) !== ECHO) return false;
  const { buffer, starts, ends } = args;
  const at = starts[1];
  return (
    ends[1] - at > RECEIPT_NOTE_HEAD.length &&
    fourBytesAt(buffer, at) === HEAD_0 &&
    fourBytesAt(buffer, at + 4) === HEAD_4 &&
    fourBytesAt(buffer, at + 8) === HEAD_8 &&
    fourBytesAt(buffer, at + 12) === HEAD_12
  );
}
