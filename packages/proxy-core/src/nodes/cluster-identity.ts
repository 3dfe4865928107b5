// Tells the nodes of the proxy's cluster from those of another cluster, which may get the address of a dead member.
//
// A cluster has no name, so it is known by the ids of its nodes. A node belongs to it if it lists one of them, and its other ids are then
// learned. So the nodes can be replaced one by one. The first node that answers decides which cluster it is.
//
// When a node of another cluster answers, all known nodes and the seeds are asked. If none belongs to the proxy's cluster, that has been
// rebuilt or cannot be reached. The proxy takes the other cluster for its successor in two cases:
//
// - It answers at the addresses of all known nodes. The slot table lacks failed replicas, so nodes count for a while after they have left it.
// - It answers at a seed after some seconds of silence, and was never seen while the proxy's cluster answered.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { type NodeAddress, RouterError, readClusterView, type SlotTable } from '@slotmesh/router';
import type { HostNetwork } from '../host.ts';
import { all, startTask, type Task } from '../task.ts';
import type { Turn } from '../turn.ts';
import { AskError, askNode } from './ask-node.ts';
import type { Greeting } from './greeting.ts';
import { addressOf } from './members.ts';
import { NO_SLOTS, OTHER_CLUSTER } from './node-problems.ts';

export const ANSWER_TIMEOUT_MS = 1_000;
/** How long an answer decides on new connections to its address. */
const ADMISSION_VALID_MS = 1_000;
const REFUSAL_VALID_MS = 100;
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

interface Answer {
  readonly node: NodeAddress;
  /** To CLUSTER SLOTS. */
  readonly reply: Reply;
  /** The nodes that it lists. Empty if it knows no owner of a slot, or has not told. */
  readonly ids: readonly string[];
  readonly isForeign: boolean;
}

export class ClusterIdentity {
  readonly #options: ClusterIdentityOptions;
  /** When each id was last listed. */
  readonly #ids: Map<string, number> = new Map();
  /** The nodes of the slot table by address, and when each was last in it. */
  readonly #members: Map<string, { readonly node: NodeAddress; readonly atMs: number }> = new Map();
  /** Ids of other clusters that have existed beside this one. */
  readonly #neighbours: Set<string> = new Set();
  /** Why an address gets no commands. */
  readonly #refusals: Map<string, string> = new Map();
  /** When each address was last asked. */
  readonly #askedMs: Map<string, number> = new Map();
  /** The first census after the last answer of the cluster. */
  #silentSinceMs: number | null = null;
  #nextCensusMs = Number.NEGATIVE_INFINITY;

  constructor(options: ClusterIdentityOptions) {
    this.#options = options;
  }

  get #nowMs(): number {
    return this.#options.turn.time.monotonicMs();
  }

  /** Why the node must get no commands, by its last answer. Null if it may. */
  refusalOf(node: NodeAddress): string | null {
    return this.#refusals.get(addressOf(node)) ?? null;
  }

  /** Whether {@link refusalOf} is recent enough to decide on a new connection. */
  isChecked(node: NodeAddress): boolean {
    const askedMs = this.#askedMs.get(addressOf(node));
    const validMs = this.refusalOf(node) === null ? ADMISSION_VALID_MS : REFUSAL_VALID_MS;
    return askedMs !== undefined && this.#nowMs - askedMs < validMs;
  }

  /** The node may have ended, so another one may answer next. */
  doubt(node: NodeAddress): void {
    this.#askedMs.delete(addressOf(node));
  }

  /** Updates {@link refusalOf}. It stays as it is if the node does not answer. */
  *check(node: NodeAddress): Task<void> {
    yield* orNull(this.askSlots(node));
  }

  /** Returns the reply to CLUSTER SLOTS. Throws an {@link AskError} if there is none, or if it describes another cluster. */
  *askSlots(node: NodeAddress): Task<Reply> {
    const { reply, isForeign } = yield* this.#identify(node);
    if (!isForeign) return reply;
    if (this.#nowMs >= this.#nextCensusMs) startTask(this.#options.turn, this.#census());
    throw new AskError(OTHER_CLUSTER);
  }

  *#identify(node: NodeAddress): Task<Answer> {
    const reply = yield* this.#ask(node, 'SLOTS');
    const ids = idsInSlots(reply);
    let isForeign = ids.length > 0 && !this.#knowsAny(ids);
    // CLUSTER SLOTS omits failed nodes and those without slots, so in a small cluster it may have only new ids.
    if (isForeign) {
      const members = idsInNodes(yield* orNull(this.#ask(node, 'NODES')));
      // Another process may have got the address between the two questions.
      const isSameCluster = members.some((id) => ids.includes(id));
      isForeign = !this.#knowsAny(isSameCluster ? [...ids, ...members] : ids);
    }
    const answer = { node, reply, ids, isForeign };
    this.#judge(answer);
    return answer;
  }

  /** A node that is new or still loading is refused too. It may turn out to be foreign while the connection is open. */
  #judge({ node, reply, ids, isForeign }: Answer): void {
    const address = addressOf(node);
    this.#askedMs.set(address, this.#nowMs);
    if (reply instanceof ReplyError) {
      if (reply.message.startsWith('LOADING ')) this.#refusals.set(address, reply.message);
    } else if (isForeign || (Array.isArray(reply) && reply.length === 0)) {
      const problem = isForeign ? OTHER_CLUSTER : NO_SLOTS;
      this.#refusals.set(address, problem);
      this.#options.onOutsider(node, problem);
    } else {
      this.#refusals.delete(address);
      if (ids.length > 0) this.#learn(ids);
    }
  }

  *#ask(node: NodeAddress, subject: 'SLOTS' | 'NODES'): Task<Reply> {
    const { network, greeting } = this.#options;
    const commands = [['CLUSTER', subject]];
    const [reply] = yield* askNode(network, node, greeting(), commands, ANSWER_TIMEOUT_MS);
    return reply;
  }

  #knowsAny(ids: readonly string[]): boolean {
    return this.#ids.size === 0 || ids.some((id) => this.#ids.has(id));
  }

  #learn(ids: readonly string[]): void {
    const nowMs = this.#nowMs;
    this.#silentSinceMs = null;
    for (const id of ids) this.#ids.set(id, nowMs);
    for (const node of this.#options.table.nodes)
      this.#members.set(addressOf(node), { node, atMs: nowMs });
    for (const [address, { atMs }] of this.#members)
      if (nowMs - atMs > MEMORY_MS) this.#members.delete(address);
    for (const times of [this.#ids, this.#askedMs]) {
      for (const [key, atMs] of times) if (nowMs - atMs > MEMORY_MS) times.delete(key);
    }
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
    const successor = foreign.find(({ ids }) => {
      const ofOneCluster = foreign.filter((other) => other.ids.some((id) => ids.includes(id)));
      const addresses = new Set(ofOneCluster.map(({ node }) => addressOf(node)));
      const answersAt = (node: NodeAddress) => addresses.has(addressOf(node));
      if (known.length > 0 && known.every(answersAt)) return true;
      return isGone && seeds.some(answersAt) && !ids.some((id) => this.#neighbours.has(id));
    });
    if (successor !== undefined) this.#follow(successor);
  }

  #follow({ node, ids }: Answer): void {
    for (const memory of [this.#ids, this.#neighbours, this.#refusals, this.#askedMs])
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

function idsInSlots(reply: Reply): string[] {
  try {
    const view = readClusterView(reply, { host: '' });
    const ids = view.flatMap(({ primary, replicas }) => [primary, ...replicas].map(({ id }) => id));
    return [...new Set(ids)].filter((id) => id !== '');
  } catch (error) {
    if (!(error instanceof RouterError)) throw error;
    return [];
  }
}

/** Each line of CLUSTER NODES begins with an id. */
function idsInNodes(reply: Reply): string[] {
  return typeof reply === 'string' ? (reply.match(/^\w+/gm) ?? []) : [];
}
