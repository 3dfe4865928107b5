// Servers in memory that run with `--join`.

import { expect } from 'vitest';
import { Site } from '../admin/site.ts';

export const LIST = '10.0.0.1,10.0.0.2,10.0.0.3';

export function flags(shards: number, replicas: number, more: Record<string, string> = {}) {
  return {
    'slotmesh-join': LIST,
    'slotmesh-shards': `${shards}`,
    'slotmesh-replicas': `${replicas}`,
    'slotmesh-join-patience': '20',
    'cluster-node-timeout': '1000',
    'cluster-blacklist-ttl': '5',
    ...more,
  };
}

export const DURABLE = { 'slotmesh-durable': 'yes' };

export function range(count: number, first = 0) {
  return Array.from({ length: count }, (_, i) => first + i);
}

/** Machines on which no server runs yet. */
export function machines(count: number, directives: Record<string, string>) {
  const site = Site.empty(count, directives);
  wipe(site, ...range(count));
  return site;
}

/** A founded cluster, and `more` machines for later. */
export function joined(shards: number, replicas: number, directives = {}, more = 0) {
  const count = shards * (replicas + 1);
  const site = machines(count + more, flags(shards, replicas, directives));
  site.start(...range(count));
  awaitReady(site, ...range(count));
  return site;
}

export function wipe(site: Site, ...nodes: number[]) {
  site.kill(...nodes);
  for (const node of nodes) site.servers.nodes[node].disk.files.clear();
}

export function field(site: Site, node: number, name: string) {
  const fields = site.servers.nodes[node].server.cluster?.automation?.fields() ?? [];
  return fields.find(([one]) => one === name)?.[1];
}

export function running(site: Site) {
  return range(site.servers.nodes.length).filter((node) => site.servers.nodes[node].isAnswering);
}

export function until(site: Site, holds: () => boolean, limitMs = 60_000) {
  for (let ms = 0; ms < limitMs && !holds(); ms += 100) site.servers.advance(100);
  const waits = running(site).map((node) => `${node}: ${field(site, node, 'join_waits_for')}`);
  expect(holds(), waits.join('\n')).toBe(true);
}

export function awaitReady(site: Site, ...nodes: number[]) {
  until(site, () => nodes.every((node) => field(site, node, 'join_ready') === 1));
}

export function tableOf(site: Site, node: number) {
  return site.servers.nodes[node].server.cluster!.topology;
}

export function primaries(site: Site) {
  return running(site).filter((node) => tableOf(site, node).isVoter(tableOf(site, node).self));
}

/** The number of nodes of each shard, and its slots in hundreds: `2x55`. */
export function shape(site: Site) {
  return site
    .shards(primaries(site)[0])
    .map((text) => `${text.split('+').length}x${Math.round(Number(text.split(':')[1]) / 100)}`);
}
