// The line `cluster NAME=VALUE...`, which describes the cluster that a playground starts with.

import { splitArguments } from '@slotmesh/conf-file';
import { Config, DirectiveError, findDirective } from '@slotmesh/server';
import { badSyntax } from '../errors.ts';

/** A picture with more nodes is hard to read. */
export const NODES_MAX = 16;

export interface WorldSettings {
  readonly primaries: number;
  /** Of each primary. */
  readonly replicas: number;
  readonly timeoutMs: number;
  /** One way, between any two machines. */
  readonly delayMs: number;
  readonly seed: number;
  readonly directives: Readonly<Record<string, string>>;
}

/** The playground finds the nodes and their files by these, so a scenario cannot change them. */
export const FIXED_DIRECTIVES = {
  port: '6379',
  'cluster-port': '16379',
  dir: '/',
  dbfilename: 'dump.rdb',
  'cluster-enabled': 'yes',
  'cluster-config-file': 'nodes.conf',
} as const;

const DEFAULT_DIRECTIVES = {
  'protected-mode': 'no',
  save: '',
  'repl-diskless-sync-delay': '0',
  'cluster-slot-stats-enabled': 'yes',
  // All nodes share the memory of one tab.
  maxmemory: '64mb',
  'proto-max-bulk-len': '16mb',
};

const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, min: 60_000 };

/** Reads `250ms`, `3s` or `2min`. Anything else is NaN. */
export function durationMs(text: string): number {
  const [, number, unit] = /^(\d+(?:\.\d+)?)(ms|s|min)$/.exec(text) ?? [];
  return Math.round(Number(number) * UNITS_MS[unit]);
}

/** `text` follows the word `cluster`. */
export function parseSettings(text: string): WorldSettings {
  const given = new Map<string, string>();
  for (const word of splitArguments(text) ?? badSyntax('the quotes are not balanced')) {
    const [, name, value] = /^([^=]+)=(.*)$/.exec(word) ?? badSyntax(`${word} is not NAME=VALUE`);
    given.set(name, value);
  }
  const take = (name: string, standard: string, min: number, max: number): number => {
    const isTime = standard.endsWith('s');
    const value = given.get(name) ?? standard;
    given.delete(name);
    const number = isTime ? durationMs(value) : Number(value || Number.NaN);
    if (Number.isInteger(number) && number >= min && number <= max) return number;
    const unit = isTime ? 'ms' : '';
    return badSyntax(`${name} must be from ${min}${unit} to ${max}${unit}, not '${value}'`);
  };
  const primaries = take('primaries', '3', 0, NODES_MAX);
  const replicas = take('replicas', '1', 0, NODES_MAX);
  const timeoutMs = take('timeout', '2s', 100, 60_000);
  const delayMs = take('delay', '5ms', 1, Math.floor(timeoutMs / 10));
  const seed = take('seed', '1', 0, 2 ** 32 - 1);
  const count = primaries * (1 + replicas);
  if (count > NODES_MAX) badSyntax(`a playground has at most ${NODES_MAX} nodes, not ${count}`);
  for (const [name, value] of given) checkDirective(name, value);
  const directives = {
    ...DEFAULT_DIRECTIVES,
    ...Object.fromEntries(given),
    ...FIXED_DIRECTIVES,
    'cluster-node-timeout': String(timeoutMs),
  };
  return { primaries, replicas, timeoutMs, delayMs, seed, directives };
}

function checkDirective(name: string, value: string): void {
  const directive = findDirective(name) ?? badSyntax(`there is no setting or directive ${name}`);
  if (directive.name === 'cluster-node-timeout') badSyntax(`use timeout=TIME in place of ${name}`);
  if (Object.hasOwn(FIXED_DIRECTIVES, directive.name) || directive.name === 'requirepass') {
    badSyntax(`${name} cannot be changed in a playground`);
  }
  try {
    new Config().load(directive, [value]);
  } catch (error) {
    if (!(error instanceof DirectiveError)) throw error;
    badSyntax(`${name}: ${error.message}`);
  }
}
