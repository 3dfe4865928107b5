// Hot path: per transaction and per script. Makes one reply of the replies to several commands that were sent together.

import { type RoutedRequest, refusalOf } from '@slotmesh/router';
import { concatBytes, startsWith, utf8Bytes } from '../runtime/bytes.ts';

const MINUS = 0x2d;
const ABORTED = '-EXECABORT Transaction discarded because of: ';
const DOWN_IN_SCRIPT = '-ERR Script attempted to execute a command while the cluster is down';
const DOWN = utf8Bytes('-CLUSTERDOWN The cluster is down\r\n');

/** Whether the request is a batch that begins with MULTI. */
export function isTransaction({ replyCount, bytes, start }: RoutedRequest): boolean {
  return replyCount > 1 && startsWith(bytes, '*1\r\n$5\r\nMULTI\r\n', start);
}

/** Collects the replies to one batch at a time. */
export class BatchReplies {
  /** The first error of the batch, and the index of its command. Valid until the next batch begins. */
  firstError: Uint8Array | null = null;
  firstErrorAt = -1;
  #count = 0;

  /** Adds the reply `bytes[start, end)`. Returns whether it was the last of `replyCount`. */
  add(bytes: Uint8Array, start: number, end: number, replyCount: number): boolean {
    if (this.#count === 0) this.firstError = null;
    if (bytes[start] === MINUS && this.firstError === null) {
      this.firstError = bytes.slice(start, end);
      this.firstErrorAt = this.#count;
    }
    if (++this.#count < replyCount) return false;
    this.#count = 0;
    return true;
  }
}

/** Whether the error says that nothing was executed, because the primary has too few replicas. */
export function lacksReplicas(bytes: Uint8Array, start: number, isBatch: boolean): boolean {
  return startsWith(bytes, isBatch ? `${ABORTED}NOREPLICAS ` : '-NOREPLICAS ', start);
}

/** The same, because the primary cannot write its files. */
export function lacksDisk(bytes: Uint8Array, start: number, isBatch: boolean): boolean {
  return startsWith(bytes, isBatch ? `${ABORTED}MISCONF ` : '-MISCONF ', start);
}

/** The refusal that stands for a script's reply, if the script has met a cluster that is down. A node lets one without keys begin then. */
export function refusalInScript(bytes: Uint8Array, start: number): Uint8Array | null {
  return startsWith(bytes, DOWN_IN_SCRIPT, start) ? DOWN : null;
}

/** The cause in an error of EXEC that names one. Other errors stay as they are. */
export function causeOf(error: Uint8Array): Uint8Array {
  if (!startsWith(error, ABORTED)) return error;
  return concatBytes([Uint8Array.of(MINUS), error.subarray(ABORTED.length)]);
}

/**
 * The reply to a batch in which command `at` has failed first. A refusal is laid bare for the router. EXECABORT promises that nothing
 * was executed, which is true only if the first command, MULTI, has succeeded.
 */
export function batchError(error: Uint8Array, at: number, isAborted: boolean): Uint8Array {
  const cause = causeOf(error);
  if (refusalOf(cause, 0, cause.length) !== null) return cause;
  if (at === 0 || !isAborted || startsWith(error, '-EXECABORT ')) return error;
  return concatBytes([utf8Bytes(ABORTED), error.subarray(1)]);
}
