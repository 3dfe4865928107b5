// Commands of the tool, with nodes named by their numbers.

import type { Site } from './site.ts';

export const recover = (site: Site) => site.operate({ name: 'recover' });
export const remove = (site: Site, node: number) =>
  site.operate({ name: 'remove-node', node: site.name(node) });
export const addReplica = (site: Site, node: number, of: number | 'any') =>
  site.operate({
    name: 'add-node',
    address: site.address(node),
    replicaOf: of === 'any' ? of : site.name(of),
  });

/** A cluster of the first `count` nodes. */
export function created(site: Site, count: number, replicas: number, durable = false): Site {
  const seeds = Array.from({ length: count }, (_, node) => site.address(node));
  site.operate({ name: 'create', replicas, durable }, { seeds });
  return site;
}
