// Mutants of what must come right by itself: shards that lose their primary in unusual ways, and broken handshakes.

import type { Mutant } from './mutant.ts';
import { enduring } from './settings.ts';

const GUARD = 'server/src/features/copies/copy-guard.ts';
const VOLUMES = {
  nodes: 3,
  voters: 1,
  appendfsync: 'always',
  faults: [{ name: 'volume', everyMs: 4000, options: {} }],
} as const;

export const RECOVERY: readonly Mutant[] = [
  {
    name: 'worse-copy-leads',
    source: 'seen with real processes',
    breaks: 'A primary with an older volume leads again, and its intact replicas copy it.',
    edits: [{ file: GUARD, find: "isRestore ? 'restored' : 'loaded'", replace: "'settled'" }],
    options: { ...VOLUMES, judge: 'durable' },
    foundBy: ['V1'],
    seedsMean: 3,
    seedsMax: 20,
  },
  {
    name: 'older-append-file-is-a-restore',
    source: 'rule V1',
    breaks: 'After a clean stop, a primary takes any older or missing file for a restore.',
    edits: [
      {
        file: GUARD,
        find: 'isFromRdb && hasStopped && historyAtStop(loadedStop, data.history)',
        replace: 'hasStopped && historyAtStop(loadedStop, data?.history ?? null)',
      },
    ],
    options: { ...VOLUMES, judge: 'disk' },
    foundBy: ['V1'],
    seedsMean: 5,
    seedsMax: 40,
  },
  {
    name: 'late-copy-is-set-aside',
    source: 'rule V1',
    breaks: 'A primary that has begun to serve does not step down for a better copy.',
    edits: [
      {
        file: GUARD,
        find: '(isInTime || core.withholdsData)',
        replace: 'core.withholdsData',
      },
    ],
    options: { ...VOLUMES, judge: 'disk' },
    foundBy: ['V1'],
    seedsMean: 6,
    seedsMax: 50,
  },
  {
    name: 'reset-node-adopts-slots',
    source: 'found by the simulator; redis-server does so',
    breaks: 'A node that was reset takes the slots of the keys in its old RDB file.',
    edits: [
      {
        file: 'cluster-core/src/stray-keys.ts',
        find: 'topology.wasReset ||',
        replace: '',
      },
    ],
    script: 'reset-node-with-old-keys',
  },
  {
    name: 'lone-node-defends-slots',
    source: 'found by the simulator',
    breaks: 'A node that has been a majority only by itself outbids the owner of a slot.',
    edits: [
      {
        file: 'gossip/src/slots/slot-defence.ts',
        find: 'topology.size > 1 &&',
        replace: '',
      },
      // The voters answer an unknown node as Redis does. Ours would give it no majority.
      {
        file: 'gossip/src/receive.ts',
        find: '!claimsOwnedSlots(context, message.header)',
        replace: 'true',
      },
    ],
    script: 'slots-of-a-node-that-was-alone',
  },
  {
    name: 'unsaved-claim-takes-writes',
    source: 'found by the simulator',
    breaks: 'A node takes writes for slots that it cannot save, and so tells no other node of.',
    edits: [
      {
        file: 'cluster-core/src/cluster-core.ts',
        find: '!this.#gossip.announces(slot)',
        replace: 'false',
      },
    ],
    script: 'takeover-that-cannot-be-saved',
  },
  {
    name: 'epoch-of-the-cut-off-wins',
    source: 'valkey#974',
    breaks: 'A primary that was replaced wins its slots back by an epoch that no majority saw.',
    edits: [
      {
        file: 'gossip/src/slots/slot-defence.ts',
        find: 'return isEstablished(context);',
        replace: 'return false;',
      },
    ],
    options: enduring('cut-off-epoch'),
    foundBy: ['L8', 'C3'],
    seedsMean: 2,
    seedsMax: 12,
  },
  {
    name: 'the-empty-do-not-vote',
    source: 'kubeblocks#10753',
    breaks: 'Primaries that came back without their data give no votes: there may be no majority.',
    edits: [
      {
        file: 'failover/src/vote-decision.ts',
        find: 'if (!topology.isVoter(topology.self))',
        replace:
          'if (!topology.isVoter(topology.self) || topology.hasStatus(topology.self, StatusBit.steppedDown))',
      },
    ],
    options: enduring('without-data'),
    foundBy: ['L8'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'late-role-believed',
    source: 'valkey#573, valkey#1777',
    breaks: 'A late message makes a replica follow a dead primary without slots, for ever.',
    edits: [
      {
        file: 'gossip/src/membership/role.ts',
        find: 'if (slots.count > 0 && configEpoch > topology.configEpochOf(above)) {',
        replace: 'if (false) {',
      },
      {
        file: 'failover/src/shard-return.ts',
        find: 'const primary = this.#isOutside() ? this.#primaryOfShard() : NO_NODE;',
        replace: 'const primary = NO_NODE;',
      },
    ],
    options: enduring('late-connection'),
    foundBy: ['L8'],
    seedsMean: 6,
    seedsMax: 30,
  },
  {
    name: 'data-age-after-the-failure',
    source: 'redis-server: data_age in clusterHandleSlaveFailover',
    breaks: 'Data grow too old while nobody can be elected, and the shard is down for good.',
    edits: [
      {
        file: 'failover/src/authority.ts',
        find: 'isOutdated(candidacy, primary, lastMs ?? candidacy.inheritedMs)',
        replace:
          '(candidacy.nowMs - lastMs - candidacy.options.nodeTimeoutMs > dataAgeMaxMs(candidacy.options))',
      },
    ],
    options: enduring('forgotten'),
    foundBy: ['L8'],
    seedsMean: 2,
    seedsMax: 12,
  },
  {
    name: 'handshake-half-done',
    source: 'valkey#1251',
    breaks: 'A node that has taken another one in does not ask whether that has taken it in, too.',
    edits: [
      {
        file: 'gossip/src/membership/handshake.ts',
        find: 'topology.setStatus(node, StatusBit.meet, true); dirty.save = true;',
        replace: 'topology.setStatus(node, StatusBit.meet, false); dirty.save = true;',
      },
    ],
    script: 'handshake-cut',
    foundBy: ['transcript'],
  },
];
