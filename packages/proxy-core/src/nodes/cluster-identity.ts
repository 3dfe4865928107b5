// Tells the nodes of the proxy's cluster from those of another cluster, which may get the address of a dead member.
//
// A cluster has no name, so it is known by the ids of its nodes. A node belongs to it if it lists one of them, and its other ids are then
// learned. So the nodes can be replaced one by one. The seeds that answer first have to agree on which cluster it is.
//
// A node keeps its id when it is removed and reset, and can take it into another cluster. So one known id is not enough while other nodes
// answer, unless it is that of a primary.
//
// When a node of another cluster answers, all known nodes and the seeds are asked. If none belongs to the proxy's cluster, that has been
// rebuilt or cannot be reached. The proxy takes the other cluster for its successor in two cases:
//
// - It answers at the addresses of all known nodes. The slot table lacks failed replicas, so nodes count for a while after they have left it.
//   If the cluster has listed more nodes than the table has ever had, their addresses are unknown, and this case does not apply.
// - It answers at a seed after some seconds of silence, and was never seen while the proxy's cluster answered. A lone node at one of
//   several seeds does not count, because it may be a member that has lost its table.

import { type Reply, ReplyError } from '@slotmesh/resp';
import {
  type ClusterView,
  type NodeAddress,
  RouterError,
  readClusterView,
  type SlotTable,
} from '@slotmesh/router';
import { readMemberList } from '@slotmesh/router/internal';
import type { HostNetwork } from '../runtime/host.ts';
import { all, startTask, type Task } from '../runtime/task.ts';
import type { Turn } from '../runtime/turn.ts';
import { AskError, askNode, TIMED_OUT } from './ask-node.ts';
import { FirstAnswers } from './first-answers.ts';
import type { Greeting } from './greeting.ts';
import { addressOf } from './members.ts';
import { NO_SLOTS, OTHER_CLUSTER, TWO_CLUSTERS } from './node-problems.ts';

export const ANSWER_TIMEOUT_MS = 1_000;
/** A connection waits for its check, so a slow node gets more time for that. */
const CHECK_TIMEOUT_MS = 5_000;
/** How long an answer decides on new connections to its address. */
const ANSWER_VALID_MS = 100;
/** A user that may not send CLUSTER NODES tries again after this time. Each attempt adds to the node's ACL LOG. */
const DENIAL_VALID_MS = 600_000;
const NO_CHECK = 'its cluster cannot be checked: ';
/** All nodes are asked at most this often. */
const CENSUS_INTERVAL_MS = 1_000;
/** A shorter silence may be a stall or a restart. Commands wait for 20 seconds by default. */
const SILENCE_MS_MIN = 10_000;
/** An id or an address that the cluster has not listed for this long is forgotten. */
const MEMORY_MS = 600_000;

/** What a {@link ClusterIdentity} needs. */
export interface ClusterIdentityOptions {
  readonly turn: Turn;
  readonly network: HostNetwork;
  readonly table: SlotTable;
  readonly seeds: readonly NodeAddress[];
  readonly greeting: () => Greeting;
  /** The node at this address belongs to another cluster, or to none. */
  readonly onOutsider: (node: NodeAddress, problem: string) => void;
  /** The cluster of this node is the proxy's cluster from now on. */
  readonly onReplaced: (node: NodeAddress) => void;
}

export interface Answer {
  readonly node: NodeAddress;
  /** The IP address that has answered. */
  readonly peer: string;
  /** To CLUSTER SLOTS. */
  readonly reply: Reply;
  /** To CLUSTER NODES. Null if it was not sent. */
  readonly nodes: Reply;
  /** The nodes that it lists. Empty if it knows no owner of a slot, or has not told. */
  readonly ids: readonly string[];
  readonly isForeign: boolean;
}

interface Listing extends Omit<Answer, 'node' | 'isForeign'> {
  readonly view: ClusterView;
  readonly members: ReturnType<typeof readMemberList> | null;
}

export class ClusterIdentity {
  readonly #options: ClusterIdentityOptions;
  readonly #firstAnswers: FirstAnswers;
  /** When each id was last listed. */
  readonly #ids: Map<string, number> = new Map();
  /** The nodes of the slot table by address, and when each was last in it. */
  readonly #members: Map<string, { readonly node: NodeAddress; readonly atMs: number }> = new Map();
  /** Ids of other clusters that have existed beside this one. */
  readonly #neighbours: Set<string> = new Set();
  /** Why an address gets no commands. */
  readonly #refusals: Map<string, string> = new Map();
  /** When each address has last answered, by the IP address that it has led to. */
  readonly #answeredMs: Map<string, Map<string, number>> = new Map();
  /** The owners of slots in the last answer of the cluster. */
  #primaryIds: ReadonlySet<string> = new Set();
  /** How many nodes that answer has listed. */
  #nodeCount = 0;
  /** When each node of the cluster has last answered, by its id. */
  readonly #witnesses: Map<string, number> = new Map();
  #learnedMs = Number.NEGATIVE_INFINITY;
  #deniedMs = Number.NEGATIVE_INFINITY;
  /** The first census after the last answer of the cluster. */
  #silentSinceMs: number | null = null;
  #nextCensusMs = Number.NEGATIVE_INFINITY;

  constructor(options: ClusterIdentityOptions) {
    this.#options = options;
    this.#firstAnswers = new FirstAnswers(options.turn.time);
  }

  get #nowMs(): number {
    return this.#options.turn.time.monotonicMs();
  }

  /** Why the node must get no commands, by its last answer. Null if it may. */
  refusalOf(node: NodeAddress): string | null {
    return this.#refusals.get(addressOf(node)) ?? null;
  }

  /** Whether {@link refusalOf} is recent enough to decide on a new connection, which has reached the IP address `peer`. */
  isChecked(node: NodeAddress, peer: string): boolean {
    const answeredMs = this.#answeredMs.get(addressOf(node))?.get(peer);
    return answeredMs !== undefined && this.#nowMs - answeredMs < ANSWER_VALID_MS;
  }

  /** The node may have ended, so another one may answer next. */
  doubt(node: NodeAddress): void {
    this.#answeredMs.delete(addressOf(node));
  }

  /** Updates {@link refusalOf}. Returns the IP address that has answered, or null if there was no answer. */
  *check(node: NodeAddress): Task<string | null> {
    try {
      const answer = yield* this.#identify(node, CHECK_TIMEOUT_MS);
      if (answer.isForeign) this.#foundForeign(node);
      return answer.peer;
    } catch (error) {
      if (!(error instanceof AskError)) throw error;
      if (error.message !== TIMED_OUT)
        this.#refusals.set(addressOf(node), NO_CHECK + error.message);
      return null;
    }
  }

  /** Throws an {@link AskError} if there is no answer, or if it describes another cluster. */
  *askSlots(node: NodeAddress): Task<Answer> {
    const answer = yield* this.#identify(node);
    if (!answer.isForeign) return answer;
    this.#foundForeign(node);
    throw new AskError(OTHER_CLUSTER);
  }

  #foundForeign(node: NodeAddress): void {
    // A seed may lead to the next cluster while this one is being shut down. A census would take it for a neighbour.
    const isUsed = [...this.#options.table.nodes].some((one) => addressOf(one) === addressOf(node));
    const isNeeded = isUsed || this.#nowMs - this.#learnedMs > 2 * ANSWER_TIMEOUT_MS;
    if (isNeeded && this.#nowMs >= this.#nextCensusMs)
      startTask(this.#options.turn, this.#census());
  }

  *#ask(node: NodeAddress, timeoutMs: number): Task<Listing> {
    const { network, greeting } = this.#options;
    const subjects =
      this.#nowMs - this.#deniedMs < DENIAL_VALID_MS ? ['SLOTS'] : ['SLOTS', 'NODES'];
    const commands = subjects.map((subject) => ['CLUSTER', subject]);
    let peer = '';
    const onOpened = (ip: string): void => {
      peer = ip;
    };
    const [reply, nodes = null] = yield* askNode(network, node, greeting(), commands, timeoutMs, {
      onOpened,
    });
    const view = viewOf(reply);
    // The view lacks the slots of a primary whose address the node has lost.
    const members = Array.isArray(reply) && reply.length > 0 ? readMemberList(nodes) : null;
    // CLUSTER SLOTS omits failed nodes and those without slots, so in a small cluster it may have only new ids.
    const serving = view.flatMap(({ primary, replicas }) =>
      [primary, ...replicas].map(({ id }) => id),
    );
    const ids = [...new Set([...serving, ...(members?.keys() ?? [])])].filter((id) => id !== '');
    return { peer, reply, nodes, view, members, ids };
  }

  *#askFirst(node: NodeAddress, timeoutMs: number): Task<Listing> {
    const listing = yield* this.#firstAnswers.collect(addressOf(node), this.#ask(node, timeoutMs));
    const strangers = this.#ids.size === 0 ? this.#firstAnswers.strangersTo(listing.ids) : [];
    if (strangers.length === 0) return listing;
    throw new AskError(`${TWO_CLUSTERS}, and this node is not in that of ${strangers.join(', ')}`);
  }

  *#identify(node: NodeAddress, timeoutMs = ANSWER_TIMEOUT_MS): Task<Answer> {
    const isFirst = this.#ids.size === 0 && this.#options.seeds.length > 1;
    const asking = isFirst ? this.#askFirst(node, timeoutMs) : this.#ask(node, timeoutMs);
    const { peer, reply, nodes, view, members, ids } = yield* asking;
    const isForeign =
      ids.length > 0 && (!this.#knowsAny(ids) || (members !== null && this.#hasLeft(ids)));
    const answer = { node, peer, reply, nodes, ids, isForeign };
    this.#judge(answer, view);
    if (ids.length > 0 && !isForeign) {
      if (view.length > 0) this.#primaryIds = new Set(view.map(({ primary }) => primary.id));
      for (const { id, isSelf } of members?.values() ?? [])
        if (isSelf) this.#witnesses.set(id, this.#nowMs);
      if (isError(nodes, 'NOPERM ')) this.#deniedMs = this.#nowMs;
    }
    return answer;
  }

  /** A node that is new or still loading is refused too. It may turn out to be foreign while the connection is open. */
  #judge({ node, peer, reply, ids, isForeign }: Answer, view: ClusterView): void {
    const address = addressOf(node);
    const byPeer = this.#answeredMs.get(address) ?? new Map<string, number>();
    this.#answeredMs.set(address, byPeer.set(peer, this.#nowMs));
    if (reply instanceof ReplyError) {
      // A node that runs a script tells nothing about itself, and SCRIPT KILL has to reach it.
      if (!isError(reply, 'BUSY ')) this.#refusals.set(address, reply.message);
      else if (this.#refusals.get(address)?.startsWith(NO_CHECK)) this.#refusals.delete(address);
    } else if (isForeign || (view.length === 0 && ids.length === 0)) {
      const problem = isForeign ? OTHER_CLUSTER : NO_SLOTS;
      this.#refusals.set(address, problem);
      this.#options.onOutsider(node, problem);
    } else {
      this.#refusals.delete(address);
      if (ids.length > 0) this.#learn(ids);
    }
  }

  /** Whether all members of a node's cluster are new, but for one that was no primary, while the proxy's cluster still answers. */
  #hasLeft(ids: readonly string[]): boolean {
    const [shared, second] = ids.filter((id) => this.#ids.has(id));
    if (second !== undefined || this.#primaryIds.has(shared)) return false;
    const isRecent = (atMs: number) => this.#nowMs - atMs < SILENCE_MS_MIN;
    return [...this.#witnesses].some(([id, atMs]) => id !== shared && isRecent(atMs));
  }

  #knowsAny(ids: readonly string[]): boolean {
    return this.#ids.size === 0 || ids.some((id) => this.#ids.has(id));
  }

  #learn(ids: readonly string[]): void {
    const nowMs = this.#nowMs;
    this.#silentSinceMs = null;
    this.#learnedMs = nowMs;
    this.#nodeCount = ids.length;
    for (const id of ids) this.#ids.set(id, nowMs);
    for (const node of this.#options.table.nodes)
      this.#members.set(addressOf(node), { node, atMs: nowMs });
    for (const [address, { atMs }] of this.#members)
      if (nowMs - atMs > MEMORY_MS) this.#members.delete(address);
    for (const times of [this.#ids, this.#witnesses, ...this.#answeredMs.values()]) {
      for (const [key, atMs] of times) if (nowMs - atMs > MEMORY_MS) times.delete(key);
    }
    for (const [address, { size }] of this.#answeredMs)
      if (size === 0) this.#answeredMs.delete(address);
  }

  /** Asks all nodes whether the cluster still exists, and follows its successor if not. */
  *#census(): Task<void> {
    const { table, seeds } = this.#options;
    const known = [...table.nodes, ...[...this.#members.values()].map(({ node }) => node)];
    const asked = new Map([...seeds, ...known].map((node) => [addressOf(node), node]));
    this.#nextCensusMs = Number.POSITIVE_INFINITY;
    this.#silentSinceMs ??= this.#nowMs;
    const answers = yield* all([...asked.values()].map((node) => orNull(this.#identify(node))));
    this.#nextCensusMs = this.#nowMs + CENSUS_INTERVAL_MS;
    const foreign = answers.flatMap((answer) => (answer?.isForeign ? [answer] : []));
    if (this.#silentSinceMs === null) {
      for (const id of foreign.flatMap(({ ids }) => ids)) this.#neighbours.add(id);
      return;
    }
    const isGone = this.#nowMs - this.#silentSinceMs >= SILENCE_MS_MIN;
    const knowsAll = new Set(known.map(addressOf)).size >= Math.max(1, this.#nodeCount);
    const successor = foreign.find(({ ids }) => {
      const ofOneCluster = foreign.filter((other) => other.ids.some((id) => ids.includes(id)));
      const addresses = new Set(ofOneCluster.map(({ node }) => addressOf(node)));
      const answersAt = (node: NodeAddress) => addresses.has(addressOf(node));
      if (knowsAll && known.every(answersAt)) return true;
      const isAtSeeds = ids.length > 1 ? seeds.some(answersAt) : seeds.every(answersAt);
      return isGone && isAtSeeds && !ids.some((id) => this.#neighbours.has(id));
    });
    if (successor !== undefined) this.#follow(successor);
  }

  #follow({ node, ids }: Answer): void {
    for (const memory of [
      this.#ids,
      this.#neighbours,
      this.#refusals,
      this.#answeredMs,
      this.#witnesses,
    ])
      memory.clear();
    this.#learn(ids);
    this.#members.clear();
    this.#options.onReplaced(node);
  }
}

/** Null if the node does not answer. */
function* orNull<T>(asking: Task<T>): Task<T | null> {
  try {
    return yield* asking;
  } catch (error) {
    if (!(error instanceof AskError)) throw error;
    return null;
  }
}

function viewOf(reply: Reply): ClusterView {
  try {
    return readClusterView(reply, { host: '' });
  } catch (error) {
    if (!(error instanceof RouterError)) throw error;
    return [];
  }
}

function isError(reply: Reply, word: string): boolean {
  return reply instanceof ReplyError && reply.message.startsWith(word);
}
