// An address is not a node: after a restart, another node can have it, also one of another cluster with the same password.

import { type CommandArgument, ReplyError } from '@slotmesh/resp';
import { readReply } from './caller-replies.ts';
import { textOf } from './replies.ts';
import { type ClusterReply, type NodeCall, NoReply } from './task.ts';

/** Yields commands for one connection, and takes the reply to each. */
type Questions<T> = Generator<readonly CommandArgument[], T, ClusterReply>;

/** Knows which node is at the other end of one connection. Make a new one for each connection. It works with Redis and Valkey too. */
export class PeerIdentity {
  #id: string | null = null;

  /**
   * Run this on the connection before you send `calls` on it. It yields commands only at first, and after a mismatch.
   * Returns null if the calls may be sent, or else the reply to give to each of them.
   */
  *check(calls: readonly Pick<NodeCall, 'node'>[]): Questions<NoReply | ReplyError | null> {
    const isRight = () => calls.every(({ node }) => node === undefined || node === this.#id);
    if (isRight()) return null;
    // The id that is known may be outdated, because CLUSTER RESET HARD changes it.
    const id = yield* askId();
    if (typeof id !== 'string') return id;
    this.#id = id;
    return isRight() ? null : new NoReply(`another node has its address: ${id}`);
  }
}

function* askId(): Questions<string | NoReply | ReplyError> {
  const id = yield* ask('CLUSTER', 'MYID');
  if (id instanceof NoReply) return id;
  if (!(id instanceof ReplyError)) return textOf(id);
  // A user with few rights may lack that command, but needs this one for every task.
  const table = yield* ask('CLUSTER', 'NODES');
  if (table instanceof NoReply || table instanceof ReplyError) return table;
  const own = /^(\S+) \S+ (?:\S+,)?myself\b/m.exec(textOf(table));
  return own?.[1] ?? new NoReply('it does not say which node it is');
}

function* ask(...command: string[]): Questions<ClusterReply> {
  return readReply(yield command, command);
}
