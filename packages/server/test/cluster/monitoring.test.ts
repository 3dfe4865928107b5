// Metrics, readiness and CLUSTER EVENTS, while the things happen that they are there for.

import { MemoryCluster } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { describeWithPromtool, promtoolFindings } from '../../../../scripts/testing/promtool.ts';
import { addServer, MetricsPage, parseInfo } from '../../../metrics/src/index.ts';
import { BOARD_METRICS } from '../../../metrics/test/board.ts';
import { EventFeed } from '../../src/cluster/event-feed.ts';
import { keyOf, Moving, plain, SOURCE, TARGET } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const NODE_TIMEOUT_MS = 2000;
/** Node 3 is the replica of node 0. */
const start = (directives = {}) =>
  new MemoryCluster({
    replicas: 1,
    directives: { 'cluster-node-timeout': `${NODE_TIMEOUT_MS}`, ...directives },
  });

function samplesOf(text: string): Record<string, number> {
  const lines = [...text.matchAll(/^(\w.*) (\S+)$/gm)];
  return Object.fromEntries(lines.map(([, series, value]) => [series, Number(value)]));
}

const metrics = (cluster: MemoryCluster, node: number) =>
  samplesOf(cluster.nodes[node].server.metrics());
const reason = (cluster: MemoryCluster, node: number) => cluster.nodes[node].server.notReadyReason;
const idOf = (cluster: MemoryCluster, node: number) => plain(cluster.call(node, 'CLUSTER', 'MYID'));

function recordOf(pairs: unknown): Record<string, unknown> {
  const all = pairs as unknown[];
  return Object.fromEntries(all.flatMap((name, i) => (i % 2 === 0 ? [[name, all[i + 1]]] : [])));
}

function feed(cluster: MemoryCluster, node: number, ...args: string[]) {
  const head = recordOf(plain(cluster.call(node, 'CLUSTER', 'EVENTS', ...args)));
  const events = (head.events as unknown[]).map(recordOf);
  return { head, events, kinds: events.map(({ kind }) => kind) };
}

describe('the metrics of a node', () => {
  it('are those that a client makes of its INFO', () => {
    const cluster = start({ appendonly: 'yes' });
    cluster.call(0, 'SET', keyOf(0, 0), '1', 'EX', '100');
    cluster.call(0, 'LPUSH', keyOf(0, 0), '1');
    cluster.advance(1000);
    for (const node of [0, 3]) {
      const ask = (...args: string[]) => String(plain(cluster.call(node, ...args)));
      const read = () => parseInfo(ask('CLUSTER', 'INFO') + ask('INFO', 'all', 'slotmesh'));
      read();
      const page = new MetricsPage();
      addServer(page, read());
      const [theirs, ours] = [samplesOf(page.text()), metrics(cluster, node)];
      expect(Object.keys(ours).sort()).toEqual(Object.keys(theirs).sort());
      for (const name of ['redis_db_keys{db="db0"}', 'redis_cluster_state', 'slotmesh_ready']) {
        expect([ours[name], theirs[name]]).toEqual([1, 1]);
      }
      expect(ask('INFO', 'everything')).not.toContain('# Slotmesh');
    }
  });

  it('follow an atomic migration, and an open slot', () => {
    const moving = Moving.slowly();
    const { cluster } = moving;
    const owned = metrics(cluster, SOURCE).slotmesh_slots_owned;
    expect(metrics(cluster, SOURCE)).toMatchObject({
      slotmesh_slots_migrating: 10,
      'slotmesh_migrations{direction="export"}': 1,
      'slotmesh_migration_keys_left{direction="export"}': moving.latest(SOURCE).keys_left,
      slotmesh_ready: 1,
    });
    expect(metrics(cluster, TARGET)).toMatchObject({
      slotmesh_slots_importing: 10,
      'slotmesh_migrations{direction="import"}': 1,
    });
    moving.until('success');
    cluster.advance(1000);
    moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '20', 'MIGRATING', moving.id(TARGET));
    expect(metrics(cluster, SOURCE)).toMatchObject({
      slotmesh_slots_owned: owned - 10,
      slotmesh_slots_migrating: 1,
      'slotmesh_migrations{direction="export"}': 0,
    });
  });

  it('can be read while a script is paused, and leave its time as it is', () => {
    const cluster: MemoryCluster = new MemoryCluster({
      directives: { 'busy-reply-threshold': '10' },
      log: (node, line) => line.includes('work') && cluster.nodes[node].leap(1),
    });
    const { server } = cluster.nodes[0];
    const client = new Talk(cluster, 0);
    const loop = "for i = 1, 200 do redis.call('PING') redis.log(redis.LOG_WARNING, 'work') end";
    const script = `redis.call('SET', KEYS[1], 'kept', 'PX', 50) ${loop} return redis.call('GET', KEYS[1])`;
    client.send(['EVAL', script, '1', keyOf(0, 0)]);
    while (!server.processor.isBusy && cluster.time.events < 1e5) cluster.time.step();
    cluster.nodes[0].leap(100);
    expect(server.notReadyReason).toBe('a slow script is running');
    expect(metrics(cluster, 0)['redis_db_keys{db="db0"}']).toBe(1);
    expect(client.hear(1000)).toEqual(['kept']);
    expect(server.notReadyReason).toBeNull();
  });

  describeWithPromtool('on a primary and a replica', () => {
    it('pass promtool, and have what the usual boards read', () => {
      const cluster = start({ appendonly: 'yes' });
      cluster.call(0, 'EVAL', String.raw`return {err = 'A"\\\255 b'}`, '0');
      for (const node of [0, 3]) {
        cluster.call(node, 'PING');
        const text = cluster.nodes[node].server.metrics();
        expect(promtoolFindings(text)).toBe('');
        expect(BOARD_METRICS.filter((name) => !text.includes(`# TYPE ${name} `))).toEqual([]);
      }
    });
  });
});

describe('a failover', () => {
  it('is recorded from the first report to the promotion', () => {
    const cluster = start();
    const [primary, replica] = [idOf(cluster, 0), idOf(cluster, 3)];
    const since = [1, 3].map((node) => `${feed(cluster, node).head['last-seq']}`);
    cluster.nodes[0].kill();
    cluster.advance(100);
    expect(reason(cluster, 3)).toBe('this replica is not in sync with its primary');
    cluster.time.advanceUntil(() => reason(cluster, 1) !== null, 10 * NODE_TIMEOUT_MS);
    expect(reason(cluster, 1)).toBe('the cluster is down');
    cluster.agree();
    expect([reason(cluster, 1), reason(cluster, 3)]).toEqual([null, null]);

    const [voter, winner] = [
      feed(cluster, 1, 'SINCE', since[0]),
      feed(cluster, 3, 'since', since[1]),
    ];
    const story = ['nodeFailed', 'electionStarted', 'electionWon', 'configEpochTaken'];
    expect(winner.kinds.filter((kind) => story.includes(String(kind)))).toEqual(story);
    const { epoch } = winner.events[winner.kinds.indexOf('electionStarted')];
    expect(voter.events).toEqual(
      expect.arrayContaining(
        [
          { kind: 'failureReported', node: primary, reporter: idOf(cluster, 2) },
          { kind: 'stateChanged', reason: 'fail' },
          { kind: 'voteGranted', node: replica, epoch },
        ].map((one) => expect.objectContaining(one)),
      ),
    );
    expect(winner.kinds).not.toContain('leaseLost');
    expect(voter.events[0].seq).toBe(Number(since[0]) + 1);
    expect(voter.events.at(-1)?.['time-ms']).toBeLessThanOrEqual(Number(voter.head['time-ms']));
    expect(metrics(cluster, 3)['slotmesh_cluster_events_total{kind="electionWon"}']).toBe(1);
  });

  it('is preceded by the loss of the lease, which comes back with the network', () => {
    const cluster = start({ 'cluster-replica-no-failover': 'yes' });
    cluster.advance(NODE_TIMEOUT_MS);
    const isolate = (isCut: boolean) => {
      for (const other of [1, 2]) cluster.setCut(0, other, isCut);
    };
    isolate(true);
    cluster.time.advanceUntil(() => reason(cluster, 0) !== null, 2 * NODE_TIMEOUT_MS);
    expect(reason(cluster, 0)).toBe('this primary has no write lease');
    expect(metrics(cluster, 0)).toMatchObject({ slotmesh_write_lease_held: 0, slotmesh_ready: 0 });
    expect(metrics(cluster, 3)).not.toHaveProperty('slotmesh_write_lease_held');
    cluster.advance(NODE_TIMEOUT_MS);
    isolate(false);
    cluster.advance(10 * NODE_TIMEOUT_MS);
    const ofLease = feed(cluster, 0).kinds.filter((kind) => String(kind).startsWith('lease'));
    expect(ofLease).toEqual(['leaseLost', 'leaseRegained']);
    expect(reason(cluster, 0)).toBeNull();
  });
});

describe('CLUSTER EVENTS', () => {
  it('has the run id of INFO, which a restart changes', () => {
    const cluster = start();
    const before = feed(cluster, 3).head['run-id'];
    expect(plain(cluster.call(3, 'INFO', 'server'))).toContain(`run_id:${before}\r\n`);
    cluster.nodes[3].kill();
    cluster.nodes[3].start();
    cluster.agree();
    expect(feed(cluster, 3).head['run-id']).not.toBe(before);
    expect(feed(cluster, 3, 'SINCE', '9223372036854775807').events).toEqual([]);
  });

  it.each([['SINCE'], ['AFTER 1'], ['SINCE -1'], ['SINCE x'], ['SINCE 1 2']])(
    'refuses %s',
    (rest) => {
      const cluster = new MemoryCluster({ primaries: 1 });
      expect(plain(cluster.call(0, 'CLUSTER', 'EVENTS', ...rest.split(' ')))).toMatch(
        /^-ERR (syntax error|SINCE takes)/,
      );
    },
  );

  it('keeps the last 1024 events, counts all, and says why a vote was refused', () => {
    const events = new EventFeed('run', { wallMs: () => 7 });
    for (let epoch = 1; epoch <= 3000; epoch++) {
      events.add({ kind: 'voteRefused', id: 'a', reason: 'alreadyVoted', epoch });
    }
    expect(events.since(0).map(({ epoch }) => epoch)).toEqual(
      Array.from({ length: 1024 }, (_, i) => 3000 - 1023 + i),
    );
    expect(events.counts.get('voteRefused')).toBe(3000);
    expect(events.since(2999)).toEqual([
      {
        ...{ seq: 3000, timeMs: 7, kind: 'voteRefused', node: 'a', reporter: '', epoch: 3000 },
        reason: 'alreadyVoted',
        message: 'Failover auth denied to a: already voted for epoch 3000',
      },
    ]);
  });
});
