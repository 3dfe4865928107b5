// How a process without a roster gets one. Seeds form a graph. The founder is the smallest id of a group whose seeds all lead back into
// that group, and in which no process has a roster. A process without seeds is such a group. No timeout replaces the answer of a seed,
// because a silent seed may belong to a cluster already.
//
// Such a group does not prove that there is no cluster: it may have replaced the seeds of one, and a load balancer may have hidden the
// other members. So the founder waits while it asks its seeds again, and while the members of a running cluster call theirs.

import type { Millis } from '@slotmesh/machine';
import type { Hello, RosterMessage } from './messages.ts';
import { formatAddress, type Peer, peersOf, type Roster } from './roster.ts';

/** Members call a lost seed each second, and a handshake may wait as long for its next attempt. */
export const FOUNDING_WAIT_MS = 3000;

export interface FoundingRules {
  /** The name of the cluster; '' if it has none. */
  readonly name: string;
  /** How many processes have to take part. */
  readonly expect: number;
  readonly waitMs: number;
}

/** The ids of the seeds that have answered, and whether all have. */
export type SeedAnswers = Pick<Hello, 'seeds' | 'hasAll'>;

export class Founding {
  readonly #self: Peer;
  readonly #rules: FoundingRules;
  readonly #hellos = new Map<string, Hello & { readonly untilMs: Millis }>();
  /** Seeds that have another name. */
  readonly #foreign = new Set<string>();
  /** The roster of a cluster that has this process as a seed. */
  #invitation: Roster | null = null;
  #ageMs = 0;
  /** For how long this process has been the one to found; null if it is not. */
  #candidateMs: number | null = null;
  /** How many of the expected processes are missing, if nothing else is. */
  missing = 0;

  constructor(self: Peer, rules: FoundingRules) {
    this.#self = self;
    this.#rules = rules;
  }

  /** Only the wait keeps this process from founding. */
  get isImminent(): boolean {
    return this.#candidateMs !== null;
  }

  /** `ranMs`: the time since the last tick without pauses, in which no call could be answered. */
  tick(ranMs: number): void {
    this.#ageMs += ranMs;
    if (this.#candidateMs !== null) this.#candidateMs += ranMs;
  }

  /** What this process says about itself. Only `expect` tells two clusters that share their seeds from a misspelt name. */
  hello({ seeds, hasAll }: SeedAnswers): Hello {
    const { expect } = this.#rules;
    const own = expect > 1 ? seeds.filter((id) => !this.#foreign.has(id)) : seeds;
    return { kind: 'hello', seeds: own, hasAll, expect };
  }

  noteHello(id: string, hello: Hello, untilMs: Millis): void {
    if (hello.hasAll) this.#hellos.set(id, { ...hello, untilMs });
    else this.#hellos.delete(id);
  }

  noteForeignSeed(id: string): void {
    this.#foreign.add(id);
  }

  /** Returns whether to take the roster at once. Another cluster may call too, if it once had a member at this address. */
  noteRoster(from: string, message: RosterMessage, { seeds }: SeedAnswers): boolean {
    const self = this.#self;
    const { roster, name } = message;
    const peers = peersOf(roster);
    if (seeds.includes(from) || peers.some(({ id }) => id === self.id)) return true;
    const isOwnSeed = seeds.includes(self.id);
    // Release f5cd44a6 sends no name, and calls only the addresses of its roster.
    const isInvited =
      name === null
        ? isOwnSeed && peers.map(formatAddress).includes(formatAddress(self))
        : name !== '' || (message.isToSeed && (isOwnSeed || seeds.length === 0));
    if (isInvited) this.#invitation = roster;
    return false;
  }

  /** The cluster to join because the own seeds have led to none. */
  invitation(): Roster | null {
    return this.#ageMs >= FOUNDING_WAIT_MS ? this.#invitation : null;
  }

  isFounder(nowMs: Millis): boolean {
    for (const [id, { untilMs }] of this.#hellos) if (untilMs < nowMs) this.#hellos.delete(id);
    const isCandidate = this.#invitation === null && this.#isCandidate();
    this.#candidateMs = isCandidate ? (this.#candidateMs ?? 0) : null;
    return this.#candidateMs !== null && this.#candidateMs >= this.#rules.waitMs;
  }

  /** Whether this process was there when the cluster of this roster was founded. */
  tookPart({ cluster }: Roster): boolean {
    return this.#hellos.has(cluster);
  }

  #isCandidate(): boolean {
    const self = this.#self.id;
    const seedsOf = (id: string): readonly string[] => this.#hellos.get(id)?.seeds ?? [];
    this.missing = 0;
    const group = [...closure(self, seedsOf)];
    if (group.some((id) => id < self || !this.#hellos.has(id))) return false;
    const all = [...this.#hellos.keys()];
    const followers = closure(self, (seed) => all.filter((id) => seedsOf(id).includes(seed)));
    if (group.some((id) => !followers.has(id))) return false;
    // A process with a seed elsewhere might be counted there too.
    const founders = [...followers].filter((id) => seedsOf(id).every((to) => followers.has(to)));
    const expect = Math.max(...founders.map((id) => this.#hellos.get(id)?.expect ?? 1));
    this.missing = Math.max(0, expect - founders.length);
    return this.missing === 0;
  }
}

function closure(start: string, next: (id: string) => readonly string[]): Set<string> {
  const reached = new Set([start]);
  for (const id of reached) for (const other of next(id)) reached.add(other);
  return reached;
}
