// The caller's side of requests to the owner of a slot. A request is sent again only if it certainly has not run: it never left this
// process, its receiver has refused it, or its receiver has said bye without an answer. In any other case the caller is told.

import type { Millis } from '@slotmesh/machine';
import { MemberError } from '../errors.ts';
import type { MemberInfo } from '../view.ts';
import { encodeLetter, encodeWaiters, type Letter, Outcome } from './letter.ts';
import type { Contact, Post } from './post.ts';
import type { Parcel } from './stream.ts';

export interface Question extends Pick<Letter, 'kind' | 'name' | 'data'> {
  readonly slot: number;
  readonly deadlineMs: Millis;
  /** Those of the handler that asks. */
  readonly waiters?: readonly number[] | undefined;
  /** Called once, and not from inside {@link Requests.ask}. */
  readonly done: (result: Uint8Array | MemberError) => void;
}

interface Pending extends Pick<Question, 'slot' | 'deadlineMs' | 'waiters' | 'done'> {
  readonly id: number;
  readonly bytes: Uint8Array;
  /** Null while the request waits for an owner. */
  attempt: { readonly to: Contact; readonly parcel: Parcel } | null;
}

const decoder = new TextDecoder();

export class Requests {
  readonly #post: Post;
  readonly #ownerOf: (slot: number) => MemberInfo | undefined;
  readonly #pending = new Map<number, Pending>();
  #lastId = 0;

  constructor(post: Post, ownerOf: (slot: number) => MemberInfo | undefined) {
    this.#post = post;
    this.#ownerOf = ownerOf;
  }

  get isIdle(): boolean {
    return this.#pending.size === 0;
  }

  ask({ kind, name, data, slot, deadlineMs, waiters, done }: Question): void {
    const id = ++this.#lastId;
    const bytes = encodeLetter({ kind, id, tag: slot, name, data });
    const pending: Pending = { id, bytes, slot, deadlineMs, waiters, done, attempt: null };
    this.#pending.set(id, pending);
    this.#send(pending);
  }

  noteReply(from: Contact, { id, tag, data }: Letter): void {
    const pending = this.#pending.get(id);
    if (pending?.attempt?.to !== from) return;
    const owner = from.info.address;
    if (tag === Outcome.answered) this.#finish(pending, data);
    else if (tag === Outcome.notOwner) {
      pending.attempt = null;
      if (this.#ownerContact(pending) !== from) this.#send(pending);
    } else if (tag === Outcome.noHandler) {
      const message = `The owner ${owner} has no handler, or runs an older release`;
      this.#finish(pending, new MemberError('NO_HANDLER', message));
    } else {
      const message = `The handler of ${owner} has failed`;
      this.#finish(
        pending,
        new MemberError('HANDLER_FAILED', message, new Error(decoder.decode(data))),
      );
    }
  }

  noteBye(from: Contact): void {
    from.hasSaidBye = true;
    for (const pending of this.#pending.values()) {
      if (pending.attempt?.to !== from) continue;
      withdraw(pending);
      this.#send(pending);
    }
  }

  /** Follows new owners, and ends what is overdue. To be called at each tick, and after each new roster. */
  review(nowMs: Millis): void {
    for (const pending of this.#pending.values()) {
      const { attempt } = pending;
      const isOverdue = nowMs >= pending.deadlineMs;
      if (attempt?.parcel.state === 'sent') {
        if (attempt.to.hasEnded) this.#giveUp(pending, 'it or this member has failed');
        else if (isOverdue) this.#giveUp(pending, 'the time is over');
      } else if (isOverdue) {
        const message = `No owner of slot ${pending.slot} has taken the request in time. It has not run`;
        this.#finish(pending, new MemberError('NO_OWNER', message));
      } else if (attempt === null || attempt.to !== this.#ownerContact(pending)) {
        withdraw(pending);
        this.#send(pending);
      }
    }
  }

  close(): void {
    for (const pending of this.#pending.values()) {
      if (pending.attempt?.parcel.state === 'sent') this.#giveUp(pending, 'this member has closed');
      else
        this.#finish(
          pending,
          new MemberError('CLOSED', 'This member closed before the request had run'),
        );
    }
  }

  #send(pending: Pending): void {
    const to = this.#ownerContact(pending);
    if (to === undefined || to.hasSaidBye || this.#post.isFull(to)) return;
    if (pending.waiters?.length) this.#post.send(to, encodeWaiters(pending.id, pending.waiters));
    pending.attempt = { to, parcel: this.#post.send(to, pending.bytes) };
  }

  #ownerContact({ slot }: Pending): Contact | undefined {
    return this.#post.contactOf(this.#ownerOf(slot)?.id ?? '');
  }

  #giveUp(pending: Pending, reason: string): void {
    const owner = pending.attempt?.to.info.address;
    const message = `The owner ${owner} has not answered, and ${reason}. The request may have run, or may still run`;
    this.#finish(pending, new MemberError('OUTCOME_UNKNOWN', message));
  }

  #finish(pending: Pending, result: Uint8Array | MemberError): void {
    withdraw(pending);
    this.#pending.delete(pending.id);
    pending.done(result);
  }
}

function withdraw(pending: Pending): void {
  if (pending.attempt?.parcel.state === 'queued') pending.attempt.parcel.state = 'withdrawn';
  pending.attempt = null;
}
