// Hot path (per command). Follows the traffic of a Redis client, to know its state and its unanswered commands when the holder ends.

import { CommandDecoder, latin1, ReplyScanner } from '@slotmesh/resp';
import { Queue } from '../queue.ts';
import { nameOf } from '../refusals.ts';
import { relativeIds } from './blocked-commands.ts';
import { type Command, ConnectionState, onlySetsState } from './connection-state.ts';

/** After these, replies no longer match commands, or the client needs a disconnection to learn that it has missed messages. */
const ENDS_JOURNAL =
  /^([PS]?(UN)?SUBSCRIBE|MONITOR|P?SYNC|REPLCONF|CLIENT (REPLY|TRACKING)|QUIT|SHUTDOWN)$/;
/** HELLO with all its options. */
const WORDS_MAX = 7;
const NAME_BYTES_MAX = 16;
const FAILED = new Error('an error reply');
const NO_REPLY =
  '-ERR the process that held the database has ended before the reply came. The command may have run\r\n';

interface Unanswered {
  readonly name: string;
  /** Its first words, if they are needed later. */
  readonly command: Command | null;
  /** It is a blocking XREAD from the end of a stream. */
  readonly readsFromEnd: boolean;
  /** Its end in the client's bytes. */
  readonly end: number;
}

const carriesScript = (name: string): boolean => /^(EVAL(_RO)?|SCRIPT)$/.test(name);

export class StreamJournal {
  /** After the answered commands. Its transaction lacks the commands on data. */
  readonly state: ConnectionState = new ConnectionState();
  readonly #onScript: (command: Command) => void;
  readonly #decoder = new CommandDecoder();
  readonly #unanswered = new Queue<Unanswered>();
  /** The client's bytes from `#keptStart` on. */
  readonly #kept = new Queue<Buffer>();
  #keptStart = 0;
  #answeredBytes = 0;
  #sentBytes = 0;

  constructor(onScript: (command: Command) => void) {
    this.#onScript = onScript;
  }

  /** False if the connection can no longer be followed. */
  noteSent(chunk: Buffer): boolean {
    const decoder = this.#decoder;
    this.#kept.push(chunk);
    this.#sentBytes += chunk.length;
    decoder.push(chunk);
    try {
      while (decoder.next()) {
        const first = this.#word(0);
        const name = first === 'CLIENT' || first === 'HELLO' ? nameOf(this.#words(2)) : first;
        if (ENDS_JOURNAL.test(name)) return false;
        const isNeeded = name === 'EXEC' || onlySetsState(name) || carriesScript(name);
        const command = isNeeded ? this.#words(WORDS_MAX) : null;
        const readsFromEnd = name === 'XREAD' && relativeIds(this.#words(decoder.count)).length > 0;
        this.#unanswered.push({
          name,
          command,
          readsFromEnd,
          end: this.#sentBytes - decoder.buffered,
        });
      }
      return true;
    } catch {
      // The server reports the protocol error.
      return false;
    }
  }

  #word(i: number): string {
    const { buffer, starts, ends } = this.#decoder;
    return latin1(buffer, starts[i], Math.min(ends[i], starts[i] + NAME_BYTES_MAX)).toUpperCase();
  }

  #words(countMax: number): Command {
    const { count, buffer, starts, ends } = this.#decoder;
    return Array.from({ length: Math.min(count, countMax) }, (_, i) =>
      Buffer.from(buffer.subarray(starts[i], ends[i])),
    );
  }

  /** `head` is the first two characters of the reply. */
  noteReply(head: string): void {
    const answered = this.#unanswered.shift();
    if (answered === undefined) return;
    const { name, command, end } = answered;
    this.#answeredBytes = end;
    const kept = this.#kept;
    while (kept.first !== undefined && this.#keptStart + kept.first.length <= end) {
      this.#keptStart += kept.first.length;
      kept.shift();
    }
    if (command === null) return;
    const reply = head[0] === '-' ? FAILED : /\*\d/.test(head) ? [] : null;
    if (!carriesScript(name)) this.state.note(command, reply);
    else if (reply !== FAILED) this.#onScript(command);
  }

  get isIdle(): boolean {
    return this.#unanswered.length === 0;
  }

  /** Replies in place of a holder that has crashed. */
  *giveUp(): Iterable<string> {
    for (let next = this.#unanswered.first; next !== undefined; next = this.#unanswered.first) {
      const succeeds = this.state.transaction.length > 0 ? /^DISCARD$/ : /^(MULTI|(UN)?WATCH)$/;
      const reply = succeeds.test(next.name) ? '+OK\r\n' : NO_REPLY;
      this.noteReply(reply.slice(0, 2));
      yield reply;
    }
  }

  /** An error for a blocked XREAD that would miss entries at the next holder; null if there is no such command. */
  giveUpBlockedRead(): string | null {
    if (!this.#unanswered.first?.readsFromEnd || this.state.transaction.length > 0) return null;
    this.noteReply('-E');
    return '-ERR the process that held the database has ended. XREAD with $ or + may have missed entries\r\n';
  }

  /** All that the client has sent after its last answered command. */
  unansweredBytes(): Buffer[] {
    const skipped = this.#answeredBytes - this.#keptStart;
    return Array.from(this.#kept, (chunk, i) => chunk.subarray(i === 0 ? skipped : 0));
  }
}

/** Holds back an incomplete reply, because the next holder could not finish it. */
export class WholeReplies {
  readonly held: Buffer[] = [];
  readonly #end = new ReplyScanner();
  #head = '';

  /** Returns the bytes of the replies that this chunk completes. `onReply` gets the first two characters of each. */
  take(chunk: Buffer, onReply: (head: string) => void): Buffer[] {
    let at = 0;
    while (at < chunk.length) {
      this.#head += latin1(chunk, at, Math.min(at + 2 - this.#head.length, chunk.length));
      const end = this.#end.find(chunk, at, chunk.length);
      if (end < 0) break;
      onReply(this.#head);
      this.#head = '';
      at = end;
    }
    const whole = at === 0 ? [] : [...this.held.splice(0), chunk.subarray(0, at)];
    if (at < chunk.length) this.held.push(chunk.subarray(at));
    return whole;
  }
}
