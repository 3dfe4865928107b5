// When client libraries ask for the slots again, and whom. The rules are those of ioredis 6, node-redis 6 and redis-py 7.

import type { Commands } from '../applications/line.ts';
import type { Dice } from '../random.ts';
import { isSamePlace } from '../tables.ts';
import type { Place } from '../world/contract.ts';

/**
 * Why a command was not served. `unreachable`: no connection opens, or its handshake fails. `closed`: the connection has ended or timed
 * out. `down`: CLUSTERDOWN. `refused`: another error.
 */
export type Trouble = 'unreachable' | 'closed' | 'moved' | 'down' | 'refused';

export interface Situation {
  readonly trouble: Trouble;
  /** For how long the client has had this trouble. */
  readonly forMs: number;
  /** Where the command went. */
  readonly at: Place;
  /** The nodes in the last CLUSTER SLOTS, in its order. */
  readonly known: readonly Place[];
  readonly seeds: readonly Place[];
  readonly dice: Dice;
}

export interface Library {
  readonly name: string;
  /** What it sends on each new connection. An error of the first one fails the connection. */
  readonly handshake: Commands;
  /** Whether it takes the address in a MOVED. */
  readonly followsMoved: boolean;
  /** Whether it asks the next node too if an answer has no owner of the slot. */
  readonly needsOwner: boolean;
  /** The nodes that it asks for the slots, until one answers. */
  asks(situation: Situation): readonly Place[];
}

const others = ({ known, at }: Situation): Place[] => known.filter((one) => !isSamePlace(one, at));

/** The default of `topologyRefreshOnReconnectionAttemptStrategy`. */
export const RECONNECT_MS = 5000;

const REFRESH_MS = 1000;

function introduction(name: string, version: string): Commands {
  return [
    ['HELLO', '3'],
    ['CLIENT', 'SETINFO', 'LIB-VER', version],
    ['CLIENT', 'SETINFO', 'LIB-NAME', name],
  ];
}

export const LIBRARIES: readonly Library[] = [
  {
    name: 'ioredis',
    handshake: introduction('ioredis', '6.0.0'),
    ...{ followsMoved: true, needsOwner: false },
    asks(situation) {
      const { trouble, forMs, known, seeds, dice } = situation;
      // Other errors cause no refresh, but the manual advises one each second.
      if (trouble === 'refused' && forMs < REFRESH_MS) return [];
      // A node whose connection has ended leaves the pool. With an empty pool the client starts again from its seeds.
      const pool = trouble === 'closed' || trouble === 'unreachable' ? others(situation) : known;
      return [...dice.shuffle(pool), ...dice.shuffle(seeds)];
    },
  },
  {
    name: 'node-redis',
    handshake: introduction('node-redis', '6.3.1'),
    ...{ followsMoved: false, needsOwner: false },
    asks(situation) {
      const { trouble, forMs, at, seeds, dice } = situation;
      const rest = [...dice.shuffle(others(situation)), ...dice.shuffle(seeds)];
      if (trouble === 'moved') return [at, ...rest];
      return trouble === 'unreachable' && forMs >= RECONNECT_MS ? rest : [];
    },
  },
  {
    name: 'redis-py',
    handshake: introduction('redis-py', '7.4.0'),
    ...{ followsMoved: true, needsOwner: true },
    // With dynamic_startup_nodes=False, as the manual advises. A node whose connection has failed goes to the end.
    asks({ trouble, at, seeds }) {
      if (trouble === 'moved' || trouble === 'refused') return [];
      return trouble === 'down' ? seeds : [...seeds.filter((one) => !isSamePlace(one, at)), at];
    },
  },
];

/** A client without cluster support, which knows only the proxy. */
export const PROXY_CLIENT: Library = {
  name: 'a client of the proxy',
  ...{ handshake: [['PING']], followsMoved: false, needsOwner: false },
  asks: () => [],
};
