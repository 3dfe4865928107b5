// Finds the nodes behind an address, and reads their files of lost writes.

import { NodeConnections } from '@slotmesh/cluster';
import {
  type Address,
  createTlsClient,
  type Destination,
  formatAddress,
  withLoginAdvice,
} from '@slotmesh/connect';
import { ClusterAdmin } from '@slotmesh/operator';
import { type CommandArgument, loginCommands, type Reply, ReplyError } from '@slotmesh/resp';
import { fieldsOf, type Info, infoOf, listOf, textOf } from '@slotmesh/resp/internal';
import { type ClusterReply, type ClusterTask, NoReply } from '@slotmesh/slot-migration';

const TIMEOUT_MS = 10_000;
/** After a long pause of the reader, the node has to read a file from its start again. */
const READ_TIMEOUT_MS = 120_000;

/** A node does not answer, refuses a command, or has a damaged file. */
export class NodeError extends Error {}

export interface Node {
  readonly name: string;
  readonly address: Address;
  /** A slot of its shard, if that has one. */
  readonly slot?: number | undefined;
}

export interface SavedFile {
  readonly node: Node;
  readonly name: string;
  readonly kind: string;
  /** Commands or keys; null if the node does not know. */
  readonly count: number | null;
  readonly bytes: number;
  readonly timeMs: number;
  /** Null for a whole copy. */
  readonly forkOffset: number | null;
}

export interface Inventory {
  readonly files: SavedFile[];
  /** About lost writes that no file has. */
  readonly notes: string[];
  /** Why there may be more files. */
  readonly problems: string[];
}

export class Nodes {
  readonly #connections: NodeConnections;
  readonly #seeds: Destination['addresses'];

  constructor({ addresses, login, tls }: Destination) {
    const auth = loginCommands(login).at(0) ?? null;
    this.#connections = new NodeConnections(auth, createTlsClient(tls, addresses));
    this.#seeds = addresses;
  }

  close(): void {
    this.#connections.close();
  }

  /** Adds the files of a server without cluster mode. Returns false for a node of a cluster. */
  async #addStandalone(inventory: Inventory, seed: Node): Promise<boolean> {
    const info = infoOf(await this.call(seed, ['INFO', 'default', 'slotmesh']));
    // A proxy passes for a standalone server in INFO. The survey recognizes it.
    const table = await this.#send(seed, ['CLUSTER', 'NODES'], TIMEOUT_MS);
    const isStandalone = info.get('cluster_enabled') !== '1' && table instanceof ReplyError;
    if (isStandalone) await this.#add(inventory, seed, info);
    return isStandalone;
  }

  async inventory(): Promise<Inventory> {
    const inventory: Inventory = { files: [], notes: [], problems: [] };
    const seeds = this.#seeds;
    const first = { name: formatAddress(seeds[0]), address: seeds[0] };
    if (seeds.length === 1 && (await this.#addStandalone(inventory, first))) return inventory;
    const nodes = await this.#connections.run(new ClusterAdmin({ seeds }).nodes());
    for (const { id, primary, name, report, silence } of nodes) {
      if (report === null) {
        inventory.problems.push(`${name} may have more: ${silence}`);
        continue;
      }
      const [slot] = nodes.find((one) => one.id === (primary ?? id))?.slots ?? [];
      await this.#add(inventory, { name, address: report.address, slot }, report.info);
      const duplicate = report.info.get('duplicate_address');
      if (duplicate !== undefined) await this.#addDuplicate(inventory, duplicate, slot);
    }
    return inventory;
  }

  /** No node table lists a second process with a node's id. */
  async #addDuplicate(inventory: Inventory, name: string, slot?: number): Promise<void> {
    const at = name.lastIndexOf(':');
    const address = { host: name.slice(0, at), port: Number(name.slice(at + 1)) };
    const node = { name, address, slot };
    try {
      await this.#add(inventory, node, infoOf(await this.call(node, ['INFO', 'slotmesh'])));
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      inventory.problems.push(error.message);
    }
  }

  async #add({ files, notes, problems }: Inventory, node: Node, info: Info): Promise<void> {
    if (!info.has('lost_writes_files')) {
      notes.push(`${node.name} keeps no lost writes: it is another server, or an older release.`);
      return;
    }
    const [unsaved, removed] = ['unsaved', 'removed_files'].map((field) =>
      Number(info.get(`lost_writes_${field}`)),
    );
    if (unsaved + removed > 0) {
      notes.push(
        `${node.name} has dropped lost writes (losses without a file: ${unsaved}, removed files: ${removed}). See its log, and slotmesh-lost-writes-max-size.`,
      );
    }
    try {
      for (const one of listOf(await this.call(node, ['LOSTWRITES', 'LIST']))) {
        files.push(fileOf(node, one));
      }
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      problems.push(error.message);
    }
  }

  async *read({ node, name, bytes }: SavedFile): AsyncGenerator<Uint8Array> {
    for (let offset = 0; offset < bytes; ) {
      const chunk = await this.call(
        node,
        ['LOSTWRITES', 'READ', name, `${offset}`],
        READ_TIMEOUT_MS,
      );
      if (!(chunk instanceof Uint8Array) || chunk.length === 0) {
        throw new NodeError(`${node.name}: ${name} ends early`);
      }
      offset += chunk.length;
      yield chunk;
    }
  }

  /** @throws NodeError */
  async call(
    node: Node,
    command: readonly CommandArgument[],
    timeoutMs: number = TIMEOUT_MS,
  ): Promise<Reply> {
    const reply = await this.#send(node, command, timeoutMs);
    if (reply instanceof NoReply) throw new NodeError(`${node.name}: ${reply.reason}`);
    if (reply instanceof ReplyError) {
      throw new NodeError(`${node.name}: ${withLoginAdvice(reply.message)}`);
    }
    return reply as Reply;
  }

  #send(
    { address }: Node,
    command: readonly CommandArgument[],
    timeoutMs: number,
  ): Promise<ClusterReply> {
    function* task(): ClusterTask<ClusterReply> {
      return (yield { kind: 'call', calls: [{ address, command, timeoutMs }] }).replies[0];
    }
    return this.#connections.run(task());
  }
}

function fileOf(node: Node, reply: unknown): SavedFile {
  const fields = fieldsOf(reply);
  const number = (name: string) => (fields.get(name) == null ? null : Number(fields.get(name)));
  return {
    node,
    name: textOf(fields.get('name')),
    kind: textOf(fields.get('kind')),
    count: number('count'),
    bytes: number('bytes') ?? 0,
    timeMs: number('time-ms') ?? 0,
    forkOffset: number('fork-offset'),
  };
}
