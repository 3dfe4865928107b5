// Carries out the calls of a task, with one duplicate of the caller's client for each address.

import { readReply } from '../coordinator/caller-replies.ts';
import { addressText, type Command } from '../coordinator/cluster-access.ts';
import { PeerIdentity } from '../coordinator/peer-identity.ts';
import { isFailure } from '../coordinator/replies.ts';
import { type ClusterReply, type NodeCall, NoReply } from '../coordinator/task.ts';
import type { Duplicate, NodeClient } from './client-libraries.ts';
import { within } from './time-limit.ts';

interface CheckedConnection {
  readonly duplicate: Duplicate;
  readonly identity: PeerIdentity;
}

export class ClientConnections {
  readonly #client: NodeClient;
  readonly #open = new Map<string, CheckedConnection>();

  constructor(client: NodeClient) {
    this.#client = client;
  }

  /** One reply for each call. An error of the client becomes a reply too. */
  async call(calls: readonly NodeCall[]): Promise<ClusterReply[]> {
    const names = calls.map(({ address }) => addressText(address));
    const replies = new Array<ClusterReply>(calls.length);
    const exchanges = [...new Set(names)].map(async (name) => {
      const indexes = [...names.keys()].filter((i) => names[i] === name);
      const own = indexes.map((i) => calls[i]);
      const received = await this.#exchange(name, own);
      for (const [k, i] of indexes.entries()) replies[i] = received[k];
    });
    await Promise.all(exchanges);
    return replies;
  }

  close(): void {
    for (const name of this.#open.keys()) this.#drop(name);
  }

  async #exchange(name: string, calls: readonly NodeCall[]): Promise<ClusterReply[]> {
    const replies: ClusterReply[] = [];
    try {
      const { duplicate, identity } = this.#open.get(name) ?? (await this.#connect(name, calls[0]));
      const send = (command: Command) =>
        duplicate.send(command).then((reply) => readReply(reply, command), failureOf);
      const receive = async (pending: Promise<ClusterReply>) => {
        const reply = await within(calls[0].timeoutMs, pending);
        if (reply instanceof NoReply) throw reply;
        return reply;
      };
      const check = identity.check(calls);
      let step = check.next();
      while (!step.done) step = check.next(await receive(send(step.value)));
      if (step.value !== null) throw step.value;
      for (const pending of calls.map(({ command }) => send(command))) {
        replies.push(await receive(pending));
      }
    } catch (error) {
      // The state of the connection is unknown, and so is the meaning of its later replies.
      this.#drop(name);
      const failure = failureOf(error);
      while (replies.length < calls.length) replies.push(failure);
    }
    return replies;
  }

  async #connect(name: string, { address, timeoutMs }: NodeCall): Promise<CheckedConnection> {
    // ioredis reports the cause, such as a wrong password, only as an event.
    let cause: Error | undefined;
    const duplicate = this.#client.duplicate(address, (error) => {
      cause ??= error;
    });
    const connection = { duplicate, identity: new PeerIdentity() };
    this.#open.set(name, connection);
    await within(timeoutMs, duplicate.connect()).catch((error) => {
      throw cause ?? error;
    });
    return connection;
  }

  #drop(name: string): void {
    this.#open.get(name)?.duplicate.close();
    this.#open.delete(name);
  }
}

/** A rejection never passes for a result, whatever its value is. */
function failureOf(error: unknown): ClusterReply {
  const reply = readReply(error, []);
  return isFailure(reply) ? reply : new NoReply(String(error));
}
