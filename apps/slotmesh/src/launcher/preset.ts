// A preset in a local cluster. The launcher forms the cluster itself, so it asks what the preset would mean with `--join`.

import { containerBytes } from '@slotmesh/io/internal';
import { Config, ConfigFileError, loadConfigText } from '@slotmesh/server';
import { UsageError } from '../errors.ts';
import { type ClusterShape, nodeCount } from './data-directory.ts';
import type { LauncherOptions } from './options.ts';

type Counts = Pick<LauncherOptions, 'primaries' | 'replicas'>;

function configOf(preset: string, { primaries, replicas }: Counts): Config {
  const config = new Config();
  const lines = [
    `slotmesh-preset ${JSON.stringify(preset)}`,
    'slotmesh-join localhost',
    primaries === null ? '' : `slotmesh-shards ${primaries}`,
    replicas === null ? '' : `slotmesh-replicas ${replicas}`,
  ];
  try {
    loadConfigText(config, lines.join('\n'));
  } catch (error) {
    if (!(error instanceof ConfigFileError)) throw error;
    throw new UsageError(`--${error.line.replace('slotmesh-', '')}: ${error.message}`);
  }
  if (!config.isOn('slotmesh-durable')) throw new UsageError('--preset must be store or cache');
  return config;
}

/** @throws UsageError */
export function shapeOfPreset(preset: string, counts: Counts): Partial<ClusterShape> {
  const config = configOf(preset, counts);
  return {
    preset,
    primaries: config.number('slotmesh-shards'),
    replicas: config.number('slotmesh-replicas'),
    durable: true,
    ...(config.isOn('slotmesh-single-shard') && { singleShard: true }),
  };
}

/** The nodes share the machine's memory. One more share is for the proxy and the launcher. */
export function presetArguments(preset: string, shape: ClusterShape): string[] {
  const shareBytes = Math.floor(containerBytes() / (nodeCount(shape) + 1));
  return [
    ...['--preset', preset],
    ...(Number.isFinite(shareBytes) ? ['--memory-limit', String(shareBytes)] : []),
    ...['--min-replicas-to-write', configOf(preset, shape).text('min-replicas-to-write')],
  ];
}
