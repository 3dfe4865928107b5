// A proxy in front of a single shard with durable writes and append-only files, on virtual time. Node 0 leads at first.

import { expect } from 'vitest';
import { shown } from './operator.ts';
import { VirtualProxy } from './virtual-proxy.ts';

export const FILES = { appendonly: 'yes', appendfsync: 'always' };

export function durableShard(settings = {}, directives = {}) {
  const options = { primaries: 1, replicas: 2, directives: { ...FILES, ...directives } };
  const scene = new VirtualProxy(settings, options, (cluster) => {
    expect(cluster.call(0, 'CLUSTER', 'SINGLE-SHARD', 'ON')).toBe('OK');
    expect(cluster.call(0, 'CLUSTER', 'DURABLE', 'ON')).toBe('OK');
    cluster.advance(5000);
  });
  scene.cluster.advance(100);
  return scene;
}

const machineOf = (node) => node.server.cluster?.durable?.machine;

export function leaderOf({ cluster }) {
  return cluster.nodes.findIndex((node) => node.isAnswering && machineOf(node)?.isLeading);
}

/** Starts and wakes all nodes, and waits until they are members. */
export function heal(scene) {
  const { cluster } = scene;
  cluster.mendCuts();
  for (const node of cluster.nodes) {
    if (!node.isRunning) node.start();
    else if (!node.isAnswering) node.resume();
  }
  const isWhole = () => cluster.nodes.every((node) => machineOf(node)?.isMember);
  cluster.advance(3000);
  cluster.time.advanceUntil(() => isWhole() && leaderOf(scene) >= 0, 30_000);
  expect(isWhole()).toBe(true);
}

/** From now on commands run at the leader and reach the replicas, but get no reply: one member is frozen. Returns that member. */
export function holdReplies(scene) {
  const member = scene.cluster.nodes[(leaderOf(scene) + 1) % 3];
  member.pause();
  return member;
}

export function sendLines(scene, client, lines) {
  for (const line of lines) client.send(...line.split(' '));
  scene.cluster.advance(50);
}

export function repliesTo(client, lines) {
  return lines.map(() => shown(client.next()));
}

export function infoNumber({ cluster }, node, field) {
  const info = new TextDecoder().decode(cluster.call(node, 'INFO', 'stats', 'slotmesh'));
  return Number(new RegExp(`^${field}:(\\d+)`, 'm').exec(info)?.[1]);
}
