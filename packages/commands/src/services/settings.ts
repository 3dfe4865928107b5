// The directives that commands look at while they run, as numbers: read anew after each CONFIG SET.

import { type CollectionLimits, DEFAULT_COLLECTION_LIMITS } from '@slotmesh/collections';
import {
  DEFAULT_MEMORY_LIMIT,
  type EvictionPolicy,
  type MemoryLimit,
  VALUE_BYTES_MAX,
} from '@slotmesh/keyspace';
import { keyEventClasses } from './notifications/key-events.ts';
import type { CommandLogType } from './statistics/command-log.ts';
import { REDIS_VERSION } from './version.ts';

/** A command without a loop takes so long only where the whole process stands still. */
const SLOW_ENOUGH_US = 10_000;

const LARGE_BYTES = 1024 * 1024;
const LOG_ENTRIES_MAX = 128;

/** A smaller limit would let no client in to correct it. */
const CLIENT_MEMORY_MIN = 128 * 1024;

/** Bytes, or a share of `maxmemory` such as `5%`; without `maxmemory` a share limits nothing. */
function clientMemoryMax(value: string, maxMemoryBytes: number): number {
  const isShare = value.endsWith('%');
  const number = Number(isShare ? value.slice(0, -1) : value);
  if (number === 0) return 0;
  if (isShare && maxMemoryBytes === 0) return Number.POSITIVE_INFINITY;
  const bytes = isShare ? Math.floor((maxMemoryBytes * number) / 100) : number;
  return Math.max(CLIENT_MEMORY_MIN, bytes);
}

export class Settings {
  /** `slotmesh-announced-version`: the Redis version that clients and scripts see. Files keep the built-in one. */
  announcedVersion: string = REDIS_VERSION;
  /** `proto-max-bulk-len`: no string may become longer. */
  stringBytesMax: number = 512 * 1024 * 1024;
  /** `client-query-buffer-limit`: also the most that a client may queue after MULTI. */
  queuedBytesMax: number = 2 ** 30;
  /** `repl-timeout`: the target fails an atomic migration whose source is silent for this long. */
  replicationTimeoutMs = 60_000;
  /** `cluster-slot-migration-log-max-len`. */
  migrationLogMax = 1000;
  /** `notify-keyspace-events` as bits. */
  keyEventClasses = 0;
  /** `slowlog-log-slower-than`, microseconds; negative = nothing is logged. */
  slowUs = 10_000;
  /** `acllog-max-len`. */
  aclLogMax = 128;
  /** `commandlog-request-larger-than` and `commandlog-reply-larger-than`. */
  largeRequestBytes: number = LARGE_BYTES;
  largeReplyBytes: number = LARGE_BYTES;
  /** `slowlog-max-len` and the other `commandlog-*-max-len`. */
  logEntriesMax: Readonly<Record<CommandLogType, number>> = {
    slow: LOG_ENTRIES_MAX,
    'large-request': LOG_ENTRIES_MAX,
    'large-reply': LOG_ENTRIES_MAX,
  };
  /** `slowlog-entry-max-argc`: of a longer command, this many arguments are kept. */
  slowArgumentsMax = 32;
  /** `slowlog-entry-max-string-len`: of a longer argument, this many bytes are kept. */
  slowArgumentBytesMax = 128;
  /** `busy-reply-threshold`, milliseconds; 0 = scripts are never interrupted. */
  busyThresholdMs = 5000;
  /** `latency-monitor-threshold`, milliseconds; 0 = off. */
  latencyThresholdMs = 0;
  /** `latency-tracking`: times of commands are counted by size. */
  tracksLatency = true;
  /** `cluster-slot-stats-enabled`. */
  countsBySlot = false;
  /** `latency-tracking-info-percentiles`. */
  latencyPercentiles: readonly number[] = [50, 99, 99.9];
  /** `tracking-table-max-keys`, 0 = no limit. */
  trackedKeysMax = 1_000_000;
  /** `rdbcompression`: payloads of DUMP and files are compressed. */
  compressesDumps = true;
  /** `maxmemory` and what belongs to it. */
  memory: MemoryLimit = DEFAULT_MEMORY_LIMIT;

  /** `hash-max-listpack-entries` and the other directives about collections. */
  collections: Readonly<Required<CollectionLimits>> = DEFAULT_COLLECTION_LIMITS;

  /** `maxmemory-clients` in bytes, 0 = no limit. */
  clientMemoryMax = 0;

  /** `min-replicas-to-write`, 0 where `min-replicas-max-lag` is 0: how many good replicas a write needs. */
  replicasToWrite = 0;
  /** `replica-read-only`. */
  replicaReadOnly = true;
  /** `replica-serve-stale-data`. */
  servesStaleData = true;
  /** `replica-ignore-maxmemory`: a replica evicts what its primary evicts, and nothing else. */
  replicaIgnoresLimit = true;
  /** `repl-diskless-load` is `swapdb`, for INFO. */
  swapsData = false;
  /** `replica-priority` and `replica-announced`, for INFO. */
  replicaPriority = 100;
  replicaAnnounced = true;
  /** `stop-writes-on-bgsave-error`. */
  stopsWritesUnsaved = true;
  /** `replica-ignore-disk-write-errors`: a replica applies its primary's writes although it cannot save. */
  replicaIgnoresUnsaved = true;
  /** `lazyfree-lazy-expire` and `lazyfree-lazy-eviction`: by which word replicas hear of a key that goes by itself. */
  unlinksExpired = false;
  unlinksEvicted = false;
  /** `lazyfree-lazy-server-del`: the same for a key that a command deletes as a side effect. */
  unlinksImplicitly = false;
  /** `import-mode`: a primary neither expires nor evicts keys, because the source of the import does. */
  isImporting = false;

  /** Fast commands are timed one by one too: somebody wants to see times that sampling would miss. */
  get timesEveryCall(): boolean {
    return (this.slowUs >= 0 && this.slowUs < SLOW_ENOUGH_US) || this.latencyThresholdMs > 0;
  }

  /** Directives that are not there keep the values above. */
  read(entries: Iterable<readonly [name: string, value: string]>): void {
    const values = new Map(entries);
    const number = (name: string, standard: number): number => {
      const value = values.get(name);
      return value === undefined || value === '' ? standard : Number(value);
    };
    this.stringBytesMax = Math.min(
      number('proto-max-bulk-len', this.stringBytesMax),
      VALUE_BYTES_MAX,
    );
    this.announcedVersion = values.get('slotmesh-announced-version') ?? REDIS_VERSION;
    this.queuedBytesMax = number('client-query-buffer-limit', this.queuedBytesMax);
    this.keyEventClasses = keyEventClasses(values.get('notify-keyspace-events') ?? '');
    this.slowUs = number('slowlog-log-slower-than', this.slowUs);
    this.aclLogMax = number('acllog-max-len', this.aclLogMax);
    const largeBytes = (name: string): number => {
      const bytes = number(name, LARGE_BYTES);
      return bytes < 0 ? Number.POSITIVE_INFINITY : bytes;
    };
    this.largeRequestBytes = largeBytes('commandlog-request-larger-than');
    this.largeReplyBytes = largeBytes('commandlog-reply-larger-than');
    this.logEntriesMax = {
      slow: number('slowlog-max-len', LOG_ENTRIES_MAX),
      'large-request': number('commandlog-large-request-max-len', LOG_ENTRIES_MAX),
      'large-reply': number('commandlog-large-reply-max-len', LOG_ENTRIES_MAX),
    };
    this.replicationTimeoutMs = number('repl-timeout', 60) * 1000;
    this.migrationLogMax = number('cluster-slot-migration-log-max-len', this.migrationLogMax);
    this.slowArgumentsMax = number('slowlog-entry-max-argc', this.slowArgumentsMax);
    this.slowArgumentBytesMax = number('slowlog-entry-max-string-len', this.slowArgumentBytesMax);
    this.busyThresholdMs = number('busy-reply-threshold', this.busyThresholdMs);
    this.latencyThresholdMs = number('latency-monitor-threshold', this.latencyThresholdMs);
    this.tracksLatency = (values.get('latency-tracking') ?? 'yes') === 'yes';
    this.trackedKeysMax = number('tracking-table-max-keys', this.trackedKeysMax);
    this.compressesDumps = (values.get('rdbcompression') ?? 'yes') === 'yes';
    this.isImporting = values.get('import-mode') === 'yes';
    const { memory } = this;
    this.memory = {
      maxMemoryBytes: number('maxmemory', memory.maxMemoryBytes),
      policy: (values.get('maxmemory-policy') ?? memory.policy) as EvictionPolicy,
      keepsKeys: this.isImporting,
      samples: number('maxmemory-samples', memory.samples),
      lfuLogFactor: number('lfu-log-factor', memory.lfuLogFactor),
      lfuDecayMinutes: number('lfu-decay-time', memory.lfuDecayMinutes),
    };
    const { collections } = this;
    this.collections = {
      hashMaxListpackEntries: number(
        'hash-max-listpack-entries',
        collections.hashMaxListpackEntries,
      ),
      hashMaxListpackValue: number('hash-max-listpack-value', collections.hashMaxListpackValue),
      setMaxIntsetEntries: number('set-max-intset-entries', collections.setMaxIntsetEntries),
      setMaxListpackEntries: number('set-max-listpack-entries', collections.setMaxListpackEntries),
      setMaxListpackValue: number('set-max-listpack-value', collections.setMaxListpackValue),
      zsetMaxListpackEntries: number(
        'zset-max-listpack-entries',
        collections.zsetMaxListpackEntries,
      ),
      zsetMaxListpackValue: number('zset-max-listpack-value', collections.zsetMaxListpackValue),
      listMaxListpackSize: number('list-max-listpack-size', collections.listMaxListpackSize),
      streamNodeMaxBytes: number('stream-node-max-bytes', collections.streamNodeMaxBytes),
      streamNodeMaxEntries: number('stream-node-max-entries', collections.streamNodeMaxEntries),
      hllSparseMaxBytes: number('hll-sparse-max-bytes', collections.hllSparseMaxBytes),
    };
    this.clientMemoryMax = clientMemoryMax(
      values.get('maxmemory-clients') ?? '0',
      this.memory.maxMemoryBytes,
    );
    const isOn = (name: string, standard: boolean): boolean =>
      (values.get(name) ?? (standard ? 'yes' : 'no')) === 'yes';
    this.replicasToWrite =
      number('min-replicas-max-lag', 10) > 0 ? number('min-replicas-to-write', 0) : 0;
    this.replicaReadOnly = isOn('replica-read-only', true);
    this.servesStaleData = isOn('replica-serve-stale-data', true);
    this.replicaIgnoresLimit = isOn('replica-ignore-maxmemory', true);
    this.swapsData = values.get('repl-diskless-load') === 'swapdb';
    this.replicaPriority = number('replica-priority', 100);
    this.replicaAnnounced = isOn('replica-announced', true);
    this.stopsWritesUnsaved = isOn('stop-writes-on-bgsave-error', true);
    this.replicaIgnoresUnsaved = isOn('replica-ignore-disk-write-errors', true);
    this.unlinksExpired = isOn('lazyfree-lazy-expire', false);
    this.unlinksImplicitly = isOn('lazyfree-lazy-server-del', false);
    this.unlinksEvicted = isOn('lazyfree-lazy-eviction', false);
    this.countsBySlot = isOn('cluster-slot-stats-enabled', false);
    const percentiles = values.get('latency-tracking-info-percentiles');
    if (percentiles !== undefined) {
      this.latencyPercentiles = percentiles.split(' ').filter(Boolean).map(Number);
    }
  }
}
