// The addresses that an operator gives must lead to one cluster. Nodes belong together if their tables share a node id.

import type { ClusterView } from '@slotmesh/slot-migration';
import type { ClusterAccess } from '@slotmesh/slot-migration/internal';
import { refuse } from './errors.ts';

/** Needs a recent look. Nodes that know no owner of a slot are no cluster. @throws AdminError */
export function requireOneCluster(cluster: ClusterAccess): void {
  const clusters = groupsOf([...cluster.allViews.values()]).filter((views) =>
    views.some(({ nodes }) => nodes.some(({ slots }) => slots.count > 0)),
  );
  if (clusters.length < 2) return;
  const lists = clusters.map((views) => views.map(({ self }) => cluster.nameOf(self)).join(', '));
  refuse(
    `the addresses belong to ${clusters.length} different clusters: one has ${lists.join('; another has ')}. Run 'check' with one address of each, and stop the wrong nodes or leave them out`,
  );
}

function groupsOf(views: readonly ClusterView[]): ClusterView[][] {
  let groups: { views: ClusterView[]; ids: Set<string> }[] = [];
  for (const view of views) {
    const ids = view.nodes.map(({ id }) => id);
    const related = groups.filter((group) => ids.some((id) => group.ids.has(id)));
    groups = groups.filter((group) => !related.includes(group));
    groups.push({
      views: [...related.flatMap((group) => group.views), view],
      ids: new Set([...ids, ...related.flatMap((group) => [...group.ids])]),
    });
  }
  return groups.map((group) => group.views);
}
