// What one client costs in memory: for CLIENT LIST, for the figures of INFO, and for `maxmemory-clients`.

import { ownBytes, tableBytes } from './client-budget.ts';
import type { Session } from './session.ts';

/** Objects of a connection at rest, measured as growth of the heap with a thousand of them. */
const SESSION_BYTES = 6 * 1024;

export interface ClientMemory {
  /** Bytes received and not executed yet. */
  readonly inputBytes: number;
  /** Commands between MULTI and EXEC, and the names of watched keys. */
  readonly transactionBytes: number;
  /** The buffer that replies are written to, whatever is in it. */
  readonly replyBufferBytes: number;
  /** Replies that have left that buffer and not the process. */
  readonly outputBytes: number;
  /** Replies in the buffer that have to wait, because older output is unsent. All others leave at the end of the turn. */
  readonly waitingReplyBytes: number;
  readonly totalBytes: number;
}

export function clientMemory(session: Session): ClientMemory {
  const { transport, reply, transaction, names, blockedCall } = session;
  const { inputBytes, outputBytes } = transport;
  const transactionBytes = (transaction?.bytes ?? 0) + names.watched.bytes;
  const replyBufferBytes = reply.heldBytes;
  const waitingReplyBytes = outputBytes > 0 ? reply.length : 0;
  let keptBytes = 0;
  for (const { buffer } of session.kept) keptBytes += buffer.length;
  return {
    inputBytes: inputBytes + keptBytes,
    transactionBytes,
    replyBufferBytes,
    outputBytes,
    waitingReplyBytes,
    totalBytes:
      SESSION_BYTES +
      inputBytes +
      keptBytes +
      (blockedCall?.args.buffer.length ?? 0) +
      // Long replies are in further buffers.
      Math.max(replyBufferBytes, waitingReplyBytes) +
      outputBytes +
      tableBytes(session) +
      ownBytes(session),
  };
}
