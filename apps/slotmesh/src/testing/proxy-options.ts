// The option `proxy` of startCluster.

import { shown } from '../in-process/shown.ts';
import type { ProxyOptions } from './api.ts';

/** What a value has to be: in words, and as a test. */
type Demand = readonly [wanted: string, isMet: (value: unknown) => boolean];

const READ_POLICIES: readonly unknown[] = [
  'primary',
  'preferReplica',
  'roundRobin',
  'nearest',
] satisfies ProxyOptions['reads'][];

const TEXT: Demand = ['text', (value) => typeof value === 'string'];
const SWITCH: Demand = ['true or false', (value) => typeof value === 'boolean'];
const TIME: Demand = [
  'a number from 0 on',
  (value) => Number.isFinite(value) && Number(value) >= 0,
];
const wholeFrom = (least: number): Demand => [
  `a whole number from ${least} on`,
  (value) => Number.isSafeInteger(value) && Number(value) >= least,
];

const DEMANDS: ReadonlyMap<string, Demand> = new Map(
  Object.entries({
    password: TEXT,
    passLogin: SWITCH,
    nodeUser: TEXT,
    nodePassword: TEXT,
    connections: wholeFrom(1),
    reads: [`one of ${READ_POLICIES.join(', ')}`, (value) => READ_POLICIES.includes(value)],
    availabilityZone: TEXT,
    splitWrites: SWITCH,
    crossSlot: SWITCH,
    disconnectOnOutage: SWITCH,
    prefixDatabases: SWITCH,
    keepPrefixes: SWITCH,
    retrySeconds: TIME,
    nodeTimeoutSeconds: [
      'a number above 0',
      (value) => Number.isFinite(value) && Number(value) > 0,
    ],
    maxClients: wholeFrom(1),
    subscriberBufferMb: wholeFrom(0),
    slowLogMs: TIME,
    slowLogEntries: wholeFrom(0),
  } satisfies Record<keyof ProxyOptions, Demand>),
);

/** The settings of the proxy; null if there is to be none. Throws a TypeError. */
export function checkProxyOptions(proxy: unknown): ProxyOptions | null {
  if (proxy === undefined || proxy === false) return null;
  if (proxy === true) return {};
  if (typeof proxy !== 'object' || proxy === null || Array.isArray(proxy)) {
    const given = Array.isArray(proxy) ? 'an array' : shown(proxy);
    throw new TypeError(`proxy must be true, false or an object with settings, not ${given}`);
  }
  const settings = Object.entries(proxy).filter(([, value]) => value !== undefined);
  for (const [name, value] of settings) {
    const demand = DEMANDS.get(name);
    if (demand === undefined) {
      throw new TypeError(
        `proxy: there is no setting ${name}, only ${[...DEMANDS.keys()].join(', ')}`,
      );
    }
    const [wanted, isMet] = demand;
    if (!isMet(value)) throw new TypeError(`proxy: ${name} must be ${wanted}, not ${shown(value)}`);
  }
  return Object.fromEntries(settings);
}
