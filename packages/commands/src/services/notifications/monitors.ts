// MONITOR: clients that are shown every command.

import { type Arguments, writeLatin1 } from '@slotmesh/resp';
import type { Session } from '../../sessions/session.ts';
import type { Pushes } from './pushes.ts';
import { isSecret } from './redaction.ts';

const SPECIAL: ReadonlyMap<number, string> = new Map([
  [0x22, '\\"'],
  [0x5c, '\\\\'],
  [0x0a, '\\n'],
  [0x0d, '\\r'],
  [0x09, '\\t'],
  [0x07, '\\a'],
  [0x08, '\\b'],
]);

/** By a byte: how it is shown between quotes. */
const SHOWN: readonly string[] = Array.from({ length: 256 }, (_, byte) => {
  const isPrintable = byte >= 0x20 && byte < 0x7f;
  const plain = isPrintable
    ? String.fromCharCode(byte)
    : `\\x${byte.toString(16).padStart(2, '0')}`;
  return SPECIAL.get(byte) ?? plain;
});
/** A line may be four times as long as its command, so it is written in parts of this size. */
const PART_BYTES = 16 * 1024;

export class Monitors {
  /** How many there are; a field, for it is looked at after every command. */
  size = 0;
  readonly #pushes: Pushes;
  readonly #sessions = new Set<Session>();
  /** The part of the line that was not sent yet. */
  #part: Uint8Array = new Uint8Array(0);
  #length = 0;

  constructor(pushes: Pushes) {
    this.#pushes = pushes;
  }

  add(session: Session): void {
    if (session.closed) return;
    if (this.#part.length === 0) this.#part = new Uint8Array(PART_BYTES);
    session.isMonitor = true;
    this.#sessions.add(session);
    this.size = this.#sessions.size;
  }

  remove(session: Session): void {
    session.isMonitor = false;
    this.#sessions.delete(session);
    this.size = this.#sessions.size;
  }

  /** Shows a command that `by` has sent. `nowUs` is the wall clock. */
  show(by: Session, fullName: string, args: Arguments, nowUs: number): void {
    if (this.size === 0) return;
    const seconds = Math.floor(nowUs / 1_000_000);
    const fraction = String(Math.floor(nowUs % 1_000_000)).padStart(6, '0');
    this.#write(`+${seconds}.${fraction} [${by.database} ${by.address}]`);
    const { buffer, starts, ends } = args;
    for (let i = 0; i < args.count; i++) {
      this.#write(' "');
      if (isSecret(fullName, args, i)) this.#write('(redacted)');
      else for (let at = starts[i]; at < ends[i]; at++) this.#write(SHOWN[buffer[at]]);
      this.#write('"');
    }
    this.#write('\r\n');
    this.#send();
  }

  #write(text: string): void {
    if (this.#length + text.length > PART_BYTES) this.#send();
    writeLatin1(this.#part, this.#length, text);
    this.#length += text.length;
  }

  #send(): void {
    const bytes = this.#part.subarray(0, this.#length);
    this.#length = 0;
    for (const session of this.#sessions) {
      const { replyMode, closeAfterReply } = session;
      // Unlike published messages, these lines count as replies.
      if (replyMode === 'off' || replyMode === 'skip' || closeAfterReply) continue;
      this.#pushes.to(session).raw(bytes);
    }
  }
}
