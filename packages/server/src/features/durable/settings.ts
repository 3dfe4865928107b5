// The directives that durable writes follow, and those that would break their promise.

import type { DurabilityOptions } from '@slotmesh/durability';
import type { Config } from '../../config/config.ts';
import type { DirectiveName } from '../../config/table/names.ts';
import { StartError } from '../../runtime/start-error.ts';

/** Each with the one value that the mode allows, and what any other would do. */
export const REQUIRED_SETTINGS: ReadonlyMap<DirectiveName, readonly [value: string, harm: string]> =
  new Map([
    [
      'maxmemory-policy',
      [
        'noeviction',
        'eviction deletes acknowledged writes. To allow it, start with slotmesh-durable-eviction yes',
      ],
    ],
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
    if (name === 'maxmemory-policy' && allowsEviction(config)) continue;
    const [value, harm] = REQUIRED_SETTINGS.get(name) ?? [];
    if (config.text(name) !== value) return `need ${name} ${value}: ${harm}`;
  }
  return null;
}

function allowsEviction(config: Config): boolean {
  return config.isOn('slotmesh-durable-eviction') || config.isOn('slotmesh-disposable');
}

/** The directives that make a node keep data files, each with the values that do not. */
const FILE_SETTINGS: ReadonlyMap<DirectiveName, readonly string[]> = new Map([
  ['appendonly', ['no']],
  ['save', ['']],
  ['slotmesh-lost-writes-max-size', ['0', 'auto']],
]);

function disposableProblem(config: Config): string | null {
  if (!config.isOn('slotmesh-disposable')) return null;
  for (const [name, values] of FILE_SETTINGS) {
    if (values.includes(config.text(name))) continue;
    return `a cache keeps no data files: set ${name} ${values[0] || '""'}, or start with slotmesh-disposable no`;
  }
  return null;
}

/** @throws StartError */
export function checkDisposableSettings(config: Config): void {
  const problem = disposableProblem(config);
  if (problem !== null) throw new StartError(`Bad configuration: ${problem}.`);
}

/** To be called before any other part follows these directives, so that a refused CONFIG SET begins no file. */
export function watchDisposableSettings(config: Config): void {
  config.onChange([...FILE_SETTINGS.keys()], () => disposableProblem(config));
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
