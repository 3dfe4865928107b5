// Lets a simulation see every command that runs. The handlers are wrapped, so a server without a watcher pays nothing.

import type { Command } from '@slotmesh/command-table';
import { type Arguments, latin1, type ReplyWriter } from '@slotmesh/resp';
import type { Session } from '../sessions/session.ts';
import type { CommandHandler } from './command-handler.ts';

const MINUS = 0x2d;

/** One run of a command. Valid until the watcher returns. */
export interface WatchedCall {
  /** The commands of a script run in a session whose `caller` is that of the client. */
  readonly session: Session;
  readonly command: Command;
  /** The Unix time that the command sees, ms. */
  readonly nowMs: number;
  /** It runs inside a transaction or a script. */
  readonly isInner: boolean;
  /** The command runs again: its client was blocked, or its script was paused. */
  readonly isRepeated: boolean;
}

/** Sees the commands of clients, transactions, scripts and the primary's stream. It must not change the server's data. */
export interface CommandWatcher {
  beginning(call: WatchedCall, args: Arguments): void;
  ended(call: WatchedCall, end: CallEnd): void;
}

export interface CallEnd {
  /** The reply if that is an error, without its minus sign. */
  readonly error: string | null;
  /** For a script or EXEC: the gate has taken back all that it did. */
  readonly isWithdrawn: boolean;
}

export function watched(handler: CommandHandler, watcher: CommandWatcher): CommandHandler {
  return (context, args, reply) => {
    const before = reply.length;
    watcher.beginning(context, args);
    handler(context, args, reply);
    const isWithdrawn = context.gate.unit.withdrawal !== null;
    watcher.ended(context, { error: errorAt(reply, before), isWithdrawn });
  };
}

function errorAt(reply: ReplyWriter, offset: number): string | null {
  return reply.read((bytes, start, end) => {
    const at = start + offset;
    return at < end && bytes[at] === MINUS ? latin1(bytes, at + 1, end - 2) : null;
  });
}
