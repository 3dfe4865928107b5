// The directives that durable writes follow, and those that would break their promise.

import type { DurabilityOptions } from '@slotmesh/durability';
import type { Config } from '../../config/config.ts';
import type { DirectiveName } from '../../config/table/names.ts';

/** Each with the one value that the mode allows, and what any other would do. */
export const REQUIRED_SETTINGS: ReadonlyMap<DirectiveName, readonly [value: string, harm: string]> =
  new Map([
    ['maxmemory-policy', ['noeviction', 'eviction deletes acknowledged writes']],
    ['replica-ignore-maxmemory', ['yes', 'a replica could drop what it has acknowledged']],
    ['replica-read-only', ['yes', 'clients could change the data of a replica']],
    ['import-mode', ['no', 'expired keys would be reported as missing without being deleted']],
  ] as const);

/** Why one of these directives breaks the promise, as a clause; null if none does. */
export function brokenSetting(
  config: Config,
  names: Iterable<DirectiveName> = REQUIRED_SETTINGS.keys(),
): string | null {
  for (const name of names) {
    const [value, harm] = REQUIRED_SETTINGS.get(name) ?? [];
    if (config.text(name) !== value) return `need ${name} ${value}: ${harm}`;
  }
  return null;
}

export function durableOptions(config: Config): DurabilityOptions {
  const memberTimeoutMs = config.number('cluster-durable-timeout');
  return {
    memberTimeoutMs,
    // Long enough to drop a member, and then another one.
    downAfterMs: Math.max(config.number('cluster-node-timeout'), 3 * memberTimeoutMs),
    replicasMin: config.number('min-replicas-to-write'),
  };
}
