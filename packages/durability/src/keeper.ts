// How a node answers about any shard, and how records spread. An answer shows only what is on the disk, so no crash takes it back.

import type { Millis } from '@slotmesh/machine';
import type { Context } from './context.ts';
import type { DurabilityMessage } from './contract.ts';
import { PROBE_MS, TOLD_RECORDS_MAX } from './limits.ts';
import { isNewer, type ShardRecord } from './record.ts';

export class Keeper {
  /** The shards whose records this node has created. All others get them at the next tick. */
  readonly news: string[] = [];
  readonly #context: Context;
  /** By shard: the nodes whose answers wait for a save. */
  readonly #waiting = new Map<string, Set<string>>();
  #toldMs: Millis = Number.NEGATIVE_INFINITY;
  #toldCount = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  receive(from: string, message: DurabilityMessage): void {
    const { registers, facts } = this.#context;
    const { chosen } = message;
    // A stale primary would serve slots that no record has, as if nothing were promised. So it first asks who has taken them.
    const known = registers.ofLineage(chosen.lineage);
    if (known !== undefined && registers.uncoveredBy(chosen).intersects(facts.slots())) {
      if (message.kind !== 'tell') this.#context.send(from, { kind: 'tell', chosen: known });
      return;
    }
    registers.learn(chosen);
    const news = this.#newerThan(chosen);
    for (const record of news) this.#context.send(from, { kind: 'tell', chosen: record });
    if (message.kind !== 'ask' && message.kind !== 'propose') return;
    if (!registers.live.some(({ shard }) => shard === chosen.shard)) return;
    if (message.kind === 'ask') registers.promise(chosen.shard, message.term, from);
    else registers.accept(message.record);
    const waiting = this.#waiting.get(chosen.shard) ?? new Set();
    this.#waiting.set(chosen.shard, waiting.add(from));
    if (registers.saved.get(chosen.shard) === registers.all.get(chosen.shard)) {
      this.#answer(chosen.shard);
    }
  }

  /** To be called after each save. */
  answerWaiting(): void {
    for (const shard of [...this.#waiting.keys()]) this.#answer(shard);
  }

  /** Tells one node after the other what it knows, in case that node has missed a message. */
  tick(): void {
    const { facts, registers, nowMs } = this.#context;
    for (const shard of this.news.splice(0)) this.#announce(shard);
    if (registers.all.size === 0 || nowMs - this.#toldMs < PROBE_MS) return;
    const nodes = facts.reachableNodes();
    const next = this.#toldCount++ % Math.max(nodes.length, 1);
    const inTurn = nodes.slice(next, next + 1).filter((node) => !facts.hasSameRecords?.(node));
    for (const node of inTurn) this.tell(node);
    this.#toldMs = nowMs;
  }

  #announce(shard: string): void {
    const { facts, registers, nowMs } = this.#context;
    const chosen = registers.all.get(shard)?.chosen;
    if (chosen === undefined) return;
    for (const node of facts.reachableNodes()) this.#context.send(node, { kind: 'tell', chosen });
    this.#toldMs = nowMs;
  }

  /** Sends the records that name this node, and as many of the others as the limit allows, in turn. */
  tell(node: string): void {
    const { facts, registers } = this.#context;
    const self = facts.self().node;
    const isOwn = ({ keepers, members }: ShardRecord): boolean =>
      keepers.includes(self) || members.some((member) => member.node === self);
    const records = [...registers.all.values()].map(({ chosen }) => chosen);
    const others = records.filter((record) => !isOwn(record));
    const turn = this.#toldCount % Math.max(others.length, 1);
    const some = [...others.slice(turn), ...others.slice(0, turn)].slice(0, TOLD_RECORDS_MAX);
    for (const chosen of [...records.filter(isOwn), ...some]) {
      this.#context.send(node, { kind: 'tell', chosen });
    }
  }

  #newerThan(record: ShardRecord): ShardRecord[] {
    const { registers } = this.#context;
    const known = registers.all.get(record.shard)?.chosen;
    const successors = registers.successorsOf(record);
    return known !== undefined && isNewer(known, record) ? [...successors, known] : successors;
  }

  /** The nodes go on waiting if the register has changed again since the save began. */
  #answer(shard: string): void {
    const { registers } = this.#context;
    const saved = registers.saved.get(shard);
    const nodes = this.#waiting.get(shard) ?? [];
    if (saved === registers.all.get(shard)) this.#waiting.delete(shard);
    if (saved === undefined) return;
    for (const node of nodes) this.#context.send(node, { kind: 'answer', ...saved });
  }
}
