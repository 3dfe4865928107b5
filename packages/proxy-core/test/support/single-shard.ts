// A proxy in front of one shard with two replicas, on virtual time.

import type { ProxyCoreSettings } from '@slotmesh/proxy-core';
import type { Reply } from '@slotmesh/resp';
import { expect } from 'vitest';
import { shown } from './operator.ts';
import { type VirtualClient, VirtualProxy } from './virtual-proxy.ts';

/** The proxy has just started, and has not learned anything yet. */
export function oneShard(
  mode: 'ON' | 'OFF',
  settings: Partial<ProxyCoreSettings> = {},
): VirtualProxy {
  return new VirtualProxy(settings, { primaries: 1, replicas: 2 }, (cluster) => {
    if (mode === 'OFF') return;
    expect(cluster.call(0, 'CLUSTER', 'SINGLE-SHARD', 'ON')).toBe('OK');
    cluster.advance(500);
  });
}

export function switchMode({ cluster }: VirtualProxy, mode: 'ON' | 'OFF'): void {
  expect(cluster.call(0, 'CLUSTER', 'SINGLE-SHARD', mode)).toBe('OK');
}

/** Makes a replica the primary. */
export function promote({ cluster }: VirtualProxy, node: number, ...options: string[]): void {
  expect(cluster.call(node, 'CLUSTER', 'FAILOVER', ...options)).toBe('OK');
  cluster.advance(1000);
  expect((cluster.call(node, 'ROLE') as Reply[])[0]).toEqual(new TextEncoder().encode('master'));
}

/** Sends the lines as one pipeline, and returns their replies. */
export function replies(client: VirtualClient, ...lines: string[]): Reply[] {
  for (const line of lines) client.send(...line.split(' '));
  return lines.map(() => shown(client.next()));
}

/** The reply to the last line. */
export function last(client: VirtualClient, ...lines: string[]): Reply | undefined {
  return replies(client, ...lines).at(-1);
}
