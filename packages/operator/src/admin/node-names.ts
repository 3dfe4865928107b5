// Finds the node that an operator has named.

import { textOf } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import { type ClusterAccess, isFailure } from '@slotmesh/slot-migration/internal';
import { AdminError } from './errors.ts';
import { isLive, type SurveyedNode } from './survey.ts';

/** A node's id, the beginning of it, or one of its addresses. */
export interface NodeName {
  /** As the operator has typed it, without a password. */
  readonly text: string;
  /** The host in the text, followed by its IP addresses. */
  readonly hosts: readonly string[];
  /** Null if the text has none: then it is an id, or a host with one node. */
  readonly port: number | null;
}

const NAMES_SHOWN = 8;

/** Whether `ghost` is silent, and `node` answers under its name or at its address, as after the loss of a volume. */
function isReplacedBy(ghost: SurveyedNode, node: SurveyedNode): boolean {
  if (isLive(ghost) || !isLive(node)) return false;
  // A node's address is erased when another node answers there.
  if (ghost.port !== node.port && ghost.port !== 0) return false;
  return ghost.hostname ? ghost.hostname === node.hostname : ghost.host === node.host;
}

/**
 * The id of the node, which may be outside of `nodes` if it answers at that address. Null if there is none.
 * An address that a silent node shares with its successor is refused, unless `prefersLive`.
 * @throws AdminError
 */
export function* findId(
  cluster: ClusterAccess,
  nodes: readonly SurveyedNode[],
  { text, hosts, port }: NodeName,
  candidates: readonly SurveyedNode[] = nodes,
  prefersLive = false,
): ClusterTask<string | null> {
  const isAt = (node: SurveyedNode, host: string): boolean =>
    (port ?? node.port) === node.port &&
    [node.host, node.hostname].some((one) => one?.toLowerCase() === host.toLowerCase());
  const atHost = nodes.filter((node) => hosts.some((host) => isAt(node, host)));
  // A host name such as `db2` can be the beginning of an id by chance, also after its node has left.
  const isHost = atHost.length > 0 || hosts.length > 1;
  const isNamed = (node: SurveyedNode): boolean =>
    atHost.some((other) => isReplacedBy(node, other)) ? !prefersLive : atHost.includes(node);
  const matches = candidates.filter((node) =>
    isHost ? isNamed(node) : node.id.startsWith(text.toLowerCase()),
  );
  if (matches.length > 1) {
    const describe = (node: SurveyedNode): string =>
      `${node.name} (${node.id}${isLive(node) ? '' : ', does not answer'})`;
    const message = `${text} fits several nodes: ${listOf(matches, describe)}`;
    throw new AdminError('UNKNOWN_NODE', message);
  }
  if (matches.length === 1 || port === null) return matches[0]?.id ?? null;
  // A node has more addresses than the one that it announces.
  const address = { host: hosts[0], port };
  const [reply] = yield* cluster.send([{ address, command: ['CLUSTER', 'MYID'] }]);
  return isFailure(reply) ? null : textOf(reply);
}

/** `role`: the node must have it. An operation that discards the node passes `prefersLive` as false. @throws AdminError `UNKNOWN_NODE` */
export function* findNode(
  cluster: ClusterAccess,
  nodes: readonly SurveyedNode[],
  name: NodeName,
  role: 'node' | 'primary' = 'node',
  prefersLive = true,
): ClusterTask<SurveyedNode> {
  const candidates = nodes.filter(({ primary }) => role === 'node' || primary === null);
  const id = yield* findId(cluster, nodes, name, candidates, prefersLive);
  const node = candidates.find((one) => one.id === id);
  if (node !== undefined) return node;
  const all = `The ${role === 'node' ? 'nodes' : 'primaries'} are ${listOf(candidates)}`;
  throw new AdminError('UNKNOWN_NODE', `no ${role} is ${name.text}. ${all}`);
}

/** The names of the first nodes. */
export function listOf(
  nodes: readonly SurveyedNode[],
  nameOf: (node: SurveyedNode) => string = ({ name }) => name,
): string {
  const shown = nodes.slice(0, NAMES_SHOWN).map(nameOf).join(', ');
  return nodes.length > NAMES_SHOWN ? `${shown} and ${nodes.length - NAMES_SHOWN} more` : shown;
}
