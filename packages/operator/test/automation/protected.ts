// A cluster in memory with a preset, `--join` and a secret.

import type { Site } from '../admin/site.ts';
import { awaitReady, flags, machines, range, wipe } from './joined.ts';

const SECRET = new TextEncoder().encode('0123456789abcdef0123456789abcdef');
const STORE = { 'slotmesh-preset': 'store', 'slotmesh-secret-file': 'secret' };

/** The machines get their secret, which a wipe deletes too. */
export function launch(site: Site, ...nodes: number[]) {
  for (const node of nodes) site.servers.nodes[node].disk.files.set('/secret', SECRET);
  site.start(...nodes);
}

export function protectedStore(shards = 1, directives = {}, spares = 0) {
  const site = machines(3 * shards + spares, flags(shards, 2, { ...STORE, ...directives }));
  launch(site, ...range(3 * shards));
  awaitReady(site, ...range(3 * shards));
  site.servers.advance(3000);
  return site;
}

export function restart(site: Site, node: number, directives = {}) {
  site.kill(node);
  site.servers.advance(3000);
  site.servers.nodes[node].configure(directives);
  launch(site, node);
  awaitReady(site, node);
  site.servers.advance(2000);
}

export function replace(site: Site, node: number, directives = {}) {
  wipe(site, node);
  restart(site, node, directives);
}
