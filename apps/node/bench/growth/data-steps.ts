// The steps that each shape of data passes through.

import { crc32 } from 'node:zlib';
import type { Client } from './client.ts';
import type { DataShape } from './data-shapes.ts';
import { NodeSteps } from './node-steps.ts';
import type { Scene, SceneNode } from './scene.ts';
import { type Extent, expand, SLOT } from './template.ts';

/** The data arrive in commands of this many elements, or of about this many bytes. */
const FILL_ELEMENTS = 1000;
const FILL_BYTES = 1_000_000;

export async function playData(scene: Scene, shape: DataShape, items: number): Promise<void> {
  const extent = shape.extent(items);
  const elementsMax = Math.min(FILL_ELEMENTS, Math.ceil(FILL_BYTES / extent.valueBytes));
  const send = (client: Client, template: string) =>
    client.send(expand(template, extent, elementsMax));
  const fill = async (client: Client): Promise<void> => {
    for (const template of shape.fill) await send(client, template);
  };
  const read = (client: Client) => client.send(expand(shape.walks[0], extent));
  const census = async (client: Client): Promise<string> => {
    const counts = [await client.call('DBSIZE')];
    for (const template of shape.counts) {
      counts.push(`${crc32(await client.send(expand(template, { ...extent, keys: 1 })))}`);
    }
    return counts.join(' ');
  };

  const node = await scene.startPrimary();
  await scene.step('fill', () => fill(node.client));
  const steps = await NodeSteps.of(scene, node, census);
  for (const template of shape.walks) await walk(scene, node.client, template, extent);
  await scene.step('read over TLS', async () => read(await scene.connect(node.tlsPort, true)));
  await steps.saveAndStart();
  await steps.rewriteAndReplay();
  await steps.synchronize();
  await migrate(scene, node, steps);

  const backup = scene.path('backup');
  await scene.step('backup', () => scene.runTool('backup', node, backup), true);
  await scene.step('eviction', () => evict(scene, node.client), true);
  await scene.step('restore', () => scene.runTool('restore', node, backup, '--yes'));
  await steps.verify(node, 'the restore');

  const proxy = await scene.connect(await scene.startProxy(node));
  await scene.step('read through the proxy', () => read(proxy));
  await scene.step('deletion', () => flush(scene, node.client), true);
  await scene.step('fill through the proxy', () => fill(proxy));
  await steps.verify(node, 'the fill through the proxy');
  const { expire } = shape;
  if (expire === undefined) return;
  await scene.step('expiry', async () => {
    await send(node.client, expire);
    await untilEmpty(scene, node.client);
  });
}

/** Measures one command on all keys. Its copies and results are made and deleted outside of the step. */
async function walk(scene: Scene, client: Client, template: string, extent: Extent): Promise<void> {
  if (template.includes('$copy')) await client.send(expand('COPY $key $copy', extent));
  const requests = expand(template, extent);
  await scene.step(template, () => client.send(requests));
  await client.send(expand('DEL $copy $dest', extent));
}

/** Moves the slot to a new node as a whole, and back key by key. */
async function migrate(scene: Scene, node: SceneNode, steps: NodeSteps): Promise<void> {
  const other = await scene.join(node);
  const move = async (from: SceneNode, to: SceneNode, ...flags: string[]): Promise<void> => {
    const nodes = ['--from', from.id, '--to', to.id];
    await scene.runTool('move', from, ...nodes, '--slots', SLOT, '--yes', ...flags);
    await untilEmpty(scene, from.client);
  };
  const byKeys = ['--keys-per-migrate', '1000'];
  await scene.step('atomic migration', () => move(node, other), true);
  await steps.verify(other, 'the atomic migration');
  await scene.step('migration by keys', () => move(other, node, ...byKeys));
  await steps.verify(node, 'the migration by keys');
  await other.program.stop();
  await node.client.call('CLUSTER', 'FORGET', other.id);
}

async function evict(scene: Scene, client: Client): Promise<void> {
  await client.call('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru', 'maxmemory', 1);
  await untilEmpty(scene, client);
  await client.call('CONFIG', 'SET', 'maxmemory', 0);
}

/** Ends when half of the memory is free, or what is left could be that of an empty node. */
async function flush(scene: Scene, client: Client): Promise<void> {
  const used = async (): Promise<number> => Number(await client.info('used_memory_dataset'));
  const bytesMax = Math.max((await used()) / 2, 2_000_000);
  await client.call('FLUSHALL', 'ASYNC');
  await scene.until(async () => (await used()) < bytesMax);
}

function untilEmpty(scene: Scene, client: Client): Promise<void> {
  return scene.until(async () => (await client.call('DBSIZE')) === '0');
}
