import { CommandError } from '@slotmesh/extension';

/** Arrays and objects around a value, as in RedisJSON. */
export const DEPTH_MAX = 127;
/** The values in one reply: the size limit of a string. The server applies that limit to documents. */
const REPLY_BYTES_MAX: number = 512 * 1024 * 1024;
/** A parsed path is on the JavaScript heap. */
export const PATH_BYTES_MAX: number = 256 * 1024;
/** Segments and calls of a path, including those in the longest test of each filter. Each takes room on the stack. */
export const PATH_SEGMENTS_MAX = 512;
/** Parentheses, filters and literals inside each other, as in RedisJSON. */
export const PATH_NESTING_MAX = 128;
/** Groups and classes inside each other in a regular expression. */
export const NESTING_MAX = 64;
/** Matches in one command. Each takes a few words on the JavaScript heap. */
const MATCHES_MAX = 2_000_000;
/** Bytes of a regular expression, and its states once repetitions are written out. */
export const PATTERN_SIZE_MAX = 10_000;

/** Work that any command may do: a few seconds, well below the default node timeout. The unit is the scan of one byte. */
export const DEFAULT_WORK_MAX = 500_000_000;
/** Enough for a few passes over each document, but not for a pass per value. */
const WORK_PER_DOCUMENT_BYTE = 16;
/** The work of visiting one value. */
export const VISIT_WORK = 16;

/** What one command may still spend. A replayed command has no limit, because its primary has accepted it. */
export class Budget {
  readonly isLimited: boolean;
  /** The reply lists the matches of `..` in Upstash's order. */
  readonly listsNestedFirst: boolean;
  #work: number;
  #matches = MATCHES_MAX;
  #replyBytes = REPLY_BYTES_MAX;

  constructor(isLimited: boolean, workMax: number = DEFAULT_WORK_MAX, listsNestedFirst = false) {
    this.listsNestedFirst = listsNestedFirst;
    this.#work = workMax;
    this.isLimited = isLimited;
  }

  allowFor(documentBytes: number): void {
    this.#work += documentBytes * WORK_PER_DOCUMENT_BYTE;
  }

  spend(work: number): void {
    this.#work -= work;
    if (this.#work < 0 && this.isLimited) {
      throw new CommandError(
        'ERR the path takes too much work for a document of this size (slotmesh-json-max-work)',
      );
    }
  }

  /** A value that a path makes. This takes back what `allowFor` grants for it, or a path could raise its own limit. */
  countComputed(bytes: number): void {
    this.spend(4 * VISIT_WORK + bytes * (WORK_PER_DOCUMENT_BYTE + 2));
    if (bytes > REPLY_BYTES_MAX && this.isLimited) {
      throw new CommandError(`ERR the path computes a value of more than ${REPLY_BYTES_MAX} bytes`);
    }
  }

  countMatch(): void {
    if (--this.#matches < 0 && this.isLimited) {
      throw new CommandError(`ERR the path has more than ${MATCHES_MAX} matches`);
    }
  }

  countReply(bytes: number): void {
    this.#replyBytes -= bytes;
    if (this.#replyBytes < 0 && this.isLimited) {
      throw new CommandError(`ERR the reply would be larger than ${REPLY_BYTES_MAX} bytes`);
    }
  }
}
