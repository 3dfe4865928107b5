// Commands for the servers on one side of an import. Each user has a `Channel` of its own, so that users can work at the same time.

import { formatAddress, type TlsClient } from '@slotmesh/connect';
import { ClusterAdmin, type SurveyedNode } from '@slotmesh/operator';
import { type CommandArgument, loginCommands, type Reply } from '@slotmesh/resp';
import { type Info, infoOf } from '@slotmesh/resp/internal';
import type { ClusterReply, ClusterTask, NodeAddress } from '@slotmesh/slot-migration';
import { NodeConnections } from '../connections.ts';
import { errorOf } from './errors.ts';

export type Command = readonly CommandArgument[];

/** How the servers of one side are reached. */
export interface Access {
  readonly address: NodeAddress;
  readonly credentials?: { readonly user?: string; readonly password: string } | undefined;
  readonly tls?: TlsClient | undefined;
}

export interface Server {
  readonly address: NodeAddress;
  /** Its id in a cluster. No other node gets the commands. */
  readonly node?: string;
}

/** A large value needs time, and the server is silent meanwhile. */
export const REPLY_MS_MAX = 30_000;

export function nameOf({ address }: Server): string {
  return formatAddress(address);
}

/** One caller at a time for each server. */
export class Channel {
  readonly connections: NodeConnections;

  constructor({ credentials, tls }: Access) {
    this.connections = new NodeConnections(loginCommands(credentials ?? {})[0] ?? null, tls);
  }

  /** The replies, failures too. */
  exchange(
    server: Server,
    commands: readonly Command[],
    timeoutMs: number = REPLY_MS_MAX,
  ): Promise<readonly ClusterReply[]> {
    return this.connections.run(calls(server, commands, timeoutMs));
  }

  /** The first `optional` commands may fail. @throws Disruption, ImportError */
  async call(server: Server, commands: readonly Command[], optional = 0): Promise<Reply[]> {
    const replies = await this.exchange(server, commands);
    const name = nameOf(server);
    for (let i = optional; i < replies.length; i++) {
      const error = errorOf(replies[i], name, String(commands[i][0]));
      if (error !== null) throw error;
    }
    return replies as Reply[];
  }

  async info(server: Server, ...sections: string[]): Promise<Info> {
    return infoOf((await this.call(server, [['INFO', ...sections]]))[0]);
  }

  close(): void {
    this.connections.close();
  }
}

function* calls(
  { address, node }: Server,
  commands: readonly Command[],
  timeoutMs: number,
): ClusterTask<readonly ClusterReply[]> {
  const list = commands.map((command) =>
    node === undefined ? { address, command, timeoutMs } : { address, node, command, timeoutMs },
  );
  return (yield { kind: 'call', calls: list }).replies;
}

/** Reads the nodes of a cluster. It remembers their addresses, so it outlasts the loss of the first one. */
export class ClusterSurvey {
  readonly #channel: Channel;
  readonly #admin: ClusterAdmin;
  #latest: Promise<unknown> = Promise.resolve();

  constructor(access: Access) {
    this.#channel = new Channel(access);
    this.#admin = new ClusterAdmin({ seeds: [access.address] });
  }

  /** Several callers take turns. @throws MigrationError */
  nodes(): Promise<SurveyedNode[]> {
    const read = () => this.#channel.connections.run(this.#admin.nodes());
    const result = this.#latest.then(read, read);
    this.#latest = result;
    return result;
  }

  close(): void {
    this.#channel.close();
  }
}

export function serverOf({ id, host, port, report }: SurveyedNode): Server {
  return { address: report?.address ?? { host, port }, node: id };
}
