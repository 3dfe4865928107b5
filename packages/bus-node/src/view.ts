// What a program sees of the cluster. Events come from comparing two views, because gossip has no notice for some changes.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE, nodesInOrder, StatusBit, type Topology } from '@slotmesh/topology';
import type { BusNodeError } from './errors.ts';

/** A node of the cluster at one moment. */
export interface NodeInfo {
  readonly id: string;
  /** `host:port` for clients. */
  readonly address: string;
  /** Null for a primary, and while a replica's primary is unknown. */
  readonly primaryId: string | null;
  readonly slots: SlotSet;
  /** A majority of the primaries has found that it does not answer. */
  readonly isFailed: boolean;
}

/** The events of a `BusNode`. The first ones describe the cluster that it has found, and include this node. */
export interface BusNodeEvents {
  join: [node: NodeInfo];
  fail: [node: NodeInfo];
  recover: [node: NodeInfo];
  /** An operator has removed the node with CLUSTER FORGET, or the program with `forget`. */
  leave: [node: NodeInfo];
  /** The node owns other slots than before. */
  slots: [node: NodeInfo];
  /** This node has won an election, and has saved that. */
  elected: [slots: SlotSet];
  /** Without a listener it is a warning of the process. */
  warning: [warning: BusNodeError];
  /** This node has closed, because it cannot save its state. */
  error: [error: Error];
}

export type View = ReadonlyMap<string, NodeInfo>;
type Change = ['join' | 'fail' | 'recover' | 'leave' | 'slots', NodeInfo];

export function viewOf(topology: Topology): View {
  const view = new Map<string, NodeInfo>();
  for (const node of nodesInOrder(topology)) {
    if (topology.hasStatus(node, StatusBit.handshake)) continue;
    const [id, primary] = [topology.idOf(node), topology.primaryOf(node)];
    const { host, port } = topology.addressOf(node);
    view.set(id, {
      id,
      address: host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`,
      primaryId: primary === NO_NODE ? null : topology.idOf(primary),
      slots: topology.slotsOf(node),
      isFailed: topology.isFail(node),
    });
  }
  return view;
}

export function* changes(before: View, after: View): Generator<Change> {
  for (const node of before.values()) if (!after.has(node.id)) yield ['leave', node];
  for (const node of after.values()) {
    const former = before.get(node.id);
    if (former === undefined) yield ['join', node];
    if (node.isFailed !== (former?.isFailed ?? false))
      yield [node.isFailed ? 'fail' : 'recover', node];
    if (former ? !former.slots.equals(node.slots) : node.slots.count > 0) yield ['slots', node];
  }
}
