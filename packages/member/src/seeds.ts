// The seeds of a member: the addresses that their names stand for, and the ids that answer there.

import type { MemberHost } from './host.ts';
import { type Address, formatAddress } from './roster/roster.ts';

interface Seed {
  readonly name: Address;
  /** By IP address: the id that has answered, or null. */
  ids: Map<string, string | null>;
  isResolving: boolean;
}

export class Seeds {
  readonly #seeds: readonly Seed[];

  constructor(names: readonly Address[]) {
    this.#seeds = names.map((name) => ({ name, ids: new Map(), isResolving: false }));
  }

  get ids(): string[] {
    return this.#seeds.flatMap(({ ids }) => [...ids.values()].filter((id) => id !== null));
  }

  /** The names with an address that has not answered, or with none. */
  get unanswered(): string[] {
    return this.#seeds
      .filter(({ ids }) => ids.size === 0 || [...ids.values()].includes(null))
      .map(({ name }) => formatAddress(name));
  }

  /** Looks all names up again, and passes on each address with the id that has answered there. */
  resolve(
    resolver: Pick<MemberHost, 'resolve'>,
    found: (address: Address, id: string | null) => void,
  ): void {
    for (const seed of this.#seeds.filter(({ isResolving }) => !isResolving)) {
      seed.isResolving = true;
      resolver.resolve(seed.name.host, (hosts) => {
        seed.isResolving = false;
        seed.ids = new Map(hosts.map((host) => [host, seed.ids.get(host) ?? null]));
        for (const [host, id] of seed.ids) found({ host, port: seed.name.port }, id);
      });
    }
  }

  noteAnswer({ host, port }: Address, id: string): void {
    for (const { name, ids } of this.#seeds)
      if (name.port === port && ids.has(host)) ids.set(host, id);
  }
}
