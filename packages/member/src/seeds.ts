// The seeds of a member: the addresses that their names stand for, and the processes that answer there. A member calls its seeds for as
// long as it runs. So a process that replaces a seed learns of the cluster, and two clusters notice each other.

import type { Millis } from '@slotmesh/machine';
import type { MemberHost } from './host.ts';
import type { SeedAnswers } from './roster/founding.ts';
import { type Address, formatAddress, type Peer } from './roster/roster.ts';

/** The pauses between the calls of a process without a roster, of a member whose seed is lost, and of any other member. */
const JOINING_MS = 500;
const LOST_MS = 1000;
const LINKED_MS = 10_000;
/** Gossip pauses between the attempts of one call. This many at once give a founder about 30 draws from a load balancer. */
const SHARED_CALLS = 6;

/** `founding`: this process founds a cluster soon, unless it finds one. */
export type Stage = 'joining' | 'founding' | 'member';

export interface SeedsParts {
  readonly names: readonly Address[];
  readonly self: Peer;
  readonly resolve: MemberHost['resolve'];
  readonly isLinked: (id: string) => boolean;
  /** Keeps this many calls of the address under way. */
  readonly call: (address: Address, count: number) => void;
}

interface Answers {
  /** The latest comes last. */
  readonly ids: readonly string[];
  /** A process with another address has answered, so this may be a load balancer, and the next call may reach another process. */
  readonly isShared: boolean;
}

interface Seed {
  readonly name: Address;
  /** By IP address. */
  answers: Map<string, Answers>;
  isResolving: boolean;
  calledMs: Millis;
}

const NO_ANSWERS: Answers = { ids: [], isShared: false };

export class Seeds {
  readonly #parts: SeedsParts;
  readonly #seeds: readonly Seed[];

  constructor(parts: SeedsParts) {
    this.#parts = parts;
    this.#seeds = parts.names.map((name) => ({
      ...{ name, answers: new Map(), isResolving: false },
      calledMs: Number.NEGATIVE_INFINITY,
    }));
  }

  get answers(): SeedAnswers {
    const all = this.#seeds.flatMap(({ answers }) => [...answers.values()]);
    return { seeds: all.flatMap(({ ids }) => ids), hasAll: this.unanswered.length === 0 };
  }

  /** The names with an address that has not answered, or with none. */
  get unanswered(): string[] {
    return this.#seeds
      .filter(({ answers }) => answers.size === 0 || [...answers.values()].includes(NO_ANSWERS))
      .map(({ name }) => formatAddress(name));
  }

  tick(nowMs: Millis, stage: Stage): void {
    for (const seed of this.#seeds) {
      const pauseMs = stage !== 'member' ? JOINING_MS : this.#isLost(seed) ? LOST_MS : LINKED_MS;
      if (!seed.isResolving && nowMs - seed.calledMs >= pauseMs) this.#callAll(nowMs, seed);
      else if (stage === 'founding') {
        for (const [host, { isShared }] of seed.answers)
          if (isShared) this.#parts.call({ host, port: seed.name.port }, SHARED_CALLS);
      }
    }
  }

  /** `peer` has answered a call of `dialled`. */
  noteAnswer(dialled: Address, peer: Peer): void {
    const isShared = formatAddress(dialled) !== formatAddress(peer);
    for (const { name, answers } of this.#seeds) {
      const former = name.port === dialled.port ? answers.get(dialled.host) : undefined;
      if (former === undefined) continue;
      const others = isShared ? former.ids.filter((id) => id !== peer.id && this.#isThere(id)) : [];
      answers.set(dialled.host, { ids: [...others, peer.id], isShared });
    }
  }

  #callAll(nowMs: Millis, seed: Seed): void {
    const { self, resolve, call } = this.#parts;
    seed.calledMs = nowMs;
    seed.isResolving = true;
    resolve(seed.name.host, (hosts) => {
      seed.isResolving = false;
      seed.answers = new Map(hosts.map((host) => [host, seed.answers.get(host) ?? NO_ANSWERS]));
      for (const [host, { ids, isShared }] of seed.answers) {
        const address = { host, port: seed.name.port };
        if (formatAddress(address) === formatAddress(self)) this.noteAnswer(address, self);
        else if (isShared || !ids.some((id) => this.#isThere(id))) call(address, 1);
      }
    });
  }

  #isLost({ answers }: Seed): boolean {
    const isSilent = ({ ids }: Answers): boolean => !ids.some((id) => this.#isThere(id));
    return answers.size === 0 || [...answers.values()].some(isSilent);
  }

  #isThere(id: string): boolean {
    return id === this.#parts.self.id || this.#parts.isLinked(id);
  }
}
