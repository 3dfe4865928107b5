// Hot path: per batch and replica. Sends the log to the replicas with backpressure, and enforces their output limits
// (client-output-buffer-limit replica).

import type { Context } from './context.ts';
import { SEND_BYTES_MAX, SEND_WINDOW_BYTES } from './limits.ts';
import type { Replica } from './replica.ts';
import type { ReplicaTable } from './replica-table.ts';

/** Sends new bytes to every replica that is ready, and drops those that lag too far. */
export function flushStreams(context: Context, table: ReplicaTable): void {
  const { log } = context.history;
  if (log === null) return;
  if (table.attached.length === 0) {
    // The last replica may have left a long stream behind. A short one stays for its return.
    if (log.length - log.sizeBytes > SEND_WINDOW_BYTES) log.trim();
    return;
  }
  for (const replica of table.attached) {
    if (replica.isStreaming) flushStream(context, replica);
    if (replica.needsStream) checkOutput(context, table, replica);
  }
  table.holdLog();
  log.trim();
}

function flushStream(context: Context, replica: Replica): void {
  const { log } = context.history;
  if (log === null) return;
  while (replica.sentOffset < log.end && replica.inFlightBytes < SEND_WINDOW_BYTES) {
    const bytes = log.read(replica.sentOffset + 1, SEND_BYTES_MAX);
    if (bytes.length === 0) return;
    replica.sentOffset += bytes.length;
    sendBytes(context, replica, bytes);
  }
}

/** Sends bytes, and counts them as in flight until `sent`. */
export function sendBytes(context: Context, replica: Replica, bytes: Uint8Array): void {
  if (replica.inFlightBytes === 0) replica.progressMs = context.nowMs;
  replica.inFlightBytes += bytes.length;
  context.push({ kind: 'send', client: replica.client, bytes });
}

function checkOutput(context: Context, table: ReplicaTable, replica: Replica): void {
  const { options, nowMs, history } = context;
  const { outputHardBytesMax, outputSoftBytesMax, outputSoftMs, backlogBytes } = options;
  // The snapshot does not count: one that is larger than the limit could never be sent.
  const waiting = Math.min(
    history.offset - replica.sentOffset + replica.inFlightBytes,
    history.offset - replica.streamOffset,
  );
  // A limit below the backlog's size would only make the replica reconnect for the same bytes.
  if (outputHardBytesMax > 0 && waiting > Math.max(outputHardBytesMax, backlogBytes)) {
    table.drop(replica, 'outputHardLimit');
  } else if (outputSoftBytesMax === 0 || waiting <= outputSoftBytesMax) {
    replica.softLimitSinceMs = -1;
  } else if (replica.softLimitSinceMs < 0) {
    replica.softLimitSinceMs = nowMs;
  } else if (nowMs - replica.softLimitSinceMs > outputSoftMs) {
    table.drop(replica, 'outputSoftLimit');
  }
}
