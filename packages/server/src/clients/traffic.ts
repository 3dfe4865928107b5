/** Counts of all clients together, for INFO. */
export interface Traffic {
  inputBytes: number;
  outputBytes: number;
  connections: number;
  rejected: number;
  /** Chunks read from connections, and written to them. */
  reads: number;
  writes: number;
  /** Those among them that an I/O thread has read or written. */
  threadedReads: number;
  threadedWrites: number;
  /** How often the reply buffer of a client was found smaller or larger than a second before. */
  replyBufferShrinks: number;
  replyBufferExpands: number;
  /** Clients that were closed for `client-query-buffer-limit`, and for `client-output-buffer-limit`. */
  inputLimitCloses: number;
  outputLimitCloses: number;
}

export function noTraffic(): Traffic {
  return {
    inputBytes: 0,
    outputBytes: 0,
    connections: 0,
    rejected: 0,
    reads: 0,
    writes: 0,
    threadedReads: 0,
    threadedWrites: 0,
    replyBufferShrinks: 0,
    replyBufferExpands: 0,
    inputLimitCloses: 0,
    outputLimitCloses: 0,
  };
}
