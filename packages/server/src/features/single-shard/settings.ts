// The directives of the single-shard mode.

import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { Config } from '../../config/config.ts';
import { DATABASES_MAX } from '../../config/load.ts';
import { StartError } from '../../runtime/start-error.ts';

/** Gives a node of a cluster the databases of a standalone server. It keeps them when the mode ends, because they may have keys. */
export function growDatabases(config: Config, processor: CommandProcessor): void {
  const wanted = Math.min(config.number('databases'), DATABASES_MAX);
  const count = Math.max(config.number('cluster-databases'), wanted);
  config.note('cluster-databases', String(count));
  processor.dataset.growDatabases(count);
}

/** @throws StartError */
export function checkSingleShardSettings(config: Config): void {
  if (!config.isOn('slotmesh-single-shard')) return;
  if (!config.isOn('cluster-enabled')) {
    throw new StartError('Bad configuration: slotmesh-single-shard needs cluster-enabled yes.');
  }
  const shards = config.number('slotmesh-shards');
  if (shards > 1) {
    throw new StartError(`Bad configuration: --single-shard contradicts --shards ${shards}.`);
  }
}
