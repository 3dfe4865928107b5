// A cluster with `--preset store` in memory, whose loads can take minutes.

import { MemoryFiles } from '@slotmesh/memory-host';
import { expect, onTestFinished, vi } from 'vitest';
import type { Site } from '../admin/site.ts';
import { awaitReady, joined, primaries, running, tableOf, until } from './joined.ts';

export function store(shards = 1, more = {}) {
  const directives = { 'slotmesh-preset': 'store', 'cluster-node-timeout': '3000', ...more };
  const site = joined(shards, 2, directives);
  until(site, () => site.ask('SET', 'b', '0') === 'OK');
  site.servers.advance(2000);
  const primary = ownerOfB(site);
  const id = site.id(primary);
  const replicas = running(site).filter(
    (node) => serverOf(site, node).replication.machine.primaryAddress?.nodeId === id,
  );
  return { site, primary, replicas, shard: [primary, ...replicas] };
}

export const serverOf = (site: Site, node: number) => site.servers.nodes[node].server;

export function ownerOfB(site: Site) {
  return primaries(site).find(
    (node) => tableOf(site, node).ownerOf(3300) === tableOf(site, node).self,
  ) as number;
}

/** From now on a node takes about this long for its incremental file, in steps of half a second. `Infinity`: the read hangs. */
export function slowLoads({ servers }: Site, loadMs: Record<number, number>) {
  const { open } = MemoryFiles.prototype;
  const spy = vi.spyOn(MemoryFiles.prototype, 'open').mockImplementation(function (
    this: MemoryFiles,
    path,
  ) {
    const [reader, bytes] = [open.call(this, path), this.read(path)];
    const node = servers.nodes.findIndex(({ disk }) => disk.files.get(path) === bytes);
    if (!reader || !bytes || !path.endsWith('incr.aof') || !loadMs[node]) return reader;
    if (servers.nodes[node].server.state !== 'starting') return reader;
    const steps = loadMs[node] / 1000;
    const end = (step: number) => Math.ceil((bytes.length * step) / steps);
    const next = reader.next.bind(reader);
    let step = 0;
    reader.next = (take) => {
      if (steps === Infinity) return;
      const piece = step < steps ? bytes.slice(end(step), end(++step)) : null;
      servers.time.after(500, () => next(() => take(piece, null)));
    };
    return reader;
  });
  onTestFinished(() => spy.mockRestore());
}

export function awaitLoaded(site: Site, nodes: number[]) {
  until(site, () => nodes.every((node) => serverOf(site, node).state === 'running'), 120_000);
}

export function awaitWhole(site: Site, shard: number[]) {
  awaitReady(site, ...shard);
  until(site, () =>
    shard.every(
      (node) => serverOf(site, node).cluster?.durable?.machine.record?.members.length === 3,
    ),
  );
  until(site, () => site.ask('SET', '{b}whole', '1') === 'OK');
  const digests = shard.map((node) => site.call(node, 'DEBUG', 'DIGEST'));
  expect(digests).toEqual(shard.map(() => expect.stringMatching(/^[0-9a-f]{40}$/)));
  expect(new Set(digests).size).toBe(1);
}

export function fullSyncs(site: Site, nodes: number[]) {
  const counts = nodes.map(
    (node) => /sync_full:(\d+)/.exec(String(site.call(node, 'INFO', 'stats')))?.[1],
  );
  return counts.reduce((sum, count) => sum + Number(count), 0);
}

/** Sends commands on one connection, and waits for no reply. */
export function send(site: Site, node: number, ...commands: string[]) {
  const client = site.servers.connect(node);
  for (const command of commands) {
    client.send(command.split(' '), () => undefined);
    site.servers.advance(1);
  }
}
