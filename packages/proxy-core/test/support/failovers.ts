// The ways in which the first shard of a `DurableScene` changes its leader.

import { expect } from 'vitest';
import type { DurableScene } from './durable-messages.ts';

/** Each replaces the leader, and brings it back as a replica. */
export const FAULTS: Record<string, (scene: DurableScene, leader: number) => void> = {
  'a kill': (scene, leader) => {
    scene.cluster.nodes[leader].kill();
    scene.leader(2);
    scene.cluster.advance(300);
    scene.cluster.nodes[leader].start();
  },
  'a freeze': (scene, leader) => {
    scene.cluster.nodes[leader].pause();
    scene.leader(2);
    scene.cluster.advance(1500);
    scene.cluster.nodes[leader].resume();
    scene.until(() => scene.status(leader, 'role') === 'member');
  },
  'a shutdown': (scene, leader) => {
    scene.direct(leader).send('SHUTDOWN', 'FAILOVER');
    scene.until(() => !scene.cluster.nodes[leader].isRunning);
    scene.leader(2);
    scene.cluster.nodes[leader].start();
  },
  'a manual failover': (scene, leader) => {
    const successor = scene.shard.find((node) => node !== leader) as number;
    expect(scene.cluster.call(successor, 'CLUSTER', 'FAILOVER')).toBe('OK');
    scene.until(() => scene.status(successor, 'role') === 'leader');
  },
};

export function failOver(scene: DurableScene, fault: string, count = 1): void {
  for (let i = 0; i < count; i++) {
    scene.cluster.advance(501 + i);
    FAULTS[fault](scene, scene.leader());
    scene.leader();
  }
  scene.cluster.advance(500);
}

/** Replaces the leader and runs `meanwhile` at the successor, before the proxy notices. */
export function behindProxy(scene: DurableScene, meanwhile: (successor: number) => void): void {
  const leader = scene.leader();
  const resume = scene.pauseProxy();
  scene.cluster.nodes[leader].kill();
  meanwhile(scene.leader(2));
  resume();
}
