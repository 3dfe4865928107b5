// Connections of clients, opened on demand. Every command ends: with a reply, or with the reason why none came.

import { type CommandArgument, encodeCommand, Push, type Reply, ReplyError } from '@slotmesh/resp';
import { RequestQueue } from '@slotmesh/resp/internal';
import type { Connection } from '@slotmesh/server';
import { type ClusterReply, type NodeAddress, NoReply } from '@slotmesh/slot-migration';
import type { World } from '../world/world.ts';

export type Command = readonly CommandArgument[];

export interface Call {
  readonly address: NodeAddress;
  readonly command: Command;
  /** The connection is closed if no reply has come by then. */
  readonly timeoutMs: number;
}

type Done = (reply: ClusterReply) => void;

interface Link {
  readonly connection: Connection;
  readonly queue: RequestQueue<NoReply>;
}

/** Pushes that answer no command. Those of SUBSCRIBE and its relatives do. */
const UNASKED = /^([ps]?message|invalidate)$/;

/** One connection to each address. */
export class Connections {
  readonly #world: World;
  readonly #onUnasked: (reply: Reply, address: NodeAddress) => void;
  readonly #links = new Map<string, Link>();

  /** `onUnasked` gets published messages and the like. */
  constructor(
    world: World,
    onUnasked: (reply: Reply, address: NodeAddress) => void = () => undefined,
  ) {
    this.#world = world;
    this.#onUnasked = onUnasked;
  }

  send({ address, command, timeoutMs }: Call, done: Done): void {
    const key = `${address.host}:${address.port}`;
    const link = this.#links.get(key) ?? this.#open(key, address);
    let isOver = false;
    link.queue.expect(1, ([reply]) => {
      isOver = true;
      done(reply);
    });
    link.connection.write(encodeCommand(command));
    this.#world.time.after(timeoutMs, () => {
      if (!isOver) this.#close(key, link, `no reply within ${timeoutMs / 1000} s`);
    });
  }

  closeAll(): void {
    for (const [key, link] of [...this.#links]) this.#close(key, link, 'the client has hung up');
  }

  #open(key: string, address: NodeAddress): Link {
    const queue = new RequestQueue<NoReply>((problem) => this.#close(key, link, problem), {
      divert: (reply, isAwaited) => {
        const isUnasked = !isAwaited || (reply instanceof Push && UNASKED.test(reply.kind));
        if (isUnasked) this.#onUnasked(reply, address);
        return isUnasked;
      },
    });
    let reason = 'connection refused';
    const connection = this.#world.connect(address, {
      onOpened: () => {
        reason = 'connection closed';
      },
      onData: (chunk) => queue.receive(chunk),
      onClosed: () => this.#close(key, link, reason),
    });
    const link: Link = { connection, queue };
    this.#links.set(key, link);
    return link;
  }

  #close(key: string, link: Link, reason: string): void {
    if (this.#links.get(key) === link) this.#links.delete(key);
    link.connection.destroy();
    link.queue.fail(new NoReply(reason));
  }

  /** Sends a command, and follows MOVED and ASK. `onRedirect` is called before each further attempt. */
  follow(call: Call, onRedirect: (redirect: Redirect) => void, done: Done, hops = 0): void {
    this.send(call, (reply) => {
      const redirect = redirectOf(reply);
      if (redirect === null || hops === HOPS_MAX) return done(reply);
      onRedirect(redirect);
      const next = { ...call, address: redirect.address };
      if (redirect.kind === 'ASK') this.send({ ...next, command: ['ASKING'] }, () => undefined);
      return this.follow(next, onRedirect, done, hops + 1);
    });
  }
}

/** Two nodes whose tables disagree can send a client back and forth. */
const HOPS_MAX = 16;

export interface Redirect {
  readonly kind: 'MOVED' | 'ASK';
  readonly slot: number;
  readonly address: NodeAddress;
}

function redirectOf(reply: ClusterReply): Redirect | null {
  const found = reply instanceof ReplyError && /^(MOVED|ASK) (\d+) (.+):(\d+)$/.exec(reply.message);
  if (!found) return null;
  const [, kind, slot, host, port] = found;
  return {
    kind: kind as Redirect['kind'],
    slot: Number(slot),
    address: { host, port: Number(port) },
  };
}

export function isFailure(reply: ClusterReply): reply is NoReply | ReplyError {
  return reply instanceof NoReply || reply instanceof ReplyError;
}
