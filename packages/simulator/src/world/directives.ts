// The configuration of a simulated node: the options of a run, as directives of redis.conf.

import type { ClusterOptions } from '@slotmesh/cluster-core';
import type { ReplicationOptions } from '@slotmesh/replication';
import { Config, findDirective, loadConfigText } from '@slotmesh/server';
import { drawDirectives, drawLimits, drawRenamed } from '../configuration/draws.ts';
import { ANY_TIME, SHARED } from '../configuration/table.ts';
import type { SimulationOptions } from '../options.ts';
import { BOARD } from './board-extension.ts';

/** So low that collections of a few elements are stored as large ones are. */
export const COLLECTION_LIMITS: Directives = [
  ['hash-max-listpack-entries', '8'],
  ['zset-max-listpack-entries', '8'],
  ['list-max-listpack-size', '8'],
  ['stream-node-max-entries', '8'],
];

type Directives = readonly (readonly [name: string, value: string])[];

/** The action of operators that changes users and libraries. */
export const DEFINE = 'define';

/** Whether the nodes of this run keep users and libraries equal. */
export function syncsDefinitions({ operators }: Pick<SimulationOptions, 'operators'>): boolean {
  return operators.actions.includes(DEFINE);
}

const onOff = (value: boolean): string => (value ? 'yes' : 'no');
/** Directives in seconds have whole ones. */
const seconds = (ms: number): string => String(Math.ceil(ms / 1000));

/** How each option is written. Options without a row cannot be set. */
type Writers<O> = {
  readonly [K in keyof O]?: readonly [name: string, write: (value: O[K]) => string];
};

const CLUSTER: Writers<ClusterOptions> = {
  nodeTimeoutMs: ['cluster-node-timeout', String],
  requireFullCoverage: ['cluster-require-full-coverage', onOff],
  blacklistTtlS: ['cluster-blacklist-ttl', (value) => String(Math.ceil(value))],
  lease: ['cluster-write-lease', onOff],
  stallGuard: ['slotmesh-stall-guard', onOff],
  shortMessages: ['slotmesh-short-messages', (value) => onOff(value === true)],
  recoverySilence: ['slotmesh-recovery-silence', onOff],
  electionStrategy: ['slotmesh-election-strategy', String],
  replicaNoFailover: ['cluster-replica-no-failover', onOff],
  replicaValidityFactor: ['cluster-replica-validity-factor', String],
  allowReplicaMigration: ['cluster-allow-replica-migration', onOff],
  migrationBarrier: ['cluster-migration-barrier', String],
  manualFailoverTimeoutMs: ['cluster-manual-failover-timeout', String],
};

const REPLICATION: Writers<ReplicationOptions> = {
  backlogBytes: ['repl-backlog-size', String],
  backlogTtlMs: ['repl-backlog-ttl', seconds],
  timeoutMs: ['repl-timeout', seconds],
  pingPeriodMs: ['repl-ping-replica-period', seconds],
  disklessSync: ['repl-diskless-sync', onOff],
  disklessSyncDelayMs: ['repl-diskless-sync-delay', seconds],
  disklessLoad: ['repl-diskless-load', (value) => (value ? 'on-empty-db' : 'disabled')],
  outputHardBytesMax: ['client-output-buffer-limit', (value) => `replica ${value} 0 0`],
};

function written<O extends object>(writers: Writers<O>, options: Partial<O>): Directives {
  return Object.entries(options).flatMap(([option, value]) => {
    const writer = writers[option as keyof O];
    return writer === undefined ? [] : [[writer[0], writer[1](value as never)] as const];
  });
}

/** Options of the cluster, as CONFIG SET takes them. */
export function clusterDirectives(options: Partial<ClusterOptions>): Directives {
  return written(CLUSTER, options);
}

/** The file that CONFIG REWRITE writes. */
export const CONFIG_FILE = 'slotmesh.conf';

/** That file before it is rewritten. The directives are given as on a command line. */
export function firstConfigFile(options: SimulationOptions): Uint8Array {
  const lines = drawRenamed(options).map((name) => `rename-command ${name} our-${name}\n`);
  return new TextEncoder().encode(lines.join(''));
}

/** The configuration with which a node of this run starts. If it has a `rewritten` file, only that counts. */
export function configOf(
  options: SimulationOptions,
  cluster: Partial<ClusterOptions>,
  port: number,
  rewritten: Uint8Array | null = null,
): Config {
  const config = new Config();
  config.addExtension(BOARD);
  loadConfigText(config, new TextDecoder().decode(rewritten ?? firstConfigFile(options)));
  if (rewritten !== null) return config;
  if (options.year || options.recommended) {
    const own = { port: String(port), 'protected-mode': 'no', ...options.directives };
    return withDirectives(config, Object.entries(own));
  }
  const { replication, operators, appendfsync, busyThresholdMs = 5000, databases = 1 } = options;
  const { saveEveryMs, shutdownTimeoutMs, machine } = replication;
  const directives: Directives = [
    ['port', String(port)],
    ['cluster-enabled', 'yes'],
    ['cluster-databases', String(databases)],
    ['protected-mode', 'no'],
    ['save', saveEveryMs === 0 ? '' : `${seconds(saveEveryMs)} 1`],
    ['shutdown-timeout', seconds(shutdownTimeoutMs)],
    ['busy-reply-threshold', String(busyThresholdMs)],
    ['cluster-sync-users', onOff(syncsDefinitions({ operators }))],
    ['cluster-sync-functions', onOff(syncsDefinitions({ operators }))],
    ...COLLECTION_LIMITS,
    ...drawDirectives(options, SHARED),
    ...drawDirectives(options, ANY_TIME),
    ...clusterDirectives(cluster),
    ...written(REPLICATION, machine),
    ...Object.entries({
      // Only a node with `maxmemory` puts its stream in files.
      ...(drawLimits(options).streamBlockBytes && { maxmemory: '1gb' }),
      ...(appendfsync && { appendonly: 'yes', appendfsync }),
      ...options.directives,
    }),
  ];
  return withDirectives(config, directives);
}

function withDirectives(config: Config, directives: Directives): Config {
  for (const [name, value] of directives) {
    const directive = findDirective(name);
    if (name === 'user') loadConfigText(config, `user ${value}`);
    else if (directive === undefined) throw new RangeError(`there is no directive ${name}`);
    else config.load(directive, directive.kind.takesMany ? value.split(' ') : [value]);
  }
  return config;
}

/** The password of the nodes, if the run gives them one. */
export function passwordOf({ recommended, directives }: SimulationOptions): string | undefined {
  return recommended ? directives?.requirepass : undefined;
}

/** A link opens if both ends have the same secret, as in all of `@slotmesh/memory-host`. */
export const SECRET_FILE = 'secret';

/** Faults that give a run a secret. No seed draws them. */
export const SECRET_FAULT_NAMES: readonly string[] = ['outsiders', 'secret-change'];

/** The secrets of a cluster are numbered from 1. Number 0 is that of another cluster. */
export function secretOf(generation: number): string {
  return `the-secret-of-generation-number-${generation}`;
}

/** The generations in the file of a new member, or of a stranger. Empty: there is no file. */
export function firstSecrets(options: SimulationOptions, isMember: boolean): number[] {
  const { secret, faults } = options;
  const hasSecret = secret ?? faults.some(({ name }) => SECRET_FAULT_NAMES.includes(name));
  return hasSecret || syncsDefinitions(options) ? [isMember ? 1 : 0] : [];
}
