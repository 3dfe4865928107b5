// The two recommended setups. A preset only changes defaults, so any directive overrides it, wherever that stands.

import { MIB, maxMemoryWithin } from './memory-sizes.ts';
import type { Directive } from './table/directive.ts';
import type { DirectiveName } from './table/names.ts';

/** Values as CONFIG GET prints them. */
export type Defaults = { readonly [Name in DirectiveName]?: string };

/** The value of a directive if a file or the command line has set it. */
type Given = (name: DirectiveName) => string | undefined;

/** With less memory, a node has no room for data beside itself and a full synchronization. */
export const MEMORY_LIMIT_MIN: number = 384 * MIB;

export const PRESETS: Readonly<Record<string, Defaults>> = {
  store: { appendonly: 'yes', appendfsync: 'always', 'maxmemory-policy': 'noeviction' },
  cache: { appendonly: 'no', save: '', 'maxmemory-policy': 'allkeys-lru' },
};

/** A store gets this when it is founded. It is no default, because a store of an earlier release keeps no deleted data. */
export const STORE_HISTORY: readonly (readonly [name: DirectiveName, value: string])[] = [
  ['slotmesh-aof-history-seconds', '86400'],
  ['slotmesh-aof-history-disk-percent', '25'],
];

/** What a cluster that is founded without a flag for this directive has. A reset gives that value. */
export function foundingDefaultOf(
  config: { text(name: DirectiveName): string; defaultOf(directive: Directive): string },
  directive: Directive,
): string {
  const history = config.text('slotmesh-preset') === 'store' ? STORE_HISTORY : [];
  return history.find(([name]) => name === directive.name)?.[1] ?? config.defaultOf(directive);
}

/** `limitBytes` is the memory that the process may use; 0 if that is unknown. */
export function presetDefaults(given: Given, limitBytes: number): Defaults {
  const name = given('slotmesh-preset') ?? 'none';
  if (name === 'none') return {};
  const joins = !!given('slotmesh-join');
  const isCluster = joins || given('cluster-enabled') === 'yes';
  const keepsFiles = given('appendonly') === 'yes' || !!given('save');
  return {
    ...PRESETS[name],
    // Beside an append-only file, RDB files would only take space.
    ...(given('appendonly') !== 'no' && { save: '' }),
    ...(name === 'cache' && !keepsFiles && { 'slotmesh-disposable': 'yes' }),
    ...(isCluster && { 'slotmesh-durable-eviction': 'yes' }),
    'cluster-node-timeout': '3000',
    'repl-diskless-sync-delay': '0',
    ...(joins && shapeDefaults(name, given)),
    ...memoryDefaults(given, limitBytes),
  };
}

function shapeDefaults(name: string, given: Given): Defaults {
  const canSpareReplica = Number(given('slotmesh-replicas') ?? 2) >= 2;
  const needsTwoDisks = name === 'store' && canSpareReplica && given('slotmesh-durable') !== 'no';
  return {
    'cluster-enabled': 'yes',
    'slotmesh-shards': '1',
    'slotmesh-replicas': '2',
    'slotmesh-durable': 'yes',
    ...((given('slotmesh-shards') ?? '1') === '1' && { 'slotmesh-single-shard': 'yes' }),
    ...(needsTwoDisks && { 'min-replicas-to-write': '1' }),
  };
}

function memoryDefaults(given: Given, limitBytes: number): Defaults {
  const fitting = maxMemoryWithin(limitBytes);
  const dataBytes = Math.min(Number(given('maxmemory') ?? fitting), Number.MAX_SAFE_INTEGER);
  const backlogBytes = Math.min(Math.max(Math.floor(dataBytes / 16), 16_384), 1024 * MIB);
  return {
    maxmemory: `${fitting}`,
    ...(dataBytes > 0 && {
      'repl-backlog-size': `${backlogBytes}`,
      'maxmemory-clients': `${Math.max(Math.floor(dataBytes / 2), 16 * MIB)}`,
      // Most of the stream for a replica waits in files.
      'client-output-buffer-limit': `normal 0 0 0 slave ${Math.max(dataBytes, 64 * MIB)} 0 0 pubsub ${32 * MIB} ${8 * MIB} 60`,
    }),
  };
}
