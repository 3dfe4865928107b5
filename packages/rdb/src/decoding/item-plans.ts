// The parts of each item, as far as they are needed to find its end. There is one row per opcode and per type.

import { OF_VALKEY, Opcode, TOO_EARLY, Type } from '../format.ts';

/** Steps of a plan. A positive number means so many bytes. */
export const Step = { length: -1, string: -2, textDouble: -3, moduleParts: -4 } as const;

/** A count, followed by that many repetitions of a plan. */
export interface Repeat {
  readonly each: Plan;
  /** The id of a hash template stands in place of the count. */
  readonly isByTemplate: boolean;
}

export type Plan = readonly (number | Repeat)[];

/** The format of streams has changed four times. */
export type StreamVersion = 1 | 2 | 3 | 4 | 5;

const LENGTH = Step.length;
const STRING = Step.string;
const INT64 = 8;
const RAW_ID = 16;
const ID: Plan = [LENGTH, LENGTH];

const each = (...plan: Plan): Repeat => ({ each: plan, isByTemplate: false });

/**
 * A stream: nodes, length, last id, its history from version 2 on, and groups with pending entries and consumers. Version 5 has ids of
 * pending entries without a consumer as well. From version 4 on, the producers of messages that are sent once follow.
 */
function stream(version: StreamVersion): Plan {
  const parts = streamParts(version);
  const consumer = counted(parts.consumer, parts.id);
  const released: Plan = version >= 5 ? [each(...parts.id)] : [];
  const group = [...counted(parts.group, parts.pending), each(...consumer), ...released];
  const producer = counted(parts.producer, parts.message);
  const producers = version >= 4 ? [...counted(parts.producers, producer), ...parts.totals] : [];
  return [each(STRING, STRING), ...counted(parts.facts, group), ...producers];
}

/** A plan that ends with a count, followed by that many repetitions of another plan. */
function counted(head: Plan, repeated: Plan): Plan {
  return [...head.slice(0, -1), each(...repeated)];
}

/** The parts behind the nodes of a stream. `facts`, `group`, `consumer`, `producers` and `producer` end with the number of their parts. */
type StreamPart =
  | 'facts'
  | 'group'
  | 'pending'
  | 'count'
  | 'consumer'
  | 'id'
  | 'producers'
  | 'producer'
  | 'message'
  | 'totals';

const STREAM_PARTS = [1, 2, 3, 4, 5].map((version): Record<StreamPart, Plan> => {
  const history: Plan = version >= 2 ? [...ID, ...ID, LENGTH] : [];
  const entriesRead: Plan = version >= 2 ? [LENGTH] : [];
  const activeTime: Plan = version >= 3 ? [INT64] : [];
  return {
    facts: [LENGTH, ...ID, ...history, LENGTH],
    group: [STRING, ...ID, ...entriesRead, LENGTH],
    pending: [RAW_ID, INT64, LENGTH],
    count: [LENGTH],
    consumer: [STRING, INT64, ...activeTime, LENGTH],
    id: [RAW_ID],
    producers: [LENGTH, LENGTH, LENGTH],
    producer: [STRING, LENGTH],
    message: [STRING, ...ID],
    totals: [LENGTH, LENGTH],
  };
});

export function streamParts(version: StreamVersion): Readonly<Record<StreamPart, Plan>> {
  return STREAM_PARTS[version - 1];
}

/** The plan of the value behind the key, by type. */
const VALUES: readonly (readonly [type: number, plan: Plan])[] = [
  [Type.string, [STRING]],
  [Type.list, [each(STRING)]],
  [Type.set, [each(STRING)]],
  [Type.zset, [each(STRING, Step.textDouble)]],
  [Type.hash, [each(STRING, STRING)]],
  [Type.zset2, [each(STRING, 8)]],
  [Type.module2, [LENGTH, Step.moduleParts]],
  [Type.hashZipmap, [STRING]],
  [Type.listZiplist, [STRING]],
  [Type.setIntset, [STRING]],
  [Type.zsetZiplist, [STRING]],
  [Type.hashZiplist, [STRING]],
  [Type.listQuicklist, [each(STRING)]],
  [Type.streamListpacks, stream(1)],
  [Type.hashListpack, [STRING]],
  [Type.zsetListpack, [STRING]],
  [Type.listQuicklist2, [each(LENGTH, STRING)]],
  [Type.streamListpacks2, stream(2)],
  [Type.setListpack, [STRING]],
  [Type.streamListpacks3, stream(3)],
  [Type.hashMetadata, [INT64, each(LENGTH, STRING, STRING)]],
  [Type.hashListpackEx, [INT64, STRING]],
  [Type.streamListpacks4, stream(4)],
  [Type.streamListpacks5, stream(5)],
  [Type.hashTemplateListpackRef, [STRING]],
  [Type.hashTemplateArrayRef, [{ each: [STRING], isByTemplate: true }]],
  [Type.valkeyHash, [each(STRING, STRING, INT64)]],
];

/** The plan behind each opcode. That of the end depends on the version. */
const OPCODES: readonly (readonly [opcode: number, plan: Plan])[] = [
  [Opcode.slotImport, [STRING, each(LENGTH, LENGTH)]],
  [Opcode.bless, []],
  [Opcode.hashTemplate, [LENGTH, each(STRING)]],
  [Opcode.slotInfo, [LENGTH, LENGTH, LENGTH]],
  [Opcode.function2, [STRING]],
  [Opcode.moduleAux, [LENGTH, LENGTH, LENGTH, Step.moduleParts]],
  [Opcode.idle, [LENGTH]],
  [Opcode.frequency, [1]],
  [Opcode.aux, [STRING, STRING]],
  [Opcode.resizeDatabase, [LENGTH, LENGTH]],
  [Opcode.expireTimeMs, [INT64]],
  [Opcode.expireTimeS, [4]],
  [Opcode.selectDatabase, [LENGTH]],
  [Opcode.end, [8]],
];

/** A collection in parts: what comes before them with their number, one of them, and what follows. */
export interface PartPlans {
  readonly head: Plan;
  readonly part: Plan;
  readonly tail: Plan;
}

/** By type. Undefined for values that are read as a whole. */
export const PART_PLANS: readonly (PartPlans | undefined)[] = byType(
  VALUES.map(([type, plan]) => [type, partsOf(plan)]),
);

function partsOf(plan: Plan): PartPlans | undefined {
  const at = plan.findIndex((step) => typeof step !== 'number');
  const repeat = plan[at];
  if (typeof repeat !== 'object') return undefined;
  const head = [STRING, ...plan.slice(0, at), LENGTH];
  return { head, part: repeat.each, tail: plan.slice(at + 1) };
}

/** The plan of an item by its first byte. Undefined for unknown bytes. */
export const ITEM_PLANS: readonly (Plan | undefined)[] = byType([
  ...VALUES.map(([type, plan]) => [type, [STRING, ...plan]] as const),
  ...OPCODES,
]);

/** A table by type or opcode. A look-up in a Map would take as long as the rest of a short entry. */
export function byType<T>(rows: readonly (readonly [number, T])[]): readonly (T | undefined)[] {
  const table = new Array<T | undefined>(512).fill(undefined);
  for (const [type, value] of rows) table[type] = value;
  return table;
}

/** A value that is refused is read up to its key, so that the error can name it. */
export const KEY_PLAN: Plan = [STRING];

const TEMPLATE_OF_PAYLOAD = 'a hash with its own template, which only payloads have';
const EXPIRING_MEMBERS = 'a set with expiring members of Redis 8.12 is not supported';

/** Known first bytes that are not supported, with the reason. */
export const REFUSED: ReadonlyMap<number, string> = new Map([
  [Type.modulePreGa, 'a value of a module in version 1, whose end only the module can find'],
  [Type.hashMetadataPreGa, 'a hash in the format of a release candidate of Redis 7.4'],
  [Type.hashListpackExPreGa, 'a hash in the format of a release candidate of Redis 7.4'],
  [Type.array, 'an array of Redis 8.8 is not supported'],
  [Type.hashTemplateListpack, TEMPLATE_OF_PAYLOAD],
  [Type.hashTemplateArray, TEMPLATE_OF_PAYLOAD],
  ...[29, 30, 31, 32, Opcode.hashTemplate].map(
    (byte) => [TOO_EARLY + byte, 'a hash template in a version that has none'] as const,
  ),
  [33, 'a Roaring bitmap of Redis 8.12 is not supported'],
  [34, EXPIRING_MEMBERS],
  [35, EXPIRING_MEMBERS],
  [36, 'a GCRA rate limiter of Redis is not supported'],
  [OF_VALKEY + 23, 'a path hash of Valkey 9.2 is not supported'],
  [OF_VALKEY + 242, 'commands inside a snapshot of Valkey 9.2 without a fork are not supported'],
  [Opcode.keyMetadata, 'metadata that a module has attached to a key are not supported'],
  [Opcode.functionPreGa, 'a function in the format of a release candidate of Redis 7.0'],
]);
