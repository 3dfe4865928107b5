// A node that is loading shows only a part of its data, so no plan may rest on its report.

import type { ClusterTask } from '@slotmesh/slot-migration';
import type { Run } from '@slotmesh/slot-migration/internal';
import { AdminError } from './errors.ts';
import { listOf } from './node-names.ts';
import { Patience } from './patience.ts';
import { outageOf, shardsOf } from './shards.ts';
import { isLoading, type SurveyedNode, survey } from './survey.ts';

const POLL_MS = 500;
/** After a load, a shard gets this long to find its primary by itself. */
const ELECTION_MS = 10_000;

/** A survey in which no primary is loading, and no node of a shard that is down. @throws AdminError `TIMED_OUT` */
export function* surveyLoaded(run: Run): ClusterTask<SurveyedNode[]> {
  const { cluster } = run;
  let nodes = yield* survey(cluster);
  if (awaitedIn(nodes).length === 0) return nodes;
  run.note(`Waiting for ${listOf(awaitedIn(nodes))} to load the data.`);
  run.start();
  const patience = new Patience(run);
  for (let loadingAtMs = cluster.nowMs; ; ) {
    const sinceMs = cluster.nowMs;
    yield* cluster.wait(POLL_MS);
    nodes = yield* survey(cluster);
    const awaited = awaitedIn(nodes);
    if (awaited.length === 0) {
      const isUp = shardsOf(nodes).every((shard) => outageOf(shard, nodes) === null);
      if (isUp || cluster.nowMs - loadingAtMs >= ELECTION_MS) return nodes;
      continue;
    }
    loadingAtMs = cluster.nowMs;
    yield* patience.spend(cluster.nowMs - sinceMs);
    if (patience.isOver || run.isStopped()) {
      const state = patience.isOver ? 'makes no progress: see its log' : 'has not ended in time';
      throw new AdminError('TIMED_OUT', `the load at ${listOf(awaited)} ${state}`);
    }
  }
}

function awaitedIn(nodes: readonly SurveyedNode[]): SurveyedNode[] {
  return shardsOf(nodes)
    .flatMap((shard) => (outageOf(shard, nodes) === null ? [shard.primary] : shard.nodes))
    .filter(isLoading);
}
