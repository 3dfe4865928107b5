import { describe, expect, it } from 'vitest';
import { Cluster } from '../../page/model/cluster.ts';
import { timelineOf } from '../../page/model/failovers.ts';
import { formatBytes, formatDuration, formatSlots } from '../../page/model/format.ts';
import { idOf, MockCluster } from '../browser/support/mock-cluster.ts';

/** One line per entry of the time line. */
function timeline({ view }: MockCluster): string[] {
  return timelineOf(view.events, new Cluster(view, null), view.atMs).map((entry) =>
    'events' in entry
      ? `${entry.state}: ${entry.events.map(({ kind }) => kind).join(' ')}`
      : entry.kind,
  );
}

describe('the time line', () => {
  it('keeps a running failover on top, and sorts it in when it is done', () => {
    const mock = new MockCluster(3);
    mock.beginFailover();
    mock.emit('cluster-down', 2);
    expect(timeline(mock)).toEqual(['running: silent pfail fail election vote', 'cluster-down']);
    mock.finishFailover();
    mock.emit('cluster-up', 2);
    expect(timeline(mock)).toEqual([
      'cluster-up',
      'done: silent pfail fail election vote vote promoted',
      'cluster-down',
    ]);
  });

  it('adds a late vote to its failover, and begins another one with the next epoch', () => {
    const mock = new MockCluster(3);
    mock.emit('promoted', 1, { epoch: 7, replaces: idOf(0) });
    mock.emit('vote', 1, { epoch: 7, replaces: idOf(0), by: idOf(2) });
    mock.emit('promoted', 1, { epoch: 9, replaces: idOf(0) });
    expect(timeline(mock)).toEqual(['done: promoted', 'done: promoted vote']);
  });

  it('makes no failover of a replica that fails, or of a primary that comes back in time', () => {
    const mock = new MockCluster(3);
    mock.changeNode(1, { failure: 'fail' });
    mock.emit('fail', 1);
    mock.emit('silent', 2);
    mock.emit('restarted', 2);
    expect(timeline(mock)).toEqual(['restarted', 'silent', 'fail']);
  });

  it('promises no promotion if no replica runs', () => {
    const mock = new MockCluster(3);
    mock.changeNode(0, { failure: 'fail' });
    mock.emit('fail', 0);
    expect(timeline(mock)).toEqual(['running: fail']);
    mock.changeNode(1, { failure: 'pfail' });
    expect(timeline(mock)).toEqual(['fail']);
  });

  it('gives up an election when the primary recovers', () => {
    const mock = new MockCluster(3);
    mock.beginFailover();
    mock.emit('recovered', 0);
    expect(timeline(mock)).toEqual(['recovered', 'abandoned: silent pfail fail election vote']);
  });
});

it('keeps the colour of a shard over a failover and a change of order', () => {
  const mock = new MockCluster(3);
  const before = new Cluster(mock.view, null);
  mock.finishFailover();
  const after = new Cluster({ ...mock.view, shards: mock.view.shards.toReversed() }, before);
  const colours = (cluster: Cluster) => [0, 2, 4].map((n) => cluster.styleOf(idOf(n))['--shard']);
  expect(colours(after)).toEqual(colours(before));
  expect(new Set(colours(after)).size).toBe(3);
});

it('formats figures at the borders of their units', () => {
  expect([0, 999, 1000, 1536, 2 ** 30].map(formatBytes).join()).toBe(
    '0 B,999 B,0.977 KiB,1.5 KiB,1 GiB',
  );
  expect([0.04, 9.96, 999.6, 100_000].map(formatDuration).join()).toBe('0.0 ms,10 ms,1.0 s,2 min');
  expect(
    formatSlots(
      [
        [0, 9],
        [12, 12],
        [20, 29],
      ],
      2,
    ),
  ).toBe('0–9, 12 and 1 more range');
});
