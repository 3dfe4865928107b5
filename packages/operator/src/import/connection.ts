// One connection of an import. It sends commands only to the server that is meant. A failure is a reply, and ends the connection.

import { ReplyError } from '@slotmesh/resp';
import { infoOf, RequestQueue } from '@slotmesh/resp/internal';
import {
  type ClusterReply,
  type NodeAddress,
  NoReply,
  PeerIdentity,
} from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';
import type { ImportAccess, Wire } from './ports.ts';
import { Condition, type Task, until } from './tasks.ts';

export interface Server {
  readonly address: NodeAddress;
  /** Its id in a cluster. No other node gets the commands. */
  readonly node?: string;
  /** Its `run_id`. No other process gets the commands. */
  readonly runId?: string | undefined;
}

const CLOSED = new NoReply('the connection was closed');

/** One caller at a time may wait for it. */
export class Connection {
  readonly #access: ImportAccess;
  readonly #queue = new RequestQueue<NoReply | ReplyError>((problem) =>
    this.#fail(new NoReply(problem)),
  );
  readonly #identity = new PeerIdentity();
  readonly #opened = new Condition();
  #runId: string | undefined;
  #wire: Wire | null = null;
  #failure: NoReply | ReplyError | null = null;

  constructor(access: ImportAccess) {
    this.#access = access;
  }

  get isClosed(): boolean {
    return this.#failure !== null || this.#wire?.isOpen === false;
  }

  /** A reply for each command. `timeoutMs` limits how long the server may be silent. */
  *exchange(server: Server, commands: readonly Command[], timeoutMs: number): Task<ClusterReply[]> {
    const refusal = yield* this.reach(server, timeoutMs);
    if (refusal !== null) return commands.map(() => refusal);
    this.send(commands);
    return yield* this.#receiveAll(commands.length, timeoutMs);
  }

  /** Opens the connection. Null if it leads to that server. Otherwise it ends, because the right one may get the address back. */
  *reach(server: Server, timeoutMs: number): Task<NoReply | ReplyError | null> {
    if (this.#wire === null && this.#failure === null) yield* this.#open(server, timeoutMs);
    if (this.#failure !== null) return this.#failure;
    if (server.runId !== undefined && this.#runId === undefined) {
      this.send([['INFO', 'server']]);
      const reply = yield* this.receive(timeoutMs);
      if (reply instanceof NoReply || reply instanceof ReplyError) return reply;
      this.#runId = infoOf(reply).get('run_id');
    }
    if (server.runId !== undefined && server.runId !== this.#runId) {
      this.#fail(new NoReply('it has restarted, or another server has its address'));
      return this.#failure;
    }
    const check = this.#identity.check([server]);
    let step = check.next();
    while (!step.done) {
      this.send([step.value]);
      step = check.next(yield* this.receive(timeoutMs));
    }
    if (step.value !== null) this.#fail(step.value);
    return step.value;
  }

  send(commands: readonly Command[]): void {
    if (commands.length > 0) this.#wire?.send(commands);
  }

  *receive(timeoutMs: number): Task<ClusterReply> {
    return (yield* this.#receiveAll(1, timeoutMs))[0];
  }

  /** For an answer that is not RESP. Receive all earlier replies before you ask for it. */
  *receiveBytes(timeoutMs: number): Task<Uint8Array | NoReply> {
    const wire = this.#wire;
    return wire === null
      ? CLOSED
      : yield* until<Uint8Array | NoReply>((resume) => wire.read(timeoutMs, resume));
  }

  close(): void {
    this.#fail(CLOSED);
  }

  *#open({ address }: Server, timeoutMs: number): Task<void> {
    this.#access.open(address, timeoutMs, (result) => {
      if (result instanceof NoReply || result instanceof ReplyError) this.#fail(result);
      else if (this.#failure !== null) result.close();
      else this.#wire = result;
      this.#opened.notify();
    });
    if (this.#wire === null && this.#failure === null) yield* this.#opened.wait();
  }

  *#receiveAll(count: number, timeoutMs: number): Task<ClusterReply[]> {
    let replies: ClusterReply[] = [];
    this.#queue.expect(count, (all) => {
      replies = all;
    });
    this.#queue.receive();
    while (replies.length < count) {
      const bytes = yield* this.receiveBytes(timeoutMs);
      if (bytes instanceof NoReply) this.#fail(bytes);
      else this.#queue.receive(bytes);
    }
    return replies.map((one) => (one instanceof ReplyError && this.#access.advise?.(one)) || one);
  }

  #fail(failure: NoReply | ReplyError): void {
    const wire = this.#wire;
    this.#failure ??= failure;
    this.#wire = null;
    wire?.close();
    this.#queue.fail(failure);
    this.#opened.notify();
  }
}
