// The kinds of arguments that commands share.

import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';
import type { Place } from '../world/contract.ts';
import { badArgument, either, type Kind, pattern, phrase, several } from './grammar.ts';
import { indexOf } from './names.ts';

/** Nodes by their numbers. `all`: all nodes that exist when the command runs. */
export type NodeSet = readonly number[] | 'all';

/** The directions from some nodes to others. `others`: all nodes except those on the left side. */
export interface Link {
  readonly from: NodeSet;
  readonly to: NodeSet | 'others';
  readonly bothWays: boolean;
}

export interface Duration {
  readonly amount: number;
  /** NT: the node timeout. */
  readonly unit: 'ms' | 'NT';
}

/** One direction between two nodes. */
export interface Way {
  readonly from: number;
  readonly to: number;
}

export const NODE: Kind<number> = pattern('NODE', 'a node (A, B ... Z, AA ...)', nodeOf);

const EXPECTED_NODES = 'nodes (A, C-E or all)';
const RANGE = pattern('NODE', EXPECTED_NODES, rangeOf);
const ALL = pattern('all', EXPECTED_NODES, (word) => (word === 'all' ? word : undefined));
const LIST = phrase([several(RANGE)], (ranges) => ranges.flat());

export const NODES: Kind<NodeSet> = { ...either<NodeSet>(ALL, LIST), usage: 'NODES' };

export const LINK: Kind<Link> = pattern('LINK', 'a link (A>B, A<>B or A,B<>others)', (word) => {
  const [, left, arrow, right] = /^([^<>]+)(<>|>)([^<>]+)$/.exec(word) ?? [];
  if (left === undefined) return undefined;
  const from = groupOf(left);
  const to = right === 'others' ? right : groupOf(right);
  return from && to && { from, to, bothWays: arrow === '<>' };
});

export const WAY: Kind<Way> = pattern('NODE>NODE', 'one way between two nodes (A>B)', (word) => {
  const [from, to, ...more] = word.split('>').map(nodeOf);
  return from === undefined || to === undefined || more.length > 0 ? undefined : { from, to };
});

/** By unit, in ms. */
const UNITS: Readonly<Record<string, number>> = {
  ...{ ms: 1, s: 1000, min: 60_000, h: 3_600_000, d: 86_400_000 },
};

export const TIME: Kind<Duration> = pattern(
  'TIME',
  'a time (250ms, 3s, 2min, 1h, 1d, 1.5NT)',
  parseTime,
);

/** Above 2^53 - 1 a number is not exact. */
export const NUMBER: Kind<number> = pattern('N', 'a number (7, 2^53)', parseNumber);

const SLOT_RANGE = pattern('SLOTS', 'slots (0-99 200)', (word) => {
  return /^\d/.test(word) ? slotsOf(word) : undefined;
});

export const SLOTS: Kind<readonly number[]> = {
  ...phrase([several(SLOT_RANGE)], (ranges) => ranges.flatMap((slots) => [...slots])),
  usage: 'SLOTS',
};

/** Slots in one word. */
export const SLOT_LIST: Kind<SlotSet> = pattern('SLOTS', 'slots (0-99,200 or none)', (word) => {
  if (word === 'none') return SlotSet.EMPTY;
  return /^[\d,-]+$/.test(word) ? slotsOf(word.replaceAll(',', ' ')) : undefined;
});

export const PLACE: Kind<Place> = pattern('HOST:PORT', 'HOST:PORT', (word) => {
  const [, host, port] = /^([0-9.]+):(\d+)$/.exec(word) ?? [];
  return port === undefined ? undefined : { host, port: Number(port) };
});

/** Any word. */
export function text(usage: string): Kind<string> {
  return pattern(usage, usage, (word) => word);
}

export function parseTime(word: string): Duration | undefined {
  const [, amount, unit] = /^([-+]?\d+(?:\.\d+)?)(ms|s|min|h|d|NT)$/.exec(word) ?? [];
  if (unit === undefined) return undefined;
  if (unit === 'NT') return { amount: Number(amount), unit };
  return { amount: Number(amount) * UNITS[unit], unit: 'ms' };
}

export function parseNumber(word: string): number | undefined {
  const [, power] = /^2\^(\d+)$/.exec(word) ?? [];
  if (power !== undefined) return 2 ** Number(power);
  return /^\d+$/.test(word) ? Number(word) : undefined;
}

function nodeOf(word: string): number | undefined {
  const index = indexOf(word);
  return index === -1 ? undefined : index;
}

function rangeOf(word: string): number[] | undefined {
  const [first, last = first, ...more] = word.split('-').map(nodeOf);
  if (first === undefined || last === undefined || more.length > 0) return undefined;
  if (last < first) throw badArgument(`'${word}' is in the wrong order`);
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

function groupOf(word: string): NodeSet | undefined {
  if (word === 'all') return word;
  const ranges = word.split(',').map(rangeOf);
  return ranges.includes(undefined) ? undefined : (ranges as number[][]).flat();
}

function slotsOf(ranges: string): SlotSet {
  try {
    return SlotSet.parse(ranges);
  } catch (error) {
    if (error instanceof SlotRangeError) throw badArgument(error.message);
    throw error;
  }
}
