// Mutants of slots that move, as a whole or key by key.

import type { Mutant } from './mutant.ts';
import { MIGRATED, MIGRATED_IN_HANDOVERS, RESHARDED } from './settings.ts';

export const MIGRATION: readonly Mutant[] = [
  {
    name: 'changes-are-not-sent-again',
    source: 'rule M2',
    breaks: 'A key that changes after it was copied keeps its old value at the target.',
    edits: [
      {
        file: 'commands/src/migration/slot-reader.ts',
        find: 'if (!this.#followed.has(name) && !this.#large.has(name)) this.#changed.add(name);',
        replace: '',
      },
    ],
    options: MIGRATED,
    foundBy: ['C3'],
    seedsMean: 1.8,
    seedsMax: 20,
  },
  {
    name: 'writes-go-on-during-takeover',
    source: 'rule M2; valkey, "Write loss risk!"',
    breaks: 'The source takes writes while the target takes the slots.',
    edits: [
      {
        file: 'slot-migration/src/atomic/slot-export.ts',
        find: 'this.#options.source.holdWrites();',
        replace: '',
      },
    ],
    options: MIGRATED,
    foundBy: ['C3'],
    seedsMean: 2,
    seedsMax: 20,
  },
  {
    name: 'keys-of-failed-migrations-stay',
    source: 'rule M3',
    breaks: 'The target keeps the keys of a migration that has failed.',
    edits: [
      {
        file: 'commands/src/migration/slot-imports.ts',
        find: "if (state !== 'success') {",
        replace: 'if (false) {',
      },
    ],
    script: 'failed-migration',
    foundBy: ['A14'],
  },
  {
    name: 'replica-receives-slots',
    source: 'rule M5',
    breaks: 'A target that has become a replica still stores what the source sends.',
    edits: [
      {
        file: 'commands/src/operators/cluster/sync-slots.ts',
        find: 'slotImports.endImpossible();',
        replace: '',
      },
    ],
    options: MIGRATED_IN_HANDOVERS,
    foundBy: ['A12', 'C6'],
    seedsMean: 5,
    seedsMax: 40,
  },
  {
    name: 'restarted-target-gets-the-rest',
    source: 'S48, valkey#3222',
    breaks: 'A target that has lost what it was sent gets only what is left, and takes the slots.',
    edits: [
      {
        file: 'slot-migration/src/atomic/slot-export.ts',
        find: 'this.#options.source.startOver();',
        replace: '',
      },
    ],
    script: 's48-restart-during-a-migration',
  },
  {
    name: 'handover-not-fenced',
    source: 'S46, valkey#2724',
    breaks:
      'The source takes a new config epoch while the target takes the slots, and wins them back.',
    edits: [
      {
        file: 'gossip/src/slots/config-epoch.ts',
        find: 'if (context.hasSteppedDown || context.handover.count > 0) return false;',
        replace: '',
      },
    ],
    script: 's46-epoch-during-a-takeover',
  },
  {
    name: 'unconfirmed-keys-deleted',
    source: 'S51, redis#1616',
    breaks: 'MIGRATE deletes keys although the target has not confirmed them.',
    edits: [
      {
        file: 'commands/src/generic/keys/migrate.ts',
        find: 'keys.filter((_, i) => outcome.isStored[i])',
        replace: 'keys',
      },
    ],
    script: 's51-migrate-without-an-answer',
  },
  {
    name: 'slot-given-away-with-keys',
    source: 'S52, redis#2969',
    breaks: 'SETSLOT gives a slot away whose keys are still here.',
    edits: [
      {
        file: 'cluster-core/src/slot-changes.ts',
        find: 'facts.keyCountInSlot(slot) > 0',
        replace: 'false',
      },
    ],
    script: 's52-setslot-before-the-keys',
  },
  {
    name: 'empty-source-gives-slots-away',
    source: 'found by the simulator; redis-server does so',
    breaks:
      'A primary that came back without its data lets a tool move its slots, without their keys.',
    edits: [
      {
        file: 'cluster-core/src/slot-changes.ts',
        find: 'if (gossip.withholdsData) return gossip',
        replace: 'if (false) return gossip',
      },
    ],
    script: 'slot-of-a-primary-without-data',
  },
  {
    name: 'refused-setslot-stays',
    source: 'found by the simulator; valkey sends SETSLOT to replicas first as well',
    breaks: 'Replicas go on with a SETSLOT that their primary has refused.',
    edits: [
      {
        file: 'commands/src/operators/cluster/set-slot.ts',
        find: 'server.moves.openSlots.sendSlot(change.slot);',
        replace: 'undefined;',
      },
    ],
    script: 's56-setslot-and-replicas',
  },
  {
    name: 'taken-slot-not-defended',
    source: 'S44, redis#12344',
    breaks:
      'A slot goes back to its former owner, without its keys, if that gets a greater config epoch.',
    edits: [
      {
        file: 'cluster-core/src/slot-changes.ts',
        find: 'gossip.noteImport(nowMs, slot);',
        replace: '',
      },
    ],
    script: 's44-target-and-new-source',
  },
  {
    name: 'setslot-not-replicated',
    source: 'S44, redis#12344; valkey sends SETSLOT to replicas since 8.0',
    breaks: 'A replica that is elected does not know that the slot is on its way.',
    edits: [
      {
        file: 'commands/src/operators/cluster/set-slot.ts',
        find: 'const replicas = server.replication?.slotFollowerCount ?? 0;',
        replace: 'const replicas = 0;',
      },
    ],
    script: 'open-slots-and-failovers',
  },
  {
    name: 'released-slot-not-taken',
    source: 'redis-server does so; valkey takes the slot since 8.0',
    breaks:
      'No node serves a slot that its source has given to a target that was not told, or died.',
    edits: [
      {
        file: 'cluster-core/src/cluster-core.ts',
        find: 'this.#slotChanges.finishImports(nowMs, slots, effects);',
        replace: '',
      },
    ],
    script: 'slot-that-its-source-gave-up',
  },
  {
    name: 'open-slots-told-once',
    source: 'found by the simulator',
    breaks:
      'After a failover the other replicas do not know the open slots, and the next failover loses keys.',
    edits: [
      {
        file: 'server/src/replication/node-replication.ts',
        find: "if (kind === 'replicaOnline' || kind === 'partialSyncGranted') {",
        replace: "if (kind === 'replicaOnline') {",
      },
    ],
    script: 'open-slots-and-failovers',
  },
  {
    name: 'asking-not-needed',
    source: 'cluster specification, "ASK redirection"',
    breaks: 'A target serves a slot that is on its way to clients that were not sent there by ASK.',
    edits: [
      {
        file: 'cluster-core/src/route.ts',
        find: 'if (!request.asking) return null;',
        replace: '',
      },
    ],
    script: 's51-migrate-without-an-answer',
  },
  {
    name: 'moved-keys-not-asked-for',
    source: 'cluster specification, "ASK redirection"',
    breaks: 'The source answers that a key does not exist which has moved to the target.',
    edits: [
      {
        file: 'cluster-core/src/route.ts',
        find: 'if (missing === 0) return null;',
        replace: 'return null;',
      },
    ],
    options: RESHARDED,
    foundBy: ['M1'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'keys-in-transit-not-held',
    source: 'rule M4',
    breaks: 'A key that is deleted while MIGRATE sends it comes back at the target.',
    edits: [
      {
        file: 'commands/src/migration/keys-in-transit.ts',
        find: 'if (this.#names.has(key) || this.#evicted.has(key)) return true;',
        replace: '',
      },
    ],
    script: 'deletion-during-migrate',
    foundBy: ['C3'],
  },
];
