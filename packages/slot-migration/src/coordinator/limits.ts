// The options of a coordinator, checked and with their defaults.

import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { checkAmount, PlanError, shown } from '../plan/errors.ts';
import type { MigrationProgress } from './progress.ts';
import type { NodeAddress } from './task.ts';

/** Settings of a `MigrationCoordinator`. */
export interface CoordinatorOptions {
  /** Any nodes of the cluster. The coordinator finds the others. */
  readonly seeds: readonly NodeAddress[];
  /** What the target of MIGRATE wants from the source, if it has passwords. */
  readonly credentials?: { readonly user?: string; readonly password: string };
  /**
   * Moves key by key even between nodes that have an atomic migration. By default only if `keysPerMigrate`, `keysPerSecond` or
   * `slotsAtOnce` is given, which an atomic migration cannot obey.
   */
  readonly keyByKey?: boolean;
  /** 10 by default, as in redis-cli. redis-server does nothing else while it sends them. */
  readonly keysPerMigrate?: number;
  /** No limit by default. */
  readonly keysPerSecond?: number;
  /** At most this many slots are open at a time. 64 by default, but fewer if they have many keys. */
  readonly slotsAtOnce?: number;
  /** A migration that takes longer stops as after `cancel`. No limit by default. */
  readonly timeLimitMs?: number;
  /** How long the same step may fail with errors that pass by themselves. 60 s by default, longer than a failover. */
  readonly patienceMs?: number;
  /** How long a node may take to reply. 5 s by default. */
  readonly replyTimeoutMs?: number;
  /**
   * How long the source waits for the target. 10 s by default. redis-server does nothing else in this time, so it should
   * be shorter than the node timeout. If a slotmesh node fails with a large value, further attempts get a second more for each megabyte.
   */
  readonly migrateTimeoutMs?: number;
  /** If source and target have a key with different values, the source's value wins. False by default: that is an error. */
  readonly replaceKeys?: boolean;
  /** Moves slots even if the target seems to have no room for their keys. False by default: that is an error, except in a full cache. */
  readonly ignoreMemory?: boolean;
  /** Called after each batch of keys, each group of slots, and each error that may pass. */
  readonly onProgress?: (progress: MigrationProgress) => void;
  /** Called with remarks for operators, such as that a function library was copied. */
  readonly onNote?: (text: string) => void;
}

export interface MigrationLimits {
  readonly isKeyByKey: boolean;
  readonly keysPerMigrate: number;
  readonly keysPerSecond: number;
  readonly slotsAtOnce: number;
  readonly timeLimitMs: number;
  readonly patienceMs: number;
  readonly replyTimeoutMs: number;
  readonly migrateTimeoutMs: number;
  readonly replaceKeys: boolean;
  readonly ignoreMemory: boolean;
  /** The words of MIGRATE that log in to the target. */
  readonly credentials: readonly string[];
}

const word = option.matching(
  'a string',
  (value) => typeof value === 'string' || Number.isFinite(value) || ArrayBuffer.isView(value),
);

/** `limitsOf` checks the numbers. */
const RULES: OptionRules<
  Omit<CoordinatorOptions, `${string}Ms` | `keysPer${string}` | 'slotsAtOnce'>
> = {
  seeds: option.matching(
    'an array of { host, port }',
    (seeds) =>
      Array.isArray(seeds) &&
      seeds.every((seed) => typeof seed?.host === 'string' && 'port' in seed),
  ),
  credentials: option.nested({ user: word, password: word }),
  keyByKey: option.flag,
  replaceKeys: option.flag,
  ignoreMemory: option.flag,
  onProgress: option.callback,
  onNote: option.callback,
};

/** @throws TypeError that names a wrong option */
export function coordinatorOptionsOf(given: CoordinatorOptions): CoordinatorOptions {
  return readOptions(RULES, given, { seeds: [] });
}

/** @throws PlanError `INVALID_NUMBER` */
export function limitsOf(options: CoordinatorOptions): MigrationLimits {
  const { credentials } = options;
  const pace = options.keysPerMigrate ?? options.keysPerSecond ?? options.slotsAtOnce;
  return {
    isKeyByKey: options.keyByKey ?? pace !== undefined,
    keysPerMigrate: count('keysPerMigrate', options.keysPerMigrate ?? 10),
    keysPerSecond: positive('keysPerSecond', options.keysPerSecond),
    slotsAtOnce: count('slotsAtOnce', options.slotsAtOnce ?? 64),
    timeLimitMs: positive('timeLimitMs', options.timeLimitMs),
    patienceMs: checkAmount('patienceMs', options.patienceMs ?? 60_000),
    replyTimeoutMs: count('replyTimeoutMs', options.replyTimeoutMs ?? 5_000),
    migrateTimeoutMs: count('migrateTimeoutMs', options.migrateTimeoutMs ?? 10_000),
    replaceKeys: options.replaceKeys ?? false,
    ignoreMemory: options.ignoreMemory ?? false,
    credentials:
      credentials?.password === undefined
        ? []
        : credentials.user === undefined
          ? ['AUTH', credentials.password]
          : ['AUTH2', credentials.user, credentials.password],
  };
}

function count(name: string, value: number): number {
  if (Number.isInteger(value) && value > 0) return value;
  throw new PlanError(
    'INVALID_NUMBER',
    `${name} must be a whole number from 1 on, not ${shown(value)}`,
  );
}

/** A limit that does not exist if it is not given. */
function positive(name: string, value: number | undefined): number {
  if (value === undefined) return Number.POSITIVE_INFINITY;
  if (checkAmount(name, value) > 0) return value;
  throw new PlanError('INVALID_NUMBER', `${name} must be greater than 0`);
}
