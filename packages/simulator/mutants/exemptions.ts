// Mutants just outside an exemption of `src/history/exemptions.ts`. Most strike only where the exemption has applied before, so a check
// that never ends it would miss them.

import type { Edit, Mutant, SearchedMutant } from './mutant.ts';
import { CUT, type Options, REPLICATED, WRITTEN } from './settings.ts';

const OPERATOR = 'cluster-core/src/operator.ts';

function orders(everyMs: number, ...actions: string[]): Options {
  return { beyond: [], faults: [], operators: { actions, everyMs, stepMs: 2, interruption: 0 } };
}

/** Adds a statement in front of another one. */
function before(file: string, find: string, added: string): Edit {
  return { file, find, replace: `${added} ${find}` };
}

const NOTES_ADDED_SLOTS = before(
  OPERATOR,
  'return this.#addSlots(command.slots);',
  'this.#topology.added = [...(this.#topology.added ?? []), ...command.slots];',
);
const READDED: Options = {
  ...WRITTEN,
  ...orders(30, 'delslots', 'addslots', 'saveconfig'),
  nodes: 2,
  voters: 2,
  faultyMs: 10_000,
};

const ROWS: readonly Omit<SearchedMutant, 'source' | 'seedsMax'>[] = [
  {
    name: 'promotion-drops-moved-slot',
    breaks: 'A promoted replica deletes the keys of a slot that its shard has imported key by key.',
    edits: [
      before(
        OPERATOR,
        'return this.#slotChanges.execute(nowMs, command, effects);',
        "if (command.state === 'node') this.#topology.moved = [command.slot];",
      ),
      before(
        'server/src/role-changes.ts',
        "break; case 'pauseWrites':",
        'this.slotsLost(this.#parts.server.cluster.core.topology.moved ?? [], true);',
      ),
    ],
    options: { judge: 'clients', ...orders(400, 'reshard', 'failover-forced') },
    foundBy: ['C1'],
    seedsMean: 3,
  },
  {
    name: 'added-slots-emptied-later',
    breaks: 'SAVECONFIG deletes the keys of slots that an operator has added to the node.',
    edits: [
      NOTES_ADDED_SLOTS,
      {
        file: OPERATOR,
        find: "case 'saveConfig':",
        replace:
          "case 'saveConfig': effects.push({ kind: 'slotsLost', slots: this.#topology.added ?? [], deleteKeys: true });",
      },
    ],
    options: READDED,
    foundBy: ['C3'],
    seedsMean: 3,
  },
  {
    name: 'added-slots-redirect',
    breaks: 'A node redirects clients to itself for slots that an operator has added to it.',
    edits: [
      NOTES_ADDED_SLOTS,
      {
        file: 'cluster-core/src/route.ts',
        find: 'if (isServed) return SERVE;',
        replace: 'if (isServed && !topology.added?.includes(slot)) return SERVE;',
      },
    ],
    options: READDED,
    foundBy: ['C8'],
    seedsMean: 2,
  },
  {
    name: 'force-is-remembered',
    breaks: 'After one forced failover, a node forces all later ones as well.',
    edits: [
      before(
        OPERATOR,
        'switch (command.kind) {',
        "if (command.kind === 'failover') { if (command.mode !== 'graceful') this.forced = command; command = this.forced ?? command; }",
      ),
    ],
    options: {
      ...REPLICATED,
      ...orders(1000, 'failover', 'failover-forced'),
      clockRate: { min: 1, max: 1 },
      delay: { minMs: 30, meanMs: 10 },
      workloads: [{ name: 'writes', everyMs: 10, options: { slots: 3 } }],
    },
    foundBy: ['C5'],
    seedsMean: 3,
  },
  {
    name: 'published-twice',
    breaks: 'A node delivers each published message twice. Addresses change before the first one.',
    edits: [
      before(
        'gossip/src/messages/publish.ts',
        "context.push({ kind: 'deliver',",
        'for (const _ of [1, 2])',
      ),
    ],
    options: { ...CUT, ...orders(1000, 'move'), faultyMs: 5000 },
    foundBy: ['B1'],
    seedsMean: 1,
  },
  {
    name: 'proxy-delivers-twice',
    breaks: 'The proxy repeats messages also when no subscription moves.',
    edits: [
      before(
        'proxy-core/src/pubsub/subscriptions.ts',
        'if (this.#delayed === null) this.#subscriber.push(bytes, start, end);',
        'for (const _ of [1, 2])',
      ),
    ],
    options: { judge: 'clients', faults: [] },
    foundBy: ['C16'],
    seedsMean: 1,
  },
  {
    name: 'watch-misses-changes',
    breaks: 'A transaction runs although another client has changed a watched key.',
    edits: [
      {
        file: 'commands/src/generic/transactions/transactions.ts',
        find: 'session.watchBroken ||',
        // The model has no cluster, and keeps the rule.
        replace: '(session.watchBroken && context.server.ports.cluster === null) ||',
      },
    ],
    options: { judge: 'clients', ...orders(1000, 'failover-forced') },
    foundBy: ['C2'],
    seedsMean: 3,
  },
];

export const BESIDE_EXEMPTIONS: readonly Mutant[] = ROWS.map((row) => ({
  ...row,
  source: `rule ${row.foundBy[0]}`,
  seedsMax: 8 * row.seedsMean,
}));
