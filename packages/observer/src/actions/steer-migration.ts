// Pauses, resumes or cancels the atomic migrations from one node, whichever tool has begun them.

import type { ClusterAdmin, SurveyedNode } from '@slotmesh/operator';
import { fieldsOf, listOf, textOf } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import type { Command } from '../nodes/access.ts';
import { failureOf } from '../nodes/replies.ts';
import { listMigrationsOn } from '../watch/migrations.ts';
import { productOf } from '../watch/server-name.ts';

export type Steering = 'pause' | 'resume' | 'cancel';

const DONE: Readonly<Record<Steering, string>> = {
  pause: 'paused',
  resume: 'resumed',
  cancel: 'cancelled',
};

/** Returns a sentence for the time line. @throws Error */
export function* steerMigrations(
  admin: ClusterAdmin,
  how: Steering,
  id: string,
): ClusterTask<string> {
  const nodes = yield* admin.nodes();
  const source = nodes.find((node) => node.id === id);
  if (!source?.report) throw new Error('their source does not answer');
  const product = productOf(source.report.info);
  if (how !== 'cancel' && product !== 'slotmesh') {
    throw new Error(`${product} can only cancel an atomic migration`);
  }
  if (product === 'Redis') yield* cancelImports(admin, nodes, id);
  else yield* send(admin, source, ['CLUSTER', `${how.toUpperCase()}SLOTMIGRATIONS`]);
  return `The migrations from ${source.name} are ${DONE[how]}.`;
}

/** With Redis the target leads, and would begin again after a cancellation at the source. */
function* cancelImports(
  admin: ClusterAdmin,
  nodes: readonly SurveyedNode[],
  source: string,
): ClusterTask<void> {
  const targets = nodes.filter(({ id, primary }) => primary === null && id !== source);
  const lists = yield* admin.call(targets, listMigrationsOn('Redis'));
  for (const [i, target] of targets.entries()) {
    for (const job of listOf(lists[i]).map(fieldsOf)) {
      if (textOf(job.get('source')) !== source) continue;
      yield* send(admin, target, ['CLUSTER', 'MIGRATION', 'CANCEL', 'ID', textOf(job.get('id'))]);
    }
  }
}

function* send(admin: ClusterAdmin, node: SurveyedNode, command: Command): ClusterTask<void> {
  const failure = failureOf((yield* admin.call([node], command))[0]);
  if (failure !== null) throw new Error(`${node.name}: ${failure}`);
}
