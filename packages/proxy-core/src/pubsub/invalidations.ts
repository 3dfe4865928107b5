// Brings the messages of CLIENT TRACKING to a client. The target of REDIRECT may belong to another worker.

import { isWord } from '@slotmesh/command-table';
import { type Arguments, encodeCommand, latin1, ReplyWriter } from '@slotmesh/resp';
import { integerAt, listArguments, wordAt } from '../protocol/arguments.ts';
import { takeAll } from '../protocol/merge-replies.ts';
import { latin1Bytes, startsWith } from '../runtime/bytes.ts';
import type { Peers } from '../runtime/peers.ts';
import { type Task, waitFor } from '../runtime/task.ts';
import { MESSAGE_KEYS_MAX } from './tracking-table.ts';

/** Between workers only: `INVALIDATE id ALL`, or `INVALIDATE id KEYS name...`. The worker that has the client answers 1. */
const FORWARD = 'INVALIDATE';
const writer = new ReplyWriter();

/** Null stands for all keys. */
type Names = readonly string[] | null;

export interface Receiver {
  readonly protocol: 2 | 3;
  readonly isSubscribed: boolean;
  /** Sends `bytes[start, end)` between two replies. */
  push(bytes: Uint8Array, start: number, end: number): void;
}

export interface Receivers {
  /** Null if this is the only worker. */
  readonly peers: Peers | null;
  /** Among the clients of this worker. */
  clientWithId(id: number): Receiver | undefined;
}

/** A client of RESP2 gets the message only while it is subscribed, as in Redis. */
export function deliver(receiver: Receiver, names: Names): void {
  if (names?.length === 0 || (receiver.protocol === 2 && !receiver.isSubscribed)) return;
  const words = receiver.protocol === 3 ? ['invalidate'] : ['message', '__redis__:invalidate'];
  writer.protocol = receiver.protocol;
  writer.push(words.length + 1);
  for (const word of words) writer.text(word);
  if (names === null) writer.null();
  else writer.array(names.length);
  for (const name of names ?? []) writer.latin1(name);
  const message = takeAll(writer);
  receiver.push(message, 0, message.length);
  writer.recycle();
}

/** Executes the command of another worker if it is an invalidation. Returns the reply, or null for other commands. */
export function takeForwarded(receivers: Receivers, args: Arguments): Uint8Array | null {
  if (!isWord(args, 0, FORWARD)) return null;
  const receiver = receivers.clientWithId(integerAt(args, 1) ?? 0);
  if (receiver === undefined) return latin1Bytes(':0\r\n');
  const names = listArguments(args)
    .slice(3)
    .map((name) => latin1(name));
  deliver(receiver, wordAt(args, 2) === 'all' ? null : names);
  return latin1Bytes(':1\r\n');
}

export function hasClient(receivers: Receivers, id: number): Task<boolean> {
  return waitFor((resume) => sendTo(receivers, id, [], resume));
}

function sendTo(
  receivers: Receivers,
  id: number,
  names: Names,
  done: (exists: boolean) => void,
): void {
  const receiver = receivers.clientWithId(id);
  if (receiver !== undefined) deliver(receiver, names);
  if (receiver !== undefined || receivers.peers === null) done(receiver !== undefined);
  else {
    const words = names === null ? ['ALL'] : ['KEYS', ...names.map(latin1Bytes)];
    receivers.peers.run(encodeCommand([FORWARD, id, ...words]), (replies) =>
      done(replies.some((reply) => startsWith(reply, ':1'))),
    );
  }
}

/** One message is in flight at a time. Too many keys behind it become one message for all keys. */
export class Redirect {
  readonly id: number;
  isBroken = false;
  readonly #receivers: Receivers;
  readonly #owner: Receiver;
  #waiting: string[] | null = [];
  #isSending = false;

  constructor(receivers: Receivers, owner: Receiver, id: number) {
    this.#receivers = receivers;
    this.#owner = owner;
    this.id = id;
  }

  send(names: Names): void {
    if (this.#isSending) {
      if (names === null || (this.#waiting?.push(...names) ?? 0) > MESSAGE_KEYS_MAX)
        this.#waiting = null;
      return;
    }
    this.#isSending = true;
    sendTo(this.#receivers, this.id, names, (exists) => {
      const waiting = this.#waiting;
      this.#waiting = [];
      this.#isSending = false;
      this.isBroken = !exists;
      if (!exists && this.#owner.protocol === 3) {
        const message = latin1Bytes(`>2\r\n$21\r\ntracking-redir-broken\r\n:${this.id}\r\n`);
        this.#owner.push(message, 0, message.length);
      }
      if (waiting?.length !== 0) this.send(waiting);
    });
  }
}
