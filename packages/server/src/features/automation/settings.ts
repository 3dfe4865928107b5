// The directives of a cluster that runs itself.

import { type Shape, type StewardOptions, shapeProblem } from '@slotmesh/operator/internal';
import type { NodeAddress } from '@slotmesh/slot-migration';
import type { Config } from '../../config/config.ts';
import { type JoinEntry, parseJoinList } from '../../config/join-list.ts';
import { StartError } from '../../runtime/start-error.ts';
import { firstPort } from '../../security/node-ports.ts';
import { brokenSetting } from '../durable/settings.ts';

/** Empty without `--join`. */
export function joinList(config: Config): NodeAddress[] {
  const entries = parseJoinList(config.text('slotmesh-join')) as JoinEntry[];
  return entries.map(({ host, port }) => ({ host, port: port || firstPort(config) }));
}

export function flagsOf(config: Config): StewardOptions['flags'] {
  const isOneShard = config.isOn('slotmesh-single-shard') && config.text('slotmesh-join') !== '';
  const isImplied = isOneShard && !config.isGiven('slotmesh-shards');
  const shards = isImplied ? 1 : config.number('slotmesh-shards');
  const replicas = config.number('slotmesh-replicas');
  return {
    ...(shards > 0 && { shards }),
    ...(shards + replicas > 0 && { replicas }),
    isDurable: config.isOn('slotmesh-durable'),
  };
}

/** Null if this node never founds a cluster. */
export function firstShape(config: Config): Shape | null {
  const { shards, replicas = 0 } = flagsOf(config);
  return shards === undefined ? null : { shards, replicas };
}

export function flagsText(config: Config): string {
  const { shards = 0, replicas = 0, isDurable } = flagsOf(config);
  return `--shards ${shards} --replicas ${replicas}${isDurable ? ' --durable' : ''}`;
}

/** Where this node reaches itself. */
export function localAddress(config: Config): NodeAddress {
  const [first = '*'] = config.words('bind').map((word) => word.replace(/^-/, ''));
  const host = first.replace(/^(\*|0\.0\.0\.0)$/, '127.0.0.1').replace(/^::\*?$/, '::1');
  return { host, port: firstPort(config) };
}

/** @throws StartError */
export function checkJoinSettings(config: Config): void {
  const problem = problemOf(config);
  if (problem !== null) throw new StartError(`Bad configuration: ${problem}.`);
}

function problemOf(config: Config): string | null {
  const { replicas, isDurable } = flagsOf(config);
  if (config.text('slotmesh-join') === '') {
    const isShaped = replicas !== undefined || isDurable;
    return isShaped ? '--shards, --replicas and --durable need --join' : null;
  }
  if (!config.isOn('cluster-enabled')) return 'slotmesh-join needs cluster-enabled yes';
  const setting = isDurable ? brokenSetting(config) : null;
  if (setting !== null) return `durable writes ${setting}`;
  const shape = firstShape(config);
  if (shape === null) return null;
  return config.number('min-replicas-to-write') > shape.replicas
    ? `min-replicas-to-write is above --replicas ${shape.replicas}, so no write could succeed`
    : shapeProblem(shape, isDurable);
}
