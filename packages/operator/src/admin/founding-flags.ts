// What a new cluster stores of its founders' flags: only those that all founders have alike. The others stay with their nodes.
// A node of an earlier release refuses some of these commands. That is no error, because the founding works without them.

import { losslessTextOf, textOf } from '@slotmesh/resp/internal';
import type { ClusterTask, NodeAddress } from '@slotmesh/slot-migration';
import type { ClusterAccess, Command } from '@slotmesh/slot-migration/internal';
import { groupBy } from './survey.ts';
import { LIST_USERS } from './users.ts';

const SETTINGS = ['CLUSTER', 'SETTINGS'];
const OPEN_DEFAULT = /^user default on nopass (sanitize-payload )?~\* &\* \+@all$/;

/** The elements of all replies. */
function* listAll(cluster: ClusterAccess, founders: readonly NodeAddress[], command: Command) {
  const replies = yield* cluster.send(founders.map((address) => ({ address, command })));
  return replies.flatMap((reply) => (Array.isArray(reply) ? reply : []));
}

/** To be called before the founders meet. If they give one user different rules, the cluster stores nothing, or one node's rules would win. */
export function* keepConflictingUsers(
  cluster: ClusterAccess,
  founders: readonly NodeAddress[],
): ClusterTask<void> {
  const lines = (yield* listAll(cluster, founders, LIST_USERS))
    .map(losslessTextOf)
    .filter((line) => !OPEN_DEFAULT.test(line));
  const forms = new Set(lines.map((line) => line.split(' ').sort().join(' ')));
  const names = new Set(lines.map((line) => line.split(' ')[1]));
  if (forms.size > names.size) yield* listAll(cluster, founders, [...SETTINGS, 'APART', 'user']);
}

/** To be called when the founding has decided whether the cluster stores its settings. The first founder stores them. */
export function* storeCommonFlags(
  cluster: ClusterAccess,
  founders: readonly NodeAddress[],
): ClusterTask<void> {
  const [address] = founders;
  const [info] = yield* cluster.send([{ address, command: ['CLUSTER', 'INFO'] }]);
  if (!textOf(info).includes('cluster_settings_digest:')) return;
  const flags = (yield* listAll(cluster, founders, [...SETTINGS, 'LIST']))
    .map((row) => (Array.isArray(row) ? row : []).map((word) => textOf(word)))
    .filter(([, , scope, origin]) => scope === 'shared' && origin === 'flag');
  const names = { STORE: [] as string[], APART: [] as string[] };
  for (const [name, rows] of groupBy(flags, ([one]) => one)) {
    const isCommon = rows.filter(([, value]) => value === rows[0][1]).length === founders.length;
    names[isCommon ? 'STORE' : 'APART'].push(name);
  }
  const calls = Object.entries(names)
    .filter(([, list]) => list.length > 0)
    .map(([action, list]) => ({ address, command: [...SETTINGS, action, ...list] }));
  if (calls.length > 0) yield* cluster.send(calls);
}
