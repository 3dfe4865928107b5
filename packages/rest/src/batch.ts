// Hot path: per request. Runs the commands of one request, in order or as a transaction.

import { type Grant, generateToken } from './access.ts';
import {
  abortReason,
  isRead,
  LISTS_KEYS,
  readOnlyError,
  refusalOf,
  wordsOf,
} from './command-rules.ts';
import type { RestOptions } from './contract.ts';
import { type Budget, Refusal } from './limits.ts';
import type { Link, Steps } from './link.ts';
import { ARRAY, type RespValues } from './resp-values.ts';
import { addTypes, withoutTypeOption } from './scan-types.ts';

/** The proxy's errors for a write or a slow read that was in flight to a failed node, and for a command before it. */
const LOST =
  /^ERR connection to the node lost, the command may have been executed|^TRYAGAIN slot \d+ refused this command/;

/** What the sessions of a gateway share. */
export interface Shared {
  readonly options: RestOptions;
  readonly budget: Budget;
  /** The server's category `@read`, once it was needed. */
  reads: ReadonlySet<string> | null;
  responseCount: number;
}

/** Commands are known by their offsets in `commands`, and replies by theirs in the link. */
export class Batch {
  readonly #shared: Shared;
  readonly #link: Link;
  readonly #commands: RespValues;
  readonly #grant: Grant;
  /** Link checkers and caches send HEAD, and expect no effect. */
  readonly #isHead: boolean;

  constructor(shared: Shared, link: Link, commands: RespValues, grant: Grant, isHead: boolean) {
    this.#shared = shared;
    this.#link = link;
    this.#commands = commands;
    this.#grant = grant;
    this.#isHead = isHead;
  }

  /** Returns a reply for each command. */
  *inOrder(offsets: readonly number[]): Steps<number[]> {
    const commands = this.#commands;
    const link = this.#link;
    const reads = this.#grant.isReadOnly || this.#isHead ? yield* this.#reads() : null;
    const results: number[] = [];
    const { length } = commands;
    for (let i = 0; i < offsets.length; i++) {
      const at = offsets[i];
      const name = nameAt(commands, at);
      const refusal = this.#refusalOf(name, at, reads);
      const scan = name === 'scan' ? withoutTypeOption(commands, at) : null;
      // Upstash accepts UNLINK without a key.
      const isEmpty = name === 'unlink' && commands.countAt(at) === 1;
      const makesToken = name === 'acl' && wordsOf(commands, at)[1] === 'gentoken';
      if (refusal === null && scan === null && !isEmpty && !makesToken) continue;
      for (const reply of yield* this.#send(offsets.slice(results.length, i), at))
        results.push(reply);
      if (refusal !== null) results.push(link.replies.addError(refusal));
      else if (scan !== null) results.push(yield* addTypes(link, (yield* link.call(...scan))[0]));
      else if (makesToken)
        results.push(generateToken(commands, at, this.#grant, this.#shared.options, link.replies));
      else {
        results.push(link.replies.length);
        link.replies.ascii(':0\r\n');
      }
    }
    if (results.length === 0) return yield* this.#send(offsets, length);
    return results.concat(yield* this.#send(offsets.slice(results.length), length));
  }

  /** The same. Throws a {@link Refusal} if the transaction is discarded. */
  *asTransaction(offsets: readonly number[]): Steps<number[]> {
    const commands = this.#commands;
    const { replies } = this.#link;
    const { onRepeat } = this.#shared.options;
    const reads = this.#grant.isReadOnly || this.#isHead ? yield* this.#reads() : null;
    for (const at of offsets) {
      const refusal = this.#refusalOf(nameAt(commands, at), at, reads);
      if (refusal !== null) throw new Refusal(400, refusal);
    }
    commands.addCommand(['EXEC']);
    const { length } = offsets;
    let results = yield* this.#sendTransaction(length + 1);
    if (onRepeat !== undefined && this.#isLost(results[length])) {
      onRepeat(length);
      const lost = results[length];
      results = yield* this.#sendTransaction(length + 1);
      results[length] = this.#afterRepeat(lost, results[length]);
    }
    if (replies.countAt(results[length]) === length) return replies.elementsAt(results[length]);
    throw new Refusal(400, abortReason(results.flatMap((at) => replies.errorAt(at) ?? [])));
  }

  /** `reads` is given if the request may only read. */
  #refusalOf(name: string, at: number, reads: ReadonlySet<string> | null): string | null {
    const commands = this.#commands;
    const refusal = commands.errorAt(at) ?? refusalOf(name, () => wordsOf(commands, at));
    if (refusal !== null || reads === null) return refusal;
    const onlyReads = isRead(commands, at, reads);
    if (this.#grant.isReadOnly)
      return onlyReads && !LISTS_KEYS.has(name) ? null : readOnlyError(name);
    return onlyReads || name === 'info'
      ? null
      : `ERR a HEAD request may only read: use POST for '${name}'`;
  }

  *#sendTransaction(count: number): Steps<number[]> {
    const link = this.#link;
    // After a refused MULTI, the commands would run one by one.
    const error = link.replies.errorAt((yield* link.call('MULTI'))[0]);
    if (error !== null) throw new Refusal(400, error);
    const results = yield* link.exchange(this.#commands.view(), count);
    link.isUnbegun = false;
    return results;
  }

  /** Sends commands that follow each other up to `end`. */
  *#send(offsets: readonly number[], end: number): Steps<number[]> {
    const link = this.#link;
    const { bytes } = this.#commands;
    const { onRepeat } = this.#shared.options;
    const results = yield* link.exchange(bytes.subarray(offsets[0], end), offsets.length);
    link.isUnbegun = false;
    const first = onRepeat === undefined ? -1 : results.findIndex((at) => this.#isLost(at));
    if (first < 0) return results;
    // To keep the order, all later commands run again too. So none of them may be a write that is known to have run.
    const reads = yield* this.#reads();
    const mayRepeat = (at: number, i: number): boolean =>
      i < first || this.#isLost(at) || isRead(this.#commands, offsets[i], reads);
    if (!results.every(mayRepeat)) return results;
    const count = offsets.length - first;
    onRepeat?.(count);
    const again = yield* link.exchange(bytes.subarray(offsets[first], end), count);
    return results.map((at, i) => (i < first ? at : this.#afterRepeat(at, again[i - first])));
  }

  /** An error of the second attempt must not suggest that the first had no effect. */
  #afterRepeat(first: number, second: number): number {
    const { replies } = this.#link;
    const error = replies.errorAt(second);
    if (error === null || !this.#isLost(first)) return second;
    return replies.addError(`${error} (an earlier attempt may have been executed)`);
  }

  #isLost(reply: number): boolean {
    const error = this.#link.replies.errorAt(reply);
    return error !== null && LOST.test(error);
  }

  /** The server is asked, because extensions have reads of their own. */
  *#reads(): Steps<ReadonlySet<string>> {
    if (this.#shared.reads !== null) return this.#shared.reads;
    const { replies } = this.#link;
    const [at] = yield* this.#link.call('COMMAND', 'LIST', 'FILTERBY', 'ACLCAT', 'read');
    const names = new Set(replies.elementsAt(at).map((name) => replies.wordAt(name)));
    if (replies.bytes[at] === ARRAY) this.#shared.reads = names;
    else if (this.#grant.isReadOnly) throw new Refusal(400, replies.textAt(at));
    return names;
  }
}

/** Empty for an error that stands in place of a command. */
function nameAt(commands: RespValues, at: number): string {
  return commands.bytes[at] === ARRAY ? commands.wordAt(commands.lineEnd(at)) : '';
}
