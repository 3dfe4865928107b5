// Mutants of the places where the parts of the server meet: what is saved, what leaves, and in which order.

import type { Mutant } from './mutant.ts';
import {
  ELECTED,
  EMPTIED,
  HANDED_OVER,
  IMPATIENT,
  ORDERED,
  REASSIGNED,
  REPLICATED,
  RESTARTED,
  SHUT_DOWN,
  SYNCHRONIZED,
} from './settings.ts';

export const SERVER: readonly Mutant[] = [
  {
    name: 'reply-before-save',
    source: 'redis-server; rule D8',
    breaks: 'A CLUSTER command is answered before nodes.conf is on the disk.',
    edits: [
      {
        file: 'server/src/cluster/cluster-node.ts',
        find: 'this.#waits.hold(replies, this.#parts.file.position, hasChanged); return true;',
        replace: 'return false;',
      },
    ],
    options: ORDERED,
    foundBy: ['D8'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'transaction-before-save',
    source: 'rule D8',
    breaks: 'A CLUSTER command in a transaction is answered before nodes.conf is on the disk.',
    edits: [
      {
        file: 'commands/src/operators/cluster/cluster.ts',
        find: "context.session.awaitsSave = 'changed';",
        replace:
          "if (context.session.transaction === null) context.session.awaitsSave = 'changed';",
      },
    ],
    options: ORDERED,
    foundBy: ['D8'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'unsaved-change-confirmed',
    source: 'rule D8',
    breaks: 'A change of the cluster is confirmed although its save has failed.',
    edits: [
      {
        file: 'server/src/replies/position-waits.ts',
        find: 'if (hasChanged) replies.refuse();',
        replace: 'if (false) replies.refuse();',
      },
    ],
    script: 'order-that-cannot-be-saved',
    foundBy: ['D8'],
  },
  {
    name: 'save-counts-for-later-ones',
    source: 'rules A3 and D8',
    breaks: 'A save counts for changes that were made while it was written.',
    edits: [
      {
        file: 'server/src/runtime/replaced-file.ts',
        find: 'this.savedPosition = position;',
        replace: 'this.savedPosition = position = this.position;',
      },
    ],
    options: ORDERED,
    foundBy: ['D8', 'A3'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'vote-before-save',
    source: 'rule A3',
    breaks: 'Votes leave at the first save that ends, be it an older one.',
    edits: [
      {
        file: 'server/src/cluster/outbox.ts',
        find: 'const ready = this.#promised.filter((one) => one.position <= position); this.#promised = this.#promised.filter((one) => one.position > position);',
        replace: 'const ready = this.#promised; this.#promised = [];',
      },
    ],
    options: { ...ELECTED, disk: { minMs: 5, meanMs: 100 } },
    foundBy: ['A3'],
    seedsMean: 2,
    seedsMax: 10,
  },
  {
    name: 'replies-before-the-stream',
    source: 'rule C11',
    breaks: 'Replies leave before the replicas are sent the writes of the same turn.',
    edits: [
      {
        file: 'server/src/clients/client.ts',
        find: 'if (this.#reply.length > FLUSH_EARLY_BYTES) this.flush();',
        replace: 'if (this.#reply.length > 0) this.flush();',
      },
      {
        file: 'server/src/clients/client.ts',
        find: 'this.#owner.settle(); if (this.checkOutput()) return;',
        replace: 'if (this.checkOutput()) return;',
      },
    ],
    options: REPLICATED,
    foundBy: ['C11'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'gone-client-served',
    source: 'rule C10',
    breaks: 'A command that a pause holds back is executed although its client has gone.',
    edits: [
      {
        file: 'server/src/clients/clients.ts',
        find: 'this.processor.disconnect(client.session);',
        replace: 'if (!client.session.isWaiting) this.processor.disconnect(client.session);',
      },
    ],
    options: IMPATIENT,
    foundBy: ['C10'],
    seedsMean: 1.3,
    seedsMax: 10,
  },
  {
    name: 'wait-counts-connections',
    source: 'rule C4',
    breaks: 'WAIT counts the replicas that are connected, whatever they have acknowledged.',
    edits: [
      {
        file: 'server/src/replication/node-replication.ts',
        find: 'return this.#machine.countAcked(offset);',
        replace: 'return this.goodReplicaCount;',
      },
    ],
    options: REPLICATED,
    foundBy: ['C4'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'snapshot-without-late-writes',
    source: 'rule A13',
    breaks:
      'What is written between a snapshot and the beginning of the stream reaches no replica.',
    edits: [
      {
        file: 'server/src/replication/snapshot-sender.ts',
        find: 'const { host, time, open, input, dataPath, keyDelayMs } = this.#parts; const source = atPaceOf(time, new SnapshotSource(open(content), time, keyDelayMs));',
        replace: `const { host, time, open, input, dataPath, keyDelayMs } = this.#parts;
    if (!(content instanceof Array)) {
      const late = [open(content)];
      host.time.after(20, () => this.start(snapshot, framing, late));
      return;
    }
    const source = atPaceOf(time, new SnapshotSource(content[0], time, keyDelayMs));`,
      },
    ],
    options: SYNCHRONIZED,
    foundBy: ['A12', 'A13', 'Q5'],
    seedsMean: 1.3,
    seedsMax: 10,
  },
  {
    name: 'old-keys-under-the-snapshot',
    source: 'rule A13',
    breaks: 'A replica loads the data of its primary over those that it has.',
    edits: [
      {
        file: 'server/src/replication/snapshot-receiver.ts',
        find: 'empty(); persistence.beginLoading(sizeBytes);',
        replace: 'persistence.beginLoading(sizeBytes);',
      },
    ],
    options: SYNCHRONIZED,
    foundBy: ['A12', 'A13', 'Q5'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'handover-without-pause',
    source: 'specification, "Manual failover"',
    breaks: 'A primary goes on taking writes while it is handed over.',
    edits: [
      {
        file: 'server/src/role-changes.ts',
        find: "if (config.isOn('cluster-write-lease')) processor.pauseKeys(untilMs); else processor.pauseWrites('failover', untilMs);",
        replace: '',
      },
    ],
    options: HANDED_OVER,
    foundBy: ['C3', 'C5'],
    seedsMean: 1.5,
    seedsMax: 10,
  },
  {
    name: 'keys-of-moved-slots-stay',
    source: 'rule A14',
    breaks: 'Keys stay at a node whose slots belong to another one now.',
    edits: [
      {
        file: 'server/src/lost-slots.ts',
        find: 'if (foreign.count > 0)',
        replace: 'if (false)',
      },
    ],
    options: REASSIGNED,
    foundBy: ['A14', 'C5'],
    seedsMean: 2.3,
    seedsMax: 30,
  },
  {
    name: 'writes-after-the-last-save',
    source: 'redis-server; rule C11',
    breaks: 'A server that ends still acknowledges writes, which its last data file does not have.',
    edits: [
      {
        file: 'server/src/shutdown.ts',
        find: "processor.pauseWrites('shutdown');",
        replace: '',
      },
    ],
    options: SHUT_DOWN,
    foundBy: ['C11'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'half-command-applied',
    source: 'PSYNC; rule A13',
    breaks:
      'A command of the stream counts as executed although its end has not arrived, and is missing after a partial synchronization.',
    edits: [
      {
        file: 'replication/src/primary-stream.ts',
        find: 'const end = isOpen ? this.#transactionAt : read;',
        replace: 'const end = this.#received;',
      },
    ],
    options: { ...REPLICATED, delay: { minMs: 1, meanMs: 50 } },
    foundBy: ['A12', 'A13', 'Q5'],
    seedsMean: 3,
    seedsMax: 15,
  },
  {
    name: 'emptied-in-one-history',
    source: 'rule A12',
    breaks: 'A node that had to drop its data lets replicas continue the history of these data.',
    edits: [
      {
        file: 'server/src/role-changes.ts',
        find: 'replication.position.emptied();',
        replace: '',
      },
    ],
    options: { ...RESTARTED, operators: { ...RESTARTED.operators, actions: ['reset'] } as never },
    foundBy: ['A12', 'A13', 'Q5'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'saved-nothing-counts-as-data',
    source: 'rule D7',
    breaks: 'A primary that has saved that it has no data comes back and empties its replicas.',
    edits: [
      {
        file: 'server/src/first-data.ts',
        find: 'cluster?.dataLoaded(!isVouchedFor && !hasData(server, loaded));',
        replace: 'cluster?.dataLoaded(!isVouchedFor && loaded === null);',
      },
      // The comparison of copies would make it step down all the same.
      { file: 'server/src/first-data.ts', find: 'copies?.dataLoaded(loaded);', replace: '' },
    ],
    options: EMPTIED,
    foundBy: ['D7', 'C3'],
    seedsMean: 1,
    seedsMax: 10,
  },
];
