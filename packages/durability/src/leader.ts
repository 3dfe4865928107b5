// A primary that has won a term: it decides which offsets are safe, and changes the record, one change at a time (phase two of Paxos).
//
// It always waits for the members of the chosen record and of the proposed one. A successor starts from one of the two, so it has
// every released write. And a member that has acknowledged a mark had not taken over when the mark was appended, so reads are fresh.

import type { Millis } from '@slotmesh/machine';
import { type Context, mayLead } from './context.ts';
import type { Register, Stall } from './contract.ts';
import { Followers } from './followers.ts';
import { chooseKeepers } from './keeper-choice.ts';
import { FIRST_WAIT_FACTOR, PROBE_MS, READ_LEASE_MS, RETRY_MS } from './limits.ts';
import { Moves } from './moves.ts';
import {
  entryOf,
  hasMember,
  hasQuorum,
  isNewer,
  isSameMember,
  keepersOf,
  type Member,
  type ShardRecord,
} from './record.ts';
import { RollCall } from './roll-call.ts';

export class Leader {
  readonly term: number;
  readonly followers: Followers;
  readonly moves: Moves;
  /** The last record that was chosen in this term; null before the first. */
  record: ShardRecord | null = null;
  proposal: ShardRecord | null = null;
  /** A keeper has promised a later term. */
  isDeposed = false;
  wantsOff = false;
  readonly #context: Context;
  readonly #first: ShardRecord;
  /** The latest answer of each node in this term. */
  readonly #answers = new Map<string, Register>();
  readonly #rollCall: RollCall;
  #sentMs: Millis = Number.NEGATIVE_INFINITY;
  /** Until then the proposal goes to no other node before it is on the own disk. */
  #ownFirstUntilMs: Millis = Number.NEGATIVE_INFINITY;
  #leadsSinceMs: Millis = Number.NEGATIVE_INFINITY;
  #probedMs: Millis = Number.NEGATIVE_INFINITY;
  /** This record has the best keepers. The choice looks at all nodes, so it is repeated only after a tick or an answer. */
  #wellKept: ShardRecord | null = null;
  /** The record lists this node under a former data id, which another process may hold too. */
  #hasFormerId = false;

  constructor(context: Context, first: ShardRecord) {
    this.#context = context;
    this.#first = first;
    this.term = first.term;
    this.followers = new Followers(context);
    this.moves = new Moves(context, this);
    this.#rollCall = new RollCall(context);
    this.#propose(first);
  }

  /** Replies that depend on no later offset may leave. -1: none may. */
  get safeOffset(): number {
    return this.record === null || this.#hasFormerId || this.#lacksReplicas(this.record)
      ? -1
      : this.followers.safeOffset;
  }

  /** No successor serves before this time. Another shard may get the slots of a move at any time, so there is no lease during one. */
  get leaseEndMs(): number {
    const mayHaveLease = this.record?.phase === 'on' && this.moves.isIdle;
    return mayHaveLease ? this.followers.askedMs + READ_LEASE_MS : Number.NEGATIVE_INFINITY;
  }

  get stall(): Stall | null {
    const { record, proposal, followers } = this;
    const { lagging } = followers;
    if (proposal !== null && (record === null || this.#hasFormerId || lagging.length > 0)) {
      const nodes = keepersOf(proposal).filter((node) => !this.#hasAccepted(node, proposal));
      return { cause: 'keepers', nodes };
    }
    if (record === null) return null;
    const late = this.#replicasOf(record).filter((member) => followers.isLate(member));
    if (late.length > 0 && !mayLead(this.#context, record)) return { cause: 'lease', nodes: [] };
    const { missing } = this.#rollCall;
    if (missing !== null && late.length > 0) return { cause: 'keepers', nodes: missing };
    if (late.length > 0 || this.#lacksReplicas(record)) {
      return { cause: 'min-replicas', nodes: late.map(({ node }) => node) };
    }
    if (lagging.length > 0) return { cause: 'member', nodes: lagging };
    return record.phase === 'starting' ? { cause: 'starting', nodes: this.#missing(record) } : null;
  }

  onAnswer(from: string, answer: Register): void {
    this.#wellKept = null;
    this.#rollCall.onAnswer(from);
    if (answer.promisedTerm > this.term) this.isDeposed = true;
    if (answer.accepted.term !== this.term) return;
    if (this.#isOfOtherProcess(answer.accepted)) this.isDeposed = true;
    else this.#answers.set(from, answer);
  }

  /** Keepers promise a term to a node id, so a process on a copy of this node's files may have used this term. */
  #isOfOtherProcess(accepted: ShardRecord): boolean {
    const newest = this.proposal ?? this.record ?? this.#first;
    return !isNewer(newest, accepted) && !hasMember(accepted, this.#context.facts.self());
  }

  tick(elapsedMs: number): void {
    const { facts, nowMs } = this.#context;
    this.#wellKept = null;
    if (this.record === null || facts.isStreamHeld()) return;
    this.followers.tick(elapsedMs);
    if (nowMs - this.#probedMs < PROBE_MS) return;
    this.#probedMs = nowMs;
    this.#context.push({ kind: 'mark' });
    this.moves.remind(this.record);
    if (this.proposal === null) this.#askSilentKeepers(this.record);
  }

  /** A keeper that has missed the last proposal may have promised a term to a candidate that is gone. It would refuse the next one. */
  #askSilentKeepers(chosen: ShardRecord): void {
    for (const node of keepersOf(chosen)) {
      if (!this.#hasAccepted(node, chosen))
        this.#context.send(node, { kind: 'ask', chosen, term: 0 });
    }
  }

  /** Takes the next step. `chosen` is the newest record that this node knows to be chosen. */
  advance(chosen: ShardRecord): void {
    if (this.proposal !== null && this.#isChosen(this.proposal)) this.#choose(this.proposal);
    const { record } = this;
    const self = this.#context.facts.self();
    this.#hasFormerId = record !== null && !record.members.some((one) => isSameMember(one, self));
    if (record?.phase === 'off') return;
    if (record !== null && this.proposal === null && mayLead(this.#context, record)) {
      const change = this.#changeOf(record);
      const next = change && { ...record, ...change, version: record.version + 1 };
      if (next === null || !isRisky(record, next) || this.#rollCall.confirms(record, next)) {
        this.#rollCall.end();
        if (next !== null) this.#propose(next);
      }
    }
    this.#send(record ?? chosen);
  }

  /** Whether this was a member when the term began, with the slots of today. Until the first write it has all acknowledged ones. */
  hasInherited(member: Member): boolean {
    const { record } = this;
    const first = this.#first;
    const isSame =
      record?.phase === 'on' && first.phase === 'on' && record.slots.equals(first.slots);
    return isSame && record.move === null && this.moves.isIdle && hasMember(first, member);
  }

  /** Takes back a member that was only dropped for being away, so that its copy can be elected. */
  readmit(member: Member): void {
    const { record } = this;
    if (record === null || this.proposal !== null) return;
    if (hasMember(record, member) || !this.hasInherited(member)) return;
    const members = [...record.members.filter(({ node }) => node !== member.node), member];
    this.#propose({ ...record, members, formerKeepers: [], version: record.version + 1 });
  }

  #propose(record: ShardRecord): void {
    this.proposal = record;
    this.#sentMs = Number.NEGATIVE_INFINITY;
    const chosen = this.record === null ? [] : this.#replicasOf(this.record);
    // If this node's disk hangs, a member that may be alive has to stay one, so that it can take over. A refusal may come
    // from a firewall, so it counts only right after a failover: this node has then just saved its term.
    const { electionFacts, options, nowMs } = this.#context;
    const hasJustSaved = nowMs - this.#leadsSinceMs < options.memberTimeoutMs;
    const dropsLiving = droppedFrom(chosen, record).some(
      ({ node }) => !hasJustSaved || electionFacts.lossOf(node) !== 'refused',
    );
    // A proposed change of keepers makes a successor depend on the new keepers, whose disks may fail too.
    const changesKeepers = this.record !== null && record.keepers !== this.record.keepers;
    const waitMs =
      dropsLiving || changesKeepers
        ? FIRST_WAIT_FACTOR * options.downAfterMs
        : Number.NEGATIVE_INFINITY;
    this.#ownFirstUntilMs = nowMs + waitMs;
    this.followers.setMembers([...chosen, ...this.#replicasOf(record)]);
  }

  /** The leader's own disk has to have its term, so that it follows no earlier leader after a restart. */
  #isChosen(proposal: ShardRecord): boolean {
    const hasOwnTerm = this.record !== null || this.#answers.has(proposal.leader);
    return hasOwnTerm && hasQuorum(proposal, (node) => this.#hasAccepted(node, proposal));
  }

  #hasAccepted(node: string, proposal: ShardRecord): boolean {
    const answer = this.#answers.get(node);
    return answer !== undefined && !isNewer(proposal, answer.accepted);
  }

  #choose(record: ShardRecord): void {
    const context = this.#context;
    const previous = this.record;
    if (previous === null) this.#leadsSinceMs = context.nowMs;
    this.record = record;
    this.proposal = null;
    this.followers.setMembers(this.#replicasOf(record));
    context.registers.learn(record);
    context.push({ kind: 'chosen', record, previous });
    const { facts } = context;
    for (const node of new Set([...facts.shardNodes(), ...facts.reachableNodes()])) {
      context.send(node, { kind: 'tell', chosen: record });
    }
  }

  #send(chosen: ShardRecord): void {
    const context = this.#context;
    const { proposal } = this;
    const isOwnFirst = context.nowMs < this.#ownFirstUntilMs;
    if (isOwnFirst && proposal !== null && this.#hasAccepted(proposal.leader, proposal)) {
      this.#ownFirstUntilMs = Number.NEGATIVE_INFINITY;
      this.#sentMs = Number.NEGATIVE_INFINITY;
    }
    if (context.nowMs - this.#sentMs < RETRY_MS) return;
    if (proposal !== null) {
      this.#sentMs = context.nowMs;
      const others = context.nowMs < this.#ownFirstUntilMs ? [] : keepersOf(proposal);
      for (const node of new Set([proposal.leader, ...others])) {
        if (this.#hasAccepted(node, proposal)) continue;
        context.send(node, { kind: 'propose', chosen, record: proposal });
      }
    } else if (chosen.phase === 'starting') {
      this.#sentMs = context.nowMs;
      for (const node of this.#missing(chosen))
        context.send(node, { kind: 'ask', chosen, term: 0 });
    }
  }

  /** The most urgent change that the record needs. */
  #changeOf(record: ShardRecord): Partial<ShardRecord> | null {
    if (this.wantsOff && this.moves.mayTurnOff(record)) return { phase: 'off' };
    const members = this.#wantedMembers(record);
    if (differ(members, record.members)) return { members, formerKeepers: [] };
    if (record.formerKeepers.length > 0) return { formerKeepers: [] };
    const step = this.moves.takeChange(record);
    if (step !== null) return step;
    if (record !== this.#wellKept && !this.#awaitsDrop(record)) {
      const keepers = chooseKeepers(this.#context.facts, members, record.keepers);
      if (differ(keepers, record.keepers)) return { keepers, formerKeepers: record.keepers };
      this.#wellKept = record;
    }
    if (record.phase !== 'starting' || this.#missing(record).length > 0) return null;
    return { phase: 'on' };
  }

  /** A lost member is dropped as soon as a slow one answers. Clients wait for that, so no change of the keepers may get before it. */
  #awaitsDrop(record: ShardRecord): boolean {
    const late = this.#replicasOf(record).filter((member) => this.followers.isLate(member));
    const lost = late.filter(({ node }) => this.#context.electionFacts.lossOf(node) !== null);
    return lost.length > 0 && lost.length < late.length;
  }

  /** Late members stay as far as the minimum needs them. The shard stalls until they are back, or other replicas have joined. */
  #wantedMembers(record: ShardRecord): Member[] {
    const { facts, electionFacts } = this.#context;
    const { followers } = this;
    // If a whole shard is being stopped, each of its copies should be able to lead afterwards.
    const isLate = (member: Member): boolean =>
      followers.isLate(member) &&
      !(facts.isEnding?.() && electionFacts.lossOf(member.node) === 'refused');
    const { joined } = followers;
    const replicas = this.#replicasOf(record).filter(
      (member) => !joined.some(({ node }) => node === member.node),
    );
    const kept = [...replicas.filter((member) => !isLate(member)), ...joined];
    const late = replicas.filter(isLate);
    const needed = Math.max(0, this.#context.options.replicasMin - kept.length);
    // It is not known which of them comes back first.
    const waitedFor = needed > 0 ? late : [];
    // A crash must not lose the id that the record lists, so the id is saved first.
    const own =
      this.#hasFormerId && facts.mayAcknowledge()
        ? [entryOf(facts.self())]
        : record.members.filter(({ node }) => node === record.leader);
    return [...own, ...kept, ...waitedFor];
  }

  /** The nodes that keep a shard from starting. One that does not know the record would serve the slots without asking. */
  #missing(record: ShardRecord): string[] {
    const { facts } = this.#context;
    const isOutside = (node: string): boolean =>
      facts.replicas().includes(node) && !record.members.some((member) => member.node === node);
    const knows = (node: string): boolean => this.#answers.get(node)?.chosen.term === this.term;
    return facts.shardNodes().filter((node) => !knows(node) || isOutside(node));
  }

  #lacksReplicas({ phase, members }: ShardRecord): boolean {
    return phase === 'on' && members.length - 1 < this.#context.options.replicasMin;
  }

  #replicasOf({ members, leader }: ShardRecord): Member[] {
    return members.filter(({ node }) => node !== leader);
  }
}

/** Whether a change could leave the shard without a successor: see roll-call.ts. */
function isRisky(record: ShardRecord, next: ShardRecord): boolean {
  return next.keepers !== record.keepers || droppedFrom(record.members, next).length > 0;
}

function droppedFrom(members: readonly Member[], next: ShardRecord): Member[] {
  return members.filter(({ node }) => !next.members.some((one) => one.node === node));
}

function differ<Item>(a: readonly Item[], b: readonly Item[]): boolean {
  return a.length !== b.length || a.some((item) => !b.includes(item));
}
