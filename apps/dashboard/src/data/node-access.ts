// The connections of one request. They end with it, so no request finds the state of another. They lead only to members of the cluster.

import { ConnectionError, ServerConnection, type TlsClient } from '@slotmesh/connect';
import type { NodeView, Present } from '@slotmesh/observer';
import { type CommandArgument, type Login, loginCommands, ReplyError } from '@slotmesh/resp';
import { type ClipLimits, type Clipped, ClippingReader } from './clipping-reader.ts';
import { DataError } from './data-error.ts';

export type Command = readonly CommandArgument[];

const SILENT_MS_MAX = 10_000;
const REDIRECTIONS_MAX = 5;
const BROWSING: ClipLimits = { stringBytesMax: 17 * 1024, replyBytesMax: 40 * 1024 * 1024 };
/** Looking at a key should not protect it from eviction. A node may refuse both. */
const GREETING = [
  ['CLIENT', 'SETNAME', 'slotmesh-dashboard'],
  ['CLIENT', 'NO-TOUCH', 'ON'],
];

export class NodeAccess {
  readonly nodes: readonly NodeView[];
  readonly #shards: Present['shards'];
  readonly #login: Login;
  readonly #tls: TlsClient | undefined;
  readonly #connections = new Map<string, ServerConnection>();
  #isClosed = false;

  constructor({ nodes, shards }: Present, login: Login, tls: TlsClient | undefined) {
    this.nodes = nodes;
    this.#shards = shards;
    this.#login = login;
    this.#tls = tls;
  }

  /** With those that have no slots and answer, because they may be importing their first. */
  get primaries(): NodeView[] {
    return this.#shards.flatMap(({ primary, slotCount }) =>
      this.nodes.filter(({ id, silence }) => id === primary && (slotCount > 0 || silence === null)),
    );
  }

  /** A node that answers, and will redirect. */
  get entry(): NodeView {
    return (
      [...this.primaries, ...this.nodes].find(({ silence }) => silence === null) ?? this.nodes[0]
    );
  }

  /** Sends commands together. Repeats each one that is redirected, at its node. Error replies are values. */
  async read(node: NodeView, commands: readonly Command[]): Promise<Clipped[]> {
    const replies: Clipped[] = [];
    const first = await this.#exchange(node, commands, BROWSING);
    for (const [i, command] of commands.entries()) {
      const { reply, isCut } = await this.follow(first[i], command, BROWSING);
      if (isCut) throw new DataError('the reply of the node is too large to show');
      replies.push(reply);
    }
    return replies;
  }

  async call(node: NodeView, command: Command, limits: ClipLimits): Promise<NodeReply> {
    return (await this.#exchange(node, [command], limits))[0];
  }

  /** Follows MOVED and ASK. */
  async follow(first: NodeReply, command: Command, limits: ClipLimits): Promise<NodeReply> {
    let last = first;
    for (let i = 0; i < REDIRECTIONS_MAX && last.reply instanceof ReplyError; i++) {
      const [, kind, host, port] = /^(MOVED|ASK) \d+ (.*):(\d+)$/.exec(last.reply.message) ?? [];
      const target = kind && this.#nodeAt(host || (last.node.endpoint?.host ?? ''), port);
      if (!target || target === last.node) break;
      const commands = kind === 'ASK' ? [['ASKING'], command] : [command];
      last = (await this.#exchange(target, commands, limits))[commands.length - 1];
    }
    return last;
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values()) connection.close();
  }

  #nodeAt(host: string, port: string): NodeView | undefined {
    const known = this.nodes.filter(({ address, hostname, endpoint }) => {
      const [, ip, announcedPort] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
      return (
        [ip, hostname, endpoint?.host].includes(host) &&
        [announcedPort, String(endpoint?.port)].includes(port)
      );
    });
    // A node that was replaced may still be listed with the same address.
    return known.find(({ silence }) => silence === null) ?? known[0];
  }

  /** No reply follows one that is cut. */
  async #exchange(
    node: NodeView,
    commands: readonly Command[],
    limits: ClipLimits,
  ): Promise<NodeReply[]> {
    try {
      const known = this.#connections.get(node.id);
      const connection = known?.isOpen ? known : await this.#open(node);
      const reader = new ClippingReader(() => connection.receiveBytes(SILENT_MS_MAX), limits);
      const replies: NodeReply[] = [];
      connection.send(commands);
      while (replies.length < commands.length && !reader.isCut) {
        replies.push({ node, reply: await reader.next(), isCut: reader.isCut });
      }
      if (reader.isCut) connection.close();
      return replies;
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      throw new DataError(`${node.address}: ${error.message}`, 502);
    }
  }

  async #open({ id, endpoint, silence }: NodeView): Promise<ServerConnection> {
    if (endpoint === undefined) throw new ConnectionError('CLOSED', silence?.reason ?? 'no answer');
    const login = loginCommands(this.#login);
    const connection = await ServerConnection.open(endpoint, login, SILENT_MS_MAX, this.#tls);
    this.#connections.set(id, connection);
    if (this.#isClosed) connection.close();
    for (const command of GREETING) await connection.call(command, SILENT_MS_MAX);
    return connection;
  }
}

export interface NodeReply {
  readonly node: NodeView;
  readonly reply: Clipped;
  readonly isCut: boolean;
}

/** The reply, whose shape follows from its command. @throws DataError if it is an error */
export function required<Shape extends Clipped>(reply: Clipped): Shape {
  if (reply instanceof ReplyError) throw new DataError(reply.message);
  return reply as Shape;
}
