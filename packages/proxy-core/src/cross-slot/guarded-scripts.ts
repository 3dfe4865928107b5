// While databases are emulated, the nodes run each script with a guard (`script-guard.ts`). That changes its SHA-1, so the proxy
// translates the digests of its clients. No script runs by a digest that the proxy cannot translate.

import { sha1Hex } from '@slotmesh/acl';
import { type Arguments, encodeCommand } from '@slotmesh/resp';
import { callSlot } from '../nodes/call-slot.ts';
import type { Cluster } from '../nodes/cluster.ts';
import { integerAt, withChanges, wordAt } from '../protocol/arguments.ts';
import { errorOf, isString, stringIn } from '../protocol/merge-replies.ts';
import { latin1Bytes } from '../runtime/bytes.ts';
import { all, type Task } from '../runtime/task.ts';
import { learnedKeyRules } from './key-rules.ts';
import { guardedLibrary, guardedScript } from './script-guard.ts';

/** About 2 MB. Beyond it the oldest digest is forgotten. */
const DIGESTS_MAX = 10_000;
const DIGEST_LENGTH = 40;
/** No script has this digest, so the node answers NOSCRIPT. */
const NO_SCRIPT = '0'.repeat(DIGEST_LENGTH);
const SCRIPT_COMMANDS = /^(eval(sha)?(_ro)?|script exists|function load)$/;

/** Hot path: per command. The name of a command that {@link GuardedScripts.translate} changes, or null. */
export function scriptCommandOf(args: Arguments): string | null {
  const second = String.fromCharCode(args.buffer[args.starts[0] + 1] | 0x20);
  if (args.count < 3 || (second !== 'v' && second !== 'c' && second !== 'u')) return null;
  const first = wordAt(args, 0);
  const name = first === 'script' || first === 'function' ? `${first} ${wordAt(args, 1)}` : first;
  return SCRIPT_COMMANDS.test(name) ? name : null;
}

export class GuardedScripts {
  readonly #cluster: Cluster;
  /** The digest with the guard, by the one without it. */
  readonly #digests = new Map<string, Uint8Array>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Remembers the digest of a script, and returns its text with the guard. */
  add(source: Uint8Array): Uint8Array {
    const digests = this.#digests;
    const guarded = guardedScript(source);
    const digest = sha1Hex(source);
    if (!digests.has(digest)) digests.set(digest, latin1Bytes(sha1Hex(guarded)));
    if (digests.size > DIGESTS_MAX) digests.delete(digests.keys().next().value as string);
    return guarded;
  }

  /** Whether {@link translate} knows enough for the command. If not, {@link prepare} comes first. */
  isPrepared(name: string, args: Arguments, hasLogin: boolean): boolean {
    if ((hasLogin || name === 'function load') && this.#cluster.isLearning) return false;
    return digestPositions(name, args).every((at) => this.#digests.has(wordAt(args, at)));
  }

  /** Waits for the nodes' commands. Asks for scripts that another process has loaded, and loads them with the guard. Redis has no SCRIPT SHOW. */
  *prepare(name: string, args: Arguments): Task<void> {
    yield* this.#cluster.untilLearnedOrUnreachable();
    for (const at of digestPositions(name, args)) {
      const digest = wordAt(args, at);
      if (this.#digests.has(digest) || digest.length !== DIGEST_LENGTH) continue;
      const shown = (yield* this.#askAll(['SCRIPT', 'SHOW', digest])).find(isString);
      if (shown === undefined) continue;
      const source = stringIn(shown);
      const replies = yield* this.#askAll(['SCRIPT', 'LOAD', guardedScript(source)]);
      if (errorOf(replies) === null) this.add(source);
    }
  }

  *#askAll(words: readonly (string | Uint8Array)[]): Task<readonly Uint8Array[]> {
    const cluster = this.#cluster;
    yield* cluster.primaries.update();
    const command = encodeCommand(words);
    return yield* all(cluster.lowestSlots().map((slot) => callSlot(cluster, slot, command)));
  }

  /** The command as the nodes get it. `name` is the result of {@link scriptCommandOf}. A client that `hasLogin` may lack COMMAND GETKEYS. */
  translate(name: string, args: Arguments, prefix: string, hasLogin: boolean): Arguments {
    const keyRules = learnedKeyRules(this.#cluster.finder.learned);
    const { buffer, starts, ends, count } = args;
    const bytesAt = (i: number) => buffer.subarray(starts[i], ends[i]);
    const changes = new Map<number, Uint8Array>();
    for (const at of digestPositions(name, args)) {
      changes.set(at, this.#digests.get(wordAt(args, at)) ?? latin1Bytes(NO_SCRIPT));
    }
    if (name === 'eval' || name === 'eval_ro') changes.set(1, this.add(bytesAt(1)));
    if (name === 'function load')
      changes.set(count - 1, guardedLibrary(bytesAt(count - 1), keyRules));
    // The prefix must not take the place of a missing key.
    if (name.startsWith('eval') && (integerAt(args, 2) ?? count) <= count - 3) {
      changes.set(count, latin1Bytes(hasLogin ? prefix + keyRules : prefix));
    }
    return withChanges(args, changes);
  }
}

function digestPositions(name: string, { count }: Arguments): number[] {
  if (name === 'script exists') {
    // Further ones stay as they are, so that a long command takes no heap.
    return Array.from({ length: Math.min(count - 2, DIGESTS_MAX) }, (_, i) => i + 2);
  }
  return name.startsWith('evalsha') ? [1] : [];
}
