// A connection to one node. It opens and logs in when there are commands for it, and again after it has failed.

import { DEFAULT_REPLY_LIMITS, encodeCommands, loginCommands, ReplyError } from '@slotmesh/resp';
import { RequestQueue, withoutArguments } from '@slotmesh/resp/internal';
import {
  type ClusterReply,
  type NodeAddress,
  type NodeCall,
  NoReply,
  PeerIdentity,
} from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';

/** The part of a server's or an observer's host that links use. */
interface LinkHost {
  readonly time: {
    monotonicMs(): number;
    after(delayMs: number, task: () => void): { cancel(): void };
  };
  readonly network: {
    connect(
      target: NodeAddress,
      handler: {
        onData(chunk: Uint8Array): void;
        onClosed(reason?: { readonly code?: string }): void;
      },
    ): { write(bytes: Uint8Array): void; destroy(): void };
  };
}

/** How connections to nodes are opened. */
export interface Access {
  readonly host: LinkHost;
  readonly credentials: { readonly user?: string; readonly password: string } | undefined;
  /** For CLIENT SETNAME. */
  readonly clientName: string;
  /** Sent after the login. A node that refuses it gets no other command. */
  readonly greeting?: Command;
  /** Why it is no use to connect to an address; null if it is. */
  readonly knownSilence?: (address: NodeAddress) => string | null;
}

const LIMITS = { ...DEFAULT_REPLY_LIMITS, bulkBytesMax: 64 * 1024 * 1024, elementsMax: 1_000_000 };

const CAUSES: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'nothing listens there'],
  ['ENOTFOUND', 'its host name does not resolve'],
  ['EHOSTUNREACH', 'there is no route to its host'],
]);

type Done = (replies: readonly ClusterReply[]) => void;

export class Link {
  readonly #access: Access;
  readonly #address: NodeAddress;
  #connection: { write(bytes: Uint8Array): void; destroy(): void } | null = null;
  /** Of the present connection. */
  #identity = new PeerIdentity();
  #exchange: { readonly queue: RequestQueue<NoReply>; readonly timeoutMs: number } | null = null;
  #timer: { cancel(): void } | null = null;

  constructor(access: Access, address: NodeAddress) {
    this.#access = access;
    this.#address = address;
  }

  /** One call at a time. `done` gets a reply for each command. `timeoutMs` limits how long the node may be silent. The commands are sent only to the node that `meant` names. */
  call(
    commands: readonly Command[],
    timeoutMs: number,
    done: Done,
    meant: readonly Pick<NodeCall, 'node'>[] = [],
  ): void {
    if (this.#connection !== null) {
      const check = this.#identity.check(meant);
      const proceed = ({ done: isDone, value }: ReturnType<typeof check.next>): void => {
        if (!isDone) this.#send([value], timeoutMs, ([reply]) => proceed(check.next(reply)));
        else if (value === null) this.#send(commands, timeoutMs, done);
        else done(commands.map(() => value));
      };
      proceed(check.next());
      return;
    }
    const { host, credentials = {}, clientName, greeting, knownSilence } = this.#access;
    const silence = knownSilence?.(this.#address);
    if (silence) {
      this.#timer = host.time.after(0, () => done(commands.map(() => new NoReply(silence))));
      return;
    }
    this.#open();
    // The commands wait for the login. After a refused one they would run as the default user.
    const login = [...loginCommands(credentials), ...(greeting ? [greeting] : [])];
    this.#send([...login, ['CLIENT', 'SETNAME', clientName]], timeoutMs, (replies) => {
      const failure = replies.find(
        (reply, i) => reply instanceof NoReply || (i < login.length && reply instanceof ReplyError),
      );
      if (failure === undefined) return this.call(commands, timeoutMs, done, meant);
      this.close();
      done(commands.map(() => withoutPassword(failure)));
    });
  }

  get isOpen(): boolean {
    return this.#connection !== null;
  }

  /** A call that is in flight gets no answer. */
  close(): void {
    this.#timer?.cancel();
    this.#connection?.destroy();
    this.#connection = null;
    this.#exchange = null;
  }

  #open(): void {
    const connection = this.#access.host.network.connect(this.#address, {
      onData: (chunk) => {
        if (this.#connection === connection) this.#receive(chunk);
      },
      onClosed: (reason) => {
        if (this.#connection === connection) this.#fail(causeOf(reason?.code));
      },
    });
    this.#connection = connection;
    this.#identity = new PeerIdentity();
  }

  #send(commands: readonly Command[], timeoutMs: number, done: Done): void {
    // A queue for each exchange, so that a surplus reply cannot answer the next one.
    const queue = new RequestQueue<NoReply>((problem) => this.#fail(problem), { limits: LIMITS });
    queue.expect(commands.length, (replies) => {
      this.#timer?.cancel();
      this.#exchange = null;
      done(replies);
    });
    this.#exchange = { queue, timeoutMs };
    this.#restartTimer(timeoutMs);
    this.#connection?.write(encodeCommands(commands));
  }

  #receive(chunk: Uint8Array): void {
    const exchange = this.#exchange;
    if (exchange === null) {
      this.close();
      return;
    }
    // Replies are views of the chunk, and outlive this call.
    exchange.queue.receive(new Uint8Array(chunk));
    if (this.#exchange === exchange) this.#restartTimer(exchange.timeoutMs);
  }

  #restartTimer(timeoutMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#access.host.time.after(timeoutMs, () => this.#fail('no reply in time'));
  }

  #fail(reason: string): void {
    const exchange = this.#exchange;
    this.close();
    exchange?.queue.fail(new NoReply(reason));
  }
}

function causeOf(code: string | undefined): string {
  if (code === undefined) return 'the connection was closed';
  return `${CAUSES.get(code) ?? 'the connection has failed'} (${code})`;
}

/** A server that does not know AUTH quotes the password. */
function withoutPassword(reply: ClusterReply): ClusterReply {
  if (!(reply instanceof ReplyError)) return reply;
  return new ReplyError(withoutArguments(reply.message));
}
