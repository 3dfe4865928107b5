import { describe, expect, it } from 'vitest';
import { bulk, idOf, ScriptedCluster } from './scripted-cluster.ts';

describe('a large cluster', () => {
  it('of a hundred nodes shows a failover within half a second', () => {
    const cluster = new ScriptedCluster(100);
    cluster.time.advance(3010);
    expect(cluster.view.health.status).toBe('ok');
    expect(cluster.view.loads.at(-1)?.nodes).toHaveLength(100);
    expect(cluster.view.heat.at(-1)?.keys).toEqual(Array(256).fill(64));
    cluster.failOver(7);
    cluster.time.advance(500);
    expect(cluster.view.shards[7]).toMatchObject({ primary: idOf(57), replicas: [idOf(7)] });
    expect(cluster.view.events.map(({ kind }) => kind)).toEqual(['promoted', 'following']);
  });

  it('is refused above the limit', () => {
    const cluster = new ScriptedCluster(302);
    cluster.time.advance(500);
    expect(cluster.view.health.problem).toContain(
      'it lists 302 nodes, and at most 300 can be watched',
    );
  });
});

describe('a node with a strange reply', () => {
  it.each([
    ['CLUSTER NODES', bulk('nonsense'), 'not a line of CLUSTER NODES'],
    ['CLUSTER INFO', '-LOADING the data\r\n', 'LOADING'],
    ['INFO default', '-NOPERM not for you\r\n', 'NOPERM'],
    ['INFO default', 'HTTP/1.1 400\r\n', 'not a reply of a Redis server'],
  ])('to %s is the only one that fails, and recovers', (command, reply, reason) => {
    const cluster = new ScriptedCluster(4);
    const reasons = () => cluster.view.nodes.flatMap(({ silence }) => silence?.reason ?? []);
    cluster.overrides.set(`3 ${command}`, reply);
    cluster.time.advance(1500);
    expect(cluster.view.nodes).toHaveLength(4);
    expect(reasons()).toEqual([expect.stringContaining(reason)]);
    cluster.overrides.clear();
    cluster.time.advance(1500);
    expect(reasons()).toEqual([]);
  });

  it.each(['SLOWLOG GET', 'CLUSTER SLOT-STATS', 'CLUSTER MIGRATION', 'FUNCTION LIST'])(
    'to %s stays in the view',
    (command) => {
      const cluster = new ScriptedCluster(2);
      cluster.overrides.set(`0 ${command}`, '*3\r\n:1\r\n*2\r\n:-5\r\n$-1\r\n*0\r\n');
      cluster.time.advance(1500);
      expect(cluster.view.loads.at(-1)?.nodes).toHaveLength(2);
      expect(JSON.parse(JSON.stringify(cluster.view))).toEqual(cluster.view);
    },
  );
});
