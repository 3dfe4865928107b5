// The directives of the Sentinel port.

import type { Config } from '../../config/config.ts';
import { StartError } from '../../runtime/start-error.ts';

const PORT = 'slotmesh-sentinel-port';

/** Checks the directives, and CONFIG SET from now on. @throws StartError */
export function checkSentinelSettings(config: Config): void {
  if (config.number(PORT) === 0) return;
  const problem = problemOf(config);
  if (problem !== null) throw new StartError(`Bad configuration: ${problem}.`);
  config.onChange(['replica-read-only', 'tls-port'], () => problemOf(config));
}

function problemOf(config: Config): string | null {
  if (!config.isOn('cluster-enabled')) return `${PORT} needs cluster-enabled yes`;
  const shards = config.number('slotmesh-shards');
  if (shards > 1) return `${PORT} needs a single shard, and contradicts --shards ${shards}`;
  // A former primary would acknowledge the writes of clients that return to it.
  if (!config.isOn('replica-read-only')) return `${PORT} needs replica-read-only yes`;
  const lacksTls = config.isOn('slotmesh-sentinel-tls') && config.number('tls-port') === 0;
  return lacksTls ? 'slotmesh-sentinel-tls yes needs tls-port' : null;
}

/** The port that other nodes name to clients; 0 if this node has none. */
export function announcedSentinelPort(config: Config): number {
  const port = config.number(PORT);
  return port && (config.number('slotmesh-sentinel-announce-port') || port);
}
