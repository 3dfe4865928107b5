// The words by which proxies, nodes, the replication stream and files recognize receipts. docs/internals/receipts.md has the protocol.

import type { Arguments } from './command-decoder.ts';
import { isWord } from './words.ts';

/** The command with which a proxy asks for receipts. It is in no command table, so it needs no permission. */
export const RECEIPTS_COMMAND = 'SLOTMESH.RECEIPTS';

/** The error for a write on a link that has to send OPEN again. The write has not run. */
export const RECEIPTS_CLOSED = 'TRYAGAIN this node keeps no receipts for the proxy at the moment';

/** A note is an ECHO whose message begins with this text, because every server skips an ECHO. */
export const RECEIPT_NOTE_HEAD = 'slotmesh-receipt';

/** Whether a command of the replication stream or of an append-only file is a note about receipts. */
export function isReceiptNote(args: Arguments): boolean {
  if (args.count !== 2 || !isWord(args, 0, 'ECHO')) return false;
  const { buffer, starts, ends } = args;
  if (ends[1] - starts[1] <= RECEIPT_NOTE_HEAD.length) return false;
  for (let i = 0; i < RECEIPT_NOTE_HEAD.length; i++) {
    if (buffer[starts[1] + i] !== RECEIPT_NOTE_HEAD.charCodeAt(i)) return false;
  }
  return true;
}
