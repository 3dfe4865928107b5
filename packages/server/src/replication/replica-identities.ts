// The primary's side of "an address is not a node" (security/peer-check.ts).
//
// A replica asks for this server's node id by `REPLCONF node-id ?`, and leaves if it has reached the wrong one. Redis, Valkey and older
// releases do not ask. They would replace their data with ours, and WAIT and min-replicas-to-write would count them, although they can
// never replace this node. So a replica of another shard or cluster is told to try again later: this node's table may be behind.
//
// A replica that names no node id and is at no member's address is served. It may be a standalone replica, or a tool.
//
// A member that does not ask would also store all keys of a command in one slot. So it cannot follow a single shard.
//
// A node id has one connection, so that no process confirms writes for another. A second process is refused while the first one works,
// unless the cluster knows the id at the address of the second. A connection that names no port is a tool, and no second process.

import type { Session } from '@slotmesh/commands';
import { type Arguments, latin1 } from '@slotmesh/resp';
import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';
import { RepeatFilter } from '../runtime/repeat-filter.ts';
import { NO_CLUSTER } from '../security/peer-check.ts';
import type { NodeReplicationParts } from './replication-parts.ts';

export const NODE_ID_QUESTION: readonly string[] = ['REPLCONF', 'node-id', '?'];
/** Replicas of all servers keep their data after this code. */
const NOT_ITS_PRIMARY = 'NOMASTERLINK This server is not the primary of that cluster node';

const TOO_OLD =
  'NOMASTERLINK This cluster is a single shard, which Redis, Valkey and older releases cannot follow';

const ID_IN_USE = 'NOMASTERLINK Another process with this node id is a replica of this server';
/** A replica acknowledges every second. */
const SILENT_MS = 2000;

const FULL_PSYNC: Arguments = {
  buffer: new TextEncoder().encode('PSYNC?-1'),
  count: 3,
  starts: Int32Array.of(0, 5, 6),
  ends: Int32Array.of(5, 6, 8),
};

/** Whether the replication stream has, or has had, commands across slots. */
export interface StreamCrossings {
  readonly crossings: 'never' | 'now' | 'earlier';
}

/** What a replica has said about itself before PSYNC, and the state of its connection. */
interface Announcement {
  /** Redis and Valkey 8 announce none. */
  readonly nodeId: string | null;
  readonly host: string;
  readonly listeningPort: number;
  readonly remoteHost: string;
  readonly state: string;
  readonly ackMs: number;
}

type Parts = Pick<NodeReplicationParts, 'members' | 'nodeId' | 'clocks' | 'host' | 'log'>;

export class ReplicaIdentities {
  readonly #parts: Parts;
  readonly #announcementOf: (client: number) => Announcement | undefined;
  /** The connections that have asked for this server's id. */
  readonly #informed = new WeakSet<Session>();
  /** The connections of members that have not asked. */
  readonly #older = new Set<Session>();
  /** The connections that were allowed to ask for the stream, with their node ids. */
  readonly #holders = new Map<Session, string>();
  readonly #repeats: RepeatFilter;
  /** Null outside of a cluster. */
  stream: StreamCrossings | null = null;

  constructor(parts: Parts, announcementOf: (client: number) => Announcement | undefined) {
    this.#parts = parts;
    this.#repeats = new RepeatFilter(parts.host.time);
    this.#announcementOf = announcementOf;
  }

  get hasOlderReplica(): boolean {
    return this.#older.size > 0;
  }

  /** The command as replication has to see it. An older member gets a snapshot if the backlog may have commands that it cannot follow. */
  requestOf(session: Session, args: Arguments): Arguments {
    if (this.stream?.crossings !== 'earlier' || !this.#older.has(session)) return args;
    const isPsync = latin1(args.buffer, args.starts[0], args.ends[0]).toLowerCase() === 'psync';
    return isPsync ? FULL_PSYNC : args;
  }

  forget(session: Session): void {
    this.#older.delete(session);
    this.#holders.delete(session);
  }

  /** Sees a client's REPLCONF, SYNC or PSYNC first. Returns true if it has answered the command. */
  answer(session: Session, args: Arguments): boolean {
    if (session.isReplica) return false;
    const word = (i: number) => latin1(args.buffer, args.starts[i], args.ends[i]).toLowerCase();
    if (word(0) !== 'replconf')
      return this.#refuseIfUnfit(session) || this.#refuseIfSecond(session);
    if (args.count !== NODE_ID_QUESTION.length || word(1) !== NODE_ID_QUESTION[1]) return false;
    const id = this.#parts.nodeId();
    if (id === null) session.reply.error(`ERR ${NO_CLUSTER}`);
    else session.reply.simple(id);
    this.#informed.add(session);
    return true;
  }

  #refuseIfUnfit(session: Session): boolean {
    const replica = this.#announcementOf(session.id);
    if (replica === undefined || this.#informed.has(session)) return false;
    const topology = this.#parts.members()?.topology ?? null;
    const isMember =
      topology !== null && (replica.nodeId !== null || nodesAt(topology, replica).length > 0);
    if (isMisled(topology, replica)) session.reply.error(NOT_ITS_PRIMARY);
    else if (isMember && this.stream?.crossings === 'now') session.reply.error(TOO_OLD);
    else {
      if (isMember) this.#older.add(session);
      return false;
    }
    return true;
  }

  /** Otherwise it closes the former connection of the node id. */
  #refuseIfSecond(session: Session): boolean {
    const second = this.#announcementOf(session.id);
    if (second === undefined || second.nodeId === null || second.listeningPort === 0) return false;
    for (const [holder, id] of this.#holders) {
      if (id !== second.nodeId || holder === session || !holder.isReplica) continue;
      const first = this.#announcementOf(holder.id);
      if (first === undefined || this.#mayReplace(first, second)) {
        holder.transport.close();
        continue;
      }
      if (this.#repeats.passes('second')) {
        this.#parts.log.warning(
          `Two processes have the node id ${id}. The replica at ${placeOf(first)} stays, and the one at ${placeOf(second)} is refused`,
        );
      }
      session.reply.error(ID_IN_USE);
      return true;
    }
    this.#holders.set(session, second.nodeId);
    return false;
  }

  #mayReplace(first: Announcement, second: Announcement): boolean {
    const { clocks, members } = this.#parts;
    if (placeOf(first) === placeOf(second)) return true;
    if (first.state === 'online' && clocks.clusterNow() - first.ackMs > SILENT_MS) return true;
    const topology = members()?.topology;
    const isKnown = (one: Announcement): boolean =>
      topology !== undefined && nodesAt(topology, one).includes(topology.find(one.nodeId ?? ''));
    return isKnown(second) && !isKnown(first);
  }
}

/** A copy of a machine may announce the host of its original, so this is where the connection comes from. */
function placeOf({ remoteHost, listeningPort }: Announcement): string {
  return `${remoteHost}:${listeningPort}`;
}

function nodesAt(topology: Topology, { host, listeningPort }: Announcement): NodeIndex[] {
  return [...topology.nodes()].filter((node) => {
    const address = topology.addressOf(node);
    const ports = [address.port, address.altPort];
    return address.host === host && listeningPort !== 0 && ports.includes(listeningPort);
  });
}

/** `topology`: null outside of a cluster. */
function isMisled(topology: Topology | null, replica: Announcement): boolean {
  const { nodeId } = replica;
  if (topology === null) return nodeId !== null;
  if (nodeId !== null) {
    const node = topology.find(nodeId);
    return node === NO_NODE || followsOtherShard(topology, node);
  }
  const there = nodesAt(topology, replica);
  // Behind a NAT, our own replica can seem to have the address of another node. So an address counts only while that node's primary is missing.
  const isLookingForPrimary = (node: NodeIndex): boolean =>
    followsOtherShard(topology, node) && isMissing(topology, topology.primaryOf(node));
  return there.length > 0 && there.every(isLookingForPrimary);
}

/** After a failover, the table may still show the nodes of this shard with their former primary. */
function followsOtherShard(topology: Topology, node: NodeIndex): boolean {
  const { self } = topology;
  const primary = topology.primaryOf(node);
  if (primary === NO_NODE || primary === self || primary === topology.primaryOf(self)) return false;
  const [own, other] = [topology.shardIdOf(self), topology.shardIdOf(primary)];
  return topology.isVoter(primary) || (own !== '' && other !== '' && own !== other);
}

/** Whether the node has not answered this process, or has stopped answering. */
function isMissing(topology: Topology, node: NodeIndex): boolean {
  return topology.pingSentMs(node) !== 0 || !topology.isLinked(node);
}
