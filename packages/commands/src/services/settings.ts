// The directives that commands look at while they run, as numbers: read anew after each CONFIG SET.

import { type CollectionLimits, DEFAULT_COLLECTION_LIMITS as LIMITS } from '@slotmesh/collections';
import {
  type EvictionPolicy,
  DEFAULT_MEMORY_LIMIT as MEMORY,
  type MemoryLimit,
  VALUE_BYTES_MAX,
} from '@slotmesh/keyspace';
import type { ConfigPort } from '../ports/ports.ts';
import { keyEventClasses } from './notifications/key-events.ts';
import type { CommandLogType } from './statistics/command-log.ts';
import { REDIS_VERSION } from './version.ts';

/** The server's table of directives takes these from here, and the others of this file from `keyspace` and `collections`. */
export const SETTING_DEFAULTS = {
  'proto-max-bulk-len': 536_870_912,
  'client-query-buffer-limit': 1_073_741_824,
  'maxmemory-clients': 0,
  'busy-reply-threshold': 5000,
  'tracking-table-max-keys': 1_000_000,
  'acllog-max-len': 128,
  'slowlog-log-slower-than': 10_000,
  'slowlog-max-len': 128,
  'slowlog-entry-max-argc': 32,
  'slowlog-entry-max-string-len': 128,
  'commandlog-request-larger-than': 1_048_576,
  'commandlog-reply-larger-than': 1_048_576,
  'commandlog-large-request-max-len': 128,
  'commandlog-large-reply-max-len': 128,
  'latency-monitor-threshold': 0,
  'latency-tracking': 'yes',
  'latency-tracking-info-percentiles': '50 99 99.9',
  'cluster-slot-stats-enabled': 'no',
  'cluster-slot-migration-log-max-len': 1000,
  rdbcompression: 'yes',
  'stop-writes-on-bgsave-error': 'yes',
  'import-mode': 'no',
  'repl-timeout': 60,
  'min-replicas-to-write': 0,
  'min-replicas-max-lag': 10,
  'replica-read-only': 'yes',
  'replica-serve-stale-data': 'yes',
  'replica-ignore-maxmemory': 'yes',
  'replica-ignore-disk-write-errors': 'yes',
  'replica-priority': 100,
  'replica-announced': 'yes',
} as const;

type Name = keyof typeof SETTING_DEFAULTS;
type Lookup = (name: string) => string | undefined;

/** Finds the present values of directives by their names. */
export function lookupOf(config: ConfigPort): Lookup {
  if (config.value !== undefined) return config.value.bind(config);
  const values = new Map(config.entries());
  return (name) => values.get(name);
}

/** A command without a loop takes so long only where the whole process stands still. */
const SLOW_ENOUGH_US = 10_000;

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

/** A negative limit is none. */
const limitOf = (bytes: number): number => (bytes < 0 ? Number.POSITIVE_INFINITY : bytes);

/** Reads directives as CONFIG GET prints them. One that the host does not have gets its default. */
class Directives {
  readonly #valueOf: Lookup;

  constructor(lookup: Lookup = () => undefined) {
    this.#valueOf = lookup;
  }

  /** For a directive whose default is not in {@link SETTING_DEFAULTS}. */
  protected textOr(name: string, standard = ''): string {
    return this.#valueOf(name) ?? standard;
  }

  protected numberOr(name: string, standard: number): number {
    return Number(this.textOr(name) || standard);
  }

  protected text(name: Name): string {
    return this.#valueOf(name) ?? String(SETTING_DEFAULTS[name]);
  }

  protected number(name: Name): number {
    return Number(this.textOr(name) || SETTING_DEFAULTS[name]);
  }

  protected isOn(name: Name): boolean {
    return this.text(name) === 'yes';
  }
}

export class Settings extends Directives {
  /** The Redis version that clients and scripts see. Files keep the built-in one. */
  readonly announcedVersion: string = this.textOr('slotmesh-announced-version', REDIS_VERSION);
  readonly availabilityZone: string = this.textOr('availability-zone');
  /** No string may become longer. */
  readonly stringBytesMax: number = Math.min(this.number('proto-max-bulk-len'), VALUE_BYTES_MAX);
  /** Also the most that a client may queue after MULTI. */
  readonly queuedBytesMax: number = this.number('client-query-buffer-limit');
  /** The target fails an atomic migration whose source is silent for this long. */
  readonly replicationTimeoutMs: number = this.number('repl-timeout') * 1000;
  readonly migrationLogMax: number = this.number('cluster-slot-migration-log-max-len');
  /** As bits. */
  readonly keyEventClasses: number = keyEventClasses(this.textOr('notify-keyspace-events'));
  /** Negative = nothing is logged. */
  readonly slowUs: number = this.number('slowlog-log-slower-than');
  readonly aclLogMax: number = this.number('acllog-max-len');
  readonly largeRequestBytes: number = limitOf(this.number('commandlog-request-larger-than'));
  readonly largeReplyBytes: number = limitOf(this.number('commandlog-reply-larger-than'));
  readonly logEntriesMax: Readonly<Record<CommandLogType, number>> = {
    slow: this.number('slowlog-max-len'),
    'large-request': this.number('commandlog-large-request-max-len'),
    'large-reply': this.number('commandlog-large-reply-max-len'),
  };
  /** Of a longer command, this many arguments are kept. */
  readonly slowArgumentsMax: number = this.number('slowlog-entry-max-argc');
  /** Of a longer argument, this many bytes are kept. */
  readonly slowArgumentBytesMax: number = this.number('slowlog-entry-max-string-len');
  /** 0 = scripts are never interrupted. */
  readonly busyThresholdMs: number = this.number('busy-reply-threshold');
  /** 0 = off. */
  readonly latencyThresholdMs: number = this.number('latency-monitor-threshold');
  /** Times of commands are counted by size. */
  readonly tracksLatency: boolean = this.isOn('latency-tracking');
  readonly countsBySlot: boolean = this.isOn('cluster-slot-stats-enabled');
  readonly latencyPercentiles: readonly number[] = this.text('latency-tracking-info-percentiles')
    .split(' ')
    .filter(Boolean)
    .map(Number);
  /** 0 = no limit. */
  readonly trackedKeysMax: number = this.number('tracking-table-max-keys');
  /** Payloads of DUMP and files are compressed. */
  readonly compressesDumps: boolean = this.isOn('rdbcompression');
  /** The stream has notes of the time, for `slotmesh rewind`. */
  readonly keepsHistory: boolean =
    this.textOr('appendonly', 'no') === 'yes' &&
    (this.numberOr('slotmesh-aof-history-seconds', 0) > 0 ||
      this.textOr('slotmesh-preset', 'none') === 'store');
  /** A primary neither expires nor evicts keys, because the source of the import does. */
  readonly isImporting: boolean = this.isOn('import-mode');

  readonly memory: MemoryLimit = {
    maxMemoryBytes: this.numberOr('maxmemory', MEMORY.maxMemoryBytes),
    policy: this.textOr('maxmemory-policy', MEMORY.policy) as EvictionPolicy,
    keepsKeys: this.isImporting,
    samples: this.numberOr('maxmemory-samples', MEMORY.samples),
    lfuLogFactor: this.numberOr('lfu-log-factor', MEMORY.lfuLogFactor),
    lfuDecayMinutes: this.numberOr('lfu-decay-time', MEMORY.lfuDecayMinutes),
  };
  readonly collections: Readonly<Required<CollectionLimits>> = {
    hashMaxListpackEntries: this.numberOr(
      'hash-max-listpack-entries',
      LIMITS.hashMaxListpackEntries,
    ),
    hashMaxListpackValue: this.numberOr('hash-max-listpack-value', LIMITS.hashMaxListpackValue),
    setMaxIntsetEntries: this.numberOr('set-max-intset-entries', LIMITS.setMaxIntsetEntries),
    setMaxListpackEntries: this.numberOr('set-max-listpack-entries', LIMITS.setMaxListpackEntries),
    setMaxListpackValue: this.numberOr('set-max-listpack-value', LIMITS.setMaxListpackValue),
    zsetMaxListpackEntries: this.numberOr(
      'zset-max-listpack-entries',
      LIMITS.zsetMaxListpackEntries,
    ),
    zsetMaxListpackValue: this.numberOr('zset-max-listpack-value', LIMITS.zsetMaxListpackValue),
    listMaxListpackSize: this.numberOr('list-max-listpack-size', LIMITS.listMaxListpackSize),
    streamNodeMaxBytes: this.numberOr('stream-node-max-bytes', LIMITS.streamNodeMaxBytes),
    streamNodeMaxEntries: this.numberOr('stream-node-max-entries', LIMITS.streamNodeMaxEntries),
    hllSparseMaxBytes: this.numberOr('hll-sparse-max-bytes', LIMITS.hllSparseMaxBytes),
  };
  /** In bytes, 0 = no limit. */
  readonly clientMemoryMax: number = clientMemoryMax(
    this.text('maxmemory-clients'),
    this.memory.maxMemoryBytes,
  );

  /** How many good replicas a write needs. */
  readonly replicasToWrite: number =
    this.number('min-replicas-max-lag') > 0 ? this.number('min-replicas-to-write') : 0;
  readonly replicaReadOnly: boolean = this.isOn('replica-read-only');
  readonly servesStaleData: boolean = this.isOn('replica-serve-stale-data');
  /** A replica evicts what its primary evicts, and nothing else. */
  readonly replicaIgnoresLimit: boolean = this.isOn('replica-ignore-maxmemory');
  /** These three are for INFO. */
  readonly swapsData: boolean = this.textOr('repl-diskless-load') === 'swapdb';
  readonly replicaPriority: number = this.number('replica-priority');
  readonly replicaAnnounced: boolean = this.isOn('replica-announced');
  readonly stopsWritesUnsaved: boolean = this.isOn('stop-writes-on-bgsave-error');
  /** A replica applies its primary's writes although it cannot save. */
  readonly replicaIgnoresUnsaved: boolean = this.isOn('replica-ignore-disk-write-errors');
  /** Replicas get UNLINK for a key that expires or is evicted. With a host that lacks the directive they get DEL. */
  readonly unlinksExpired: boolean = this.textOr('lazyfree-lazy-expire') === 'yes';
  readonly unlinksEvicted: boolean = this.textOr('lazyfree-lazy-eviction') === 'yes';
  /** The same for a key that a command deletes as a side effect. */
  readonly unlinksImplicitly: boolean = this.textOr('lazyfree-lazy-server-del') === 'yes';

  /** Fast commands are timed one by one too: somebody wants to see times that sampling would miss. */
  get timesEveryCall(): boolean {
    return (this.slowUs >= 0 && this.slowUs < SLOW_ENOUGH_US) || this.latencyThresholdMs > 0;
  }

  /** Changes this object in place, because the services keep it. */
  read(config: ConfigPort): void {
    Object.assign(this, new Settings(lookupOf(config)));
  }
}
