// A cluster of three nodes that answers as Redis does while slots move, with connections that can be slow and break. Each write
// adds its id to the keys, so the value of a key is the history of its writes.

import { keySlot } from '@slotmesh/crc16-slots';
import { seededRandom } from '@slotmesh/machine';
import { CommandDecoder } from '@slotmesh/resp';
import { wordsOf } from '../../../scripts/testing/resp.ts';
import {
  type ClusterNode,
  type ClusterView,
  RequestRouter,
  RetryPolicy,
  type RoutedRequest,
  SlotTable,
} from '../src/index.ts';
import { bytesOf } from './support.ts';

export const NODE_COUNT = 3;
const HOST = 'h';

interface Slot {
  owner: number;
  target: number | null;
  /** Keys that are on the target already. */
  readonly moved: Set<string>;
  /**
   * Nodes that have answered ASK. They do not get the slot back: that takes longer in a real cluster than the commands that are in
   * flight, and the router relies on it.
   */
  readonly formerOwners: Set<number>;
}

interface Sent {
  readonly request: RoutedRequest;
  readonly isAsking: boolean;
  /** Null before the node has executed it. */
  reply: string | null;
}

export class FakeCluster {
  nowMs = 0;
  readonly history: Map<string, string[]> = new Map();
  readonly router: RequestRouter;
  /** What is in flight to each node, in the order of its connection. */
  readonly #connections: Sent[][] = Array.from({ length: NODE_COUNT }, () => []);
  /** The error with which a node refuses everything. */
  readonly #troubles: (string | null)[] = new Array<string | null>(NODE_COUNT).fill(null);
  readonly #slots: Map<number, Slot> = new Map();
  readonly #table: SlotTable = new SlotTable();
  #wakeMs = Number.POSITIVE_INFINITY;

  constructor(tags: readonly string[]) {
    tags.forEach((tag, i) => {
      this.#slots.set(keySlot(tag), {
        ...{ owner: i % NODE_COUNT, target: null },
        ...{ moved: new Set(), formerOwners: new Set() },
      });
    });
    this.refresh();
    this.router = new RequestRouter(
      { table: this.#table, retries: new RetryPolicy(seededRandom(1)) },
      {
        send: (request, node, isAsking) => this.#send(request, node, isAsking),
        refresh: () => {},
        wake: (atMs) => {
          this.#wakeMs = atMs;
        },
      },
    );
  }

  get isIdle(): boolean {
    return this.#connections.every((sent) => sent.length === 0);
  }

  /** The router's table learns the present owners. */
  refresh(): void {
    const view: ClusterView = [...this.#slots].map(([slot, { owner }]) => ({
      ...{ start: slot, end: slot, replicas: [] },
      primary: { id: `${owner}`, host: HOST, port: owner + 1, hostname: '' },
    }));
    this.#table.update([view]);
  }

  passTime(ms: number): void {
    this.nowMs += ms;
    if (this.nowMs < this.#wakeMs) return;
    this.#wakeMs = Number.POSITIVE_INFINITY;
    this.router.wake(this.nowMs);
  }

  /** The node executes the next command of its connection. */
  execute(node: number): void {
    const next = this.#connections[node].find(({ reply }) => reply === null);
    if (next !== undefined) next.reply = this.#replyTo(node, next);
  }

  /** The next reply of the node arrives. */
  deliver(node: number): void {
    const [sent] = this.#connections[node];
    if (!sent?.reply) return;
    this.#connections[node].shift();
    const bytes = bytesOf(sent.reply);
    this.router.replied(this.nowMs, sent.request, bytes, 0, bytes.length);
    // The router may not use the bytes after the call.
    bytes.fill(0);
  }

  /** The connection breaks. The last `unsent` commands that were not executed were not written yet. */
  breakConnection(node: number, unsent: number): void {
    const sent = this.#connections[node].splice(0);
    const firstUnsent = sent.length - unsent;
    sent.forEach(({ request, reply }, i) => {
      this.router.lost(this.nowMs, request, reply !== null || i < firstUnsent);
    });
  }

  setTrouble(node: number, error: string | null): void {
    this.#troubles[node] = error;
  }

  /** The next step of a migration: it begins, a key moves, or the target takes the slot. */
  migrate(tag: string, target: number): void {
    const slot = this.#slotOf(tag);
    if (slot.target === null) {
      if (target !== slot.owner && !slot.formerOwners.has(target)) slot.target = target;
      return;
    }
    const key = [...this.history.keys()].find((key) => key.includes(tag) && !slot.moved.has(key));
    if (key === undefined) this.finish(tag);
    else slot.moved.add(key);
  }

  /** The slot has another owner at once, as after a failover. */
  moveAtOnce(tag: string, target: number): void {
    const slot = this.#slotOf(tag);
    if (slot.target === null && !slot.formerOwners.has(target)) slot.owner = target;
  }

  /** Ends a migration. */
  finish(tag: string): void {
    const slot = this.#slotOf(tag);
    slot.owner = slot.target ?? slot.owner;
    slot.target = null;
    slot.moved.clear();
  }

  #slotOf(key: string): Slot {
    const slot = this.#slots.get(keySlot(key));
    if (slot === undefined) throw new Error(`unknown slot of ${key}`);
    return slot;
  }

  #send(request: RoutedRequest, { port }: ClusterNode, isAsking: boolean): void {
    const isSameLane = ({ request: other }: Sent) =>
      other.client === request.client && other.slot === request.slot;
    this.#connections.forEach((sent, node) => {
      if (node !== port - 1 && sent.some(isSameLane)) throw new Error('on two connections at once');
    });
    this.#connections[port - 1].push({ request, isAsking, reply: null });
  }

  #replyTo(node: number, { request, isAsking }: Sent): string {
    const trouble = this.#troubles[node];
    if (trouble !== null) return `-${trouble}\r\n`;
    const decoder = new CommandDecoder();
    decoder.push(request.bytes.subarray(request.start, request.end));
    decoder.next();
    const [name, ...args] = wordsOf(decoder);
    const keys = name === 'MGET' ? args : args.slice(0, name === 'SMOVE' ? 2 : 1);
    return this.#refusal(node, isAsking, keys) ?? this.#run(name, keys, args[keys.length]);
  }

  /** The rules of `getNodeByQuery` of Redis 7.0. */
  #refusal(node: number, isAsking: boolean, keys: readonly string[]): string | null {
    const { owner, target, moved, formerOwners } = this.#slotOf(keys[0]);
    const redirect = (kind: string, to: number) =>
      `-${kind} ${keySlot(keys[0])} ${HOST}:${to + 1}\r\n`;
    if (node === owner) {
      const isMissing = keys.some((key) => moved.has(key) || !this.history.has(key));
      if (target === null || !isMissing) return null;
      formerOwners.add(node);
      return redirect('ASK', target);
    }
    if (node !== target || !isAsking) return redirect('MOVED', owner);
    return keys.length > 1 && keys.some((key) => !moved.has(key)) ? '-TRYAGAIN later\r\n' : null;
  }

  #run(name: string, keys: readonly string[], id: string): string {
    const valueAt = (key: string) => (this.history.get(key) ?? []).join();
    if (name === 'GETRANGE') return `+${id}:${valueAt(keys[0])}\r\n`;
    if (name === 'MGET') {
      const values = keys.map(valueAt).map((value) => `$${value.length}\r\n${value}\r\n`);
      return `*${keys.length}\r\n${values.join('')}`;
    }
    const { target, moved } = this.#slotOf(keys[0]);
    for (const key of keys) {
      // New keys of a slot that is migrating are created on the target.
      if (target !== null && !this.history.has(key)) moved.add(key);
      this.history.set(key, [...(this.history.get(key) ?? []), id]);
    }
    return `+${id}\r\n`;
  }
}
