// Which nodes share a machine. Each keeps an address of its own, as pods do.

import type { SimulationOptions } from '../options.ts';
import type { SimNode, World } from './contract.ts';

/** The first nodes of each shard are on different machines, and so are the first primaries. */
export function machineNameOf(
  { machines, nodes, voters }: SimulationOptions,
  index: number,
): string {
  if (machines === undefined) return `machine-${index}`;
  // With fewer replicas than voters, all belong to the first shard.
  const isInTurn = index < voters || nodes >= 2 * voters;
  const position = isInTurn ? (index % voters) + Math.floor(index / voters) : index - voters + 1;
  return `machine-${position % machines}`;
}

/** The nodes on the machine of this one, itself included. */
export function neighboursOf<T extends SimNode>(
  { nodes, options }: Pick<World, 'options'> & { readonly nodes: readonly T[] },
  node: SimNode,
): T[] {
  const name = machineNameOf(options, node.index);
  return nodes.filter(({ index }) => machineNameOf(options, index) === name);
}
