// Mutants of whose word counts.

import type { Mutant } from './mutant.ts';
import { INTRUDED, type Options, REPLICATED } from './settings.ts';

/** Nodes come back at the addresses of others. */
const ADDRESSES_REUSED: Options = {
  ...REPLICATED,
  faults: [{ name: 'reused-addresses', everyMs: 3000, options: { nodesMax: 3, timeoutsMax: 3 } }],
};

export const STRANGERS: readonly Mutant[] = [
  {
    name: 'names-are-believed',
    source: 'K3, K4, K5; redis and valkey do so',
    breaks: 'Whoever speaks in the name of a member is believed, on any connection.',
    edits: [
      {
        file: 'gossip/src/links/link-proof.ts',
        find: 'if (!isInbound(link)) return false;',
        replace: 'if (isInbound(link)) { attachInboundLink(context, sender, link); return true; }',
      },
    ],
    options: INTRUDED,
    foundBy: ['C8', 'L1', 'A6'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'address-is-believed',
    source: 'rule A19; redis and valkey do so',
    breaks: 'A replica copies any server that answers at the address of its primary.',
    edits: [
      {
        file: 'server/src/replication/upstream.ts',
        find: 'if (id === undefined || members === null) return null;',
        replace: 'return null;',
      },
      {
        file: 'server/src/replication/replica-identities.ts',
        find: 'this.#informed.has(session)) return false;',
        replace: 'Boolean(session)) return false;',
      },
    ],
    options: ADDRESSES_REUSED,
    foundBy: ['A19'],
    seedsMean: 1,
    seedsMax: 10,
  },
];
