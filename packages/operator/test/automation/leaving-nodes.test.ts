// Nodes that have to leave must not hold up the steward. The rules get a real survey, and the test changes its roles and its record.

import { expect, it } from 'vitest';
import { type ClusterRecord, parseRecord } from '../../src/admin/cluster-record.ts';
import { admitNewcomers } from '../../src/automation/healing.ts';
import { buildShards } from '../../src/automation/reshaping.ts';
import { type Rule, Situation } from '../../src/automation/situation.ts';
import { awaitReady, field, joined, range } from './joined.ts';

/** One shard of the nodes 0 and 1, and spare nodes. */
function surveyed(spareCount: number) {
  const site = joined(1, 1, { 'slotmesh-join': '10.0.0.1' }, spareCount);
  site.start(...range(spareCount, 2));
  awaitReady(site, ...range(spareCount, 2));
  const survey = site.run(site.admin().nodes());
  const nodes = range(2 + spareCount).map((i) => survey.find(({ id }) => id === site.id(i))!);
  const record = parseRecord(String(field(site, 0, 'cluster_record')))!;
  const stepsOf = (rule: Rule, change: Partial<ClusterRecord>) =>
    rule(new Situation({ ...record, ...change }, nodes)).map(({ text }) => text);
  return { nodes, stepsOf };
}

it('admits a newcomer that has to leave while a leaving replica still holds the copy', () => {
  const { nodes, stepsOf } = surveyed(1);
  const [replica] = nodes.filter(({ primary }) => primary !== null);
  const report = nodes[2].report!;
  const info = new Map(report.info).set('join_state', 'joining');
  nodes[2] = { ...nodes[2], report: { ...report, info } };
  const leaving = [replica.id, nodes[2].id];
  expect(stepsOf(admitNewcomers, { leaving })).toEqual(['Declare 10.0.0.3:6379 ready']);
  expect(stepsOf(admitNewcomers, { leaving, replicas: 2 })).toEqual([]);
  expect(stepsOf(admitNewcomers, { leaving: [replica.id] })).toEqual([]);
});

it('releases the leaving replicas of two empty primaries that have to form a shard', () => {
  const { nodes, stepsOf } = surveyed(4);
  for (const i of [4, 5]) nodes[i] = { ...nodes[i], primary: nodes[i - 2].id };
  expect(stepsOf(buildShards, { shards: 2, leaving: [nodes[4].id, nodes[5].id] })).toEqual([
    'Make 10.0.0.5:6379 a spare node',
    'Make 10.0.0.6:6379 a spare node',
  ]);
});
