// BLPOP and BRPOP with lists in several slots.
//
// A blocking pop on each node could take several elements at once. So the proxy asks for the lengths, and pops from the first list that
// has an element. While all are empty it waits for a signal (`list-signals.ts`).

import { keySlot } from '@slotmesh/crc16-slots';
import { TextMap } from '@slotmesh/machine/internal';
import { type Arguments, type CommandArgument, encodeCommand, latin1 } from '@slotmesh/resp';
import { callSlot } from '../nodes/call-slot.ts';
import type { SharedCaller } from '../nodes/caller.ts';
import { NO_REPLY } from '../nodes/pinned-caller.ts';
import { listArguments, textAt, wordAt } from '../protocol/arguments.ts';
import {
  arrayOf,
  errorReply,
  isString,
  nullArray,
  stringIn,
  stringReply,
} from '../protocol/merge-replies.ts';
import { startsWith, utf8Text } from '../runtime/bytes.ts';
import { all, type Task, waitFor } from '../runtime/task.ts';
import type { Sender } from '../transactions/slot-transaction.ts';
import type { SessionHost } from './session-host.ts';

const MINUS = 0x2d;
const SECONDS = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;

type PoppingClient = Pick<Sender, 'access' | 'caller'> & { readonly proxy: SessionHost };

/** Whether a command is one that {@link SplitPop} executes. */
export function isListPop(name: string | undefined): boolean {
  return name === 'blpop' || name === 'brpop';
}

export class SplitPop {
  readonly #client: PoppingClient;
  readonly #keys: readonly Uint8Array[];
  readonly #timeout: string;
  readonly #side: 'L' | 'R';
  #hasTimedOut = false;
  #isInterrupted = false;
  #wake: () => void = () => undefined;

  constructor(client: PoppingClient, args: Arguments) {
    const keys = listArguments(args).slice(1, -1);
    this.#client = client;
    // Sidekiq repeats a queue to give it a weight.
    const byName = new TextMap<Uint8Array>();
    for (const key of keys) byName.set(latin1(key), key);
    this.#keys = [...byName.values()];
    this.#timeout = textAt(args, args.count - 1);
    this.#side = wordAt(args, 0) === 'blpop' ? 'L' : 'R';
  }

  /** Returns the client's reply, or {@link NO_REPLY} if it was interrupted. */
  *run(): Task<Uint8Array> {
    const timeoutMs = Number(this.#timeout) * 1000;
    if (!SECONDS.test(this.#timeout))
      return errorReply('ERR timeout is not a float or out of range');
    if (timeoutMs < 0) return errorReply('ERR timeout is negative');
    if (timeoutMs >= 2 ** 63) return errorReply('ERR timeout is out of range');
    const expire = (): void => {
      this.#hasTimedOut = true;
      this.#wake();
    };
    const timer = timeoutMs > 0 ? this.#client.proxy.time.after(timeoutMs, expire) : null;
    let reply = yield* this.#popFirst();
    while (reply === null && !this.#hasEnded) {
      yield* this.#untilSignal();
      if (!this.#hasEnded) reply = yield* this.#popFirst();
    }
    timer?.cancel();
    return reply ?? (this.#isInterrupted ? NO_REPLY : nullArray(this.#client.access.protocol));
  }

  /** The client may be gone. An element that is in flight goes back to its list. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.#wake();
  }

  get #hasEnded(): boolean {
    return this.#hasTimedOut || this.#isInterrupted;
  }

  #untilSignal(): Task<void> {
    return waitFor((resume) => {
      this.#wake = () => {
        stopListening();
        resume();
      };
      const stopListening = this.#client.access.listSignals.listen(this.#keys, this.#wake);
    });
  }

  /** Null if all lists are empty. Only a list with elements gets a write, so a node that fails while idle causes no error. */
  *#popFirst(): Task<Uint8Array | null> {
    const lengths = yield* all(this.#keys.map((key) => this.#call('LLEN', key)));
    for (const [i, key] of this.#keys.entries()) {
      if (this.#isInterrupted) return null;
      if (lengths[i][0] === MINUS) return lengths[i];
      if (startsWith(lengths[i], ':0')) continue;
      const element = yield* this.#call(`${this.#side}POP`, key);
      if (element[0] === MINUS) return element;
      // Another client was faster.
      if (!isString(element)) continue;
      if (!this.#isInterrupted) return arrayOf([stringReply(key), element]);
      yield* this.#putBack(key, stringIn(element));
    }
    return null;
  }

  *#putBack(key: Uint8Array, element: Uint8Array): Task<void> {
    const { caller, proxy } = this.#client;
    const reply = yield* this.#call(`${this.#side}PUSH`, key, [element], caller.detached());
    if (reply[0] !== MINUS) return;
    const cause = utf8Text(reply.subarray(1, -2));
    proxy.log.warning(`An element for a client that has left may be lost: ${cause}`);
  }

  #call(
    name: string,
    key: Uint8Array,
    rest: readonly CommandArgument[] = [],
    caller: SharedCaller = this.#client.caller,
  ): Task<Uint8Array> {
    const command = encodeCommand([name, key, ...rest]);
    return callSlot(this.#client.proxy.cluster, keySlot(key), command, caller);
  }
}
