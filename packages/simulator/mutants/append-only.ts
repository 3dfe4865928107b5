// Mutants of the append-only file, and of the cluster's rules that rely on it: docs/disk.md.

import type { SimulationOptions } from '../src/options.ts';
import type { Edit, Mutant } from './mutant.ts';

const AOF = 'server/src/persistence/aof';
const CHECK = 'aof/src/check.ts';

type Policy = NonNullable<SimulationOptions['appendfsync']>;

/** Runs with these faults alone, each about once a second. */
function runs(nodes: number, appendfsync: Policy, ...names: string[]): Partial<SimulationOptions> {
  const faults = names.map((name) => ({ name, everyMs: 1000, options: {} }));
  return { judge: 'disk', nodes, appendfsync, faults };
}

interface Row {
  readonly name: string;
  readonly breaks: string;
  readonly edit: Edit;
  readonly options: Partial<SimulationOptions>;
  readonly foundBy: readonly string[];
  readonly seedsMean: number;
}

const ROWS: readonly Row[] = [
  {
    name: 'failed-inline-write-counts',
    breaks: 'A write in the main thread counts although it has failed, or has taken only a part.',
    edit: {
      file: `${AOF}/appender.ts`,
      find: 'if (!this.#file.writeInline?.(piece.at, piece.bytes)) break;',
      replace: 'this.#file.writeInline?.(piece.at, piece.bytes);',
    },
    options: { ...runs(1, 'always', 'full-disk', 'kill'), inlineWrites: true },
    foundBy: ['P6', 'P1', 'P2', 'P4', 'P5'],
    seedsMean: 2,
  },
  {
    name: 'joined-piece-looks-new',
    breaks:
      'Two batches that become one piece get the age of the later one, so a late fsync holds no reply back.',
    edit: {
      file: `${AOF}/appender.ts`,
      find: 'Math.min(first.sinceMs, sinceMs)',
      replace: 'sinceMs',
    },
    options: { ...runs(1, 'everysec', 'hanging-disk'), inlineWrites: true },
    foundBy: ['P3'],
    seedsMean: 10,
  },
  {
    name: 'reply-before-fsync',
    breaks: 'Under always, a write is acknowledged as soon as the kernel has it.',
    edit: {
      file: `${AOF}/write-path.ts`,
      find: 'isLagging ? appender.syncedPosition : appender.writtenPosition',
      replace: 'appender.writtenPosition',
    },
    options: runs(1, 'always', 'power-loss', 'hanging-disk'),
    foundBy: ['P1', 'P2'],
    seedsMean: 2,
  },
  {
    name: 'read-before-fsync',
    breaks: 'Under always, a read shows a write that is not synced.',
    edit: {
      file: `${AOF}/write-path.ts`,
      find: "return this.#isPromised && this.policy === 'always' && !this.#parts.isReplica();",
      replace: 'return false;',
    },
    options: runs(1, 'always', 'power-loss', 'hanging-disk'),
    foundBy: ['P2'],
    seedsMean: 4,
  },
  {
    name: 'fsync-falls-behind',
    breaks: 'Under everysec, writes are acknowledged however long an fsync takes.',
    edit: {
      file: `${AOF}/write-path.ts`,
      find: 'this.time.monotonicMs() - appender.unsyncedSinceMs > lagMsMax',
      replace: 'false',
    },
    options: runs(1, 'everysec', 'hanging-disk'),
    foundBy: ['P3'],
    seedsMean: 2,
  },
  {
    name: 'waitaof-counts-written',
    breaks: 'WAITAOF confirms a write that the kernel has, but has not synced.',
    edit: {
      file: `${AOF}/write-path.ts`,
      find: 'const { syncedPosition } = appender;',
      replace: 'const syncedPosition = appender.writtenPosition;',
    },
    options: runs(1, 'everysec', 'power-loss'),
    foundBy: ['P4'],
    seedsMean: 1,
  },
  {
    name: 'failed-fsync-is-repeated',
    breaks: 'A second fsync is trusted, although the first one has dropped the dirty sectors.',
    edit: {
      file: `${AOF}/appender.ts`,
      find: 'this.#retryAtMs = null; this.#writtenCount = 0;',
      replace: 'this.#retryAtMs = null;',
    },
    options: runs(1, 'always', 'failing-disk', 'power-loss'),
    foundBy: ['P6', 'P1', 'P2', 'P4'],
    seedsMean: 8,
  },
  {
    name: 'fsync-covers-later-writes',
    breaks: 'An fsync counts for writes that have ended while it ran.',
    edit: {
      file: `${AOF}/appender.ts`,
      find: 'if (failure === null) this.#synced(count);',
      replace: 'if (failure === null) this.#synced(this.#writtenCount);',
    },
    options: runs(1, 'always', 'power-loss', 'rewrite'),
    foundBy: ['P1', 'P2', 'P4', 'P6'],
    seedsMean: 1,
  },
  {
    name: 'listed-before-synced',
    breaks: 'The manifest names a new incremental file before the old one is synced.',
    edit: {
      file: `${AOF}/rewrite.ts`,
      find: 'yield* this.#insist(isCurrent, () => waitFor((done) => previous.sync(done)));',
      replace: '',
    },
    options: runs(1, 'everysec', 'rewrite'),
    foundBy: ['P6', 'P5'],
    seedsMean: 1,
  },
  {
    name: 'base-removed-too-early',
    breaks: 'The old base is deleted before the manifest names the new one.',
    edit: {
      file: `${AOF}/rewrite.ts`,
      find: 'if (old.base !== null) replaced.push(old.base);',
      replace: 'if (old.base !== null) yield* folder.remove(old.base.name);',
    },
    options: runs(1, 'everysec', 'rewrite'),
    foundBy: ['P6'],
    seedsMean: 3,
  },
  {
    name: 'snapshot-after-the-switch',
    breaks:
      'The snapshot of a base opens after its incremental file has begun, so both have some writes.',
    edit: {
      file: `${AOF}/rewrite.ts`,
      find: 'yield* folder.replace(folder.pathOf(base.name), source);',
      replace: `source.close();
        const late = new BaseSource(host, persistence, { isRdb, nextSequence: next?.sequence, time });
        yield* folder.replace(folder.pathOf(base.name), late);`,
    },
    options: runs(1, 'everysec', 'rewrite', 'kill'),
    foundBy: ['P5'],
    seedsMean: 1,
  },
  {
    name: 'half-a-transaction-is-kept',
    breaks: 'A file is cut behind the last whole command, even inside MULTI.',
    edit: {
      file: CHECK,
      find: 'return isSuspect || hasUnsealed || isSealLost ? this.#sealed : this.#whole;',
      replace: 'return { position: this.#reader.entryEnd, commandCount: this.#commandCount };',
    },
    options: runs(1, 'everysec', 'power-loss', 'full-disk'),
    foundBy: ['P5', 'P6'],
    seedsMean: 4,
  },
  {
    name: 'checksum-is-not-compared',
    breaks: 'A batch is loaded although its bytes have changed.',
    edit: { file: CHECK, find: ' && seal.checksum === this.#checksum', replace: '' },
    options: runs(1, 'everysec', 'changed-byte'),
    foundBy: ['P7'],
    seedsMean: 1,
  },
  {
    name: 'damage-is-cut-off',
    breaks: 'A flaw in what was synced is taken for the end that a crash has left.',
    edit: {
      file: CHECK,
      find: 'const wasSynced = syncedBytes > this.#sealed.position;',
      replace: 'const wasSynced = false;',
    },
    options: runs(1, 'everysec', 'changed-byte'),
    foundBy: ['P7'],
    seedsMean: 1,
  },
  {
    name: 'seal-reports-written',
    breaks: 'A seal reports unsynced bytes as synced, so a loss of power looks like damage.',
    edit: {
      file: `${AOF}/appender.ts`,
      find: 'syncedBytes: this.#reportedBytes,',
      replace: 'syncedBytes: at,',
    },
    options: runs(1, 'everysec', 'power-loss'),
    foundBy: ['P6'],
    seedsMean: 1,
  },
  {
    name: 'history-is-not-loaded',
    breaks: 'A replica forgets its replication history when it restarts, as in Redis and Valkey.',
    edit: {
      file: `${AOF}/recovery.ts`,
      find: 'return this.#last.verdict?.history ?? null;',
      replace: 'return null;',
    },
    options: runs(5, 'always', 'power-loss'),
    foundBy: ['P8'],
    seedsMean: 1,
  },
  {
    name: 'crashed-primary-leads',
    breaks: 'A primary that has lost its last writes makes its replicas discard them too.',
    edit: { file: 'server/src/first-data.ts', find: 'copies?.compareFirst();', replace: '' },
    options: runs(5, 'everysec', 'power-loss'),
    foundBy: ['P9'],
    seedsMean: 1,
  },
  {
    name: 'moved-keys-are-not-synced',
    breaks: 'The source of a migration deletes keys that the target has not synced.',
    edit: {
      file: `${AOF}/write-path.ts`,
      find: 'if (awaitsSync && this.#isPromised && position > this.syncedPosition) {',
      replace: 'if (false) {',
    },
    options: runs(4, 'everysec', 'migrate-slots'),
    foundBy: ['P10', 'P5'],
    seedsMean: 4,
  },
  {
    name: 'promotion-empties-open-slots',
    breaks: 'An elected replica deletes the keys of slots that are moving.',
    edit: {
      file: 'server/src/lost-slots.ts',
      find: 'replication.followNobody();',
      replace: `replication.followNobody();
        const open = [...topology.migratingSlots.keys(), ...topology.importingSlots.keys()];
        this.#carryOut(SlotSet.from(open), { owner: 'other', move: 'none' });`,
    },
    options: { ...runs(6, 'always', 'reshard'), voters: 3 },
    foundBy: ['P10'],
    seedsMean: 4,
  },
  {
    name: 'second-base-promises-nothing',
    breaks: 'After the file was turned off and on, replies no longer wait for it.',
    edit: {
      file: `${AOF}/write-path.ts`,
      find: 'this.#isPromised = true;',
      replace: 'this.#isPromised = this.position === 0;',
    },
    options: runs(1, 'always', 'off-and-on', 'power-loss'),
    foundBy: ['P1', 'P2', 'P3'],
    seedsMean: 4,
  },
  {
    name: 'disk-error-stays',
    breaks: 'Writes are still refused when a full disk has room again.',
    edit: {
      file: `${AOF}/write-path.ts`,
      find: 'if (failure === this.failure) return;',
      replace: 'if (failure === null) return;',
    },
    options: runs(1, 'everysec', 'full-disk'),
    foundBy: ['P11'],
    seedsMean: 1,
  },
];

const SEARCHED = ROWS.map(({ edit, ...row }): Mutant => {
  return {
    ...row,
    source: `rule ${row.foundBy[0]}`,
    edits: [edit],
    seedsMax: 5 * row.seedsMean + 5,
  };
});

export const APPEND_ONLY: readonly Mutant[] = [
  ...SEARCHED,
  {
    name: 'ask-before-fsync',
    source: 'rule P10',
    breaks: 'ASK sends a client to the target while a crash can still bring its key back here.',
    edits: [
      {
        file: 'commands/src/engine/gate.ts',
        find: 'filePositions.awaitSync(session);',
        replace: '',
      },
    ],
    script: 'ask-waits-for-the-disk',
  },
  {
    name: 'failover-before-fsync',
    source: 'rule P10',
    breaks: 'A manual failover promotes a replica that has not synced the last writes.',
    edits: [
      {
        file: 'failover/src/manual-failover.ts',
        find: 'if (!this.#facts.isDurable()) return;',
        replace: '',
      },
    ],
    script: 'handover-waits-for-the-disk',
  },
  {
    name: 'election-before-fsync',
    source: 'rule P10',
    breaks: 'Under always, a replica is elected with writes that a loss of power takes from it.',
    edits: [
      {
        file: 'failover/src/authority.ts',
        find: '(hasDurableWrites ? null : syncObstacle(facts)) ??',
        replace: '',
      },
    ],
    script: 'election-waits-for-the-disk',
  },
  {
    name: 'only-saved-replicas-count',
    source: 'rule P9',
    breaks: 'A primary that crashes right after its promotion does not compare offsets.',
    edits: [
      {
        file: 'cluster-core/src/loaded-data.ts',
        find: '!topology.isVoter(node)',
        replace: 'false',
      },
      // Otherwise it would step down when the replica asks for data.
      {
        file: 'server/src/features/copies/copy-guard.ts',
        find: '(isInTime || core.withholdsData);',
        replace: 'isInTime && core.withholdsData;',
      },
    ],
    script: 'crash-after-promotion',
  },
];
