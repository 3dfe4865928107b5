// Mutants of the proxy's promise to be one server, and mutants just outside its exemptions: docs/recommended.md.

import type { Edit, Mutant, SearchedMutant } from './mutant.ts';
import { CALM_STORE } from './recommended.ts';

/** A script runs in one piece until `busy-reply-threshold`. */
const NO_SLICES: Edit = {
  file: 'server/src/clients/slow-scripts.ts',
  find: 'return isDurable() ?',
  replace: 'return isDurable() && this.isOverdue ?',
};

/** The first seven are bugs of release 0.7.0. */
const ROWS: readonly Omit<SearchedMutant, 'source' | 'seedsMax'>[] = [
  {
    name: 'abandoned-write-is-sent',
    breaks: 'The proxy sends a write that has waited for an outage, although its client has left.',
    edits: [
      {
        file: 'router/src/order/lane.ts',
        find: 'this.sinceMs <= outageMs;',
        replace: 'this.sinceMs <= outageMs && this.isRead;',
      },
    ],
    options: { incidents: ['stall'] },
    foundBy: ['S13'],
    seedsMean: 2,
  },
  {
    name: 'unread-write-outlasts-stall',
    breaks: 'A primary that resumes runs the writes that have lain in its sockets, in any order.',
    edits: [
      {
        file: 'commands/src/services/receipts/stall-fence.ts',
        find: 'return sparedUntilMs < this.#lastStallMs;',
        replace: 'return false;',
      },
    ],
    options: { incidents: ['stall', 'stall'] },
    foundBy: ['S13'],
    seedsMean: 4,
  },
  {
    name: 'outage-answers-workers',
    breaks: 'Past `retry-seconds`, a blocked client and a login get an error.',
    edits: [
      {
        file: 'proxy-core/src/clients/outage-errors.ts',
        find: '!connection.isHttp',
        replace: 'connection.isHttp === true',
      },
    ],
    options: { incidents: ['long-outage'] },
    foundBy: ['S14'],
    seedsMean: 2,
  },
  {
    name: 'large-job-has-no-receipt',
    breaks: 'A reply above 1 MiB gets no receipt, so a popped job vanishes in a crash.',
    edits: [
      {
        file: 'commands/src/services/receipts/reply-recorder.ts',
        find: 'sizeOf(pausedParts) + size <= REPLY_BYTES_MAX',
        replace: 'sizeOf(pausedParts) + size <= 1024 * 1024',
      },
    ],
    options: { incidents: ['large-replies'] },
    foundBy: ['S8'],
    seedsMean: 3,
  },
  {
    name: 'full-link-forgets-receipts',
    breaks:
      'A link drops its oldest receipts at 4 MiB, so the replies of other clients fail a write.',
    edits: [
      {
        file: 'commands/src/services/receipts/receipt-table.ts',
        find: 'if (notes.usedBytes > LINK_BYTES_MAX) this.#shorten(link, LINK_BYTES_MAX);',
        replace: 'if (notes.usedBytes > PROXY_BYTES_MAX) this.#shorten(link, PROXY_BYTES_MAX);',
      },
    ],
    options: { incidents: ['large-replies'] },
    foundBy: ['S8'],
    seedsMean: 2,
  },
  {
    name: 'slow-script-deposes-primary',
    breaks: 'A primary is silent while a script runs, and is replaced after 3 seconds.',
    edits: [NO_SLICES],
    options: { incidents: ['slow-script'] },
    foundBy: ['S15'],
    seedsMean: 2,
  },
  {
    name: 'bystanders-are-blamed',
    breaks: 'All scripts on the link of a silent or busy primary are blamed.',
    edits: [
      NO_SLICES,
      {
        file: 'proxy-core/src/nodes/suspicion.ts',
        find: "if (state === 'busy')",
        replace: "if (runsScript) return 'sole'; if (state === 'busy')",
      },
    ],
    options: { incidents: ['endless-script'] },
    foundBy: ['S15'],
    seedsMean: 1,
  },
  {
    name: 'proxy-gives-up-early',
    breaks: 'A command waits for a quarter of `retry-seconds`.',
    edits: [
      {
        file: 'proxy-core/src/nodes/cluster.ts',
        find: 'patienceMs: retrySeconds * 1000,',
        replace: 'patienceMs: retrySeconds * 250,',
      },
    ],
    options: { incidents: ['power-failure'], workMs: 10_000 },
    foundBy: ['S8'],
    seedsMean: 1,
  },
  {
    name: 'cache-failover-leaves-doubt',
    breaks: 'The proxy ignores the receipts of a cache that has kept its data.',
    edits: [
      {
        file: 'proxy-core/src/nodes/receipt-rule.ts',
        find: 'if (receipts === null) return outcomes;',
        replace: 'if (receipts === null || sent.length > 0) return outcomes;',
      },
    ],
    options: { cache: true, incidents: ['crash', 'crash'] },
    foundBy: ['S8'],
    seedsMean: 1,
  },
  {
    name: 'first-cluster-counts-as-foreign',
    breaks: 'A new proxy takes its first cluster for another one, for 30 seconds.',
    edits: [
      {
        file: 'proxy-core/src/nodes/cluster-identity.ts',
        find: 'if (!answer.isForeign) return answer;',
        replace: 'if (!answer.isForeign && this.#nowMs > 30_000) return answer;',
      },
    ],
    options: { faultyMs: 2000 },
    foundBy: ['S8'],
    seedsMean: 6,
  },
  {
    name: 'one-silent-primary-is-blamed',
    breaks: 'A script fails after one silent primary.',
    edits: [
      {
        file: 'router/src/order/verdict.ts',
        find: 'if (nodeCountOf(silences) > allowed) {',
        replace: 'if (nodeCountOf(silences) > 0) {',
      },
    ],
    options: { faultyMs: 12_000, faults: [{ name: 'paused-primary', everyMs: 3000, options: {} }] },
    foundBy: ['S8'],
    seedsMean: 3,
  },
  {
    name: 'proxy-leaves-its-worker',
    breaks: 'The proxy disconnects a blocked client that waits for its reply.',
    edits: [
      {
        file: 'proxy-core/src/clients/blocked-commands.ts',
        find: 'reply = yield* caller.sendBatch(batch);',
        replace: 'yield* caller.sendBatch(batch);',
      },
    ],
    options: { faultyMs: 4000 },
    foundBy: ['S8'],
    seedsMean: 1,
  },
  {
    name: 'cache-evicts-without-need',
    breaks: 'The preset `cache` evicts keys although it has room.',
    edits: [
      {
        file: 'commands/src/engine/dataset.ts',
        find: 'keyspace.ensureRoom(ports.clock.wallMs());',
        replace: `const limit = keyspace.memoryLimit;
          keyspace.memoryLimit = { ...limit, maxMemoryBytes: 1 };
          keyspace.ensureRoom(ports.clock.wallMs());
          keyspace.memoryLimit = limit;`,
      },
    ],
    options: { cache: true, faultyMs: 10_000 },
    foundBy: ['S9', 'N16'],
    seedsMean: 1,
  },
  {
    name: 'failover-is-a-gap',
    breaks:
      'A subscriber is disconnected at each failover, although the successor has its messages.',
    edits: [
      {
        file: 'commands/src/services/messages/numbered-messages.ts',
        find: 'if (index < 0 || from.number > end',
        replace: 'if (index < terms.length - 1 || from.number > end',
      },
    ],
    options: { incidents: ['crash'] },
    foundBy: ['S10'],
    seedsMean: 4,
  },
  {
    name: 'message-overtakes-write',
    breaks: "A message overtakes its client's write: neither the proxy nor the node holds it back.",
    edits: [
      {
        file: 'proxy-core/src/clients/keyless-order.ts',
        find: 'if (!this.#hasSentKeys) return false;',
        replace: "if (!this.#hasSentKeys || rule?.kind === 'publish') return false;",
      },
      {
        file: 'proxy-core/src/clients/command-runner.ts',
        find: 'this.#hubSlot = ONLY_SLOT;',
        replace: 'this.#hubSlot = ONLY_SLOT - 1;',
      },
      {
        file: 'commands/src/services/receipts/receipts.ts',
        find: '(CommandFlag.script | CommandFlag.pubsub)',
        replace: 'CommandFlag.script',
      },
    ],
    options: { singleShard: true, incidents: ['stall', 'stall', 'stall'] },
    foundBy: ['S10'],
    seedsMean: 11,
  },
];

export const ONE_SERVER: readonly Mutant[] = ROWS.map((row) => ({
  ...row,
  source: 'docs/proxy.md',
  options: { ...CALM_STORE, ...row.options },
  seedsMax: 8 * row.seedsMean,
}));
