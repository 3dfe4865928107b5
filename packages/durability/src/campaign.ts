// How a primary earns the right to lead: phase one of Paxos.
//
// 1. It reads the keepers' registers. That changes nothing, so a node that lacks writes disturbs no leader. A replica whose primary
//    is failing does this too, to learn whether it should stand for election.
// 2. If it is a member, it asks the keepers to promise a new term. A replica does so only if they back it: see election.ts.
// 3. With the promises of a quorum it may propose their newest record under that term: see leader.ts.
//
// If the data are disposable and all members have lost them, any node may take these steps. It becomes the only member, without keys.

import type { Millis } from '@slotmesh/machine';
import type { Context } from './context.ts';
import type { Register } from './contract.ts';
import { RETRY_MS } from './limits.ts';
import { LostCopies } from './lost-copies.ts';
import {
  entryOf,
  hasQuorum,
  isNewer,
  keepersOf,
  type Member,
  meetsEveryQuorum,
  qualifies,
  type ShardRecord,
} from './record.ts';

export class Campaign {
  readonly startedMs: Millis;
  /** Null unless the data are disposable. */
  readonly lost: LostCopies | null;
  /** This node may lead although it is no member, and has to delete its keys first. */
  startsEmpty = false;
  readonly #context: Context;
  /** The latest answer of each node. */
  readonly #answers = new Map<string, Register>();
  /** When each node was last asked. */
  readonly #askedMs = new Map<string, Millis>();
  /** 0 while it only reads. */
  #term = 0;
  #notBeforeMs: Millis;

  constructor(context: Context, notBeforeMs: Millis) {
    this.#context = context;
    this.startedMs = context.nowMs;
    this.lost = context.facts.isDisposable?.() ? new LostCopies(context) : null;
    this.#notBeforeMs = notBeforeMs;
  }

  onAnswer(from: string, answer: Register): void {
    const known = this.#answers.get(from);
    const isStale =
      known !== undefined &&
      (answer.promisedTerm < known.promisedTerm || isNewer(known.accepted, answer.accepted));
    if (!isStale) this.#answers.set(from, answer);
  }

  /** Whether a copy, by default this node's, is a member by the answers of a quorum. Undefined without one. */
  isMember(chosen: ShardRecord, copy: Member = this.#context.facts.self()): boolean | undefined {
    const records = recoverable(chosen, this.#answers);
    return records.length === 0 ? undefined : records.some((record) => qualifies(record, copy));
  }

  /** Whether this node may ask for a term. Undefined without the answers of a quorum. */
  isEligible(chosen: ShardRecord): boolean | undefined {
    return this.startsEmpty || this.isMember(chosen);
  }

  /** Whether a quorum has answered, and no term can begin from a record that is still `starting`. */
  isPastStart(chosen: ShardRecord): boolean {
    const records = recoverable(chosen, this.#answers);
    return records.length > 0 && records.every(({ phase }) => phase !== 'starting');
  }

  /** Whether a keeper has a record that promises nothing. Its leader may answer without asking any member. */
  get hasSeenModeOff(): boolean {
    return [...this.#answers.values()].some(({ accepted }) => accepted.phase === 'off');
  }

  /** The keepers that have not answered. */
  silentKeepers(chosen: ShardRecord): string[] {
    const answers = this.#term === 0 ? this.#answers : this.#promises();
    return keepersOf(chosen).filter((node) => !answers.has(node));
  }

  /** Takes the next step. Returns the first record of the new term once this node may propose it. */
  advance(chosen: ShardRecord, wantsToLead: boolean): ShardRecord | null {
    const { facts, nowMs } = this.#context;
    this.startsEmpty = this.#findsAllLost(chosen);
    if (this.#term !== 0 && (!wantsToLead || this.#isOutbid())) {
      this.#term = 0;
      this.#notBeforeMs = nowMs + RETRY_MS;
    }
    if (this.#term === 0 && wantsToLead && nowMs >= this.#notBeforeMs) this.#takeTerm(chosen);
    this.#ask(chosen);
    if (this.#term === 0) return null;
    const self = facts.self();
    const promises = this.#promises();
    // Its own promise is on its disk then, so it never uses the term again.
    if (!promises.has(self.node)) return null;
    const record = recoverable(chosen, promises).find((one) =>
      this.startsEmpty ? this.lost?.covers(one) : qualifies(one, self),
    );
    if (record === undefined) return null;
    // The other members have the data that the operator has given up, so none of them may succeed this node before it has synchronized.
    const kept = facts.isRolledBack?.()
      ? record.members.filter(({ node }) => node === self.node)
      : record.members;
    const members = record.phase === 'starting' || this.startsEmpty ? [entryOf(self)] : kept;
    return { ...record, term: this.#term, leader: self.node, members };
  }

  /** Asks for the copies of each record that a term could begin from, also one that only the silent keepers could vouch for. */
  #findsAllLost(chosen: ShardRecord): boolean {
    const { lost } = this;
    if (lost === null || this.isMember(chosen) !== false) return false;
    const { facts, electionFacts } = this.#context;
    // A primary that runs starts the shard itself, which needs no failover.
    const primary = electionFacts.primary();
    if (primary !== null && electionFacts.lossOf(primary) === null) return false;
    const records = [chosen, ...proposalsIn(this.#answers, chosen)].filter((record) =>
      meetsEveryQuorum(record, (node) => {
        const accepted = this.#answers.get(node)?.accepted;
        return accepted ? !isNewer(accepted, record) : !facts.isReplaced?.(node);
      }),
    );
    lost.ask(chosen, records);
    return records.every((record) => lost.covers(record));
  }

  #takeTerm(chosen: ShardRecord): void {
    if (this.isEligible(chosen) !== true) return;
    const own = this.#context.registers.all.get(chosen.shard)?.promisedTerm ?? 0;
    const terms = [...this.#answers.values()].map(({ promisedTerm }) => promisedTerm);
    this.#term = 1 + Math.max(own, ...terms);
    this.#askedMs.clear();
  }

  #promises(): Map<string, Register> {
    return new Map([...this.#answers].filter(([, answer]) => this.#isPromise(answer)));
  }

  #isPromise({ promisedTerm, promisedTo }: Register): boolean {
    return promisedTerm === this.#term && promisedTo === this.#context.facts.self().node;
  }

  #isOutbid(): boolean {
    return [...this.#answers.values()].some(
      (answer) => answer.promisedTerm >= this.#term && !this.#isPromise(answer),
    );
  }

  /** An answer may name keepers that this node did not know. */
  #ask(chosen: ShardRecord): void {
    const { facts, nowMs } = this.#context;
    const records = [chosen, ...[...this.#answers.values()].map(({ accepted }) => accepted)];
    for (const node of new Set([facts.self().node, ...records.flatMap(keepersOf)])) {
      if (nowMs - (this.#askedMs.get(node) ?? Number.NEGATIVE_INFINITY) < RETRY_MS) continue;
      this.#askedMs.set(node, nowMs);
      this.#context.send(node, { kind: 'ask', chosen, term: this.#term });
    }
  }
}

function proposalsIn(answers: ReadonlyMap<string, Register>, chosen: ShardRecord): ShardRecord[] {
  return [...answers.values()]
    .map(({ accepted }) => accepted)
    .filter((record) => isNewer(record, chosen));
}

/**
 * The records that a new term may start from, the newest first: a quorum has answered, and no newer record can have been chosen. There can be several.
 * A primary that dies while it drops a replica leaves a proposal on its own disk alone, and that must not keep the replica from leading.
 */
function recoverable(chosen: ShardRecord, answers: ReadonlyMap<string, Register>): ShardRecord[] {
  const proposals = proposalsIn(answers, chosen);
  const isUnsurpassed = (record: ShardRecord): boolean =>
    hasQuorum(record, (node) => answers.has(node)) &&
    meetsEveryQuorum(record, (node) => {
      const answer = answers.get(node);
      return answer !== undefined && !isNewer(answer.accepted, record);
    });
  return [chosen, ...proposals]
    .filter(isUnsurpassed)
    .sort((a, b) => Number(isNewer(b, a)) - Number(isNewer(a, b)));
}
