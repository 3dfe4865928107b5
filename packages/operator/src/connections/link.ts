// A connection to one node. It opens and logs in when there are commands for it, and again after it has failed.

import {
  DEFAULT_REPLY_LIMITS,
  encodeCommands,
  loginCommands,
  ReplyError,
  type ReplyLimits,
} from '@slotmesh/resp';
import { RequestQueue, refusalText } from '@slotmesh/resp/internal';
import {
  type ClusterReply,
  type NodeAddress,
  type NodeCall,
  NoReply,
  PeerIdentity,
} from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';
import type { Download } from '../admin/task.ts';

interface Socket {
  write(bytes: Uint8Array): void;
  destroy(): void;
  /** Why the node is silent, if the host knows more than that. */
  silence?(): string;
}

/** The part of the host of a server, an observer or a tool that links use. */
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
        /** `text` is the cause in the host's own words. */
        onClosed(reason?: { readonly code?: string; readonly text?: string }): void;
      },
    ): Socket;
  };
}

/** How connections to nodes are opened. */
export interface Access {
  readonly host: LinkHost;
  readonly credentials?: { readonly user?: string; readonly password: string } | undefined;
  /** Gives the login of each new connection, in place of `credentials`. */
  readonly login?: () => readonly Command[];
  /** For CLIENT SETNAME. */
  readonly clientName?: string;
  /** Without them, a reply may have a million elements and strings of 64 MiB. */
  readonly limits?: ReplyLimits;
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

/** What waits for bytes of the node. */
interface Exchange {
  readonly timeoutMs: number;
  /** `chunk` is valid during the call only. */
  receive(chunk: Uint8Array): void;
  fail(failure: NoReply): void;
}

export class Link {
  readonly #access: Access;
  readonly #address: NodeAddress;
  #connection: Socket | null = null;
  /** Of the present connection. */
  #identity = new PeerIdentity();
  #exchange: Exchange | null = null;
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
    // A malformed command throws here, and not in a callback of the socket.
    const bytes = encodeCommands(commands);
    this.#reach(meant, timeoutMs, (refusal) => {
      if (refusal === null) this.#request(bytes, commands.length, timeoutMs, done);
      else done(commands.map(() => refusal));
    });
  }

  /** Ends the connection afterwards. `done` gets null, or why the answer has ended early. `failed` gets what the receiver throws. */
  download(
    download: Download,
    done: (reply: ClusterReply) => void,
    failed: (error: unknown) => void,
  ): void {
    const { greeting, command, timeoutMs } = download;
    const end = (reply: ClusterReply): void => {
      this.close();
      done(reply);
    };
    const receive = (chunk: Uint8Array): void => {
      let isComplete = false;
      try {
        isComplete = download.receive(chunk, this.#access.host.time.monotonicMs());
      } catch (error) {
        this.close();
        failed(error);
      }
      if (isComplete) end(null);
    };
    const bytes = encodeCommands([command]);
    this.#reach([download], timeoutMs, (refusal) => {
      if (refusal !== null) return end(refusal);
      this.#send(greeting, timeoutMs, (replies) => {
        const failure = replies.find((reply) => reply instanceof NoReply);
        if (failure === undefined) this.#begin(bytes, { timeoutMs, receive, fail: end });
        else end(failure);
      });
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

  /** Connects, logs in, and checks who answers. `done` gets null, or the reply for each command that must not be sent. */
  #reach(
    meant: readonly Pick<NodeCall, 'node'>[],
    timeoutMs: number,
    done: (refusal: ClusterReply) => void,
  ): void {
    if (this.#connection !== null) {
      const check = this.#identity.check(meant);
      const proceed = (step: ReturnType<typeof check.next>): void => {
        if (step.done) done(step.value);
        else this.#send([step.value], timeoutMs, ([reply]) => proceed(check.next(reply)));
      };
      proceed(check.next());
      return;
    }
    const { host, credentials = {}, login, clientName, greeting, knownSilence } = this.#access;
    const silence = knownSilence?.(this.#address);
    if (silence) {
      this.#timer = host.time.after(0, () => done(new NoReply(silence)));
      return;
    }
    // The commands wait for the login. After a refused one they would run as the default user.
    const required = [
      ...(login?.() ?? loginCommands(credentials)),
      ...(greeting ? [greeting] : []),
    ];
    const naming = clientName === undefined ? [] : [['CLIENT', 'SETNAME', clientName]];
    this.#open();
    this.#send([...required, ...naming], timeoutMs, (replies) => {
      const at = replies.findIndex(
        (reply, i) =>
          reply instanceof NoReply || (i < required.length && reply instanceof ReplyError),
      );
      if (at < 0) return this.#reach(meant, timeoutMs, done);
      this.close();
      const failure = replies[at];
      const isRefusal = failure instanceof ReplyError;
      done(isRefusal ? new ReplyError(refusalText(failure.message, required[at])) : failure);
    });
  }

  #open(): void {
    const connection = this.#access.host.network.connect(this.#address, {
      onData: (chunk) => {
        if (this.#connection === connection) this.#receive(chunk);
      },
      onClosed: (reason) => {
        if (this.#connection === connection) this.#fail(reason?.text ?? causeOf(reason?.code));
      },
    });
    this.#connection = connection;
    this.#identity = new PeerIdentity();
  }

  #send(commands: readonly Command[], timeoutMs: number, done: Done): void {
    if (commands.length === 0) done([]);
    else this.#request(encodeCommands(commands), commands.length, timeoutMs, done);
  }

  #request(bytes: Uint8Array, count: number, timeoutMs: number, done: Done): void {
    const { limits = LIMITS } = this.#access;
    // A queue for each exchange, so that a surplus reply cannot answer the next one.
    const queue = new RequestQueue<NoReply>((problem) => this.#fail(problem), { limits });
    queue.expect(count, (replies) => {
      this.#timer?.cancel();
      this.#exchange = null;
      done(replies);
    });
    this.#begin(bytes, {
      timeoutMs,
      // Replies are views of the chunk, and outlive this call.
      receive: (chunk) => queue.receive(new Uint8Array(chunk)),
      fail: (failure) => queue.fail(failure),
    });
  }

  #begin(bytes: Uint8Array, exchange: Exchange): void {
    this.#exchange = exchange;
    this.#restartTimer(exchange.timeoutMs);
    this.#connection?.write(bytes);
  }

  #receive(chunk: Uint8Array): void {
    const exchange = this.#exchange;
    if (exchange === null) {
      this.close();
      return;
    }
    exchange.receive(chunk);
    if (this.#exchange === exchange) this.#restartTimer(exchange.timeoutMs);
  }

  #restartTimer(timeoutMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#access.host.time.after(timeoutMs, () =>
      this.#fail(this.#connection?.silence?.() ?? 'no reply in time'),
    );
  }

  #fail(reason: string): void {
    const exchange = this.#exchange;
    this.close();
    exchange?.fail(new NoReply(reason));
  }
}

function causeOf(code: string | undefined): string {
  if (code === undefined) return 'the connection was closed';
  return `${CAUSES.get(code) ?? 'the connection has failed'} (${code})`;
}
