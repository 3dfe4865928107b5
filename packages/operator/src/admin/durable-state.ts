// What a node reports about the durable writes of its shard.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Info } from '@slotmesh/resp/internal';
import type { SurveyedNode } from './survey.ts';

/** The number of nodes that store the record of each shard. */
export const KEEPER_COUNT = 3;

/** The durable writes of a shard, as one of its nodes sees them. */
export interface DurableState {
  /** `starting`: nothing is promised yet. */
  readonly mode: 'starting' | 'on';
  /** `candidate`: a primary that may not answer yet. `outsider`: the node may lack acknowledged writes. */
  readonly role: 'leader' | 'candidate' | 'member' | 'outsider';
  /** The ids of the nodes that have every acknowledged write, with the primary. */
  readonly members: readonly string[];
  /** Replies that wait for the members. */
  readonly waitingReplies: number;
  /** The node refuses commands on data. */
  readonly isDown: boolean;
  /** Why replies wait, or why the node is no member: a sentence without a full stop. Null if nothing stalls. */
  readonly stall: string | null;
}

/** Reads the fields of INFO SLOTMESH. Null if the mode is off. `stall` calls `nodes` by their names. */
export function durableStateOf(
  info: Info | undefined,
  nodes: readonly Pick<SurveyedNode, 'id' | 'name'>[] = [],
): DurableState | null {
  const mode = info?.get('durable_mode');
  if (info === undefined || (mode !== 'starting' && mode !== 'on')) return null;
  const nameOf = (id: string): string => nodes.find((node) => node.id === id)?.name ?? id;
  const reason = info.get('durable_stall_reason') ?? '';
  return {
    mode,
    role: info.get('durable_role') as DurableState['role'],
    members: info.get('durable_members')?.split(',') ?? [],
    waitingReplies: Number(info.get('durable_waiting_replies')),
    isDown: info.get('durable_down') === '1',
    stall: reason.replace(/[0-9a-f]{40}/g, nameOf).replace(/,(?=\S)/g, ', ') || null,
  };
}

/** The record of a node's shard, as that node knows it. */
export interface KnownRecord extends DurableState {
  readonly keepers: readonly string[];
  /** Empty if the node's release does not report them. */
  readonly slots: SlotSet;
  readonly movingSlots: SlotSet;
  /** `durable_stall` */
  readonly cause: string;
}

/** Null if the node does not answer, or if the mode is off there. */
export function recordOf({ report }: SurveyedNode): KnownRecord | null {
  const state = durableStateOf(report?.info);
  if (report === null || state === null) return null;
  const field = (name: string): string => report.info.get(`durable_${name}`) ?? '';
  const slotsIn = (name: string): SlotSet => SlotSet.parse(field(name).replaceAll(',', ' '));
  return {
    ...state,
    keepers: field('keepers').split(','),
    slots: slotsIn('slots'),
    movingSlots: slotsIn('moving_slots'),
    cause: field('stall'),
  };
}

export function isDurable({ report }: SurveyedNode): boolean {
  return durableStateOf(report?.info) !== null;
}
