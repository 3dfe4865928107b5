import { expect, it } from 'vitest';
import { Scene } from './scene.ts';

it('shows the members of a durable shard, and why it stalls', () => {
  const scene = new Scene().watch();
  const { cluster, ids } = scene;
  expect(scene.node(0)?.durable).toBeUndefined();
  expect(scene.scrape()).not.toContain('slotmesh_durable');
  for (const node of [0, 1, 2]) expect(scene.text(node, 'CLUSTER', 'DURABLE', 'ON')).toBe('OK');
  scene.until(({ nodes }) => nodes.every(({ durable }) => durable?.mode === 'on'));
  expect(scene.node(0)?.durable).toMatchObject({ role: 'leader', members: [ids[0], ids[3]] });
  expect(scene.scrape()).toContain('slotmesh_durable_members{instance="10.0.0.1:6379"} 2');

  scene.text(0, 'CONFIG', 'SET', 'min-replicas-to-write', '1');
  cluster.nodes[3].kill();
  scene.until(() => scene.node(0)?.durable?.isDown);
  expect(scene.node(0)?.durable?.stall).toContain('waiting for 10.0.0.4:6379');
  scene.until(({ health }) => health.findings[0]?.code === 'DURABLE_STALL');
  const page = scene.scrape();
  expect(page).toContain('slotmesh_durable_down{instance="10.0.0.1:6379"} 1');
  expect(page).toContain('mode="on",role="leader",stall="min-replicas"} 1');
});
