// What a node shows to the outside: packets for other nodes, and facts that the invariants judge.

import type { DurabilityInput, DurabilityMessage, ShardRecord } from '../../src/index.ts';

export type Output =
  | (Extract<DurabilityInput, { kind: 'message' | 'ack' }> & { readonly to: string })
  /** A leader's whole replication stream. */
  | {
      readonly kind: 'stream';
      readonly from: string;
      readonly term: number;
      readonly entries: readonly string[];
    }
  /** The time of a promise has passed since the leader asked for its lease. No promise can end before that. */
  | { readonly kind: 'elapsed'; readonly from: string }
  | { readonly kind: 'chosen'; readonly record: ShardRecord }
  /** A client has got the reply to its write, from the leader of `record`. */
  | { readonly kind: 'written'; readonly entry: string; readonly record: ShardRecord }
  /** A client has got an answer without `entry`, which was acknowledged before it asked. */
  | { readonly kind: 'stale'; readonly from: string; readonly entry: string }
  /** Only shows that the search has reached a situation. */
  | { readonly kind: 'note'; readonly from: string; readonly text: string };

export function isFor(output: Output, name: string): boolean {
  if (output.kind === 'stream' || output.kind === 'elapsed') return output.from !== name;
  return 'to' in output ? output.to === name : output.kind === 'written';
}

export function senderOf(output: Output): string {
  if (output.kind === 'ack') return output.member.node;
  return 'from' in output ? output.from : output.record.leader;
}

/** Such as `2.1(leader b, members b c, keepers a b c)`, for term 2 and version 1. Each `+` after a member is a new data id. */
export function describeRecord(record: ShardRecord): string {
  return `${record.term}.${record.version}(leader ${record.leader}, ${contentOf(record)})`;
}

export function contentOf({ members, keepers, formerKeepers }: ShardRecord): string {
  const former = formerKeepers.length > 0 ? ` after ${formerKeepers.join(' ')}` : '';
  return `members ${members.map(({ dataId }) => dataId).join(' ')}, keepers ${keepers.join(' ')}${former}`;
}

export function describeOutput(output: Output): string {
  switch (output.kind) {
    case 'message':
      return `${output.from}'s ${describeMessage(output.message)}`;
    case 'ack':
      return `${output.member.dataId}'s ack of offset ${output.offset} in term ${output.term}${output.askedMs === undefined ? '' : ', with a grant'}`;
    case 'elapsed':
      return `the time since ${output.from}'s request`;
    case 'stream':
      return `${output.from}'s stream [${output.entries.join(' ')}] of term ${output.term}`;
    case 'chosen':
      return `chosen ${describeRecord(output.record)}`;
    case 'written':
      return `${output.entry} acknowledged under ${describeRecord(output.record)}`;
    case 'stale':
      return `${output.from} answers without ${output.entry}`;
    case 'note':
      return `${output.from} ${output.text}`;
  }
}

function describeMessage(message: DurabilityMessage): string {
  switch (message.kind) {
    case 'ask':
      return message.term === 0 ? 'request for the register' : `bid for term ${message.term}`;
    case 'propose':
      return `proposal ${describeRecord(message.record)}`;
    case 'answer':
      return `answer: term ${message.promisedTerm} promised to ${message.promisedTo}, accepted ${describeRecord(message.accepted)}`;
    default:
      return `${message.kind} message with ${describeRecord(message.chosen)}`;
  }
}
