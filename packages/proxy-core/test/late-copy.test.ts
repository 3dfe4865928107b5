// A shard has restarted without its former primary, whose copy is ahead by a write that nobody has acknowledged.

import { describe, expect, it } from 'vitest';
import { DurableScene, heard } from './support/durable-messages.ts';
import { shown } from './support/operator.ts';

const RECEIPTS = 'SLOTMESH.RECEIPTS';

function restartWithoutPrimary() {
  const scene = new DurableScene();
  const { cluster } = scene;
  const link = scene.direct(0);
  const ticket = shown(link.call(RECEIPTS, 'OPEN', '600'));
  // The note of the link reaches the files with a write.
  expect(link.call('SET', 'n', '0')).toBe('OK');
  link.send(RECEIPTS, 'ACK', '1');
  for (const node of [1, 2]) cluster.setCut(0, node, true);
  link.send('INCR', 'n');
  cluster.advance(50);
  for (const node of cluster.nodes) node.kill();
  cluster.mendCuts();
  for (const node of [1, 2]) cluster.nodes[node].start();
  const leader = scene.leader(2);
  cluster.advance(3000);
  const bringBack = () => {
    cluster.nodes[0].start();
    cluster.advance(10_000);
    return { leader: scene.leader(3), value: shown(scene.connect().call('GET', 'n')) };
  };
  return { scene, ticket, leader, bringBack };
}

describe('a copy that is ahead and comes late', () => {
  it('takes over from a leader that has only served reads', () => {
    const { scene, bringBack } = restartWithoutPrimary();
    expect(shown(scene.connect().call('GET', 'n'))).toBe('0');
    expect(bringBack()).toEqual({ leader: 0, value: '1' });
  });

  it('does not take over after a message, which it lacks', () => {
    const { scene, leader, bringBack } = restartWithoutPrimary();
    const subscriber = scene.subscriber('SUBSCRIBE news');
    const publisher = scene.connect();
    expect(publisher.call('PUBLISH', 'news', 'before')).toBe(1);
    expect(bringBack()).toEqual({ leader, value: '0' });
    expect(publisher.call('PUBLISH', 'news', 'after')).toBe(1);
    scene.cluster.advance(100);
    expect(heard(subscriber).map(shown)).toEqual(['before', 'after']);
  });

  it('does not bring back a write that a proxy was told to repeat', () => {
    const { scene, ticket, leader, bringBack } = restartWithoutPrimary();
    const receipts = scene.direct(leader).call(RECEIPTS, 'CLOSE', ticket);
    // Nothing is in doubt, and the second command has no receipt.
    expect(receipts).toEqual([0, 1, '+OK\r\n']);
    expect(bringBack()).toEqual({ leader, value: '0' });
  });
});
