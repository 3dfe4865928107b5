// How members agree on the roster: one instance of Paxos for each version. There is no leader. Every voter gets every status, and
// proposes a change that the voters before it in the list have not made in time.

import { type Millis, type Random, unreachable } from '@slotmesh/machine';
import { Founding, type FoundingRules, type SeedAnswers } from './founding.ts';
import { Lease } from './lease.ts';
import {
  type Body,
  compareBallots,
  type Message,
  type SavedState,
  type Vote,
  type Wishes,
} from './messages.ts';
import { planRoster } from './plan.ts';
import { Proposer } from './proposer.ts';
import { Reports } from './reports.ts';
import {
  type Entry,
  entryOf,
  entryOfRun,
  firstRoster,
  isVoter,
  type Profile,
  peersOf,
  type Roster,
  STATUSES_PER_TIMEOUT,
} from './roster.ts';
import { SEATS_MAX, wantedVoters } from './seats.ts';
import { Voter } from './voter.ts';

/** A process without a lease repeats its status after this time, and a proposer its question. The pauses grow, because the cause may be overload. */
const RETRY_MS = 200;
/** The share of the node timeout that a voter leaves to each voter before it. */
const TURN_SHARE = 1 / 8;
/** Rival proposers wait longer with each round, up to this many turns. */
const BACKOFF_TURNS_MAX = 32;

/** Linked processes outside the roster get it this often. */
const STRANGERS_MS = 1000;

/** The newest members and the next voters confirm each version at once, which makes them fit for a seat. The others wait for their next status. */
const PROMPT_MEMBERS = 8;
/** Each version goes to all members. For each one beyond those, a proposer collects changes for this much longer. */
const BATCH_MS_PER_MEMBER = 10;

/** What the rules ask the rest of the member. */
export interface AgreementFacts {
  seeds(): SeedAnswers;
  /** The ids of all processes to which a link is open. */
  reachable(): readonly string[];
  wishes(): Wishes;
}

export interface AgreementParts {
  readonly self: Profile;
  /** It is on the disk, with the number of this run. */
  readonly saved: SavedState;
  readonly rules: FoundingRules;
  readonly facts: AgreementFacts;
  readonly random: Random;
  readonly nowMs: Millis;
}

/** A batch is any number of {@link receive}s and {@link tick}s, then one {@link settle}. */
export class Agreement {
  /** The latest version that is known to be chosen. */
  roster: Roster | null;
  readonly lease: Lease;
  readonly founding: Founding;
  /** How many members this process knows to be coming, because it has founded the cluster with them. */
  founderCount = 1;
  readonly #parts: AgreementParts;
  readonly #voter: Voter;
  readonly #reports = new Reports();
  readonly #outbox: [to: string, message: Message][] = [];
  /** Processes that have got the current roster since the last tick. */
  readonly #informed = new Set<string>();
  #saved: SavedState;
  #proposer: Proposer | null = null;
  /** The highest round that was seen or used for the next version. */
  #round = 0;
  #proposalDueMs: Millis | null = null;
  /** A status has arrived since the last plan. A voter gets its own too, so this recurs. */
  #hasReports = false;
  #proposedMs: Millis = 0;
  #askDueMs: Millis = 0;
  #strangersDueMs: Millis = 0;
  #tickedMs: Millis;
  #silent: readonly string[] = [];
  #repeats = 0;
  #lastStatus = { text: '', sentMs: 0 };

  constructor(parts: AgreementParts) {
    const { self, saved, nowMs } = parts;
    this.#parts = parts;
    this.#saved = saved;
    this.#tickedMs = nowMs;
    this.#voter = new Voter(nowMs, saved);
    this.roster = saved.roster;
    this.lease = new Lease(self);
    this.founding = new Founding(self, parts.rules);
  }

  /** This process in the roster. */
  get entry(): Entry | undefined {
    return this.roster === null ? undefined : entryOfRun(this.roster, this.#parts.self);
  }

  /** What has to be saved and then passed to {@link saved}; null if the disk is up to date. */
  unsaved(): SavedState | null {
    const { roster, promised, accepted } = this.#saved;
    const { vote } = this.#voter;
    const isSaved =
      roster === this.roster && promised === vote.promised && accepted === vote.accepted;
    return isSaved ? null : { ...this.#saved, roster: this.roster, ...vote };
  }

  saved(state: SavedState): void {
    this.#saved = state;
  }

  /** Names decide only about newcomers, so a cluster with folders can get one member by member. */
  isForeign({ cluster, name }: Message): boolean {
    if (this.roster !== null && cluster !== '') return cluster !== this.roster.cluster;
    return name !== null && name !== this.#parts.rules.name;
  }

  receive(nowMs: Millis, from: string, message: Message): void {
    const { roster } = this;
    if (roster === null) {
      this.#receiveAsNewcomer(nowMs, from, message);
      return;
    }
    if (this.isForeign(message)) return;
    if (message.version < roster.version) this.#inform(from, roster);
    else if (message.version > roster.version && message.kind !== 'roster')
      this.#send(from, { kind: 'behind' });
    const votes = isVoter(roster, this.#parts.self.id);
    switch (message.kind) {
      case 'roster':
        if (message.roster.version > roster.version) this.#learn(nowMs, message.roster);
        break;
      case 'status':
        if (!votes || message.profile.id !== from) break;
        this.#reports.add(nowMs, roster, message);
        this.#hasReports = true;
        this.#send(from, this.#voter.answer(nowMs, roster, message));
        break;
      case 'answer':
        this.lease.count(from, message, roster);
        break;
      case 'prepare':
      case 'accept':
      case 'vote':
        if (votes && message.version === roster.version) this.#ballot(nowMs, roster, from, message);
        break;
      case 'hello':
      case 'behind':
        break;
      default:
        unreachable(message);
    }
  }

  /** At least ten times in a node timeout. `ranMs`: the time since the last tick, without pauses of this process. */
  tick(nowMs: Millis, ranMs: number): void {
    const { self } = this.#parts;
    const { roster } = this;
    const wasPaused = nowMs - this.#tickedMs > self.timeoutMs / 2;
    this.#tickedMs = nowMs;
    this.#informed.clear();
    const canJudge =
      roster !== null && isVoter(roster, self.id) && this.lease.isConnected(nowMs) && !wasPaused;
    if (!canJudge) this.#reports.excuseAll();
    this.#silent = canJudge ? this.#reports.silentSessions(nowMs, roster) : [];
    if (nowMs >= this.#askDueMs) this.#ask(nowMs);
    if (roster === null) this.founding.tick(ranMs);
    else if (nowMs >= this.#strangersDueMs) this.#informStrangers(nowMs, roster);
  }

  /** Returns the messages of the batch, also those for this process itself. */
  settle(nowMs: Millis): [to: string, message: Message][] {
    if (this.roster === null) this.#greet(nowMs);
    const { roster } = this;
    if (roster !== null) {
      this.#report(nowMs, roster);
      if (isVoter(roster, this.#parts.self.id)) this.#propose(nowMs, roster);
      if (this.unsaved() === null) this.#voter.reply(nowMs, roster, this.#send);
    }
    return this.#outbox.splice(0);
  }

  #receiveAsNewcomer(nowMs: Millis, from: string, message: Message): void {
    const { self, facts } = this.#parts;
    const { founding } = this;
    if (this.isForeign(message)) {
      if (facts.seeds().seeds.includes(from)) founding.noteForeignSeed(from);
    } else if (message.kind === 'hello') founding.noteHello(from, message, nowMs + self.timeoutMs);
    else if (message.kind === 'roster' && founding.noteRoster(from, message, facts.seeds()))
      this.#enter(nowMs, message.roster);
  }

  #greet(nowMs: Millis): void {
    const { self, facts } = this.#parts;
    const { founding } = this;
    const hello = founding.hello(facts.seeds());
    founding.noteHello(self.id, hello, nowMs);
    const roster = founding.isFounder(nowMs) ? firstRoster(self) : founding.invitation();
    if (roster !== null) this.#enter(nowMs, roster);
    else if (this.#isDue(nowMs, `${hello.hasAll} ${[...hello.seeds].sort()}`, true))
      for (const id of facts.reachable()) this.#send(id, hello);
  }

  #enter(nowMs: Millis, roster: Roster): void {
    if (this.founding.tookPart(roster)) this.founderCount = this.#parts.rules.expect;
    this.#learn(nowMs, roster);
  }

  #report(nowMs: Millis, roster: Roster): void {
    const { self, rules, facts, random } = this.#parts;
    const isConnected = this.lease.isConnected(nowMs);
    const wishes = facts.wishes();
    const { cluster, version } = roster;
    const silent = this.#silent;
    const wanted = wantedVoters(roster.members.filter(({ isLeaving }) => !isLeaving));
    const isPrompt =
      isVoter(roster, self.id) ||
      [...wanted, ...roster.members.slice(-PROMPT_MEMBERS)].some(({ id }) => id === self.id);
    const seen = isPrompt ? version : `${roster.votersSince}.${this.entry?.since}`;
    const text = `${seen} ${isConnected} ${Object.values(wishes).join(' ')} ${silent}`;
    if (!this.#isDue(nowMs, text, wishes.isStarting)) return;
    const status: Message = {
      kind: 'status',
      cluster,
      version,
      name: rules.name,
      profile: self,
      seatsMax: SEATS_MAX,
      sentMs: nowMs,
      isConnected,
      ...wishes,
      silent,
    };
    for (const { id } of roster.voters) this.#outbox.push([id, status]);
    // The voters that this process knows may all have been replaced.
    const others = isConnected ? [] : facts.reachable();
    if (others.length > 0) this.#send(others[random.below(others.length)], { kind: 'behind' });
  }

  /** A heartbeat leaves at once if its content has changed. */
  #isDue(nowMs: Millis, text: string, isStarting: boolean): boolean {
    const usualMs = this.#parts.self.timeoutMs / STATUSES_PER_TIMEOUT;
    if (text !== this.#lastStatus.text) this.#repeats = 0;
    const isSafe = !isStarting && this.lease.isOpen(nowMs + usualMs);
    const periodMs = isSafe ? usualMs : Math.min(usualMs, RETRY_MS * this.#repeats);
    if (text === this.#lastStatus.text && nowMs - this.#lastStatus.sentMs < periodMs) return false;
    this.#lastStatus = { text, sentMs: nowMs };
    this.#repeats = isSafe ? 1 : this.#repeats + 1;
    return true;
  }

  #propose(nowMs: Millis, roster: Roster): void {
    if (this.#proposer !== null || nowMs < (this.#proposalDueMs ?? nowMs)) return;
    if (this.#proposalDueMs === null && !this.#hasReports) return;
    this.#hasReports = false;
    const { id, run, timeoutMs } = this.#parts.self;
    const { promised, accepted } = this.#voter.vote;
    const reports = this.#reports.recent(nowMs);
    // An accepted proposal may suspend grants, so its ballot has to be finished.
    if (!this.lease.isConnected(nowMs) || (accepted === null && !planRoster(roster, reports))) {
      this.#proposalDueMs = null;
      return;
    }
    const rank = roster.voters
      .filter((voter) => reports.has(voter.id))
      .findIndex((voter) => voter.id === id);
    const turnMs = timeoutMs * TURN_SHARE;
    const batchMs = Math.max(0, reports.size - PROMPT_MEMBERS) * BATCH_MS_PER_MEMBER;
    this.#proposalDueMs ??= nowMs + rank * turnMs + Math.min(batchMs, turnMs);
    if (nowMs < this.#proposalDueMs) return;
    this.#round = Math.max(this.#round, promised?.round ?? 0) + 1;
    this.#proposer = new Proposer(roster, { round: this.#round, by: `${id}.${run}` }, this.#send);
    this.#proposedMs = nowMs;
    this.#ask(nowMs);
  }

  #ask(nowMs: Millis): void {
    const pauseMs = Math.min(
      RETRY_MS + nowMs - this.#proposedMs,
      this.#parts.self.timeoutMs / STATUSES_PER_TIMEOUT,
    );
    this.#askDueMs = nowMs + pauseMs;
    this.#proposer?.ask();
  }

  #ballot(
    nowMs: Millis,
    roster: Roster,
    from: string,
    message: Extract<Body, { kind: 'prepare' | 'accept' | 'vote' }>,
  ): void {
    const before = this.#voter.vote;
    if (message.kind === 'prepare') this.#voter.prepare(from, message.ballot);
    else if (message.kind === 'accept') this.#voter.accept(from, message);
    if (this.#voter.vote !== before) this.#yieldTo(nowMs, this.#voter.vote);
    if (message.kind !== 'vote' || this.#proposer === null) return;
    const plan = (): Roster =>
      planRoster(roster, this.#reports.recent(nowMs)) ?? { ...roster, version: roster.version + 1 };
    const chosen = this.#proposer.count(from, message, plan);
    if (chosen === null) {
      this.#yieldTo(nowMs, message);
      return;
    }
    this.#learn(nowMs, chosen);
    for (const { id } of [...peersOf(chosen), ...peersOf(roster)]) this.#inform(id, chosen);
  }

  /** Leaves the field to a later ballot for a while. */
  #yieldTo(nowMs: Millis, { promised }: Vote): void {
    if (promised === null || compareBallots(promised, this.#proposer?.ballot) <= 0) return;
    const { self, random } = this.#parts;
    this.#proposer = null;
    this.#round = Math.max(this.#round, promised.round);
    const waitMs = Math.ceil(
      self.timeoutMs * TURN_SHARE * Math.min(this.#round, BACKOFF_TURNS_MAX),
    );
    this.#proposalDueMs = nowMs + waitMs + random.below(waitMs);
  }

  #learn(nowMs: Millis, roster: Roster): void {
    this.#voter.learn(nowMs, this.roster, roster);
    if (this.roster !== null) this.lease.learn(this.roster, roster);
    this.roster = roster;
    this.#proposer = null;
    this.#proposalDueMs = null;
    this.#round = 0;
    this.#informed.clear();
  }

  #inform(id: string, roster: Roster): void {
    if (id === this.#parts.self.id || this.#informed.has(id)) return;
    this.#informed.add(id);
    const isToSeed = !entryOf(roster, id) && this.#parts.facts.seeds().seeds.includes(id);
    this.#send(id, { kind: 'roster', roster, isToSeed });
  }

  /** A stranger may have replaced a seed and be about to found a cluster, or belong to another one. */
  #informStrangers(nowMs: Millis, roster: Roster): void {
    const known = new Set(peersOf(roster).map(({ id }) => id));
    this.#strangersDueMs = nowMs + STRANGERS_MS;
    for (const id of this.#parts.facts.reachable()) if (!known.has(id)) this.#inform(id, roster);
  }

  readonly #send = (to: string, body: Body): void => {
    const { cluster = '', version = 0 } = this.roster ?? {};
    this.#outbox.push([to, { cluster, version, name: this.#parts.rules.name, ...body }]);
  };
}
