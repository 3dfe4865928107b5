// The source of an atomic migration restarts during the last step, when the target may have taken the slots.

import { describe, expect, it } from 'vitest';
import { keyOf, Moving, OTHER, SOURCE, TARGET } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const KEY = keyOf(0, 0);

function nodesConf({ cluster }: Moving): string {
  const [, bytes] = [...cluster.nodes[SOURCE].disk.files].find(([path]) =>
    /nodes\.conf$/.test(path),
  )!;
  return new TextDecoder().decode(bytes);
}

/** Both nodes are killed. Only the disk of the target knows whether it has the slot. */
function crash(isTaken: boolean): Moving {
  const moving = new Moving(0, 5, { appendonly: 'yes', appendfsync: 'always' });
  const { cluster } = moving;
  const [source, target] = cluster.nodes;
  moving.call(SOURCE, 'SET', KEY, 'old');
  for (const node of [SOURCE, OTHER]) moving.call(node, 'DEBUG', 'DROP-CLUSTER-PACKET-FILTER', '1');
  moving.migrate(0);
  const isGranted = () => source.server.exports.list()[0].state === 'failover-granted';
  expect(cluster.time.advanceUntil(isGranted, 5000)).toBe(true);
  expect(nodesConf(moving)).toContain(
    `slotmesh-handovers ${target.server.cluster?.topology.idOf(0)},0 `,
  );
  if (isTaken) {
    source.pause();
    cluster.setCut(TARGET, OTHER, true);
    cluster.advance(50);
    expect(moving.call(TARGET, 'SET', KEY, 'new')).toBe('OK');
  }
  target.kill();
  source.kill();
  cluster.mendCuts();
  moving.call(OTHER, 'DEBUG', 'DROP-CLUSTER-PACKET-FILTER', '-1');
  return moving;
}

/** Starts the source, and sends it a write that has to wait. */
function writeAtSource({ cluster }: Moving): Talk {
  cluster.nodes[SOURCE].start();
  cluster.advance(100);
  const client = new Talk(cluster, SOURCE);
  client.say('CONFIG SET cluster-node-timeout 10000');
  cluster.advance(3000);
  expect(client.say(`APPEND ${KEY} !`).concat(client.hear(500))).toEqual(['OK']);
  return client;
}

describe('a source that restarts first holds the slots back', () => {
  it('and redirects when the target has them', () => {
    const moving = crash(true);
    const client = writeAtSource(moving);
    moving.cluster.nodes[TARGET].start();
    expect(client.hear(5000)).toEqual([expect.stringMatching(/^-MOVED 0 /)]);
    moving.cluster.agree();
    expect(moving.call(TARGET, 'GET', KEY)).toBe('new');
    expect(moving.latest(SOURCE).state).toBe('success');
    expect(nodesConf(moving)).not.toContain('handovers');
  });

  it('and serves them when the target does not have them', () => {
    const moving = crash(false);
    const client = writeAtSource(moving);
    moving.cluster.nodes[TARGET].start();
    expect(client.hear(5000)).toEqual([4]);
    expect(moving.latest(SOURCE).message).toMatch(/has restarted/);
    expect(nodesConf(moving)).not.toContain('handovers');
    moving.cluster.agree();
    moving.migrate(0);
    expect(moving.until('success', 'failed').state).toBe('success');
    expect(moving.call(TARGET, 'GET', KEY)).toBe('old!');
  });
});

it('a source keeps the slots of a target that has failed, and the late claim loses', () => {
  const moving = crash(true);
  const { cluster } = moving;
  cluster.nodes[SOURCE].start();
  cluster.advance(10_000);
  expect(moving.latest(SOURCE).message).toMatch(/has failed/);
  cluster.nodes[TARGET].start();
  cluster.advance(10_000);
  cluster.agree();
  expect(moving.call(SOURCE, 'GET', KEY)).toBe('old');
  expect(moving.call(TARGET, 'GET', KEY)).toMatch(/^-MOVED 0 /);
});
