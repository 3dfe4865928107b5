// The cluster as the coordinator sees it: what each primary says, and commands for the primaries.

import { SlotSet } from '@slotmesh/crc16-slots';
import { type CommandArgument, type Reply, ReplyError } from '@slotmesh/resp';
import {
  type ClusterView,
  entryIn,
  isReached,
  ownEntryOf,
  parseClusterView,
} from '../plan/cluster-view.ts';
import { readReplies } from './caller-replies.ts';
import { MigrationError } from './errors.ts';
import { databasesOf, infoOf, isFailure, textOf } from './replies.ts';
import { errorOf } from './reply-errors.ts';
import {
  type ClusterAnswer,
  type ClusterReply,
  type ClusterTask,
  type NodeAddress,
  type NodeCall,
  NoReply,
} from './task.ts';

/** The name of a command, and its arguments. */
export type Command = readonly CommandArgument[];

/** Commands for one primary. */
export interface Order {
  /** The id of the node. */
  readonly node: string;
  readonly commands: readonly Command[];
}

/** What an address has answered to CLUSTER NODES. */
interface Answer {
  readonly address: NodeAddress;
  readonly reply: ClusterReply;
  readonly view: ClusterView | null;
}

/** A longer wait could not be cancelled. */
const WAIT_MAX_MS = 1000;

/** The node serves its clients between two batches. */
const COUNTS_AT_ONCE = 256;

/** Finds the nodes of a cluster, and sends them commands by their ids. */
export class ClusterAccess {
  /** The time of the last answer. */
  nowMs = 0;
  /** What the primaries said at the last {@link look}, by id. */
  views: ReadonlyMap<string, ClusterView> = new Map();
  /** What all nodes said, replicas too. */
  allViews: ReadonlyMap<string, ClusterView> = new Map();
  /** Why the other nodes of the cluster have not answered, by id. */
  silences: ReadonlyMap<string, string> = new Map();
  readonly seeds: readonly NodeAddress[];
  readonly #replyTimeoutMs: number;
  /** The addresses that the tables of the cluster have for each node, by id. */
  readonly #announced = new Map<string, NodeAddress[]>();
  /** The address at which each node has answered, by id. */
  readonly #addresses = new Map<string, NodeAddress>();
  /** The last known primary of every node that is a replica, or was one. */
  readonly #primaryOf = new Map<string, string>();
  /** By node and slot: see {@link databasesWith}. */
  readonly #filled = new Map<string, Map<number, number[]>>();

  constructor(seeds: readonly NodeAddress[], replyTimeoutMs: number) {
    this.seeds = seeds;
    this.#replyTimeoutMs = replyTimeoutMs;
  }

  /**
   * Asks all nodes for their view of the cluster. Replicas too, because one of them may have become a primary. A node that
   * does not answer at its IP address is asked at its host name.
   * @throws MigrationError if no node answers
   */
  *look(): ClusterTask<void> {
    const isFirst = this.#announced.size === 0;
    const views = new Map<string, ClusterView>();
    const answers = new Map<string, Answer>();
    const slotSets = new Map<string, SlotSet>();
    let failure: MigrationError | null = null;
    let next = isFirst ? this.seeds : this.#unasked(views, answers);
    for (let isSeed = isFirst; next.length > 0; isSeed = false) {
      const replies = yield* this.send(next.map((address) => ({ address, command: NODES })));
      for (const [i, reply] of replies.entries()) {
        const address = next[i];
        const error = errorOf(reply, addressText(address), NODES);
        // A dead address among the seeds must not hide a wrong password.
        if (failure === null || (isSeed && error?.code === 'ACCESS_DENIED' && failure.isPassing))
          failure = error;
        const view = isFailure(reply) ? null : parseClusterView(textOf(reply), slotSets);
        answers.set(addressText(address), { address, view, reply });
        if (view !== null && isSeed) this.#remember(view);
      }
      // An address may have passed to a node of another cluster, so only known ids count.
      for (const id of this.#announced.keys()) {
        const answer = [...answers.values()].find(({ view }) => view?.self === id);
        if (views.has(id) || !answer?.view) continue;
        views.set(id, answer.view);
        this.#addresses.set(id, answer.address);
        this.#remember(answer.view);
      }
      next = this.#unasked(views, answers);
    }
    if (views.size === 0) {
      const message = isFirst ? 'seeds has no address: add one' : 'no node of the cluster answers';
      throw failure ?? new MigrationError('NODE_UNREACHABLE', message);
    }
    this.#forgetFormerMembers(views);
    this.allViews = views;
    this.views = new Map([...views].filter(([, view]) => ownEntryOf(view).role === 'primary'));
    const silent = [...this.#announced.keys()].filter((id) => !views.has(id));
    this.silences = new Map(silent.map((id) => [id, this.#silenceOf(id, answers)]));
  }

  #candidatesOf(id: string): NodeAddress[] {
    const last = this.#addresses.get(id);
    return [...(last === undefined ? [] : [last]), ...(this.#announced.get(id) ?? [])];
  }

  /** The next address to try for each node that has not answered. */
  #unasked(views: ReadonlyMap<string, unknown>, answers: ReadonlyMap<string, Answer>) {
    const next = new Map<string, NodeAddress>();
    for (const id of this.#announced.keys()) {
      if (views.has(id)) continue;
      const address = this.#candidatesOf(id).find((one) => !answers.has(addressText(one)));
      if (address !== undefined) next.set(addressText(address), address);
    }
    return [...next.values()];
  }

  #remember({ nodes }: ClusterView): void {
    for (const { id, host, hostname = '', port, primary, flags } of nodes) {
      if (flags.includes('handshake')) continue;
      if (primary !== null) this.#primaryOf.set(id, primary);
      const known = this.#announced.get(id) ?? [];
      this.#announced.set(id, known);
      for (const name of flags.includes('noaddr') ? [] : [host, hostname]) {
        const isNew = !known.some((one) => one.host === name && one.port === port);
        if (name !== '' && isNew) known.push({ host: name, port });
      }
    }
  }

  /** A node has left the cluster if no other node lists it, and it has neither slots nor peers. */
  #forgetFormerMembers(views: Map<string, ClusterView>): void {
    const tables = [...views.values()].filter(
      (view) => view.nodes.length > 1 || ownEntryOf(view).slots.count > 0,
    );
    if (tables.length === 0) return;
    const listed = new Set(tables.flatMap(({ nodes }) => nodes.map(({ id }) => id)));
    for (const id of this.#announced.keys()) {
      if (listed.has(id)) continue;
      this.#announced.delete(id);
      views.delete(id);
    }
  }

  #silenceOf(id: string, answers: ReadonlyMap<string, Answer>): string {
    const [address] = this.#candidatesOf(id);
    if (address === undefined) return 'its address is not known';
    const reply = answers.get(addressText(address))?.reply;
    if (reply instanceof NoReply) return reply.reason;
    return reply instanceof ReplyError ? reply.message : 'another node has its address';
  }

  /**
   * The primary that serves the slots of node `id`: the node itself, or the replica that has replaced it.
   * @throws MigrationError `NODE_UNREACHABLE`, `PLAN_OUTDATED` if no node has the id
   */
  successorOf(id: string): string {
    const candidates = [id, this.#primaryOf.get(id), ...this.#replicasOf(id)];
    const found = candidates.find((one) => one !== undefined && this.views.has(one));
    if (found !== undefined) return found;
    const entries = [...this.views.values()].flatMap((view) => entryIn(view, id) ?? []);
    if (entries.length === 0) {
      throw new MigrationError('PLAN_OUTDATED', `no node of the cluster has the id ${id}`);
    }
    // After a failover that came before the first look, no table says which node was its replica.
    const advice = entries.some(({ slots }) => slots.count > 0)
      ? 'no replica has replaced it yet. Start it again, or repair the cluster without it'
      : `has no slots. Start it again, or name the primary that has replaced it: one of ${this.primaryNames}`;
    const reason = this.silences.has(id) ? ` (${this.silences.get(id)})` : '';
    const message = `${this.nameOf(id)} does not answer${reason}, and ${advice}`;
    throw new MigrationError('NODE_UNREACHABLE', message);
  }

  #replicasOf(id: string): string[] {
    return [...this.#primaryOf].flatMap(([replica, primary]) => (primary === id ? [replica] : []));
  }

  /** The slots that a primary had at the last look, according to itself. */
  slotsOf(id: string): SlotSet {
    const nodes = this.views.get(id)?.nodes ?? [];
    return nodes.find((node) => node.id === id)?.slots ?? SlotSet.EMPTY;
  }

  /** The address of a node, for operators. */
  nameOf(id: string): string {
    const [address] = this.#candidatesOf(id);
    return address === undefined ? id : addressText(address);
  }

  /** The addresses of the primaries that answer, for operators. */
  get primaryNames(): string {
    return [...this.views.keys()].map((id) => this.nameOf(id)).join(', ');
  }

  /** Replaces all ids in a text by addresses. */
  readable(text: string): string {
    return text.replaceAll(/\b[0-9a-f]{40}\b/g, (id) => this.nameOf(id));
  }

  /** The address of `id` for another node, which may be in another network than the caller. The entry of that node counts only while its bus confirms it. */
  addressFor(observer: string, id: string): NodeAddress {
    const node = this.views.get(observer)?.nodes.find((one) => one.id === id);
    return node === undefined || node.host === '' || !isReached(node) ? this.addressOf(id) : node;
  }

  /** The address at which a node has answered. @throws MigrationError `NODE_UNREACHABLE` */
  addressOf(id: string): NodeAddress {
    const address = this.#addresses.get(id);
    if (address !== undefined) return address;
    throw new MigrationError('NODE_UNREACHABLE', `no node with the id ${id} has answered`);
  }

  /**
   * Sends commands to several nodes at the same time, and returns all replies, errors as well. `extraMs` is added to the
   * time that the replies may take.
   */
  *exchange(orders: readonly Order[], extraMs = 0): ClusterTask<readonly ClusterReply[]> {
    const calls = orders.flatMap(({ node, commands }) =>
      commands.map((command) => ({ address: this.addressOf(node), node, command })),
    );
    return calls.length === 0 ? [] : yield* this.send(calls, extraMs);
  }

  /** Sends commands to one node and returns the replies. @throws MigrationError for an error that is not `harmless` */
  *command(node: string, commands: readonly Command[], harmless?: RegExp): ClusterTask<Reply[]> {
    const replies = yield* this.exchange([{ node, commands }]);
    const name = this.nameOf(node);
    return replies.map((reply, i) => {
      if (reply instanceof ReplyError && harmless?.test(reply.message)) return null;
      const error = errorOf(reply, name, commands[i]);
      if (error !== null) throw error;
      return reply as Reply;
    });
  }

  /**
   * The number of keys that a node has in each of the slots, in all databases. Every attempt to move keys begins with this, so it also
   * returns the connection to database 0, where a failed attempt may not have left it.
   */
  *countKeys(node: string, slots: SlotSet): ClusterTask<Map<number, number>> {
    const counts = new Map([...slots].map((slot) => [slot, 0]));
    const found = yield* this.countByDatabase(node, slots);
    const filled = this.#filled.get(node) ?? new Map<number, number[]>();
    this.#filled.set(node, filled);
    for (const slot of slots) filled.delete(slot);
    for (const [database, inDatabase] of found) {
      for (const [slot, count] of inDatabase) {
        counts.set(slot, (counts.get(slot) ?? 0) + count);
        filled.set(slot, [...(filled.get(slot) ?? []), database]);
      }
    }
    return counts;
  }

  /** The counts that are not 0, by database and slot. */
  *countByDatabase(node: string, slots: SlotSet): ClusterTask<Map<number, Map<number, number>>> {
    const list = [...slots];
    const found = new Map<number, Map<number, number>>();
    const databases = list.length === 0 ? [] : yield* this.usedDatabases(node);
    for (const database of databases) {
      const counts = new Map<number, number>();
      for (let i = 0; i < list.length; i += COUNTS_AT_ONCE) {
        const batch = list.slice(i, i + COUNTS_AT_ONCE);
        const commands = batch.map((slot) => ['CLUSTER', 'COUNTKEYSINSLOT', String(slot)]);
        const replies = yield* this.commandIn(node, database, commands);
        for (const [k, slot] of batch.entries()) {
          if (replies[k] !== 0) counts.set(slot, Number(replies[k]));
        }
      }
      if (counts.size > 0) found.set(database, counts);
    }
    return found;
  }

  /** The databases in which the last {@link countKeys} of a node has found keys of a slot. */
  databasesWith(node: string, slot: number): readonly number[] {
    return this.#filled.get(node)?.get(slot) ?? [];
  }

  /** Database 0, and the others that have keys. */
  *usedDatabases(node: string): ClusterTask<number[]> {
    // A node that is loading answers INFO with a part of its keys, but refuses the count.
    const commands = [select(0), ['CLUSTER', 'COUNTKEYSINSLOT', '0'], KEYSPACE];
    const replies = yield* this.exchange([{ node, commands }]);
    const errors = replies.map((reply, i) => errorOf(reply, this.nameOf(node), commands[i]));
    for (const error of errors) if (error?.isPassing) throw error;
    if (errors[2] === null) return [...new Set([0, ...databasesOf(infoOf(replies[2])).keys()])];
    // A user without INFO can still move the keys of a node that has one database. Those of other databases would be lost.
    if (yield* this.hasDatabase(node, 1)) throw errors[2];
    return [0];
  }

  /** @throws MigrationError if the node cannot answer now */
  *hasDatabase(node: string, database: number): ClusterTask<boolean> {
    const commands = [select(database), select(0)];
    const replies = yield* this.exchange([{ node, commands }]);
    for (const [i, reply] of replies.entries()) {
      const error = errorOf(reply, this.nameOf(node), commands[i]);
      if (error?.isPassing) throw error;
    }
    return !isFailure(replies[0]);
  }

  /** As {@link command}, for commands that only read: they would run in database 0 if SELECT failed. */
  *commandIn(
    node: string,
    database: number,
    commands: readonly Command[],
    harmless?: RegExp,
  ): ClusterTask<Reply[]> {
    if (database === 0) return yield* this.command(node, commands, harmless);
    return (yield* this.command(node, [select(database), ...commands, select(0)], harmless)).slice(
      1,
      -1,
    );
  }

  *wait(ms: number): ClusterTask<void> {
    this.nowMs = (yield { kind: 'wait', ms: Math.min(ms, WAIT_MAX_MS) }).nowMs;
  }

  /** Like {@link exchange}, for nodes that need not be part of the cluster. */
  *send(
    calls: readonly Omit<NodeCall, 'timeoutMs'>[],
    extraMs = 0,
  ): ClusterTask<readonly ClusterReply[]> {
    const timeoutMs = this.#replyTimeoutMs + extraMs;
    const answer = yield { kind: 'call', calls: calls.map((call) => ({ ...call, timeoutMs })) };
    return this.take(answer, calls);
  }

  /** Takes the answer to a request. */
  take(
    { nowMs, replies }: ClusterAnswer,
    calls: readonly Pick<NodeCall, 'command'>[],
  ): readonly ClusterReply[] {
    this.nowMs = nowMs;
    return readReplies(replies, calls);
  }
}

const NODES: Command = ['CLUSTER', 'NODES'];
const KEYSPACE: Command = ['INFO', 'keyspace'];

export function select(database: number): Command {
  return ['SELECT', String(database)];
}

/** An address as operators write it. */
export function addressText({ host, port }: NodeAddress): string {
  // A unix socket.
  if (port === 0) return host;
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
